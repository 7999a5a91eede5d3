// How far a migration has come, and what it knows about the source's history at that point.

import { assert } from '../base/assert.js';
import type { ChangeSet } from './batch-writer.js';
import type { RaftMark } from './raft-mark.js';
import { type Witness, withChange } from './witnesses.js';

export interface Position {
  /** The source's cluster ID in hexadecimal, and the two prefixes. */
  readonly source: string;
  readonly prefix: string;
  readonly destinationPrefix: string;
  /** The last source revision that was written completely. */
  readonly revision: number;
  /** A copy has started and not finished, so the destination matches no source revision. */
  readonly copying: boolean;
  /** The source revision that an unfinished copy or a split transaction was writing. */
  readonly target?: number | undefined;
  /** An unfinished copy may overwrite what other clients wrote up to this destination revision. */
  readonly accepted?: number | undefined;
  /** The number of source keys at `revision`. Release 0.2.0 stored none of the next four fields. */
  readonly keys?: number | undefined;
  /** The newest source keys at `revision`, or at `target` during a copy. */
  readonly newest?: readonly Witness[] | undefined;
  /** No source key had a higher version then. */
  readonly versionMax?: number | undefined;
  readonly raft?: RaftMark | undefined;
  /** The hexadecimal ID of a lease at the source; see anchor.ts. Releases up to 0.3.0 stored none. */
  readonly anchor?: string | undefined;
  /** Stored by release 0.2.0: a source key and the CRC-32C of its value at a revision. */
  readonly witness?: { key: string; revision: number; crc: number } | undefined;
  /** Identifies the process. */
  readonly writer: string;
}

/** The newest source revision of which the destination may hold data. */
export function horizonOf({ revision, target = 0 }: Position): number {
  return Math.max(revision, target);
}

/** Whether the destination's keys are those of exactly one source revision. */
export function isSettled({ copying, target }: Position): boolean {
  return !copying && target === undefined;
}

/** The position after the watch events in `set`. */
export function advanced(position: Position, { changes, revision, partOf }: ChangeSet): Position {
  if (revision === undefined && partOf === undefined) return position;
  assert(!position.copying, 'watch events follow a complete copy');
  assert((revision ?? partOf ?? 0) > position.revision, 'the position only advances');
  let { keys = 0, newest = [], versionMax = 0 } = position;
  for (const { key, origin } of changes) {
    assert(origin !== undefined, 'a watch event has its source record');
    newest = withChange(newest, key, origin);
    versionMax = Math.max(versionMax, origin.version);
    if (origin.version <= 1) keys += origin.version === 0 ? -1 : 1;
  }
  const target = revision === undefined ? partOf : undefined;
  return { ...position, keys, newest, versionMax, revision: revision ?? position.revision, target };
}
