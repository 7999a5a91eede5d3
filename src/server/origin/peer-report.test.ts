// How the responses of this release, of Go etcd and of other programs become a report.

import { test } from 'node:test';
import {
  assertOutcome,
  CLUSTER_ID,
  goPeer,
  membersOf,
  originOf,
  ScriptedPeers,
  urlOf,
} from '../../../test/doubles/scripted-peers.js';
import { askReport, reportText } from './peer-report.js';

const members = membersOf('1r 2');

function start(peer) {
  const world = new ScriptedPeers({ 2: peer });
  return { world, pending: askReport({ ...world.ports, timeoutMs: 100 }, [urlOf(2)], world.done) };
}

test('a report comes from /members/origin, and after a 404 from /members', () => {
  const responding = (body, status = 200) => ({
    ...goPeer('9'),
    '/members/origin': { body, status },
  });
  const text = (origin, hasLog) => reportText(CLUSTER_ID, { members, origin, hasLog });
  const report = (origin, hasLog) => ({ clusterId: 'c1', members, origin, hasLog });
  for (const [name, peer, expected] of [
    ['restored', responding(text(originOf(), true)), report(originOf(), true)],
    ['booting', responding(text(originOf(), true), 503), report(originOf(), true)],
    ['no log', responding(text(undefined, false)), report(undefined, false)],
    ['invalid origin', responding(text({}, true)), report(undefined, true)],
    ['Go etcd', goPeer('1r 2'), report(undefined, undefined)],
    ['no member list', { ...goPeer(''), '/members': { status: 500 } }, 'status 500'],
    ['plain 503', responding('starting', 503), 'status 503'],
    ['no cluster ID', responding('{"members":"[]"}'), 'status 200'],
    ['no members', responding('{"clusterId":"c1"}'), 'status 200'],
    ['unreachable', {}, 'refused'],
  ])
    assertOutcome(start(peer).world.result(), expected, name);
});

test('both requests can be cancelled', () => {
  for (const delayMs of [0, 1]) {
    const { world, pending } = start(goPeer('1 2'));
    world.assertCancels(pending, delayMs);
  }
});
