// Moves the leadership away from a member whose disk hangs or cannot keep up.
//
// Storage writes are asynchronous, so such a leader keeps sending heartbeats and its followers keep
// committing, but in the end it applies nothing and cannot renew new leases. Go etcd blocks in the write
// instead, and loses the leadership by an election timeout.
//
// A slow disk must not cause repeated elections. So a WAL counts only while a quorum of other members
// has stored the entries, and each transfer doubles the wait for the next.

import { hex, type MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';
import type { FailoverActions } from '../metrics/failover-actions.js';
import type { StorageDelays } from './storage-delays.js';
import { chooseSuccessor, type SuccessorPorts } from './successor.js';

type Cause = 'wal-stalled' | 'database-stalled' | 'wal-behind';

/** A leader tolerates a stalled database commit this many times longer than a stalled WAL write. */
const STALL_BACKEND_FACTOR = 3;
/** The most election timeouts that a leader tolerates a stalled WAL write, and a WAL that is behind. */
const STALL_BACKOFF_MAX = 4;
const BEHIND_BACKOFF_MAX = 256;
/** Election timeouts without a delay after which the tolerance returns to one. */
const BACKOFF_RESET_TIMEOUTS = 300;
/** A WAL is behind if it lags by an election timeout, this many commits of a quorum, and these bytes. */
const BEHIND_FACTOR = 5;
const BEHIND_BYTES = 4 * 1_048_576;

export interface StorageStallPorts extends SuccessorPorts {
  readonly raft: Raft;
  readonly actions: FailoverActions;
  readonly electionTicks: number;
  readonly delays: StorageDelays;
  /** The WAL's backlog; 0 if a WAL that makes progress is no reason to hand over. */
  readonly backlogBytes: () => number;
}

export class StorageStall {
  private readonly ports: StorageStallPorts;
  private behindTicks = 0;
  private calmTicks = 0;
  private backoff = 1;
  /** The transferees of the current attempt to hand over. */
  private readonly tried = new Set<MemberId>();

  constructor(ports: StorageStallPorts) {
    this.ports = ports;
  }

  tick(): void {
    const { raft, electionTicks, delays } = this.ports;
    const isLeader = raft.role === 'StateLeader';
    const isBehind = delays.lagTicks >= Math.max(electionTicks, BEHIND_FACTOR * delays.quorumTicks);
    this.behindTicks = isLeader && isBehind ? this.behindTicks + 1 : 0;
    const isCalm = !isLeader || Math.max(delays.lagTicks, delays.blockedTicks) < electionTicks;
    this.calmTicks = isCalm ? this.calmTicks + 1 : 0;
    if (this.calmTicks > BACKOFF_RESET_TIMEOUTS * electionTicks) this.backoff = 1;
    const cause = isLeader ? this.cause() : undefined;
    if (cause === undefined) this.endAttempt();
    else if (raft.leadTransferee === 0n) this.transfer(cause);
  }

  private cause(): Cause | undefined {
    const { electionTicks, delays, backlogBytes } = this.ports;
    const stallTicks = Math.min(this.backoff, STALL_BACKOFF_MAX) * electionTicks;
    if (Math.min(delays.writeTicks, delays.lagTicks) >= stallTicks) return 'wal-stalled';
    if (delays.pausedTicks >= STALL_BACKEND_FACTOR * stallTicks) return 'database-stalled';
    const isBehind = this.behindTicks >= this.backoff * electionTicks;
    return isBehind && backlogBytes() >= BEHIND_BYTES ? 'wal-behind' : undefined;
  }

  private endAttempt(): void {
    if (this.tried.size > 0) this.backoff = Math.min(2 * this.backoff, BEHIND_BACKOFF_MAX);
    this.tried.clear();
  }

  private transfer(cause: Cause): void {
    const { raft, actions, isHealthy } = this.ports;
    const transferee = chooseSuccessor(this.ports, this.tried);
    if (transferee === undefined || (cause === 'wal-behind' && !isHealthy(transferee))) return;
    if (this.tried.has(transferee)) this.tried.clear();
    this.tried.add(transferee);
    this.behindTicks = 0;
    actions.record(cause, {
      'local-member-id': hex(raft.id),
      'transferee-member-id': hex(transferee),
      'commit-index': raft.committedIndex,
      'wal-index': raft.stableIndex,
    });
    raft.transferLeadership(transferee);
  }
}
