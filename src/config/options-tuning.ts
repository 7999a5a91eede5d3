// Flags about logs, monitoring, features, and those that are unsafe.
// Rows of the table in options.ts, where the rules for them stand; in the order of `etcd --help`.

import { durationText } from '../base/quantities.js';
import { MEMBER_DEFAULTS } from './member-options.js';
import { optionRows } from './option-row.js';

export const MONITORING_OPTIONS = optionRows([
  {
    name: 'enable-pprof',
    type: 'bool',
    standard: 'false',
    help: 'Enable runtime profiling data via HTTP server, at /debug/pprof/ on client URLs.',
  },
  {
    name: 'metrics',
    type: 'string',
    standard: 'basic',
    help: "Set level of detail for exported metrics, specify 'extensive' to include server side grpc histogram metrics.",
  },
  {
    name: 'listen-metrics-urls',
    type: 'urls',
    standard: '',
    help: 'List of URLs to listen on for the /metrics and /health endpoints.',
  },
]);

export const LOGGING_OPTIONS = optionRows([
  {
    name: 'logger',
    type: 'string',
    standard: 'zap',
    help: 'Currently only supports zap for structured logging.',
  },
  {
    name: 'log-outputs',
    type: 'set',
    standard: 'default',
    help: "Specify 'stdout' or 'stderr' to skip journald logging, or list of comma separated output targets.",
  },
  {
    name: 'log-level',
    type: 'string',
    standard: 'info',
    help: 'Configures log level. Only supports debug, info, warn, error, panic, or fatal.',
  },
  {
    name: 'log-format',
    type: 'string',
    standard: 'json',
    help: 'Configures log format.',
  },
  {
    name: 'enable-log-rotation',
    type: 'bool',
    standard: 'false',
    help: 'Enable log rotation of a single log-outputs file target.',
  },
  {
    name: 'log-rotation-config-json',
    type: 'string',
    standard:
      '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
    help: 'Configures log rotation if enabled with a JSON logger config.',
  },
  {
    name: 'warning-unary-request-duration',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.warningCallMs * 1000),
    help: 'Set time duration after which a warning is logged if a unary request takes more than this duration.',
  },
  {
    name: 'traffic-accounting',
    isExtension: true,
    type: 'bool',
    standard: String(MEMBER_DEFAULTS.accountsTraffic),
    help: 'Count the requests of the last five minutes by client, method and key, for etcdctl top and the console.',
  },
]);

export const TRACING_OPTIONS = optionRows([
  {
    name: 'enable-distributed-tracing',
    type: 'bool',
    standard: 'false',
    help: 'Enable distributed tracing.',
  },
  {
    name: 'distributed-tracing-address',
    type: 'string',
    standard: 'localhost:4317',
    help: 'Distributed tracing collector address.',
  },
  {
    name: 'distributed-tracing-service-name',
    type: 'string',
    standard: 'etcd',
    help: 'Distributed tracing service name.',
  },
  {
    name: 'distributed-tracing-instance-id',
    type: 'string',
    standard: '',
    help: 'Distributed tracing instance ID.',
  },
  {
    name: 'distributed-tracing-sampling-rate',
    type: 'int',
    standard: '0',
    help: 'Number of samples to collect per million spans.',
  },
]);

export const FEATURE_OPTIONS = optionRows([
  {
    name: 'corrupt-check-time',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.corruptCheckMs * 1000),
    help: 'Duration of time between cluster corruption check passes.',
  },
  {
    name: 'compact-hash-check-time',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.compactHashCheckMs * 1000),
    help: 'Duration of time between leader checks followers compaction hashes.',
  },
  {
    name: 'compaction-batch-limit',
    type: 'int',
    standard: String(MEMBER_DEFAULTS.compactionBatchEntries),
    help: 'Sets the maximum revisions deleted in each compaction batch.',
  },
  {
    name: 'peer-skip-client-san-verification',
    type: 'bool',
    standard: 'false',
    inFile: 'peer-transport-security.skip-client-san-verification',
    help: 'Skip verification of SAN field in client certificate for peer connections.',
  },
  {
    name: 'watch-progress-notify-interval',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.watchProgressIntervalMs * 1000),
    help: 'Duration of periodic watch progress notifications.',
  },
  {
    name: 'warning-apply-duration',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.warningApplyMs * 1000),
    help: 'Warning is generated if requests take more than this duration.',
  },
  {
    name: 'bootstrap-defrag-threshold-megabytes',
    type: 'uint',
    standard: String(MEMBER_DEFAULTS.bootstrapDefragMebibytes),
    help: 'Enable the defrag during etcd server bootstrap on condition that it will free at least the provided threshold of disk space.',
  },
  {
    name: 'max-learners',
    type: 'int',
    standard: String(MEMBER_DEFAULTS.learnersMax),
    help: 'Set the max number of learner members allowed in the cluster membership.',
  },
  {
    name: 'compaction-sleep-interval',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.compactionSleepMs * 1000),
    help: 'Sets the sleep interval between each compaction batch.',
  },
  {
    name: 'downgrade-check-time',
    type: 'duration',
    standard: durationText(MEMBER_DEFAULTS.downgradeCheckMs * 1000),
    help: 'Duration of time between two downgrade status checks.',
  },
  {
    name: 'snapshot-catchup-entries',
    type: 'uint64',
    standard: String(MEMBER_DEFAULTS.snapshotCatchupEntries),
    help: 'Number of entries for a slow follower to catch up after compacting the raft log.',
  },
]);

export const UNSAFE_OPTIONS = optionRows([
  {
    name: 'force-new-cluster',
    type: 'bool',
    standard: String(MEMBER_DEFAULTS.forceNewCluster),
    help: 'Force to create a new one member cluster.',
  },
  {
    name: 'unsafe-no-fsync',
    type: 'bool',
    standard: String(MEMBER_DEFAULTS.unsafeNoFsync),
    help: 'Disables fsync, unsafe, will cause data loss.',
  },
  {
    name: 'unsafe-no-lock',
    type: 'bool',
    standard: String(MEMBER_DEFAULTS.unsafeNoLock),
    isExtension: true,
    help: 'Start even if file locking is unavailable for the database file.',
  },
]);

export const PROGRAM_OPTIONS = optionRows([
  {
    name: 'config-file',
    type: 'string',
    standard: '',
    inFile: '',
    help: 'Path to the server configuration file.',
  },
  {
    name: 'version',
    type: 'bool',
    standard: 'false',
    inFile: '',
    help: 'Print the version and exit.',
  },
]);
