// Wrong CA files and CRLs that are copied to a running member.

import assert from 'node:assert/strict';
import { renameSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  bytes,
  CA,
  extension,
  sequence,
  issue,
  keyPemOf,
  party,
  pemOf,
  revoke,
} from '../../../test/doubles/certificate-builder.js';
import { SERVER, World } from '../../../test/doubles/tls-world.js';
import { temporaryFolder } from '../../../test/harness/folders.js';
import { createNodeHost } from '../../host/node/node-host.js';

const [own, other, next, holder] = ['own', 'other', 'next', 'leaf'].map((name) => party(name));
const [ownCa, otherCa, nextCa] = [own, other, next].map((ca) =>
  pemOf([issue(ca, ca, { extensions: [CA] })]),
);
const certificate = { commonName: 'leaf', chain: [issue(holder, own, { serial: [7] })] };
const crlOf = (ca, serial) => pemOf([revoke(ca, [serial])], 'X509 CRL');

function setUp(options = {}, caPem = ownCa) {
  const world = new World();
  world.write('/ca.pem', caPem);
  world.write('/other.pem', otherCa);
  world.write('/ca.crl', crlOf(own, 7));
  world.write('/server.pem', pemOf([issue(holder, own)]));
  world.write('/server.key', keyPemOf(holder));
  const credentials = world.credentials({ ...SERVER, trustedCaPath: '/ca.pem', ...options });
  assert.equal(credentials.complaint(), undefined);
  return { world, credentials };
}

for (const side of ['peer', 'client']) {
  test(`a reload does not make the ${side} side share a CA, unless it did from the start`, () => {
    const separateFrom = { side, caPath: '/other.pem', certPaths: [] };
    const { world, credentials } = setUp({ separateFrom });
    world.write('/ca.pem', ownCa + otherCa);
    assert.equal(credentials.server([]).caPem, ownCa);
    world.disk.removeNow('/other.pem');
    assert.equal(credentials.client(['new'], []).caPem, ownCa);
    assert.ok(credentials.checkTrust().hasCaError);
    assert.match(world.lines.join('\n'), /^warn .*keeping the previous.*share a CA.*$/);
    for (const one of [{ world, credentials }, setUp({ separateFrom }, ownCa + otherCa)]) {
      const text = one.world === world ? ownCa + nextCa : otherCa;
      one.world.write('/ca.pem', text);
      assert.equal(one.credentials.server([]).caPem, text);
      assert.ok(!one.credentials.checkTrust().hasCaError);
    }
  });
}

test('connections stay until the new CA file verifies the own certificate', () => {
  const { world, credentials } = setUp();
  const { sessions, caPem } = credentials.server([]);
  let retired = 0;
  sessions.add({ caPem, certificate, remote: {}, retire: () => retired++, close() {} });
  world.write('/ca.pem', nextCa);
  world.time.advance(20_000);
  assert.equal(retired, 0);
  assert.ok(credentials.checkTrust().hasCaError);
  assert.match(world.lines.join('\n'), /^warn .*keeping open connections.*$/);
  world.write('/server.pem', pemOf([issue(holder, next)]));
  world.time.advance(1000);
  assert.deepEqual([retired, credentials.checkTrust().hasCaError], [1, false]);
});

for (const isCrlOptional of [true, false]) {
  test(`an older or foreign CRL is reported ${isCrlOptional ? 'and undoes nothing' : 'and applies'}`, () => {
    for (const [ca, warning] of [
      [own, /lacks/],
      [other, /no CA/],
    ]) {
      const { world, credentials } = setUp({ crlPath: '/ca.crl', isCrlOptional });
      world.write('/ca.crl', crlOf(ca, 8));
      credentials.judge({ certificate }, (error) => assert.equal(Boolean(error), isCrlOptional));
      assert.match(world.lines.join(), warning);
      assert.equal(credentials.checkTrust().hasCrlError, isCrlOptional);
      assert.equal(world.lines.length, 1);
    }
  });
}

test('an empty or deleted CRL is an error, until its CA is retired', () => {
  const { world, credentials } = setUp({ crlPath: '/ca.crl', isCrlOptional: true });
  const state = (revokedCount, hasCrlError) => ({
    revokedCount,
    hasCrlError,
    hasCaError: false,
    issuedSeconds: Date.UTC(2020, 0) / 1000,
  });
  world.write('/ca.crl', '');
  assert.deepEqual(credentials.checkTrust(), state(1, true));
  world.disk.removeNow('/ca.crl');
  assert.deepEqual(credentials.checkTrust(), state(1, true));
  world.write('/ca.pem', nextCa);
  assert.deepEqual(credentials.checkTrust(), { ...state(0, false), issuedSeconds: 0 });
});

const IN_DIRECTORY = { crlPath: '/ca.crl', isCrlOptional: true };
const numbered = (number) => ({ extensions: [extension('2.5.29.20', bytes(2, number))] });
const DELTA = extension('2.5.29.27', bytes(2, 1), true);
const listOf = (serials, fields, ca = own) => pemOf([revoke(ca, serials, fields)], 'X509 CRL');

function isRejected(credentials) {
  let refusal = '';
  credentials.judge({ certificate }, (error) => {
    refusal = error;
  });
  return /revoked/.test(refusal);
}

test('only a newer CRL of the same CA takes a revocation back', () => {
  const later = { issued: '210101000000Z' };
  for (const [before, after, isNewer] of [
    [numbered(5), numbered(6), true],
    [{}, later, true],
    [numbered(5), later, true],
    [{}, { ...later, ...numbered(1) }, true],
    [numbered(5), { ...later, ...numbered(5) }, false],
    [later, {}, false],
    [numbered(5), { extensions: [...numbered(6).extensions, DELTA] }, false],
  ]) {
    const { world, credentials } = setUp(IN_DIRECTORY);
    world.write('/ca.crl', listOf([7, 8], before));
    assert.equal(credentials.checkTrust().revokedCount, 2);
    world.write('/ca.crl', listOf([8, 9], after));
    const { revokedCount, hasCrlError } = credentials.checkTrust();
    const expected = isNewer ? [2, false, false] : [3, true, true];
    assert.deepEqual([revokedCount, hasCrlError, isRejected(credentials)], expected);
    assert.equal(world.lines.length, 1);
  }
});

test('a CRL of etcdutl certs takes no revocation back, as it comes from a restored directory', () => {
  const ca = party('etcdutl certs');
  const { world, credentials } = setUp(IN_DIRECTORY, pemOf([issue(ca, ca, { extensions: [CA] })]));
  world.write('/ca.crl', listOf([7], numbered(1), ca));
  assert.equal(credentials.checkTrust().revokedCount, 1);
  world.write('/ca.crl', listOf([8, 9], numbered(2), ca));
  const { revokedCount, hasCrlError } = credentials.checkTrust();
  assert.deepEqual([revokedCount, hasCrlError], [3, true]);
});

test('the CRL of another CA counts as no CRL', () => {
  const { world, credentials } = setUp({ crlPath: '/ca.crl' });
  assert.ok(credentials.checkTrust().issuedSeconds > 0);
  world.write('/ca.crl', crlOf(other, 7));
  assert.equal(credentials.checkTrust().issuedSeconds, 0);
});

test('a trust file that is only partly understood is an error', () => {
  const [good, list] = [crlOf(other, 1), crlOf(own, 7)];
  const indirect = extension('2.5.29.28', sequence(bytes(0x84, 0xff)), true);
  for (const text of [
    good + list.slice(0, -40),
    good + list.slice(0, 8),
    good + list.replace('-----BEGIN', '----BEGIN'),
    good + list.replace('BEGIN', 'BEGN'),
    good + list.replace('\n', '\n!'),
    good + Buffer.from(revoke(own, [7])).toString('latin1'),
    listOf([7], { extensions: [DELTA] }),
    listOf([7], { extensions: [indirect] }),
  ]) {
    const { world, credentials } = setUp({ crlPath: '/ca.crl' });
    world.write('/ca.crl', text);
    assert.ok(credentials.checkTrust().hasCrlError && isRejected(credentials), text);
    assert.match(world.lines.join(), /malformed crl|only in part/);
    const restarted = world.credentials({
      ...SERVER,
      trustedCaPath: '/ca.pem',
      crlPath: '/ca.crl',
    });
    assert.match(restarted.complaint(), /malformed crl|only in part/);
  }
  const { world, credentials } = setUp({ crlPath: '/ca.crl' });
  for (const text of [`# ${good}${list}`, list + listOf([9], { extensions: [DELTA] })]) {
    world.write('/ca.crl', text);
    assert.ok(!credentials.checkTrust().hasCrlError && isRejected(credentials), text);
  }
  world.write('/ca.pem', ownCa + otherCa.slice(0, 100));
  assert.ok(credentials.checkTrust().hasCaError);
});

test('a CRL and a CA file are read only when they change', (t) => {
  const path = `${temporaryFolder(t, 'crl')}/file`;
  const disk = createNodeHost({ onFatal: assert.fail }).disk;
  writeFileSync(path, 'one');
  const { world, credentials } = setUp(IN_DIRECTORY);
  const stat = world.disk.stat.bind(world.disk);
  world.disk.stat = (name) => ({ ...stat(name), version: disk.stat(path).version });
  const check = (seconds) => {
    const opened = t.mock.method(world.disk, 'open');
    world.time.advance(seconds * 1000);
    const { revokedCount } = credentials.checkTrust();
    const { length } = opened.mock.calls.filter((call) => /ca\./.test(call.arguments[0]));
    opened.mock.restore();
    return `${revokedCount} ${length > 0 ? 'read' : 'unread'}`;
  };
  assert.equal(check(0), '1 read');
  // A second write can have the time of the first.
  world.write('/ca.crl', listOf([7, 8]));
  assert.deepEqual([1, 1, 1, 60].map(check), ['2 read', '2 read', '2 unread', '2 unread']);
  world.write('/ca.crl', listOf([7, 8, 9]));
  writeFileSync(`${path}.new`, 'two');
  renameSync(`${path}.new`, path);
  assert.equal(check(0), '3 read');
});

test('a certificate and its key are read only when they change', (t) => {
  const world = new World();
  const versions = { '/server.pem': 'first', '/server.key': 'first' };
  const stat = world.disk.stat.bind(world.disk);
  world.disk.stat = (name) => ({ ...stat(name), version: versions[name] });
  const credentials = world.credentials(SERVER);
  const first = credentials.server([]);
  world.time.advance(2000);
  credentials.server([]);
  const opened = t.mock.method(world.disk, 'open');
  assert.equal(credentials.server([]), first);
  assert.equal(opened.mock.callCount(), 0);
  // The key comes last, so the pair is complete although the certificate has not changed again.
  world.write('/server.pem', world.read('/client.pem'));
  versions['/server.pem'] = 'second';
  assert.equal(credentials.server([]), first);
  world.write('/server.key', world.read('/client.key'));
  versions['/server.key'] = 'second';
  const { certificatePem, keyPem } = credentials.server([]);
  assert.deepEqual(
    [certificatePem, keyPem],
    [world.read('/client.pem'), world.read('/client.key')],
  );
});

test('a change of a large CA file checks each connection only against its own CA', (t) => {
  const many = Array.from({ length: 30 }, (_, at) => party(`ca ${at}`, other.keys));
  const bundle = ownCa + pemOf(many.map((ca) => issue(ca, ca, { extensions: [CA] })));
  const { world, credentials } = setUp({}, bundle);
  const { sessions, caPem } = credentials.server([]);
  for (let i = 0; i < 20; i++)
    sessions.add({ caPem, certificate, remote: {}, retire: assert.fail, close: assert.fail });
  const chains = t.mock.method(credentials.ports.host.crypto, 'effectiveChain');
  world.write('/ca.pem', bundle + nextCa);
  world.time.advance(10_000);
  const counts = chains.mock.calls.map((call) => call.arguments[0].trusted.length);
  assert.deepEqual(counts, Array(21).fill(1));
});

test('a peer connection outlives its CA, but not its revocation', () => {
  const { world, credentials } = setUp({ ...IN_DIRECTORY, isPeerSide: true });
  const { sessions, caPem } = credentials.server([]);
  const peer = { commonName: 'leaf', chain: [issue(holder, own, { serial: [9] })] };
  let retired = 0;
  sessions.add({ caPem, certificate: peer, remote: {}, retire: () => retired++, close() {} });
  world.write('/ca.pem', nextCa);
  world.write('/server.pem', pemOf([issue(holder, next)]));
  world.time.advance(60_000);
  assert.equal(retired, 0);
  assert.match(world.lines.join('\n'), /^warn keeping a peer connection.*restart.*$/);
  world.write('/ca.crl', listOf([7, 9]));
  world.time.advance(1000);
  assert.equal(retired, 1);
});

test('each wrong version of a CRL is logged once, with what becomes of the earlier revocations', () => {
  for (const isCrlOptional of [true, false]) {
    const { world, credentials } = setUp({ crlPath: '/ca.crl', isCrlOptional });
    for (const serial of [8, 9]) {
      world.write('/ca.crl', crlOf(own, serial));
      credentials.checkTrust();
      credentials.checkTrust();
    }
    const effect = isCrlOptional ? 'kept until a restart' : 'replaced';
    const fields = world.lines.map((line) => JSON.parse(line.slice(line.indexOf('{'))));
    assert.deepEqual(fields, Array(2).fill({ path: '/ca.crl', 'earlier-revocations': effect }));
  }
});

test('in a directory, a CRL may be absent at the start, but not damaged', () => {
  const world = new World();
  const start = (crlPath) => world.credentials({ ...SERVER, crlPath, isCrlOptional: true });
  const { issuedSeconds, hasCrlError } = start('/absent').checkTrust();
  assert.deepEqual([issuedSeconds, hasCrlError], [0, false]);
  assert.match(start('/nothing').complaint(), /malformed crl.*copy it again/);
  assert.deepEqual(world.lines, []);
});
