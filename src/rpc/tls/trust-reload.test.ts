// Wrong CA files and CRLs that are copied to a running member.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CA,
  issue,
  keyPemOf,
  party,
  pemOf,
  revoke,
} from '../../../test/doubles/certificate-builder.js';
import { SERVER, World } from '../../../test/doubles/tls-world.js';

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
  const state = (revokedCount, hasCrlError) => ({ revokedCount, hasCrlError, hasCaError: false });
  world.write('/ca.crl', '');
  assert.deepEqual(credentials.checkTrust(), state(1, true));
  world.disk.removeNow('/ca.crl');
  assert.deepEqual(credentials.checkTrust(), state(1, true));
  world.write('/ca.pem', nextCa);
  assert.deepEqual(credentials.checkTrust(), state(0, false));
});
