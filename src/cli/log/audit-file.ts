// The file behind --audit-log. Lines are written in batches, to avoid a system call per request.

import { lstatSync } from 'node:fs';
import { AuditBuffer, type AuditSink } from '../../api/grpc/audit/audit-buffer.js';
import type { OptionReader } from '../../config/option-reader.js';
import { LogFile } from './log-file.js';
import { LogRotation } from './log-rotation.js';
import { isPipe, PipeOutput } from './pipe-output.js';

export interface AuditSettings {
  readonly path: string;
  readonly mebibytesMax: number;
  readonly filesMax: number;
}

const BATCH_BYTES = 60_000;
const BATCH_MS = 20;

export function auditSettings(read: OptionReader): AuditSettings | undefined {
  const path = read.text('audit-log');
  const mebibytesMax = read.integerOr('audit-log-max-size', Number.POSITIVE_INFINITY);
  return path === ''
    ? undefined
    : { path, mebibytesMax, filesMax: read.integer('audit-log-max-backups') };
}

export class AuditFile implements AuditSink {
  readonly buffer = new AuditBuffer();
  private readonly file: LogFile | PipeOutput;
  private readonly timer = setTimeout(() => this.flush(), BATCH_MS).unref();
  private isScheduled = false;

  /** Throws if the file cannot be opened. */
  constructor({ path, mebibytesMax, filesMax }: AuditSettings) {
    // A pipe, or a link such as /dev/stdout, must not be renamed.
    const isRotated = lstatSync(path, { throwIfNoEntry: false })?.isFile() !== false;
    const settings = {
      mebibytesMax,
      filesMax,
      daysMax: 0,
      isLocalTime: false,
      isCompressed: false,
    };
    this.file = isPipe(path)
      ? new PipeOutput(path, (lost) => `${JSON.stringify({ time: new Date(), lost })}\n`)
      : new LogFile(path, isRotated ? new LogRotation(path, settings, Date.now) : undefined);
    process.on('exit', () => this.drain());
    process.on('SIGUSR1', () => this.file.reopen());
  }

  endLine(): void {
    if (!this.isScheduled) this.timer.refresh();
    this.isScheduled = true;
    if (this.buffer.length >= BATCH_BYTES) this.flush();
  }

  /** Before the process exits. */
  drain(): void {
    this.flush();
    if (this.file instanceof PipeOutput) this.file.drain();
  }

  private flush(): void {
    this.isScheduled = false;
    if (this.buffer.length > 0) this.file.write(this.buffer.take());
  }
}
