// What Go's client for Prometheus tells of its runtime (`go_*`), answered by V8 and the process.
//
// Dashboards for Go programs ask for these families. Where Node has the same thing under another
// name, it is told: the heap is JavaScript's, what lies outside of it (buffers, V8's own work) is
// "other", a pause is one of V8's collections. What only Go has (goroutines, spans, counted objects)
// is always 0. Sums hold as in Go: idle and in use are the heap; heap, stack and other are all.
// Source: prometheus/client_golang (Go collector), Go runtime.MemStats.

import { availableParallelism } from 'node:os';
import type { HeapInfo } from 'node:v8';
import type { Registry } from '../../base/metrics.js';

/** What one page is made of. */
export interface RuntimeSample {
  readonly heap: HeapInfo & {
    /** Newer versions of Node tell it. */
    readonly total_allocated_bytes?: number;
  };
  readonly stackBytes: number;
  readonly threads: number;
}

type Row = readonly [
  type: 'counter' | 'gauge',
  name: string,
  help: string,
  /** undefined: Node has nothing like it. */
  read?: (sample: RuntimeSample) => number,
];

const idleBytes = ({ heap }: RuntimeSample): number => heap.total_heap_size - heap.used_heap_size;
const otherBytes = ({ heap }: RuntimeSample): number => heap.external_memory + heap.malloced_memory;

const ROWS: readonly Row[] = [
  [
    'gauge',
    'go_gc_gogc_percent',
    'Heap size target percentage configured by the user, otherwise 100. This value is set by the GOGC environment variable, and the runtime/debug.SetGCPercent function. Sourced from /gc/gogc:percent.',
  ],
  [
    'gauge',
    'go_gc_gomemlimit_bytes',
    'Go runtime memory limit configured by the user, otherwise math.MaxInt64. This value is set by the GOMEMLIMIT environment variable, and the runtime/debug.SetMemoryLimit function. Sourced from /gc/gomemlimit:bytes.',
    ({ heap }) => heap.heap_size_limit,
  ],
  ['gauge', 'go_goroutines', 'Number of goroutines that currently exist.'],
  [
    'gauge',
    'go_memstats_alloc_bytes',
    'Number of bytes allocated in heap and currently in use. Equals to /memory/classes/heap/objects:bytes.',
    ({ heap }) => heap.used_heap_size,
  ],
  [
    'counter',
    'go_memstats_alloc_bytes_total',
    'Total number of bytes allocated in heap until now, even if released already. Equals to /gc/heap/allocs:bytes.',
    ({ heap }) => heap.total_allocated_bytes ?? 0,
  ],
  [
    'gauge',
    'go_memstats_buck_hash_sys_bytes',
    'Number of bytes used by the profiling bucket hash table. Equals to /memory/classes/profiling/buckets:bytes.',
  ],
  [
    'counter',
    'go_memstats_frees_total',
    'Total number of heap objects frees. Equals to /gc/heap/frees:objects + /gc/heap/tiny/allocs:objects.',
  ],
  [
    'gauge',
    'go_memstats_gc_sys_bytes',
    'Number of bytes used for garbage collection system metadata. Equals to /memory/classes/metadata/other:bytes.',
  ],
  [
    'gauge',
    'go_memstats_heap_alloc_bytes',
    'Number of heap bytes allocated and currently in use, same as go_memstats_alloc_bytes. Equals to /memory/classes/heap/objects:bytes.',
    ({ heap }) => heap.used_heap_size,
  ],
  [
    'gauge',
    'go_memstats_heap_idle_bytes',
    'Number of heap bytes waiting to be used. Equals to /memory/classes/heap/released:bytes + /memory/classes/heap/free:bytes.',
    idleBytes,
  ],
  [
    'gauge',
    'go_memstats_heap_inuse_bytes',
    'Number of heap bytes that are in use. Equals to /memory/classes/heap/objects:bytes + /memory/classes/heap/unused:bytes',
    ({ heap }) => heap.used_heap_size,
  ],
  [
    'gauge',
    'go_memstats_heap_objects',
    'Number of currently allocated objects. Equals to /gc/heap/objects:objects.',
  ],
  [
    'gauge',
    'go_memstats_heap_released_bytes',
    'Number of heap bytes released to OS. Equals to /memory/classes/heap/released:bytes.',
    ({ heap }) => heap.total_heap_size - heap.total_physical_size,
  ],
  [
    'gauge',
    'go_memstats_heap_sys_bytes',
    'Number of heap bytes obtained from system. Equals to /memory/classes/heap/objects:bytes + /memory/classes/heap/unused:bytes + /memory/classes/heap/released:bytes + /memory/classes/heap/free:bytes.',
    ({ heap }) => heap.total_heap_size,
  ],
  [
    'counter',
    'go_memstats_mallocs_total',
    'Total number of heap objects allocated, both live and gc-ed. Semantically a counter version for go_memstats_heap_objects gauge. Equals to /gc/heap/allocs:objects + /gc/heap/tiny/allocs:objects.',
  ],
  [
    'gauge',
    'go_memstats_mcache_inuse_bytes',
    'Number of bytes in use by mcache structures. Equals to /memory/classes/metadata/mcache/inuse:bytes.',
  ],
  [
    'gauge',
    'go_memstats_mcache_sys_bytes',
    'Number of bytes used for mcache structures obtained from system. Equals to /memory/classes/metadata/mcache/inuse:bytes + /memory/classes/metadata/mcache/free:bytes.',
  ],
  [
    'gauge',
    'go_memstats_mspan_inuse_bytes',
    'Number of bytes in use by mspan structures. Equals to /memory/classes/metadata/mspan/inuse:bytes.',
  ],
  [
    'gauge',
    'go_memstats_mspan_sys_bytes',
    'Number of bytes used for mspan structures obtained from system. Equals to /memory/classes/metadata/mspan/inuse:bytes + /memory/classes/metadata/mspan/free:bytes.',
  ],
  [
    'gauge',
    'go_memstats_next_gc_bytes',
    'Number of heap bytes when next garbage collection will take place. Equals to /gc/heap/goal:bytes.',
  ],
  [
    'gauge',
    'go_memstats_other_sys_bytes',
    'Number of bytes used for other system allocations. Equals to /memory/classes/other:bytes.',
    otherBytes,
  ],
  [
    'gauge',
    'go_memstats_stack_inuse_bytes',
    'Number of bytes obtained from system for stack allocator in non-CGO environments. Equals to /memory/classes/heap/stacks:bytes.',
    ({ stackBytes }) => stackBytes,
  ],
  [
    'gauge',
    'go_memstats_stack_sys_bytes',
    'Number of bytes obtained from system for stack allocator. Equals to /memory/classes/heap/stacks:bytes + /memory/classes/os-stacks:bytes.',
    ({ stackBytes }) => stackBytes,
  ],
  [
    'gauge',
    'go_memstats_sys_bytes',
    'Number of bytes obtained from system. Equals to /memory/classes/total:byte.',
    (sample) => sample.heap.total_heap_size + sample.stackBytes + otherBytes(sample),
  ],
  [
    'gauge',
    'go_sched_gomaxprocs_threads',
    'The current runtime.GOMAXPROCS setting, or the number of operating system threads that can execute user-level Go code simultaneously. Sourced from /sched/gomaxprocs:threads.',
    availableParallelism,
  ],
  ['gauge', 'go_threads', 'Number of OS threads created.', ({ threads }) => threads],
];

export type Collections = ReturnType<typeof sampleGoRuntime>;

/** Returns what only whoever hears of V8's collections can tell. */
export function sampleGoRuntime(registry: Registry, sample: () => RuntimeSample) {
  for (const [type, name, help, read] of ROWS) {
    registry.sampled(type, name, help, () => read?.(sample()) ?? 0);
  }
  registry
    .gauges('go_info', 'Information about the Go environment.', ['version'])
    .of(`node-${process.version}`).value = 1;
  return {
    pauses: registry.summary(
      'go_gc_duration_seconds',
      'A summary of the wall-time pause (stop-the-world) duration in garbage collection cycles.',
    ),
    lastSeconds: registry.gauge(
      'go_memstats_last_gc_time_seconds',
      'Number of seconds since 1970 of last garbage collection.',
    ),
  };
}
