// Logs why OIDC tokens are rejected. Any client can send tokens, so the lines are rate-limited.

import type { Logger } from '../base/log.js';
import type { Clock } from '../host/host.js';
import { jsonTime } from '../wire/http-text.js';

const INTERVAL_US = 10_000_000;
const LINES_MAX = 20;
/** A reason may quote a claim, which is a client's text. */
const TEXT_CHARS_MAX = 400;

export class RejectionLog {
  private readonly clock: Clock;
  private readonly log: Logger;
  /** A line appears once per interval, so that one retrying client does not hide the others. */
  private readonly logged = new Set<string>();
  private intervalEndUs = 0;
  private suppressed = 0;

  constructor(clock: Clock, log: Logger) {
    this.clock = clock;
    this.log = log;
  }

  /** The server's time is a field, because in the reason it would make each retry a new line. */
  add(reason: string, username?: string, { isAboutTime = false } = {}): void {
    const nowUs = this.clock.monotonicUs();
    if (nowUs >= this.intervalEndUs) {
      this.intervalEndUs = nowUs + INTERVAL_US;
      this.logged.clear();
    }
    const error = reason.slice(0, TEXT_CHARS_MAX);
    const user = username?.slice(0, TEXT_CHARS_MAX);
    const line = `${user} ${error}`;
    if (this.logged.has(line) || this.logged.size >= LINES_MAX) {
      this.suppressed++;
      return;
    }
    this.logged.add(line);
    const suppressed = this.suppressed;
    this.suppressed = 0;
    this.log.warn('rejected an OIDC token', {
      ...(user !== undefined && { user }),
      error,
      ...(isAboutTime && { 'server-time': jsonTime(this.clock.wallUs()) }),
      ...(suppressed > 0 && { suppressed }),
    });
  }
}
