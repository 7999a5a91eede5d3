// Compactions that nobody asks for: the leader keeps the history of so much time, or of so many
// revisions (`--auto-compaction-mode`, `--auto-compaction-retention`).
//
// By time: every tenth of the period (of an hour, if that is shorter) the revision of the moment is
// noted. When the oldest one is as old as the period, it becomes the compact revision; then again
// each period, or each hour. By count: every five minutes. Every member keeps notes, so that a new
// leader goes on where the old one was. Source: etcd server/etcdserver/api/v3compactor.

import { type EtcdError, Errors } from '../../base/errors.js';
import { AUTO_COMPACTION_REVISIONS_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { Revision } from '../../base/units.js';
import type { Clock, TimerHandle, Timers } from '../../host/host.js';
import type { Retention } from '../../config/member-options.js';

export interface AutoCompactionPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly currentRevision: () => Revision;
  readonly isLeader: () => boolean;
  readonly compact: (revision: Revision, done: (refusal: EtcdError | undefined) => void) => void;
}

const HOUR_MS = 3_600_000;
const TICKS = 10;

export class AutoCompaction {
  private readonly ports: AutoCompactionPorts;
  private readonly retention: Retention;
  private readonly tickMs: number;
  private timer: TimerHandle | undefined;
  private isStopped = false;
  /** Of the last compaction that was made, or was made before. */
  private lastRevision: Revision = 0;

  // By time.
  /** Revisions of the past ticks; the first is as old as the period, when there are enough. */
  private readonly notes: Revision[] = [];
  private lastSuccessUs: number;
  /** How long after the last success the next one comes; the first waits for a whole period. */
  private intervalMs: number;

  constructor(ports: AutoCompactionPorts, retention: Retention) {
    this.ports = ports;
    this.retention = retention;
    const periodMs = retention.kind === 'periodic' ? retention.periodMs : 0;
    this.tickMs =
      retention.kind === 'periodic'
        ? Math.min(periodMs, HOUR_MS) / TICKS
        : AUTO_COMPACTION_REVISIONS_MS;
    this.intervalMs = periodMs;
    this.lastSuccessUs = ports.clock.monotonicUs();
  }

  start(): void {
    if (this.isStopped) return;
    this.note();
    this.timer = this.ports.timers.after(this.tickMs, () => this.tick());
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private note(): void {
    const { retention, notes } = this;
    if (retention.kind !== 'periodic') return;
    notes.push(this.ports.currentRevision());
    if (notes.length > Math.floor(retention.periodMs / this.tickMs) + 1) notes.shift();
  }

  private tick(): void {
    const revision = this.ports.isLeader() ? this.dueRevision() : undefined;
    if (revision === undefined) this.start();
    else this.compact(revision);
  }

  /** undefined: nothing is due. */
  private dueRevision(): Revision | undefined {
    const { retention, ports } = this;
    if (retention.kind === 'revision') {
      const revision = ports.currentRevision() - retention.revisions;
      return revision > 0 && revision !== this.lastRevision ? revision : undefined;
    }
    const revision = this.notes[0] ?? 0;
    const sinceMs = (ports.clock.monotonicUs() - this.lastSuccessUs) / 1000;
    if (sinceMs < this.intervalMs || revision === this.lastRevision) return undefined;
    this.intervalMs = Math.min(retention.periodMs, HOUR_MS);
    return revision;
  }

  private compact(revision: Revision): void {
    const { log, compact, clock } = this.ports;
    const name = `auto ${this.retention.kind} compaction`;
    const fields = { revision, ...this.retention };
    log.info(`starting ${name}`, fields);
    compact(revision, (refusal) => {
      if (refusal === undefined || refusal === Errors.compacted) {
        this.lastRevision = revision;
        this.lastSuccessUs = clock.monotonicUs();
        log.info(`completed ${name}`, fields);
      } else log.warn(`failed ${name}`, { ...fields, error: refusal.message });
      this.start();
    });
  }
}
