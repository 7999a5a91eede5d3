// A Range response that is too large to buffer, as Go's etcdctl and etcd-ts/client decode it.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { RANGE_HEAD_BYTES } from '../../../src/base/limits.js';
import { startServer } from '../../harness/built-server.js';
import { GO_ETCDCTL, skip } from '../../harness/go-etcd.js';
import { openClient } from '../../harness/open-client.js';

const VALUE_BYTES = 4000;
const BATCH = 100;
const KEYS = Math.ceil((2 * RANGE_HEAD_BYTES) / VALUE_BYTES / BATCH) * BATCH;

const keyOf = (i) => `k${String(i).padStart(6, '0')}`;
const contentOf = (i) => Buffer.alloc(VALUE_BYTES, `${i} `);

test('both clients receive every record of a streamed response', { skip }, async (t) => {
  const member = await startServer(t);
  const client = openClient(t, { endpoints: member.clientUrl, timeoutMs: 60_000 });
  const expected = createHash('sha256');
  for (let from = 0; from < KEYS; from += BATCH) {
    const numbers = Array.from({ length: BATCH }, (_, i) => from + i);
    await Promise.all(numbers.map((i) => client.kv.put(keyOf(i), contentOf(i))));
    for (const i of numbers) expected.update(`${keyOf(i)}\n${contentOf(i)}\n`);
  }

  const args = [`--endpoints=${member.clientUrl}`, '--command-timeout=60s', 'get', '--prefix', 'k'];
  const printed = execFileSync(GO_ETCDCTL, args, { maxBuffer: 3 * RANGE_HEAD_BYTES });
  assert.equal(createHash('sha256').update(printed).digest('hex'), expected.digest('hex'));

  const limit = KEYS - 1;
  const { kvs, count, more } = await client.rpc.kv.range({ key: 'k', rangeEnd: 'l', limit });
  assert.deepEqual([kvs.length, count, more], [limit, KEYS, true]);
  assert.ok(kvs.every(({ key, value }, i) => key === keyOf(i) && contentOf(i).equals(value)));
});
