// Three built servers go from http to https among themselves, and nobody notices: while they answer
// both, each gets its new URL, then they are restarted one after the other without http. The last
// one begins with a certificate that is out of date, and needs no other start when it is replaced.

import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { OUR_ETCD } from '../harness/built-server.js';
import { foundersIn, startCluster, statusOf } from '../harness/cluster-processes.js';
import { Authority } from '../harness/authority.js';
import { Pki } from '../harness/certs-command.js';
import { eventually } from '../harness/eventually.js';
import { temporaryFolder } from '../harness/folders.js';
import { openClient } from '../harness/open-client.js';

const EXTENSIONS = ['subjectAltName=IP:127.0.0.1', 'extendedKeyUsage=serverAuth,clientAuth'];
const OUT_OF_DATE = /"the certificate has expired; [^"]*","path":"[^"]*shown\.pem"/;

test('from http to https under load, and with a certificate that is out of date', async (t) => {
  const folder = temporaryFolder(t, 'authority');
  const authority = new Authority(folder);
  const subject = { subject: '/CN=member', extensions: EXTENSIONS };
  const good = authority.issue('good', subject);
  const old = authority.issue('old', { ...subject, hasExpired: true });
  const show = (pair: typeof good): void => {
    copyFileSync(pair.key, join(folder, 'shown.key'));
    copyFileSync(pair.cert, join(folder, 'shown.pem'));
  };
  show(good);
  const certificates = [
    `--peer-cert-file=${folder}/shown.pem`,
    `--peer-key-file=${folder}/shown.key`,
    `--peer-trusted-ca-file=${authority.cert}`,
  ];
  const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
  const cluster = await foundersIn(temporaryFolder(t, 'cluster'), {
    binaries,
    // A stopping leader forwards proposals for one heartbeat, which a busy follower must not sleep through.
    flags: [...certificates, '--heartbeat-interval=600', '--election-timeout=3000'],
  });
  t.after(() => cluster.kill9());
  const { members } = cluster;
  const secureUrls = members.map(({ peerUrl }) => peerUrl.replace('http', 'https'));
  for (const [i, member] of members.entries()) {
    member.spawn([`--listen-peer-urls=${member.peerUrl},${secureUrls[i]}`]);
  }
  await Promise.all(members.map((member) => member.untilServing()));

  const endpoints = members.map((member) => member.clientUrl);
  const client = openClient(t, { endpoints });
  for (const [i, member] of members.entries()) {
    const id = (await statusOf(member)).header?.memberId ?? 0n;
    await client.rpc.cluster.memberUpdate({ id, peerUrls: [secureUrls[i] ?? ''] });
  }
  let isOver = false;
  const writing = (async () => {
    for (let i = 0; !isOver; i++) await client.kv.put(`k${i % 100}`, `${i}`);
  })();
  const last = members.at(-1);
  for (const [i, member] of members.entries()) {
    await member.stop();
    if (member === last) show(old);
    member.spawn([`--listen-peer-urls=${secureUrls[i]}`]);
    if (member === last) {
      await member.untilLogged(OUT_OF_DATE, 30_000);
      assert.equal(await member.isServing(), false);
      show(good);
    }
    await member.untilServing();
  }
  isOver = true;
  await writing;
  await cluster.assertEqualHashes();
});

test('with one restart each, members without certificates renew leases at a leader with TLS', async (t) => {
  const pki = new Pki(t, 'a=127.0.0.1 b=127.0.0.1 c=127.0.0.1');
  const cluster = await startCluster(t, { binaries: [OUR_ETCD, OUR_ETCD, OUR_ETCD] });
  const [a, b, c] = cluster.members;
  const restart = async (member) => {
    const url = member.peerUrl.replace('http', 'https');
    const urls = [`--listen-peer-urls=${url}`, `--initial-advertise-peer-urls=${url}`];
    urls.push(
      `--listen-client-urls=${member.clientUrl},${member.clientUrl.replace('http', 'https')}`,
    );
    await member.stop();
    member.spawn(
      [`--certs-dir=${pki.path(`members/${member.name}`)}`, ...urls],
      /^--initial-cluster=/,
    );
    await member.untilServing();
  };
  const { lease } = openClient(t, { endpoints: c.clientUrl }).rpc;
  await lease.leaseGrant({ id: 7n, ttl: 600 });
  for (const member of [a, b]) {
    await restart(member);
    await eventually(() => cluster.lead(member.name));
    const renewal = await fetch(`${c.clientUrl}/v3/lease/keepalive`, {
      method: 'POST',
      body: '{"ID":7}',
    });
    assert.match(await renewal.text(), /"TTL":"600"/);
    assert.equal((await lease.leaseTimeToLive({ id: 7n })).grantedTtl, 600);
  }

  // Nothing else passes in plaintext, on a new or an admitted connection, and nothing at all afterwards.
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.after(() => agent.destroy());
  const responds = (method, path) =>
    new Promise((resolve) => {
      request(`${b.peerUrl}${path}`, { agent, method })
        .on('response', (response) => response.resume().on('end', () => resolve(true)))
        .on('error', () => resolve(false))
        .end();
    });
  assert.equal(await responds('GET', '/members'), false);
  assert.equal(await responds('POST', '/leases'), true);
  assert.equal(await responds('POST', '/raft'), false);
  assert.equal(await responds('POST', '/leases'), true);
  await restart(c);
  assert.equal(await responds('POST', '/leases'), false);
  assert.equal(await responds('POST', '/leases'), false);
});
