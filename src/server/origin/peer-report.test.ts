// How the responses of this release, of Go etcd and of other programs become a report.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  goPeer,
  membersOf,
  reportingPeer,
  ScriptedPeers,
  standingOf,
  urlOf,
} from '../../../test/doubles/scripted-peers.js';
import { SEED } from '../../../test/harness/run-settings.js';
import { createPrng } from '../../host/prng.js';
import { conflictOf } from './comparison.js';
import { askReport, parseStanding, standingText } from './peer-report.js';

const STANDING = standingOf('origin:10#4 2@5#1 3@9#2 3@12#3');
const members = membersOf('1r 2');

function start(peer) {
  const world = new ScriptedPeers({ 2: peer });
  return { world, pending: askReport({ ...world.ports, timeoutMs: 100 }, [urlOf(2)], world.done) };
}

test('a report is a member list with an optional standing, or the body of a 503', () => {
  const report = (standing) => ({ clusterId: 0xc1n, members, standing });
  for (const [name, peer, expected] of [
    ['this release', reportingPeer('1r 2', STANDING), report(STANDING)],
    ['Go etcd', goPeer('1r 2'), report(undefined)],
    ['another program', { '/members': { status: 404 } }, undefined],
    ['starting', { '/members': { status: 503, body: 'starting' } }, 'starting'],
    ['unreachable', {}, undefined],
  ])
    assertOutcome(start(peer).world.result(), expected, name);
});

test('any damaged header is ignored or can be compared', () => {
  const random = createPrng(SEED);
  const text = standingText(STANDING);
  let parsed = 0;
  for (let i = 0; i < 2000; i++) {
    const at = random.below(text.length);
    const damaged =
      text.slice(0, at) + 'aZ-_ ,.09n'[random.below(10)] + text.slice(at + random.below(4));
    const standing = parseStanding(damaged);
    if (standing === undefined) continue;
    parsed++;
    assert.equal(!conflictOf(standing, STANDING), !conflictOf(STANDING, standing), damaged);
  }
  assert.ok(parsed > 0);
});
