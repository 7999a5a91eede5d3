// A file that lines of the log are added to, which may be moved away while it is written.
//
// A log that cannot be written does not stop the member: stderr hears of it once, and each line
// tries again.

import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import type { LogLevel } from '../../base/log.js';
import type { LogRotation } from './log-rotation.js';

export interface LogOutput {
  write(line: string, level: LogLevel): void;
  /** The file may have been moved away: begin a new one. */
  reopen(): void;
}

export class LogFile implements LogOutput {
  private readonly path: string;
  private readonly rotation: LogRotation | undefined;
  private descriptor: number;
  private sizeBytes: number;
  private hasFailed = false;

  /** Throws where it cannot be opened. */
  constructor(path: string, rotation?: LogRotation) {
    this.path = path;
    this.rotation = rotation;
    this.descriptor = this.open();
    this.sizeBytes = fstatSync(this.descriptor).size;
  }

  write(line: string | Uint8Array): void {
    try {
      this.append(typeof line === 'string' ? Buffer.from(line) : line);
      this.hasFailed = false;
    } catch (error) {
      if (!this.hasFailed) this.complain(error);
      this.hasFailed = true;
    }
  }

  /** Where there can be no new one, the former goes on. */
  reopen(): void {
    try {
      this.beginAnew();
    } catch (error) {
      this.complain(error);
    }
  }

  private complain(error: unknown): void {
    process.stderr.write(`${this.path}: ${(error as Error).message}\n`);
  }

  private beginAnew(): void {
    const former = this.descriptor;
    this.descriptor = this.open();
    this.sizeBytes = fstatSync(this.descriptor).size;
    closeSync(former);
  }

  private append(bytes: Uint8Array): void {
    const { rotation } = this;
    const isFull = rotation !== undefined && this.sizeBytes + bytes.length > rotation.bytesMax;
    if (isFull && this.sizeBytes > 0) {
      rotation.moveAway();
      this.beginAnew();
    }
    writeSync(this.descriptor, bytes);
    this.sizeBytes += bytes.length;
  }

  private open(): number {
    // As etcd has it: a rotated one is its own.
    return openSync(this.path, 'a', this.rotation === undefined ? 0o644 : 0o600);
  }
}
