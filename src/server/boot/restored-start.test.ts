// Which members compare their data with their peers at the start, and what they report meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { membershipOf, PATHS, ScriptedPeers } from '../../../test/doubles/scripted-peers.js';
import { checkRestore } from './restored-start.js';

const STORED = {
  revision: 5,
  compactRevision: -1,
  digest: 'a',
  nonce: 'stored',
  peers: { 2: 'blocked' },
};

/** By default, the directory is as a restore of three members leaves it. */
function start(state = {}) {
  const { members = '1r 2r 10r', term = 1, lastIndex = 3, appliedIndex = 3, revision = 2 } = state;
  const world = new ScriptedPeers({}, { checksRestore: state.checksRestore ?? true });
  if (state.stored) world.write(`${PATHS.memberDir}/origin`, JSON.stringify(state.stored));
  const membership = membershipOf(members);
  if (state.hasVersion) membership.setClusterVersion({ major: 3, minor: 7, patch: 0 });
  const nothing = () => undefined;
  const opened = {
    backend: {
      consistentIndex: () => appliedIndex,
      get: nothing,
      scan: nothing,
      scanRevisions: nothing,
    },
    records: { newestMain: revision, finishSome: () => true },
  };
  const replay = { snapshot: { index: 3, term }, lastIndex };
  const announced = [];
  const ports = { ...world.ports, announce: (text) => announced.push(JSON.parse(text)) };
  return {
    world,
    announced,
    pending: checkRestore(ports, { opened, replay, membership }, world.done),
  };
}

test('a restart before the first leader keeps the origin of the same data', () => {
  const originAfter = (state) => {
    const { world } = start(state);
    world.time.advance(1000);
    return world.results[0].origin;
  };
  assert.equal(originAfter({ stored: { ...originAfter({}), nonce: 'stored' } }).nonce, 'stored');
});

test('only a restored member with peers is checked, until the flag turns that off', () => {
  for (const [expected, state] of [
    ['new', {}],
    ['new', { members: '1r 2r' }],
    ['new', { revision: 1, hasVersion: true }],
    ['none', { revision: 1 }],
    ['none', { members: '1r' }],
    ['none', { term: 0 }],
    ['none', { term: 2 }],
    ['none', { lastIndex: 4 }],
    ['none', { appliedIndex: 4 }],
    ['none', { checksRestore: false }],
    ['new', { stored: STORED }],
    ['stored', { stored: STORED, term: 2 }],
    ['none', { stored: STORED, checksRestore: false }],
  ]) {
    const { world } = start(state);
    world.time.advance(1000);
    const kinds = world.results.map(
      (check) => check?.origin.nonce.replace(/^\d+-\d+$/, 'new') ?? 'none',
    );
    assert.deepEqual(kinds, [expected], JSON.stringify(state));
  }
});

test('a new origin blocks all peers, is announced, and is not written yet', () => {
  const { world, announced } = start();
  world.time.advance(1000);
  const [{ origin, hasLog, clusterId }] = announced;
  assert.deepEqual(
    [origin.peers, origin.revision, hasLog, clusterId],
    [{ 2: 'blocked', a: 'blocked' }, 2, true, 'c1'],
  );
  assert.equal(world.disk.stat(PATHS.dataDir), undefined);
});

test('a cancelled check ends the hashing and the comparison', () => {
  for (const delayMs of [undefined, 10]) {
    const { world, pending } = start();
    world.assertCancels(pending, delayMs);
  }
});
