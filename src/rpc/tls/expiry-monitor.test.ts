// The metrics and the daily warning for certificates in use.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CA,
  inDays,
  issue,
  keyPemOf,
  party,
  pemOf,
} from '../../../test/doubles/certificate-builder.js';
import { SERVER, World } from '../../../test/doubles/tls-world.js';
import { Registry } from '../../base/metrics.js';
import { createNodeCrypto } from '../../host/node/node-crypto.js';
import { CertificatesInUse } from './certificates-in-use.js';
import { ExpiryMonitor } from './expiry-monitor.js';

const DAY_MS = 86_400_000;
const [root, other, middle, holder] = ['root', 'other', 'middle', 'leaf'].map((name) =>
  party(name),
);

function setUp(options = {}) {
  const world = new World();
  const startMs = world.time.wallUs() / 1000;
  const until = (days, subject, issuer = subject, from = -200) =>
    issue(subject, issuer, {
      extensions: [CA],
      notBefore: inDays(from, startMs),
      notAfter: inDays(days, startMs),
    });
  const write = (path, ...ders) => world.write(path, pemOf(ders));
  world.write('/server.key', keyPemOf(holder));
  write('/server.pem', until(100, holder, root));
  write('/ca.pem', until(900, root));
  const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem', ...options });
  const monitor = new ExpiryMonitor(world.time, [{ prefix: 'peer-', credentials }]);
  const registry = new Registry();
  monitor.exportTo(registry);
  const days = (name) =>
    Array.from(
      registry.page(new RegExp(name)).matchAll(/flag="peer-(.*)-file",kind="(.*)"\} (.*)/g),
      ([, flag, kind, value]) => `${flag} ${kind} ${(value * 1000 - startMs) / DAY_MS}`,
    ).join(', ');
  return { world, until, write, credentials, monitor, days };
}

test('each kind of certificate is exported, and an unused CA is not', () => {
  const { world, until, write, days } = setUp({
    clientCertPath: '/client.pem',
    clientKeyPath: '/server.key',
  });
  write('/server.pem', until(100, holder, middle), until(50, middle, root));
  write('/client.pem', until(70, holder, root));
  write('/ca.pem', until(-1, party('old')), until(1, root), until(900, other));
  assert.equal(
    days('expiry'),
    'cert intermediate 50, cert leaf 100, client-cert leaf 70, trusted-ca ca 1',
  );
  assert.match(world.lines.join('\n'), /^warn the certificate expires soon.*"\/ca.pem".*"ca"}$/);
  write('/ca.pem', until(8, other), until(-1, party('old')));
  assert.match(days('expiry'), /ca 8$/);
  assert.match(days('due'), /ca -22$/);
});

test('a side without a certificate exports its CA, and logs no failed reload', () => {
  for (const [trustedCaPath, expected] of [
    ['/ca.pem', 'trusted-ca ca 900'],
    ['', ''],
  ]) {
    const { world, credentials, days } = setUp({ certPath: '', keyPath: '', trustedCaPath });
    assert.equal(credentials.complaint(), undefined);
    assert.equal(days('expiry'), expected);
    assert.deepEqual(world.lines, []);
  }
});

test('a side with only a client certificate exports it under its own flag', () => {
  const { world, days } = setUp({
    certPath: '',
    keyPath: '',
    clientCertPath: '/server.pem',
    clientKeyPath: '/server.key',
  });
  assert.deepEqual(days('expiry').match(/\S+ leaf \d+/g), ['client-cert leaf 100']);
  assert.deepEqual(world.lines, []);
});

test('the CA of clients counts while they are connected, and for a day after a handshake', () => {
  const { world, until, write, credentials, days } = setUp();
  const ca = until(5, other);
  write('/ca.pem', until(900, root), ca);
  const { sessions, caPem } = credentials.server([]);
  const session = { caPem, certificate: { chain: [until(3, holder, other), ca] } };
  const after = (hours) => {
    const nowUs = world.clock.monotonicUs() + hours * 3600e6;
    world.clock.monotonicUs = () => nowUs;
    return days('expiry').split(' ').at(-1);
  };
  assert.equal(after(0), '900');
  sessions.add(session);
  assert.equal(after(48), '5');
  sessions.add(session);
  sessions.delete(session);
  assert.deepEqual([after(24), after(1)], ['5', '900']);
});

test('an idle member warns daily, and at once when the certificate has expired', () => {
  const { world, until, write, monitor } = setUp();
  const logged = (days) => {
    world.time.advance(days * DAY_MS);
    return world.lines.splice(0).map((line) => /certificate (.*?);/.exec(line)[1]);
  };
  world.skewDays = 69.5;
  monitor.start();
  assert.deepEqual(logged(0.5), []);
  assert.deepEqual(logged(1.5), ['expires soon', 'expires soon']);
  world.skewDays = 98;
  assert.deepEqual(logged(0.1), ['has expired']);
  write('/server.pem', until(99, holder, root));
  assert.deepEqual(logged(0.1), ['has expired']);
  write('/server.pem', until(500, holder, root, 200));
  assert.deepEqual(logged(0.1), ['is not yet valid']);
  monitor.close();
  assert.deepEqual(logged(2), []);
});

test('a certificate that keeps its start is due in its last quarter once it has been renewed in time', () => {
  const { world, until, write, days } = setUp();
  for (const [today, end, due] of [
    [0, 4, -26],
    [2, 6, 5],
    [4, 8, 7],
    [5, 8, 7],
    [9, 13, -17],
    [10, 375, 345],
    [11, 12, -18],
    [12, 16, -14],
  ]) {
    world.skewDays = today;
    write('/server.pem', until(end, holder, root));
    assert.equal(days('due'), `cert leaf ${due}, trusted-ca ca 870`);
  }
});

test('a certificate is due in the last quarter of its lifetime, also after a restart', () => {
  for (const [start, end, due] of [
    [0, 1, 0.75],
    [-2, 2, 1],
    [-1, 89, 66.5],
    [-1, 365, 335],
  ]) {
    const { world, until, write, days } = setUp();
    write('/server.pem', until(end, holder, root, start));
    assert.equal(days('due'), `cert leaf ${due}, trusted-ca ca 870`);
    assert.deepEqual(world.lines, []);
  }
});

test('a certificate is valid from its first second to its last', () => {
  const { world, credentials } = setUp();
  for (const [day, expected] of [
    [-201, /or replace the file/],
    [-200, /^$/],
    [100, /soon/],
  ]) {
    world.skewDays = day;
    credentials.checkExpiry();
    assert.match(world.lines.splice(0).join(), expected);
  }
});

test('the earliest intermediate counts, and the result is cached until a chain changes', () => {
  const { until } = setUp();
  const chain = [until(9, holder, middle), until(8, middle, other), until(7, other, root)];
  const [inUse, texts] = [
    new CertificatesInUse(createNodeCrypto()),
    { certificatePem: pemOf(chain) },
  ];
  const links = inUse.of(texts, [chain, chain]);
  assert.ok(links[1].der.equals(chain[2]));
  assert.equal(inUse.of(texts, [chain, chain]), links);
  assert.notEqual(inUse.of(texts, [chain, []]), links);
});

for (const hung of ['/server.pem', '/server.key', '/client.pem', '/ca.pem', '/ca.crl'])
  test(`while ${hung} hangs, no file is read and a scrape has the last values`, () => {
    const { world, until, write, monitor, days } = setUp({
      clientCertPath: '/client.pem',
      clientKeyPath: '/server.key',
      crlPath: '/ca.crl',
      isCrlOptional: true,
    });
    write('/client.pem', until(70, holder, root));
    monitor.start();
    const before = days('expiry');
    assert.match(before, /^cert leaf 100/);
    const waiting = [];
    world.disk.probe = (path, done) => (path === hung ? waiting.push(done) : done());
    write('/server.pem', until(200, holder, root));
    world.time.advance(DAY_MS);
    assert.deepEqual([days('expiry'), days('expiry'), waiting.length], [before, before, 1]);
    world.disk.probe = (_, done) => done();
    waiting.pop()();
    assert.match(days('expiry'), /^cert leaf 200/);
  });
