// When --force-new-cluster takes effect, is ignored or is refused.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  CLUSTER_ID,
  diskError,
  membersOf,
  PATHS,
  goPeer,
  reportingPeer,
  ScriptedPeers,
  standingOf,
  urlOf,
} from '../../../test/doubles/scripted-peers.js';
import { LOADING } from '../origin/peer-report.js';
import { examineForce, mayLackWrites, recordForceFlag } from './force-guard.js';

const MARKER = '/data/member/forced';
const MOVED = { advertisePeerUrls: [urlOf(9)] };

const quorum = (
  members = '1 2 3',
  { delayMs = 1, clusterId = CLUSTER_ID, history = 'origin:0 2@5 3@20' } = {},
) => ({
  ...reportingPeer(members, standingOf(history), clusterId),
  '/downgrade/enabled': { body: 'false', delayMs },
});
const NO_QUORUM = { ...quorum(), '/downgrade/enabled': { status: 500 } };
const startingFor = (requests, delayMs = 0, body = '') => ({
  ...quorum(),
  '/downgrade/enabled': () => (requests-- > 0 ? { status: 503, delayMs, body } : { body: 'false' }),
});

function recovered(clusterId, predecessors = undefined) {
  const peer = quorum('5', { clusterId: 7n });
  peer['/members'].source = JSON.stringify({ clusterId, startRevision: 10 });
  peer['/members'].predecessors = predecessors;
  return peer;
}

function start({ members = '2 1 3', committed = members, ...situation }) {
  const { peers = {}, options = {}, isMarked = false, announce } = situation;
  const world = new ScriptedPeers(peers, options);
  world.disk.makeDirectory(PATHS.memberDir);
  if (isMarked) world.write(MARKER, '');
  const replay = { clusterId: CLUSTER_ID, nodeId: 1n, lastTerm: 2, lastIndex: 9 };
  const { history } = standingOf('origin:0 2@5 2@9');
  const forced = {
    paths: PATHS,
    replay,
    history,
    revision: 204,
    members: membersOf(members),
    committedMembers: membersOf(committed),
  };
  let warning: string;
  world.ports.log = {
    ...world.ports.log,
    warn: (_, { reason }) => {
      warning = reason;
    },
  };
  const done = (result) => {
    if (typeof result === 'string') world.done({ kind: 'refuse', reason: result });
    else world.done({ kind: result ? 'force' : 'ignore', reason: warning });
  };
  return {
    world,
    pending: examineForce({ ...world.ports, announce: announce ?? world.announce }, forced, done),
  };
}

function assertDecisions(rows) {
  for (const [name, situation, expected] of rows) {
    const { kind, reason = '' } = start(situation).world.result();
    assertOutcome(`${kind} ${reason}`.trim(), expected, name);
  }
}

test('the marker and the address decide before any peer does', () => {
  const peers = { 2: quorum() };
  assertDecisions([
    ['single member', { members: '1' }, 'force'],
    ['single member, marked', { members: '1', isMarked: true }, 'force'],
    ['single member, marked and moved', { members: '1', isMarked: true, options: MOVED }, 'force'],
    ['marked', { isMarked: true }, /^ignore .*earlier start.*delete \/data\/member\/forced/],
    ['marked, one learner', { members: '1 2l', isMarked: true }, /^ignore .*earlier start/],
    ['marked copy', { isMarked: true, options: MOVED }, /^refuse .*earlier start/],
    ['marked, not a member', { members: '2 3', isMarked: true }, /^refuse .*earlier start/],
    ['copy of a removed member', { options: MOVED, peers: { 2: quorum('2 3') } }, 'force'],
    ['copy of a running cluster', { options: MOVED, peers }, 'force'],
  ]);
});

test('with at most two voters, --restore-check=false lets the flag act at every start', () => {
  const IGNORED = /^ignore .*earlier start/;
  const unchecked = { members: '1 2', isMarked: true, options: { checksRestore: false } };
  assertDecisions(
    [
      ['by default', { options: {} }, IGNORED],
      ['the peer is down', {}, 'force'],
      ['the peer runs', { peers: { 2: quorum('1 2') }, isMarked: false }, 'force'],
      ['one voter and a learner', { members: '1 2l' }, 'force'],
      ['two voters and a learner', { members: '3l 1 2' }, 'force'],
      ['three voters', { members: '1 2 3' }, IGNORED],
      ['a third voter may not be removed yet', { committed: '1 2 3' }, IGNORED],
      ['a third voter may be added', { members: '1 2 3', committed: '1 2' }, IGNORED],
    ].map(([name, row, expected]) => [name, { ...unchecked, ...row }, expected]),
  );
  const { world, pending } = start(unchecked);
  world.assertCancels(pending);
});

test('a member may lack writes, unless it was forced alone before or a cluster manager has two', () => {
  for (const [members, committed, expected] of [
    ['1 2l 3l', '1 2l 3l', [true, false, false]],
    ['1 2', '1 2l', [true, true, false]],
    ['1 2 3', '1 2', [true, true, true]],
    ['1 2', '1 2 3', [true, true, true]],
    ['1l 2', '1l 2', [true, true, true]],
  ]) {
    const forced = { members: membersOf(members), committedMembers: membersOf(committed) };
    const lacks = ([checksRestore, wasForced]) =>
      mayLackWrites({ ...forced, replay: { nodeId: 1n } }, { checksRestore, wasForced });
    const starts = [
      [true, false],
      [true, true],
      [false, false],
    ];
    assert.deepEqual(starts.map(lacks), expected, members);
  }
});

test('only a peer of this cluster that serves a linearizable read prevents the force', () => {
  const IGNORED = /^ignore .*have a quorum/;
  assertDecisions(
    [
      ['all are down', {}, 'force'],
      ['no quorum', { 2: NO_QUORUM, 3: NO_QUORUM }, 'force'],
      ['the first has a quorum', { 2: quorum() }, IGNORED],
      ['the last has a quorum', { 2: NO_QUORUM, 3: quorum() }, IGNORED],
      ['both have a quorum', { 2: quorum(), 3: quorum() }, IGNORED],
      ['the other one hangs', { 2: quorum('1 2 3', { delayMs: 9000 }), 3: quorum() }, IGNORED],
      ['after three elections', { 3: quorum('1 2 3', { delayMs: 3000 }) }, IGNORED],
      ['one is starting', { 3: startingFor(30) }, IGNORED],
      ['it starts for too long', { 3: startingFor(31) }, 'force'],
      ['it loads its data for long', { 3: startingFor(300, 0, LOADING) }, IGNORED],
      ['a proxy responds slowly', { 3: startingFor(3, 1000) }, 'force'],
      ['too late', { 3: quorum('1 2 3', { delayMs: 3001 }) }, 'force'],
      ['only its own address responds', { 1: quorum() }, 'force'],
      ['another cluster', { 2: quorum('1 2 3', { clusterId: 7n }) }, 'force'],
      ['a recovery of this one', { 2: recovered('c1') }, /^refuse .*has a quorum/],
      ['a recovery of another', { 2: recovered('c2') }, 'force'],
      ['a recovery of its recovery', { 2: recovered('c2', '3,1,2') }, /^refuse .*has a quorum/],
      ['a recovery of other members', { 2: recovered('c2', '11,2') }, 'force'],
      ['no member list', { 2: { ...quorum(), '/members': undefined } }, 'force'],
      [
        'came back empty',
        { 2: quorum('1 2 3', { history: 'origin:0 2@5#1 2@30#1' }) },
        /^refuse .*revision 204 \(entry 9 of term 2\), and the other side revision 10; .*omits its WAL.*older: stop its members until they have joined this one\. /,
      ],
      [
        'an earlier disk image',
        { 2: quorum('1 2 3', { history: 'origin:0 2@5 2@8' }) },
        /^refuse .*older: stop its members/,
      ],
      [
        'Go etcd',
        { 2: { ...quorum(), ...goPeer('1 2 3') } },
        /^refuse .*Check that cluster's data\. To keep it, remove the flag\. /,
      ],
      [
        'Go etcd responds first',
        { 2: { ...quorum(), ...goPeer('1 2 3') }, 3: quorum('1 2 3', { delayMs: 50 }) },
        IGNORED,
      ],
      [
        'continued without it',
        { 2: quorum('2 10u') },
        /^refuse .*split.* \(n2, a\) has a quorum.*until you delete \S+refused/,
      ],
    ].map(([name, peers, expected]) => [name, { peers }, expected]),
  );
});

test('the flag is ignored only by the process that responds at the stored peer URL', () => {
  for (const [responder, isMarked, expected] of [
    ['itself', false, /^ignore/],
    ['itself', true, /^ignore/],
    ['the original', false, 'force'],
    ['the original', true, /^refuse .*earlier start.*is a copy: delete \S+forced/],
    ['another cluster', false, /^refuse .*not reachable at/],
    ['a proxy', false, /^refuse .*not reachable at/],
    ['nobody', true, /^refuse .*not reachable at/],
  ]) {
    const own = {
      'the original': quorum(),
      'another cluster': quorum('1 2 3', { clusterId: 7n }),
      'a proxy': { '/members': { status: 503, body: 'no backend' } },
    }[responder] ?? { '/members': undefined };
    const announce = (body) => {
      if (responder === 'itself') own['/members'] = { status: 503, body };
    };
    const { world } = start({ peers: { 1: own, 2: quorum() }, isMarked, announce });
    const { kind, reason = '' } = world.result();
    assertOutcome(`${kind} ${reason}`.trim(), expected, [responder, isMarked]);
  }
});

test('a cancelled decision leaves no request behind', () => {
  for (const delayMs of [0, 1]) {
    const { world, pending } = start({ peers: { 2: quorum(), 3: quorum() } });
    world.assertCancels(pending, delayMs);
  }
});

test('the marker exists exactly if the last start had the flag', () => {
  for (const [before, isSet, after] of [
    [undefined, false, undefined],
    [undefined, true, /delete this file/],
    ['kept', true, 'kept'],
    ['kept', false, undefined],
  ]) {
    const world = new ScriptedPeers();
    world.disk.makeDirectory(PATHS.memberDir);
    if (before) world.write(MARKER, before);
    recordForceFlag(world.disk, world.ports.log, PATHS, isSet);
    assertOutcome(world.read(MARKER), after, [before, isSet]);
    assert.deepEqual(world.lines, []);
  }
});

test('a disk error while recording is logged, and a bug is thrown', () => {
  const { ports, lines } = new ScriptedPeers();
  const record = (error) =>
    recordForceFlag({ stat: () => assert.fail(error) }, ports.log, PATHS, true);
  record(diskError());
  assert.match(lines.join(), /failed to record/);
  assert.throws(() => record(new TypeError('bug')), TypeError);
});

test('an empty marker is left if its text cannot be written', () => {
  const world = new ScriptedPeers();
  world.disk.makeDirectory(PATHS.memberDir);
  const open = world.disk.open.bind(world.disk);
  world.disk.open = (...args) =>
    Object.assign(open(...args), { writeNow: () => assert.fail(diskError()) });
  recordForceFlag(world.disk, world.ports.log, PATHS, true);
  assert.equal(world.read(MARKER), '');
});

test('with other peer URLs in its flags, a member that its quorum reaches is never forced', () => {
  for (const [isMarked, expected] of [
    [false, 'ignore'],
    [true, 'ignore'],
  ]) {
    const own = {};
    const announce = (body) => Object.assign(own, { '/members': { status: 503, body } });
    const { world } = start({ peers: { 1: own, 2: quorum() }, options: MOVED, isMarked, announce });
    assert.equal(world.result().kind, expected);
  }
});

test('a peer that is down is awaited for one election timeout', () => {
  const { world } = start({});
  assert.deepEqual([world.result().kind, Math.round(world.nowMs / 100)], ['force', 10]);
});

test('beside a forced member, the older log or the higher ID gives way', () => {
  const YIELDS =
    /^refuse .*is starting a cluster too.* 204 .*other side revision 7 .*remove the flag and run/;
  for (const [id, position, options, expected, isAwaited] of [
    [2, '3/5', {}, YIELDS, false],
    [2, '2/10', {}, YIELDS, false],
    [0, '2/9', {}, YIELDS, false],
    [2, '2/9', {}, 'force', true],
    [2, '2/8', {}, 'force', true],
    [2, '1/99', {}, 'force', true],
    [2, '3/5', MOVED, 'force', false],
  ]) {
    const announced = [];
    const rival = () =>
      world.nowMs < 9000
        ? { status: 503, body: announced[0].replace('2/9/204/1/c1', `${position}/7/${id}/c1`) }
        : undefined;
    const peers = { [id]: { '/downgrade/enabled': rival } };
    const announce = (text) => announced.push(text);
    const { world } = start({ members: `1 ${id}`, peers, options, announce });
    const { kind, reason = '' } = world.result();
    assertOutcome(`${kind} ${reason}`.trim(), expected, position);
    assert.equal(world.nowMs >= 9000, isAwaited, position);
  }
});
