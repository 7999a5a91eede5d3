// What the process takes of the machine, and how Node fares: the families that every program has
// for Prometheus, those of Go's client under its names (`process_*`, `os_fd_*`).
//
// Beside Go's runtime (`go_*`) stands Node's: how late the event loop is, what the garbage
// collection takes, how full the heap is. Figures are read when somebody looks, each file of /proc
// once for a page; where there is none (not Linux) those that only it tells are missing.
// Source: prometheus/client_golang (process collector), etcd server/etcdserver/metrics.go.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import {
  constants,
  type PerformanceEntry,
  PerformanceObserver,
  performance,
} from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { loopDelayHistogram } from '../../base/loop-delay.js';
import type { Registry } from '../../base/metrics.js';
import { type Collections, type RuntimeSample, sampleGoRuntime } from './go-runtime.js';
import { softLimit } from './node-limits.js';

/** As Go prints the largest number of 64 bits. */
const UNLIMITED = 2 ** 64;
/** How often the loop is asked whether it comes in time; a tick of raft is as frequent. */
const LATENESS_SAMPLE_MS = 100;
const COLLECTION_SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1];

interface ProcessSample extends RuntimeSample {
  readonly virtualBytes: number;
}

/** Of a member: etcd has a family of its own for the runtime. */
export function sampleServerProcess(registry: Registry): void {
  sampleWithoutTimer(registry);
  registry
    .gauges(
      'etcd_server_go_version',
      "Which Go version server is running with. 1 for 'server_go_version' label with current version.",
      ['server_go_version'],
    )
    .of(`node-${process.version}`).value = 1;
}

export function sampleNodeProcess(registry: Registry): void {
  sampleWithoutTimer(registry);
  measureLateness(registry);
}

/** A member measures the event loop's delay with its ticks, which saves ten wake-ups a second. */
function sampleWithoutTimer(registry: Registry): void {
  const isLinux = existsSync('/proc/self/status');
  const sample = registry.perPage(() => ({
    heap: getHeapStatistics(),
    ...statusIn(isLinux ? read('status') : ''),
  }));
  sampleUse(registry);
  // Every platform declares the same families. The page omits those that it cannot read from /proc.
  sampleLimits(registry);
  sampleNetwork(registry);
  sampleHeap(registry, sample);
  sampleMainThread(registry);
  measureCollections(registry, sampleGoRuntime(registry, sample));
}

function sampleUse(registry: Registry): void {
  registry.sampled(
    'counter',
    'process_cpu_seconds_total',
    'Total user and system CPU time spent in seconds.',
    () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1e6;
    },
  );
  registry.sampled('gauge', 'process_resident_memory_bytes', 'Resident memory size in bytes.', () =>
    process.memoryUsage.rss(),
  );
  const startSeconds = Date.now() / 1000 - process.uptime();
  registry.diagnostic.sampled(
    'gauge',
    'process_start_time_seconds',
    'Start time of the process since unix epoch in seconds.',
    () => startSeconds,
  );
  registry
    .gauges('nodejs_version_info', 'Node.js version of the server.', ['version'])
    .of(process.version).value = 1;
}

function sampleLimits(registry: Registry): void {
  const limits = registry.perPage(() => read('limits'));
  const limit = (name: string): number =>
    Math.min(softLimit(limits(), name) ?? UNLIMITED, UNLIMITED);
  const open = registry.perPage(openFiles);
  const max = (): number => limit('Max open files');
  registry.sampled('gauge', 'os_fd_used', 'The number of used file descriptors.', open);
  registry.sampled('gauge', 'os_fd_limit', 'The file descriptor limit.', max);
  registry.sampled('gauge', 'process_open_fds', 'Number of open file descriptors.', open);
  registry.sampled('gauge', 'process_max_fds', 'Maximum number of open file descriptors.', max);
  registry.sampled(
    'gauge',
    'process_virtual_memory_bytes',
    'Virtual memory size in bytes.',
    () => statusIn(read('status')).virtualBytes,
  );
  registry.sampled(
    'gauge',
    'process_virtual_memory_max_bytes',
    'Maximum amount of virtual memory available in bytes.',
    () => limit('Max address space'),
  );
}

/** Linux 6.2 and newer tell it as the size of the folder; before that it is 0. */
function openFiles(): number {
  return statSync('/proc/self/fd').size || readdirSync('/proc/self/fd').length;
}

function sampleNetwork(registry: Registry): void {
  const netstat = registry.perPage(() => read('net/netstat'));
  registry.sampled(
    'counter',
    'process_network_receive_bytes_total',
    'Number of bytes received by the process over the network.',
    () => networkBytesIn(netstat(), 'InOctets'),
  );
  registry.sampled(
    'counter',
    'process_network_transmit_bytes_total',
    'Number of bytes sent by the process over the network.',
    () => networkBytesIn(netstat(), 'OutOctets'),
  );
}

function sampleHeap(registry: Registry, sample: () => ProcessSample): void {
  registry.sampled(
    'gauge',
    'nodejs_heap_size_used_bytes',
    'JavaScript heap in use, in bytes.',
    () => sample().heap.used_heap_size,
  );
  registry.sampled(
    'gauge',
    'nodejs_heap_size_total_bytes',
    'Memory allocated for the JavaScript heap, in bytes.',
    () => sample().heap.total_heap_size,
  );
  registry.sampled(
    'gauge',
    'nodejs_heap_size_limit_bytes',
    'JavaScript heap size limit, in bytes.',
    () => sample().heap.heap_size_limit,
  );
  registry.sampled(
    'gauge',
    'nodejs_external_memory_bytes',
    'Memory used outside the JavaScript heap (buffers, key index), in bytes.',
    () => sample().heap.external_memory,
  );
}

function measureLateness(registry: Registry): void {
  const lateness = loopDelayHistogram(registry);
  let dueMs = performance.now() + LATENESS_SAMPLE_MS;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    lateness.observe(Math.max(0, nowMs - dueMs) / 1000);
    dueMs = nowMs + LATENESS_SAMPLE_MS;
  }, LATENESS_SAMPLE_MS);
  timer.unref();
}

function sampleMainThread(registry: Registry): void {
  const loop = registry.perPage(() => performance.eventLoopUtilization());
  registry.diagnostic.sampled(
    'counter',
    'nodejs_eventloop_active_seconds_total',
    'Time that the main thread was not waiting for events, in seconds.',
    () => loop().active / 1000,
  );
  registry.diagnostic.sampled(
    'counter',
    'nodejs_eventloop_idle_seconds_total',
    'Time that the main thread waited for events, in seconds.',
    () => loop().idle / 1000,
  );
  const stat = `task/${process.pid}/stat`;
  registry.diagnostic.sampled(
    'counter',
    'nodejs_main_thread_cpu_seconds_total',
    'User and system CPU time of the main thread, in seconds.',
    () => cpuSecondsIn(read(stat)),
  );
}

/** Of a `stat` file in /proc, whose times are in hundredths of a second. The name may contain spaces. */
export function cpuSecondsIn(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

function measureCollections(registry: Registry, collections: Collections): void {
  const family = registry.histograms(
    'nodejs_gc_duration_seconds',
    'Garbage collection pause duration by kind, in seconds.',
    { labels: ['kind'], bounds: COLLECTION_SECONDS },
  );
  const kinds = new Map([
    [constants.NODE_PERFORMANCE_GC_MINOR, family.of('minor')],
    [constants.NODE_PERFORMANCE_GC_MAJOR, family.of('major')],
    [constants.NODE_PERFORMANCE_GC_INCREMENTAL, family.of('incremental')],
    [constants.NODE_PERFORMANCE_GC_WEAKCB, family.of('weakcb')],
  ]);
  const observer = new PerformanceObserver((list) => {
    // Node's types do not know what an entry says of its kind.
    const entries = list.getEntries() as readonly (PerformanceEntry & {
      readonly detail?: { readonly kind: number };
    })[];
    for (const { detail, duration } of entries) {
      kinds.get(detail?.kind ?? 0)?.observe(duration / 1000);
      collections.pauses.observe(duration / 1000);
    }
    collections.lastSeconds.value = Date.now() / 1000;
  });
  observer.observe({ entryTypes: ['gc'] });
}

function read(name: string): string {
  return readFileSync(`/proc/self/${name}`, 'latin1');
}

/** Of /proc/self/status, where a line is a name and a number, of sizes with `kB`. */
export function statusIn(status: string): Omit<ProcessSample, 'heap'> {
  const number = (name: string): number =>
    Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(status)?.[1] ?? 0);
  return {
    virtualBytes: number('VmSize') * 1024,
    stackBytes: number('VmStk') * 1024,
    threads: number('Threads'),
  };
}

/** Of `IpExt` in /proc/self/net/netstat: a line of names, and one of numbers. */
export function networkBytesIn(netstat: string, name: 'InOctets' | 'OutOctets'): number {
  const [names = '', numbers = ''] = netstat
    .split('\n')
    .filter((line) => line.startsWith('IpExt:'));
  return Number(numbers.split(' ')[names.split(' ').indexOf(name)] ?? 0);
}
