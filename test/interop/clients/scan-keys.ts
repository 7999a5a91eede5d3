// Scans all keys of a prefix and says how many there were: run with a heap that cannot hold them.
//
//   node --max-old-space-size=24 dist/test/interop/clients/scan-keys.js URL PREFIX

import { Client } from '../../../src/client/client.js';

const [, , url = '', prefix = ''] = process.argv;
const client = new Client({ endpoints: url });
let count = 0;
let last = '';
let isOrdered = true;
let residentBytes = 0;
for await (const batch of client.kv.scan({ prefix })) {
  for (const { key } of batch) {
    isOrdered &&= key > last;
    last = key;
    count++;
  }
  residentBytes = Math.max(residentBytes, process.memoryUsage.rss());
}
client.close();
const mebibytes = Math.round(residentBytes / 1_048_576);
console.log(`${count} keys ${isOrdered ? 'in order' : 'OUT OF ORDER'}, at most ${mebibytes} MiB`);
