// A security setting that cannot apply stops the server, the embedded server and the proxies, and the
// advice leads to a protected port. src/cli/etcd/security-settings.test.ts has all combinations.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from 'node:tls';
import { startEtcd } from '../../../src/embed/etcd.js';
import { OUR_ETCD, runToEnd, startServer } from '../../harness/built-server.js';
import * as pem from '../../harness/certificates.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { freePort } from '../../harness/member-process.js';
import { startSecurely, writeFiles } from '../../harness/secure-server.js';

const CLIENT = { cert: pem.clientPem, key: pem.clientKeyPem };
const PAIR = ['--cert-file=server.pem', '--key-file=server.key'];
const PEER_PAIR = ['--peer-cert-file=server.pem', '--peer-key-file=server.key'];
const MUTUAL = [...PAIR, '--client-cert-auth', '--trusted-ca-file=ca.pem'];
const PEER_MUTUAL = [...PEER_PAIR, '--peer-client-cert-auth', '--peer-trusted-ca-file=ca.pem'];

function folderWithCertificates(t) {
  const cwd = temporaryFolder(t, 'settings');
  const files = {
    'server.pem': pem.serverPem,
    'server.key': pem.serverKeyPem,
    'ca.pem': pem.caPem,
  };
  writeFiles(cwd, files);
  return cwd;
}

async function serve(t, args, { cwd, env = {} }) {
  const child = spawn(OUR_ETCD, args, { cwd, env: { ...process.env, ...env } });
  t.after(() => child.kill('SIGKILL'));
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  await eventually(() =>
    assert.ok(child.exitCode !== null || /ready to (serve|proxy)|started gRPC/.test(log)),
  );
  assert.equal(child.exitCode, null, log);
}

async function statusOf(port, credentials = {}) {
  const options = { host: '127.0.0.1', port, path: '/version', agent: false, ca: pem.caPem };
  const [response] = await once(get({ ...options, ...credentials }), 'response');
  response.resume();
  return response.statusCode;
}

async function assertNeedsCertificate(port) {
  assert.equal(await statusOf(port, CLIENT), 200);
  await assert.rejects(statusOf(port), /socket hang up|ECONNRESET|EPIPE|certificate required/);
}

async function assertRefused(args, options, pattern) {
  const before = readdirSync(options.cwd);
  const { code, stderr } = await runToEnd(args, options);
  assert.equal(code, 1, stderr);
  assert.match(stderr, pattern);
  assert.deepEqual(readdirSync(options.cwd), before);
}

test('certificate checks that cannot apply stop the start', async (t) => {
  const cwd = folderWithCertificates(t);
  const [client, peer] = [await freePort(), await freePort()];
  const urls = (clientScheme, peerScheme) => [
    `--listen-client-urls=${clientScheme}://127.0.0.1:${client}`,
    `--advertise-client-urls=${clientScheme}://127.0.0.1:${client}`,
    `--listen-peer-urls=${peerScheme}://127.0.0.1:${peer}`,
    `--initial-advertise-peer-urls=${peerScheme}://127.0.0.1:${peer}`,
    '--name=a',
  ];
  const [secureClient, securePeer] = [urls('https', 'http'), urls('http', 'https')];
  for (const [args, pattern] of [
    [[...securePeer, ...MUTUAL, ...PEER_MUTUAL], /use https in --listen-client-urls/],
    [[...secureClient, ...MUTUAL, ...PEER_MUTUAL], /use https in --listen-peer-urls/],
    [[...secureClient, '--auto-tls', '--client-cert-auth'], /set --cert-file and --key-file/],
    [[...securePeer, '--peer-auto-tls', '--peer-client-cert-auth'], /set --peer-cert-file/],
    [[...secureClient, ...PAIR, '--client-cert-auth'], /without --trusted-ca-file; set it/],
    [[...securePeer, ...PEER_PAIR, '--peer-client-cert-auth'], /without --peer-trusted-ca-file/],
  ])
    await assertRefused(args, { cwd }, pattern);
  const anyAddress = '--peer-skip-client-san-verification';
  await serve(t, [...urls('https', 'https'), ...MUTUAL, ...PEER_MUTUAL, anyAddress], { cwd });
  await assertNeedsCertificate(client);
  await assertNeedsCertificate(peer);
});

test('settings beside a file or at its top level stop the start, and apply in their section', async (t) => {
  const cwd = folderWithCertificates(t);
  const port = await freePort();
  const write = (more) =>
    writeFileSync(
      join(cwd, 'etcd.yaml'),
      `listen-client-urls: https://127.0.0.1:${port}
listen-peer-urls: http://127.0.0.1:0
client-transport-security:
  cert-file: server.pem
  key-file: server.key
${more}`,
    );
  const file = ['--config-file=etcd.yaml'];
  const env = { ETCD_CLIENT_CERT_AUTH: 'true' };
  const advice = /set client-transport-security.client-cert-auth in the file/;
  write('');
  await assertRefused([...file, '--client-cert-auth'], { cwd }, advice);
  await assertRefused(file, { cwd, env }, advice);
  await assertRefused(
    [...file, '--audit-log=audit.log'],
    { cwd },
    /set audit-log at the top level/,
  );
  write('client-cert-auth: true');
  await assertRefused(file, { cwd }, advice);
  write('  client-cert-auth: true\n  trusted-ca-file: ca.pem\naudit-log: audit.log');
  await serve(t, file, { cwd, env });
  await assertNeedsCertificate(port);
  assert.ok(readdirSync(cwd).includes('audit.log'));
});

test('a file with a trusted CA and the key peer-client-cert-auth requires certificates', async (t) => {
  const cwd = folderWithCertificates(t);
  const port = await freePort();
  const file = `listen-client-urls: http://127.0.0.1:0
listen-peer-urls: https://127.0.0.1:${port}
peer-transport-security:
  cert-file: server.pem
  key-file: server.key
  peer-client-cert-auth: true
  trusted-ca-file: ca.pem
  auto-tls: true
  skip-client-san-verification: true
`;
  writeFileSync(join(cwd, 'etcd.yaml'), file);
  await serve(t, ['--config-file=etcd.yaml'], { cwd });
  await assertNeedsCertificate(port);
});

test('the embedded server refuses in the names of its options', async (t) => {
  const folder = folderWithCertificates(t);
  const pair = { certFile: join(folder, 'server.pem'), keyFile: join(folder, 'server.key') };
  for (const [options, message] of [
    [{}, /^clientCertAuth cannot apply, because listenClientUrls/],
    [{ autoTls: true }, /^clientCertAuth cannot apply beside autoTls/],
    [pair, /without trustedCaFile/],
  ]) {
    const started = startEtcd({ ...options, clientCertAuth: true });
    await assert.rejects(
      started.then((etcd) => etcd.stop()),
      { message },
    );
  }
  const trustedCaFile = join(folder, 'ca.pem');
  const etcd = await startEtcd({ ...pair, trustedCaFile, clientCertAuth: true });
  t.after(() => etcd.stop());
  await assertNeedsCertificate(new URL(etcd.endpoints[0]).port);
});

test('the proxies refuse TLS files that they would not use', async (t) => {
  const cwd = folderWithCertificates(t);
  const { member, url } = await startSecurely(t);
  const start = async (kind, ...flags) => {
    return [kind, 'start', `--listen-addr=127.0.0.1:${await freePort()}`, ...flags];
  };
  const plain = `--endpoints=${member.clientUrl}`;
  for (const [args, pattern] of [
    [['grpc-proxy', plain, ...PAIR, '--client-crl-file=crl'], /without --trusted-ca-file/],
    [['grpc-proxy', plain, '--auto-tls', '--client-crl-file=crl'], /without --trusted-ca-file/],
    [['grpc-proxy', plain, '--cacert=ca.pem'], /--cacert cannot apply.* use https/],
    [['gateway', plain, '--trusted-ca-file=ca.pem'], /remove the flag/],
  ])
    await assertRefused(await start(...args), { cwd }, pattern);
  await serve(t, await start('grpc-proxy', `--endpoints=${url}`, '--cacert=ca.pem'), { cwd });
  await serve(t, await start('gateway', plain), { cwd });
});

test('--cipher-suites also restricts TLS 1.3', async (t) => {
  const [allowed, other] = ['TLS_AES_256_GCM_SHA384', 'TLS_AES_128_GCM_SHA256'];
  const { member } = await startSecurely(t, () => [`--cipher-suites=${allowed}`]);
  const handshake = async (ciphers) => {
    const socket = connect({ host: '127.0.0.1', port: member.clientPort, ca: pem.caPem, ciphers });
    await once(socket, 'secureConnect');
    socket.destroy();
  };
  await handshake(allowed);
  await assert.rejects(handshake(other), /handshake failure|socket disconnected|ECONNRESET/);
});

test('a data directory with literal quotes is refused, unless it has data', async (t) => {
  const cwd = temporaryFolder(t, 'quotes');
  const volume = temporaryFolder(t, 'volume');
  const urls = ['listen-client', 'advertise-client', 'listen-peer'].map(
    (name) => `--${name}-urls=http://127.0.0.1:0`,
  );
  for (const variable of ['ETCD_DATA_DIR', 'ETCD_WAL_DIR']) {
    const env = { [variable]: `"${volume}"` };
    await assertRefused(urls, { cwd, env }, /refusing to store data in .*quotes; remove them/);
  }
  await assert.rejects(
    startEtcd({ dataDir: `${volume}/a\r` }).then((etcd) => etcd.stop()),
    {
      message: /dataDir contains a carriage return/,
    },
  );
  await serve(t, urls, { cwd, env: { ETCD_DATA_DIR: volume } });
  assert.deepEqual(readdirSync(volume), ['member']);

  const dataDir = '"/volume"';
  mkdirSync(join(cwd, dataDir, 'member'), { recursive: true });
  await startServer(t, { cwd, dataDir, logPath: join(cwd, 'log') });
});
