// What the commands that read keys need of their call, in etcdctl and in etcdutl.

import type { FlagValues } from '../command/flag-set.js';
import type { Output } from '../command/output.js';

export interface KeyCall {
  readonly flags: FlagValues;
  readonly out: Output;
  /** Prints a line to stderr. */
  warn(line: string): void;
}
