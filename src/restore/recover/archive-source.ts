// Reads a backup archive as a source of a recovery. Problems throw BackupError.

import { concatBytes, EMPTY_BYTES } from '../../base/bytes.js';
import { BackupError } from '../../host/object-store.js';
import type { Base } from '../../storage/archive/names.js';
import { readObject } from '../../storage/archive/object-reading.js';
import { decodeStamp, entryCrc, type History } from '../../storage/bolt/history-stamp.js';
import { type Archive, readSegments } from '../archive-reader.js';
import type { History as TimelineHistory, Range } from '../history.js';
import { type Goal, selectRange } from '../selection.js';
import { type Source, samplesOfStamp } from './source.js';

export interface ArchiveSource extends Source {
  readonly kind: 'archive';
  readonly archive: Archive;
  readonly histories: readonly TimelineHistory[];
  readonly range: Range;
  /** The other fields describe the end of the range, so a source with a goal cannot be compared. */
  readonly goal: Goal;
}

const META_BYTES = 1024;

export async function readArchive(
  archive: Archive,
  histories: readonly TimelineHistory[],
  goal: Goal,
): Promise<ArchiveSource> {
  const range = selectRange(histories, goal);
  const { timeline, bases, segments } = range;
  const { keyProblem, missing = [] } = histories.find((one) => one.timeline === timeline) ?? {};
  if (keyProblem !== undefined) throw new BackupError(keyProblem);
  const base = bases[bases.length - 1];
  const history = await stampOf(archive, base);
  const samples = samplesOfStamp(history);
  const damage = missing.map((problem) => ({ file: archive.url, problem }));
  const sample = async (indexes: readonly number[]): Promise<void> => {
    const wanted = segments.filter((segment) =>
      indexes.some((index) => segment.parent.index < index && index <= segment.index),
    );
    for await (const [{ parent }, changes] of readSegments(archive, wanted)) {
      if (changes instanceof BackupError) throw changes;
      for (const [i, { term, data }] of changes.records.entries())
        samples.set(parent.index + 1 + i, { term, crc: data.length > 0 ? entryCrc(data) : 0 });
    }
  };
  const { index } = segments.at(-1) ?? base;
  // Damage after an earlier point must not keep it from being recovered.
  if (Object.keys(goal).length === 0) await sample([index]);
  const end = samples.get(index) ?? history.last ?? { term: 0, crc: 0 };
  const last = { index, term: end.term };
  return {
    kind: 'archive',
    name: archive.url,
    archive,
    histories,
    range,
    goal,
    clusterId: timeline.clusterId,
    history: samples.has(index) ? { ...history, last: { ...last, crc: end.crc } } : history,
    last,
    commit: samples.has(index) ? last : { index, term: 0 },
    lastWriteIndex: index,
    committedWriteIndex: index,
    logFromIndex: index + 1,
    reachedIndex: index,
    database: { index, revision: range.last.revision },
    hasCorruptAlarm: false,
    damage,
    samples,
    sample,
  };
}

/** Reads only the first part, and so not the checksum. The stamp has one of its own. */
async function stampOf(archive: Archive, base: Base): Promise<History> {
  const head = await new Promise<Uint8Array>((resolve) =>
    readObject({ store: archive.store, keyring: archive }, base, resolve, () =>
      resolve(EMPTY_BYTES),
    ),
  );
  return decodeStamp(concatBytes([head, new Uint8Array(META_BYTES)]));
}
