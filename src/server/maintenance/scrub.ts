// Reads the database and the WAL in the background, to find damage while other copies still exist.
//
// Damage counts only if a second read finds it too. In the database it then stops the member. A damaged WAL
// is replaced: the database has just been verified, and the member has the rest of its state in memory.

import type { Registry } from '../../base/metrics.js';
import { durationText } from '../../base/quantities.js';
import { DiskError, type TimerHandle } from '../../host/host.js';
import { parentOf } from '../../storage/datadir.js';
import { type WalExtent, WalScrub } from '../../storage/wal/wal-scrub.js';
import type { MaintainedMember } from './maintained-member.js';

const PIECE_BYTES = 262_144;
/** Between two pieces, which makes at most 8 MiB per second. */
const PAUSE_MS = 32;
/** A start has just read everything, but a member that restarts often must still be scrubbed. */
const FIRST_PASS_MS = 600_000;
/** Node.js timers overflow after 24 days. */
const DELAY_MS_MAX = 2 ** 31 - 1;

export interface ScrubPorts {
  readonly walExtent: () => WalExtent;
  readonly replaceWal: () => void;
}

type Value = { value: number };

export function scrubMetrics(
  registry: Registry,
): Record<'lastPass' | 'readBytes' | 'interval', Value> {
  return {
    lastPass: registry.diagnostic.gauge(
      'etcd_disk_scrub_last_success_timestamp_seconds',
      'When the last scrub of the database and the WAL ended without damage; 0 before the first.',
    ),
    readBytes: registry.diagnostic.counter(
      'etcd_disk_scrub_bytes_total',
      'Bytes that scrubs have read.',
    ),
    interval: registry.diagnostic.gauge(
      'etcd_disk_scrub_interval_seconds',
      'The pause between two scrubs; 0 if they are off.',
    ),
  };
}

export class Scrub {
  private readonly member: MaintainedMember;
  private readonly ports: ScrubPorts;
  private readonly metrics: ReturnType<typeof scrubMetrics>;
  /** From the end of a pass to the start of the next. 0: off. */
  private readonly intervalMs: number;
  private timer: TimerHandle | undefined;
  private isStopped = false;
  private startUs = 0;

  constructor(member: MaintainedMember, ports: ScrubPorts) {
    this.member = member;
    this.ports = ports;
    this.intervalMs = member.options.pageChecksums ? member.options.scrubIntervalMs : 0;
    this.metrics = scrubMetrics(member.metrics.registry);
    this.metrics.interval.value = this.intervalMs / 1000;
  }

  start(): void {
    if (this.intervalMs > 0) this.schedule(FIRST_PASS_MS);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private schedule(delayMsMax: number): void {
    this.after(Math.min(this.intervalMs, delayMsMax), () => {
      this.startUs = this.member.host.clock.monotonicUs();
      this.scrubDatabase(new Uint8Array(PIECE_BYTES), 0);
    });
  }

  /** A file that replaces the database during a pass has just been written, so the pass continues. */
  private scrubDatabase(buffer: Uint8Array, position: number): void {
    const { host, state } = this.member;
    state.backend.scrub(buffer, position, ({ length }) => {
      this.metrics.readBytes.value += length;
      this.after(PAUSE_MS, () => {
        if (length === buffer.length) this.scrubDatabase(buffer, position + length);
        else this.scrubWal(buffer, new WalScrub(host.disk, this.ports.walExtent));
      });
    });
  }

  private scrubWal(buffer: Uint8Array, wal: WalScrub, isRepeated = false): void {
    const { host, log } = this.member;
    const { walExtent } = this.ports;
    wal.step(buffer, (error, readBytes) => {
      if (this.isStopped) return;
      this.metrics.readBytes.value += readBytes;
      if (error !== undefined && isRepeated) this.onWalFailure(error);
      else if (error !== undefined) {
        log.warn('failed to scrub the WAL; reading it again', { error: error.message });
        this.after(PAUSE_MS, () => this.scrubWal(buffer, new WalScrub(host.disk, walExtent), true));
      } else if (!wal.isDone) this.after(PAUSE_MS, () => this.scrubWal(buffer, wal, isRepeated));
      else {
        const took = durationText(host.clock.monotonicUs() - this.startUs);
        log.info('scrubbed the database and the WAL', { took });
        this.metrics.lastPass.value = Math.floor(host.clock.wallUs() / 1e6);
        this.schedule(DELAY_MS_MAX);
      }
    });
  }

  /** If the whole directory has moved, a new segment could not be created either. */
  private onWalFailure(error: Error): void {
    const { host, log } = this.member;
    const isDamage = !(error instanceof DiskError) || error.call === 'read';
    if (isDamage && host.disk.stat(parentOf(this.ports.walExtent().paths[0])) !== undefined) {
      log.warn('the WAL is damaged; replacing it', { error: error.message });
      this.ports.replaceWal();
    } else log.warn('failed to scrub the WAL', { error: error.message });
    this.schedule(FIRST_PASS_MS);
  }

  private after(delayMs: number, run: () => void): void {
    if (!this.isStopped) this.timer = this.member.host.timers.after(delayMs, run);
  }
}
