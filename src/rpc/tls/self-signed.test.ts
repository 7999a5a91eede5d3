// The renewal of the certificate of --auto-tls.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { X509Certificate } from 'node:crypto';
import {
  issue,
  keyPemOf,
  newKeys,
  party,
  pemOf,
} from '../../../test/doubles/certificate-builder.js';
import { World } from '../../../test/doubles/tls-world.js';
import { DiskError } from '../../host/host.js';

const [CERT, KEY] = ['/auto/cert.pem', '/auto/key.pem'];
const served = (credentials) => credentials.server([]).certificatePem;

function setUp() {
  const world = new World();
  const start = (host = 'a') =>
    world.credentials({ selfSigned: { folder: '/auto', hosts: [host], validityYears: 1 } });
  const running = start();
  running.keepFiles();
  return { world, start, running, original: world.read(CERT) };
}

test('a start renews an expired certificate, and writes it only when the directory is its own', () => {
  const { world, start, original } = setUp();
  world.skewDays = 400;
  const restarted = start('b');
  const [old, renewed] = [original, served(restarted)].map((pem) => new X509Certificate(pem));
  assert.equal(Date.parse(renewed.validTo) - Date.parse(old.validTo), 400 * 86_400_000);
  assert.deepEqual([renewed.validFrom, renewed.subjectAltName], [old.validFrom, 'DNS:a, DNS:b']);
  assert.ok(renewed.verify(old.publicKey));
  assert.equal(world.read(CERT), original);
  restarted.keepFiles();
  assert.equal(served(start()), renewed.toString());
});

test('a running member renews without an alarm, and undoes that if its clock was ahead', () => {
  const { world, running, original } = setUp();
  for (const [days, isOriginal] of [
    [364, true],
    [9000, false],
    [1, true],
    [365, false],
  ]) {
    world.skewDays = days;
    running.checkExpiry();
    assert.equal(world.read(CERT) === original, isOriginal, `${days}`);
    assert.ok(world.read(CERT).startsWith(served(running)));
  }
  assert.doesNotMatch(world.lines.join(), /expire/);
  const renewed = world.read(CERT);
  world.skewDays = -9000;
  running.checkExpiry();
  assert.equal(world.read(CERT), renewed);
  assert.match(world.lines.at(-1), /not yet valid.*delete the file and restart/);
});

test('a write that does not finish leaves usable files', () => {
  const { world, start, running, original } = setUp();
  const rename = world.disk.renameNow.bind(world.disk);
  let failing = CERT;
  world.disk.renameNow = (from, to) => {
    if (to === failing) throw new DiskError('EIO', 'rename', to);
    rename(from, to);
  };
  world.skewDays = 400;
  assert.notEqual(served(running), original);
  assert.equal(served(running), served(running));
  assert.match(world.lines.at(-1), /failed to store/);
  assert.equal(world.read(CERT), original);
  failing = KEY;
  world.disk.removeNow(CERT);
  assert.throws(() => start().keepFiles(), DiskError);
  assert.equal(start().complaint(), undefined);
});

test("an operator's certificate in the folder is reported, and not replaced", () => {
  const { world, running } = setUp();
  const own = party('own', newKeys('P-521'));
  const pem = pemOf([issue(own, own, { notAfter: '210101000000Z' })]);
  world.write(CERT, pem);
  world.write(KEY, keyPemOf(own));
  assert.equal(running.checkExpiry()[0].flag, 'cert-file');
  assert.equal(world.read(CERT), pem);
  assert.match(world.lines.at(-1), /has expired/);
});
