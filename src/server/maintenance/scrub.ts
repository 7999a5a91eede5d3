// Reads the database and the WAL in the background, to find damage while other copies still exist.

import type { Logger } from '../../base/log.js';
import type { Registry } from '../../base/metrics.js';
import { durationText } from '../../base/quantities.js';
import { DiskError, type Host, type TimerHandle } from '../../host/host.js';
import type { Backend } from '../../storage/backend/backend.js';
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
  readonly onFatal: (error: Error) => void;
}

type Value = { value: number };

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
    this.lastPass = registry.gauge(
      'etcd_disk_scrub_last_success_timestamp_seconds',
      'When the last scrub of the database and the WAL ended without damage; 0 before the first.',
    );
    this.readBytes = registry.counter(
      'etcd_disk_scrub_bytes_total',
      'Bytes that scrubs have read.',
    );
    registry.gauge(
      'etcd_disk_scrub_interval_seconds',
      'The pause between two scrubs; 0 if they are off.',
    ).value = intervalMs / 1000;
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

  private scrubWal(buffer: Uint8Array, wal: WalScrub): void {
    const { host, log, onFatal } = this.ports;
    wal.step(buffer, (error, readBytes) => {
      if (this.isStopped) return;
      this.readBytes.value += readBytes;
      if (error instanceof DiskError && error.call !== 'read') {
        log.warn('failed to scrub the WAL', { error: error.message });
        this.schedule(FIRST_PASS_MS);
      } else if (error !== undefined) onFatal(error);
      else if (!wal.isDone) this.after(PAUSE_MS, () => this.scrubWal(buffer, wal));
      else {
        const took = durationText(host.clock.monotonicUs() - this.startUs);
        log.info('scrubbed the database and the WAL', { took });
        this.lastPass.value = Math.floor(host.clock.wallUs() / 1e6);
        this.schedule(DELAY_MS_MAX);
      }
    });
  }

  private after(delayMs: number, run: () => void): void {
    if (!this.isStopped) this.timer = this.ports.host.timers.after(delayMs, run);
  }
}
