// Today's programs use the checksums, verdicts, repair plans and certificates of each release since 0.4.0.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { newMember, startServer } from '../harness/built-server.js';
import { databasePath, walDir } from '../harness/disks/data-directory.js';
import { EtcdctlProcess } from '../harness/etcdctl-process.js';
import { eventually } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { freePort } from '../harness/free-port.js';
import { ROOT } from '../harness/oracles.js';
import { outputOf } from '../harness/program-output.js';
import { etcdctl, keysOf, RELEASES, unpack } from '../harness/stored-data.js';
import { DAMAGED_VALUE, damageColdValue, socketMembers } from './operations-fixture.js';

const TIMEOUT_MS = 120_000;
const EARLIER_RELEASES = ['0.1.0', '0.2.0', '0.3.0'];

/** Returns the error of the last log line. */
async function refusalOf(t, dataDir) {
  const member = newMember(t, { dataDir });
  await member.choosePorts();
  member.spawn();
  assert.equal((await member.ended(TIMEOUT_MS)).code, 1, member.logText);
  return JSON.parse(member.logText.trim().split('\n').at(-1)).error;
}

function etcdutl(cwd, ...args) {
  return outputOf(join(ROOT, 'bin', 'etcdutl'), args, { cwd });
}

for (const release of readdirSync(RELEASES).filter((name) => !EARLIER_RELEASES.includes(name))) {
  const recorded = JSON.parse(readFileSync(join(RELEASES, release, 'operations.json'), 'utf8'));
  const unpacked = (t, name) => {
    const folder = temporaryFolder(t, 'release');
    unpack(join(RELEASES, release, 'operations.json.gz'), folder);
    return join(folder, name);
  };

  test(`the page checksums of ${release} are verified, not rebuilt`, async (t) => {
    const dataDir = unpacked(t, 'checksums');
    const member = await startServer(t, { dataDir, flags: ['--scrub-interval=100ms'] });
    await member.untilLogged(/scrubbed the database and the WAL/, TIMEOUT_MS);
    assert.doesNotMatch(member.logText, /rebuilt the page checksums/);
    assert.equal(keysOf(member), recorded.checksums);

    const damaged = unpacked(t, 'checksums');
    damageColdValue(databasePath(damaged));
    assert.match(await refusalOf(t, damaged), /page \d+: checksum mismatch/);
  });

  test(`the checksum file of ${release} proves that a WAL has lost its end`, async (t) => {
    const dataDir = unpacked(t, 'checksums');
    for (const path of [databasePath(dataDir), walDir(dataDir)]) rmSync(path, { recursive: true });
    renameSync(join(dataDir, '..', 'short-wal'), walDir(dataDir));
    assert.match(await refusalOf(t, dataDir), /WAL ends at index \d+ although it had reached/);
  });

  test(`a damage verdict of ${release} refuses the start until accept-damage`, async (t) => {
    const dataDir = unpacked(t, 'damaged');
    const refusal = await refusalOf(t, dataDir);
    assert.ok(refusal.includes(recorded.damaged.replace('damaged database: ', '')), refusal);
    assert.match(refusal, /an earlier run recorded this/);
    assert.match(etcdutl(dataDir, 'accept-damage', '--data-dir=.'), /accepted the database/);
    const member = await startServer(t, { dataDir });
    assert.equal(etcdctl(member, 'get', 'key'), `key\n${DAMAGED_VALUE}\n`);
  });

  test(`a foreign-history verdict of ${release} refuses the start until it is deleted`, async (t) => {
    const dataDir = unpacked(t, 'foreign');
    const refusal = await refusalOf(t, dataDir);
    assert.match(refusal, /belongs to another history/);
    assert.ok(refusal.includes(recorded.foreign.verdict), refusal);
    assert.throws(() => etcdutl(dataDir, 'accept-damage', '--data-dir=.'), /another history/);
    rmSync(join(dataDir, 'member', 'start-refused'));
    assert.equal(keysOf(await startServer(t, { dataDir })), recorded.foreign.keys);
  });

  test(`an interrupted repair of ${release} finishes`, { concurrency: true }, async (t) => {
    const finish = async (subtest, stage) => {
      const { memberId, keys } = recorded.repairs[stage];
      const options = socketMembers(unpacked(subtest, stage));
      const [, , member] = await Promise.all(options.map((each) => startServer(subtest, each)));
      await member.untilLogged(/repaired the data directory/, TIMEOUT_MS);
      const list = etcdctl(member, 'member', 'list');
      assert.match(list, /^(\w+, started, m\d, .*, false\n){3}$/);
      assert.ok(!list.includes(memberId), list);
      assert.equal(keysOf(member), keys);
      assert.ok(!existsSync(join(member.dataDir, 'member', 'repair')));
      assert.ok(existsSync(databasePath(join(member.dataDir, 'member', 'damaged-1'))));
    };
    const stages = Object.keys(recorded.repairs);
    await Promise.all(stages.map((stage) => t.test(stage, (subtest) => finish(subtest, stage))));
  });

  test(`the pki directory of ${release} is listed, extended and renewed, and serves TLS`, async (t) => {
    const folder = unpacked(t, '.');
    const certs = (...args) => etcdutl(folder, 'certs', ...args);
    const list = () => JSON.parse(certs('list', '-w=json')).map(({ daysLeft, ...row }) => row);
    assert.deepEqual(list(), recorded.pki);
    certs('add-member', 'm2=127.0.0.1');
    certs('renew', 'alice', '--days=30');
    const changed = list().filter(({ file, expires }) =>
      recorded.pki.every((row) => row.file !== file || row.expires !== expires),
    );
    assert.deepEqual(changed.map(({ file }) => file).sort(), [
      'pki/clients/alice/client.crt',
      'pki/members/m2/peer.crt',
      'pki/members/m2/server.crt',
    ]);

    // Recorded and new certificates accept each other, as peers and as client and server.
    const ports = { m1: await freePort(), m2: await freePort() };
    const peerUrl = (name) => `https://127.0.0.1:${ports[name] + 1}`;
    const clientUrl = (name) => `https://127.0.0.1:${ports[name]}`;
    const members = ['m1', 'm2'].map((name) => {
      const member = newMember(t, {
        ...{ name, peerScheme: 'https', peerPort: ports[name] + 1 },
        initialCluster: `m1=${peerUrl('m1')},m2=${peerUrl('m2')}`,
        flags: [`--certs-dir=${folder}/pki/members/${name}`],
      });
      const urls = ['listen', 'advertise'].map(
        (kind) => `--${kind}-client-urls=${clientUrl(name)}`,
      );
      member.spawn(urls, /-client-urls=/);
      return member;
    });
    for (const member of members) await member.untilLogged(/ready to serve/, TIMEOUT_MS);
    const run = (name, user, line) =>
      new EtcdctlProcess(
        clientUrl(name),
        `--certs-dir=${folder}/pki/clients/${user} ${line}`,
      ).output();
    await run('m1', 'alice', 'put over tls');
    assert.equal(await run('m2', 'root', 'get over'), 'over\ntls\n');

    const before = list();
    certs('renew', '--ca', '--days=36000', '--ca-days=36500');
    for (const [at, row] of list().entries()) {
      assert.ok(row.expires > before[at].expires, `${row.file} was not extended`);
      assert.deepEqual({ ...row, expires: before[at].expires }, before[at]);
    }
    assert.equal(certs('revoke', 'alice').match(/^Revoked/gm).length, 3);
    await assert.rejects(run('m1', 'alice', '--command-timeout=500ms get over'), /deadline/);
    assert.equal(await run('m1', 'root', 'get over'), 'over\ntls\n');
  });

  if (release === '0.4.0') continue;

  test(`a repair of ${release} does not add a member that an operator has removed`, async (t) => {
    const options = socketMembers(unpacked(t, 'emptied'));
    const [donor] = await Promise.all(options.slice(0, 2).map((each) => startServer(t, each)));
    await eventually(() => etcdctl(donor, 'member', 'remove', recorded.repairs.emptied.memberId));
    const member = newMember(t, options[2]);
    await member.choosePorts();
    member.spawn();
    assert.equal((await member.ended(TIMEOUT_MS)).code, 1, member.logText);
    assert.match(member.logText, /It stays out/);
    assert.match(etcdctl(donor, 'member', 'list'), /^(\w+, started, m[12], .*\n){2}$/);
  });

  test(`a repair of ${release} takes the peer URL from its plan, not from the flags`, async (t) => {
    const options = socketMembers(unpacked(t, 'removed'));
    const [donor] = await Promise.all(options.slice(0, 2).map((each) => startServer(t, each)));
    const member = newMember(t, options[2]);
    await member.choosePorts();
    member.spawn(['--initial-advertise-peer-urls=unix://127.0.0.1:4'], /^--initial-/);
    await member.untilLogged(/repaired the data directory/, TIMEOUT_MS);
    assert.match(etcdctl(donor, 'member', 'list'), /, m3, unix:\/\/127\.0\.0\.1:3, /);
  });
}
