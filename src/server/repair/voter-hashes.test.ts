// When the other voters count as having the same data.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  hashResponse as hash,
  membersOf,
  RepairWorld,
} from '../../../test/doubles/repair-world.js';
import { compareVoters } from './voter-hashes.js';

const START_MS = 5000;

/** Each voter has a response, or a list with one for each round. */
function compare(quorum, voters) {
  const world = new RepairWorld();
  world.responders.hashkv = ({ to, revision }) => [voters[to]].flat().at(revision === 0 ? 0 : -1);
  const others = membersOf(Object.keys(voters).join(''));
  others[0].name = '';
  world.time.advance(START_MS);
  const results = [];
  const question = compareVoters(
    { ...world.ports, timeoutMs: 1000 },
    { clusterId: 1n, others, quorum },
    (result) => results.push({ ...result, atMs: world.nowMs - START_MS }),
  );
  return { world, results, question };
}

function outcomeOf(quorum, voters) {
  const { world, results } = compare(quorum, voters);
  world.drain();
  assert.equal(results.length, 1);
  const asked = world.requests.map(({ to, revision }) => to + revision).join();
  return { ...results[0], asked };
}

test('a quorum must respond, and every response must agree', () => {
  const failure = { status: 500, body: 'busy' };
  for (const [quorum, voters, isMismatch, reason = /^$/] of [
    [1, { b: hash(1) }, undefined],
    [2, { b: hash(1), c: hash(1) }, undefined],
    [3, { b: failure, c: hash(1), d: hash(1), e: hash(1) }, undefined],
    [2, { b: hash(1), c: hash(2) }, true, /voters b and c have different data/],
    [3, { b: hash(1), c: hash(1), d: hash(1), e: hash(2) }, true, /voters b and e/],
    [2, { b: hash(1), c: hash(2), d: hash(3) }, true, /voters b and c/],
    [2, { b: hash(1), c: failure }, false, /too few voters .*\(c: busy\)/],
    [2, { b: undefined, c: failure }, false, /\(b: no response, c: busy\)/],
    [2, { b: hash(1), c: hash(2, { compacted: 3 }) }, false, /different compactions/],
    [2, { b: hash(1), c: hash(1, { compacted: 3 }) }, false, /"etcdctl compact 3"/],
  ]) {
    const outcome = outcomeOf(quorum, voters);
    assert.equal(outcome.isMismatch, isMismatch, JSON.stringify(voters));
    assert.match(outcome.reason ?? '', reason);
    assert.match(outcome.asked, /^(\w0,?)+$/);
  }
});

test('voters at different revisions are compared at the lowest', () => {
  for (const [second, isMismatch] of [
    [hash(1), undefined],
    [hash(3), true],
    [undefined, false],
  ]) {
    const c = [hash(2, { revision: 10 }), second];
    const outcome = outcomeOf(2, { b: hash(1), c, d: undefined });
    assert.deepEqual([outcome.isMismatch, outcome.asked], [isMismatch, 'b0,c0,d0,b9,c9']);
  }
});

test('a slow voter gets three times as long as the quorum, plus a request timeout', () => {
  for (const [delayMs, isMismatch, atMs] of [
    [1399, true, 1399],
    [1401, undefined, 1400],
  ]) {
    const [b, c, d] = [hash(1), hash(1, { delayMs: 100 }), hash(2, { delayMs })];
    const outcome = outcomeOf(2, { b, c, d, e: undefined });
    assert.deepEqual([outcome.isMismatch, outcome.atMs], [isMismatch, atMs]);
  }
});

test('without a quorum, a voter gets ten minutes', () => {
  const outcome = outcomeOf(2, { b: hash(1), c: undefined, d: hash(1, { delayMs: 600_000 }) });
  assert.deepEqual([outcome.isMismatch, outcome.atMs], [undefined, 600_000]);
});

test('a canceled comparison reports nothing, in either round', () => {
  for (const afterMs of [0, 1]) {
    const { world, results, question } = compare(2, { b: hash(1), c: hash(1, { revision: 10 }) });
    world.time.advance(afterMs);
    question.cancel();
    world.drain();
    assert.deepEqual(results, []);
  }
});
