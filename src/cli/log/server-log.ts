// The log of the server as its flags want it, and what signals change of it while it runs: how much
// is said, and into which file.

import { type LogFields, type Logger, type LogLevel, loggerTo } from '../../base/log.js';
import type { Timers } from '../../host/host.js';
import { nodeClock } from '../../host/node/node-clock.js';
import { openOutputs } from './log-outputs.js';
import { logSampler } from './log-sampling.js';
import { JOURNAL, type LogSettings } from './log-settings.js';
import { OverloadSummary } from './overload-summary.js';
import { callerOf, consoleLine, isAtLeast, jsonLine, timestamp } from './zap-log.js';

/** The log outlives each member's host, and must not keep the process alive. */
const BACKGROUND_TIMERS: Pick<Timers, 'after'> = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs).unref();
    return { cancel: () => clearTimeout(timer) };
  },
};

export interface ServerLog extends Logger {
  /** Says everything from now on, or again what the flag wants. */
  toggleDebug(): LogLevel;
  /** Files may have been moved away: begins new ones. */
  reopen(): void;
}

/** A text says which output cannot be opened. */
export function openServerLog(settings: LogSettings): ServerLog | string {
  const outputs = openOutputs(settings);
  if (typeof outputs === 'string') return outputs;
  let least = settings.level;
  const lineOf = settings.format === 'json' ? jsonLine : consoleLine;
  // The journal has limits of its own.
  const isSampled = !settings.outputs.includes(JOURNAL);
  const isTold = isSampled ? logSampler(() => nodeClock.monotonicUs()) : () => true;
  const write = (level: LogLevel, message: string, fields: LogFields, caller: string): void => {
    const time = timestamp(nodeClock.wallUs());
    const line = lineOf({ level, time, caller, message, fields });
    for (const output of outputs) output.write(line, level);
  };
  const summary = new OverloadSummary(BACKGROUND_TIMERS, (...line) => write(...line, callerOf()));
  // Before the outputs drain.
  process.prependListener('exit', () => summary.flush());
  const logger = loggerTo((level, message, fields) => {
    if (!isAtLeast(level, least)) return;
    if (least !== 'debug' && summary.absorbs(level, message, fields)) return;
    if (isTold(level, message)) write(level, message, fields, callerOf());
  });
  return {
    ...logger,
    toggleDebug: () => {
      least = least === 'debug' ? settings.level : 'debug';
      return least;
    },
    reopen: () => {
      for (const output of outputs) output.reopen();
    },
  };
}
