// Order rule 3: a committed entry may be applied before this member's WAL has it, because a quorum of
// other members has stored it. Nothing derived from it may be stored before then: database commits and
// backups wait in `whenLogged`, and snapshots wait for a database commit.
//
// The lead is bounded in bytes, so that this member can soon be part of a quorum again, and in time, so
// that a hung disk still fails the health checks.

import type { Index } from '../../base/units.js';
import type { Raft, StorageAppend } from '../../raft/raft.js';
import type { FailoverActions } from '../metrics/failover-actions.js';

const BACKLOG_BYTES_MAX = 4 * 1_048_576;
/** Election timeouts without a completed WAL write. By then, `StorageHealth` has moved the clients. */
const STALL_TIMEOUTS_MAX = 4;
/** A write that spans this many ticks is reported, at most once in REPORT_TIMEOUTS election timeouts. */
const SLOW_TICKS = 3;
const REPORT_TIMEOUTS = 60;

export interface ApplyAheadPorts {
  readonly raft: Raft;
  readonly isEnabled: boolean;
  readonly electionTicks: number;
  readonly actions: FailoverActions;
  readonly backlogBytes: () => number;
  /** The durable consistent index. */
  readonly databaseIndex: () => Index;
}

export class ApplyAhead {
  private readonly ports: ApplyAheadPorts;
  /** The last entry that went to the apply loop before it was durable here. */
  private aheadIndex: Index = 0;
  /** The WAL has the committed entries up to this one. */
  private loggedIndex: Index = 0;
  private readonly waiters: { readonly index: Index; readonly run: () => void }[] = [];
  private stalledTicks = 0;
  private quietTicks = 0;

  constructor(ports: ApplyAheadPorts) {
    this.ports = ports;
  }

  get isAhead(): boolean {
    return this.aheadIndex > this.loggedIndex;
  }

  get isStalled(): boolean {
    return this.stalledTicks >= this.ports.electionTicks;
  }

  /** HOT. */
  isAllowed(): boolean {
    const { isEnabled, electionTicks, backlogBytes, databaseIndex, raft } = this.ports;
    if (!isEnabled || this.stalledTicks >= STALL_TIMEOUTS_MAX * electionTicks) return false;
    // A fetched database, or Go etcd's, may be ahead of the WAL. No commit would then delay a snapshot.
    if (databaseIndex() > raft.stableIndex) return false;
    return backlogBytes() < BACKLOG_BYTES_MAX;
  }

  /** Raft has just handed out the entries up to `index`. */
  onHandedOut(index: Index): void {
    if (index > this.ports.raft.stableIndex) this.aheadIndex = index;
  }

  /** Appends become durable in order, and a commit index never precedes its entries. */
  onDurable({ hardState }: StorageAppend): void {
    this.stalledTicks = 0;
    if (hardState === undefined) return;
    this.loggedIndex = hardState.commit;
    const { waiters } = this;
    while (waiters.length > 0 && waiters[0].index <= this.loggedIndex) waiters.shift()?.run();
  }

  /** Runs when the WAL has all that has been applied so far: in this call, if it has. */
  whenLogged(run: () => void): void {
    if (this.isAhead) this.waiters.push({ index: this.aheadIndex, run });
    else run();
  }

  tick(): void {
    const { actions, electionTicks } = this.ports;
    this.quietTicks--;
    if (!this.isAhead || ++this.stalledTicks !== SLOW_TICKS || this.quietTicks > 0) return;
    this.quietTicks = REPORT_TIMEOUTS * electionTicks;
    actions.record('wal-slow', { 'applied-index': this.aheadIndex, 'wal-index': this.loggedIndex });
  }
}
