// What is counted of the store: calls by their kind, watchers' events, hashes and compactions.
//
// etcd counts calls of its own store, not requests: a put that wants the previous value is a put
// and a range, and a transaction is two transactions, one that compares and one that writes. Who
// watches both kinds of members finds the same numbers here.
// Source: etcd server/storage/mvcc/{metrics,metrics_txn}.go.

import { exponentialBounds, type Registry } from '../base/metrics.js';

const HASH_SECONDS = exponentialBounds(0.01, 2, 15);

export type StoreMetrics = ReturnType<typeof storeMetrics>;

export function storeMetrics(registry: Registry) {
  return {
    ...callMetrics(registry),
    ...eventMetrics(registry),
    ...hashMetrics(registry),
    ...compactionMetrics(registry),
    ...valueCacheMetrics(registry),
  };
}

function callMetrics(registry: Registry) {
  return {
    ranges: registry.counter(
      'etcd_mvcc_range_total',
      'Total number of ranges seen by this member.',
    ),
    puts: registry.counter('etcd_mvcc_put_total', 'Total number of puts seen by this member.'),
    deletes: registry.counter(
      'etcd_mvcc_delete_total',
      'Total number of deletes seen by this member.',
    ),
    transactions: registry.counter(
      'etcd_mvcc_txn_total',
      'Total number of txns seen by this member.',
    ),
    putBytes: registry.gauge(
      'etcd_debugging_mvcc_total_put_size_in_bytes',
      'The total size of put kv pairs seen by this member.',
    ),
  };
}

function eventMetrics(registry: Registry) {
  return {
    events: registry.counter(
      'etcd_debugging_mvcc_events_total',
      'Total number of events sent by this member.',
    ),
    watchStreams: registry.gauge(
      'etcd_debugging_mvcc_watch_stream_total',
      'Total number of watch streams.',
    ),
  };
}

function hashMetrics(registry: Registry) {
  return {
    hash: registry.histogram(
      'etcd_mvcc_hash_duration_seconds',
      'The latency distribution of storage hash operation.',
      HASH_SECONDS,
    ),
    hashRevision: registry.histogram(
      'etcd_mvcc_hash_rev_duration_seconds',
      'The latency distribution of storage hash by revision operation.',
      HASH_SECONDS,
    ),
  };
}

function compactionMetrics(registry: Registry) {
  return {
    compactedKeys: registry.counter(
      'etcd_debugging_mvcc_db_compaction_keys_total',
      'Total number of db keys compacted.',
    ),
    lastCompaction: registry.diagnostic.gauge(
      'etcd_debugging_mvcc_db_compaction_last',
      'The unix time of the last db compaction. Resets to 0 on start.',
    ),
    compactionPause: registry.histogram(
      'etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds',
      'Bucketed histogram of db compaction pause duration.',
      exponentialBounds(1, 2, 13),
    ),
    compaction: registry.histogram(
      'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds',
      'Bucketed histogram of db compaction total duration.',
      exponentialBounds(100, 2, 14),
    ),
    indexPause: registry.histogram(
      'etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds',
      'Bucketed histogram of index compaction pause duration.',
      exponentialBounds(0.5, 2, 14),
    ),
  };
}

function valueCacheMetrics(registry: Registry) {
  return {
    valueCacheBytes: registry.gauge(
      'etcd_mvcc_value_cache_size_in_bytes',
      'Memory that the value cache uses. Not in Go etcd.',
    ),
    valueCacheHits: registry.counter(
      'etcd_mvcc_value_cache_hits_total',
      'Values that ranges have read from the value cache. Not in Go etcd.',
    ),
    valueCacheMisses: registry.counter(
      'etcd_mvcc_value_cache_misses_total',
      'Values that were eligible for the value cache, and not in it. Not in Go etcd.',
    ),
  };
}

/** What one transaction of the store has called. */
export interface StoreCalls {
  ranges: number;
  puts: number;
  deletes: number;
  putBytes: number;
}

/** HOT: mvcc.put. It has ended. */
export function countCalls(metrics: StoreMetrics, calls: StoreCalls): void {
  const { ranges, puts, deletes } = calls;
  metrics.ranges.value += ranges;
  metrics.puts.value += puts;
  metrics.deletes.value += deletes;
  metrics.putBytes.value += calls.putBytes;
  if (ranges + puts + deletes > 1) metrics.transactions.value += 1;
}
