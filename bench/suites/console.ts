// `npm run bench -- console [--keys 1000000]`: the time from navigation until the console shows its
// first view, in Chromium with an empty cache, on a single member with that many keys.

import { test } from 'node:test';
import { ConsolePage } from '../../test/harness/browser/console-page.js';
import { ask, base64 } from '../../test/harness/browser/demo-store.js';
import { startServer } from '../../test/harness/built-server.js';
import { parseFlags } from '../load/command-line.js';
import { openBrowser } from '../../test/harness/browser/browser.js';

const BATCH_KEYS = 10_000;
const RUNS = 5;
const { values: flags } = parseFlags({ options: { keys: { type: 'string', default: '1000000' } } });
const keys = Number(flags.keys);

const keyOf = (i: number): string => `/registry/kind-${i % 40}/ns-${i % 97}/object-${i}`;

const VIEWS = [
  ['Overview', '', '.tile'],
  ['Keys', '#keys', '.tree .folder'],
  ['Link to a key', `#keys?key=${keyOf(keys >> 1)}`, '.tree [aria-current]'],
];

test('console benchmark', async (t) => {
  const { clientUrl } = await startServer(t, { flags: [`--max-txn-ops=${BATCH_KEYS}`] });
  const value = base64('v'.repeat(64));
  for (let start = 0; start < keys; start += BATCH_KEYS) {
    const success = Array.from({ length: Math.min(BATCH_KEYS, keys - start) }, (_, i) => ({
      request_put: { key: base64(keyOf(start + i)), value },
    }));
    await ask(clientUrl, 'kv/txn', { success });
  }
  const browser = await openBrowser(t);
  console.log(
    `| View with ${keys.toLocaleString('en')} keys | Median of ${RUNS} | Slowest |\n|---|---|---|`,
  );
  for (const [name, place, selector] of VIEWS) {
    const timesMs: number[] = [];
    for (let run = 0; run < RUNS; run++) {
      const page = await ConsolePage.open(browser, `${clientUrl}/console/${place}`);
      const shown = `(await until(() => seen('${selector}')), await new Promise(requestAnimationFrame), performance.now())`;
      timesMs.push(Math.round(Number(await page.evaluate(shown))));
      await page.devtools.send('Network.clearBrowserCache');
      await page.close();
    }
    timesMs.sort((a, b) => a - b);
    console.log(`| ${name} | ${timesMs[RUNS >> 1]} ms | ${timesMs.at(-1)} ms |`);
  }
});
