// Selects the range that holds a requested point. Where timelines compete, the operator chooses.

import { timeText } from '../host/calendar.js';
import { BackupError } from '../host/object-store.js';
import type { History, Moment, Range } from './history.js';

/** At most one field. Without any, the latest archived state. */
export type Goal = Partial<Moment>;

/** Timelines that end this close together may belong to two running clusters. */
const CONCURRENT_MS = 60_000;

export function momentText({ revision, timeMs }: Moment): string {
  return `revision ${revision} (${timeText(timeMs)})`;
}

export function selectRange(histories: readonly History[], goal: Goal): Range {
  const ranges = histories.flatMap((history) => history.ranges);
  const field = goal.revision === undefined ? 'timeMs' : 'revision';
  const wanted = goal[field];
  if (wanted === undefined) return latestRange(histories[histories.length - 1], ranges);
  const subject = field === 'revision' ? `revision ${wanted}` : timeText(wanted);
  const found = ranges.filter(({ first, last }) => first[field] <= wanted && wanted <= last[field]);
  if (found.length > 0) return unambiguous(found, `${subject} is in several timelines`);
  const missing = histories.flatMap((history) => history.missing);
  throw unreachable([`${subject} is outside the archive`, ...missing], ranges, (moment) =>
    Math.abs(moment[field] - wanted),
  );
}

function latestRange(newest: History, ranges: readonly Range[]): Range {
  const range = newest.ranges.at(-1);
  if (range === undefined || !newest.reachesTip) {
    throw unreachable(newest.missing, ranges, ({ timeMs }) => -timeMs);
  }
  const sinceMs = Math.max(range.first.timeMs, range.last.timeMs - CONCURRENT_MS);
  const rivals = ranges.filter(
    ({ timeline, last }) =>
      timeline !== range.timeline && last.timeMs > sinceMs && last.revision > range.first.revision,
  );
  return unambiguous([range, ...rivals], 'several timelines were written at the same time');
}

function unambiguous(ranges: readonly Range[], problem: string): Range {
  if (ranges.every(({ timeline }) => timeline === ranges[0].timeline)) return ranges[0];
  const choices = ranges.map(
    ({ timeline, last }) => `${timeline.id}, which ends at ${momentText(last)}`,
  );
  throw new BackupError(`${problem}; choose one with --timeline: ${choices.join('; ')}`);
}

function unreachable(
  problems: readonly string[],
  ranges: readonly Range[],
  distance: (moment: Moment) => number,
): BackupError {
  const nearest = ranges
    .flatMap(({ timeline, first, last }) => [last, first].map((moment) => ({ timeline, moment })))
    .sort((a, b) => distance(a.moment) - distance(b.moment))
    .at(0);
  const advice = nearest
    ? `the nearest restorable point is ${momentText(nearest.moment)} of timeline ${nearest.timeline.number}`
    : 'nothing can be restored';
  return new BackupError([...problems, advice].join('; '));
}
