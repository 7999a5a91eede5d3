// When a connection counts as busy, and that all watchers of a revision get the same verdict.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConnectionPace, WatchPace } from './watch-pace.js';

/** Whether each write is deferred, with writes `gapMs` apart. */
function deferrals({ watchers, gapMs, writes }) {
  let nowUs = 0;
  const pace = new WatchPace({ monotonicUs: () => nowUs });
  return Array.from({ length: writes }, (_, at) => {
    nowUs += 1000 * gapMs;
    const verdicts = new Set();
    for (let i = 0; i < watchers; i++) {
      verdicts.add(pace.isBusy(at + 2));
      pace.count();
    }
    assert.equal(verdicts.size, 1, 'one verdict for all watchers of a revision');
    return verdicts.has(true);
  });
}

test('a busy member batches for its active connections, and not for a quiet one', () => {
  const clock = { nowUs: 0, monotonicUs: () => clock.nowUs };
  const member = new WatchPace(clock);
  const [quiet, ...active] = Array.from({ length: 21 }, () => new ConnectionPace(clock, member));
  const deliver = (pace, watchers, revision) => {
    const isBusy = pace.isBusy(revision);
    for (let i = 0; i < watchers; i++) pace.count();
    return isBusy;
  };
  for (let revision = 2; revision < 100; revision++) {
    clock.nowUs += 10_000;
    for (const pace of active) assert.equal(deliver(pace, 50, revision), revision > 2);
    assert.equal(deliver(quiet, 1, revision), false);
  }
});

test('a member is busy only above 20,000 event messages per second', () => {
  assert.deepEqual(deferrals({ watchers: 1000, gapMs: 2, writes: 3 }), [false, true, true]);
  assert.ok(!deferrals({ watchers: 10_000, gapMs: 25, writes: 5 }).includes(true));
  assert.ok(!deferrals({ watchers: 1, gapMs: 0.06, writes: 5000 }).includes(true));
  assert.ok(deferrals({ watchers: 1, gapMs: 0.02, writes: 5000 }).at(-1));
});
