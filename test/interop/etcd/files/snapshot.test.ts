// Snapshots of our server, taken while clients write, by either etcdctl: the real etcdutl finds
// them sound and restores them, and either server goes on from there with the same history.

import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Client, put } from '../../../../src/client/client.js';
import { boltMeta } from './bolt-file.js';
import { type Command, run } from '../commands/etcdctl-commands.js';
import { runEtcdctl } from '../commands/etcdctl-run.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { newMember, startServer } from '../../../harness/built-server.js';
import { clientOf } from '../../../harness/open-client.js';
import { outputOf } from '../../../harness/program-output.js';

const ETCDCTLS = [GO_ETCDCTL, join(ROOT, 'bin', 'etcdctl')];
const SERVERS = [OUR_ETCD, GO_ETCD];
const KEYS = 300;
const WRITERS = 8;

/** Clients that write on until they are told to end. */
function writing(client: Client): () => Promise<number> {
  let isOver = false;
  let count = 0;
  const writer = async (number: number): Promise<void> => {
    for (let i = 0; !isOver; i++) {
      const key = `w${number}/${i % KEYS}`;
      if (i % 7 === 3) await client.kv.delete(key);
      else await client.kv.put(key, 'v'.repeat((i * 37) % 3000));
      count += 1;
    }
  };
  const writers = Array.from({ length: WRITERS }, (_, number) => writer(number));
  return async () => {
    isOver = true;
    await Promise.all(writers);
    return count;
  };
}

function etcdutl(...args: readonly string[]): string {
  return outputOf(GO_ETCDUTL, args);
}

test('snapshots under writes, restored by etcdutl', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'snapshots');
  const member = await startServer(t, { binary: OUR_ETCD, dataDir: join(folder, 'data') });
  const client = clientOf(t, member);
  for (let i = 0; i < KEYS; i++) await client.kv.put(`k${i}`, 'x'.repeat(i * 10));
  await client.rpc.kv.compact({ revision: KEYS - 50, physical: true });
  const end = writing(client);
  const files: string[] = [];
  for (const [i, etcdctl] of ETCDCTLS.entries()) {
    const path = join(folder, `${i}.db`);
    const command: Command = run(`snapshot save ${path}`);
    const endpoint = member.clientUrl;
    const { status, stdout, stderr } = await runEtcdctl({ etcdctl, endpoint, command });
    assert.equal(status, 0, stderr);
    assert.match(stdout, /Server version 3\.7\.0/);
    files.push(path);
  }
  const writes = await end();
  console.log(`${writes} writes meanwhile`);
  for (const [i, path] of files.entries()) {
    const { revision } = JSON.parse(etcdutl('snapshot', 'status', path, '-w', 'json'));
    const expected = await client.rpc.maintenance.hashKv({ revision });
    for (const [j, binary] of SERVERS.entries()) {
      const dataDir = join(folder, `restored-${i}-${j}`);
      etcdutl('snapshot', 'restore', path, '--data-dir', dataDir, '--bump-revision=0');
      const restored = clientOf(t, await startServer(t, { binary, dataDir }));
      const { hash, compactRevision } = await restored.rpc.maintenance.hashKv({ revision });
      assert.deepEqual(
        { hash, compactRevision },
        { hash: expected.hash, compactRevision: KEYS - 50 },
      );
    }
  }
});

test('both servers have one hash for the database of one directory', { skip }, async (t) => {
  const member = newMember(t, { binary: '' });
  const hashes: number[] = [];
  for (const binary of [...SERVERS].reverse()) {
    member.useBinary(binary);
    await member.start();
    // The hash covers the storage version.
    await member.untilStorageVersion();
    const client = clientOf(t, member);
    if (hashes.length === 0) {
      for (let i = 0; i < KEYS; i++) await client.kv.put(`k${i % 77}`, 'x'.repeat(i * 10));
    }
    hashes.push((await client.rpc.maintenance.hash({})).hash);
    await member.stop();
  }
  assert.equal(hashes[1], hashes[0]);
});

test('our defragmentation fills what etcdutl leaves a tenth empty', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'defragmented');
  const dataDir = join(folder, 'data');
  const member = await startServer(t, { binary: OUR_ETCD, dataDir });
  const client = clientOf(t, member);
  for (let i = 0; i < 60; i++) {
    const puts = Array.from({ length: 100 }, (_, j) =>
      put(`k${(i * 7 + j) % 2000}`, 'x'.repeat((i * 31 + j * 17) % 900)),
    );
    await client.kv.txn({ then: puts });
  }
  await client.rpc.kv.compact({ revision: 40, physical: true });
  const { dbSize: before } = await client.rpc.maintenance.status({});
  const copyDir = join(folder, 'copy', 'member', 'snap');
  mkdirSync(copyDir, { recursive: true });
  await member.stop();
  copyFileSync(join(dataDir, 'member', 'snap', 'db'), join(copyDir, 'db'));
  etcdutl('defrag', '--data-dir', join(folder, 'copy'));
  const { highWater, pageBytes } = boltMeta(join(copyDir, 'db'));
  await member.start();
  await client.rpc.maintenance.defragment({});
  const { dbSize } = await client.rpc.maintenance.status({});
  const theirs = highWater * pageBytes;
  console.log(`${before} bytes, ours ${dbSize}, etcdutl ${theirs}`);
  assert.ok(Math.abs(dbSize / (0.9 * theirs) - 1) < 0.05);
});
