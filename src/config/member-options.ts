// What a member is started with: the settled values behind flags, environment and config file.
//
// Whoever builds the options has checked each value alone (cli/ by the option table, embed/ by its
// own types); relations that need the disk or other members are checked at boot. All are readonly:
// what can change while the member runs is state, not an option.

import type { TokenOptions } from '../auth/token-options.js';
import {
  BATCH_OPS_MAX,
  PAGE_CACHE_BYTES,
  PEER_STREAM_SILENCE_MS,
  REQUEST_BYTES_MAX_DEFAULT,
  TXN_OPS_MAX_DEFAULT,
  WAL_PURGE_INTERVAL_MS,
  WAL_SEGMENT_BYTES,
  WATCH_PROGRESS_INTERVAL_MS,
} from '../base/limits.js';
import { type MemoryBudgets, memoryBudgets } from './memory-budgets.js';
import type { DiscoveryOptions, RegistryDiscovery } from './discovery-options.js';
import { type FeatureGates, GATES_STANDARD } from './feature-gates.js';
import type { OidcOptions } from '../auth/id-tokens.js';

/** Boot reads a database of a lower cost in about half a second, so it gets no index checkpoint. */
const CHECKPOINT_COST_BYTES_MIN = 256 * 1_048_576;

/** The history that auto-compaction keeps. */
export type Retention =
  | { readonly kind: 'periodic'; readonly periodMs: number }
  | { readonly kind: 'revision'; readonly revisions: number };

export interface JoinOptions extends Pick<RegistryDiscovery, 'endpoints' | 'tls' | 'account'> {
  readonly replaces: boolean;
  /** 0: no limit. */
  readonly timeoutMs: number;
}

export interface ReadReplicaOptions {
  readonly lagMsMax: number;
  readonly batchIntervalMs: number;
}

export interface BackupOptions {
  readonly url: string;
  /** Empty: no encryption. */
  readonly keyFile: string;
  readonly isCompressed: boolean;
  readonly snapshotIntervalMs: number;
  /** 0 keeps everything. */
  readonly retentionMs: number;
  readonly bufferBytes: number;
}

export interface MemberOptions extends MemoryBudgets {
  readonly name: string;
  readonly dataDir: string;
  /** Segments lie directly in it; undefined: `member/wal` below the data directory. */
  readonly walDir: string | undefined;

  /** Sorted, without duplicates. */
  readonly advertisePeerUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  /** Undefined where the member is not started from flags. */
  readonly listenPeerUrls?: readonly string[] | undefined;
  /** Name → peer URLs of every founding member, this one included. */
  readonly initialCluster: ReadonlyMap<string, readonly string[]>;
  /** What is wrong with it: refuses the founding of a member, and nothing else. */
  readonly initialClusterComplaint: string | undefined;
  readonly initialClusterState: 'new' | 'existing';
  readonly initialClusterToken: string;
  /** Where the founding members are found instead. */
  readonly discovery: DiscoveryOptions | undefined;
  /** The others are lost: go on without them. */
  readonly forceNewCluster: boolean;
  /** Restored members compare their data before they connect. */
  readonly checksRestore: boolean;
  readonly waitsForInitialMembers: boolean;
  readonly join?: JoinOptions;
  readonly readReplica?: ReadReplicaOptions;

  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly preVote: boolean;
  readonly fastFailover: boolean;
  readonly turnsClientsAway: boolean;
  readonly avoidsLeadership: boolean;
  readonly pageChecksums: boolean;
  /** 0: no scrub. */
  readonly scrubIntervalMs: number;
  readonly autoRepair: boolean;
  /** The first election after a start does not wait for a timeout. */
  readonly initialElectionTickAdvance: boolean;
  readonly learnersMax: number;
  /** How long a connection to another member may bring nothing, or take nothing. */
  readonly peerReadTimeoutMs: number;
  readonly peerWriteTimeoutMs: number;
  /** Refuse changes of the membership that could cost the quorum. */
  readonly strictReconfigCheck: boolean;
  /** How often the leader looks whether a downgrade is over; 0: never. */
  readonly downgradeCheckMs: number;

  /** Applied entries between two snapshots on disk. */
  readonly snapshotCount: number;
  /** Time between snapshots by the clock; 0: none. */
  readonly snapshotIntervalMs: number;
  readonly servesV2: boolean;
  readonly discardsV2Keys: boolean;
  /** The restore cost of the records between two snapshots; boot reads their entries from the WAL. */
  readonly snapshotCostBytes: number;
  /** Entries kept in the raft log behind a snapshot, for slow followers. */
  readonly snapshotCatchupEntries: number;
  /** Files kept of each kind; 0 keeps all. */
  readonly snapshotsMax: number;
  readonly walsMax: number;
  /** Between two looks for files that may go. */
  readonly purgeIntervalMs: number;
  /** Injected so that a simulation cuts segments often; 64,000,000 otherwise. */
  readonly walSegmentBytes: number;
  /** The restore cost from which the key index is checkpointed. Simulations lower it. */
  readonly checkpointCostBytes: number;

  /** As given: 0 is the default of 2 GiB, negative is none. */
  readonly quotaBackendBytes: number;
  readonly requestBytesMax: number;
  readonly txnOpsMax: number;
  readonly backendBatchIntervalMs: number;
  readonly backendBatchOperationsMax: number;
  readonly backup?: BackupOptions | undefined;
  /** History that is kept without anybody asking; undefined: all of it. */
  readonly retention: Retention | undefined;
  /** How often the leader compares all members, by everything (0: never) and by compactions. */
  readonly corruptCheckMs: number;
  readonly compactHashCheckMs: number;
  /** A start defragments the database if that frees so much; 0: never. */
  readonly bootstrapDefragMebibytes: number;
  /** Defragment online when this share of the file, and this many bytes, are free; 0: never. */
  readonly autoDefragRatio: number;
  readonly autoDefragMinBytes: number;
  readonly autoReclaim: boolean;
  readonly compactionBatchEntries: number;
  readonly compactionSleepMs: number;
  readonly watchProgressIntervalMs: number;

  /** Requests that take longer are told of. */
  readonly warningApplyMs: number;
  readonly warningCallMs: number;
  readonly accountsTraffic: boolean;

  /** What users show instead of their passwords. */
  readonly tokens: TokenOptions;
  readonly bcryptCost: number;
  readonly hasScram?: boolean;
  readonly oidc?: OidcOptions | undefined;
  /** A client without a token is whom its certificate names. */
  readonly clientCertAuth: boolean;
  /** Open calls, JWTs and leases are subject to changes of users and roles, unlike in Go etcd. */
  readonly hasStrictRevocation: boolean;

  /** Also how long each gRPC call takes, by method. */
  readonly hasExtensiveMetrics: boolean;

  /** Alpha and beta features that are on. */
  readonly featureGates: FeatureGates;
  /** Nothing is synced: a crash of the machine may take everything (for tests of others). */
  readonly unsafeNoFsync: boolean;
  /** Start although the machine offers no way to lock the database file. */
  readonly unsafeNoLock: boolean;
  /** How long a start waits for a member that uses the same directory; undefined: for ever. */
  readonly lockWaitMs: number | undefined;
}

/** etcd's defaults for everything that has one without a name, directory or address. */
export const MEMBER_DEFAULTS = {
  walDir: undefined,
  initialClusterComplaint: undefined,
  initialClusterState: 'new',
  initialClusterToken: 'etcd-cluster',
  discovery: undefined,
  forceNewCluster: false,
  checksRestore: true,
  waitsForInitialMembers: true,
  heartbeatIntervalMs: 100,
  electionTimeoutMs: 1000,
  preVote: true,
  fastFailover: true,
  turnsClientsAway: false,
  avoidsLeadership: false,
  pageChecksums: true,
  scrubIntervalMs: 6 * 3_600_000,
  autoRepair: false,
  learnersMax: 1,
  peerReadTimeoutMs: PEER_STREAM_SILENCE_MS,
  peerWriteTimeoutMs: PEER_STREAM_SILENCE_MS,
  strictReconfigCheck: true,
  initialElectionTickAdvance: true,
  downgradeCheckMs: 5000,
  snapshotCount: 10_000,
  snapshotIntervalMs: 0,
  servesV2: false,
  discardsV2Keys: false,
  snapshotCostBytes: 256 * 1_048_576,
  snapshotCatchupEntries: 5000,
  snapshotsMax: 5,
  walsMax: 5,
  purgeIntervalMs: WAL_PURGE_INTERVAL_MS,
  walSegmentBytes: WAL_SEGMENT_BYTES,
  checkpointCostBytes: CHECKPOINT_COST_BYTES_MIN,
  quotaBackendBytes: 0,
  requestBytesMax: REQUEST_BYTES_MAX_DEFAULT,
  txnOpsMax: TXN_OPS_MAX_DEFAULT,
  backendBatchIntervalMs: 0,
  backendBatchOperationsMax: BATCH_OPS_MAX,
  ...memoryBudgets(Number.POSITIVE_INFINITY),
  valueCacheBytes: PAGE_CACHE_BYTES,
  retention: undefined,
  corruptCheckMs: 0,
  compactHashCheckMs: 60_000,
  bootstrapDefragMebibytes: 0,
  autoReclaim: false,
  autoDefragRatio: 0,
  autoDefragMinBytes: 67_108_864,
  compactionBatchEntries: 1000,
  compactionSleepMs: 10,
  watchProgressIntervalMs: WATCH_PROGRESS_INTERVAL_MS,
  warningApplyMs: 100,
  warningCallMs: 300,
  accountsTraffic: true,
  tokens: { kind: 'simple', ttlSeconds: 300 },
  bcryptCost: 10,
  clientCertAuth: false,
  hasStrictRevocation: true,
  hasExtensiveMetrics: false,
  featureGates: GATES_STANDARD,
  unsafeNoFsync: false,
  unsafeNoLock: false,
  lockWaitMs: undefined,
} as const satisfies Partial<MemberOptions>;

/** How long a request waits for raft: 5 s and two elections (etcd: ServerConfig.ReqTimeout). */
export function requestTimeoutMs(options: MemberOptions): number {
  return 5000 + 2 * options.electionTimeoutMs;
}

/** Election timeout in ticks, as etcd divides it. */
export function electionTicks(options: MemberOptions): number {
  return Math.floor(options.electionTimeoutMs / options.heartbeatIntervalMs);
}

/**
 * The shortest lease in whole seconds: one and a half election timeouts, so that its holder finds
 * the next leader before it ends.
 */
export function leaseTtlSecondsMin(options: MemberOptions): number {
  const ticks = Math.floor((3 * electionTicks(options)) / 2);
  return Math.ceil((ticks * options.heartbeatIntervalMs) / 1000);
}
