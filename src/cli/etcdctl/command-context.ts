// The part of an etcdctl invocation that exists before it connects: flags, environment and terminal.

import type { CallParts } from '../command/execution.js';
import type { Outputs } from '../command/output.js';
import type { Input } from './input.js';

/** The standard streams and environment of the process. Tests supply their own. */
export interface Surroundings extends Outputs {
  readonly input: Input;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The prefix of the connection flags: `dest-` selects the destination of a mirror. */
export type FlagSide = '' | 'dest-';

export interface CommandContext extends CallParts, Outputs {
  readonly surroundings: Surroundings;
  /** Prints a line to stdout. */
  say(line: string): void;
  /** Prints a line to stderr. */
  warn(line: string): void;
}
