// Whether this member's disk keeps it from serving, and whether its clients are better off elsewhere.
//
// The storage is stalled when a WAL write hangs, or when committed entries keep waiting for the WAL or
// for a database commit. Clients are turned away only on evidence that other members can serve: a quorum
// of them is connected and reports no such fault, and has committed entries much faster than this member
// stores them. Time is counted in ticks, which a starved process does not receive.

import type { Logger } from '../../base/log.js';
import type { Family, Scalar } from '../../base/metrics.js';
import type { Index, MemberId, Term } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';
import type { FailoverActions } from '../metrics/failover-actions.js';
import type { ReadAnswer } from '../requests/read.js';

/** In election timeouts: a delay of one, for this much longer, is a stall. Applying ahead lasts longer. */
const STALL_TIMEOUTS = 2.5;
/** The stall must have lasted this many times the quorum's slowest recent commit. */
const SLOWER_FACTOR = 3;
/** Ticks that the slowest commit loses with each tick. */
const COMMIT_DECAY = 0.1;
/** In election timeouts: busy peers may be late with their reports for this long. */
const DOUBT_TIMEOUTS = 2;
/** In election timeouts. A hung database commit is reported long before it blocks the apply loop. */
const COMMIT_TIMEOUTS = 10;
const SAMPLES_MAX = 1000;

export interface StorageHealthPorts {
  readonly raft: Raft;
  readonly log: Logger;
  readonly actions: FailoverActions;
  readonly gauge: Family<Scalar>;
  readonly electionTicks: number;
  /** Whether the apply loop has to wait for a database commit. */
  readonly isBackendFull: () => boolean;
  /** The applied index, or the database's durable one while a commit is being written. */
  readonly savedIndex: () => Index;
  readonly canServe: (peer: MemberId) => boolean;
  readonly read: (answer: ReadAnswer) => void;
}

export class StorageHealth {
  turnsClientsAway = false;
  private readonly ports: StorageHealthPorts;
  private readonly uncommitted = new IndexDelay();
  private readonly unstored = new IndexDelay();
  private ticks = 0;
  private stableIndex: Index = 0;
  private writeTicks = 0;
  private writeTerm: Term | undefined;
  private othersServedTick = 0;
  private readonly unsaved = new IndexDelay();
  private delayedTicks = 0;
  private laggingTicks = 0;
  private isBlocking = false;
  private committedIndex: Index = 0;
  private leaderlessTicks = 0;
  private waitingTicks = 0;
  private slowestCommitTicks = 0;
  private backendFullUntilTick = 0;
  private isProbing = false;

  constructor(ports: StorageHealthPorts) {
    this.ports = ports;
  }

  get isDelayed(): boolean {
    return this.delayedTicks > 0;
  }

  /**
   * HOT. A write that is forwarded now would be applied by the others, and time out here. That includes
   * any new term, whose leader sends no further entries until this member has stored its first.
   */
  holdsProposals(): boolean {
    const { raft, electionTicks } = this.ports;
    if (this.writeTicks < electionTicks || raft.lead === raft.id) return false;
    return (this.isBlocking || raft.term !== this.writeTerm) && this.canOthersServe();
  }

  tick(): void {
    const { raft, electionTicks, gauge } = this.ports;
    this.ticks++;
    this.measureQuorum();
    const part = this.delayedPart();
    this.delayedTicks = part === undefined ? 0 : this.delayedTicks + 1;
    // A WAL that falls further and further behind has been hidden for a while before it delays anyone.
    const isOverrun = this.isBlocking && this.laggingTicks > (STALL_TIMEOUTS + 1) * electionTicks;
    const isStalled = isOverrun || this.delayedTicks > STALL_TIMEOUTS * electionTicks;
    const commitTicks = this.unsaved.update(this.ticks, {
      lastIndex: raft.appliedIndex,
      doneIndex: this.ports.savedIndex(),
    });
    if (part !== undefined && isStalled) gauge.of(part).value = 1;
    else if (commitTicks >= COMMIT_TIMEOUTS * electionTicks) gauge.of('database').value = 1;
    else if (!this.turnsClientsAway) gauge.clear();
    if (this.turnsClientsAway) {
      if (this.canOthersServe()) this.othersServedTick = this.ticks;
      if (this.ticks - this.othersServedTick >= DOUBT_TIMEOUTS * electionTicks)
        this.resume('the other members have no healthy quorum');
      else if (part === undefined) this.probe();
      return;
    }
    const isOutrun =
      raft.committedIndex > Math.min(raft.stableIndex, raft.appliedIndex) &&
      this.delayedTicks > SLOWER_FACTOR * this.slowestCommitTicks;
    if (!isStalled || !isOutrun || !this.canOthersServe()) return;
    this.turnsClientsAway = true;
    this.othersServedTick = this.ticks;
    this.ports.actions.record('clients-turned-away', {
      stalled: part,
      'committed-index': raft.committedIndex,
      'wal-index': raft.stableIndex,
      'applied-index': raft.appliedIndex,
    });
  }

  /** Only a finished commit counts, because a leader stops informing a member that hangs. */
  private measureQuorum(): void {
    const { lead, lastIndex, committedIndex } = this.ports.raft;
    this.leaderlessTicks = lead === 0n ? this.leaderlessTicks + 1 : 0;
    const waitingTicks = this.uncommitted.update(this.ticks, {
      lastIndex,
      doneIndex: committedIndex,
    });
    const tookTicks = waitingTicks <= this.waitingTicks ? this.waitingTicks : 0;
    this.waitingTicks = waitingTicks;
    this.slowestCommitTicks = Math.max(tookTicks, this.slowestCommitTicks - COMMIT_DECAY);
  }

  private delayedPart(): 'wal' | 'database' | undefined {
    const { raft, electionTicks, isBackendFull } = this.ports;
    const { lastIndex, committedIndex, stableIndex, appliedIndex } = raft;
    const isWriting = lastIndex > stableIndex && stableIndex === this.stableIndex;
    this.writeTicks = isWriting ? this.writeTicks + 1 : 0;
    if (!isWriting) this.writeTerm = raft.term;
    this.stableIndex = stableIndex;
    this.laggingTicks = stableIndex < this.committedIndex ? this.laggingTicks + 1 : 0;
    this.committedIndex = committedIndex;
    if (isBackendFull()) this.backendFullUntilTick = this.ticks + electionTicks;
    const isFull = this.ticks < this.backendFullUntilTick;
    // An entry that the WAL has, and that waits only for the CPU, is no fault of the disk.
    const doneIndex = isFull ? appliedIndex : Math.max(stableIndex, appliedIndex);
    const waitTicks = this.unstored.update(this.ticks, { lastIndex: committedIndex, doneIndex });
    this.isBlocking = waitTicks >= electionTicks;
    if (this.writeTicks >= electionTicks) return 'wal';
    if (!this.isBlocking) return undefined;
    return isFull ? 'database' : 'wal';
  }

  private canOthersServe(): boolean {
    const { raft, canServe, electionTicks } = this.ports;
    if (!raft.isVoter(raft.id) || this.leaderlessTicks > electionTicks) return false;
    const voters = raft.configuration.incoming;
    return voters.filter((id) => id !== raft.id && canServe(id)).length > voters.length / 2;
  }

  /** The leader may have withheld entries meanwhile. A quick linearizable read proves that it has not. */
  private probe(): void {
    if (this.isProbing) return;
    this.isProbing = true;
    const dueTick =
      this.ticks + this.ports.electionTicks / 2 + SLOWER_FACTOR * this.slowestCommitTicks;
    this.ports.read((error) => {
      this.isProbing = false;
      if (error === undefined && this.ticks <= dueTick && this.turnsClientsAway)
        this.resume('this member has caught up');
    });
  }

  private resume(reason: string): void {
    this.turnsClientsAway = false;
    this.ports.log.info(`serving clients again because ${reason}`);
  }
}

/** How long the oldest entry has waited for one stage. */
class IndexDelay {
  private readonly samples: { readonly tick: number; readonly index: Index }[] = [];

  update(tick: number, { lastIndex, doneIndex }: Record<'lastIndex' | 'doneIndex', Index>): number {
    const samples = this.samples;
    if (samples.length < SAMPLES_MAX) samples.push({ tick, index: lastIndex });
    // A new leader may have truncated the log.
    while (samples.length > 0 && Math.min(samples[0].index, lastIndex) <= doneIndex)
      samples.shift();
    return tick - (samples[0]?.tick ?? tick);
  }
}
