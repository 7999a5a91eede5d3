// How far long work has come, as one line on a terminal that is gone when the work is done.
//
// Nothing is shown where errors go into a file, nor of what takes a moment only.

import { sizeText } from '../../base/quantities.js';

const FIRST_AFTER_MS = 500;
const EACH_MS = 100;
const CLEAR_LINE = '\r\u001b[K';

export class Progress {
  private readonly what: string;
  private nextMs = performance.now() + FIRST_AFTER_MS;
  private isShown = false;
  private ticker: NodeJS.Timeout | undefined;

  /** `what` is done: `checking s.db` */
  constructor(what: string) {
    this.what = what;
  }

  report(doneBytes: number, ofBytes: number): void {
    if (!this.isDue()) return;
    const percent = Math.min(100, Math.floor((doneBytes * 100) / Math.max(ofBytes, 1)));
    this.tell(`${percent} % of ${sizeText(ofBytes)}`);
  }

  /** For work that says nothing before it is done: for how long it has gone on. */
  tick(): void {
    const startedMs = performance.now();
    const tell = (): void => this.tell(`${Math.ceil((performance.now() - startedMs) / 1000)} s`);
    this.ticker = setInterval(tell, EACH_MS).unref();
  }

  tell(state: string): void {
    if (!this.isDue()) return;
    this.nextMs = performance.now() + EACH_MS;
    this.isShown = true;
    process.stderr.write(`${CLEAR_LINE}${this.what}: ${state}`);
  }

  end(): void {
    clearInterval(this.ticker);
    if (this.isShown) process.stderr.write(CLEAR_LINE);
    this.isShown = false;
  }

  private isDue(): boolean {
    return process.stderr.isTTY && performance.now() >= this.nextMs;
  }
}
