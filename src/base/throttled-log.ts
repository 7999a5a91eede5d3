// Logs a recurring problem at once, and then at most once per interval with the number of repeats.

import { REFUSAL_REPORT_MS, REFUSALS_KNOWN_MAX } from './limits.js';
import type { LogFields, Logger } from './log.js';

export class ThrottledLog {
  private readonly log: Logger;
  private readonly clock: { monotonicUs(): number };
  /** In the order in which they were last logged. */
  private readonly problems = new Map<string, { readonly loggedAtUs: number; leftOut: number }>();

  constructor(log: Logger, clock: { monotonicUs(): number }) {
    this.log = log;
    this.clock = clock;
  }

  /** Each `source` of a message has its own interval. `fields` runs only if the line is logged. */
  write(
    {
      level = 'warn',
      message,
      source,
    }: { level?: 'warn' | 'error'; message: string; source: string },
    fields: () => LogFields,
  ): void {
    const problems = this.problems;
    const key = `${message} ${source}`;
    const former = problems.get(key);
    const nowUs = this.clock.monotonicUs();
    if (former !== undefined && nowUs - former.loggedAtUs < REFUSAL_REPORT_MS * 1000) {
      former.leftOut += 1;
      return;
    }
    problems.delete(key);
    problems.set(key, { loggedAtUs: nowUs, leftOut: 0 });
    if (problems.size > REFUSALS_KNOWN_MAX) problems.delete([...problems.keys()][0] ?? '');
    const leftOut = former?.leftOut ?? 0;
    this.log[level](message, { ...fields(), ...(leftOut > 0 && { 'left-out': leftOut }) });
  }
}
