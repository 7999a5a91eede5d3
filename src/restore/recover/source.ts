// What a recovery knows of one source: a data directory, a snapshot file or a backup archive.

import type { RecoverySource } from '../../cluster/restore-source.js';
import type { History } from '../../storage/bolt/history-stamp.js';
import type { Damage } from '../salvage/damage.js';
import type { Span } from '../salvage/surviving-log.js';

export interface Position {
  readonly index: number;
  readonly term: number;
}

/** Every request has a unique ID, so two logs with the same one at an index are equal up to there. */
export interface Sample {
  readonly term: number;
  /** 0 for an entry that changes no data: an empty one, or a membership change. */
  readonly crc: number;
  /** A history stamp has a CRC for a membership change too. */
  readonly isFromStamp?: boolean;
}

export interface Source {
  /** As the operator gave it. */
  readonly name: string;
  /** A snapshot file has none. */
  readonly clusterId: string | undefined;
  readonly history: History;
  /** Its last entry, committed or not. */
  readonly last: Position;
  readonly commit: Position;
  /** No later entry changes data. */
  readonly lastWriteIndex: number;
  /** The same, among the entries up to `commit`. */
  readonly committedWriteIndex: number;
  /** The WAL has every entry from this one to `last`. */
  readonly logFromIndex: number;
  /** Above `last` if the WAL has lost its end. */
  readonly reachedIndex: number;
  /** Undefined unless it is intact. */
  readonly database: SourceDatabase | undefined;
  /** Where its history last raised the revision. */
  readonly raise?: RecoverySource | undefined;
  readonly hasCorruptAlarm: boolean;
  readonly damage: readonly Damage[];
  /** By index. `sample` adds those that the source has. */
  readonly samples: ReadonlyMap<number, Sample>;
  sample(indexes: readonly number[]): Promise<void>;
}

export interface SourceDatabase {
  readonly index: number;
  readonly revision: number;
  /** Undefined for an archive, whose records would have to be downloaded. */
  readonly records?: {
    readonly compactRevision: number;
    /** Reads the whole database. */
    digestOf(revisions: Span): number;
  };
}

/** A split shows in the first entries after it. */
const UNCOMMITTED_SAMPLES_MAX = 1000;

/** Reads from each source the entries at which any source ends. */
export async function sampleAll(sources: readonly Source[]): Promise<void> {
  const indexes = sources.flatMap(({ commit, last, lastWriteIndex, committedWriteIndex }) => {
    const length = Math.min(last.index - commit.index, UNCOMMITTED_SAMPLES_MAX);
    const uncommitted = Array.from({ length }, (_, i) => commit.index + 1 + i);
    return [committedWriteIndex, commit.index, ...uncommitted, lastWriteIndex];
  });
  for (const source of sources) await source.sample(indexes);
}

export function samplesOfStamp({ terms, last }: History): Map<number, Sample> {
  const marks = last === undefined ? terms : [...terms, last];
  return new Map(marks.map(({ index, term, crc }) => [index, { term, crc, isFromStamp: true }]));
}
