// Rebuilds the database of a point in time: downloads a base snapshot and replays the changes.

import { assert } from '../base/assert.js';
import { MEMBER_DEFAULTS } from '../config/member-options.js';
import type { DiskFile, Host } from '../host/host.js';
import { BackupError } from '../host/object-store.js';
import { damaged, markOf } from '../storage/archive/envelope.js';
import type { ArchiveObject, Segment, TimelineSettings } from '../storage/archive/names.js';
import { newEntry } from '../wire/gen/raftpb.js';
import {
  type Archive,
  asProblem,
  type Changes,
  readBase,
  readSegments,
  readStart,
} from './archive-reader.js';
import { type Moment, momentText, type Range } from './history.js';
import { OfflineState } from './offline-state.js';
import type { Goal } from './selection.js';
import { checkRecordTimes } from './time-order.js';

export interface Replay {
  readonly host: Host;
  readonly archive: Archive;
  readonly range: Range;
  readonly goal: Goal;
}

export interface Rebuilt {
  /** Still open. */
  readonly database: OfflineState;
  readonly reached: Moment;
}

/** Creates the file at `path`. The caller removes it after a failure. */
export async function rebuild(replay: Replay, path: string): Promise<Rebuilt> {
  const { host, archive, range, goal } = replay;
  const file = host.disk.open(path, { mode: 'create-new' });
  const [base, settings] = await downloadBase(replay, file)
    .then(async (found) => [found, await settingsOf(replay)] as const)
    .catch((error: unknown) => {
      file.close();
      throw error;
    });
  archive.progress('indexing the base snapshot');
  const database = await OfflineState.open(host, file, settings);
  try {
    if (database.revision !== base.revision) throw damaged(base.name);
    const reached = await replayChanges(replay, database, base);
    assert(reached.revision === database.revision, 'a restore reports the state that it built');
    assert(reached.revision === (goal.revision ?? reached.revision), 'a restore reaches its goal');
    assert(reached.timeMs <= (goal.timeMs ?? reached.timeMs), 'a restore does not pass its goal');
    return { database, reached };
  } catch (error) {
    database.abandon();
    const bases = range.bases.filter(({ revision }) => revision === goal.revision);
    if (bases.length === 0 || base.revision === goal.revision) throw error;
    const [problem] = asProblem(error).message.split(';');
    archive.warn(`${problem}; using a later base snapshot of the same revision`);
    host.disk.removeNow(path);
    return rebuild({ ...replay, range: { ...range, bases } }, path);
  }
}

/** They only affect the minimum TTL of leases, which is no reason to give up a restore. */
async function settingsOf({ archive, range }: Replay): Promise<TimelineSettings> {
  const settings = await readStart(archive, range.timeline).catch(asProblem);
  if (!(settings instanceof BackupError)) return settings;
  if (settings.kind === 'other') throw settings;
  archive.warn(`${settings.message}; replaying lease grants with the default minimum TTL`);
  const { heartbeatIntervalMs, electionTimeoutMs } = MEMBER_DEFAULTS;
  return { heartbeatIntervalMs, electionTimeoutMs };
}

/** Takes the newest intact base before the goal. */
async function downloadBase(
  { archive, range, goal }: Replay,
  file: DiskFile,
): Promise<ArchiveObject> {
  const { revision = Number.POSITIVE_INFINITY, timeMs = Number.POSITIVE_INFINITY } = goal;
  const earlier = range.bases.filter((base) => base.revision < revision && base.timeMs <= timeMs);
  // A base at the goal's revision comes last: it may include later changes to users and leases.
  const candidates = [
    ...earlier.reverse(),
    ...range.bases.filter((base) => base.revision === revision),
  ];
  let message = '';
  for (const base of candidates) {
    if (message !== '') archive.warn(`${message}; trying another base snapshot`);
    const problem = await readBase(archive, base, (bytes, offset) =>
      file.writeNow(bytes, offset),
    ).catch(asProblem);
    if (!(problem instanceof BackupError)) return base;
    if (problem.kind === 'key' && candidates.length === 1) throw problem;
    message = problem.message;
    file.truncateNow(0);
  }
  const later = range.bases.find((base) => !candidates.includes(base));
  throw later
    ? withNearest(message, later)
    : new BackupError(`${message}; no other base snapshot leads to this point`);
}

async function replayChanges(
  { archive, range, goal }: Replay,
  database: OfflineState,
  base: ArchiveObject,
): Promise<Moment> {
  const { revision = Number.POSITIVE_INFINITY, timeMs = Number.POSITIVE_INFINITY } = goal;
  const segments = range.segments.filter(({ index }) => index > base.index);
  let reached: Moment = base;
  if (base.revision === revision) return reached;
  for await (const [segment, changes] of readSegments(archive, segments)) {
    if (changes instanceof BackupError) throw withNearest(changes.message, reached);
    const { records } = changes;
    let at = Math.max(0, base.index - segment.parent.index);
    const fork = continuityError(base, segment, changes);
    if (fork !== undefined) throw withNearest(fork, reached);
    const late = records.findIndex((record, i) => i >= at && record.timeMs > timeMs);
    if (late >= 0) checkRecordTimes(range, segment, records.slice(late), timeMs);
    const end = late < 0 ? records.length : late;
    while (at < end && database.revision < revision) {
      // An entry adds at most one revision, so this batch cannot pass the goal.
      const batch = records.slice(at, Math.min(end, at + revision - database.revision));
      const firstIndex = segment.parent.index + 1 + at;
      await database.apply(
        batch.map(({ term, data }, i) => newEntry({ index: firstIndex + i, term, data })),
      );
      at += batch.length;
      const last = records[at - 1];
      if (last.revision !== 0 && last.revision !== database.revision) {
        throw withNearest(
          `replaying ${segment.name} gave revision ${database.revision} instead of ${last.revision}`,
          reached,
        );
      }
      reached = { revision: database.revision, timeMs: last.timeMs };
    }
    archive.progress(`replayed to ${momentText(reached)}`);
    if (late >= 0 || database.revision === revision) break;
  }
  return reached;
}

/** Returns an error if the segment has the first change after `base`, but from another history. */
export function continuityError(
  base: ArchiveObject,
  segment: Segment,
  { records, sealing }: Changes,
): string | undefined {
  const at = base.index - segment.parent.index;
  if (at < 0 || at >= records.length) return undefined;
  const mark = at === 0 ? segment.parent.mark : markOf(sealing, records[at - 1]);
  return mark === base.mark ? undefined : `${segment.name} does not continue ${base.name}`;
}

function withNearest(problem: string, nearest: Moment): BackupError {
  return new BackupError(`${problem}; the nearest restorable point is ${momentText(nearest)}`);
}
