// Today's programs use the restore origins, forced-start markers, revision ages, certificate records
// and CRLs of each release since 0.5.0.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { newMember, startServer } from '../harness/built-server.js';
import { EtcdctlProcess } from '../harness/etcdctl-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { ROOT } from '../harness/oracles.js';
import { outputOf } from '../harness/program-output.js';
import { etcdctl, keysOf, RELEASES, unpack } from '../harness/stored-data.js';
import { socketMembers } from './operations-fixture.js';
import { RETENTION_FLAG, restoreArgs } from './safeguards-fixture.js';

const TIMEOUT_MS = 120_000;
const EARLIER_RELEASES = ['0.1.0', '0.2.0', '0.3.0', '0.4.0'];
const WITHOUT_LONE_RESTORE = ['0.5.0', '0.6.0', '0.7.0'];

function etcdutl(cwd, ...args) {
  return outputOf(join(ROOT, 'bin', 'etcdutl'), args, { cwd });
}

/** Starts a single member with TLS. Each assertion takes the directory of a client, relative to `folder`. */
async function startWithCerts(t, folder, name) {
  const flags = [`--certs-dir=${folder}/pki/members/${name}`];
  const member = newMember(t, { name, peerScheme: 'https', flags });
  await member.choosePorts();
  const url = `https://127.0.0.1:${member.clientPort}`;
  member.spawn([`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`], /-client-urls=/);
  await member.untilLogged(/ready to serve/, TIMEOUT_MS);
  const get = (client) => new EtcdctlProcess(url, `--certs-dir=${folder}/${client} get key`);
  return {
    accepts: (client) => get(client).output(),
    rejects: async (client) => {
      const from = member.logBytes;
      const call = get(client);
      await member
        .untilLogged(/certificate serial \w+ revoked/, TIMEOUT_MS, from)
        .finally(() => call.child.kill());
    },
  };
}

for (const release of readdirSync(RELEASES).filter((name) => !EARLIER_RELEASES.includes(name))) {
  const recorded = JSON.parse(readFileSync(join(RELEASES, release, 'safeguards.json'), 'utf8'));
  const unpacked = (t) => {
    const folder = temporaryFolder(t, 'release');
    unpack(join(RELEASES, release, 'safeguards.json.gz'), folder);
    return folder;
  };

  test(`members restored by ${release} accept only a restore of the same snapshot`, async (t) => {
    const folder = unpacked(t);
    const [first, second, third] = socketMembers(join(folder, 'restored'));
    await Promise.all([first, second].map((each) => startServer(t, each)));

    etcdutl(folder, ...restoreArgs('other.db', third));
    const other = newMember(t, third);
    await other.choosePorts();
    other.spawn();
    await other.untilLogged(/another history.*other keys, leases, users/, TIMEOUT_MS);
    assert.doesNotMatch(other.logText, /ready to serve/);
    await other.stop();

    rmSync(third.dataDir, { recursive: true });
    etcdutl(folder, ...restoreArgs('same.db', third));
    assert.equal(keysOf(await startServer(t, third)), recorded.restored);
  });

  if (!WITHOUT_LONE_RESTORE.includes(release))
    test(`a member restored alone by ${release} asks the members of its snapshot`, async (t) => {
      const [first, second] = socketMembers(join(unpacked(t), 'alone'));
      await startServer(t, { ...second, initialCluster: undefined });
      const member = newMember(t, { ...first, initialCluster: undefined });
      await member.choosePorts();
      member.spawn();
      await member.untilLogged(/would start a second cluster/, TIMEOUT_MS);
    });

  test(`a member forced by ${release} ignores the flag until member/forced is deleted`, async (t) => {
    const [options] = socketMembers(join(unpacked(t), 'forced'));
    const member = await startServer(t, { ...options, flags: ['--force-new-cluster'] });
    const hasLearner = () => etcdctl(member, 'member', 'list').includes(recorded.forced.learnerId);
    assert.ok(hasLearner(), 'the learner was removed');
    assert.match(member.logText, /still set from an earlier start/);
    await member.stop();
    rmSync(join(member.dataDir, 'member', 'forced'));
    await member.start();
    assert.ok(!hasLearner(), 'the learner was kept');
  });

  test(`periodic compaction continues with the revision ages of ${release}`, async (t) => {
    const dataDir = join(unpacked(t), 'retention');
    const member = await startServer(t, { dataDir, flags: [RETENTION_FLAG] });
    await member.untilLogged(/completed auto periodic compaction/, TIMEOUT_MS);
    const get = (revision) => etcdctl(member, 'get', 'key', `--rev=${revision}`);
    assert.equal(get(recorded.retention.revision), 'key\nsecond\n');
    assert.throws(() => get(recorded.retention.revision - 1), /has been compacted/);
  });

  test(`the CRLs of ${release} are enforced, and a later revocation keeps their entries`, async (t) => {
    const folder = unpacked(t);
    rmSync(join(folder, 'pki/issued'), { recursive: true });
    const member = await startWithCerts(t, folder, 'm1');
    await member.accepts('pki/clients/alice');
    await member.rejects('pki/clients/bob');
    etcdutl(folder, 'certs', 'revoke', 'alice');
    for (const name of ['alice', 'bob', 'm2'])
      assert.throws(() => etcdutl(folder, 'certs', 'renew', name), /is revoked/);
  });

  test(`the certificate records of ${release} restore lost CRLs`, async (t) => {
    const folder = unpacked(t);
    for (const name of ['ca.crl', 'peer-ca.crl']) rmSync(join(folder, 'pki/ca', name));
    etcdutl(folder, 'certs', 'add-member', 'm3=127.0.0.1');
    const member = await startWithCerts(t, folder, 'm3');
    await member.accepts('first-alice');
    await member.rejects('pki/clients/bob');
  });

  test(`the certificate records of ${release} let a replaced certificate be revoked`, (t) => {
    const folder = unpacked(t);
    const { serialNumber } = new X509Certificate(
      readFileSync(join(folder, 'first-alice/client.crt')),
    );
    const revoked = etcdutl(folder, 'certs', 'revoke', 'alice');
    assert.match(revoked, new RegExp(`^Revoked the client certificate 0*${serialNumber} `, 'im'));
  });
}

for (const release of readdirSync(RELEASES).filter(
  (name) => name.localeCompare('0.7.0', 'en', { numeric: true }) >= 0,
)) {
  test(`a directory recovered by ${release} starts at its revision`, async (t) => {
    const { revision } = JSON.parse(
      readFileSync(join(RELEASES, release, 'recovered.json'), 'utf8'),
    );
    const folder = temporaryFolder(t, 'release');
    unpack(join(RELEASES, release, 'recovered.json.gz'), folder);
    const member = await startServer(t, socketMembers(folder)[0]);
    const { header, kvs } = JSON.parse(etcdctl(member, 'get', 'snapshot', '-w=json'));
    assert.deepEqual([header.revision, atob(kvs[0].value)], [revision, 'source']);
  });
}
