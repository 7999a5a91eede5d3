// Which of the processes with one member ID is accepted, on the real transport.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerMember, PeerWorld } from '../../test/doubles/peer-world.js';
import { MessageType, newMessage } from '../wire/gen/raftpb.js';
import { PeerProcess } from './peer-process.js';
import { UrlPicker } from './peer-url.js';

const URL = 'http://m2:2380';

test('a copy takes no stream and posts no message, until the peer URL leads to it', () => {
  const world = new PeerWorld();
  const [a, original] = [world.member(1n), world.member(2n)];
  a.meet(original);
  original.meet(a);
  world.time.advance(500);
  const copy = new PeerMember(world, 2n, 'http', 'copy');
  copy.meet(a);
  const exchange = () => {
    world.time.advance(500);
    copy.transport.send([newMessage({ type: MessageType.heartbeat, from: 2n, to: 1n })]);
    a.transport.send([newMessage({ type: MessageType.heartbeat, from: 1n, to: 2n })]);
    world.time.advance(50);
    return [a, original, copy].map(({ received }) => received.splice(0).length);
  };
  assert.deepEqual(exchange(), [0, 1, 0]);
  const warnings = a.lines.filter((line) => line.startsWith('warn'));
  assert.match(warnings.join('\n'), /^warn rejected a second process.*http:..copy:2380.*$/);
  original.close();
  assert.deepEqual(exchange(), [0, 0, 0]);
  a.meet(copy);
  assert.deepEqual(exchange(), [1, 0, 1]);
});

/** `respond` ends the probe with that header, or with a timeout for null. */
function probed(url = URL) {
  const probes = [];
  const request = (_request, _limits, done) => {
    probes.push(done);
    return { cancel: () => probes.pop() };
  };
  const peer = new PeerProcess({ client: { request } }, 2n, new UrlPicker([url]));
  const respond = (name) =>
    probes.pop()(undefined, name === null ? undefined : { headers: { get: () => name } });
  return { peer, probes, respond };
}

test('one probe decides about a process that no dial has met', () => {
  for (const [name, dialed, response, expected] of [
    ['a restart behind a half-open stream', '2 old', '2 new', 'member'],
    ['the original runs', '2 old', '2 old', 'copy'],
    ['the original is busy', '2 old', null, 'unverified'],
    ['a proxy without a backend', '2 old', undefined, 'member'],
    ['another member has the address', '2 old', '22 old', 'member'],
    ['before the first dial', undefined, '2 old', 'copy'],
    ['the first dial hangs', undefined, null, 'member'],
  ]) {
    const { peer, probes, respond } = probed();
    if (dialed) peer.onDialed(dialed);
    for (let i = 0; i < 2; i++) assert.equal(peer.identify('2 new', []), 'unverified', name);
    assert.equal(probes.length, 1, name);
    respond(response);
    assert.equal(peer.identify('2 new', []), expected, name);
    assert.equal(probes.length, Number(expected === 'unverified'), name);
    peer.onDialed(undefined);
    assert.equal(peer.identify('2 new', []), expected === 'copy' ? 'copy' : 'member', name);
    peer.stop();
    assert.deepEqual(probes, [], name);
  }
});

test('ordinary requests need no probe', () => {
  const { peer, probes } = probed();
  assert.equal(peer.identify('2 a', ['http://other:1', URL]), 'member');
  peer.onDialed('2 a');
  assert.deepEqual([peer.identify('2 a', []), peer.identify(undefined, [])], ['member', 'member']);
  assert.deepEqual(probes, []);
  assert.equal(peer.identify('2 b', [URL]), 'unverified');
});

test('an invalid peer URL is not probed', () => {
  const { peer, probes } = probed('invalid');
  assert.deepEqual([peer.identify('2 a', []), probes], ['unverified', []]);
});

test('the newest copies are remembered, until a dial meets them', () => {
  const { peer, respond } = probed();
  for (let i = 0; i <= 16; i++) {
    peer.identify(`2 ${i}`, []);
    respond('2 original');
  }
  peer.onDialed('2 16');
  peer.onDialed(undefined);
  const senders = [0, 1, 16].map((i) => peer.identify(`2 ${i}`, []));
  assert.deepEqual(senders, ['member', 'copy', 'member']);
});

test('without names, a copy advertises another URL than a member that is linked in both directions', () => {
  const OTHER = 'http://other:1';
  for (const [reader, sender, isLinked, expected] of [
    [URL, OTHER, true, 'copy'],
    [URL, OTHER, false, 'member'],
    [URL, URL, true, 'member'],
    [OTHER, OTHER, true, 'member'],
    [OTHER, URL, true, 'member'],
  ]) {
    const { peer } = probed();
    peer.onDialed(undefined);
    peer.onReader([reader]);
    for (const name of [undefined, '2 a'])
      assert.equal(peer.identify(name, [sender], isLinked), expected);
  }
});
