// What is counted of the files: the log, the database and snapshots.
//
// Operators judge a disk by these times. Where etcd does in steps what is one here, the whole
// stands under the step that is most of it, and the others are 0: as often, so that averages stay
// right.
// Source: etcd server/storage/wal/metrics.go, server/storage/backend/metrics.go,
// server/etcdserver/api/snap/metrics.go.

import { exponentialBounds, type Registry } from '../base/metrics.js';
import type { CommitTimings } from './bolt/database.js';
import type { WalObserver } from './wal/wal-log.js';

/** From a millisecond to eight seconds. */
const DISK_SECONDS = exponentialBounds(0.001, 2, 14);

export type StorageMetrics = ReturnType<typeof storageMetrics>;

export function storageMetrics(registry: Registry) {
  return {
    ...logMetrics(registry),
    ...databaseMetrics(registry),
    ...snapshotMetrics(registry),
    repairs: registry.diagnostic.gauge(
      'etcd_disk_repairs',
      'Repairs whose damaged files were in the data directory when the member started.',
    ),
  };
}

function logMetrics(registry: Registry) {
  return {
    walSync: registry.diagnostic.histogram(
      'etcd_disk_wal_fsync_duration_seconds',
      'The latency distributions of fsync called by WAL.',
      DISK_SECONDS,
    ),
    walWrite: registry.histogram(
      'etcd_disk_wal_write_duration_seconds',
      'The latency distributions of write called by WAL.',
      DISK_SECONDS,
    ),
    walBytes: registry.gauge(
      'etcd_disk_wal_write_bytes_total',
      'Total number of bytes written in WAL.',
    ),
  };
}

function databaseMetrics(registry: Registry) {
  return {
    commit: registry.diagnostic.histogram(
      'etcd_disk_backend_commit_duration_seconds',
      'The latency distributions of commit called by backend.',
      DISK_SECONDS,
    ),
    commitRebalance: registry.histogram(
      'etcd_debugging_disk_backend_commit_rebalance_duration_seconds',
      'The latency distributions of commit.rebalance called by bboltdb backend.',
      DISK_SECONDS,
    ),
    commitSpill: registry.histogram(
      'etcd_debugging_disk_backend_commit_spill_duration_seconds',
      'The latency distributions of commit.spill called by bboltdb backend.',
      DISK_SECONDS,
    ),
    commitWrite: registry.histogram(
      'etcd_debugging_disk_backend_commit_write_duration_seconds',
      'The latency distributions of commit.write called by bboltdb backend.',
      DISK_SECONDS,
    ),
    defragment: registry.histogram(
      'etcd_disk_backend_defrag_duration_seconds',
      'The latency distribution of backend defragmentation.',
      exponentialBounds(0.1, 2, 13),
    ),
    defragmentsNow: registry.gauge(
      'etcd_disk_defrag_inflight',
      'Whether or not defrag is active on the member. 1 means active, 0 means not.',
    ),
    snapshotRead: registry.histogram(
      'etcd_disk_backend_snapshot_duration_seconds',
      'The latency distribution of backend snapshots.',
      exponentialBounds(0.01, 2, 17),
    ),
  };
}

function snapshotMetrics(registry: Registry) {
  return {
    snapFileEncode: registry.histogram(
      'etcd_debugging_snap_save_marshalling_duration_seconds',
      'The marshalling cost distributions of save called by snapshot.',
      DISK_SECONDS,
    ),
    snapFileSave: registry.histogram(
      'etcd_debugging_snap_save_total_duration_seconds',
      'The total latency distributions of save called by snapshot.',
      DISK_SECONDS,
    ),
    snapFileSync: registry.histogram(
      'etcd_snap_fsync_duration_seconds',
      'The latency distributions of fsync called by snap.',
      DISK_SECONDS,
    ),
    snapDbSync: registry.histogram(
      'etcd_snap_db_fsync_duration_seconds',
      'The latency distributions of fsyncing .snap.db file',
      DISK_SECONDS,
    ),
    snapDbSave: registry.histogram(
      'etcd_snap_db_save_total_duration_seconds',
      'The total latency distributions of v3 snapshot save',
      exponentialBounds(0.1, 2, 10),
    ),
  };
}

/** `isSynced`: false with `--unsafe-no-fsync`, when no write waits for the disk. */
export function walObserver(metrics: StorageMetrics, isSynced: boolean): WalObserver {
  return {
    synced: (seconds) => {
      if (isSynced) metrics.walSync.observe(seconds);
    },
    encoded: (seconds) => metrics.walWrite.observe(seconds),
    wrote: (bytes) => {
      metrics.walBytes.value += bytes;
    },
  };
}

export function countCommit(metrics: StorageMetrics, timings: CommitTimings): void {
  metrics.commit.observeUs(timings.totalUs);
  metrics.commitRebalance.observe(0);
  metrics.commitSpill.observeUs(timings.buildUs);
  metrics.commitWrite.observeUs(timings.writeUs + timings.metaUs);
}
