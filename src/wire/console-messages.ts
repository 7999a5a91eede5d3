// The JSON of the web console's routes. As in the gateway, IDs are decimal and keys are base64.

export interface PermissionMessage {
  readonly permType?: 'READ' | 'WRITE' | 'READWRITE';
  readonly key?: string;
  readonly range_end?: string;
}

export interface SessionMessage {
  readonly authEnabled: boolean;
  readonly hasLeader: boolean;
  readonly user: string;
  /** Also true while authentication is disabled. */
  readonly isRoot: boolean;
  readonly tenant?: string;
  readonly roles: readonly string[];
  readonly permissions: readonly PermissionMessage[];
}

export interface MemberStatus {
  readonly id: string;
  readonly version: string;
  /** '0' while the member knows no leader. */
  readonly leader: string;
  readonly term: number;
  readonly revision: number;
  readonly raftIndex: number;
  readonly appliedIndex: number;
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly dbSizeQuota: number;
  /** A learner that runs with --read-replica. Only the member itself knows this. */
  readonly isReadReplica?: boolean;
  /** The members that it lists. */
  readonly memberIds?: readonly string[];
  /** The lines of /metrics that diagnosis reads. */
  readonly metrics: string;
}

export interface MemberReport {
  readonly id: string;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
  readonly isReachable: boolean;
  readonly error?: string;
  /** Absent if there was no contact since the serving member started. */
  readonly lastContactAgoMs?: number;
  /** Absent if the member is unreachable or has no console, like Go etcd. */
  readonly status?: MemberStatus;
}

export interface ClusterReport {
  readonly localId: string;
  readonly clusterId?: string;
  readonly nowMs: number;
  readonly members: readonly MemberReport[];
  readonly alarms: readonly { readonly memberId: string; readonly kind: string }[];
}

/** Covers the interval that ends at `timeMs`. A percentile is null without observations. */
export interface MetricSample {
  readonly timeMs: number;
  readonly readsPerSecond: number;
  readonly writesPerSecond: number;
  readonly failuresPerSecond: number;
  readonly latencyP50Ms: number | null;
  readonly latencyP99Ms: number | null;
  readonly fsyncP50Ms: number | null;
  readonly fsyncP99Ms: number | null;
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly leaderChanges: number;
}
