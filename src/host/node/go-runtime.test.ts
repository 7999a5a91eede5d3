// What dashboards for Go programs see of a process without Go.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getHeapStatistics } from 'node:v8';
import { Registry } from '../../base/metrics.js';
import { type RuntimeSample, sampleGoRuntime } from './go-runtime.js';

/** Each figure has a digit of its own. */
const SAMPLE: RuntimeSample = {
  heap: {
    ...getHeapStatistics(),
    total_heap_size: 900,
    total_physical_size: 800,
    used_heap_size: 500,
    heap_size_limit: 7000,
    external_memory: 20_000,
    malloced_memory: 10_000,
    total_allocated_bytes: 600_000,
  },
  stackBytes: 50,
  threads: 11,
};

test('go_*: V8 and the process answer, and what only Go has is 0', () => {
  const registry = new Registry();
  let readsCount = 0;
  const sample = registry.perPage(() => {
    readsCount += 1;
    return SAMPLE;
  });
  const collections = sampleGoRuntime(registry, sample);
  collections.pauses.observe(0.25);
  collections.lastSeconds.value = 1234;
  const lines = registry
    .page()
    .split('\n')
    .filter((line) => /^[^#].* (?!0$)/.test(line));
  assert.equal(readsCount, 1, 'one look for the whole page');
  const cpus = lines.findIndex((line) => line.startsWith('go_sched_gomaxprocs_threads '));
  assert.match(lines.splice(cpus, 1)[0], / [1-9]\d*$/);
  assert.deepEqual(lines, [
    'go_gc_duration_seconds{quantile="0"} 0.25',
    'go_gc_duration_seconds{quantile="0.25"} 0.25',
    'go_gc_duration_seconds{quantile="0.5"} 0.25',
    'go_gc_duration_seconds{quantile="0.75"} 0.25',
    'go_gc_duration_seconds{quantile="1"} 0.25',
    'go_gc_duration_seconds_sum 0.25',
    'go_gc_duration_seconds_count 1',
    'go_gc_gomemlimit_bytes 7000',
    `go_info{version="node-${process.version}"} 1`,
    'go_memstats_alloc_bytes 500',
    'go_memstats_alloc_bytes_total 600000',
    'go_memstats_heap_alloc_bytes 500',
    'go_memstats_heap_idle_bytes 400',
    'go_memstats_heap_inuse_bytes 500',
    'go_memstats_heap_released_bytes 100',
    'go_memstats_heap_sys_bytes 900',
    'go_memstats_last_gc_time_seconds 1234',
    'go_memstats_other_sys_bytes 30000',
    'go_memstats_stack_inuse_bytes 50',
    'go_memstats_stack_sys_bytes 50',
    'go_memstats_sys_bytes 30950',
    'go_threads 11',
  ]);
});
