// Certificates from files: what is refused at the start and in which words, what happens when files
// are replaced, and who may stay.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  addressPem,
  caPem,
  clientKeyPem,
  clientPem,
  serverPem,
} from '../../../test/harness/certificates.js';
import { revocationListPem, revokedPem } from '../../../test/doubles/revoked-certificate.js';
import { SERVER, World } from '../../../test/doubles/tls-world.js';
import { decodePem } from '../../base/pem.js';
import type { PeerCertificate } from '../../host/host.js';
import type { Peer } from '../server-call.js';
import type { TlsFileOptions } from './tls-credentials.js';
import { generateKeyPairSync } from 'node:crypto';

const MISMATCH = 'tls: private key does not match public key';

function peerOf(pem: string | undefined, host = '127.0.0.1'): Peer {
  const commonName = /CN=(.*)/.exec(pem ?? '')?.[1] ?? '';
  const chain = decodePem(pem ?? '').map(({ bytes }) => bytes);
  const certificate: PeerCertificate | undefined =
    pem === undefined ? undefined : { commonName, chain };
  const address = { kind: 'tcp', host, port: 1 } as const;
  return { address, local: address, certificate, secure: true };
}

test('what cannot be used is told in the words of Go', () => {
  const world = new World();
  const rows: [Partial<TlsFileOptions>, string | undefined][] = [
    [{}, undefined],
    [SERVER, undefined],
    [{ ...SERVER, trustedCaPath: '/ca.pem', crlPath: '/crl.der' }, undefined],
    [{ ...SERVER, clientCertPath: '/client.pem', clientKeyPath: '/client.key' }, undefined],
    [
      { certPath: '/server.pem' },
      'KeyFile and CertFile must both be present[key: , cert: /server.pem]',
    ],
    [
      { ...SERVER, clientKeyPath: '/client.key' },
      'ClientKeyFile and ClientCertFile must both be present or both absent: key: /client.key, cert: ]',
    ],
    [
      { keyPath: '/server.key' },
      'KeyFile and CertFile must both be present[key: /server.key, cert: ]',
    ],
    [{ clientKeyPath: '/client.key', crlPath: '/missing' }, undefined],
    [{ ...SERVER, certPath: '/missing' }, 'open /missing: no such file or directory'],
    [{ ...SERVER, certPath: '/folder' }, 'read /folder: is a directory'],
    [
      { ...SERVER, certPath: '/nothing' },
      'tls: failed to find any PEM data in certificate input (certificate /nothing, key /server.key)',
    ],
    [
      { ...SERVER, keyPath: '/nothing' },
      'tls: failed to find any PEM data in key input (certificate /server.pem, key /nothing)',
    ],
    [
      { ...SERVER, keyPath: '/client.key' },
      `${MISMATCH} (certificate /server.pem, key /client.key)`,
    ],
    [
      { ...SERVER, clientCertPath: '/client.pem', clientKeyPath: '/server.key' },
      `${MISMATCH} (certificate /client.pem, key /server.key)`,
    ],
    [
      { ...SERVER, keyPath: '/server.pem' },
      'tls: found a certificate rather than a key in the PEM for the private key (certificate /server.pem, key /server.pem)',
    ],
    [
      { certPath: '/server.key', keyPath: '/server.pem' },
      'tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched (certificate /server.key, key /server.pem)',
    ],
    [{ ...SERVER, trustedCaPath: '/missing' }, 'open /missing: no such file or directory'],
    [{ ...SERVER, trustedCaPath: '/nothing' }, '/nothing contains no certificate'],
    [{ ...SERVER, trustedCaPath: '/broken.pem' }, 'x509: malformed certificate in /broken.pem'],
    [{ ...SERVER, crlPath: '/missing' }, 'open /missing: no such file or directory'],
    [{ ...SERVER, crlPath: '/server.pem' }, 'x509: malformed crl in /server.pem'],
    [
      { ...SERVER, cipherSuites: ['TLS_RSA_WITH_RC4_128_SHA'] },
      'tls: none of the cipher suites is available',
    ],
  ];
  for (const [options, complaint] of rows) {
    assert.equal(world.credentials(options).complaint(), complaint, JSON.stringify(options));
  }
});

test('the same files are the same object; new ones count at once, halves of them do not', () => {
  const world = new World();
  const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem' });
  const first = credentials.server(['h2']);
  assert.ok(typeof first !== 'string' && first.requireClientCertificate);
  assert.equal(credentials.server(['h2']), first);
  assert.notEqual(credentials.server(['http/1.1']), first);
  world.write('/server.pem', clientPem);
  assert.equal(credentials.server(['h2']), first);
  assert.equal(credentials.server(['h2']), first);
  assert.deepEqual(world.lines, [
    'warn failed to reload the TLS files; keeping the previous certificates ' +
      `{"error":"${MISMATCH} (certificate /server.pem, key /server.key)"}`,
  ]);
  world.write('/server.key', clientKeyPem);
  const second = credentials.server(['h2']);
  assert.ok(typeof second !== 'string' && second.certificatePem === clientPem);
  assert.equal(credentials.server(['h2']), second);
});

test('the CA file and the key pair are each reloaded while the other is broken', () => {
  for (const side of ['server', 'client']) {
    const world = new World();
    const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem' });
    const read = () => credentials[side]([], []);
    const used = () => [read().certificatePem, read().caPem];
    assert.deepEqual(used(), [serverPem, caPem]);
    world.write('/server.pem', clientPem);
    world.write('/ca.pem', addressPem);
    assert.deepEqual(used(), [serverPem, addressPem]);
    assert.equal(read(), read());
    world.write('/ca.pem', '');
    assert.deepEqual(used(), [serverPem, addressPem]);
    world.write('/server.key', clientKeyPem);
    assert.deepEqual(used(), [clientPem, addressPem]);
  }
});

test('a broken pair falls back to the newest one, also where no handshake has used that', () => {
  const world = new World();
  const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem' });
  const used = () =>
    [credentials.server(['h2']), credentials.client(['a'], [])].map((one) => one.certificatePem);
  assert.deepEqual(used(), [serverPem, serverPem]);
  world.write('/server.pem', clientPem);
  world.write('/server.key', clientKeyPem);
  credentials.server([]);
  world.write('/server.pem', addressPem);
  assert.deepEqual(used(), [clientPem, clientPem]);
  assert.equal(credentials.client(['never dialed'], []).certificatePem, clientPem);
});

test('a CA that was added and removed again does not return with a broken CA file', () => {
  const world = new World();
  const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem' });
  credentials.server(['h2']);
  world.write('/ca.pem', caPem + addressPem);
  credentials.server([]);
  for (const text of [caPem, '']) {
    world.write('/ca.pem', text);
    assert.equal(credentials.server(['h2']).caPem, caPem);
  }
});

test('a call names its server unless that is an address, and verifies it', () => {
  const credentials = new World().credentials(SERVER);
  const [named, numeric] = ['a', '10.0.0.1'].map((host) => credentials.client([host], []));
  assert.deepEqual(
    [named.serverName, numeric.serverName, named.skipVerification],
    ['a', '', false],
  );
  assert.equal(new World().credentials({}).server([]), 'KeyFile and CertFile are not presented');
});

test('a mismatch is logged again only after new files were loaded', () => {
  const world = new World();
  const credentials = world.credentials(SERVER);
  const write = (path, text) => {
    world.write(path, text);
    credentials.server([]);
    return world.lines.length;
  };
  const counts = [serverPem, clientPem, serverPem, clientPem].map((pem) =>
    write('/server.pem', pem),
  );
  assert.deepEqual(counts, [0, 1, 1, 1]);
  assert.deepEqual([write('/server.key', clientKeyPem), write('/server.pem', serverPem)], [1, 2]);
});

test('a CA file with an incomplete certificate is used, with one warning', () => {
  const world = new World();
  const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem' });
  world.write('/ca.pem', `${caPem}# -----BEGIN CERTIFICATE-----\n`);
  credentials.server([]);
  assert.deepEqual(world.lines, []);
  for (const length of [30, 200, clientPem.length - 10]) {
    const text = caPem + clientPem.slice(0, length);
    world.write('/ca.pem', text);
    for (const options of [credentials.server([]), credentials.client(['a'], [])]) {
      assert.ok(typeof options !== 'string' && options.caPem === text);
    }
    assert.match(world.lines.splice(0).join('\n'), /^warn .*truncated.*"path":"\/ca.pem"}$/);
  }
});

/** Answers of a judge, in order. */
function judged(
  world: World,
  judge: (peer: Peer, done: (refusal: string | undefined) => void) => void,
  peers: readonly Peer[],
): (string | undefined)[] {
  const answers: (string | undefined)[] = [];
  for (const peer of peers) {
    judge(peer, (refusal) => answers.push(refusal));
    world.time.settle();
  }
  return answers;
}

test('who is revoked or on no list does not stay', () => {
  const world = new World();
  const peers = [peerOf(undefined), peerOf(clientPem), peerOf(revokedPem)];
  const judge = (options: Partial<TlsFileOptions>): (string | undefined)[] => {
    const credentials = world.credentials(options);
    return judged(world, (peer, done) => credentials.judge(peer, done), peers);
  };
  const revoked = 'transport: certificate serial 5f7323b012aacfea933c533f080f58f511533aa9 revoked';
  assert.deepEqual(judge({ crlPath: '/crl.pem' }), [undefined, undefined, revoked]);
  assert.deepEqual(judge({ crlPath: '/crl.der' }), [undefined, undefined, revoked]);
  const gone = 'open /gone: no such file or directory';
  assert.deepEqual(judge({ crlPath: '/gone' }), [undefined, gone, gone]);
  const refused = 'client certificate authentication failed';
  const byName = judge({ allowedCommonNames: ['test-client', 'other'] });
  assert.deepEqual(byName, [undefined, undefined, refused]);
  const byHost = judge({ allowedHostnames: ['revoked.example', 'other'] });
  assert.deepEqual(byHost, [undefined, refused, undefined]);
});

test('while a revocation list cannot be used the former one counts', () => {
  const world = new World();
  const credentials = world.credentials({ ...SERVER, crlPath: '/crl.pem' });
  assert.equal(credentials.complaint(), undefined);
  const peers = [peerOf(clientPem), peerOf(revokedPem)];
  const judge = (peer: Peer, done: (refusal: string | undefined) => void): void =>
    credentials.judge(peer, done);
  const before = judged(world, judge, peers);
  const line =
    'warn failed to reload the certificate revocation list; keeping the previous one ' +
    '{"error":"x509: malformed crl in /crl.pem"}';
  for (let i = 0; i < 2; i++) {
    for (const half of [revocationListPem.slice(0, 200), '']) {
      world.write('/crl.pem', half);
      assert.deepEqual(judged(world, judge, peers), before);
    }
    assert.deepEqual(world.lines.splice(0), [line]);
    world.write('/crl.pem', revocationListPem);
    assert.deepEqual(judged(world, judge, peers), before);
  }
});

test('who comes from elsewhere than his certificate says does not stay', () => {
  const world = new World();
  world.names.setName('address', 'revoked.example', ['10.1.1.1', '::ffff:10.1.1.2']);
  world.names.setName('ptr', '10.1.1.3', ['revoked.example.']);
  const credentials = world.credentials({});
  const judge = (pem: string | undefined, host: string): string | undefined => {
    const ask = credentials.judgeWithAddress.bind(credentials);
    const [answer, ...more] = judged(world, ask, [peerOf(pem, host)]);
    assert.equal(more.length, 0);
    return answer;
  };
  assert.equal(judge(undefined, '1.1.1.1'), undefined);
  assert.equal(judge(caPem, '1.1.1.1'), undefined, 'it names nobody');
  assert.equal(judge(addressPem, '127.0.0.1'), undefined);
  assert.equal(
    judge(addressPem, '1.1.1.1'),
    'x509: certificate is valid for 127.0.0.1, not 1.1.1.1',
  );
  for (const host of ['10.9.9.9', '10.1.1.1', '10.1.1.2', '10.1.1.3']) {
    assert.equal(judge(revokedPem, host), undefined, host);
  }
  assert.equal(
    judge(revokedPem, '10.1.1.4'),
    'tls: "10.1.1.4" does not match any of DNSNames ["revoked.example"] (lookup 10.1.1.4: ENOTFOUND)',
  );
});

test('a server that we call must have a certificate for its host, and be on the lists', () => {
  const world = new World();
  const [server, other] = [peerOf(serverPem).certificate, peerOf(revokedPem).certificate];
  assert.ok(server !== undefined && other !== undefined);
  const call = (host: string, options: Partial<TlsFileOptions> = {}): string | undefined => {
    const client = world.credentials({ ...SERVER, ...options }).client([host, 'unheard-of'], []);
    assert.ok(typeof client !== 'string' && client.certificatePem === serverPem);
    return client.judgeServer?.(host === 'revoked.example' ? other : server);
  };
  assert.equal(call('localhost'), undefined);
  assert.equal(call('127.0.0.1'), undefined);
  assert.equal(
    call('elsewhere'),
    'tls: failed to verify certificate: x509: certificate is valid for localhost, not elsewhere',
  );
  assert.match(call('revoked.example', { crlPath: '/crl.der' }), /revoked$/);
  assert.equal(call('localhost', { crlPath: '/crl.der' }), undefined);
  const allowed = { allowedCommonNames: ['test-server'] };
  assert.equal(call('localhost', allowed), undefined);
  assert.equal(call('revoked.example', allowed), 'client certificate authentication failed');
});

test('a certificate of its own serves at once, is kept when told, and found again', () => {
  const world = new World();
  const selfSigned = { folder: '/data/fixtures/client', hosts: ['127.0.0.1'], validityYears: 2 };
  const credentials = world.credentials({ selfSigned });
  assert.equal(credentials.complaint(), undefined);
  const made = credentials.server([]);
  assert.equal(world.disk.stat('/data'), undefined, 'not touched yet');
  credentials.keepFiles();
  assert.equal(world.disk.stat('/data/fixtures/client/cert.pem')?.permissions, 0o644);
  assert.equal(world.disk.stat('/data/fixtures/client/key.pem')?.permissions, 0o600);
  assert.equal(credentials.server([]), made);
  const again = world.credentials({ selfSigned });
  assert.deepEqual(again.server([]), made);
  again.keepFiles();
  const client = again.client(['127.0.0.1'], []);
  assert.ok(typeof client !== 'string' && client.skipVerification);
  assert.equal(world.lines.filter((line) => line.includes('automatically')).length, 1);
  const invalid = world.credentials({ selfSigned: { ...selfSigned, validityYears: 0 } });
  assert.equal(
    invalid.complaint(),
    'selfSignedCertValidity is invalid,it should be greater than 0',
  );
});

test('a key of another algorithm is refused at startup and ignored on reload', () => {
  const world = new World();
  const running = world.credentials(SERVER);
  const before = running.server([]);
  const { privateKey } = generateKeyPairSync('ed25519');
  world.write('/server.key', String(privateKey.export({ type: 'pkcs8', format: 'pem' })));
  assert.equal(
    world.credentials(SERVER).complaint(),
    `${MISMATCH} (certificate /server.pem, key /server.key)`,
  );
  assert.equal(running.server([]), before);
});

test('a CRL may follow other PEM blocks', () => {
  const world = new World();
  world.write('/crl.pem', caPem + revocationListPem);
  const credentials = world.credentials({ crlPath: '/crl.pem' });
  const [error] = judged(world, (peer, done) => credentials.judge(peer, done), [
    peerOf(revokedPem),
  ]);
  assert.match(error ?? '', /revoked$/);
});
