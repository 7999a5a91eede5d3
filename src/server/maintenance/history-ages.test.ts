// Which history counts as old after a restart or a received snapshot.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { HistoryAges, HOUR_MS } from './history-ages.js';

const MINUTE_MS = 60_000;
const periodic = (periodMs) => ({ retention: { kind: 'periodic', periodMs } });

/** A member that writes one revision per minute. */
function member(options = { autoReclaim: true }, currentRevision = 1) {
  const time = new VirtualTime();
  const state = { store: { currentRevision, compactRevision: -1 }, tenants: { count: 1 } };
  const file = {
    rows: [],
    isOpen: false,
    load: () => file.rows,
    save: (rows) => Object.assign(file, { rows, isOpen: true }),
    close: () => Object.assign(file, { isOpen: false }),
  };
  const start = (onTick = () => undefined) => {
    const ages = new HistoryAges({ host: { clock: time, timers: time }, options, state }, file);
    ages.start(onTick);
    return ages;
  };
  const write = (minutes) => {
    for (let i = 0; i < minutes; i++) {
      state.store.currentRevision++;
      time.advance(MINUTE_MS);
    }
  };
  return { time, state, file, start, write };
}

test('the last hour is known to a tick after a restart, whatever the retention', () => {
  for (const retention of [{}, periodic(24 * HOUR_MS), periodic(720 * HOUR_MS)]) {
    const { state, file, start, write } = member({ autoReclaim: true, ...retention });
    const first = start();
    write(1600);
    first.stop();
    const { rows } = file;
    write(10);
    assert.ok(file.rows === rows && !file.isOpen && rows.length <= 127);
    const minutes = state.store.currentRevision - 10 - start().oldRevision(HOUR_MS);
    assert.ok(minutes >= 60 && minutes <= 67, `${minutes}`);
  }
});

test('a long period is saved to a hundredth, in order', () => {
  const { state, file, start, write } = member(periodic(24 * HOUR_MS));
  const first = start();
  write(1600);
  first.stop();
  assert.ok(file.rows.every(({ ageMs }, i) => i === 0 || ageMs < file.rows[i - 1].ageMs));
  const ages = start();
  for (const minutes of [720, 1440]) {
    const excess = state.store.currentRevision - ages.revisionAt(minutes * MINUTE_MS) - minutes;
    assert.ok(excess >= 0 && excess <= 21, `${excess}`);
  }
});

test('a member that restarts often gets ticks before its first regular one', () => {
  const { time, start } = member(periodic(HOUR_MS));
  let ticks = 0;
  start(() => ticks++);
  time.advance(1000);
  assert.equal(ticks, 5);
});

test('saved ages of revisions that the store lacks are ignored', () => {
  const { file, start } = member(undefined, 5);
  file.rows = [5, 6].map((id) => ({ id, ageMs: 2 * HOUR_MS - id }));
  assert.equal(start().oldRevision(HOUR_MS), 5);
});

test('history is old after an idle hour and a restart, with a long retention too', () => {
  const { time, state, start, write } = member({ autoReclaim: true, ...periodic(720 * HOUR_MS) });
  const first = start();
  write(10);
  time.advance(2 * HOUR_MS);
  first.stop();
  assert.equal(start().oldRevision(HOUR_MS), state.store.currentRevision);
});

test('the history before the first note is old, and the rest is not', () => {
  const { start, write } = member(undefined, 500);
  const first = start();
  write(30);
  first.stop();
  assert.deepEqual([first.oldRevision(HOUR_MS), start().oldRevision(HOUR_MS)], [500, 500]);
});

test('ages are saved only for a periodic retention, or for tenants with --auto-reclaim', () => {
  for (const [options, count, isSaved] of [
    [{}, 1, false],
    [{ autoReclaim: true }, 0, false],
    [{ autoReclaim: true }, 1, true],
    [periodic(HOUR_MS), 0, true],
  ]) {
    const { state, file, start, write } = member(options);
    state.tenants.count = count;
    start();
    write(1);
    assert.equal(file.isOpen, isSaved);
  }
});

test("a snapshot's history is old unless it continues the member's own", () => {
  for (const [earlierRevision, compactRevision, expected] of [
    [1, -1, 900],
    [2, -1, 2],
    [50, 49, 50],
    [50, 50, 900],
  ]) {
    const { state, start, write } = member(undefined, earlierRevision);
    const ages = start();
    state.store = { currentRevision: 900, compactRevision };
    ages.onSnapshot(earlierRevision);
    write(10);
    assert.equal(ages.oldRevision(HOUR_MS), expected);
  }
});
