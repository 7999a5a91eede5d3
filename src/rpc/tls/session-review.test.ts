// Which changes of the CA file and the CRL end an open connection.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CA, issue, party, pemOf, revoke } from '../../../test/doubles/certificate-builder.js';
import { SERVER, World } from '../../../test/doubles/tls-world.js';

const [first, second, holder] = ['first', 'second', 'leaf'].map((name) => party(name));
const rootOf = (ca) => issue(ca, ca, { extensions: [CA] });
const roots = [first, second].map(rootOf);
const [onlyFirst, both] = [pemOf([roots[0]]), pemOf(roots)];
const crl = pemOf([revoke(second, [7])], 'X509 CRL');

/** Connection 0 is from the first CA, and 1 from the second. Both certificates have expired since. */
function setUp() {
  const world = new World();
  world.write('/ca.pem', both);
  const credentials = world.credentials({
    ...SERVER,
    trustedCaPath: '/ca.pem',
    crlPath: '/ca.crl',
    isCrlOptional: true,
  });
  assert.equal(credentials.complaint(), undefined);
  const { sessions, caPem } = credentials.server([]);
  const events = [];
  const open = [first, second].map((ca, at) => ({
    caPem,
    remote: { kind: 'tcp', host: '127.0.0.1', port: at },
    certificate: {
      commonName: 'leaf',
      chain: [issue(holder, ca, { serial: [7], notAfter: '210101000000Z' }), ...roots],
    },
    retire: () => events.push(`retire ${at}`),
    close: () => events.push(`close ${at}`),
  }));
  for (const session of open) sessions.add(session);
  const after = (seconds) => {
    world.time.advance(seconds * 1000);
    return events.splice(0).join();
  };
  return { world, sessions, open, after };
}

test('a removed CA ends its connections once the file has settled', () => {
  const { world, after } = setUp();
  assert.equal(after(5), '');
  world.write('/ca.pem', onlyFirst);
  assert.deepEqual([2, 1, 4, 1, 9].map(after), ['', 'retire 1', '', 'close 1', '']);
  assert.match(
    world.lines.join('\n'),
    /^warn closing a connection.*127.0.0.1:1.*not in the CA file"}$/,
  );
});

test('a CRL applies when it appears, and still when it is deleted', () => {
  const { world, sessions, open, after } = setUp();
  sessions.delete(open[0]);
  world.write('/ca.crl', crl);
  assert.equal(after(1), 'retire 1');
  sessions.delete(open[1]);
  assert.equal(after(9), '');
  world.disk.removeNow('/ca.crl');
  for (const session of open) sessions.add(session);
  assert.equal(after(3), 'retire 1,close 1');
});

test('half-written, missing and renewed files end nothing', () => {
  const { world, after } = setUp();
  for (const length of [0, 100, ...[1, 8, 11, 30, 200].map((more) => onlyFirst.length + more)]) {
    world.write('/ca.pem', both.slice(0, length));
    world.write('/ca.crl', crl.slice(0, length % 200));
    assert.equal(after(9), '', `${length}`);
  }
  world.write('/ca.pem', onlyFirst);
  assert.equal(after(2), '');
  world.disk.removeNow('/ca.pem');
  assert.equal(after(9), '');
  world.write('/ca.pem', pemOf([first, second].map(rootOf)));
  assert.equal(after(9), '');
});

test('a slow review yields between connections, and no timer outlives them', () => {
  const { world, sessions, open, after } = setUp();
  let [nowUs, reads] = [0, 0];
  world.clock.monotonicUs = () => (nowUs += 5000);
  world.write('/ca.crl', crl);
  const openFile = world.disk.open.bind(world.disk);
  world.disk.open = (path, options) => {
    if (path === '/ca.crl') reads += 1;
    return openFile(path, options);
  };
  assert.deepEqual([after(1.5), reads], ['retire 1', 3]);
  for (const session of open) sessions.delete(session);
  assert.deepEqual([after(9), reads], ['', 3]);
});

test('the review resumes after the last connection has gone, and ends each only once', () => {
  const { world, sessions, open, after } = setUp();
  world.write('/ca.pem', onlyFirst);
  after(1);
  for (const session of open) sessions.delete(session);
  after(9);
  for (const round of [1, 2]) {
    sessions.add({ ...open[1], remote: { kind: 'unix', path: 'socket' } });
    if (round === 1) assert.equal(after(2), '');
    assert.equal(after(1), 'retire 1');
    world.write('/ca.crl', crl);
    assert.equal(after(9), 'close 1');
  }
  assert.match(world.lines[0], /"remote-addr":"@"/);
});

test('one chain is kept for each CA or pinned certificate, up to a limit', () => {
  const { sessions, open } = setUp();
  assert.deepEqual(sessions.recentChains(), [open[0].certificate.chain]);
  for (let at = 0; at < 100; at++) sessions.add({ certificate: { chain: [Uint8Array.of(at)] } });
  assert.equal(sessions.recentChains().length, 64);
});

test('a hung volume postpones the review, which reads nothing meanwhile', () => {
  const { world, after } = setUp();
  const probes = [];
  world.disk.probe = (path, done) => (path === '/ca.crl' ? probes.push(done) : done());
  world.write('/ca.crl', crl);
  assert.deepEqual([after(60), probes.length], ['', 1]);
  probes.pop()();
  assert.deepEqual([after(1), probes.length], ['retire 1', 1]);
});
