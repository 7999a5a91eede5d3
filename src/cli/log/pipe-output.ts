// A log on a pipe, a socket or a terminal, whose reader must not be able to block the member.
//
// Lines wait in a bounded queue. Once it is full, new lines are dropped until it is empty, and then
// the number of lost lines is reported. A warning goes to stderr, which may be this output, so the
// state changes before each warning.

import { closeSync, constants, fstatSync, openSync, statSync, writeSync } from 'node:fs';

export const LOG_QUEUE_BYTES_MAX = 16 * 1_048_576;
/** PIPE_BUF: a write of this size is never mixed with the lines of another writer. */
const PIECE_BYTES = 4096;
const RETRY_MS_MAX = 100;
const SHUTDOWN_MS = 2000;
const NEWLINE = 0x0a;

export function isPipe(path: string): boolean {
  const stats =
    process.platform === 'win32' ? undefined : statSync(path, { throwIfNoEntry: false });
  return stats !== undefined && (stats.isFIFO() || stats.isSocket() || stats.isCharacterDevice());
}

export class PipeOutput {
  private readonly path: string;
  private readonly lossLine: ((count: number) => string) | undefined;
  private descriptor: number;
  private readonly queue: Buffer[] = [];
  private queuedBytes = 0;
  private lostLines = 0;
  private hasFailed = false;
  private retryMs = 1;
  private timer: NodeJS.Timeout | undefined;

  /** Throws if the path cannot be opened. `lossLine` is written in place of the lost lines. */
  constructor(path: string, lossLine?: (count: number) => string) {
    this.path = path;
    this.lossLine = lossLine;
    this.descriptor = openWithoutBlocking(path);
  }

  /** Takes whole lines, and copies them. */
  write(lines: string | Uint8Array): void {
    const bytes = Buffer.from(lines);
    if (this.lostLines > 0 || this.queuedBytes >= LOG_QUEUE_BYTES_MAX) {
      const isFirst = this.lostLines === 0;
      this.lostLines += Math.max(1, countLines(bytes));
      if (isFirst)
        this.warn('the reader is too slow or gone; dropping lines (a file would keep them)');
      return;
    }
    this.enqueue(bytes);
    if (this.timer === undefined) this.sendOrRetry();
    // One busy event-loop iteration can log more than a pipe holds, so the timer is not enough.
    else this.send();
  }

  /** For a named pipe that was created again. */
  reopen(): void {
    try {
      const former = this.descriptor;
      this.descriptor = openWithoutBlocking(this.path);
      if (former > 2) closeSync(former);
    } catch (error) {
      this.warn((error as Error).message);
    }
  }

  /** Before the process exits: blocks for a limited time while lines remain. */
  drain(): void {
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    for (const endMs = performance.now() + SHUTDOWN_MS; !this.send(); ) {
      if (performance.now() < endMs) Atomics.wait(sleeper, 0, 0, 1);
      else {
        for (const bytes of this.queue.splice(0)) this.lostLines += countLines(bytes);
        this.warn(`${this.lostLines} lines were lost`);
        return;
      }
    }
  }

  private enqueue(bytes: Buffer): void {
    this.queue.push(bytes);
    this.queuedBytes += bytes.length;
  }

  private sendOrRetry(): void {
    this.retryMs = Math.min(2 * this.retryMs, RETRY_MS_MAX);
    const isDone = this.send();
    this.timer = isDone ? undefined : setTimeout(() => this.sendOrRetry(), this.retryMs).unref();
  }

  /** Returns whether the queue is empty. */
  private send(): boolean {
    const { queue } = this;
    while (queue.length > 0) {
      const [bytes] = queue;
      const lineEnd = bytes.lastIndexOf(NEWLINE, PIECE_BYTES - 1) + 1 || bytes.indexOf(NEWLINE) + 1;
      let sentBytes: number;
      try {
        sentBytes = writeSync(this.descriptor, bytes, 0, lineEnd || bytes.length);
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        const { hasFailed } = this;
        this.hasFailed = code !== 'EAGAIN';
        if (this.hasFailed && !hasFailed) this.warn(message);
        return false;
      }
      this.retryMs = 1;
      this.queuedBytes -= sentBytes;
      if (sentBytes < bytes.length) queue[0] = bytes.subarray(sentBytes);
      else queue.shift();
      if (queue.length === 0 && this.lostLines > 0) this.reportLoss();
    }
    return true;
  }

  private reportLoss(): void {
    const { lostLines } = this;
    this.lostLines = 0;
    if (this.lossLine !== undefined) this.enqueue(Buffer.from(this.lossLine(lostLines)));
    this.warn(`${lostLines} lines were lost`);
  }

  private warn(text: string): void {
    process.stderr.write(`log output ${this.path}: ${text}\n`);
  }
}

function openWithoutBlocking(path: string): number {
  const flags = constants.O_NONBLOCK | constants.O_NOCTTY;
  const stats = statSync(path);
  // A socket, such as the journal's, cannot be opened. Node makes its own streams non-blocking.
  const isSame = ({ fd }: { fd: number }): boolean => fstatSync(fd).ino === stats.ino;
  const own = stats.isSocket() ? [process.stdout, process.stderr].find(isSame) : undefined;
  if (own !== undefined) return own.fd;
  try {
    return openSync(path, flags | constants.O_WRONLY);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENXIO' || !stats.isFIFO()) throw error;
    // The named pipe has no reader yet.
    return openSync(path, flags | constants.O_RDWR);
  }
}

function countLines(bytes: Buffer): number {
  let count = 0;
  for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) count++;
  return count;
}
