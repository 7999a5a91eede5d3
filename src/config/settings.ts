// From the texts of options to what a member is started with. That they fit together was looked at
// before (validation.ts). Source: etcd server/embed/config.go.

import { PEER_STREAM_SILENCE_MS, WATCH_PROGRESS_INTERVAL_MS_MIN } from '../base/limits.js';
import { absolutePath } from '../host/node/node-disk.js';
import { withoutTrailingSeparators } from '../host/node/node-paths.js';
import type { OptionRow } from './option-row.js';
import { OPTIONS } from './options.js';
import { MEMBER_DEFAULTS, type MemberOptions } from './member-options.js';
import { backupOptions } from './backup-settings.js';
import { clusterOptions } from './cluster-settings.js';
import { parseBoolean, parseDurationMs } from './flag-values.js';
import { type ListenSettings, listenSettings } from './listen-settings.js';
import type { OptionReader } from './option-reader.js';
import { retentionOf } from './retention.js';
import { scalingOptions } from './scaling-settings.js';
import { userOptions } from './user-settings.js';
import { type Directories, walDirComplaint } from './wal-directory.js';
import { memoryLimitBytes } from '../host/node/node-limits.js';
import { type MemoryBudgets, memoryBudgets } from './memory-budgets.js';

export interface Settings extends ListenSettings {
  readonly member: MemberOptions;
  readonly reusesPorts: boolean;
}

/** A text says what this version cannot do. */
export function settle(read: OptionReader): Settings | string {
  const complaint = unservedComplaint(read) ?? walDirComplaint(directories(read));
  if (complaint !== undefined) return complaint;
  return {
    member: memberOptions(read),
    reusesPorts: read.boolean('socket-reuse-port'),
    ...listenSettings(read, directories(read).dataDir),
  };
}

/** Nobody shall believe in a protection or a limit that is not there. */
function unservedComplaint(read: OptionReader): string | undefined {
  const row = OPTIONS.find(
    (option) =>
      option.isUnsupported &&
      read.isGiven(option.name) &&
      !isStandard(option, read.text(option.name)),
  );
  if (row === undefined) return undefined;
  return `--${row.name} has no effect in this version; remove it`;
}

function isStandard({ type, standard }: OptionRow, value: string): boolean {
  if (type === 'bool') return parseBoolean(value) === parseBoolean(standard);
  if (type === 'duration') return parseDurationMs(value) === parseDurationMs(standard);
  return value === standard;
}

/** Without slashes at the end: names beside them (`<wal-dir>.tmp`) are made by appending. */
export function directories(read: OptionReader): Directories {
  const dataDir = read.text('data-dir') || `${read.text('name')}.etcd`;
  const walDir = read.text('wal-dir');
  return {
    dataDir: withoutTrailingSeparators(dataDir),
    walDir: walDir === '' ? undefined : absolutePath(walDir),
  };
}

function memberOptions(read: OptionReader): MemberOptions {
  return {
    ...MEMBER_DEFAULTS,
    name: read.text('name'),
    ...directories(read),
    ...clusterOptions(read),
    ...scalingOptions(read),
    advertisePeerUrls: read.urls('initial-advertise-peer-urls'),
    listenPeerUrls: read.urls('listen-peer-urls'),
    advertiseClientUrls: read.urls('advertise-client-urls'),
    heartbeatIntervalMs: read.integer('heartbeat-interval'),
    electionTimeoutMs: read.integer('election-timeout'),
    preVote: read.boolean('pre-vote'),
    fastFailover: read.boolean('fast-failover'),
    turnsClientsAway: read.boolean('turn-clients-away'),
    avoidsLeadership: read.boolean('avoid-leadership'),
    checksRestore: read.boolean('restore-check'),
    learnersMax: read.integer('max-learners'),
    peerReadTimeoutMs: Math.max(PEER_STREAM_SILENCE_MS, read.durationMs('raft-read-timeout')),
    peerWriteTimeoutMs: Math.max(PEER_STREAM_SILENCE_MS, read.durationMs('raft-write-timeout')),
    strictReconfigCheck: read.boolean('strict-reconfig-check'),
    initialElectionTickAdvance: read.boolean('initial-election-tick-advance'),
    downgradeCheckMs: read.durationMs('downgrade-check-time'),
    snapshotCount: read.integerOr('snapshot-count'),
    snapshotIntervalMs: 1000 * read.integer('snapshot-interval'),
    discardsV2Keys: read.boolean('discard-v2-keys'),
    servesV2: read.boolean('enable-v2'),
    snapshotCatchupEntries: read.integerOr('snapshot-catchup-entries'),
    snapshotsMax: read.integer('max-snapshots'),
    walsMax: read.integer('max-wals'),
    quotaBackendBytes: read.integer('quota-backend-bytes'),
    ...budgetsOf(read),
    requestBytesMax: read.integer('max-request-bytes'),
    txnOpsMax: read.integer('max-txn-ops'),
    backendBatchIntervalMs: read.durationMs('backend-batch-interval'),
    backendBatchOperationsMax: read.integerOr('backend-batch-limit'),
    retention: retentionOf(read),
    corruptCheckMs: read.durationMs('corrupt-check-time'),
    compactHashCheckMs: read.durationMs('compact-hash-check-time'),
    bootstrapDefragMebibytes: read.integer('bootstrap-defrag-threshold-megabytes'),
    pageChecksums: read.boolean('page-checksums'),
    scrubIntervalMs: read.durationMs('scrub-interval'),
    autoReclaim: read.boolean('auto-reclaim'),
    autoRepair: read.boolean('auto-repair'),
    autoDefragRatio: Number(read.text('auto-defrag-ratio')),
    autoDefragMinBytes: read.integer('auto-defrag-min-bytes'),
    compactionBatchEntries: read.integerOr('compaction-batch-limit'),
    compactionSleepMs: read.durationMsOrDefault('compaction-sleep-interval'),
    watchProgressIntervalMs: Math.max(
      WATCH_PROGRESS_INTERVAL_MS_MIN,
      read.durationMsOrDefault('watch-progress-notify-interval'),
    ),
    // Any other word is taken for `basic`, as by etcd.
    hasExtensiveMetrics: read.text('metrics') === 'extensive',
    accountsTraffic: read.boolean('traffic-accounting'),
    warningApplyMs: read.durationMs('warning-apply-duration'),
    warningCallMs: read.durationMsOrDefault('warning-unary-request-duration'),
    ...userOptions(read),
    backup: backupOptions(read),
    clientCertAuth: read.boolean('client-cert-auth'),
    hasStrictRevocation: read.boolean('auth-strict-revocation'),
    featureGates: read.gates(),
    unsafeNoFsync: read.boolean('unsafe-no-fsync'),
    unsafeNoLock: read.boolean('unsafe-no-lock'),
  };
}

function budgetsOf(read: OptionReader): MemoryBudgets {
  const budgets = memoryBudgets(memoryLimitBytes());
  return {
    ...budgets,
    valueCacheBytes: read.integerOr('value-cache-bytes', budgets.valueCacheBytes),
  };
}
