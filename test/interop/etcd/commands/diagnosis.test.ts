// `etcdctl du`, `etcdctl doctor` and automatic defragmentation in a cluster with Go members.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { freePort } from '../../../harness/member-process.js';
import { Authority } from '../../../harness/authority.js';
import { threeMembersIn } from '../../../harness/cluster-processes.js';
import { temporaryFolder } from '../../../harness/folders.js';
import { OUR_ETCD } from '../../../harness/oracles.js';
import { until } from '../../../harness/eventually.js';
import { GO_ETCD, skip } from '../../../harness/go-etcd.js';
import { newMember } from '../../../harness/built-server.js';
import { openClient } from '../../../harness/open-client.js';

const run = (member, line) => new EtcdctlProcess(member.clientUrl, line).output();
const du = async (member, line) => JSON.parse(await run(member, `du -w json ${line}`));

/** Repeats `doctor` until its findings match: members notice failures only after a while. */
async function doctorFinds(endpoints, flags, ...patterns) {
  let report = {};
  let text = '';
  await until(async () => {
    const line = `doctor -w json --command-timeout=2s ${flags}`.trim();
    const doctor = new EtcdctlProcess(endpoints, line);
    const [code] = await once(doctor.child, 'close');
    report = JSON.parse(doctor.stdout);
    assert.equal(code, report.healthy ? 0 : 1);
    text = report.findings.map((one) => `${one.severity} ${one.check}: ${one.message}`).join('\n');
    return patterns.every((pattern) => pattern.test(text));
  }).catch((error) => assert.fail(`${error}\n${text}`));
  return report.findings;
}

test('diagnosis of a mixed cluster', { skip }, async (t) => {
  const cluster = await threeMembersIn(temporaryFolder(t, 'diagnosis'), [
    OUR_ETCD,
    GO_ETCD,
    GO_ETCD,
  ]);
  t.after(() => cluster.kill9());
  await cluster.start(
    ['--election-timeout=4000', '--bcrypt-cost=4'],
    [['--auto-defrag-ratio=0.5', '--quota-backend-bytes=3000000']],
  );
  const [ours, go, third] = cluster.members;
  const [client, goClient] = [ours, go].map(({ clientUrl }) => {
    return openClient(t, { endpoints: clientUrl, timeoutMs: 60_000 });
  });
  const { auth, maintenance } = client.rpc;
  for (const key of ['/a/x/1', '/a/x/1', '/a/y/1', '/b/old', '/c\n/12'])
    await client.kv.put(key, '1234');
  await client.kv.delete('/b/old');
  await goClient.kv.get('barrier');

  await t.test('du counts live and history bytes, and live bytes on Go etcd', async () => {
    assert.deepEqual((await du(ours, '--depth=1')).prefixes, [
      { prefix: '/a/', keys: 2, live_bytes: 20, history_bytes: 10 },
      { prefix: '/b/', keys: 0, live_bytes: 0, history_bytes: 16 },
      { prefix: '/c\n/', keys: 1, live_bytes: 10, history_bytes: 0 },
    ]);
    assert.deepEqual((await du(go, '/a')).prefixes, [
      { prefix: '/a/x/', keys: 1, live_bytes: 10, history_bytes: null },
      { prefix: '/a/y/', keys: 1, live_bytes: 10, history_bytes: null },
    ]);
    assert.match(await run(ours, 'du'), /^ +1 +10 B +0 B {2}"\/c\\n\/"$/m);
  });

  await t.test('doctor finds all members from one', async () => {
    await doctorFinds(go.clientUrl, '', /ok quorum: 3 of 3/, /ok alarms/, /ok compaction: .* 7\./);
  });

  await t.test("the commands of doctor end a Go member's alarm", async () => {
    const { memberId } = (await goClient.rpc.maintenance.status()).header;
    await maintenance.alarm({ action: 1, alarm: 1, memberId });
    const findings = await doctorFinds(go.clientUrl, '', /critical alarms: .* NOSPACE/, /3 of 3/);
    const { member, commands } = findings.find(({ check }) => check === 'alarms');
    assert.equal(member, memberId.toString(16));
    for (const command of commands) await run(go, command.replace('etcdctl ', ''));
    await client.kv.put('writable', '');
  });

  await t.test('a full member recovers by itself after a compaction', async () => {
    await assert.rejects(
      until(() => client.kv.put('large', 'x'.repeat(200_000)).then(() => false)),
      { reason: 'noSpace' },
    );
    const { revision } = await client.kv.delete('large');
    await client.rpc.kv.compact({ revision });
    await until(async () => (await goClient.rpc.maintenance.alarm({})).alarms.length === 0);
    await client.kv.put('writable', '');
  });

  await t.test('du covers only readable keys', async () => {
    for (const name of ['root', 'app']) {
      await auth.userAdd({ name, password: name });
      await auth.roleAdd({ name });
      await auth.userGrantRole({ user: name, role: name });
    }
    await run(ours, 'role grant-permission app read /a/y/ --prefix');
    await run(ours, 'role grant-permission app write /a/x/ --prefix');
    await auth.authEnable();
    const report = await du(ours, '--user=app:app');
    assert.deepEqual(report.largest_keys, [{ key: '/a/y/1', live_bytes: 10 }]);
    assert.deepEqual(report.prefixes, [
      { prefix: '/a/', keys: 1, live_bytes: 10, history_bytes: 0 },
    ]);
    await assert.rejects(client.rpc.usage.keyUsage({}), { reason: 'userEmpty' });
  });

  await t.test(
    'doctor reports a lost member, then a lost quorum although logins fail',
    async () => {
      await third.kill9();
      const lost = new RegExp(`Member ${third.name} .* is unreachable`);
      await doctorFinds(ours.clientUrl, '--user=root:root', /critical quorum: 2 of 3/, lost);
      await ours.kill9();
      await doctorFinds(go.clientUrl, '--user=root:root', /No quorum: 1 of 3/, /ok space/);
      await doctorFinds(ours.clientUrl, '', /critical endpoints: .* is unreachable/);
    },
  );
});

test('doctor reads metrics and certificates behind mutual TLS', async (t) => {
  const folder = temporaryFolder(t, 'doctor-tls');
  const authority = new Authority(folder);
  const subject = { subject: '/CN=etcd', extensions: ['subjectAltName=IP:127.0.0.1'] };
  const valid = authority.issue('valid', { ...subject, isDue: true });
  const expired = authority.issue('expired', { ...subject, hasExpired: true });
  const member = newMember(t, { dataDir: join(folder, 'data'), peerScheme: 'https' });
  await member.choosePorts();
  const url = `https://127.0.0.1:${await freePort()}`;
  member.spawn([
    `--listen-client-urls=${url}`,
    `--cert-file=${valid.cert}`,
    `--key-file=${valid.key}`,
    `--trusted-ca-file=${authority.cert}`,
    `--peer-cert-file=${expired.cert}`,
    `--peer-key-file=${expired.key}`,
    `--peer-trusted-ca-file=${authority.cert}`,
  ]);
  await member.untilLogged(/ready to serve client requests/, 60_000);
  await doctorFinds(
    url,
    `--cacert=${authority.cert} --cert=${valid.cert} --key=${valid.key}`,
    /ok compaction/,
    new RegExp(`critical certificates: .* ${member.peerUrl} expired at 2020-01-02`),
    new RegExp(`warning certificates: .* ${url} expires`),
    /warning certificates: .*valid.pem expires/,
  );
});
