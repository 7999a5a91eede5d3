// Migration from Go etcd 3.5, whose log has entries in the v2 format, and on to Go etcd 3.7.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '../../../../src/base/log.js';
import { parseFlags } from '../../../../src/cli/etcd/flags.js';
import { createNodeHost } from '../../../../src/host/node/node-host.js';
import { openBackend } from '../../../../src/storage/backend/backend-open.js';
import { etcdctl } from '../../../harness/stored-data.js';
import { assertServes, newMember } from '../../../harness/built-server.js';
import { startCluster } from '../../../harness/cluster-processes.js';
import {
  findInteropProgram,
  findOracles,
  OUR_ETCD,
  ROOT,
  skipWithout,
} from '../../../harness/oracles.js';
import { outputOf } from '../../../harness/program-output.js';

const GO_35 = findInteropProgram('etcd-3.5');
const GO_37 = findOracles()?.etcd;
const skip = skipWithout(GO_35);

async function start35(t, flags = []) {
  const member = newMember(t, { binary: GO_35 });
  await member.start(flags);
  await assertServes(member, 'the start of 3.5');
  return member;
}

async function swap(member, binary, flags = []) {
  if (member.isRunning) await member.stop();
  member.useBinary(binary);
  await member.start(flags);
  await assertServes(member, `the swap to ${binary}`);
}

function migrate(dataDir, version) {
  const args = ['migrate', `--data-dir=${dataDir}`, `--target-version=${version}`];
  outputOf(join(ROOT, 'bin', 'etcdutl'), args);
}

test('a live 3.5 cluster rolls to etcd-ts, back, and on to Go etcd 3.7', { skip }, async (t) => {
  const cluster = await startCluster(t, { binaries: [GO_35, GO_35, GO_35] });
  const [a, b, c] = cluster.members;
  await a.untilLogged(/"cluster-version":"3\.5"/, 60_000);
  etcdctl(a, 'put', 'from', '3.5');
  await swap(a, OUR_ETCD, ['--snapshot-count=2']);
  await swap(b, OUR_ETCD);
  await swap(c, GO_35, ['--advertise-client-urls=http://127.0.0.1:1']);
  assert.match(etcdctl(a, 'member', 'list'), /, c, .*, http:\/\/127\.0\.0\.1:1,/);
  await swap(a, GO_35);
  await swap(a, OUR_ETCD);
  await swap(c, OUR_ETCD);
  for (const member of cluster.members)
    await member.untilLogged(/"new-storage-version":"3\.7\.0"/, 60_000);
  await swap(b, GO_37);
  assert.equal(etcdctl(b, 'get', 'from'), 'from\n3.5\n');
  await cluster.assertEqualHashes();
  assert.doesNotMatch(a.logText, /drop the v2 store/);
});

test('a crashed 3.5 member without a snapshot opens, and Go etcd 3.7 follows', {
  skip,
}, async (t) => {
  const member = await start35(t);
  etcdctl(member, 'put', 'from', '3.5');
  await member.kill9();
  await swap(member, OUR_ETCD);
  await member.stop();
  cpSync(member.dataDir, `${member.dataDir}.copy`, { recursive: true });
  migrate(`${member.dataDir}.copy`, '3.6');
  await swap(member, GO_37);
  assert.equal(etcdctl(member, 'get', 'from'), 'from\n3.5\n');
});

for (const [name, binary] of [
  ['Go etcd 3.7', GO_37],
  ['etcd-ts', OUR_ETCD],
]) {
  test(`a new ${name} member gets a snapshot instead of the v2 entries, and logs it`, {
    skip,
  }, async (t) => {
    const member = await start35(t);
    await member.stop();
    migrate(member.dataDir, '3.6');
    await swap(member, OUR_ETCD);
    await member.untilLogged(/saved snapshot to disk/, 60_000);
    const added = newMember(t, { binary, name: 'new', dataDir: `${member.dataDir}.new` });
    await added.choosePorts();
    etcdctl(member, 'member', 'add', 'new', `--peer-urls=${added.peerUrl}`);
    added.spawn([
      `--initial-cluster=${member.name}=${member.peerUrl},new=${added.peerUrl}`,
      '--initial-cluster-state=existing',
    ]);
    await added.untilServing();
    for (const line of [
      /"receiving database snapshot","local-member-id":"\w+","remote-snapshot-sender-id"/,
      /"saved database snapshot to disk","path":"[^"]+","bytes":\d{5}/,
      /"received and saved database snapshot".*"incoming-snapshot-size":"\d+ kB","download-took"/,
      /"applying snapshot","current-snapshot-index":0,"current-applied-index":0,/,
      /"applied incoming Raft snapshot","snapshot-index":\d/,
      /"applied snapshot","current-snapshot-index":(\d+),"current-applied-index":\1,/,
    ]) {
      await added.untilLogged(line, 60_000);
    }
  });
}

test('a removed member that 3.5 left in the database does not count', {
  skip,
}, async (t) => {
  const member = await start35(t, ['--snapshot-count=2']);
  await member.untilLogged(/saved snapshot/, 60_000);
  await member.stop();
  const host = createNodeHost({ onFatal: assert.ifError });
  t.after(() => host.close());
  const options = {
    path: join(member.dataDir, 'member/snap/db'),
    logger: silentLogger,
    onFatal: assert.ifError,
  };
  const backend = await new Promise((done) =>
    openBackend(host, options, {}, (_, opened) => done(opened)),
  );
  backend.put('members', '7', Buffer.from('{"id":7,"peerURLs":["http://127.0.0.1:1"]}'));
  await new Promise((done) => backend.close(done));
  await swap(member, OUR_ETCD);
  assert.match(member.logText, /corrected the membership.*member 7: .* -> absent/);
});

test('one message names every flag of 3.5 that was removed', { skip }, () => {
  const { stdout, stderr } = spawnSync(GO_35, ['--help'], { encoding: 'utf8' });
  const flags = new Set(`${stdout}${stderr}`.match(/(?<=^ +)--[\w-]+/gm));
  const removed = [...flags].filter((flag) =>
    /not defined/.test(parseFlags([flag]).refusal?.message),
  );
  assert.ok(removed.length > 20, removed.join());
  const { hint } = parseFlags(removed.flatMap((flag) => [flag, 'value'])).refusal;
  assert.deepEqual(hint.match(/^--[\w-]+/gm), removed);
});
