// Measures how long this member's disk takes, and how long a quorum takes. Every reaction to a slow or
// hung disk reads these values. They count ticks, which a starved process does not receive.

import type { Index } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';

/** Ticks that the slowest commit loses with each tick. */
const COMMIT_DECAY = 0.1;
const SAMPLES_MAX = 1000;

export interface StorageDelaysPorts {
  readonly raft: Raft;
  readonly electionTicks: number;
  /** Whether the apply loop has to wait for a database commit. */
  readonly isBackendFull: () => boolean;
  /** The applied index, or the database's durable one while a commit is being written. */
  readonly savedIndex: () => Index;
}

export class StorageDelays {
  /** For how long the WAL has had entries to write, and completed none. */
  writeTicks = 0;
  /** For how long the apply loop has waited for a database commit, and applied nothing. */
  pausedTicks = 0;
  /** For how long the oldest committed entry has been missing in the WAL. */
  lagTicks = 0;
  /** For how long the oldest committed entry has waited for the disk before it can be applied. */
  blockedTicks = 0;
  /** For how long the oldest applied entry has waited for a database commit. */
  unsavedTicks = 0;
  /** The longest recent wait for a commit. */
  quorumTicks = 0;
  /** The apply loop has waited for a database commit within the last election timeout. */
  isBackendFull = false;
  private readonly ports: StorageDelaysPorts;
  private readonly unlogged = new IndexDelay();
  private readonly unapplied = new IndexDelay();
  private readonly unsaved = new IndexDelay();
  private readonly uncommitted = new IndexDelay();
  private stableIndex: Index = 0;
  private appliedIndex: Index = 0;
  private uncommittedTicks = 0;
  private backendFullTicksLeft = 0;

  constructor(ports: StorageDelaysPorts) {
    this.ports = ports;
  }

  tick(): void {
    const { raft, electionTicks, isBackendFull, savedIndex } = this.ports;
    const { lastIndex, committedIndex, stableIndex, appliedIndex } = raft;
    const isWriting = lastIndex > stableIndex && stableIndex === this.stableIndex;
    this.writeTicks = isWriting ? this.writeTicks + 1 : 0;
    this.stableIndex = stableIndex;
    const isPaused =
      isBackendFull() && committedIndex > appliedIndex && appliedIndex === this.appliedIndex;
    this.pausedTicks = isPaused ? this.pausedTicks + 1 : 0;
    this.appliedIndex = appliedIndex;
    this.backendFullTicksLeft = isBackendFull() ? electionTicks : this.backendFullTicksLeft - 1;
    this.isBackendFull = this.backendFullTicksLeft > 0;
    // An entry that the WAL has, and that waits only for the CPU, is no fault of the disk.
    const doneIndex = this.isBackendFull ? appliedIndex : Math.max(stableIndex, appliedIndex);
    this.blockedTicks = this.unapplied.tick({ lastIndex: committedIndex, doneIndex });
    this.lagTicks = this.unlogged.tick({ lastIndex: committedIndex, doneIndex: stableIndex });
    this.unsavedTicks = this.unsaved.tick({ lastIndex: appliedIndex, doneIndex: savedIndex() });
    this.measureQuorum(this.uncommitted.tick({ lastIndex, doneIndex: committedIndex }));
  }

  /** Only a finished commit counts, because a leader may stop informing a member that hangs. */
  private measureQuorum(waitingTicks: number): void {
    const tookTicks = waitingTicks <= this.uncommittedTicks ? this.uncommittedTicks : 0;
    this.uncommittedTicks = waitingTicks;
    this.quorumTicks = Math.max(tookTicks, this.quorumTicks - COMMIT_DECAY);
  }
}

/** How long the oldest entry has waited for one stage. */
class IndexDelay {
  private readonly samples: { readonly tick: number; readonly index: Index }[] = [];
  private ticks = 0;

  tick({ lastIndex, doneIndex }: Record<'lastIndex' | 'doneIndex', Index>): number {
    const samples = this.samples;
    const tick = ++this.ticks;
    if (samples.length < SAMPLES_MAX) samples.push({ tick, index: lastIndex });
    // A new leader may have truncated the log.
    while (samples.length > 0 && Math.min(samples[0].index, lastIndex) <= doneIndex)
      samples.shift();
    return tick - (samples[0]?.tick ?? tick);
  }
}
