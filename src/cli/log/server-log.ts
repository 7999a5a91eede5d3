// The log of the server as its flags want it, and what signals change of it while it runs: how much
// is said, and into which file.

import { type Logger, type LogLevel, loggerTo } from '../../base/log.js';
import { nodeClock } from '../../host/node/node-clock.js';
import { openOutputs } from './log-outputs.js';
import { logSampler } from './log-sampling.js';
import { JOURNAL, type LogSettings } from './log-settings.js';
import { callerOf, consoleLine, isAtLeast, jsonLine, timestamp } from './zap-log.js';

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
  const logger = loggerTo((level, message, fields) => {
    if (!isAtLeast(level, least) || !isTold(level, message)) return;
    const time = timestamp(nodeClock.wallUs());
    const line = lineOf({ level, time, caller: callerOf(), message, fields });
    for (const output of outputs) output.write(line, level);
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
