// Moves the leadership away from a member whose disk hangs.
//
// Storage writes are asynchronous, so such a leader keeps sending heartbeats and its followers keep
// committing, but it soon applies nothing and cannot renew new leases. Go etcd blocks in the write
// instead, and loses the leadership by an election timeout.
//
// A slow disk must not cause repeated elections. So a WAL write counts as stalled only while a
// quorum of other members has stored the entries, any progress restarts the count, and each transfer
// doubles the wait for the next. Time is counted in ticks, which a starved process does not receive.

import { hex, type Index, type MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';
import type { FailoverActions } from '../metrics/failover-actions.js';

type Cause = 'wal-stalled' | 'database-stalled';

/** A leader tolerates a stalled database commit this many times longer than a stalled WAL write. */
const STALL_BACKEND_FACTOR = 3;
/** The most election timeouts that a leader tolerates a stalled WAL write, after repeated stalls. */
const STALL_BACKOFF_MAX = 4;
/** Election timeouts without a stall after which the tolerance returns to one. */
const STALL_BACKOFF_RESET_TIMEOUTS = 300;

export interface StorageStallPorts {
  readonly raft: Raft;
  readonly actions: FailoverActions;
  readonly electionTicks: number;
  /** Whether the apply loop has to wait for a database commit. */
  readonly isBackendFull: () => boolean;
}

export class StorageStall {
  private readonly ports: StorageStallPorts;
  private storedIndex: Index = 0;
  private stalledTicks = 0;
  /** Ticks since a stall last exceeded an election timeout. */
  private calmTicks = 0;
  private backoff = 1;
  /** The transferees of the current stall. */
  private readonly tried = new Set<MemberId>();

  constructor(ports: StorageStallPorts) {
    this.ports = ports;
  }

  tick(): void {
    const { raft, electionTicks } = this.ports;
    const cause = this.cause();
    if (cause === undefined || this.progress() !== this.storedIndex) this.endStall();
    else this.stalledTicks++;
    this.calmTicks = this.stalledTicks < electionTicks ? this.calmTicks + 1 : 0;
    if (this.calmTicks > STALL_BACKOFF_RESET_TIMEOUTS * electionTicks) this.backoff = 1;
    if (cause === undefined || raft.leadTransferee !== 0n) return;
    const timeouts = this.backoff * (cause === 'database-stalled' ? STALL_BACKEND_FACTOR : 1);
    if (this.stalledTicks >= timeouts * electionTicks) this.transfer(cause);
  }

  private cause(): Cause | undefined {
    const { raft, isBackendFull } = this.ports;
    if (raft.role !== 'StateLeader' || this.progress() >= raft.committedIndex) return undefined;
    if (raft.stableIndex <= raft.appliedIndex) return 'wal-stalled';
    return isBackendFull() ? 'database-stalled' : undefined;
  }

  private progress(): Index {
    return Math.min(this.ports.raft.appliedIndex, this.ports.raft.stableIndex);
  }

  private endStall(): void {
    this.storedIndex = this.progress();
    this.stalledTicks = 0;
    if (this.tried.size === 0) return;
    this.backoff = Math.min(2 * this.backoff, STALL_BACKOFF_MAX);
    this.tried.clear();
  }

  private transfer(cause: Cause): void {
    const { raft, actions } = this.ports;
    const candidates = raft.members.filter(
      ({ id, match, recentActive }) =>
        id !== raft.id && raft.isVoter(id) && recentActive && match >= raft.committedIndex,
    );
    const transferee = candidates.find(({ id }) => !this.tried.has(id)) ?? candidates[0];
    if (transferee === undefined) return;
    if (this.tried.has(transferee.id)) this.tried.clear();
    this.tried.add(transferee.id);
    actions.record(cause, {
      'local-member-id': hex(raft.id),
      'transferee-member-id': hex(transferee.id),
    });
    raft.transferLeadership(transferee.id);
  }
}
