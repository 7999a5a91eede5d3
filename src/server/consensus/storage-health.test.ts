// When a member reports its disk and becomes unready, tick by tick. An election timeout is ten ticks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Errors } from '../../base/errors.js';
import { silentLogger } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { StorageDelays } from './storage-delays.js';
import { StorageHealth } from './storage-health.js';

function fixture(voters = [1n, 2n, 3n]) {
  const raft = {
    id: 1n,
    lead: 2n,
    configuration: { incoming: voters },
    isVoter: (id) => voters.includes(id),
  };
  const gauge = new Registry().gauges('stalled', '', ['part']);
  const f = { raft, isFull: false, down: [], reads: [], actions: 0 };
  const delays = new StorageDelays({
    ...{ raft, electionTicks: 10 },
    isBackendFull: () => f.isFull,
    savedIndex: () => f.savedIndex ?? Infinity,
  });
  f.health = new StorageHealth({
    ...{ raft, gauge, delays, log: silentLogger, electionTicks: 10 },
    actions: { record: () => f.actions++ },
    canServe: (id) => !f.down.includes(id),
    read: (answer) => f.reads.push(answer),
  });
  f.stalled = () =>
    gauge
      .series()
      .map(({ values, value }) => `${values}=${value.value}`)
      .join();
  /** Returns the tick at which `isUnready` changed. */
  f.run = (ticks, indexesAt) => {
    const before = f.health.isUnready;
    for (let tick = 1; tick <= ticks; tick++) {
      [raft.lastIndex, raft.committedIndex, raft.stableIndex, raft.appliedIndex] = indexesAt(tick);
      delays.tick();
      f.health.tick();
      if (f.health.isUnready !== before) return tick;
    }
    return undefined;
  };
  f.run(1, () => [5, 5, 5, 5]);
  return f;
}

const hung = () => [6, 6, 5, 6];
const idle = () => [6, 6, 6, 6];

for (const [name, [indexesAt, tick, stalled]] of Object.entries({
  'an idle member': [idle, undefined, ''],
  'a hung WAL': [hung, 35, 'wal=1'],
  'a hung WAL, and no news of later commits': [() => [9, 6, 5, 6], 35, 'wal=1'],
  'a hung WAL without a commit': [() => [6, 5, 5, 5], undefined, 'wal=1'],
  'a slow WAL that is hidden': [(t) => [t + 40, t + 40, t + 5, t + 40], undefined, ''],
  'entries that wait a timeout': [(t) => [t + 16, t + 16, t + 5, t + 5], 36, 'wal=1'],
  'a WAL that falls behind': [(t) => [t + 40, t + 40, t + 5, Math.min(t, 20) + 40], 56, 'wal=1'],
  'entries that wait less': [(t) => [t + 15, t + 15, t + 5, t + 5], undefined, ''],
  'entries that wait for the CPU': [(t) => [t + 5, t + 5, t + 5, 5], undefined, ''],
  'a quorum that is slow too': [(t) => [t + 90, Math.max(5, t + 49), 5, 5], undefined, 'wal=1'],
  'one slow commit': [(t) => [6, t > 21 ? 6 : 5, 5, 5], 59, 'wal=1'],
})) {
  test(`${name}: ${tick ?? 'no'} ticks`, () => {
    const f = fixture();
    if (name.includes('slow too')) f.run(45, (t) => [t + 45, t + 4, t + 45, t + 4]);
    assert.deepEqual([f.run(100, indexesAt), f.stalled()], [tick, stalled]);
    assert.equal(f.health.isDelayed, stalled !== '');
  });
}

test('a database counts while it has blocked applying within the last timeout', () => {
  for (const [everyTicks, expected] of [
    [10, [36, 'database=1']],
    [11, [undefined, '']],
  ]) {
    const f = fixture();
    const tick = f.run(100, (t) => {
      f.isFull = t % everyTicks === 1;
      return [6, 6, 6, 5];
    });
    assert.deepEqual([tick, f.stalled()], expected);
  }
});

test('it takes a quorum of other voters, and a leader', () => {
  assert.equal(fixture([1n, 2n]).run(100, hung), undefined);
  assert.equal(fixture([2n, 3n, 4n]).run(100, hung), undefined);
  const f = fixture([1n, 2n, 3n, 4n, 5n]);
  for (const [down, lead, tick] of [
    [[5n], 2n, 35],
    [[4n, 5n], 2n, 20],
    [[], 2n, 1],
    [[], 0n, 30],
  ]) {
    f.down = down;
    f.raft.lead = lead;
    assert.equal(f.run(100, hung), tick);
  }
});

test('it serves again after a quick linearizable read', () => {
  const f = fixture();
  f.run(100, hung);
  f.run(100, hung);
  assert.equal(f.reads.length, 0);
  for (const [ticks, error] of [[7], [1, Errors.timeout], [6]]) {
    f.run(ticks, idle);
    assert.deepEqual([f.health.isUnready, f.stalled(), f.reads.length], [true, 'wal=1', 1]);
    f.reads.pop()(error);
  }
  f.run(1, idle);
  assert.deepEqual([f.health.isUnready, f.stalled()], [false, '']);
});

test('a delay is no stall yet, also after a long time with a hidden or a prompt WAL', () => {
  for (const [behind, hiccup] of [
    [9, [99, 99, 90, 99]],
    [1, [100, 100, 98, 99]],
  ]) {
    const f = fixture();
    f.run(50, (t) => [t + 49, t + 49, t + 49 - behind, t + 49]);
    f.run(10, () => hiccup);
    assert.equal(f.health.isDelayed, true);
    assert.deepEqual([f.run(5, () => hiccup), f.stalled()], [undefined, '']);
  }
});

test('a database commit that hangs for ten timeouts is reported, and the member stays ready', () => {
  const f = Object.assign(fixture(), { savedIndex: 5 });
  assert.deepEqual(
    [f.run(100, idle), f.stalled(), f.run(1, idle), f.stalled()],
    [undefined, '', undefined, 'database=1'],
  );
});

test('a hidden slow write is reported once in 60 election timeouts', () => {
  for (const [indexesAt, counts] of [
    [hung, [0, 1, 1, 2]],
    [() => [6, 6, 5, 5], [0, 0, 0, 0]],
    [(t) => [t + 40, t + 40, t + 5, t + 40], [0, 0, 0, 0]],
  ]) {
    const f = fixture([1n, 2n]);
    const after = (ticks) => f.run(ticks, indexesAt) ?? f.actions;
    assert.deepEqual([2, 1, 599, 1].map(after), counts);
  }
});
