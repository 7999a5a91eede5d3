// When the leader holds an append that only carries a commit index.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { message } from '../../raft/messages.js';
import { EntryType, MessageType } from '../../wire/gen/raftpb.js';
import { RequestKind, wrapInternalRaftRequest } from '../../wire/internal-raft-request.js';
import { CommitNotices, HOLD_MS, IDLE_AFTER_US } from './commit-notices.js';

const HEADER = { idHigh: 1, idLow: 2, username: '', authRevision: 0 };
const FOLLOWER = 2n;

const entryOf = (kind = RequestKind.put) => ({
  data: wrapInternalRaftRequest(HEADER, kind, new Uint8Array(3)),
});

function open(hasWatchers = false) {
  const time = new VirtualTime();
  const sent = [];
  const notices = new CommitNotices({
    host: { clock: time, timers: time },
    send(messages) {
      assert.notEqual(messages.length, 0);
      sent.push(...messages);
    },
    hasWatchers: () => hasWatchers,
    term: () => 0,
  });
  return { time, sent, notices };
}

/** The acknowledgement of a follower with or without watchers. */
function acknowledgement(hasWatchers) {
  const { notices, sent } = open(hasWatchers);
  notices.send([{ ...message(MessageType.appResp, 1n), from: FOLLOWER }]);
  return sent[0];
}

/** A leader that has just announced commit 10 to an idle follower. */
function leader() {
  const world = open();
  const append = (index, commit, entries = []) =>
    world.notices.send([{ ...message(MessageType.app, FOLLOWER), index, commit, entries }]);
  world.time.advance(10_000);
  append(10, 10);
  world.notices.observe(acknowledgement(false));
  world.sent.length = 0;
  const commits = () => world.sent.flatMap(({ entries, commit }) => (entries.length ? [] : commit));
  return { ...world, append, commits };
}

function write({ append }, index, entry = entryOf()) {
  append(index - 1, index - 1, [entry]);
  append(index, index);
}

test('the next entry replaces a held commit, and the last one follows after the delay', () => {
  const world = leader();
  for (const [at, kind] of [RequestKind.put, RequestKind.deleteRange, RequestKind.txn].entries()) {
    write(world, 11 + at, entryOf(kind));
    world.time.advance(HOLD_MS - 1);
  }
  assert.deepEqual(
    world.sent.map(({ commit }) => commit),
    [10, 11, 12],
  );
  world.time.advance(1);
  assert.deepEqual(world.commits(), [13]);
  world.time.advance(100);
  assert.deepEqual(world.commits(), [13]);
});

test('a later commit is held again after the delay has passed once', () => {
  const world = leader();
  write(world, 11);
  world.time.advance(HOLD_MS);
  world.append(11, 11);
  write(world, 12);
  assert.deepEqual(world.commits(), [11, 11]);
  world.time.advance(HOLD_MS);
  assert.deepEqual(world.commits(), [11, 11, 12]);
});

for (const [name, before] of Object.entries({
  'a follower with watchers': ({ notices }) => notices.observe(acknowledgement(true)),
  'a Go etcd follower': ({ notices }) =>
    notices.observe({ ...message(MessageType.appResp, 1n), from: FOLLOWER }),
  'the follower that forwarded the entry': ({ notices }) => notices.onForwarded(FOLLOWER, 11),
  'an isolated write': ({ time }) => time.advance(HOLD_MS),
})) {
  test(`the commit is not held for ${name}`, () => {
    const world = leader();
    before(world);
    write(world, 11);
    assert.deepEqual(world.commits(), [11]);
  });
}

for (const [name, [commit, entries]] of Object.entries({
  'a lease': [10, [entryOf(RequestKind.leaseGrant)]],
  'a permission': [10, [entryOf(RequestKind.authRoleGrantPermission)]],
  'a membership change': [10, [{ ...entryOf(), type: EntryType.confChange }]],
  'the first entry of a term': [10, [{}]],
  'a batch': [10, [entryOf(), entryOf()]],
  'an entry after an uncommitted one': [9, [entryOf()]],
})) {
  test(`the commit is not held for ${name}`, () => {
    const world = leader();
    world.append(10, commit, entries);
    world.append(10 + entries.length, 11);
    assert.deepEqual(world.commits(), [11]);
  });
}

for (const [name, after] of Object.entries({
  'an unmarked acknowledgement': ({ notices }) => notices.observe(acknowledgement(true)),
  'a stop': ({ notices }) => notices.flush(),
})) {
  test(`${name} releases a held commit at once`, () => {
    const world = leader();
    write(world, 11);
    world.notices.observe(acknowledgement(false));
    world.notices.observe({ ...message(MessageType.heartbeatResp, 1n), from: FOLLOWER });
    assert.deepEqual(world.commits(), []);
    after(world);
    assert.deepEqual(world.commits(), [11]);
    world.time.advance(100);
    assert.deepEqual(world.commits(), [11]);
  });
}

test('a follower that has not acknowledged anything may have watchers', () => {
  const world = open();
  const append = (index, commit, entries = []) =>
    world.notices.send([{ ...message(MessageType.app, FOLLOWER), index, commit, entries }]);
  world.notices.observe(acknowledgement(false));
  world.notices.onForwarded(FOLLOWER, 1);
  append(10, 10);
  write({ append }, 11);
  assert.equal(world.sent.length, 3);
});

test('a repeated commit is a probe, and is not held', () => {
  const world = leader();
  write(world, 11);
  world.append(11, 11);
  assert.deepEqual(world.commits(), [11]);
});

/** `acknowledge` returns whether the acknowledgement is marked. */
function follower() {
  const world = open();
  const acknowledge = (fields = {}) => {
    world.notices.send([{ ...message(MessageType.appResp, 1n), index: 7, ...fields }]);
    return world.sent.pop().context !== undefined;
  };
  return { ...world, acknowledge };
}

test('a follower is idle a second after its last reader', () => {
  const { time, notices, acknowledge } = follower();
  notices.onReader();
  assert.equal(acknowledge(), false);
  time.advance(IDLE_AFTER_US / 1000 - 1);
  assert.equal(acknowledge(), false);
  time.advance(1);
  assert.equal(acknowledge(), true);
});

test('the first reader repeats the last acknowledgement without its mark', () => {
  const { notices, sent, acknowledge } = follower();
  assert.equal(acknowledge(), true);
  notices.onReader();
  notices.onReader();
  assert.deepEqual(sent, [{ ...message(MessageType.appResp, 1n), index: 7, context: undefined }]);
});

test('a rejection, or an acknowledgement of another term, is not repeated', () => {
  for (const fields of [{ reject: true }, { term: 1 }]) {
    const { notices, sent, acknowledge } = follower();
    acknowledge();
    acknowledge(fields);
    notices.onReader();
    assert.deepEqual(sent, []);
  }
});

test('other messages pass unchanged, and neither drop nor prolong a held commit', () => {
  const world = leader();
  const { notices, sent, time } = world;
  write(world, 11);
  sent.length = 0;
  time.advance(HOLD_MS - 1);
  const heartbeat = { ...message(MessageType.heartbeat, FOLLOWER), commit: 10 };
  notices.send([{ ...heartbeat }]);
  assert.deepEqual(sent.splice(0), [heartbeat]);
  time.advance(1);
  assert.deepEqual(world.commits(), [11]);
});
