// When --join-replace may remove a member.

import { test } from 'node:test';
import {
  assertOutcome,
  membersOf,
  ScriptedPeers,
  urlOf,
} from '../../../test/doubles/scripted-peers.js';
import { checkReplacement } from './replacement.js';

const RUNNING = /it is still running/;

/** The first member is the old one. This process has the URL of member 1. */
function start(members, statuses) {
  const peers = Object.entries(statuses).map(([id, status]) => [
    id,
    { '/version': { status, delayMs: Number(id) } },
  ]);
  const world = new ScriptedPeers(Object.fromEntries(peers));
  const list = typeof members === 'string' ? membersOf(members) : members;
  return { world, pending: checkReplacement(world.ports, list, list[0], world.done) };
}

test('the old member must not respond, and a majority of all voters must', () => {
  const twoUrls = (text, at) =>
    membersOf(text).map((one, i) =>
      i === at ? { ...one, peerUrls: [...one.peerUrls, urlOf(9)] } : one,
    );
  for (const [name, members, statuses, expected] of [
    ['2 of 3', '1 2 3', { 2: 200, 3: 200 }, undefined],
    ['1 of 3', '1 2 3', { 2: 200 }, /member 1 \("n1", http:.*\): only 1 of 3 voters/],
    ['1 of 2', '1u 2', { 2: 200 }, /member 1 \(unstarted, .*only 1 of 2/],
    ['2 of 4', '1 2 3 4', { 2: 200, 3: 200 }, /only 2 of 4/],
    ['3 of 4', '1 2 3 4', { 2: 200, 3: 200, 4: 200 }, undefined],
    ['3 of 5', '1 2 3 4 5', { 3: 200, 4: 200, 5: 200 }, undefined],
    ['a learner is no voter', '1 2 3 4l', { 2: 200, 4: 200 }, /only 1 of 3/],
    ['a starting voter', '1 2 3', { 2: 200, 3: 503 }, /only 1 of 3/],
    ['one voter at two URLs', twoUrls('1 2 3', 1), { 2: 200, 9: 200 }, /only 1 of 3/],
    ['old one runs', '4 2 3', { 2: 200, 3: 200, 4: 200 }, RUNNING],
    ['old one runs at our URL', '1 2 3', { 1: 200, 2: 200, 3: 200 }, RUNNING],
    ['old one runs at its second URL', twoUrls('1 2 3', 0), { 2: 200, 3: 200, 9: 200 }, RUNNING],
    ['old one starts', '4 2 3', { 2: 200, 3: 200, 4: 503 }, RUNNING],
    ['this process starts', '1 2 3', { 1: 503, 2: 200, 3: 200 }, undefined],
    ['another program has its port', '4 2 3', { 2: 200, 3: 200, 4: 404 }, undefined],
    ['a learner needs no quorum', '4l 2 3', {}, undefined],
    ['a learner runs', '4l 2 3', { 4: 200 }, RUNNING],
  ])
    assertOutcome(start(members, statuses).world.result(), expected, name);
});

test('a cancelled check leaves no request behind', () => {
  const { world, pending } = start('1 2 3', { 2: 200, 3: 200 });
  world.assertCancels(pending);
});
