// When a migration stops following the source, and when it may report that the copy has no lag.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorOf, ScriptedCluster, settle } from '../../test/doubles/scripted-cluster.js';
import { Superseded } from './checkpoint.js';
import { Supervisor } from './supervisor.js';

const MARK = { term: 2, index: 190, revision: 100, voters: ['1', '2', '3'] };

function start() {
  const source = new ScriptedCluster();
  const calls = [];
  const state = { copy: async () => 'intact', anchor: 'a' };
  const mirror = {
    revision: 100,
    sourceHead: async () => source.header,
    requestProgress: () => calls.push('progress'),
    interrupt: () => calls.push('interrupt'),
  };
  const store = {
    position: { anchor: 'a', revision: 100 },
    amend: (fields) => Object.assign(store.position, fields),
    save: async () => calls.push(`save ${store.position.anchor}`),
  };
  const anchors = {
    async renew({ isSameSource, save }) {
      await state.onRenew?.();
      await isSameSource();
      await save(state.anchor);
    },
  };
  const context = { source: source.remote, prefix: '', mirror, store, anchors };
  const supervisor = new Supervisor(context, { check: () => state.copy() }, MARK);
  return { source, calls, state, mirror, store, supervisor };
}

const copyIs =
  (result) =>
  ({ state }) =>
    Object.assign(state, { copy: async () => result });
const anchorIs =
  (anchor) =>
  ({ state }) =>
    Object.assign(state, { anchor });
const restore = ({ source }) => Object.assign(source.status, { raftIndex: 5, raftAppliedIndex: 5 });
const duringRenewal = (change) => (it) => Object.assign(it.state, { onRenew: () => change(it) });

for (const [name, changes, passes, calls] of [
  ['nothing has changed', [], true, []],
  ['the source was restored', [restore, anchorIs('b')], false, ['interrupt']],
  ['its revision went back', [({ mirror }) => mirror.revision++], false, ['interrupt']],
  [
    'it denies its status',
    [({ source }) => source.fail('status', errorOf('permissionDenied'))],
    false,
    ['interrupt'],
  ],
  ['the copy is suspect', [copyIs('suspect')], false, ['interrupt']],
  ['both are', [restore, copyIs('suspect')], false, ['interrupt']],
  ['the state of the copy is unknown', [copyIs('unknown')], false, []],
  [
    'another process has taken over',
    [({ state }) => Object.assign(state, { copy: () => Promise.reject(new Superseded('k')) })],
    false,
    ['interrupt'],
  ],
  ['the anchor is replaced', [anchorIs('b')], true, ['save b']],
  ['the anchor is dropped', [anchorIs(undefined)], true, ['save undefined']],
  [
    'a restore during the renewal removes the anchor',
    [anchorIs(undefined), duringRenewal(restore)],
    false,
    ['interrupt'],
  ],
  [
    'a restore follows a grant',
    [anchorIs('b'), duringRenewal(restore)],
    false,
    ['interrupt', 'save b'],
  ],
]) {
  test(`a check ${passes ? 'passes' : 'fails'} if ${name}`, async () => {
    const it = start();
    for (const change of changes) change(it);
    assert.deepEqual([await it.supervisor.check(), it.calls], [passes, calls]);
  });
}

test('each check stores the Raft mark against which the next one compares', async () => {
  const { supervisor, store, source } = start();
  await supervisor.check();
  Object.assign(source.status, { raftIndex: 199, raftAppliedIndex: 199 });
  assert.deepEqual([await supervisor.check(), store.position.raft.index], [false, 200]);
});

test('checks do not overlap, and pass on unexpected errors', async () => {
  const { supervisor, state } = start();
  state.copy = () => Promise.reject(errorOf('permissionDenied'));
  const check = supervisor.check();
  assert.equal(supervisor.check(), check);
  await assert.rejects(check, { reason: 'permissionDenied' });
});

for (const [name, change, lag] of [
  ['a copy that passes the checks', () => {}, 0],
  ['a copy that is behind', ({ source }) => Object.assign(source.header, { revision: 103 }), 3],
  ['a copy in an unknown state', copyIs('unknown'), undefined],
  [
    'a check that hangs',
    ({ state }) => Object.assign(state, { copy: () => new Promise(() => {}) }),
    undefined,
  ],
  [
    'a pass that has ended',
    ({ supervisor, mirror }) => [mirror.revision--, supervisor.end()],
    undefined,
  ],
]) {
  test(`the lag of ${name} is ${lag}`, async () => {
    const it = start();
    change(it);
    assert.deepEqual([await it.supervisor.lag(), it.calls], [lag, ['progress']]);
  });
}

test('a check that began before the lag was requested does not count', async () => {
  const { supervisor, state, source } = start();
  state.copy = async () => {
    state.copy = async () => 'suspect';
    for (const _ of [1, 2]) await settle();
    return 'intact';
  };
  source.remote.sleep = (ms) => (ms > 1000 ? new Promise(() => {}) : settle());
  const earlier = supervisor.check();
  assert.deepEqual([await supervisor.lag(), await earlier], [undefined, true]);
});

test('the end waits for a renewal in flight', async () => {
  const { supervisor, state, calls } = start();
  Object.assign(state, { anchor: 'b', onRenew: () => settle().then(settle) });
  const check = supervisor.check();
  await settle();
  await supervisor.end();
  assert.deepEqual([[...calls], await check], [['save b'], false]);
});
