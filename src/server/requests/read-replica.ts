// The state of a read replica (--read-replica): how far it lags, and when it may send a ReadIndex.
//
// A learner never campaigns, so Raft does not notice that it is cut off. The replica therefore runs
// linearizable reads of its own. A completed read proves that the replica has applied every write
// committed before the read began, and the lag is the time since then. This one measure covers
// partitions, a lost quorum, a slow link and a stalled disk. Linearizable reads do not depend on it.

import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import type { ReadReplicaOptions } from '../../config/member-options.js';
import type { Host, TimerHandle } from '../../host/host.js';
import type { ReadAnswer } from './read.js';

/** How often a read replica measures its lag within --read-replica-max-lag. */
const REPLICA_PROBES_PER_LAG = 10;
/** The lag grows between probes, so long intervals would report a healthy replica as behind. */
const REPLICA_PROBE_INTERVAL_MS_MAX = 1000;
/** Reads that make a replica's ReadIndex round full, so that it uses up a whole batch interval. */
const REPLICA_ROUND_READS = 10;
/** Full rounds that an idle read replica may start without delay. */
const REPLICA_ROUNDS_BURST = 5;

export interface ReadReplicaPorts {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly log: Logger;
  readonly options: ReadReplicaOptions;
  readonly isVoter: () => boolean;
  readonly read: (answer: ReadAnswer) => void;
  readonly scheduleTurn: () => void;
}

export class ReadReplica {
  private readonly ports: ReadReplicaPorts;
  private phase: 'starting' | 'current' | 'stale' | 'promoted' = 'starting';
  private currentAtUs: number;
  private nextProbeUs = 0;
  private nextRoundUs = Number.NEGATIVE_INFINITY;
  private roundTimer: TimerHandle | undefined;

  constructor(ports: ReadReplicaPorts) {
    this.ports = ports;
    this.currentAtUs = this.nowUs();
  }

  get isServing(): boolean {
    return this.phase === 'current' || this.phase === 'promoted';
  }

  get lagMs(): number {
    return this.phase === 'promoted' ? 0 : (this.nowUs() - this.currentAtUs) / 1000;
  }

  /** Call when the member has just applied a proposal of its own, and so has caught up. */
  start(): void {
    this.phase = 'current';
    this.currentAtUs = this.nowUs();
  }

  tick(nowUs: number): void {
    if (this.phase === 'starting' || this.phase === 'promoted') return;
    const { log, options, isVoter } = this.ports;
    if (isVoter()) {
      this.phase = 'promoted';
      log.warn('ignoring --read-replica because this member is a voter');
      return;
    }
    if (this.phase === 'current' && this.lagMs > options.lagMsMax) {
      this.phase = 'stale';
      log.warn('read replica is cut off or too far behind; disconnecting its clients', {
        'read-replica-max-lag': durationText(options.lagMsMax * 1000),
      });
    } else if (nowUs < this.nextProbeUs) return;
    this.probe(nowUs);
  }

  /**
   * Whether a ReadIndex round may start now; if not, a flush is scheduled for when it may. A round
   * costs the leader a heartbeat exchange however few reads share it, so a token bucket limits them.
   * A small round takes part of a token: delaying a sequential client would gather no more reads.
   */
  admitRound(reads: number): boolean {
    if (this.phase === 'promoted') return true;
    const { host, options, scheduleTurn } = this.ports;
    const nowUs = this.nowUs();
    if (nowUs >= this.nextRoundUs) {
      const intervalUs = options.batchIntervalMs * 1000;
      const earliestUs = nowUs - REPLICA_ROUNDS_BURST * intervalUs;
      const share = Math.min(1, reads / REPLICA_ROUND_READS);
      this.nextRoundUs = Math.max(this.nextRoundUs, earliestUs) + share * intervalUs;
      return true;
    }
    if (this.roundTimer !== undefined) return false;
    this.roundTimer = host.timers.after(Math.ceil((this.nextRoundUs - nowUs) / 1000), () => {
      this.roundTimer = undefined;
      scheduleTurn();
    });
    return false;
  }

  private probe(startUs: number): void {
    const { log, options, read } = this.ports;
    const shareMs = options.lagMsMax / REPLICA_PROBES_PER_LAG;
    this.nextProbeUs = startUs + Math.min(shareMs, REPLICA_PROBE_INTERVAL_MS_MAX) * 1000;
    read((error) => {
      if (error !== undefined) return;
      this.currentAtUs = Math.max(this.currentAtUs, startUs);
      // Half the limit, so that a replica near the limit does not flap.
      if (this.phase !== 'stale' || this.lagMs > options.lagMsMax / 2) return;
      this.phase = 'current';
      log.info('read replica has caught up; serving clients again');
    });
  }

  private nowUs(): number {
    return this.ports.host.clock.monotonicUs();
  }
}
