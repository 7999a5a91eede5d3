// Reads the database and the WAL in the background, to find damage while other copies still exist.
//
// Damage counts only if a second read finds it too. In the database it then stops the member. A damaged WAL
// is replaced: the database has just been verified, and the member has the rest of its state in memory.

import type { Logger } from '../../base/log.js';
import type { Registry } from '../../base/metrics.js';
import { durationText } from '../../base/quantities.js';
import { DiskError, type Host, type TimerHandle } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
import { parentOf } from '../../storage/datadir.js';
import { type WalExtent, WalScrub } from '../../storage/wal/wal-scrub.js';

const PIECE_BYTES = 262_144;
/** Between two pieces, which makes at most 8 MiB per second. */
const PAUSE_MS = 32;
/** A start has just read everything, but a member that restarts often must still be scrubbed. */
const FIRST_PASS_MS = 600_000;
/** Node.js timers overflow after 24 days. */
const DELAY_MS_MAX = 2 ** 31 - 1;

export interface ScrubPorts {
  readonly host: Pick<Host, 'clock' | 'timers' | 'disk'>;
  readonly log: Logger;
  readonly registry: Registry;
  /** From the end of a pass to the start of the next. 0: off. */
  readonly intervalMs: number;
  readonly backend: () => Backend;
  readonly walExtent: () => WalExtent;
  readonly replaceWal: () => void;
}

type Value = { value: number };

export function scrubMetrics(
  registry: Registry,
): Record<'lastPass' | 'readBytes' | 'interval', Value> {
  return {
    lastPass: registry.gauge(
      'etcd_disk_scrub_last_success_timestamp_seconds',
      'When the last scrub of the database and the WAL ended without damage; 0 before the first.',
    ),
    readBytes: registry.counter('etcd_disk_scrub_bytes_total', 'Bytes that scrubs have read.'),
    interval: registry.gauge(
      'etcd_disk_scrub_interval_seconds',
      'The pause between two scrubs; 0 if they are off.',
    ),
  };
}

export class Scrub {
  private readonly ports: ScrubPorts;
  private readonly lastPass: Value;
  private readonly readBytes: Value;
  private timer: TimerHandle | undefined;
  private isStopped = false;
  private startUs = 0;

  constructor(ports: ScrubPorts) {
    const { registry, intervalMs } = ports;
    this.ports = ports;
    const { lastPass, readBytes, interval } = scrubMetrics(registry);
    this.lastPass = lastPass;
    this.readBytes = readBytes;
    interval.value = intervalMs / 1000;
  }

  start(): void {
    if (this.ports.intervalMs > 0) this.schedule(FIRST_PASS_MS);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private schedule(delayMsMax: number): void {
    this.after(Math.min(this.ports.intervalMs, delayMsMax), () => {
      this.startUs = this.ports.host.clock.monotonicUs();
      this.scrubDatabase(new Uint8Array(PIECE_BYTES), 0);
    });
  }

  /** A file that replaces the database during a pass has just been written, so the pass continues. */
  private scrubDatabase(buffer: Uint8Array, position: number): void {
    const { host, backend, walExtent } = this.ports;
    backend().scrub(buffer, position, ({ length }) => {
      this.readBytes.value += length;
      this.after(PAUSE_MS, () => {
        if (length === buffer.length) this.scrubDatabase(buffer, position + length);
        else this.scrubWal(buffer, new WalScrub(host.disk, walExtent));
      });
    });
  }

  private scrubWal(buffer: Uint8Array, wal: WalScrub, isRepeated = false): void {
    const { host, log, walExtent } = this.ports;
    wal.step(buffer, (error, readBytes) => {
      if (this.isStopped) return;
      this.readBytes.value += readBytes;
      if (error !== undefined && isRepeated) this.onWalFailure(error);
      else if (error !== undefined) {
        log.warn('failed to scrub the WAL; reading it again', { error: error.message });
        this.after(PAUSE_MS, () => this.scrubWal(buffer, new WalScrub(host.disk, walExtent), true));
      } else if (!wal.isDone) this.after(PAUSE_MS, () => this.scrubWal(buffer, wal, isRepeated));
      else {
        const took = durationText(host.clock.monotonicUs() - this.startUs);
        log.info('scrubbed the database and the WAL', { took });
        this.lastPass.value = Math.floor(host.clock.wallUs() / 1e6);
        this.schedule(DELAY_MS_MAX);
      }
    });
  }

  /** If the whole directory has moved, a new segment could not be created either. */
  private onWalFailure(error: Error): void {
    const { host, log, walExtent, replaceWal } = this.ports;
    const isDamage = !(error instanceof DiskError) || error.call === 'read';
    if (isDamage && host.disk.stat(parentOf(walExtent().paths[0])) !== undefined) {
      log.warn('the WAL is damaged; replacing it', { error: error.message });
      replaceWal();
    } else log.warn('failed to scrub the WAL', { error: error.message });
    this.schedule(FIRST_PASS_MS);
  }

  private after(delayMs: number, run: () => void): void {
    if (!this.isStopped) this.timer = this.ports.host.timers.after(delayMs, run);
  }
}
