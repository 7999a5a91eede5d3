// When a leader hands over because of its disk, and to which voter. An election timeout is ten ticks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext } from '../../../test/doubles/failover-context.js';
import { StorageDelays } from './storage-delays.js';
import { StorageStall } from './storage-stall.js';
import { chooseSuccessor } from './successor.js';

function fixture() {
  const { context, raft, recorded, calls } = failoverContext({ lead: 1n });
  const f = {
    raft,
    impaired: [],
    sinceUs: { 1: 0, 2: 5, 3: 6, 9: 1 },
    bytes: 4 * 2 ** 20,
    isFull: false,
  };
  const delays = new StorageDelays({
    ...context,
    isBackendFull: () => f.isFull,
    savedIndex: () => 0,
  });
  f.ports = {
    ...{ ...context, delays, backlogBytes: () => f.bytes },
    activeSinceUs: (id) => f.sinceUs[id],
    isHealthy: (id) => !f.impaired.includes(id),
    avoidsLeadership: () => false,
  };
  const stall = new StorageStall(f.ports);
  /** Appends an entry per tick. `lagsAt` gives how far the commit, the WAL and applying are behind it. */
  f.until = (lagsAt, ticksMax = 200, priorLag = 0) => {
    for (let tick = 1; tick <= ticksMax; tick++) {
      const last = ++raft.lastIndex;
      [raft.committedIndex, raft.stableIndex, raft.appliedIndex] = lagsAt(tick).map(
        (lag) => last - Math.min(priorLag + tick, lag),
      );
      for (const member of raft.members) member.match = last;
      delays.tick();
      stall.tick();
      const { action, 'transferee-member-id': to } = recorded.pop() ?? {};
      assert.equal(calls.pop(), to && `transfer to ${to}`);
      if (action !== undefined) return `${action} to ${to} at ${tick}`;
    }
    return undefined;
  };
  f.until(healthy, 1);
  return f;
}

const healthy = () => [0, 0, 0];
const hung = (tick) => [0, tick, 0];
const unapplied = (tick) => [0, 0, tick];

for (const [name, lagsAt, settings, expected] of [
  ['a hung WAL', hung, {}, 'wal-stalled to 2 at 11'],
  ['a hung WAL, and only impaired voters', hung, { impaired: [2n, 3n] }, 'wal-stalled to 2 at 11'],
  ['a hung WAL, and no connected voter', hung, { sinceUs: {} }],
  ['a hung quorum', (tick) => [tick, tick, tick], {}],
  ['a hung database', unapplied, { isFull: true }, 'database-stalled to 2 at 30'],
  ['a database that is slow', (tick) => [0, 0, tick >> 1], { isFull: true }],
  ['a full batch that blocks nothing', healthy, { isFull: true }],
  ['a busy CPU', unapplied, {}],
])
  test(`${name}: ${expected ?? 'no transfer'}`, () => {
    assert.equal(Object.assign(fixture(), settings).until(lagsAt), expected);
  });

/** The WAL stores one entry in two ticks, until it is `lag` behind the commit index. */
const slow =
  (lag, commitLag = 0) =>
  (tick) => [commitLag, commitLag + Math.min(lag, tick >> 1), commitLag];

for (const [name, lagsAt, settings, expected] of [
  ['an election timeout behind', slow(11), { impaired: [2n] }, 'wal-behind to 3 at 31'],
  ['less behind', slow(10), {}],
  ['behind by few bytes', slow(11), { bytes: 4 * 2 ** 20 - 1 }],
  ['behind impaired voters', slow(11), { impaired: [2n, 3n] }],
  ['behind by five commits', slow(16, 4), {}, 'wal-behind to 2 at 41'],
  ['behind by less than five commits', slow(15, 4), {}],
])
  test(`a WAL that is ${name}: ${expected ?? 'no transfer'}`, () => {
    assert.equal(Object.assign(fixture(), settings).until(lagsAt), expected);
  });

test('only a leader without a transfer in flight hands over', () => {
  for (const state of [{ lead: 2n }, { leadTransferee: 3n }]) {
    const f = fixture();
    Object.assign(f.raft, state);
    assert.equal(f.until(hung), undefined);
  }
});

test('after a failed transfer, it tries the voters round-robin', () => {
  const f = fixture();
  f.until(hung);
  const stillHung = () => [0, 1, 0];
  const { stableIndex } = f.raft;
  Object.defineProperty(f.raft, 'stableIndex', { get: () => stableIndex, set: () => undefined });
  assert.deepEqual(
    [1, 2, 3].map(() => f.until(stillHung)),
    [3, 2, 3].map((id) => `wal-stalled to ${id} at 1`),
  );
});

test('each transfer doubles the wait, until 300 election timeouts pass without a delay', () => {
  for (const [lagsAt, bytes, ticks] of [
    [hung, 0, [11, 21, 41, 41, 41, 11]],
    [slow(11), 1e9, [31, 41, 61, 101, 181, 31]],
  ]) {
    const f = Object.assign(fixture(), { bytes });
    const after = (calmTicks) =>
      f.until(healthy, calmTicks) ?? Number(f.until(lagsAt).split(' ').at(-1));
    assert.deepEqual([1, 1, 1, 1, 2970, 3001].map(after), ticks);
  }
});

for (const [name, prepare, expected, tried] of [
  ['the voter that has been connected longest', (f) => Object.assign(f.sinceUs, { 3: 4 }), 3n],
  ['no learner', (f) => f.raft.members.push({ id: 9n, match: 1000 }), 2n],
  ['no disconnected voter', (f) => Object.assign(f, { sinceUs: { 3: 6 }, impaired: [3n] }), 3n],
  ['an untried voter', () => {}, 3n, new Set([2n])],
  ['a current voter before an untried one', (f) => f.raft.members[1].match--, 3n, new Set([3n])],
  [
    'a healthy voter before all others',
    (f) => f.impaired.push(2n) + f.raft.members[2].match--,
    3n,
    new Set([3n]),
  ],
])
  test(`the successor is ${name}`, () => {
    const f = fixture();
    prepare(f);
    assert.equal(chooseSuccessor(f.ports, tried), expected);
  });

test('a delay counts only while the member leads', () => {
  const f = Object.assign(fixture(), { bytes: 1e9 });
  f.until(slow(11));
  f.raft.lead = 2n;
  // The WAL stays eleven entries behind.
  const staysBehind = () => [0, 11, 0];
  assert.equal(f.until(staysBehind, 3100, 11), undefined);
  f.raft.lead = 1n;
  assert.equal(f.until(staysBehind, 200, 11), 'wal-behind to 2 at 10');
  assert.equal(f.until(staysBehind, 200, 11), 'wal-behind to 2 at 20');
});

test('a voter with --avoid-leadership is the successor only if no other can take over', () => {
  const choose = (changes, tried) => {
    const { ports, raft } = fixture();
    raft.members[2].match--;
    const traits = { avoidsLeadership: (id) => id === 2n, keepsUp: () => true, ...changes };
    return chooseSuccessor({ ...ports, ...traits }, tried);
  };
  assert.equal(choose({}), 3n);
  assert.equal(choose({}, new Set([3n])), 2n);
  assert.equal(choose({ keepsUp: (id) => id === 2n }), 2n);
  assert.equal(choose({ isHealthy: (id) => id === 2n }), 2n);
  assert.equal(choose({ avoidsLeadership: () => true }), 2n);
});
