// Log lines in the shape of etcd's: one JSON object a line, keys in zap's order (level, ts, logger,
// caller, msg, then the fields as they were named). For people at a tool that works on files the
// same lies between tabs, with the fields as JSON at the end.
//
// `ts` has microseconds in the local zone, `Z` only for UTC. `caller` is where the line was logged,
// as folder/file:line of the program that runs (the bundle, when there is one); lines are few
// enough to ask the stack for it.
// Source: etcd client/pkg/logutil/zap.go.

import { type LogFields, type Logger, type LogLevel, loggerTo, LogTime } from '../../base/log.js';

export interface LogLine {
  readonly level: LogLevel;
  readonly time: string;
  readonly caller: string;
  readonly message: string;
  /** One called `logger` names the part that says it. */
  readonly fields: LogFields;
}

const ORDER: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'panic', 'fatal'];
/** Frames of the logger itself: `callerOf`, the sink, the level's method. */
const OWN_FRAMES = 3;

export function isAtLeast(level: LogLevel, least: LogLevel): boolean {
  return ORDER.indexOf(level) >= ORDER.indexOf(least);
}

/** A logger that writes lines of at least `least` through `write`. */
export function zapLogger(
  least: LogLevel,
  wallUs: () => number,
  write: (line: string) => void,
): Logger {
  return loggerTo((level, message, fields) => {
    if (!isAtLeast(level, least)) return;
    write(jsonLine({ level, time: timestamp(wallUs()), caller: callerOf(), message, fields }));
  });
}

/** A logger that writes lines for people, with the time in whole seconds. */
export function consoleLogger(wallUs: () => number, write: (line: string) => void): Logger {
  return loggerTo((level, message, fields) => {
    if (level === 'debug') return;
    const time = timestamp(wallUs())
      .replace(/\.\d+/, '')
      .replace(/(\d\d)(\d\d)$/, '$1:$2');
    write(consoleLine({ level, time, caller: callerOf(), message, fields }));
  });
}

export function jsonLine({ level, time, caller, message, fields }: LogLine): string {
  const { logger, ...others } = fields;
  const line = {
    level,
    ts: time,
    ...(logger === undefined ? {} : { logger }),
    caller,
    msg: message,
    ...others,
  };
  return `${JSON.stringify(line, plain)}\n`;
}

/** `2026-11-21T05:48:20.659809Z  info  place  message  {…}`, with tabs */
export function consoleLine({ level, time, caller, message, fields }: LogLine): string {
  const { logger, ...others } = fields;
  const parts = [time, level, ...(logger === undefined ? [] : [String(logger)]), caller, message];
  if (Object.keys(others).length > 0) parts.push(spacedJson(others));
  return `${parts.join('\t')}\n`;
}

/** As zap's console encoder has it: a blank behind each colon and comma. */
function spacedJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(spacedJson).join(', ')}]`;
  const known = plain('', value);
  if (typeof known !== 'object' || known === null) return JSON.stringify(known);
  const fields = Object.entries(known).map(([name, each]) => `"${name}": ${spacedJson(each)}`);
  return `{${fields.join(', ')}}`;
}

/** bigints are identities, printed as etcd prints them; errors as their message. */
function plain(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return BigInt.asUintN(64, value).toString(16);
  if (value instanceof LogTime) return timestamp(value.wallUs);
  return value instanceof Error ? value.message : value;
}

/** `2026-11-21T05:48:20.659809Z`, or with the zone's offset as `+0200`. */
export function timestamp(wallUs: number): string {
  const date = new Date(wallUs / 1000);
  const offsetMinutes = -date.getTimezoneOffset();
  const local = new Date(date.getTime() + offsetMinutes * 60_000).toISOString();
  const micros = String(Math.floor(wallUs) % 1_000_000).padStart(6, '0');
  return `${local.slice(0, 19)}.${micros}${zone(offsetMinutes)}`;
}

function zone(offsetMinutes: number): string {
  if (offsetMinutes === 0) return 'Z';
  const minutes = Math.abs(offsetMinutes);
  const two = (value: number): string => String(value).padStart(2, '0');
  const sign = offsetMinutes < 0 ? '-' : '+';
  return `${sign}${two(Math.floor(minutes / 60))}${two(minutes % 60)}`;
}

/** Who called the logger, whose sink calls this: `bin/etcd.cjs:1204` */
export function callerOf(): string {
  const holder: { stack?: string } = {};
  Error.captureStackTrace(holder);
  const frame = holder.stack?.split('\n')[OWN_FRAMES + 1] ?? '';
  const place = /([^/\\(]+[/\\][^/\\]+:\d+):\d+\)?$/.exec(frame);
  return place?.[1] ?? 'etcd:0';
}
