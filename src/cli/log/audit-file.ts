// The file or pipe behind --audit-log.
//
// Lines are written in batches, to avoid a system call per request, but the line of a change before
// any response leaves. If a write fails, the lines wait in the buffer and are retried.

import { closeSync, lstatSync, openSync, readSync, statSync } from 'node:fs';
import { AuditBuffer, type AuditSink } from '../../api/grpc/audit/audit-buffer.js';
import { utf8 } from '../../base/bytes.js';
import { AUDIT_WAITING_BYTES_MAX } from '../../base/limits.js';
import type { OptionReader } from '../../config/option-reader.js';
import { LogFile } from './log-file.js';
import { LogRotation } from './log-rotation.js';
import { countLines, isPipe, Pipe, RETRY_MS_MAX, retryUntilExit, warnOfOutput } from './pipe.js';

export interface AuditSettings {
  readonly path: string;
  readonly mebibytesMax: number;
  readonly filesMax: number;
}

const BATCH_BYTES = 60_000;
const BATCH_MS = 20;
/** Changes in flight keep their lines beyond this. Reads alone never stop the changes. */
const WAITING_BYTES_MAX = { other: 16 * 1_048_576, change: AUDIT_WAITING_BYTES_MAX };
const NEWLINE = utf8('\n');

export function auditSettings(read: OptionReader): AuditSettings | undefined {
  const path = read.text('audit-log');
  const mebibytesMax = read.integerOr('audit-log-max-size', Number.POSITIVE_INFINITY);
  return path === ''
    ? undefined
    : { path, mebibytesMax, filesMax: read.integer('audit-log-max-backups') };
}

export class AuditFile implements AuditSink {
  readonly buffer = new AuditBuffer();
  private readonly path: string;
  private readonly output: LogFile | Pipe;
  private readonly batchTimer = setTimeout(() => this.flush(), BATCH_MS).unref();
  private isScheduled = false;
  private hasChange = false;
  /** The start of the buffer, which has been written. */
  private sentBytes = 0;
  /** The buffer's length after the last attempt to write it. */
  private triedBytes = 0;
  private lostLines = 0;
  /** Set after a failed write. */
  private retryTimer: NodeJS.Timeout | undefined;
  private retryMs = 1;
  private hasWarned = false;

  /** Throws if the file cannot be opened. */
  constructor(settings: AuditSettings) {
    const { path } = settings;
    this.path = path;
    this.output = isPipe(path) ? new Pipe(path) : openFile(settings);
    if (this.output instanceof LogFile && endsWithinLine(path)) this.buffer.add(NEWLINE);
    process.on('exit', () => this.drain());
    process.on('SIGUSR1', () => this.output.reopen());
  }

  get waitingBytes(): number {
    return this.retryTimer === undefined ? 0 : this.buffer.length - this.sentBytes;
  }

  hasCapacity(kind: 'change' | 'other'): boolean {
    return this.waitingBytes < WAITING_BYTES_MAX[kind];
  }

  endLine(isChange: boolean): void {
    if (!this.isScheduled) this.batchTimer.refresh();
    this.isScheduled = true;
    this.hasChange ||= isChange;
    if (this.buffer.length - this.triedBytes >= BATCH_BYTES) this.flush();
  }

  dropLine(): void {
    if (this.lostLines++ > 0) return;
    this.warn(
      '16 MiB of audit lines are unwritten; the member drops the lines of reads now, and refuses changes at 24 MiB',
    );
  }

  beforeResponse(): void {
    if (this.hasChange) this.flush();
  }

  /** Before the process exits. */
  drain(): void {
    if (retryUntilExit(() => this.send())) return;
    this.warn(
      `${this.lostLines + countLines(this.buffer.viewFrom(this.sentBytes))} lines were lost`,
    );
    this.lostLines = 0;
    this.discard(this.buffer.length);
  }

  private flush(): void {
    this.isScheduled = false;
    this.hasChange = false;
    const isDone = this.send();
    this.triedBytes = this.buffer.length;
    if (!isDone) this.retryTimer ??= setTimeout(() => this.retry(), this.retryMs).unref();
  }

  private retry(): void {
    this.retryMs = Math.min(2 * this.retryMs, RETRY_MS_MAX);
    this.retryTimer = undefined;
    this.flush();
  }

  /** Returns whether the buffer is empty. */
  private send(): boolean {
    const { buffer } = this;
    try {
      while (buffer.length > 0) {
        this.sentBytes += this.output.writeSome(buffer.viewFrom(this.sentBytes));
        this.retryMs = 1;
        if (2 * this.sentBytes >= buffer.length) this.discard(this.sentBytes);
        if (buffer.length === 0 && this.lostLines > 0) this.reportLoss();
      }
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === 'EAGAIN' || this.hasWarned) return false;
      this.hasWarned = true;
      this.warn(`${message}; the lines wait in memory, and changes are refused at 24 MiB`);
      return false;
    }
    this.hasWarned = false;
    return true;
  }

  private discard(count: number): void {
    this.buffer.discard(count);
    this.sentBytes = 0;
  }

  private reportLoss(): void {
    this.buffer.add(utf8(`${JSON.stringify({ time: new Date(), lost: this.lostLines })}\n`));
    this.warn(`${this.lostLines} lines were lost`);
    this.lostLines = 0;
  }

  private warn(text: string): void {
    warnOfOutput(this.path, text);
  }
}

function openFile({ path, mebibytesMax, filesMax }: AuditSettings): LogFile {
  // A link such as /dev/stdout must not be renamed.
  const isRotated = lstatSync(path, { throwIfNoEntry: false })?.isFile() !== false;
  const settings = { mebibytesMax, filesMax, daysMax: 0, isLocalTime: false, isCompressed: false };
  return new LogFile(path, isRotated ? new LogRotation(path, settings, Date.now) : undefined);
}

/** As after a stop on a full disk. False for a file that the member may only write. */
function endsWithinLine(path: string): boolean {
  const { size } = statSync(path);
  if (size === 0) return false;
  const last = Uint8Array.from(NEWLINE);
  try {
    const descriptor = openSync(path, 'r');
    readSync(descriptor, last, 0, 1, size - 1);
    closeSync(descriptor);
  } catch {
    return false;
  }
  return last[0] !== NEWLINE[0];
}
