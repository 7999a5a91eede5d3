// Which peers the restored member 1 blocks, when it may start and serve, and when it stops.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  diskError,
  goPeer,
  membershipOf,
  originOf,
  PATHS,
  restoredPeer,
  ScriptedPeers,
} from '../../../test/doubles/scripted-peers.js';
import { PEER_REMOTES_MAX } from '../../base/limits.js';
import { RestoreCheck } from './restore-check.js';

const ORIGIN = `${PATHS.memberDir}/origin`;
const VERDICT = `${PATHS.memberDir}/start-refused`;
const REFUSED = /restored from other data than its peers have/;
const peerWith = (fields, delayMs = 1) =>
  restoredPeer('1r', originOf({}, { nonce: 'theirs', ...fields }), { delayMs });
const [equal, other] = [
  (delayMs) => peerWith({}, delayMs),
  (delayMs) => peerWith({ digest: 'e' }, delayMs),
];
/** Go etcd, which is ahead of the restore. The running member 1 has the hash 77 at revision 12. */
const ahead = (hash) => goPeer('1r 2 3', { revision: 12, hash });

class Restored extends ScriptedPeers {
  lead = 0n;
  changes = 0;
  refusals = [];

  /** By default all peers are blocked. */
  constructor(members, peers = {}, states = {}) {
    super(peers);
    this.disk.makeDirectory(PATHS.memberDir);
    this.membership = membershipOf(members.replace(/\d+/g, '$&r'));
    const blocked = this.membership
      .members()
      .slice(1)
      .map(({ id }) => [id, 'blocked']);
    this.origin = originOf({ ...Object.fromEntries(blocked), ...states });
    this.check = new RestoreCheck(this.ports, this.origin, this.membership);
    this.check.begin((refusal) => this.done(refusal ?? `start at ${this.nowMs}`));
  }

  attach() {
    const hashKv = (_revision, done) => done({ hash: 77, compactRevision: 4 });
    this.check.attach({
      state: () => ({
        membership: this.membership,
        store: { currentRevision: 12, keysCount: 1, hashKv },
      }),
      read: (done) => this.time.after(1, done),
      lead: () => this.lead,
      onChanged: () => this.changes++,
      onRefused: (error) => this.refusals.push(error.message),
    });
    return this;
  }

  after(ms) {
    this.time.advance(ms);
    return this;
  }

  blocked() {
    return this.membership.members().flatMap(({ id }) => (this.check.blocks(id) ? Number(id) : []));
  }

  stored() {
    return JSON.parse(this.read(ORIGIN) ?? '{}').peers;
  }
}

test('boot ends when a majority of the voters is equal or cannot be, or after an election timeout', () => {
  for (const [members, peers, states, expected, blocked] of [
    ['1 2 3', { 2: equal(5) }, {}, 'start at 6', [3]],
    ['1 2 3', { 2: other(1), 3: equal(5) }, {}, 'start at 6', [2]],
    ['1 2 3', { 2: other(1) }, {}, 'start at 1000', [2, 3]],
    ['1 2 3', { 2: other(1), 3: other(5) }, {}, /have\. n2: .*; n3: .*move \/data /, [2, 3]],
    ['1 2 3', {}, { 3: 'accepted' }, 'start at 0', [2]],
    ['1 2', { 2: other(1) }, {}, REFUSED, [2]],
    ['1 2', {}, {}, 'start at 1000', [2]],
    ['1 2 3 4', { 2: equal(1), 3: equal(5) }, {}, 'start at 7', [4]],
    ['1 2 3 4', { 2: other(1), 3: other(5) }, {}, REFUSED, [2, 3, 4]],
    ['1 2 3 4 5', { 2: other(1), 3: other(1), 4: equal(1), 5: equal(5) }, {}, 'start at 8', [2, 3]],
    ['1 2 3 4l', { 4: equal(1) }, {}, 'start at 1000', [2, 3]],
    ['1 2 3 4l', { 2: other(1), 4: other(1) }, {}, 'start at 1000', [2, 3, 4]],
    ['1 2 3', { 2: ahead(77) }, {}, 'start at 1000', [3]],
  ]) {
    const world = new Restored(members, peers, states).after(1100);
    const row = `${members}: ${expected}`;
    assertOutcome(world.results.join(), expected, row);
    assert.deepEqual([world.blocked(), world.disk.list(PATHS.memberDir)], [blocked, []], row);
  }
});

test('the origin is written when the member runs, and after each change', () => {
  const world = new Restored('1 2 3').attach();
  assert.deepEqual(world.stored(), { 2: 'blocked', 3: 'blocked' });
  Object.assign(world.peers, { 2: equal(), 3: other() });
  world.after(2000);
  assert.deepEqual([world.stored(), world.changes], [{ 2: 'theirs', 3: 'blocked' }, 1]);
  assert.match(world.check.differenceOf(3n), /other keys/);
  world.peers[3] = equal();
  world.after(500).assertIdle();
  assert.deepEqual([world.stored(), world.blocked()], [{ 2: 'theirs', 3: 'theirs' }, []]);
  assert.equal(world.check.differenceOf(3n), undefined);

  const restarted = () => new Restored('1 2 3', { 3: equal() }, { 2: 'accepted' });
  assert.equal(restarted().attach().stored(), undefined);
  assert.deepEqual(restarted().after(5).attach().stored(), { 2: 'accepted', 3: 'theirs' });
});

test('a disk error while writing the origin is logged, and a bug is thrown', () => {
  const world = new Restored('1 2');
  world.disk.open = () => assert.fail(diskError());
  assert.match(world.attach().lines.join(), /failed to record/);
  world.disk.open = () => assert.fail(new TypeError('bug'));
  assert.throws(() => world.attach(), TypeError);
});

test('a running member in the minority stops, for good if it followed a provisional peer', () => {
  for (const [peers, states, hasVerdict] of [
    [{ 2: other(5), 3: other(5) }, { 4: 'accepted' }, false],
    [{ 2: ahead(1), 3: other(5) }, { 2: 'provisional' }, true],
  ]) {
    const world = new Restored('1 2 3 4', peers, states).after(0).attach().after(10);
    assert.match(world.refusals[0], REFUSED);
    assert.equal(world.read(VERDICT) !== undefined, hasVerdict);
  }
});

test('with a provisional peer, clients wait for an equal majority', () => {
  for (const [peers, states, confirmed, blocked] of [
    [{}, { 2: 'accepted' }, 'at once', [3]],
    [{}, {}, 'at once', [2, 3]],
    [{}, { 2: 'provisional', 3: 'accepted' }, 'at once', []],
    [{}, { 2: 'provisional' }, 'never', [3]],
    [{ 2: ahead(77) }, { 2: 'provisional' }, 'later', []],
    [{ 2: ahead(1) }, { 2: 'provisional' }, 'never', [3]],
    [{ 2: ahead(1), 3: equal(20) }, { 2: 'provisional' }, 'later', [2]],
  ]) {
    const world = new Restored('1 2 3', peers, states).after(0).attach();
    const times = [];
    world.check.whenConfirmed(() => times.push(world.nowMs ? 'later' : 'at once'));
    world.after(2000);
    assert.deepEqual(
      [times.join() || 'never', world.blocked()],
      [confirmed, blocked],
      JSON.stringify(states),
    );
  }
});

test('a sender that is no member is blocked before the first leader, and under another leader', () => {
  for (const [name, expected, { states = {}, hadLeader, lead = 0n, removed }] of [
    ['first start', true, {}],
    ['between leaders', false, { hadLeader: true }],
    ['another leader', true, { hadLeader: true, lead: 2n }],
    ['it is the leader', false, { hadLeader: true, lead: 9n }],
    ['restart', false, { states: { 2: 'accepted' } }],
    ['blocked earlier', true, { states: { 2: 'accepted', 9: 'blocked' } }],
    ['accepted earlier', false, { states: { 9: 'accepted' }, lead: 2n }],
    ['the membership has changed', false, { lead: 2n, removed: [3n] }],
  ]) {
    const world = new Restored('1 2 3', {}, states).attach();
    if (hadLeader) world.check.onLeader();
    if (removed) world.membership = membershipOf('1 2', removed);
    world.lead = lead;
    assert.equal(world.check.blocks(9n), expected, name);
  }
});

test('such a sender is examined once, and accepted if the log adds it', () => {
  for (const [members, state] of [
    ['1 2 9u', 'accepted'],
    ['1 2', 'blocked'],
  ]) {
    const world = new Restored('1 2', {}, { 2: 'accepted' }).attach();
    world.lead = 2n;
    assert.deepEqual([world.check.blocks(9n), world.check.blocks(9n)], [true, true]);
    world.after(25).membership = membershipOf(members);
    assert.equal(world.after(10).check.blocks(9n), state === 'blocked');
    world.assertIdle();
    assert.deepEqual([world.stored()[9], world.asked], [state, ['2 /members/origin']]);
  }
});

test('the examinations of unknown senders are bounded, and repeat only with a new message', () => {
  const world = new Restored('1 2', {}, { 2: 'accepted', 9: 'blocked' });
  for (const round of [1, 2]) {
    world.check.blocks(9n);
    assert.equal(world.after(1000).asked.length, round);
  }
  world.attach().lead = 2n;
  for (let id = 100n; id < 200n; id++) assert.ok(world.check.blocks(id));
  assert.equal(world.after(1000).asked.length, 2 + PEER_REMOTES_MAX);
});

test('the pauses double up to a limit, and a slow peer that differs gets more rest', () => {
  for (const [response, expected] of [
    [undefined, [0, 26, 77, 178, 379, 780, 1181]],
    [{ status: 500, delayMs: 200 }, [0, 225, 475, 775, 1175]],
    [other(200)['/members/origin'], [0, 1000, 2000]],
  ]) {
    const times = [];
    const respond = () => {
      times.push(world.nowMs);
      return response;
    };
    const world = new Restored('1 2 3', { 2: { '/members/origin': respond } });
    world.after(expected.at(-1));
    assert.deepEqual(times, expected);
  }
  for (const [delayMs, blocked] of [
    [3500, []],
    [3501, [2]],
  ])
    assert.deepEqual(new Restored('1 2', { 2: equal(delayMs) }).after(9000).blocked(), blocked);
});

test('a difference is logged at once, an absent peer only when it lasts, and each reason once', () => {
  const world = new Restored('1 2 3', { 2: other() });
  const counts = () =>
    [/not restored/, /waiting/].map((text) => world.lines.filter((line) => text.test(line)).length);
  assert.deepEqual(counts(world.after(780)), [1, 0]);
  assert.deepEqual(counts(world.after(1)), [1, 1]);
  assert.deepEqual(counts(world.after(2000)), [1, 1]);
  assert.equal(world.check.differenceOf(3n), undefined);
});

test('a peer that differed and is now unreachable no longer counts against this member', () => {
  const world = new Restored('1 2 3', { 2: other() }).after(10);
  world.peers[2] = undefined;
  world.after(30).peers[3] = other();
  assert.deepEqual(world.after(1000).results, ['start at 1000']);
});

test('a stopped check leaves no timer or request behind', () => {
  for (const delayMs of [undefined, 0, 10]) {
    const world = new Restored('1 2 3');
    const cancel = () => {
      world.check.stop();
      world.check.blocks(9n);
    };
    world.assertCancels({ cancel }, delayMs);
  }
  const decided = new Restored('1 2', { 2: equal() });
  assert.equal(decided.result(), 'start at 1');
});

test('a sender that the log does not know stays blocked, also without an equal majority', () => {
  const world = new Restored('1 2 3').attach();
  world.check.blocks(9n);
  world.after(30).check.onLeader();
  assert.deepEqual([world.check.blocks(9n), world.stored()[9]], [true, 'blocked']);
});
