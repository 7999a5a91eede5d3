// The metric history reports each interval on its own, and keeps an hour and a day.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { newMemberMetrics } from '../../server/metrics/metrics.js';
import type { MemberView } from '../server-views.js';
import { MetricHistory } from './metric-history.js';

test('samples cover their own interval, and only an hour and a day are kept', () => {
  const time = new VirtualTime();
  const metrics = newMemberMetrics();
  const { registry } = metrics;
  registry.sampled('counter', 'process_cpu_seconds_total', '', () => 7 + time.monotonicUs() / 4e6);
  registry.sampled('gauge', 'process_resident_memory_bytes', '', () => 123_456_789);
  for (const [name, read] of Object.entries({
    debugging_mvcc_watcher_total: () => 40,
    debugging_mvcc_slow_watcher_total: () => 3,
    network_client_grpc_received_bytes_total: () => 900 + time.monotonicUs() / 1000,
    network_client_grpc_sent_bytes_total: () => time.monotonicUs() / 100,
  }))
    registry.sampled('gauge', `etcd_${name}`, '', read);
  const history = new MetricHistory({
    host: { clock: time, timers: time },
    metrics,
    isRunning: () => true,
    state: { backend: { sizeBytes: () => 8192, sizeInUseBytes: () => 4096 } },
  } as unknown as MemberView);
  const { requestSeconds, leaderChanges } = metrics.server;
  requestSeconds.of('true', 'Range').observe(0.0005, 25);
  requestSeconds.of('true', 'Put').observe(0.003, 50);
  requestSeconds.of('false', 'Put').observe(60, 25);
  requestSeconds.of('true', 'ClusterMemberAttrSet').observe(4);
  metrics.storage.walSync.observe(0.0015, 10);
  leaderChanges.value = 2;
  time.advance(5000);
  const probedUs = time.monotonicUs();
  metrics.peers.roundTrip.of('ab').observe(0.001);
  metrics.peers.roundTrip.of('cd');
  time.advance(5000);
  const samplesOf = (isDay) => history.after(0, isDay).samples;
  const [busy, idle] = samplesOf(false);
  assert.deepEqual(samplesOf(true), [busy, idle]);
  const callerNowMs = time.wallUs() / 1000 - 7_200_000 + 300;
  assert.deepEqual(history.after(busy.timeMs - 7_200_000, false, callerNowMs).samples, [
    { ...idle, timeMs: idle.timeMs - 7_200_000 },
  ]);
  assert.deepEqual(busy, {
    timeMs: idle.timeMs - 5000,
    readsPerSecond: 5,
    writesPerSecond: 15,
    failuresPerSecond: 5,
    latencyP50Ms: 3,
    latencyP99Ms: 8192,
    fsyncP50Ms: 1.5,
    fsyncP99Ms: 1.99,
    dbSize: 8192,
    dbSizeInUse: 4096,
    leaderChanges: 2,
    cpuPercent: 25,
    memoryBytes: 123_456_789,
    watchers: 40,
    laggingWatchers: 3,
    receivedBytesPerSecond: 1000,
    sentBytesPerSecond: 10_000,
  });
  assert.deepEqual([idle.writesPerSecond, idle.latencyP99Ms, idle.leaderChanges], [0, null, 0]);

  time.advance(7_200_000);
  assert.equal(samplesOf(false).length, 720);
  assert.equal(samplesOf(false).at(-1)?.timeMs, idle.timeMs + 7_200_000);
  assert.equal(history.lastContactUs('ab'), probedUs);
  assert.equal(history.lastContactUs('cd'), undefined);

  const [first, second] = samplesOf(true);
  assert.equal(second.timeMs - first.timeMs, 120_000);
  assert.deepEqual([first.leaderChanges, first.cpuPercent, first.readsPerSecond], [2, 25, 0.21]);
  time.advance(86_400_000);
  assert.equal(samplesOf(true).length, 720);
});
