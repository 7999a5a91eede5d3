// What an operator does with a member that serves: copies its database, defragments it, and starts
// it again; all with our own tools, on the built server.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { put } from '../../../src/client/client.js';
import { temporaryFolder } from '../../harness/folders.js';
import { ROOT } from '../../harness/oracles.js';
import { startServer } from '../../harness/built-server.js';
import { openClient } from '../../harness/open-client.js';
import { outputOf } from '../../harness/program-output.js';

const CHECKSUM_BYTES = 32;
const PUTS_PER_TXN = 100;

test('a snapshot, a defragmentation, a restart', async (t) => {
  const folder = temporaryFolder(t, 'maintenance');
  const server = await startServer(t, { dataDir: join(folder, 'data') });
  const client = openClient(t, { endpoints: [server.clientUrl] });
  for (let round = 0; round < 20; round++) {
    const puts = Array.from({ length: PUTS_PER_TXN }, (_, i) =>
      put(`k${i}`, `${round}`.repeat(1000)),
    );
    await client.kv.txn({ then: puts });
  }
  const path = join(folder, 'snapshot.db');
  const etcdctl = (...args: string[]): string =>
    outputOf(join(ROOT, 'bin', 'etcdctl'), [...args, '--endpoints', server.clientUrl]);
  assert.match(etcdctl('snapshot', 'save', path), /Server version 3\.7\.0/);
  const file = readFileSync(path);
  const image = file.subarray(0, -CHECKSUM_BYTES);
  assert.deepEqual(file.subarray(-CHECKSUM_BYTES), createHash('sha256').update(image).digest());

  const { header, dbSize } = await client.rpc.maintenance.status({});
  assert.equal(image.length, dbSize);
  await client.rpc.kv.compact({ revision: header?.revision ?? 0, physical: true });
  const { hash } = await client.rpc.maintenance.hashKv({});
  assert.match(etcdctl('defrag'), /Finished defragmenting etcd member/);
  const after = await client.rpc.maintenance.status({});
  assert.ok(after.dbSize < dbSize / 5, `${after.dbSize} of ${dbSize}`);
  await server.kill9();
  await server.start();
  assert.equal((await client.rpc.maintenance.hashKv({})).hash, hash);
  assert.ok(statSync(join(folder, 'data', 'member', 'snap', 'db')).size >= after.dbSize);
});
