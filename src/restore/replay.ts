// Rebuilds the database of a point in time: downloads a base snapshot and replays the changes.

import { assert } from '../base/assert.js';
import { MEMBER_DEFAULTS } from '../config/member-options.js';
import type { Host } from '../host/host.js';
import { BackupError } from '../host/object-store.js';
import type { References } from '../backup/base-comparison.js';
import { DatabaseCopy } from '../backup/database-copy.js';
import { markOf } from '../storage/archive/envelope.js';
import {
  type ArchiveObject,
  type Base,
  rejectionText,
  type Segment,
  type Timeline,
  type TimelineSettings,
} from '../storage/archive/names.js';
import type { Anchor } from '../storage/archive/retention.js';
import type { Event } from '../wire/gen/mvccpb.js';
import {
  type Archive,
  asProblem,
  type Changes,
  readBase,
  readSegments,
  readStart,
} from './archive-reader.js';
import { checkBase } from './base-check.js';
import { type Moment, momentText, type Range } from './history.js';
import { OfflineState } from './offline-state.js';
import type { Goal } from './selection.js';
import { checkRecordTimes } from './time-order.js';

/** The check of an unverified base replays the changes of at most this many snapshot intervals. */
const REPLAYED_BASES_MAX = 3;

export interface Replay {
  readonly host: Host;
  readonly archive: Archive;
  readonly range: Range;
  readonly goal: Goal;
  /** The operator's choice of a base snapshot, which overrides its verdict. */
  readonly baseName?: string | undefined;
  readonly observer?: Observer;
}

/** Receives each revision from `first` to the goal once, in order. The range has an earlier base. */
export interface Observer {
  readonly first: number;
  readonly onEvents: (events: readonly Event[]) => void;
}

export interface Rebuilt {
  /** Still open. */
  readonly database: OfflineState;
  readonly reached: Moment;
}

interface Attempt extends Replay {
  readonly path: string;
  readonly settings: TimelineSettings;
  /** An attempt from another base repeats revisions that the observer has received. */
  readonly observed: { revision: number };
}

/** Why a base does not lead to the goal. */
interface Setback {
  readonly problem: BackupError;
  /** How far it leads, if the base itself is usable. */
  readonly reached?: Moment;
  /** Selects the bases that are still worth trying; by default all. */
  readonly mayHelp?: (other: Base) => boolean;
}

/** Creates the file at `path`, from the newest base that leads to the goal. */
export async function rebuild(replay: Replay, path: string): Promise<Rebuilt> {
  const { archive, range } = replay;
  const warnings: string[] = [];
  const settings = await settingsOf(archive, range.timeline, (text) => warnings.push(text));
  const attempt = { ...replay, path, settings, observed: { revision: 0 } };
  const candidates = candidatesOf(replay);
  const later = range.bases.find(
    (base) => !candidates.includes(base) && base.verdict !== 'rejected',
  );
  let nearest: Moment | undefined;
  for (let [base, ...rest] = candidates; ; [base, ...rest] = rest) {
    const result = (await distrust(attempt, base)) ?? (await rebuildFrom(attempt, base));
    if ('database' in result) {
      for (const warning of warnings)
        archive.warn(`${warning}; replayed lease grants with the default minimum TTL`);
      return result;
    }
    const { problem, reached, mayHelp = () => true } = result;
    nearest ??= reached;
    rest = rest.filter(mayHelp);
    if (rest.length === 0) throw exhausted(problem, base, nearest ?? later);
    archive.warn(`${problem.message}; trying another base snapshot`);
  }
}

/** In the order in which they are tried, and never empty. */
function candidatesOf({ range, goal, baseName, observer }: Replay): Base[] {
  const { revision = Number.POSITIVE_INFINITY, timeMs = Number.POSITIVE_INFINITY } = goal;
  const earlier = range.bases.filter((base) => base.revision < revision && base.timeMs <= timeMs);
  // A base at the goal's revision comes last: it may include later changes to users and leases.
  const all = [
    ...earlier.reverse(),
    ...range.bases.filter((base) => base.revision === revision),
  ].filter((base) => observer === undefined || base.revision < observer.first);
  if (all.length === 0) throw new BackupError('no base snapshot leads to this point');
  const named = all.filter(({ name }) => name === (baseName ?? name));
  if (named.length > 0) return named;
  const names = all.map(({ name }) => `\n  ${name}`).join('');
  throw new BackupError(`--base-snapshot must be one of those that lead to this point:${names}`);
}

/**
 * A base without a verdict is compared with the newest verified one, or else with the oldest. Damage
 * to a database stays in all later bases, so the oldest is the least likely to have it. Unless one was
 * rejected since, only recent changes are replayed, and what cannot be read is skipped.
 */
async function distrust(attempt: Attempt, base: Base): Promise<Setback | undefined> {
  const { archive, range, baseName, host, path, settings } = attempt;
  if (base.verdict === 'verified' || baseName !== undefined) return undefined;
  if (base.verdict === 'rejected') return { problem: new BackupError(rejectionText(base)) };
  const earlier = range.bases.slice(0, range.bases.indexOf(base));
  const references = [
    ...earlier.filter(({ verdict }) => verdict === undefined).reverse(),
    ...earlier.filter(({ verdict }) => verdict === 'verified'),
  ].map((each) => ({ timeline: range.timeline, base: each }));
  if (earlier.length === 0) return undefined;
  if (references.length === 0)
    return {
      problem: new BackupError(
        `${base.name} is not verified, and follows a rejected base snapshot`,
      ),
    };
  const isSuspect = earlier.findLast(({ verdict }) => verdict)?.verdict === 'rejected';
  const chosen = isSuspect ? { replayed: references } : bounded(archive, references, earlier);
  const result = await checkBase(archive, { host, path, settings }, base, chosen);
  if (result instanceof BackupError) return { problem: result };
  if (result.kind !== 'different') return undefined;
  const trusted = earlier.slice(0, earlier.indexOf(result.reference) + 1);
  return { problem: new BackupError(result.problem), mayHelp: (other) => trusted.includes(other) };
}

function bounded(archive: Archive, references: Anchor[], earlier: readonly Base[]): References {
  const recent = earlier.slice(-REPLAYED_BASES_MAX);
  const best = references.slice(-REPLAYED_BASES_MAX);
  return {
    replayed: references.filter(({ base }) => recent.includes(base)),
    distant: best.slice(best.findLastIndex(({ base }) => recent.includes(base)) + 1),
    maySkip: ({ message }) => {
      archive.warn(`${message}; checking the base snapshot without that object`);
      return true;
    },
  };
}

/** Leaves no file after a failure. */
async function rebuildFrom(attempt: Attempt, base: Base): Promise<Rebuilt | Setback> {
  const { host, archive, goal, path, settings } = attempt;
  const file = host.disk.open(path, { mode: 'create-new' });
  const database = new OfflineState(new DatabaseCopy(host, file, base, settings));
  let isBuilt = false;
  try {
    const problem = await readBase(archive, base, (bytes, offset) => file.writeNow(bytes, offset))
      .then(() => archive.progress('indexing the base snapshot'))
      .then(() => database.open())
      .catch(asProblem);
    if (problem !== undefined) return { problem };
    attachObserver(attempt, database);
    const reached = await replayChanges(attempt, database, base);
    if ('problem' in reached) return reached;
    assert(reached.revision === database.revision, 'a restore reports the state that it built');
    assert(reached.revision === (goal.revision ?? reached.revision), 'a restore reaches its goal');
    assert(reached.timeMs <= (goal.timeMs ?? reached.timeMs), 'a restore does not pass its goal');
    isBuilt = true;
    return { database, reached };
  } finally {
    if (!isBuilt) {
      database.abandon();
      host.disk.removeNow(path);
    }
  }
}

function attachObserver({ observer, observed }: Attempt, database: OfflineState): void {
  if (observer === undefined) return;
  database.observe((revision, events) => {
    if (revision < observer.first || revision <= observed.revision) return;
    observed.revision = revision;
    observer.onEvents(events());
  });
}

/** They only affect the minimum TTL of leases, which is no reason to give up a restore. */
export async function settingsOf(
  archive: Archive,
  timeline: Timeline,
  onProblem: (message: string) => void,
): Promise<TimelineSettings> {
  const settings = await readStart(archive, timeline).catch(asProblem);
  if (!(settings instanceof BackupError)) return settings;
  if (settings.kind === 'other') throw settings;
  onProblem(settings.message);
  const { heartbeatIntervalMs, electionTimeoutMs } = MEMBER_DEFAULTS;
  return { heartbeatIntervalMs, electionTimeoutMs };
}

async function replayChanges(
  { archive, range, goal }: Replay,
  database: OfflineState,
  base: Base,
): Promise<Moment | Setback> {
  const { revision = Number.POSITIVE_INFINITY, timeMs = Number.POSITIVE_INFINITY } = goal;
  const segments = range.segments.filter(({ index }) => index > base.index);
  let reached: Moment = base;
  if (base.revision === revision) return reached;
  for await (const [segment, changes] of readSegments(archive, segments)) {
    if (changes instanceof BackupError)
      return { problem: changes, reached, mayHelp: ({ index }) => index >= segment.index };
    const { records } = changes;
    let at = Math.max(0, base.index - segment.parent.index);
    const fork = continuityError(base, segment, changes);
    if (fork !== undefined) return { problem: new BackupError(fork), reached };
    const late = records.findIndex((record, i) => i >= at && record.timeMs > timeMs);
    if (late >= 0) checkRecordTimes(range, segment, records.slice(late), timeMs);
    const end = late < 0 ? records.length : late;
    while (at < end && database.revision < revision) {
      // An entry adds at most one revision, so this batch cannot pass the goal.
      const batch = records.slice(at, Math.min(end, at + revision - database.revision));
      const problem = await database.apply(batch).catch(asProblem);
      if (problem?.kind === 'unsound') return { problem };
      if (problem !== undefined) throw problem;
      at += batch.length;
      const last = records[at - 1];
      if (last.revision !== 0 && last.revision !== database.revision) {
        const message = `replaying ${segment.name} gave revision ${database.revision} instead of ${last.revision}`;
        // Every base before a verified one leads to the same state.
        const mayHelp = ({ index }: Base): boolean =>
          base.verdict !== 'verified' || index >= segment.index;
        return { problem: new BackupError(message), reached, mayHelp };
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

function exhausted(problem: BackupError, base: Base, nearest: Moment | undefined): BackupError {
  if (problem.kind === 'key' && nearest === undefined) return problem;
  const advice = nearest
    ? `the nearest restorable point is ${momentText(nearest)}`
    : 'no other base snapshot leads to this point';
  const override =
    base.verdict === 'rejected'
      ? '; restore another point, or accept the damage with --base-snapshot of etcdutl backup restore'
      : '';
  // Nothing is lost yet, so an earlier point must not be the first advice.
  const access =
    problem.kind === 'denied'
      ? 'give this user access to the whole backup (for a directory, with chown -R), and run the command again. Otherwise '
      : '';
  return new BackupError(`${problem.message}; ${access}${advice}${override}`);
}
