// Go etcd 3.6 opens the directory of a member that was killed right after it reported the downgrade.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../../harness/built-server.js';
import { etcdctlAt, statusOf } from '../../../harness/cluster-processes.js';
import { until } from '../../../harness/eventually.js';
import { openClient } from '../../../harness/open-client.js';
import { skipWithout } from '../../../harness/oracles.js';
import { Writers } from '../../../harness/writers.js';
import { findLastRelease } from '../etcd-tests/programs.js';

const GO_36 = findLastRelease();

test('Go etcd 3.6 serves every write after a kill during a downgrade', {
  skip: skipWithout(GO_36),
}, async (t) => {
  const member = await startServer(t);
  await member.untilStorageVersion();
  const writers = new Writers(member.clientUrl, { name: 'key', count: 1, valueBytes: 1 });
  await etcdctlAt(member.clientUrl, 'downgrade', 'enable', '3.6');
  await until(async () => (await statusOf(member)).storageVersion === '3.6.0');
  await member.kill9();
  await writers.ended();
  member.useBinary(GO_36);
  await member.start();
  const { kv } = openClient(t, { endpoints: member.clientUrl }).rpc;
  const { count } = await kv.range({ key: 'key-', rangeEnd: 'key.', countOnly: true });
  assert.ok(writers.acknowledged.size > 0 && count >= writers.acknowledged.size);
});
