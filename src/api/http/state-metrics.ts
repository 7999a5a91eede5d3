// The families that tell what a member's state is: read from it when somebody looks at the page.
//
// Names, types and help texts are etcd's, oddities included (gauges that end in `_total`), because
// its alert rules and dashboards read them. Source: etcd server/etcdserver/metrics.go,
// server/storage/mvcc/metrics.go.

import type { Registry } from '../../base/metrics.js';
import { hex } from '../../base/units.js';
import { RELEASE, SERVER_VERSION, versionText } from '../../base/version.js';
import { type FeatureGate, GATES } from '../../config/feature-gates.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import { alarmName } from './probes.js';
import { declareZeros } from './zero-metrics.js';
import type { MetricsView } from '../server-views.js';
import { sampleTenants } from '../tenants/gauges.js';
import { LEARNER_LIMIT_METRIC } from '../../cluster/capacity.js';

export function sampleState(registry: Registry, server: MetricsView): void {
  sampleTenants(server);
  sampleMember(registry, server);
  sampleCluster(registry, server);
  sampleConsensus(registry, server);
  sampleDatabase(registry, server);
  sampleStore(registry, server);
  sampleWatchers(registry, server);
  declareZeros(registry);
}

function sampleMember(registry: Registry, server: MetricsView): void {
  registry
    .gauges(
      'etcd_server_version',
      "Which version is running. 1 for 'server_version' label with current version.",
      ['server_version'],
    )
    .of(versionText(SERVER_VERSION)).value = 1;
  registry.diagnostic
    .gauges('etcd_server_release', "1 for the 'release' label with the running etcd-ts release.", [
      'release',
    ])
    .of(RELEASE).value = 1;
  registry
    .gauges(
      'etcd_server_id',
      "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
      ['server_id'],
    )
    .of(hex(server.localId)).value = 1;
  const gates = registry.gauges(
    'etcd_server_feature_enabled',
    'Whether or not a feature is enabled. 1 is enabled, 0 is not.',
    ['name', 'stage'],
  );
  for (const [name, isOn] of Object.entries(server.options.featureGates)) {
    gates.of(name, GATES[name as FeatureGate].stage).value = Number(isOn);
  }
  registry.sampled(
    'gauge',
    'etcd_server_is_learner',
    'Whether or not this member is a learner. 1 if is, 0 otherwise.',
    () => Number(server.state.membership.isLocalLearner()),
  );
  registry.diagnostic.sampled(
    'gauge',
    LEARNER_LIMIT_METRIC,
    'The value of --max-learners, which a joining member checks.',
    () => server.options.learnersMax,
  );
  registry.diagnostic.sampled(
    'gauge',
    'etcd_server_avoids_leadership',
    '1 if this member has --avoid-leadership, 0 otherwise.',
    () => Number(server.options.avoidsLeadership),
  );
  const { replica } = server;
  if (replica !== undefined) {
    registry.diagnostic.sampled(
      'gauge',
      'etcd_server_read_replica_lag_seconds',
      'Upper bound on the age of the data on this read replica.',
      () => replica.lagMs / 1000,
    );
  }
  registry.sampled(
    'gauge',
    'etcd_server_quota_backend_bytes',
    'Current backend storage quota size in bytes.',
    () => server.quotaBytesShown,
  );
}

/** The cluster as this member sees it. */
function sampleCluster(registry: Registry, server: MetricsView): void {
  const { localId } = server;
  registry.states(
    'etcd_cluster_version',
    "Which version is running. 1 for 'cluster_version' label with current cluster version",
    ['cluster_version'],
    () => {
      const version = server.state.membership.clusterVersion();
      return version === undefined ? [] : [[`${version.major}.${version.minor}`]];
    },
  );
  registry.states(
    'etcd_network_known_peers',
    'The current number of known peers.',
    ['Local', 'Remote'],
    () => server.state.membership.members().map(({ id }) => [hex(localId), hex(id)]),
  );
  registry.states(
    'etcd_debugging_server_alarms',
    "Alarms for every member in cluster. 1 for 'server_id' label with current ID. 2 for 'alarm_type' label with type of this alarm",
    ['alarm_type', 'server_id'],
    () =>
      server.state.alarms.list(AlarmType.none).map(({ alarm, memberId }) => {
        return [alarmName(alarm), hex(memberId)];
      }),
  );
  registry.sampled(
    'gauge',
    'etcd_debugging_auth_revision',
    'The current revision of auth store.',
    () => server.state.auth.revision,
  );
}

function sampleConsensus(registry: Registry, server: MetricsView): void {
  registry.sampled(
    'gauge',
    'etcd_server_has_leader',
    'Whether or not a leader exists. 1 is existence, 0 is not.',
    () => Number(server.lead !== 0n),
  );
  registry.diagnostic.sampled(
    'gauge',
    'etcd_server_is_leader',
    'Whether or not this member is a leader. 1 if is, 0 otherwise.',
    () => Number(server.isLeader()),
  );
  registry.sampled(
    'gauge',
    'etcd_server_proposals_committed_total',
    'The total number of consensus proposals committed.',
    () => server.committedIndex,
  );
  registry.sampled(
    'gauge',
    'etcd_server_proposals_applied_total',
    'The total number of consensus proposals applied.',
    () => server.appliedIndex,
  );
  registry.sampled(
    'gauge',
    'etcd_server_proposals_pending',
    'The current number of pending proposals to commit.',
    () => server.requests.proposals.pending,
  );
}

function sampleDatabase(registry: Registry, server: MetricsView): void {
  registry.sampled(
    'gauge',
    'etcd_mvcc_db_total_size_in_bytes',
    'Total size of the underlying database physically allocated in bytes.',
    () => server.state.backend.sizeBytes(),
  );
  registry.sampled(
    'gauge',
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    'Total size of the underlying database logically in use in bytes.',
    () => server.state.backend.sizeInUseBytes(),
  );
  registry.sampled(
    'gauge',
    'etcd_mvcc_db_open_read_transactions',
    'The number of currently open read transactions',
    () => server.state.backend.pinCount(),
  );
}

function sampleWatchers(registry: Registry, server: MetricsView): void {
  registry.sampled(
    'gauge',
    'etcd_debugging_mvcc_watcher_total',
    'Total number of watchers.',
    () => server.watch.watchersCount,
  );
  registry.sampled(
    'gauge',
    'etcd_debugging_mvcc_slow_watcher_total',
    'Total number of unsynced slow watchers.',
    () => server.watch.behindCount,
  );
}

function sampleStore(registry: Registry, server: MetricsView): void {
  registry.diagnostic.sampled(
    'gauge',
    'etcd_debugging_mvcc_keys_total',
    'Total number of keys.',
    () => server.state.store.keysCount,
  );
  registry.diagnostic.sampled(
    'gauge',
    'etcd_debugging_mvcc_current_revision',
    'The current revision of store.',
    () => server.state.store.currentRevision,
  );
  registry.diagnostic.sampled(
    'gauge',
    'etcd_debugging_mvcc_compact_revision',
    'The revision of the last compaction in store.',
    () => server.state.store.compactRevision,
  );
}
