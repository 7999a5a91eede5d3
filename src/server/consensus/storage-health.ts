// Reports this member's disk as slow or stalled, and decides whether clients are better off elsewhere.
//
// The storage is stalled when a WAL write hangs, or when committed entries keep waiting for the WAL or
// for a database commit. The member is unready only on evidence that other members can serve: a quorum
// of them is connected and reports no such fault, and has committed entries much faster than this member
// stores them.

import type { Logger } from '../../base/log.js';
import type { Family, Scalar } from '../../base/metrics.js';
import type { MemberId } from '../../base/units.js';
import type { Raft } from '../../raft/raft.js';
import type { FailoverActions } from '../metrics/failover-actions.js';
import type { ReadAnswer } from '../requests/read.js';
import type { StorageDelays } from './storage-delays.js';

/** In election timeouts: a delay of one, for this much longer, is a stall. */
const STALL_TIMEOUTS = 2.5;
/** The stall must have lasted this many times the quorum's slowest recent commit. */
const SLOWER_FACTOR = 3;
/** In election timeouts: busy peers may be late with their reports for this long. */
const DOUBT_TIMEOUTS = 2;
/** In election timeouts. A hung database commit is reported long before it blocks the apply loop. */
const COMMIT_TIMEOUTS = 10;
/** A hidden write that spans this many ticks is reported, at most once in REPORT_TIMEOUTS. */
const SLOW_TICKS = 2;
const REPORT_TIMEOUTS = 60;

export interface StorageHealthPorts {
  readonly raft: Raft;
  readonly log: Logger;
  readonly actions: FailoverActions;
  readonly gauge: Family<Scalar>;
  readonly electionTicks: number;
  readonly delays: StorageDelays;
  readonly canServe: (peer: MemberId) => boolean;
  readonly read: (answer: ReadAnswer) => void;
}

export class StorageHealth {
  isUnready = false;
  private readonly ports: StorageHealthPorts;
  private ticks = 0;
  private delayedTicks = 0;
  private leaderlessTicks = 0;
  private othersServedTick = 0;
  private quietUntilTick = 0;
  private isProbing = false;

  constructor(ports: StorageHealthPorts) {
    this.ports = ports;
  }

  get isDelayed(): boolean {
    return this.delayedTicks > 0;
  }

  tick(): void {
    const { raft, electionTicks, gauge, delays } = this.ports;
    const part = this.delayedPart();
    this.ticks++;
    this.delayedTicks = part === undefined ? 0 : this.delayedTicks + 1;
    this.leaderlessTicks = raft.lead === 0n ? this.leaderlessTicks + 1 : 0;
    const isStalled = this.delayedTicks > STALL_TIMEOUTS * electionTicks;
    if (part !== undefined && isStalled) gauge.of(part).value = 1;
    else if (delays.unsavedTicks >= COMMIT_TIMEOUTS * electionTicks) gauge.of('database').value = 1;
    else if (!this.isUnready) gauge.clear();
    this.reportSlowWal();
    if (this.isUnready) this.checkRecovery();
    else if (isStalled) this.checkOthers();
  }

  private delayedPart(): 'wal' | 'database' | undefined {
    const { delays, electionTicks } = this.ports;
    if (delays.writeTicks >= electionTicks) return 'wal';
    if (delays.blockedTicks < electionTicks) return undefined;
    return delays.isBackendFull ? 'database' : 'wal';
  }

  private reportSlowWal(): void {
    const { raft, delays, actions, electionTicks } = this.ports;
    const isHidden = raft.appliedIndex > raft.stableIndex;
    const isSlow = Math.min(delays.writeTicks, delays.lagTicks) >= SLOW_TICKS;
    if (!isHidden || !isSlow || this.ticks < this.quietUntilTick) return;
    this.quietUntilTick = this.ticks + REPORT_TIMEOUTS * electionTicks;
    actions.record('wal-slow', {
      'applied-index': raft.appliedIndex,
      'wal-index': raft.stableIndex,
    });
  }

  private checkOthers(): void {
    const { raft, delays, log } = this.ports;
    const isOutrun =
      raft.committedIndex > Math.min(raft.stableIndex, raft.appliedIndex) &&
      this.delayedTicks > SLOWER_FACTOR * delays.quorumTicks;
    if (!isOutrun || !this.canOthersServe()) return;
    this.isUnready = true;
    this.othersServedTick = this.ticks;
    log.warn('failing the readiness checks because the storage is stalled; check the disk', {
      stalled: this.delayedPart(),
      'committed-index': raft.committedIndex,
      'wal-index': raft.stableIndex,
      'applied-index': raft.appliedIndex,
    });
  }

  private checkRecovery(): void {
    if (this.canOthersServe()) this.othersServedTick = this.ticks;
    if (this.ticks - this.othersServedTick >= DOUBT_TIMEOUTS * this.ports.electionTicks)
      this.resume('the other members have no healthy quorum');
    else if (!this.isDelayed) this.probe();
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
    const { electionTicks, delays, read } = this.ports;
    this.isProbing = true;
    const dueTick = this.ticks + electionTicks / 2 + SLOWER_FACTOR * delays.quorumTicks;
    read((error) => {
      this.isProbing = false;
      if (error === undefined && this.ticks <= dueTick && this.isUnready)
        this.resume('this member has caught up');
    });
  }

  private resume(reason: string): void {
    this.isUnready = false;
    this.ports.log.info(`passing the readiness checks again because ${reason}`);
  }
}
