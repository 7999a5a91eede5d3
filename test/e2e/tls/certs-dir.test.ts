// `etcdutl certs` and --certs-dir: the files, mistakes, wrong clocks, crashes and secret mounts.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { test } from 'node:test';
import { parseFlags } from '../../../src/cli/etcd/flags.js';
import { Client } from '../../../src/client/client.js';
import { startEtcd } from '../../../src/embed/etcd.js';
import { tell } from '../../doubles/told-server.js';
import { imageOf } from '../../harness/built-server.js';
import { clockShift, Pki } from '../../harness/certs-command.js';
import { EtcdctlProcess } from '../../harness/etcdctl-process.js';
import { eventually } from '../../harness/eventually.js';
import { openClient } from '../../harness/open-client.js';

function verifies(pki: Pki, ca: string, file: string, purpose = 'sslclient'): boolean {
  const args = ['-x509_strict', '-purpose', purpose, '-CAfile', pki.path(ca), pki.path(file)];
  return spawnSync('openssl', ['verify', ...args]).status === 0;
}

test('OpenSSL accepts each certificate for its role only, and mistakes change nothing', (t) => {
  const pki = new Pki(t, 'm1=10.0.0.1,*.Example.com,[fd00::1]');
  assert.ok(verifies(pki, 'ca/ca.crt', 'members/m1/server.crt', 'sslserver'));
  assert.ok(verifies(pki, 'ca/peer-ca.crt', 'members/m1/peer.crt'));
  assert.ok(verifies(pki, 'ca/ca.crt', 'clients/root/client.crt'));
  assert.ok(!verifies(pki, 'ca/ca.crt', 'clients/root/client.crt', 'sslserver'));
  assert.ok(!verifies(pki, 'ca/peer-ca.crt', 'clients/root/client.crt'));
  assert.ok(!verifies(pki, 'ca/ca.crt', 'members/m1/peer.crt'));
  assert.deepEqual(
    imageOf(pki.root).match(/[\w-]+\.key \d+/g),
    ['ca', 'peer-ca', 'client', 'peer', 'server'].map((name) => `${name}.key 600`),
  );
  fs.copyFileSync(pki.path('clients/root/client.crt'), pki.path('members/m1/peer.crt'));
  const before = imageOf(pki.root);
  pki.fails('init', /ca already exists/);
  pki.fails('add-member m2=10.0.0.2 m1=10.0.0.1', /m1 already exists/);
  pki.fails('add-member m2=10.0.0.2,m3=10.0.0.3', /separate members with spaces/);
  pki.fails('add-member m2=https://10.0.0.2:2380', /without a scheme or port/);
  pki.fails('add-client ../x', /invalid name/);
  pki.fails('renew --days 0', /--days must be from 1/);
  pki.fails('renew m9', /no member or client "m9"/);
  pki.fails('renew', /peer.crt is not a peer certificate of this CA/);
  pki.fails('list', /not verified by peer-ca.crt/);
  assert.equal(imageOf(pki.root), before);
});

test('a renewal keeps names, and survives a wrong clock and a crash', (t) => {
  const pki = new Pki(t, 'zoë+1=10.0.0.1,a.example', clockShift(-100));
  const list = () => JSON.parse(pki.run('list -w json --min-days 200'));
  const names = (rows) => rows.map(({ commonName, hosts }) => [commonName, hosts]);
  const before = list();
  assert.equal(before[3].commonName, 'zoë+1');
  pki.fails('list --min-days 300', /3 of 5 certificates need attention/);
  pki.fails('renew', /not valid before .* correct the clock/, clockShift(-500));
  pki.run('renew --ca', clockShift(-500));
  list();
  const crash = `import fs from 'node:fs'; const { renameSync } = fs; let left = 4;
    fs.renameSync = (a, b) => b.endsWith('.crt') && --left === 0 ? process.kill(process.pid, 'SIGKILL') : renameSync(a, b);`;
  assert.equal(pki.attempt('renew --ca', crash).signal, 'SIGKILL');
  list();
  pki.run('renew', clockShift(200));
  assert.deepEqual(names(list()), names(before));
  assert.deepEqual(
    fs.readFileSync(pki.path('clients/root/ca.crt')),
    fs.readFileSync(pki.path('ca/ca.crt')),
  );
});

test('--certs-dir expands to flags, or names the mistake', async (t) => {
  const pki = new Pki(t, 'm1=10.0.0.1,a.example');
  const dir = `--certs-dir=${pki.path('members/m1')}`;
  for (const [flags, expected] of [
    ['--name=default', 'localhost:2379 localhost:2379 localhost:2380 localhost:2380'],
    ['--advertise-address=::1', '[::1]:2379 [::1]:2379 [::1]:2380 [::1]:2380'],
    ['--advertise-address=a.example:81', '0.0.0.0:81 a.example:81 0.0.0.0:82 a.example:82'],
    [
      '--advertise-address=10.0.0.1 --listen-peer-urls=https://0.0.0.0:9 --trusted-ca-file=',
      '10.0.0.1:2379 10.0.0.1:2379 0.0.0.0:9 10.0.0.1:2380',
    ],
  ]) {
    const { urls, member, listener } = (await tell([dir, ...flags.split(' ')])).settings;
    const all = [urls.client, member.advertiseClientUrls, urls.peer, member.advertisePeerUrls];
    assert.deepEqual(
      all.flat(),
      expected.split(' ').map((one) => `https://${one}`),
    );
    assert.deepEqual(member.initialCluster.get('default'), member.advertisePeerUrls);
    assert.equal(listener.clientTls.trustedCaPath, pki.path('members/m1/ca.crt'));
  }
  for (const [flag, message] of [
    ['--certs-dir=', /must not be empty/],
    [`--certs-dir=${pki.root}`, /use a directory in .*members/],
    [`--certs-dir=${pki.path('clients/root')}`, /directory of a client/],
    ['--advertise-address=10.0.0.2', /valid for 10.0.0.1, .* not 10.0.0.2/],
    ['--advertise-address=0.0.0.0', /invalid --advertise-address/],
    ['--advertise-address=10.0.0.256', /invalid --advertise-address/],
    ['--advertise-address=https://10.0.0.1', /invalid --advertise-address/],
    ['--initial-cluster=default=http://localhost:2380', /use https/],
    ['--join=http://10.0.0.2:2379', /use https/],
    ['--join=10.0.0.2', /set --advertise-address/],
  ])
    assert.match((await tell([dir, flag])).words, message);
  const leftover = [dir, '--advertise-address=10.0.0.1', '--listen-peer-urls=http://10.0.0.1:2380'];
  assert.match((await tell(leftover)).words, /^--certs-dir cannot apply.* remove --listen-peer/);
  assert.ok((await tell(leftover.slice(0, -1))).settings);
  const withFile = (flags, variables, text = 'name: a') =>
    tell(['--config-file=a.yml', ...flags], variables, text);
  assert.match((await withFile([dir], {})).words, /a.yml; set certs-dir at the top level/);
  assert.match(
    (await withFile([], { ETCD_CERTS_DIR: 'a' })).words,
    /a.yml; set certs-dir at the top level/,
  );
  const { settings } = await withFile([], {}, `certs-dir: ${pki.path('members/m1')}`);
  assert.deepEqual(
    [...settings.urls.client, ...settings.urls.peer],
    ['https://localhost:2379', 'https://localhost:2380'],
  );
  assert.equal(settings.listener.clientTls.trustedCaPath, pki.path('members/m1/ca.crt'));
  const join = ['--join=127.0.0.1:1', '--initial-advertise-peer-urls=http://127.0.0.1:2'];
  assert.match((await tell([...join, '--join-certs-dir='])).words, /must not be empty/);
  assert.equal(parseFlags(['--cert-dir=a']).refusal.hint, '--cert-dir: did you mean --certs-dir?');
  assert.match((await tell(['--advertise-address=10.0.0.1'])).words, /requires --certs-dir/);
  fs.copyFileSync(pki.path('ca/ca.crt'), pki.path('members/m1/peer-ca.crt'));
  assert.match((await tell([dir])).words, /any client could act as a peer/);
  fs.rmSync(pki.path('members/m1/peer.key'));
  assert.match(
    (await tell([dir])).words,
    /peer.key: no such file.*needs .*peer-ca.crt.*--cert-file/,
  );
});

test('--certs-dir refuses a client CA that the peer CA vouches for', async (t) => {
  const pki = new Pki(t, 'm1=127.0.0.1');
  const cwd = pki.path('ca');
  const newCa = (name, flags) => {
    const line = `req -x509 -nodes -subj /CN=${name} -out ${name}.crt ${flags}`;
    assert.equal(spawnSync('openssl', line.split(' '), { cwd }).status, 0);
  };
  for (const [name, issuer] of [
    ['child', 'peer-ca'],
    ['grandchild', 'child'],
    ['sibling', 'peer-ca'],
  ])
    newCa(name, `-newkey ed25519 -keyout ${name}.key -CA ${issuer}.crt -CAkey ${issuer}.key`);
  newCa('reissued', '-key peer-ca.key');
  const pem = (name) => fs.readFileSync(`${cwd}/${name}.crt`);
  fs.appendFileSync(pki.path('members/m1/server.crt'), pem('child'));
  const dir = `--certs-dir=${pki.path('members/m1')}`;
  for (const [clientCa, peerCa, isRefused] of [
    ['child', 'peer-ca', true],
    ['grandchild', 'peer-ca', true],
    ['reissued', 'peer-ca', true],
    ['child', 'sibling', false],
    ['peer-ca', 'child', false],
  ]) {
    fs.writeFileSync(pki.path('members/m1/ca.crt'), pem(clientCa));
    fs.writeFileSync(pki.path('members/m1/peer-ca.crt'), pem(peerCa));
    assert.equal(/could act as a peer/.test((await tell([dir])).words), isRefused, clientCa);
    assert.ok((await tell([dir, '--peer-cert-allowed-cn=m1'])).settings);
  }
});

test('a member and a client on secret mounts recover from an expired CA without a restart', async (t) => {
  const pki = new Pki(t, 'm1=127.0.0.1 --ca-days 10', clockShift(-20));
  // The kubelet links each file through ..data, and replaces that link.
  const mount = (holder, version) => {
    const path = pki.path(`../mounts/${holder}`);
    fs.cpSync(pki.path(holder), `${path}/..${version}`, { recursive: true });
    fs.symlinkSync(`..${version}`, `${path}/..next`);
    fs.renameSync(`${path}/..next`, `${path}/..data`);
    for (const name of version === 1 ? fs.readdirSync(pki.path(holder)) : [])
      fs.symlinkSync(`..data/${name}`, `${path}/${name}`);
    return path;
  };
  const member = await startEtcd({ certsDir: mount('members/m1', 1), clientCertAuth: false });
  t.after(() => member.stop());
  const [url] = member.endpoints;
  const certsDir = mount('clients/root', 1);
  const client = openClient(t, { endpoints: url, certsDir });
  await eventually(() =>
    assert.rejects(client.kv.get('a', { timeoutMs: 100 }), (error) => /expired/.test(error.cause)),
  );
  pki.fails('renew', /crt expired at .* "etcdutl certs renew --ca"/);
  assert.match(pki.run('renew --ca --ca-days 30'), /Warning: the CA ca.crt expires/);
  mount('members/m1', 2);
  mount('clients/root', 2);
  await eventually(() => client.kv.put('a', 'b'));

  // Without --client-cert-auth, root's certificate would be locked out.
  const ctl = (line, input?) => new EtcdctlProcess(url, `--certs-dir=${certsDir} ${line}`, input);
  await ctl('auth setup').fails(/authentication stays disabled/);
  await ctl('auth setup --interactive=false', Buffer.from('\ufeffa\r\n', 'utf16le')).fails(
    /UTF-16/,
  );
  await ctl('auth setup --interactive=false', '\ufeffmy secret\r\n').output();
  const account = { user: 'root', password: 'my secret' };
  await openClient(t, { endpoints: url, certsDir, account }).rpc.auth.userChangePassword({
    name: 'root',
    password: 'secret',
  });
  await assert.rejects(client.kv.get('a'), /user name is empty/);
  assert.match(await ctl('auth setup --user=root:secret').output(), /already enabled/);

  const plain = url.replace('https', 'http');
  assert.throws(() => client.setEndpoints(plain), /requires TLS/);
  await new EtcdctlProcess(plain, `--certs-dir=${certsDir} get a`).fails(
    /--certs-dir requires TLS/,
  );
  fs.writeFileSync(`${certsDir}/ca.crt`, '');
  assert.throws(() => new Client({ endpoints: url, certsDir }), /ca.crt is empty/);
  // A new connection of the running client uses the previous files.
  client.setEndpoints(url.replace('127.0.0.1', 'localhost'));
  await assert.rejects(client.kv.get('a'), /user name is empty/);
});
