// Shows the current step of a long command on standard error.

import type { OnProgress } from '../../restore/salvage/damage.js';
import { Progress } from '../command/progress.js';
import type { Call } from './call.js';

/** Without a terminal, progress is a line at this interval. */
const LINE_INTERVAL_MS = 10_000;

export class StepProgress {
  private readonly errors: Call['errors'];
  private readonly line: Progress;
  private state = '';
  private nextLineMs = performance.now() + LINE_INTERVAL_MS;
  /** Indexing and compaction report nothing until they end. */
  private readonly ticker = setInterval(() => this.show(), 1000).unref();

  constructor({ errors }: Call, action: string) {
    this.errors = errors;
    this.line = new Progress(action);
  }

  readonly report: OnProgress = (step, done = 0, total = 0) => {
    this.state = total ? `${step}, ${Math.min(100, Math.floor((100 * done) / total))} %` : step;
    this.show();
  };

  /** Call this before other output. */
  clear(): void {
    this.line.end();
  }

  end(): void {
    clearInterval(this.ticker);
    this.clear();
  }

  private show(): void {
    if (this.state === '') return;
    this.line.tell(this.state);
    if (process.stderr.isTTY || performance.now() < this.nextLineMs) return;
    this.nextLineMs = performance.now() + LINE_INTERVAL_MS;
    this.errors.line(this.state);
    this.errors.flush();
  }
}
