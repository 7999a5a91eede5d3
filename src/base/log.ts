// The log port and its level: rooms say what happened with a constant message and named fields, in
// the shape of etcd's zap logger; where the lines go is decided by whoever builds the member.
// There is no global logger: each member is given its own.

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'panic' | 'fatal';
export type LogFields = Readonly<Record<string, unknown>>;

/** A field that is written like the time of the line itself. */
export class LogTime {
  readonly wallUs: number;

  constructor(wallUs: number) {
    this.wallUs = wallUs;
  }
}

export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  fatal(message: string, fields?: LogFields): void;
}

/** Where finished lines go: level, message and fields of one line. */
export type LogSink = (level: LogLevel, message: string, fields: LogFields) => void;

const NO_FIELDS: LogFields = {};

/** A logger that hands every line to `sink`. */
export function loggerTo(sink: LogSink): Logger {
  return {
    debug: (message, fields = NO_FIELDS) => sink('debug', message, fields),
    info: (message, fields = NO_FIELDS) => sink('info', message, fields),
    warn: (message, fields = NO_FIELDS) => sink('warn', message, fields),
    error: (message, fields = NO_FIELDS) => sink('error', message, fields),
    fatal: (message, fields = NO_FIELDS) => sink('fatal', message, fields),
  };
}

/** A logger that drops every line. */
export const silentLogger: Logger = loggerTo(() => undefined);
