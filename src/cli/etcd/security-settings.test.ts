// Every security setting applies, or the start fails. test/e2e/tls/ignored-settings.test.ts has real processes.

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tell } from '../../../test/doubles/told-server.js';
import { temporaryFolder } from '../../../test/harness/folders.js';

const PAIR = '--cert-file=c --key-file=k';
const PEER_PAIR = '--peer-cert-file=c --peer-key-file=k';
const clientAt = (urls) => `--listen-client-urls=${urls} --advertise-client-urls=http://a:1`;
const PLAIN = clientAt('http://127.0.0.1:1');
const MIXED = clientAt('http://127.0.0.1:1,https://127.0.0.1:1');
const PEER_PLAIN = '--listen-peer-urls=http://127.0.0.1:2';
const JWT = '--auth-token=jwt,sign-method=HS256,priv-key=k';
const JOIN = '--initial-advertise-peer-urls=http://a:2 --join-cacert=ca --join=';
const DISCOVERY = '--discovery-token=t --discovery-endpoints=';
const CLIENT_SECTION = 'client-transport-security: {cert-file: c, key-file: k, trusted-ca-file: ca';

function decide(line, variables = {}, file = undefined) {
  const args = line.split(' ').filter(Boolean);
  return tell(file === undefined ? args : ['--config-file=f', ...args], variables, file);
}

async function assertRefused(pattern, ...input) {
  const { exitCode, words } = await decide(...input);
  assert.equal(exitCode, 1, JSON.stringify(input));
  assert.match(words, pattern, JSON.stringify(input));
}

async function settingsOf(...input) {
  const { settings, words } = await decide(...input);
  return settings ?? assert.fail(`${JSON.stringify(input)}: ${words}`);
}

const SIDES = [
  {
    prefix: '',
    plain: PLAIN,
    pair: PAIR,
    checks: ['client-cert-auth=true', 'client-crl-file=l', 'client-cert-allowed-hostname=a'],
  },
  {
    prefix: 'peer-',
    plain: PEER_PLAIN,
    pair: PEER_PAIR,
    checks: [
      'peer-client-cert-auth=true',
      'peer-crl-file=l',
      'peer-cert-allowed-cn=a',
      'peer-cert-allowed-hostname=a',
    ],
  },
];

test('a TLS setting needs an https URL, a certificate file and a trusted CA', async () => {
  for (const { prefix, plain, pair, checks } of SIDES) {
    const own = (names) => names.map((name) => prefix + name);
    const files = own(['trusted-ca-file=ca', 'client-cert-file=c', 'client-key-file=k']);
    const certificates = own(['cert-file=c', 'key-file=k', 'auto-tls=true']);
    const about = (setting, rest) => new RegExp(`^--${setting.split('=')[0]} cannot ${rest}`);
    for (const setting of [...checks, ...files, ...certificates])
      await assertRefused(about(setting, 'apply.* has no https URL'), `${plain} --${setting}`);
    for (const setting of [...checks, ...files]) {
      await assertRefused(about(setting, `apply.*and set --${prefix}cert-file`), `--${setting}`);
      await assertRefused(about(setting, 'apply beside'), `--${prefix}auto-tls --${setting}`);
    }
    for (const setting of checks) {
      await assertRefused(about(setting, 'keep callers out'), `${pair} --${setting}`);
      await settingsOf(`${pair} --${prefix}auto-tls --${setting} --${prefix}trusted-ca-file=ca`);
    }
    assert.doesNotMatch((await decide(`${plain} ${pair}`)).words, /and set/);
    await settingsOf(`${plain} --${prefix}client-cert-auth=false --${prefix}cert-file=`);
  }
});

test('one https URL is enough, also that of the metrics port', async () => {
  const mutual = `${PAIR} --trusted-ca-file=ca --client-cert-auth`;
  const metrics = `${PLAIN} --listen-metrics-urls=https://127.0.0.1:3`;
  await settingsOf(`${MIXED} ${mutual}`);
  await settingsOf(`${PLAIN} --listen-client-http-urls=https://127.0.0.1:3 ${mutual}`);
  await settingsOf(`${metrics} ${PAIR}`);
  await settingsOf(`${metrics} ${mutual}`);
  await assertRefused(/without --trusted-ca-file/, `${metrics} ${PAIR} --client-cert-auth`);
  await assertRefused(
    /^--peer-auto-tls cannot/,
    `${metrics} ${PAIR} ${PEER_PLAIN} --peer-auto-tls`,
  );
  const http = '--listen-client-http-urls=https://127.0.0.1:3';
  await assertRefused(/^--peer-auto-tls cannot/, `${http} ${PAIR} ${PEER_PLAIN} --peer-auto-tls`);
});

test('the default URLs follow a certificate, unless another URL is http', async () => {
  for (const line of [`${PAIR} ${PEER_PAIR}`, '--auto-tls --peer-auto-tls --name=a']) {
    const { urls, member } = await settingsOf(line);
    assert.deepEqual(
      [
        urls.client,
        member.advertiseClientUrls,
        urls.peer,
        ...member.initialCluster.values(),
      ].flat(),
      [2379, 2379, 2380, 2380].map((port) => `https://localhost:${port}`),
    );
  }
  const { urls, member } = await settingsOf(`${PAIR} --advertise-client-urls=https://a:1`);
  assert.deepEqual([urls.client, member.advertiseClientUrls, urls.peer].flat(), [
    'https://localhost:2379',
    'https://a:1',
    'http://localhost:2380',
  ]);
  await assertRefused(/no https URL/, `${PAIR} --advertise-client-urls=http://a:1`);
  await assertRefused(/no https URL/, `${PEER_PAIR} --initial-cluster=default=http://a:1`);
});

test('the settings for tokens, logins, the audit log and outgoing connections', async () => {
  for (const [line, pattern] of [
    ['--auth-token=simple,ttl=1m', /"ttl" in --auth-token.*--auth-token-ttl/],
    [`${JWT},tll=1m`, /"tll" in --auth-token.*options of jwt/],
    [`${JWT},ttl=1h --auth-token-ttl=60`, /^--auth-token-ttl cannot apply/],
    ['--bcrypt-cost=3', /from 4 to 31/],
    ['--bcrypt-cost=32', /from 4 to 31/],
    ['--oidc-username-prefix=a', /^--oidc-username-prefix requires --oidc-issuer/],
    ['--audit-log-max-backups=0', /^--audit-log-max-backups requires --audit-log/],
    [`${JOIN}http://a:1`, /^--join-cacert cannot apply/],
    [`${DISCOVERY}http://a:1 --discovery-key=k`, /^--discovery-key cannot apply/],
    [`${DISCOVERY}http://a:1 --discovery-insecure-transport=false`, /transport cannot apply/],
    ['--discovery=http://a:1/t --discovery-cert=c', /because --discovery has only http/],
  ])
    await assertRefused(pattern, line);
  for (const line of [
    '--bcrypt-cost=0 --audit-log-max-size=100 --oidc-allow-root=0 --discovery-cacert=ca',
    '--bcrypt-cost=31 --audit-log=a --audit-log-max-size=1',
    `${JOIN}http://a:1,https://b:1`,
    `${JOIN.replace('--join-cacert=ca', '--discovery-insecure-transport=false')}http://a:1`,
  ])
    await settingsOf(line);
  for (const [more, ttlMs] of [
    ['', 300_000],
    [' --auth-token-ttl=60', 60_000],
    [',ttl=1m --auth-token-ttl=60', 60_000],
    [',ttl=1m --auth-token-ttl=0', 60_000],
    [',ttl=1h', 3_600_000],
  ])
    assert.equal((await settingsOf(JWT + more)).member.tokens.ttlMs, ttlMs, more);
});

test('a security flag or variable beside a file must repeat what is in effect', async () => {
  const beside = (source) => new RegExp(`^${source} has no effect beside the configuration file f`);
  for (const flag of [
    '--client-cert-auth',
    '--peer-client-cert-auth',
    '--cipher-suites=a',
    '--tls-min-version=TLS1.3',
    '--cors=http://a:1',
    '--host-whitelist=a',
    '--auth-token=',
    '--auth-token-ttl=1',
    '--oidc-issuer=https://a',
    '--auth-scram',
    '--audit-log=a',
    '--discovery-cacert=a',
    '--enable-grpc-gateway=false',
  ])
    await assertRefused(beside(flag.split('=')[0]), flag, {}, 'name: a');
  for (const value of ['true', '"true"'])
    await assertRefused(beside('ETCD_CLIENT_CERT_AUTH'), '', { ETCD_CLIENT_CERT_AUTH: value }, '');
  const file = `${CLIENT_SECTION}, client-cert-auth: true}`;
  await assertRefused(/set client-transport-security.cert-file in/, '--cert-file=other', {}, file);
  await settingsOf('--client-cert-auth=1 --key-file= --name=b', { ETCD_CERT_FILE: 'c' }, file);
  await settingsOf('--client-cert-auth=false --tls-min-version=TLS1.2', {}, file);
});

test('a dropped --peer-client-cert-auth passes if a trusted CA requires the certificates', async () => {
  const section = 'peer-transport-security: {cert-file: c, key-file: k, trusted-ca-file: ca';
  await settingsOf('', {}, `${section}, peer-client-cert-auth: true, auto-tls: true}`);
  await settingsOf('', { ETCD_PEER_CLIENT_CERT_AUTH: 'true' }, `${section}}`);
  // On the client port, the setting also makes a certificate's name the user.
  await assertRefused(/has no effect/, '--client-cert-auth', {}, `${CLIENT_SECTION}}`);
});

test('beside peer auto TLS, the advice keeps a running cluster connected', async () => {
  await assertRefused(/running cluster, keep auto TLS/, '--peer-auto-tls --peer-client-cert-auth');
});

test('a misplaced or misspelled key names its place', async () => {
  const [client, peer] = ['client', 'peer'].map((side) => `${side}-transport-security`);
  for (const [file, place] of [
    ['client-cert-auth: true', `${client}.client-cert-auth`],
    ['peer-client-cert-auth: "yes"', `${peer}.client-cert-auth`],
    ['ETCD_TRUSTED_CA_FILE: a', `${client}.trusted-ca-file`],
    ['ca-file: a', `${client}.trusted-ca-file`],
    ['auditLog: a', 'audit-log'],
    ['backup-keyfile: a', 'backup-key-file'],
    ['experimental-cipher-suites: [a]', 'cipher-suites'],
    ['security: {auth-token: jwt}', 'auth-token'],
    [`${client}: {client_cert_auht: true}`, `${client}.client-cert-auth`],
    [`${client}: {crl-file: a}`, 'client-crl-file'],
    [`${client}: {client_key_file: a}`, `${client}.client-key-file`],
    [`${client}: {client-crl-file: a}`, 'client-crl-file'],
    [`${peer}: {client-crl-file: a}`, 'peer-crl-file'],
    [`${peer}: {peer-crl-file: a}`, 'peer-crl-file'],
    [`${client}: {client-trusted-ca-file: a}`, `${client}.trusted-ca-file`],
    [`${peer}: {client-trusted-ca-file: a}`, `${peer}.trusted-ca-file`],
    [`${client}: {cipher-suites: [a]}`, 'cipher-suites'],
    [`${peer}: {ca-file: a}`, `${peer}.trusted-ca-file`],
    [`${peer}: {peer-client-cert-auth: true}`, `${peer}.client-cert-auth`],
    ['client_transport_securty: {cert-file: a}', `${client}.cert-file`],
    ['discovery-config: {client: {secure: {ca-cert: a}}}', 'discovery-config.client.secure.cacert'],
    [`name: a\n---\n${peer}: {auto-tls: true}`, `${peer}.auto-tls`],
    [`${peer}: {auto-tls: true}\n${peer}: {}`, `${peer}.auto-tls`],
  ]) {
    const where = place.includes('.') ? 'in the file' : 'at the top level of the file';
    await assertRefused(new RegExp(`^the key .* no effect.*; set ${place} ${where}`), '', {}, file);
  }
  const unknown = `${client}: {allowed-cn: [a]}`;
  await assertRefused(/allowed-cn" has no effect.*correct its name/, '', {}, unknown);
  for (const file of [
    'client-cert-auth: false\ncert-file: ""\nkey-file:\nproxy: "off"\nsnapshot_count: 1',
    `${client}: {ca-file: null, allowed-cn: [], verify: false}`,
    `${CLIENT_SECTION}, ca-file: ca}\ncert-file: c`,
    'auth-token-ttl: 1\nauth-token-ttl: 2',
  ])
    await settingsOf('', {}, file);
});

test("the TLS keys of etcd's sample configuration start a plaintext member", async () => {
  const section = '{cert-file: null, client-cert-auth: false, auto-tls: false}';
  const file = `client-transport-security: ${section}
peer-transport-security: ${section}
cipher-suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]
tls-min-version: TLS1.2
tls-max-version: TLS1.3`;
  assert.deepEqual((await settingsOf('', {}, file)).urls.client, ['http://localhost:2379']);
});

test('a misspelled or removed variable names the right one', async () => {
  for (const [variable, meant] of [
    ['ETCD_CLIENT_CERT_AUHT', 'ETCD_CLIENT_CERT_AUTH'],
    ['ETCD_PEER_CA_FILE', 'ETCD_PEER_TRUSTED_CA_FILE'],
    ['ETCD_AUDITLOG', 'ETCD_AUDIT_LOG'],
  ])
    await assertRefused(new RegExp(`^${variable} is not .* set ${meant} `), '', {
      [variable]: '1',
    });
  const others = { ETCD_CERT_DIR: 'a', ETCD_CORES: '2', ETCD_CA_FILE: '', XTCD_KEY_FILE: 'a' };
  await settingsOf('', others);
  await settingsOf(PAIR, { ETCD_CERTFILE: 'other' });
  assert.equal((await decide('--config=etcd.yaml')).exitCode, 2);
});

test('a data directory that the file does not apply is refused, unless the member has data', async (t) => {
  const root = temporaryFolder(t, 'beside');
  const file = `name: ${root}/a`;
  await assertRefused(
    /^ETCD_DATA_DIR .* set data-dir at the top level/,
    '',
    { ETCD_DATA_DIR: '/volume' },
    file,
  );
  await assertRefused(/^--wal-dir .* set wal-dir at the top level/, '--wal-dir=/volume', {}, file);
  await assertRefused(
    /"datadir" .* set data-dir at the top level/,
    '',
    {},
    `${file}\ndatadir: /volume`,
  );
  await settingsOf('--data-dir=/volume', {}, `data-dir: ${root}/other`);
  await settingsOf(`--data-dir=${root}/a.etcd/`, {}, file);
  mkdirSync(join(root, 'a.etcd/member'), { recursive: true });
  await settingsOf('--data-dir=/volume', {}, file);
});

test('initial members that the file does not apply are refused, unless the member has data', async (t) => {
  const root = temporaryFolder(t, 'beside');
  const file = `data-dir: ${root}`;
  const members = 'default=http://localhost:2380,b=http://b:2380';
  const flag = `--initial-cluster=${members}`;
  await assertRefused(/^--initial-cluster .* set initial-cluster at the top level/, flag, {}, file);
  await assertRefused(/^ETCD_DISCOVERY_SRV /, '', { ETCD_DISCOVERY_SRV: 'example' }, file);
  await settingsOf(flag, {}, `${file}\ninitial-cluster: ${members}`);
  await settingsOf('--initial-cluster=a=http://a:2380', {}, file);
  mkdirSync(join(root, 'member'));
  await settingsOf(flag, {}, file);
});

test('a path with stray characters is refused, unless it has data', async (t) => {
  const root = temporaryFolder(t, 'stray');
  for (const [variable, scheme, data] of [
    ['ETCD_DATA_DIR', '', 'member'],
    ['ETCD_WAL_DIR', '', '0.wal'],
    ['ETCD_BACKUP_URL', 'file://', 'timeline'],
    ['ETCD_AUDIT_LOG', '', ''],
  ]) {
    const path = `${root}/${variable}-$(hostname)`;
    const variables = { [variable]: scheme + path };
    if (data !== '') mkdirSync(path);
    await assertRefused(/^refusing to store data in .* with the literal value/, '', variables);
    writeFileSync(join(path, data), '');
    await settingsOf('', variables);
  }
  for (const value of ['"/volume"', "'/volume'", '"/volume', '/volume\r', '/volume # a', '~/a'])
    await assertRefused(/^refusing to store data in/, '', { ETCD_DATA_DIR: value });
  await settingsOf('', { ETCD_BACKUP_URL: 's3://bucket/$(hostname)' });
});
