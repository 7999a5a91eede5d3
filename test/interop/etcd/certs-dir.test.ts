// The files of `etcdutl certs` in a cluster with Go etcd, rejected peers, and doctor's security
// findings. A private network namespace provides addresses other than loopback.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { describe, test } from 'node:test';
import { newMember, OUR_ETCD } from '../../harness/built-server.js';
import { Pki } from '../../harness/certs-command.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { eventually } from '../../harness/eventually.js';
import { GO_ETCD, GO_ETCDCTL, skip as skipWithoutGo } from '../../harness/go-etcd.js';
import { openClient } from '../../harness/open-client.js';
import { enterOwnNamespaces, run } from '../../harness/own-namespaces.js';

const skip = skipWithoutGo || (!enterOwnNamespaces() && 'namespaces cannot be made here');
const HOST = '192.0.2.1';
const WAIT_MS = 60_000;
if (!skip) run(`ip link set lo up && ip address add ${HOST}/32 dev lo`);

function spawnMember(t, name, flags, binary = OUR_ETCD) {
  const member = newMember(t, { name, binary });
  member.spawn(flags, /-urls=|^--initial-cluster=/);
  return member;
}

function urlFlags(client, peer) {
  return [
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
  ];
}

function ownFlags(pki, name, port) {
  return [`--certs-dir=${pki.path(`members/${name}`)}`, `--advertise-address=${HOST}:${port}`];
}

function pairOf(pki, name) {
  return {
    cert: readFileSync(pki.path(`${name}.crt`)),
    key: readFileSync(pki.path(`${name}.key`)),
  };
}

function isServed(port, pair) {
  return new Promise((resolve) => {
    const options = { ...pair, rejectUnauthorized: false, agent: false };
    request(`https://${HOST}:${port}/version`, options, (response) =>
      resolve(response.resume().statusCode === 200),
    )
      .on('error', () => resolve(false))
      .end();
  });
}

/** Ignores the exit status, which a slow disk also affects. */
async function securityFindings(endpoint, flags = '') {
  const doctor = new EtcdctlProcess(endpoint, `doctor -w json ${flags}`.trim());
  await doctor.output().catch(() => undefined);
  const findings = JSON.parse(doctor.stdout).findings.filter(({ check }) => check === 'security');
  return findings.map(({ severity, message }) => `${severity} ${message}`).join('\n');
}

describe('certificate directories', { skip, concurrency: true }, () => {
  test('on both implementations, a client is no peer, a member named root is no user, and the CRLs apply', async (t) => {
    const pki = new Pki(t, `root=${HOST} go=${HOST}`);
    pki.run('add-client leaver');
    pki.run(`add-member gone=${HOST}`);
    pki.run('revoke leaver');
    const earlier = ['server', 'peer'].map((name) => pairOf(pki, `members/gone/${name}`));
    const shared = [`--initial-cluster=root=https://${HOST}:2380,go=https://${HOST}:2382`];
    const go = pki.path('members/go');
    const files = [
      ['', 'server'],
      ['peer-', 'peer'],
    ].flatMap(([side, name]) => [
      `--${side}cert-file=${go}/${name}.crt`,
      `--${side}key-file=${go}/${name}.key`,
      `--${side}trusted-ca-file=${go}/${side}ca.crt`,
      `--${side}client-cert-auth`,
      `--${side || 'client-'}crl-file=${go}/${side}ca.crl`,
    ]);
    spawnMember(t, 'root', [...shared, ...ownFlags(pki, 'root', 2379)]);
    spawnMember(
      t,
      'go',
      [...shared, ...files, ...urlFlags(`https://${HOST}:2381`, `https://${HOST}:2382`)],
      GO_ETCD,
    );
    const certsDir = pki.path('clients/root');
    const asRoot = `--certs-dir=${certsDir}`;
    const goFlags = `--cacert=${certsDir}/ca.crt --cert=${certsDir}/client.crt --key=${certsDir}/client.key`;
    const put = (port) =>
      eventually(() =>
        new EtcdctlProcess(`${HOST}:${port}`, `${goFlags} put a b`, '', GO_ETCDCTL).output(),
      );
    await put(2381);
    await eventually(() => new EtcdctlProcess(`${HOST}:2381`, `${asRoot} auth setup`).output());
    // The Go member keeps the CA certificates that it started with.
    pki.run('renew --ca');
    const served = () =>
      Promise.all([0, 1, 2, 3].map((at) => isServed(2379 + at, earlier[at % 2])));
    assert.deepEqual(await served(), [true, true, true, true]);
    pki.run('revoke gone');
    assert.deepEqual(await served(), [false, false, false, false]);
    for (const port of [2379, 2381]) {
      await put(port);
      assert.equal(await isServed(port, pairOf(pki, 'clients/leaver/client')), false);
      for (const name of ['clients/root/client', 'members/root/server', 'members/root/peer']) {
        assert.equal(await isServed(port + 1, pairOf(pki, name)), name.endsWith('peer'), name);
        assert.equal(await isServed(port, pairOf(pki, name)), !name.endsWith('peer'), name);
      }
      const { cert: certificatePem, key: keyPem } = pairOf(pki, 'members/root/server');
      const member = openClient(t, {
        endpoints: `${HOST}:${port}`,
        certsDir,
        tls: { certificatePem, keyPem },
      });
      await eventually(() =>
        assert.rejects(member.kv.get('a'), /permission denied|user name is empty/),
      );
      await eventually(() => assert.rejects(member.users.list(), /user name is empty/));
    }
    await eventually(async () =>
      assert.match(await securityFindings(`${HOST}:2379`, asRoot), /^ok .* advertised URLs of go /),
    );
  });

  test('commands skip a plaintext URL that another member also advertises', async (t) => {
    const pki = new Pki(t, `a=${HOST} b=${HOST}`);
    const cluster = `--initial-cluster=a=https://${HOST}:2880,b=https://${HOST}:2882`;
    const urls = urlFlags(`http://127.0.0.1:2883,https://${HOST}:2881`, `https://${HOST}:2882`);
    spawnMember(t, 'a', [cluster, ...ownFlags(pki, 'a', 2879)]);
    const b = spawnMember(t, 'b', [cluster, ...ownFlags(pki, 'b', 2881), ...urls]);
    await b.untilLogged(/ready to serve client requests/, WAIT_MS);
    const dir = pki.path('clients/root');
    const prints = (line, pattern) =>
      eventually(async () =>
        assert.match(await new EtcdctlProcess(`${HOST}:2879`, line).output(), pattern),
      );
    await prints(`--certs-dir=${dir} top`, /on 2 of 2 members/);
    await prints(`--certs-dir=${dir} endpoint status --cluster`, /:2881/);
    const flags = `--cacert=${dir}/ca.crt --cert=${dir}/client.crt --key=${dir}/client.key`;
    await prints(`${flags} --user=root:secret top`, /on 2 of 2 members/);
    const client = openClient(t, { endpoints: `${HOST}:2881`, certsDir: dir });
    const { flows } = await client.rpc.traffic.top({ windowSeconds: 300 });
    const logins = flows.filter(({ subject }) => subject.method === 'Auth.Authenticate');
    assert.deepEqual(
      logins.map(({ subject }) => subject.host),
      [HOST],
    );
  });

  test('both sides log why a peer is rejected', async (t) => {
    const pki = new Pki(t, `m1=${HOST} m2=${HOST}`);
    const first = spawnMember(t, 'm1', [...ownFlags(pki, 'm1', 2479), '--peer-cert-allowed-cn=m1']);
    await first.untilLogged(/ready to serve client requests/, WAIT_MS);
    const client = pki.path('clients/root/client');
    for (const [flags, cause] of [
      [[], 'CN ..m2.. is not listed in --peer-cert-allowed-cn'],
      [
        [`--peer-client-cert-file=${client}.crt`, `--peer-client-key-file=${client}.key`],
        'CN ..root.. is not valid under --peer-trusted-ca-file',
      ],
    ]) {
      const joiner = spawnMember(t, 'm2', [
        ...ownFlags(pki, 'm2', 2481),
        `--join=${HOST}:2479`,
        ...flags,
      ]);
      await joiner.untilLogged(new RegExp(`"cannot connect to the peer port.*${cause}`), WAIT_MS);
      await first.untilLogged(
        new RegExp(`rejected connection on peer endpoint.*${cause}`),
        WAIT_MS,
      );
      await joiner.kill9();
    }
  });

  test('doctor finds open listeners that are not advertised, and unused TLS flags', async (t) => {
    const member = spawnMember(t, 'a', [
      ...urlFlags('http://127.0.0.1:2579', `http://${HOST}:2580`),
      '--listen-client-urls=http://0.0.0.0:2579',
      '--listen-metrics-urls=https://127.0.0.1:2581',
      '--auto-tls',
    ]);
    await member.untilLogged(/ready to serve client requests/, WAIT_MS);
    assert.match(
      await securityFindings('127.0.0.1:2579'),
      /^info Clients reach a in plaintext.*\ninfo The peer port of a is plaintext.*\ninfo The client TLS flags of a.*\ninfo Authentication is disabled.*$/,
    );
  });

  for (const [name, binary, port] of [
    ['ts', OUR_ETCD, 2679],
    ['go', GO_ETCD, 2779],
  ]) {
    test(`doctor advises no users for a cluster of ${name} that requires certificates, as kubeadm's does`, async (t) => {
      const pki = new Pki(t, `${name}=${HOST}`);
      const dir = pki.path(`members/${name}`);
      const files = ['', 'peer-'].flatMap((side) => [
        `--${side}cert-file=${dir}/server.crt`,
        `--${side}key-file=${dir}/server.key`,
        `--${side}trusted-ca-file=${dir}/ca.crt`,
        `--${side}client-cert-auth`,
      ]);
      const urls = urlFlags(`https://${HOST}:${port + 10}`, `https://${HOST}:${port + 11}`);
      const member = spawnMember(t, name, [...urls, ...files], binary);
      await member.untilLogged(/ready to serve client requests/, WAIT_MS);
      const flags = `--certs-dir=${pki.path('clients/root')}`;
      await eventually(async () =>
        assert.match(await securityFindings(`${HOST}:${port + 10}`, flags), /^ok [^\n]*$/),
      );
    });

    test(`doctor --strict-security warns of --peer-auto-tls on ${name}`, async (t) => {
      const urls = urlFlags(`http://127.0.0.1:${port}`, `https://${HOST}:${port + 1}`);
      const member = spawnMember(t, name, [...urls, '--peer-auto-tls'], binary);
      await member.untilLogged(/ready to serve client requests/, WAIT_MS);
      assert.match(
        await securityFindings(`127.0.0.1:${port}`, '--strict-security'),
        /^warning The peer port of \w+ requires no certificate.*$/,
      );
    });
  }
});
