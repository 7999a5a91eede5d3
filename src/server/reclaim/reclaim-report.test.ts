// When an obstacle is logged, and for how long the metric shows it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggerTo } from '../../base/log.js';
import { Registry } from '../../base/metrics.js';
import { serverMetrics } from '../metrics/metrics.js';
import { ReclaimReport } from './reclaim-report.js';

test('an obstacle counts once it has lasted, is logged every ten minutes, and is shown for 30 s more', () => {
  for (const [reason, afterMs] of Object.entries({
    'live-data': 0,
    pinned: 1000,
    leader: 10_000,
  })) {
    const metrics = serverMetrics(new Registry());
    const logged = [];
    const shown = [];
    let nowMs = 0;
    const report = new ReclaimReport(
      loggerTo(() => logged.push(nowMs)),
      metrics,
    );
    for (; nowMs < 700_000; nowMs += 500) {
      report.update(nowMs <= 620_000 ? [reason] : [], nowMs, () => ({}));
      if (metrics.reclaimObstacle.of(reason).value === 1) shown.push(nowMs);
    }
    assert.deepEqual(logged, [afterMs, afterMs + 600_000]);
    assert.deepEqual([shown[0], shown.at(-1)], [afterMs, 649_500]);
  }
});
