// When a leader's WAL counts as unable to keep up.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failoverContext } from '../../../test/doubles/failover-context.js';
import { WalLag } from './wal-lag.js';

const behind = (ticks) => (at) => at - ticks;
const every = (ticks) => (at) => at - (at % ticks);
const everyLate = (ticks) => (at) => every(ticks)(at) - ticks;

// The functions give an index at each tick. The result is the first report, as [tick, election timeouts].
for (const [name, { stable, committed = behind(0), last = behind(0) }, expected] of [
  ['is an election timeout behind', { stable: behind(10) }, [13, 0.2]],
  ['is less behind', { stable: behind(9) }],
  ['takes five times as long as a quorum', { stable: behind(15), committed: behind(3) }, [18, 0.2]],
  ['takes less than that', { stable: behind(14), committed: behind(3) }],
  ['completes three late writes', { stable: everyLate(10) }, [40, 2]],
  ['hangs', { stable: () => 0 }],
  ['catches up after each spike', { stable: (at) => every(20)(at) - 1 }],
  ['is idle between late writes', { last: every(20), stable: (at) => every(20)(at - 12) }],
  ['is behind with few writes', { last: every(5), stable: (at) => every(5)(at - 10) }, [25, 1]],
  [
    'is behind a quorum with one hiccup',
    { stable: behind(10), committed: (at) => (at < 6 ? Math.min(at, 2) : at) },
    [15, 0.4],
  ],
  [
    'stays behind when the quorum recovers',
    { stable: behind(10), committed: (at) => (at < 30 ? at - 10 : at) },
    [40, 0.2],
  ],
  ['recovers once', { stable: (at) => Math.max(at - 10, at < 13 ? 0 : 12) }, [25, 0.2]],
]) {
  test(`a WAL that ${name} is ${expected ? '' : 'not '}reported`, () => {
    const { context, raft } = failoverContext();
    const lag = new WalLag(context);
    const reports = [];
    for (let at = 1; at <= 100; at++) {
      const stableIndex = Math.max(0, stable(at));
      Object.assign(raft, { lastIndex: last(at), committedIndex: committed(at), stableIndex });
      const timeouts = lag.tick();
      if (timeouts !== 0) reports.push([at, timeouts]);
    }
    assert.deepEqual(reports[0], expected);
  });
}
