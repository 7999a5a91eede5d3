// What --join and --join-replace do to the membership of a cluster, and when they wait or refuse.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertOutcome,
  CLUSTER_ID,
  membersOf,
  ScriptedPeers,
  urlOf,
  versions,
} from '../../../test/doubles/scripted-peers.js';
import { Errors } from '../../base/errors.js';
import { selfJoin } from './self-join.js';

const START_MS = 5000;
const UP = { '/version': versions() };
const REPLACE = { replaces: true };
const REPLICA = { readReplica: {} };
const changed = (text, fields) =>
  membersOf(text).map((one, i) => (i ? one : { ...one, ...fields }));

/**
 * `fails[call]` lists the errors of the next calls, or is the error of all. A new learner has the ID 9.
 * The events are the changes, then the result.
 */
function start(members, settings = {}) {
  const { replaces = false, timeoutMs = 2000, fails = {}, startedAs, isFinal, ...rest } = settings;
  const { peers = { 2: UP, 3: UP }, database, reportedLimit, isCommand, ...options } = rest;
  const world = new ScriptedPeers(peers, options);
  const cluster = {
    members: typeof members === 'string' ? membersOf(members) : members,
    events: [],
    timeouts: [],
    closes: 0,
  };
  const serve = (name, call, effect) => {
    const error = Array.isArray(fails[name]) ? fails[name].shift() : fails[name];
    cluster.timeouts.push(call.timeoutMs);
    world.time.after(1, () => (error ? call.failed(error, isFinal) : call.succeeded(effect())));
  };
  const change = (event, next) => {
    cluster.events.push(event);
    cluster.members = next;
  };
  const membershipCalls = {
    list: (isLinearizable, call) =>
      serve(isLinearizable ? 'list' : 'staleList', call, () => ({
        clusterId: CLUSTER_ID,
        members: cluster.members,
      })),
    addLearner: (peerUrls, call) =>
      serve('add', call, () =>
        change('add', [...cluster.members, ...changed('9ul', { peerUrls })]),
      ),
    remove: (id, call) =>
      serve('remove', call, () =>
        change(
          `remove ${id}`,
          cluster.members.filter((one) => one.id !== id),
        ),
      ),
    databaseSize: database && ((call) => serve('size', call, () => database)),
    learnerLimit: (_, call) => serve('limit', call, () => reportedLimit),
    close: () => cluster.closes++,
  };
  // Only a repair keeps its calls in the ports. --join has them from the client API.
  const ports = { ...world.ports, startedAs, membershipCalls, isCommand };
  world.time.advance(START_MS);
  const pending = selfJoin(ports, { endpoints: ['e'], replaces, timeoutMs }, world.done);
  if (!settings.isRepair && !isCommand) ports.membershipCalls = undefined;
  return { world, cluster, pending };
}

function assertJoins(rows) {
  for (const [name, members, settings, expected] of rows) {
    const { world, cluster } = start(members, settings);
    const result = world.result();
    if (typeof result !== 'string') {
      const { localId } = result;
      assert.deepEqual(result, {
        clusterId: CLUSTER_ID,
        members: cluster.members,
        localId,
        isJoining: true,
      });
    }
    const last = result.localId
      ? `start ${result.localId}`
      : result.replace('cannot join the cluster', 'refuse');
    assertOutcome([...cluster.events, last].join(', '), expected, name);
    assert.equal(cluster.closes, 1, name);
  }
}

test('a member adds itself, or adopts an unstarted member with its URLs', () => {
  const CONFLICT = /^refuse: member \d .* has this name or peer URL/;
  assertJoins([
    ['new', '2 3', {}, 'add, start 9'],
    ['added by the operator', '1u 2 3', {}, 'start 1'],
    ['added by an earlier attempt', '1ul 2 3', {}, 'start 1'],
    ['another member is unstarted', '4u 2 3', {}, 'add, start 9'],
    ['it has a name', '1r 2 3', {}, CONFLICT],
    ['it has client URLs', changed('1 2 3', { name: '' }), {}, CONFLICT],
    ['same name', changed('4 2 3', { name: 'n1' }), {}, CONFLICT],
    ['one URL in common', changed('4u 2 3', { peerUrls: [urlOf(4), urlOf(1)] }), {}, CONFLICT],
    ['interrupted first start', '2 4l 3', { startedAs: 4n }, 'start 4'],
    [
      'log of a removed member',
      '1u 2 3',
      { startedAs: 4n, ...REPLACE },
      /^refuse: \/data belongs to member 4/,
    ],
    ['replica as a learner', '1ul 2 3', REPLICA, 'start 1'],
    ['replica as a voter', '1u 2 3', REPLICA, /^refuse: .*member 1 is a voter/],
  ]);
});

test('--join-replace removes one member that is down, and only if its successor can be added', () => {
  const namesake = changed('4', { name: 'n1' });
  const all = { 2: UP, 3: UP, 4: UP };
  assertJoins([
    ['lost disk', '1 2 3', REPLACE, 'remove 1, add, start 9'],
    ['unstarted, but it may have voted', '1u 2 3', REPLACE, 'remove 1, add, start 9'],
    ['nothing to replace', '2 3', REPLACE, 'add, start 9'],
    ['by name', [...membersOf('2 3'), ...namesake], REPLACE, 'remove 4, add, start 9'],
    ['the only learner', '1l 2 3', REPLACE, 'remove 1, add, start 9'],
    ['two candidates', [...membersOf('1 2 3'), ...namesake], REPLACE, /^refuse: .*several members/],
    [
      'a repair ignores names',
      [...membersOf('1 2 3'), ...namesake],
      { ...REPLACE, isRepair: true, peers: all },
      'remove 1, add, start 9',
    ],
    [
      'it runs',
      [...membersOf('2 3'), ...namesake],
      { ...REPLACE, peers: all },
      /^refuse: .*still running/,
    ],
    ['no quorum without it', '1 2 4', REPLACE, /^refuse: .*only 1 of 3/],
    ['no place for a learner', '1 2 3 4l', REPLACE, /^refuse: .*max-learners=1 is reached/],
    ['replica for a voter', '1 2 3', { ...REPLACE, ...REPLICA }, /^refuse: .*it is a voter/],
    ['replica for a learner', '1l 2 3', { ...REPLACE, ...REPLICA }, 'remove 1, add, start 9'],
    [
      'removal fails once',
      '1 2 3',
      { ...REPLACE, fails: { remove: ['busy'] } },
      'remove 1, add, start 9',
    ],
  ]);
});

test('learner limits and versions are checked before any change', () => {
  const newer = { 2: { '/version': versions('3.8.0') } };
  const full = Errors.tooManyLearners.message;
  assertJoins([
    ['below the limit', '2 3 4l', { learnersMax: 2 }, 'add, start 9'],
    [
      'at the limit',
      '2 3 4l',
      {},
      /^refuse: --join-timeout has passed: --max-learners=1 is reached/,
    ],
    ['over the limit', '2 1ul 4l', {}, /^refuse: it has 2 learners/],
    ['lower limit in the cluster', '2 3', { fails: { add: [full] } }, /^refuse: it accepts fewer/],
    ['another error', '2 3', { fails: { add: ['busy'] } }, 'add, start 9'],
    ['newer cluster', '2 3', { peers: newer }, /^refuse: .*its version is 3.8.0/],
    ['newer cluster, already added', '1u 2 3', { peers: newer }, /^refuse: .*its version is 3.8.0/],
    ['only a learner responds', '3l 4', { learnersMax: 2 }, /^refuse: .*cannot connect/],
    ['only its own URL responds', '1u 4', { peers: { 1: UP } }, /^refuse: .*cannot connect/],
  ]);
});

test("the cluster's database and learner limit are checked before any change", () => {
  const database = { sizeBytes: 100, quotaBytes: 200, hasSpaceAlarm: false };
  const small = { database, quotaBackendBytes: 100 };
  const limit = { ...REPLACE, learnersMax: 3 };
  assertJoins([
    ['small quota', '1 2 3', { ...small, ...REPLACE }, /^refuse: its database has/],
    ['small quota, already added', '1ul 2 3', small, /^refuse: its database has/],
    ['no quota', '2 3', { database, quotaBackendBytes: -1 }, 'add, start 9'],
    ['unknown size', '2 3', { database, fails: { size: 'down' } }, /^refuse: .*database: down/],
    ['lower limit', '1 2 3 4l', { ...limit, reportedLimit: 1 }, /^refuse: it accepts fewer/],
    ['lower limit with a place', '2 3 4l', { ...limit, reportedLimit: 2 }, 'add, start 9'],
    ['higher limit', '2 3 4l', { reportedLimit: 2 }, /^refuse: .*=1 is reached.*members\. /],
    ['the first learner asks nobody', '2 3', { fails: { limit: 'down' } }, 'add, start 9'],
  ]);
  for (const [quotaBackendBytes, warnings] of [
    [199, 1],
    [200, 0],
  ]) {
    const { world } = start('1 2 3', { database, quotaBackendBytes, ...REPLACE });
    world.result();
    assert.equal(world.lines.filter((line) => /lower quota/.test(line)).length, warnings);
  }
});

test('member join takes the learner limit that the cluster reports', () => {
  const command = { ...REPLACE, isCommand: true };
  const full = { add: Errors.tooManyLearners.message };
  assertJoins([
    ['a place is free', '2 4ul 5ul', { ...command, reportedLimit: 3 }, 'add, start 9'],
    ['none is', '2 4ul 5ul', { ...command, reportedLimit: 2 }, /^refuse: --max-learners=2 is/],
    [
      'the flag does not override it',
      '2 4ul',
      { ...command, reportedLimit: 1, learnersMax: 4 },
      /^refuse: --max-learners=1 is reached/,
    ],
    [
      'a member that reports none has a lower one',
      '2 4ul',
      { ...command, reportedLimit: 3, fails: full },
      /^refuse: it accepts fewer learners than --max-learners=3/,
    ],
    ['no report', '2 4ul', command, /^refuse: .*no member reports its limit; first start.*or pass/],
    ['no report of a started one', '2 4l', command, /^refuse: .*wait for a promotion/],
    ['no report, and the flag', '2 4ul', { ...command, learnersMax: 2 }, 'add, start 9'],
  ]);
});

test('member join matches a given name, and leaves the peer checks to the first start', () => {
  const command = { ...REPLACE, isCommand: true };
  const denied = { add: Errors.permissionDenied.message };
  assertJoins([
    ['by name', changed('4 2 3', { name: 'n1' }), command, 'remove 4, add, start 9'],
    ['no name', '4u 2 3', { ...command, name: '' }, 'add, start 9'],
    ['no peer responds', '2 3', { ...command, peers: {} }, 'add, start 9'],
    ['beside a prepared join', '2 3 4lu', command, /^refuse: .*first start the unstarted one/],
    [
      'at the limit',
      '2 3 4l',
      { ...command, reportedLimit: 1 },
      /^refuse: .*raise it on all members.*"The learner limit"/,
    ],
    ['not root', '2 3', { ...command, fails: denied }, /^refuse: .*denied; it needs a user/],
  ]);
});

test('a list without a quorum only explains the failure', () => {
  const fails = { list: 'timeout' };
  const LOST = /^refuse: --join-timeout has passed: cannot list .*lost its quorum$/;
  assertJoins([
    ['new', '2 3', { fails, ...REPLACE }, LOST],
    ['conflict', '1 2 4', { fails }, LOST],
    ['replaceable', '1 2 3', { fails, ...REPLACE }, LOST],
    ['not replaceable', '1 2 4', { fails, ...REPLACE }, /^refuse: .*only 1 of 3/],
    [
      'unreachable',
      '2 3',
      { fails: { ...fails, staleList: 'down' } },
      /^refuse: --join-timeout .* at e: timeout$/,
    ],
    ['repair', '2 3', { fails, isRepair: true }, /^refuse: cannot list/],
    ['final error', '2 3', { fails: { list: ['never'] }, isFinal: true }, 'refuse: never'],
    [
      'no timeout',
      '2 3',
      { fails: { list: Array(30).fill('timeout') }, timeoutMs: 0 },
      'add, start 9',
    ],
    ...['authFailed', 'userEmpty', 'userNotFound', 'permissionDenied'].map((name) => [
      name,
      '2 3',
      { fails: { add: [Errors[name].message] } },
      /^refuse: .*root role/,
    ]),
  ]);
});

test('--join-timeout bounds the calls and the retries, and a reason is logged once', () => {
  for (const [timeoutMs, callMs] of [
    [1, 1000],
    [2, 1000],
    [3000, 3000],
    [8000, 7000],
  ]) {
    const { world, cluster } = start('2 3', { fails: { list: 'timeout' }, timeoutMs });
    world.result();
    assert.equal(cluster.timeouts[0], callMs);
    const tookMs = world.nowMs - START_MS;
    assert.ok(tookMs >= timeoutMs && tookMs < timeoutMs + 503, `${tookMs}`);
    assert.ok(cluster.timeouts.length <= 2 * (timeoutMs / 250 + 2));
    assert.equal(world.lines.length, timeoutMs > 2 ? 1 : 0);
  }
});

test('after its own addition the member starts without another version check', () => {
  const { world } = start('2');
  world.result();
  assert.deepEqual(world.asked, ['2 /version', '2 /downgrade/enabled']);
});

test('a cancelled join changes nothing more', () => {
  for (const [delayMs, fails] of [
    [0, {}],
    [1, {}],
    [2, {}],
    [0, { list: 'timeout' }],
    [5, { list: 'timeout' }],
  ]) {
    const { world, cluster, pending } = start('1 2 3', { ...REPLACE, fails });
    world.time.advance(delayMs);
    const calls = cluster.timeouts.length;
    pending.cancel();
    world.assertCancels(pending, 1);
    assert.deepEqual([cluster.timeouts.length, cluster.closes], [calls, 1]);
  }
});

test('an invalid endpoint is refused', () => {
  const world = new ScriptedPeers();
  selfJoin(world.ports, { endpoints: ['ftp://x:y'] }, world.done);
  assert.match(world.result(), /^cannot join the cluster: invalid endpoint/);
});
