// The rows of docs/reference/BENCHMARKS.md, by section. Keep the rows in which Go etcd is better.

type Row = readonly [script: string, row: string, label: string, ...metrics: string[]];

const [RATE, OPS, P99] = ['requests/s', 'ops/s', 'p99, ms'];
const [CPU, SERIAL] = ['CPU per request, µs', 'serial CPU per request, µs'];
const PEAK = 'peak RSS, MiB';
const RESTARTS = ['restart, s', 'restart after kill -9, s'];
const FAILURES = ['requests', 'failed requests', 'failed after 5 s'];

const faults = (row: string, ...metrics: string[]): Row => ['faults', row, row, ...metrics];
const sizes = (row: string, ...metrics: string[]): Row => ['sizes', row, row, ...metrics];
const serial = (row: string, ...metrics: string[]): Row => ['serial', row, row, ...metrics];

export const PUBLISHED: Readonly<Record<string, readonly Row[]>> = {
  kubernetes: [
    ['kubernetes', 'Kubernetes, saturated', 'saturated', 'updates/s', CPU, SERIAL],
    ['kubernetes', 'Kubernetes, saturated', 'saturated', 'RSS per member, MiB'],
    ['kubernetes', 'Kubernetes, shared port', 'saturated, shared port', 'updates/s'],
    ['kubernetes', 'Kubernetes, equal load', '200 updates/s', 'write p50, ms', 'write p99, ms'],
    ['kubernetes', 'Kubernetes, equal load', '200 updates/s', 'watch p99, ms', 'list page p50, ms'],
  ],
  capacity: [
    ['capacity', '5,000 nodes', '5,000 nodes', 'writes/s', 'written, MB/s', 'write p99, ms'],
    ['capacity', '5,000 nodes', '5,000 nodes', 'watch p99, ms', 'serial CPU, % of a core'],
    ['capacity', 'limit', 'limit', 'nodes', 'writes/s', 'written, MB/s', 'serial CPU, % of a core'],
  ],
  cluster: [
    serial('update 8 KB, watched', RATE, CPU, SERIAL),
    serial('put 256 B', RATE, CPU, SERIAL),
    serial('put 40 KB', RATE, SERIAL),
    serial('put 500 KB', RATE, SERIAL),
    serial('put, one client', RATE, CPU),
    serial('lock and txn', RATE, CPU),
  ],
  faults: [
    'kill -9 of the leader',
    'frozen leader',
    'slow disk, leader',
    'slow disk, follower',
    'cut link',
    'slow leader links',
    '30 ms round trips',
  ].map((row) => [
    'faults',
    row,
    row,
    'longest gap, ms',
    'failed requests',
    'put p50, ms',
    'read p50, ms',
  ]),
  'real-clients': [
    faults('hung WAL, clientv3', ...FAILURES, 'watch silent until, ms'),
    faults('hung WAL, Kubernetes', ...FAILURES, 'watch silent until, ms', 'relists'),
    faults('dead machine, survivor', 'longest gap, ms', 'failed requests'),
    faults('dead machine, all', ...FAILURES),
    faults(
      'dead follower, etcd-ts client',
      'requests',
      'failed requests',
      'last failure after, ms',
      'longest watch gap, ms',
      'etcdctl put, ms',
    ),
    faults('slow leader, 5 MB/s', ...FAILURES, 'leader changes after, ms'),
  ],
  sustained: [
    ['main', 'put-100x10', 'put, 1,000 in flight', OPS, P99, CPU],
    ['main', 'put-1', 'put, one client', OPS, P99],
    ['main', 'range-100x10', 'linearizable read, 1,000 in flight', OPS, P99, CPU],
    ['main', 'range-1', 'linearizable read, one client', OPS, P99],
    ['main', 'memory', 'memory with 1,000,000 keys', 'per key, B'],
  ],
  sizes: [
    sizes('first puts', RATE, P99, PEAK),
    sizes('put 256 B', RATE, P99, PEAK),
    sizes('put 8 KiB', RATE, P99, PEAK),
    sizes('list 500 x 8 KiB', RATE, P99),
    sizes('list 20,000 x 8 KiB', RATE, SERIAL, PEAK),
    sizes('list 80,000 x 2 KiB', RATE, SERIAL, PEAK),
    sizes('put 64 KiB', RATE, PEAK),
    sizes('put 1 MB', RATE, PEAK),
    sizes('txn of 64 puts', RATE, P99),
    sizes('watch, 1,000 on one key', RATE, PEAK),
    sizes('watch, 10 connections', RATE),
    sizes('watch, 20 connections', RATE),
    sizes('idle', 'CPU to start, ms', 'RSS, MiB'),
  ],
  watches: [
    ['watch', 'fan-out-1000', 'one put to 1,000 streams', 'delivery to all, p50, ms'],
    ['watch', 'flow', '50 puts in flight to 100 streams', 'events/s', 'CPU per event, µs'],
    ['watch', 'idle', '100,000 idle watchers', 'memory per watcher, B'],
  ],
  large: [
    ['scale', 'restart-1M-keys', '1,000,000 keys of 256 B', ...RESTARTS],
    ['scale', 'restart-8GiB', '8 GiB', ...RESTARTS, 'new member, s'],
  ],
  small: [
    ['small-host', 'limit-128MiB', 'puts under 128 MiB', RATE, PEAK, 'peak anonymous memory, MiB'],
    ['small-host', 'busy-login', 'busy cores', 'first login, ms'],
  ],
};

/** Rates and counts of completed work are better when higher, and every other metric when lower. */
function isLost(metric: string, ratio: string): boolean {
  const isHigherBetter = /\/s$|^(requests|restarts|nodes)$/.test(metric);
  return ratio !== '' && (isHigherBetter ? Number(ratio) < 0.95 : Number(ratio) > 1.05);
}

/**
 * For bench/README.md: the rows that have a target, or that Go etcd wins. Of a published row, only the
 * target and its result remain.
 */
export function withoutPublished(script: string, table: readonly string[][]): string[][] {
  const published = Object.values(PUBLISHED).flat();
  return table.flatMap((cells) => {
    const [scenario, metric, , , ratio, target, ...rest] = cells;
    const isPublished = published.some(
      ([name, row, , ...metrics]) =>
        name === script && row === scenario && metrics.includes(metric),
    );
    if (target === '' && (isPublished || !isLost(metric, ratio))) return [];
    return [isPublished ? [scenario, metric, '[published]', '', '', target, ...rest] : cells];
  });
}
