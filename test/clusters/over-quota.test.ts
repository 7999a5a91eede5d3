// The result of a write at the quota says whether it was applied.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../harness/built-server.js';
import { openClient } from '../harness/open-client.js';

const VALUE = 'x'.repeat(50_000);

test('of concurrent writes that fill the quota, exactly the applied ones succeed', async (t) => {
  const { clientUrl } = await startServer(t, { flags: ['--quota-backend-bytes=2000000'] });
  const { kv, rpc, alarms } = openClient(t, { endpoints: clientUrl, timeoutMs: 30_000 });
  const succeeded = [];
  const writer = async (_, id) => {
    const write = (key) =>
      id % 2
        ? kv.put(key, VALUE)
        : rpc.kv.txn({ success: [{ requestPut: { key, value: VALUE } }] });
    await assert.rejects(async () => {
      for (let i = 0; ; i++) {
        await write(`${id}/${i}`);
        succeeded.push(`${id}/${i}`);
      }
    }, /database space exceeded/);
  };
  await Promise.all(Array.from({ length: 64 }, writer));
  const { kvs } = await rpc.kv.range({ key: '\0', rangeEnd: '\0', keysOnly: true });
  assert.deepEqual(
    kvs.map(({ key }) => String(Buffer.from(key))),
    succeeded.sort(),
  );
  assert.equal((await alarms.list()).length, 1);
});
