// What a program may tell its member: here what is particular to a member inside of a program, in
// flag-options.ts all that it has in common with the server's command line.

import type { LogFields, LogLevel } from '../base/log.js';
import type { FlagOptions } from './flag-options.js';

export interface LogEntry {
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: LogFields;
}

export interface EtcdOptions extends FlagOptions {
  /**
   * The member's files: those of etcd, which Go's server can take over, and the other way round.
   * Without it everything is in memory, and gone with the program.
   */
  readonly dataDir?: string;
  /**
   * Where clients of others are served: a free port of this machine if not given, with `[]` none.
   * Port 0 stands for a free one.
   */
  readonly listenClientUrls?: string | readonly string[] | undefined;
  /** Where other members are served; none if nothing here speaks of others. */
  readonly listenPeerUrls?: string | readonly string[] | undefined;
  /** Gets what the program `etcd` would log; nothing is printed in any case. */
  readonly log?: ((entry: LogEntry) => void) | undefined;
  /** Gives up a start that takes too long, because other members are missing for example. */
  readonly signal?: AbortSignal | undefined;
}

/** What the members of a cluster cannot have in common, or are told by `startCluster`. */
type OfOneMember =
  | 'name'
  | 'dataDir'
  | 'walDir'
  | `listen${string}`
  | `initial${string}`
  | `advertise${string}`
  | `discovery${string}`;

export interface ClusterOptions extends Omit<EtcdOptions, OfOneMember> {
  /** How many; 3 if not given. */
  readonly members?: number | undefined;
}
