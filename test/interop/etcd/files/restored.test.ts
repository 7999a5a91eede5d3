// Snapshots of either server, saved by either etcdctl, restored by either etcdutl and served by
// either server: the same keys with the same hash; alone, and as a cluster that mixes them all.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { MemberProcess } from '../../../harness/member-process.js';
import { etcdctlAt } from '../../../harness/cluster-processes.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD, ROOT } from '../../../harness/oracles.js';
import { GO_ETCD, GO_ETCDCTL, GO_ETCDUTL, skip } from '../../../harness/go-etcd.js';
import { startServer } from '../../../harness/built-server.js';

const SERVERS = [GO_ETCD, OUR_ETCD];
const ETCDCTLS = [GO_ETCDCTL, join(ROOT, 'bin', 'etcdctl')];
const ETCDUTLS = [GO_ETCDUTL, join(ROOT, 'bin', 'etcdutl')];

const KEYS = 300;

interface KvHash {
  readonly hash: number;
  readonly revision: number;
}

const execute = promisify(execFile);

/** A server with some history, the last of it a deletion that is compacted. */
async function filledMember(t: TestContext, binary: string, dataDir: string) {
  const member = await startServer(t, { binary, dataDir });
  const puts = Array.from({ length: KEYS }, (_, i) => `put key${i % 200} ${'v'.repeat(i + 1)}`);
  for (let at = 0; at < KEYS; at += 100) {
    // Conditions, changes if they hold, changes if not: each part ends with an empty line.
    const unique = puts.slice(at, at + 100).join('\n');
    const transaction = execute(ETCDCTLS[0] ?? '', ['--endpoints', member.clientUrl, 'txn']);
    transaction.child.stdin?.end(`\n${unique}\n\n\n`);
    await transaction;
  }
  await etcdctlAt(member.clientUrl, 'put', 'last', 'deleted soon');
  const deletion = await etcdctlAt(member.clientUrl, 'del', 'last', '-w', 'json');
  const { revision } = JSON.parse(deletion).header;
  await etcdctlAt(member.clientUrl, 'compaction', '--physical', String(revision));
  return member;
}

async function hashAt(url: string, revision = 0): Promise<KvHash> {
  const args = ['endpoint', 'hashkv', '--rev', String(revision), '-w', 'json'];
  const [answer] = JSON.parse(await etcdctlAt(url, ...args));
  return { hash: answer.HashKV.hash, revision: answer.HashKV.header.revision };
}

async function hashOfFile(etcdutl: string, path: string): Promise<number> {
  return JSON.parse((await execute(etcdutl, ['hashkv', path, '-w', 'json'])).stdout).hash;
}

test('every snapshot is restored by both, and served by both', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'restored');
  let servedCount = 0;
  for (const [i, server] of SERVERS.entries()) {
    const source = await filledMember(t, server, join(folder, `source${i}`));
    await etcdctlAt(source.clientUrl, 'put', 'after', 'the compaction');
    const expected = await hashAt(source.clientUrl);
    for (const [j, etcdctl] of ETCDCTLS.entries()) {
      const snapshot = join(folder, `${i}${j}.db`);
      await execute(etcdctl, ['--endpoints', source.clientUrl, 'snapshot', 'save', snapshot]);
      for (const [k, etcdutl] of ETCDUTLS.entries()) {
        const dataDir = join(folder, `${i}${j}${k}`);
        await execute(etcdutl, [
          'snapshot',
          'restore',
          snapshot,
          '--data-dir',
          dataDir,
          '--bump-revision=0',
        ]);
        const found = await hashOfFile(ETCDUTLS[1 - k] ?? '', join(dataDir, 'member/snap/db'));
        assert.equal(found, expected.hash, `${dataDir}: the file`);
        // Each of the eight by one server, so that each server has some of each kind.
        const member = await startServer(t, { binary: SERVERS[(i + j + k) % 2] ?? '', dataDir });
        assert.deepEqual(await hashAt(member.clientUrl), expected, `${dataDir}: served`);
        assert.equal(await etcdctlAt(member.clientUrl, 'get', 'after'), 'after\nthe compaction\n');
        await member.kill9();
        servedCount++;
      }
    }
    await source.kill9();
  }
  assert.equal(servedCount, 8);
});

test('a cluster of three out of one snapshot, with a raised revision', { skip }, async (t) => {
  const folder = temporaryFolder(t, 'restored-cluster');
  const source = await filledMember(t, OUR_ETCD, join(folder, 'source'));
  const snapshot = join(folder, 's.db');
  await etcdctlAt(source.clientUrl, 'snapshot', 'save', snapshot);
  const { revision } = await hashAt(source.clientUrl);
  await source.kill9();
  const picked = ['a', 'b', 'c'].map(
    (name) => new MemberProcess({ binary: '', dataDir: '', name }),
  );
  await Promise.all(picked.map((member) => member.choosePorts()));
  const initialCluster = picked.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  const members = picked.map(({ name, clientPort, peerPort, peerUrl }, i) => ({
    peerUrl,
    etcdutl: ETCDUTLS[i === 0 ? 0 : 1] ?? '',
    process: new MemberProcess({
      ...{ name, clientPort, peerPort, initialCluster },
      binary: SERVERS[i === 1 ? 0 : 1] ?? '',
      dataDir: join(folder, name),
      flags: [`--wal-dir=${join(folder, `${name}-wal`)}`],
    }),
  }));
  t.after(() => Promise.all(members.map((member) => member.process.kill9())));
  for (const { etcdutl, peerUrl, process } of members) {
    await execute(etcdutl, [
      ...['snapshot', 'restore', snapshot, '--data-dir', process.dataDir, '--name', process.name],
      ...['--wal-dir', `${process.dataDir}-wal`, '--initial-cluster', initialCluster],
      ...['--initial-advertise-peer-urls', peerUrl, '--bump-revision', '1000', '--mark-compacted'],
    ]);
  }
  await Promise.all(members.map((member) => member.process.start()));
  const [url = '', ...others] = members.map((member) => member.process.clientUrl);
  const put = JSON.parse(await etcdctlAt(url, 'put', 'new', 'value', '-w', 'json'));
  assert.equal(put.header.revision, revision + 1001);
  await assert.rejects(etcdctlAt(url, 'get', 'key1', '--rev', String(revision)), /compacted/);
  const hash = await hashAt(url, put.header.revision);
  for (const other of others) {
    await etcdctlAt(other, 'get', 'new');
    assert.deepEqual(await hashAt(other, put.header.revision), hash);
  }
});
