// What an applied entry answers, as values: api/ gives each its header and its bytes.
//
// The union is closed: an entry kind that answers something new adds its arm here, and the compiler
// names every place that must know it.

import type { EtcdError } from '../../base/errors.js';
import type { LeaseId, Revision } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { DeleteResult, PutResult, RangeResult, TxnResult } from '../../mvcc/answers.js';
import type { Permission } from '../../wire/gen/authpb.js';
import type { AlarmMember } from '../../wire/gen/etcdserverpb.js';

export interface CompactionApplied {
  readonly kind: 'compaction';
  readonly revision: Revision;
  /** Set when the compaction was refused; a physical one still waits for those before it. */
  readonly refusal: EtcdError | undefined;
  /**
   * `run` is called when all queued passes are over and durable; at once if they are. Only for a
   * physical compaction: the others wait for nobody.
   */
  readonly whenFinished: (run: () => void) => void;
}

export interface AlarmApplied {
  readonly kind: 'alarm';
  readonly alarms: readonly AlarmMember[];
}

export interface MembersApplied {
  readonly kind: 'members';
  readonly members: readonly MemberRecord[];
}

/** A granted lease. */
export interface LeaseApplied {
  readonly kind: 'lease';
  readonly id: LeaseId;
  /** As granted, which may be more than what was asked for. */
  readonly ttlSeconds: number;
}

export interface AuthStatusApplied {
  readonly kind: 'auth-status';
  readonly isEnabled: boolean;
  readonly revision: number;
}

/** Of users, of roles, or of the roles that a user has. */
export interface NamesApplied {
  readonly kind: 'names';
  readonly names: readonly string[];
}

export interface PermissionsApplied {
  readonly kind: 'permissions';
  readonly permissions: readonly Permission[];
}

/** Of a login. */
export interface TokenApplied {
  readonly kind: 'token';
  readonly token: string;
}

/** An entry whose effect is its whole answer (attributes, versions, a revoked lease). */
export interface DoneApplied {
  readonly kind: 'done';
}

export type Applied =
  | PutResult
  | DeleteResult
  | TxnResult
  | RangeResult
  | CompactionApplied
  | AlarmApplied
  | MembersApplied
  | LeaseApplied
  | AuthStatusApplied
  | NamesApplied
  | PermissionsApplied
  | TokenApplied
  | DoneApplied;

export const DONE: DoneApplied = { kind: 'done' };

export type Outcome = Applied | EtcdError;
export type Answer = (outcome: Outcome) => void;
