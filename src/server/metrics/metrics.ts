// What is counted in a member, room by room; handed down from here to the rooms below.
//
// Names, types and help texts are etcd's, oddities included, because its alert rules and dashboards
// read them. Source: etcd server/etcdserver/metrics.go, txn/metrics.go.

import { loopDelayHistogram } from '../../base/loop-delay.js';
import { exponentialBounds, type Family, Registry, type Scalar } from '../../base/metrics.js';
import { type LeaseMetrics, leaseMetrics } from '../../lease/metrics.js';
import { type StoreMetrics, storeMetrics } from '../../mvcc/metrics.js';
import { type PeerMetrics, peerMetrics } from '../../peer/metrics.js';
import { type StorageMetrics, storageMetrics } from '../../storage/metrics.js';
import { type TenantMetrics, tenantMetrics } from './tenant-metrics.js';

export interface MemberMetrics {
  readonly registry: Registry;
  readonly storage: StorageMetrics;
  readonly store: StoreMetrics;
  readonly leases: LeaseMetrics;
  readonly peers: PeerMetrics;
  readonly server: ServerMetrics;
  readonly tenants: TenantMetrics;
  readonly counterSwaps: Family<Scalar>;
}

export function newMemberMetrics(): MemberMetrics {
  const registry = new Registry();
  return {
    registry,
    storage: storageMetrics(registry),
    store: storeMetrics(registry),
    leases: leaseMetrics(registry),
    peers: peerMetrics(registry),
    server: serverMetrics(registry),
    tenants: tenantMetrics(registry),
    counterSwaps: registry.counters(
      'etcd_counter_batches_total',
      'Transactions proposed for increments. The result is success, conflict or error.',
      ['result'],
    ),
  };
}

export type ServerMetrics = ReturnType<typeof serverMetrics>;

export function serverMetrics(registry: Registry) {
  return {
    ...consensusMetrics(registry),
    ...requestMetrics(registry),
    ...memberMetrics(registry),
    loopDelay: loopDelayHistogram(registry),
  };
}

function consensusMetrics(registry: Registry) {
  return {
    leaderChanges: registry.counter(
      'etcd_server_leader_changes_seen_total',
      'The number of leader changes seen.',
    ),
    foreignPeer: registry.diagnostic.gauges(
      'etcd_server_foreign_peer',
      '1 while a member of another history with the same cluster ID is in contact.',
      ['Remote'],
    ),
    foreignPeerRevision: registry.diagnostic.gauges(
      'etcd_server_foreign_peer_revision',
      'The revision of that member, or 0 if it is unknown.',
      ['Remote'],
    ),
    peerUrlMismatch: registry.diagnostic.gauges(
      'etcd_server_peer_url_mismatch',
      '1 while the peer URLs that the cluster has stored for this member differ from its flags.',
      ['configured', 'stored', 'stored_is_reachable'],
    ),
    failoverActions: registry.counters(
      'etcd_server_failover_actions_total',
      'Automatic actions that hid a failed process, disk or link from clients.',
      ['action'],
    ),
    lastFailoverAction: registry.diagnostic.gauges(
      'etcd_server_failover_last_action_timestamp_seconds',
      'Unix time of the last such action.',
      ['action'],
    ),
    storageStalled: registry.diagnostic.gauges(
      'etcd_server_storage_stalled',
      '1 while the wal or the database of this member hangs, or cannot keep up with the log.',
      ['part'],
    ),
    walLag: registry.diagnostic.gauge(
      'etcd_server_wal_lag_entries',
      'Committed entries that this member has received, but not yet synced to its own WAL.',
    ),
    lateHeartbeats: registry.counter(
      'etcd_server_heartbeat_send_failures_total',
      'The total number of leader heartbeat send failures (likely overloaded from slow disk).',
    ),
    proposalsFailed: registry.counter(
      'etcd_server_proposals_failed_total',
      'The total number of failed proposals seen.',
    ),
    readIndexesFailed: registry.counter(
      'etcd_server_read_indexes_failed_total',
      'The total number of failed read indexes seen.',
    ),
    readIndexesSlow: registry.counter(
      'etcd_server_slow_read_indexes_total',
      "The total number of pending read indexes not in sync with leader's or timed out read index requests.",
    ),
  };
}

function requestMetrics(registry: Registry) {
  return {
    requestSeconds: registry.histograms(
      'etcd_server_request_duration_seconds',
      'Response latency distribution in seconds for each type.',
      { labels: ['success', 'type'], bounds: exponentialBounds(0.001, 2, 14) },
    ),
    applySeconds: registry.histograms(
      'etcd_server_apply_duration_seconds',
      'The latency distributions of v2 apply called by backend.',
      { labels: ['op', 'success', 'version'], bounds: exponentialBounds(0.0001, 2, 20) },
    ),
    rangeSeconds: registry.histograms(
      'etcd_server_range_duration_seconds',
      'The latency distributions of txn.Range',
      { labels: ['success'], bounds: exponentialBounds(0.0001, 2, 20) },
    ),
    clientRequests: registry.counters(
      'etcd_server_client_requests_total',
      'The total number of client requests per client version.',
      ['client_api_version', 'type'],
    ),
    streamFailures: registry.counters(
      'etcd_network_server_stream_failures_total',
      'The total number of stream failures from the local server.',
      ['API', 'Type'],
    ),
    slowApplies: registry.counter(
      'etcd_server_slow_apply_total',
      'The total number of slow apply requests (likely overloaded from slow disk).',
    ),
  };
}

function memberMetrics(registry: Registry) {
  return {
    snapshotsInstalled: registry.gauge(
      'etcd_server_snapshot_apply_in_progress_total',
      '1 if the server is applying the incoming snapshot. 0 if none.',
    ),
    reclaimActions: registry.diagnostic.counters(
      'etcd_server_reclaim_actions_total',
      'Actions of --auto-reclaim: compaction, defragmentation or write-delay.',
      ['action'],
    ),
    reclaimObstacle: registry.diagnostic.gauges(
      'etcd_server_reclaim_obstacle',
      '1 if live-data, pinned, disk-full, write-rate or leader has hindered --auto-reclaim in the last 30 s.',
      ['reason'],
    ),
    promotions: registry.counter(
      'etcd_server_learner_promote_successes',
      'The total number of successful learner promotions while this member is leader.',
    ),
    failedPromotions: registry.counters(
      'etcd_server_learner_promote_failures',
      'The total number of failed learner promotions (likely learner not ready) while this member is leader.',
      ['Reason'],
    ),
  };
}
