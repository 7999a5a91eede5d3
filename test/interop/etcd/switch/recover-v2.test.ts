// `etcdutl recover` and a forced start do not drop the v2 keys of etcd 3.5 without the operator's word.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { imageOf, newMember, OUR_ETCD } from '../../../harness/built-server.js';
import { etcdctlAt, startCluster } from '../../../harness/cluster-processes.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { assertWatchFails, etcdutl, read, write } from '../../../harness/lost-writes.js';
import { GO_35, skip } from './old-releases.js';

const V2 = '--enable-v2';
const REFUSAL = /would lack the v2 keys of .*"\/a".*copy-v2.*add --discard-v2-keys/;

async function v2(member, method, query = '') {
  const response = await fetch(`${member.clientUrl}/v2/keys/a${query}`, { method });
  return (await response.json()).node?.value;
}

async function with35(t, flags = []) {
  const member = newMember(t, { binary: GO_35, flags: [V2, ...flags] });
  await member.start();
  assert.equal(await v2(member, 'PUT', '?value=b'), 'b');
  for (let i = 0; i < 8; i++) await write(member, 'v3');
  return member;
}

const inPlace = ({ dataDir }, ...args) => etcdutl('recover', '--in-place', dataDir, ...args);

describe('the v2 keys of etcd 3.5', { skip }, () => {
  for (const [where, flags] of [
    ['the WAL', []],
    ['a Raft snapshot', ['--snapshot-count=3']],
  ]) {
    test(`in ${where} need --discard-v2-keys`, async (t) => {
      const member = await with35(t, flags);
      const { dataDir, peerUrl } = member;
      await etcdctlAt(member.clientUrl, 'snapshot', 'save', `${dataDir}.db`);
      await member.stop();
      const before = imageOf(dataDir);
      const apart = [`--data-dir=${dataDir}.new`, '--name=m1'];
      for (const args of [
        [dataDir],
        [dataDir, '--in-place'],
        [`${dataDir}.db`, dataDir, ...apart, `--initial-advertise-peer-urls=${peerUrl}`],
      ]) {
        const { status, stderr } = etcdutl('recover', ...args);
        assert.match(stderr, REFUSAL);
        assert.equal(status, 1);
      }
      assert.deepEqual([imageOf(dataDir), existsSync(`${dataDir}.new`)], [before, false]);
      assert.equal(inPlace(member, '--discard-v2-keys').status, 0);
      member.useBinary(OUR_ETCD);
      await member.start();
      assert.deepEqual([await read(member), await v2(member, 'GET')], ['v3', undefined]);
    });
  }

  test('are kept by the steps that the refusal names', async (t) => {
    const member = await with35(t);
    await member.kill9();
    await member.start(['--force-new-cluster']);
    await new EtcdctlProcess(member.clientUrl, 'copy-v2').output();
    await member.stop();
    const { status, stderr } = inPlace(member);
    assert.equal(status, 0, stderr);
    member.useBinary(OUR_ETCD);
    await member.start();
    assert.equal(await v2(member, 'GET'), 'b');
  });

  test('need no flag once they are deleted', async (t) => {
    const member = await with35(t, ['--snapshot-count=3']);
    await v2(member, 'DELETE');
    await member.stop();
    assert.equal(etcdutl('recover', member.dataDir).status, 0);
    const snapDir = join(member.dataDir, 'member', 'snap');
    for (const name of readdirSync(snapDir))
      if (name.endsWith('.snap')) writeFileSync(join(snapDir, name), 'damaged');
    // The WAL still has every entry.
    assert.equal(etcdutl('recover', member.dataDir).status, 0);
  });

  test('survive a forced start that raises the revision', async (t) => {
    const cluster = await startCluster(t, { binaries: [GO_35, GO_35, GO_35], flags: [V2] });
    const [member] = cluster.members;
    await v2(member, 'PUT', '?value=b');
    await new EtcdctlProcess(member.clientUrl, 'copy-v2').output();
    const seen = await write(member, 'v3');
    await member.stop();
    await cluster.kill9();
    member.useBinary(OUR_ETCD);
    await member.start(['--force-new-cluster']);
    await assertWatchFails(member, seen);
    assert.equal(await v2(member, 'GET'), 'b');
  });
});
