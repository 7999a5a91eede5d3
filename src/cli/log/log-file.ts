// A file that lines of the log are added to, which may be moved away while it is written.
//
// A log that cannot be written does not stop the member: stderr hears of it once, and each line
// tries again.

import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import type { LogLevel } from '../../base/log.js';
import type { LogRotation } from './log-rotation.js';

/** A backlog is written in batches, so that the file is rotated between them. */
const BATCH_BYTES = 65_536;
const NEWLINE = 0x0a;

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
  /** The start of a line that a full disk has cut off, and the file's size at that time. */
  private torn: { readonly writtenBytes: number; readonly fileBytes: number } | undefined;

  /** Throws where it cannot be opened. */
  constructor(path: string, rotation?: LogRotation) {
    this.path = path;
    this.rotation = rotation;
    this.descriptor = this.open();
    this.sizeBytes = fstatSync(this.descriptor).size;
  }

  write(line: string): void {
    try {
      this.append(Buffer.from(line));
      this.hasFailed = false;
    } catch (error) {
      if (!this.hasFailed) this.complain(error);
      this.hasFailed = true;
    }
  }

  /**
   * Returns the size of the whole lines that were written, or throws. The caller passes the others
   * again, and a line that was cut off continues, unless the file was truncated or replaced.
   */
  writeSome(lines: Uint8Array): number {
    const { torn } = this;
    const continues = torn !== undefined && torn.fileBytes === fstatSync(this.descriptor).size;
    const start = continues ? torn.writtenBytes : 0;
    const batchEnd = lines.indexOf(NEWLINE, BATCH_BYTES) + 1 || lines.length;
    const end = start + this.append(lines.subarray(start, batchEnd), !continues);
    const wholeBytes = lines.subarray(0, end).lastIndexOf(NEWLINE) + 1;
    this.torn =
      end === wholeBytes
        ? undefined
        : { writtenBytes: end - wholeBytes, fileBytes: fstatSync(this.descriptor).size };
    return wholeBytes;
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

  private append(bytes: Uint8Array, mayRotate = true): number {
    const { rotation } = this;
    const isFull = rotation !== undefined && this.sizeBytes + bytes.length > rotation.bytesMax;
    if (isFull && mayRotate && this.sizeBytes > 0) {
      rotation.moveAway();
      this.beginAnew();
    }
    const writtenBytes = writeSync(this.descriptor, bytes);
    this.sizeBytes += writtenBytes;
    return writtenBytes;
  }

  private open(): number {
    // As etcd has it: a rotated one is its own.
    return openSync(this.path, 'a', this.rotation === undefined ? 0o644 : 0o600);
  }
}
