// Settings that change without a restart, and are read without a network call.
// Start node examples/live-configuration.mjs, then run: etcdctl put config/log-level debug
// With authentication, set ETCD_TOKEN_FILE, for example to a projected service account token.
import { readFile } from 'node:fs/promises';
import { Client } from 'etcd-ts';

const DEFAULTS = { 'log-level': 'info', 'pool-size': 10 };

function parse(text, name) {
  if (name === 'log-level' && ['debug', 'info', 'warn'].includes(text)) return text;
  if (name === 'pool-size' && /^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`${text} is not a valid ${name}`);
}

/** The client calls this again when the token has expired. */
async function account() {
  return { token: await readFile(process.env.ETCD_TOKEN_FILE, 'utf8') };
}

const client = new Client({
  endpoints: process.env.ETCD_ENDPOINTS,
  account: process.env.ETCD_TOKEN_FILE ? account : undefined,
});
process.once('SIGINT', () => client.close());
const config = await client
  .within('config/')
  .cache(
    { prefix: '' },
    { format: 'text', parse, onInvalid: ({ error }) => console.log(`ignored: ${error.message}`) },
  );
const setting = (name) => config.get(name) ?? DEFAULTS[name];

function report() {
  console.log(`log-level=${setting('log-level')} pool-size=${setting('pool-size')}`);
}

config.onChange(report);
report();
