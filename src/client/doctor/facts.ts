// The input and output of `diagnose`. etcdctl and the console collect the facts in their own ways,
// and leave out what they cannot find out.

import type { Metrics } from './metrics-text.js';

export interface MemberStatus {
  readonly version: string;
  readonly hasLeader: boolean;
  readonly committedIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly dbBytes: number;
  readonly dbInUseBytes: number;
  /** 0 or less if there is none, or it is unknown. */
  readonly quotaBytes: number;
  /** Of the whole cluster. The type is NOSPACE or CORRUPT. */
  readonly alarms: readonly { readonly memberId: string; readonly type: string }[];
}

export interface MemberFacts {
  /** Hexadecimal. */
  readonly id: string;
  readonly name: string;
  readonly isLearner: boolean;
  /** It responded, or a member that responded has a peer connection to it. */
  readonly isUp: boolean;
  readonly endpoint?: string | undefined;
  /** Why its endpoint returned no status. */
  readonly error?: string | undefined;
  readonly status?: MemberStatus | undefined;
  /** For a member without a status. */
  readonly version?: string | undefined;
  /** Entries that it lacks although they were committed at least a second ago. */
  readonly lagEntries?: number | undefined;
  readonly metrics?: Metrics | undefined;
  /** From a few seconds before `metrics`. */
  readonly earlierMetrics?: Metrics | undefined;
}

export interface CertificateFacts {
  /** A URL or a file. */
  readonly source: string;
  /** The flag that names its file. */
  readonly flag: string;
  /** Undefined if it could not be read. */
  readonly expiresMs: number | undefined;
}

export interface ClusterFacts {
  readonly nowMs: number;
  readonly members: readonly MemberFacts[];
  /** Undefined if they were not inspected. */
  readonly certificates?: readonly CertificateFacts[];
}

export interface Observation {
  /** `info` is advice, or a check that could not run. Only the last two are problems. */
  readonly severity: 'ok' | 'info' | 'warning' | 'critical';
  readonly message: string;
  /** The ID of the member that it concerns. */
  readonly member?: string;
  /** What to do, as a sentence that introduces `commands`. */
  readonly fix?: string;
  readonly commands?: readonly string[];
}

export interface Finding extends Observation {
  readonly check: string;
}

/** Unlike the Status RPC, metrics need no login, and a login needs a quorum. */
export function statusFromMetrics(metrics: Metrics): MemberStatus {
  const value = (name: string): number => metrics.value(`etcd_${name}`) ?? 0;
  return {
    version: metrics.active('etcd_server_version')[0]?.server_version ?? '',
    hasLeader: value('server_has_leader') === 1,
    committedIndex: value('server_proposals_committed_total'),
    appliedIndex: value('server_proposals_applied_total'),
    revision: value('debugging_mvcc_current_revision'),
    dbBytes: value('mvcc_db_total_size_in_bytes'),
    dbInUseBytes: value('mvcc_db_total_size_in_use_in_bytes'),
    quotaBytes: value('server_quota_backend_bytes'),
    alarms: metrics
      .active('etcd_debugging_server_alarms')
      .map((labels) => ({ memberId: labels.server_id, type: labels.alarm_type })),
  };
}
