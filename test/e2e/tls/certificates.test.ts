// The programs with a cross-signed CA file, colliding serial numbers and encrypted keys.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  CA,
  issue,
  keyPemOf,
  LOCALHOST,
  newKeys,
  party,
  pemOf,
  revoke,
} from '../../doubles/certificate-builder.js';
import { temporaryFolder } from '../../harness/folders.js';
import { OUR_ETCD } from '../../harness/oracles.js';
import { startCluster } from '../../harness/cluster-processes.js';
import { freePort } from '../../harness/member-process.js';
import { newMember } from '../../harness/built-server.js';
import { openClient } from '../../harness/open-client.js';

const [oldCa, newCa] = [party('old'), party('new')];
/** The proxy's certificate must have an empty common name. */
const holder = party('');
const key = keyPemOf(holder);
const AS_CA = { extensions: [CA] };
const [oldRoot, newRoot] = [issue(oldCa, oldCa, AS_CA), issue(newCa, newCa, AS_CA)];
const leaf = (ca: typeof oldCa, serial: number) =>
  issue(holder, ca, { serial: [serial], extensions: [LOCALHOST] });

function writer(t: TestContext): (name: string, contents: string) => string {
  const folder = temporaryFolder(t, 'certificates');
  return (name, contents) => {
    writeFileSync(join(folder, name), contents);
    return join(folder, name);
  };
}

function run(program: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const options = { timeout: 40_000, killSignal: 'SIGKILL' } as const;
    execFile(program, args, options, (_error, stdout, stderr) => resolve(stdout + stderr));
  });
}

async function startMember(t: TestContext, flags: readonly string[]): Promise<string> {
  const member = newMember(t);
  await member.choosePorts();
  const url = member.clientUrl.replace('http', 'https');
  await member.start([`--listen-client-urls=${member.clientUrl},${url}`, ...flags]);
  return url;
}

test('every program works with a cycle in the CA file', { timeout: 120_000 }, async (t) => {
  const write = writer(t);
  const caPem = pemOf([issue(newCa, oldCa, AS_CA), issue(oldCa, newCa, AS_CA), oldRoot, newRoot]);
  const certificatePem = pemOf([leaf(newCa, 2)]);
  const [ca, cert, keyPath] = [
    write('ca', caPem),
    write('cert', certificatePem),
    write('key', key),
  ];
  const serving = [`cert-file=${cert}`, `key-file=${keyPath}`, `trusted-ca-file=${ca}`];
  const dialing = [`--cacert=${ca}`, `--cert=${cert}`, `--key=${keyPath}`];
  const flags = serving.map((flag) => `--${flag}`);
  const url = await startMember(t, flags);
  const etcdctl = (endpoint: string, ...args: string[]) =>
    run(`${OUR_ETCD}ctl`, [
      `--endpoints=${endpoint}`,
      ...dialing,
      '--dial-timeout=30s',
      '--command-timeout=30s',
      ...args,
    ]);
  assert.equal(await etcdctl(url, 'put', 'k', 'v'), 'OK\n');

  const client = openClient(t, { endpoints: url, tls: { caPem, certificatePem, keyPem: key } });
  assert.equal((await client.kv.get('k'))?.text, 'v');

  const address = `127.0.0.1:${await freePort()}`;
  const proxying = ['grpc-proxy', 'start', `--endpoints=${url}`, `--listen-addr=${address}`];
  const proxy = spawn(OUR_ETCD, [...proxying, ...flags, ...dialing], { stdio: 'ignore' });
  t.after(() => proxy.kill('SIGKILL'));
  assert.equal(await etcdctl(`https://${address}`, 'get', 'k'), 'k\nv\n');

  const cluster = await startCluster(t, {
    binaries: [OUR_ETCD, OUR_ETCD],
    flags: serving.map((flag) => `--peer-${flag}`),
    peerScheme: 'https',
  });
  assert.ok(cluster.members.includes(await cluster.leader()));
});

test('a CRL entry revokes only the certificate with its issuer and serial', async (t) => {
  const write = writer(t);
  const [sent, filed, namesake] = [party('sent'), party('filed'), party('old')];
  const [sentDer, filedDer, namesakeDer] = [sent, filed, namesake].map((ca, i) =>
    issue(ca, oldCa, { ...AS_CA, serial: [7 + i] }),
  ) as [Uint8Array, Uint8Array, Uint8Array];
  // Go's tools write the issuer as a PrintableString, whatever the CA's certificate has.
  const lists = [revoke(party('old', oldCa.keys, 0x13), [1, 7, 8, 9]), revoke(newCa, [3])];
  const url = await startMember(t, [
    `--cert-file=${write('cert', pemOf([leaf(oldCa, 2)]))}`,
    `--key-file=${write('key', key)}`,
    `--trusted-ca-file=${write('ca', pemOf([oldRoot, newRoot, filedDer]))}`,
    `--client-crl-file=${write('crl', pemOf(lists, 'X509 CRL'))}`,
  ]);
  for (const [name, chain, expected] of [
    ['the root has a revoked serial', [leaf(oldCa, 2)], true],
    ['the client also sends that root', [leaf(oldCa, 2), oldRoot], true],
    ["the serial is in another CA's list", [leaf(newCa, 1)], true],
    ['revoked by the first list', [leaf(oldCa, 1)], false],
    ['revoked by the second list', [leaf(newCa, 3)], false],
    ['a revoked intermediate', [leaf(sent, 2), sentDer], false],
    ['a revoked intermediate in the CA file', [leaf(filed, 2)], false],
    ["a revoked intermediate with its root's name", [leaf(namesake, 2), namesakeDer], false],
  ] as const) {
    const isServed = await new Promise((resolve) => {
      const options = { cert: pemOf(chain), key, rejectUnauthorized: false, agent: false };
      const request = get(`${url}/version`, options, (response) => resolve(!!response.resume()));
      request.on('error', () => resolve(false));
    });
    assert.equal(isServed, expected, name);
  }
});

for (const type of ['pkcs1', 'pkcs8'] as const) {
  test(`every key flag names an encrypted ${type} key`, async (t) => {
    const write = writer(t);
    const rsa = party('', newKeys('rsa'));
    const encryption = { type, format: 'pem', cipher: 'aes-128-cbc', passphrase: 'x' } as const;
    const keyPem = String(rsa.keys.privateKey.export(encryption));
    const certificatePem = pemOf([issue(rsa, oldCa)]);
    const [cert, bad, good] = [
      write('cert', certificatePem),
      write('bad', keyPem),
      write('good', keyPemOf(rsa)),
    ];
    const pair = (prefix: string, path = bad) => [
      `--${prefix}cert-file=${cert}`,
      `--${prefix}key-file=${path}`,
    ];
    const [clients, peers, unused] = [await freePort(), await freePort(), await freePort()].map(
      (port) => `https://127.0.0.1:${port}`,
    );
    const member = [
      ...[
        `--data-dir=${bad}.etcd`,
        `--listen-client-urls=${clients}`,
        `--advertise-client-urls=${clients}`,
      ],
      ...[`--listen-peer-urls=${peers}`, `--initial-advertise-peer-urls=${peers}`],
      ...pair('', good),
      ...pair('peer-', good),
    ];
    const proxy = ['grpc-proxy', 'start', `--endpoints=${unused}`, '--listen-addr=127.0.0.1:0'];
    const discovery = [`--discovery-endpoints=${unused}`, '--discovery-token=t'];
    const expected = new RegExp(`the private key in ${bad} is encrypted`);
    for (const args of [
      ...['', 'client-', 'peer-', 'peer-client-'].map((prefix) => [...member, ...pair(prefix)]),
      [...member, `--auth-token=jwt,sign-method=RS256,priv-key=${bad}`],
      [...member, ...discovery, `--discovery-cert=${cert}`, `--discovery-key=${bad}`],
      [...proxy, ...pair('')],
      [...proxy, `--cert=${cert}`, `--key=${bad}`],
    ]) {
      assert.match(await run(OUR_ETCD, args), expected, args.at(-1));
    }
    for (const args of [
      [`--cert=${cert}`, `--key=${bad}`, 'get', 'k'],
      ['make-mirror', `--dest-cert=${cert}`, `--dest-key=${bad}`, `${unused}`],
    ]) {
      assert.match(await run(`${OUR_ETCD}ctl`, [`--endpoints=${unused}`, ...args]), expected);
    }
    const client = openClient(t, {
      endpoints: `${unused}`,
      tls: { certificatePem, keyPem },
      timeoutMs: 1000,
    });
    await assert.rejects(client.kv.get('k'), (error: Error) =>
      /the private key in keyPem is encrypted/.test(String(error.cause)),
    );
  });
}

test('etcdctl names an unusable key pair instead of timing out', async (t) => {
  const write = writer(t);
  const cert = write('cert', pemOf([issue(holder, oldCa)]));
  const [own, other] = [write('own', key), write('other', keyPemOf(newCa))];
  const get = async (...flags) =>
    run(`${OUR_ETCD}ctl`, [`--endpoints=127.0.0.1:${await freePort()}`, ...flags, 'get', 'a']);
  assert.match(await get(`--cert=${own}`, `--key=${cert}`), /inputs may have been switched/);
  assert.match(await get(`--cert=${cert}`, `--key=${other}`), /does not match public key .*other/);
});
