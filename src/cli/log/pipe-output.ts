// A log on a pipe, a socket or a terminal, whose reader must not be able to block the member.
//
// Lines wait in a bounded queue. Once it is full, new lines are dropped until it is empty, and then
// the number of lost lines is reported. A warning goes to stderr, which may be this output, so the
// state changes before each warning.

import { countLines, Pipe, RETRY_MS_MAX, retryUntilExit, warnOfOutput } from './pipe.js';

export const LOG_QUEUE_BYTES_MAX = 16 * 1_048_576;

export class PipeOutput {
  private readonly path: string;
  private readonly pipe: Pipe;
  private readonly queue: Buffer[] = [];
  private queuedBytes = 0;
  private lostLines = 0;
  private hasFailed = false;
  private retryMs = 1;
  private timer: NodeJS.Timeout | undefined;

  /** Throws if the path cannot be opened. */
  constructor(path: string) {
    this.path = path;
    this.pipe = new Pipe(path);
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

  reopen(): void {
    this.pipe.reopen();
  }

  /** Before the process exits: blocks for a limited time while lines remain. */
  drain(): void {
    if (retryUntilExit(() => this.send())) return;
    for (const bytes of this.queue.splice(0)) this.lostLines += countLines(bytes);
    this.reportLoss();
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
      let sentBytes: number;
      try {
        sentBytes = this.pipe.writeSome(bytes);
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
    this.warn(`${lostLines} lines were lost`);
  }

  private warn(text: string): void {
    warnOfOutput(this.path, text);
  }
}
