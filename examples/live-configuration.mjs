// Settings that change without a restart, and are read without a network call.
// Start node examples/live-configuration.mjs, then run: etcdctl put config/log-level debug
import { Client } from 'etcd-ts';

const DEFAULTS = { 'log-level': 'info', 'pool-size': '10' };

const client = new Client({ endpoints: process.env.ETCD_ENDPOINTS });
process.once('SIGINT', () => client.close());
const config = await client.within('config/').cache({ prefix: '' });
const setting = (name) => config.get(name)?.text ?? DEFAULTS[name];

function report() {
  console.log(`log-level=${setting('log-level')} pool-size=${setting('pool-size')}`);
}

config.onChange(report);
report();
