// Order rule 3: a committed entry may be applied before this member's WAL has it, because a quorum of
// other members has stored it. Nothing derived from it may be stored before then: database commits and
// backups wait in `whenLogged`, and snapshots wait for a database commit.
//
// The entries wait in memory for the WAL, so the lead is bounded in bytes.

import type { Index } from '../../base/units.js';
import type { Raft, StorageAppend } from '../../raft/raft.js';

export interface ApplyAheadPorts {
  readonly raft: Raft;
  readonly isEnabled: boolean;
  readonly backlogBytesMax: number;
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

  constructor(ports: ApplyAheadPorts) {
    this.ports = ports;
  }

  get isAhead(): boolean {
    return this.aheadIndex > this.loggedIndex;
  }

  /** HOT. */
  isAllowed(): boolean {
    const { isEnabled, backlogBytes, backlogBytesMax, databaseIndex, raft } = this.ports;
    if (!isEnabled) return false;
    // A fetched database, or Go etcd's, may be ahead of the WAL. No commit would then delay a snapshot.
    if (databaseIndex() > raft.stableIndex) return false;
    return backlogBytes() < backlogBytesMax;
  }

  /** Raft has just handed out the entries up to `index`. */
  onHandedOut(index: Index): void {
    if (index > this.ports.raft.stableIndex) this.aheadIndex = index;
  }

  /** Appends become durable in order, and a commit index never precedes its entries. */
  onDurable({ hardState }: StorageAppend): void {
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
}
