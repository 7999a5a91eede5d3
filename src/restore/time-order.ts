// Refuses a restore by time where the archive shows that a clock was wrong.
//
// A time selects a state only if everything that is dated after it also comes after it in the log.

import { timeText } from '../host/calendar.js';
import { BackupError } from '../host/object-store.js';
import type { ArchiveObject, Marker, Segment } from '../storage/archive/names.js';
import type { ChangeRecord } from '../storage/archive/records.js';
import { type Moment, momentText, type Range } from './history.js';

export function checkClockSteps(
  markers: readonly Marker[],
  ranges: readonly Range[],
  timeMs: number,
): void {
  for (const marker of markers) {
    if (marker.kind !== 'clock' || timeMs < marker.fromMs || timeMs > marker.toMs) continue;
    const cause = `the uploader's clock was stepped near revision ${marker.revision}`;
    throw unreliable(ranges, timeMs, cause);
  }
}

/** Checks the names of one timeline's objects. */
export function checkObjectTimes(ranges: readonly Range[], timeMs: number): void {
  const objects = objectsOf(ranges).sort((a, b) => a.index - b.index);
  const firstLate = objects.find((object) => object.timeMs > timeMs);
  const lastEarly = objects.findLast((object) => object.timeMs <= timeMs);
  if (firstLate !== undefined && lastEarly !== undefined && firstLate.index < lastEarly.index)
    throw unreliable(ranges, timeMs, disorderText(firstLate, lastEarly));
}

/** `rest` starts with the first record that is dated after the time, and ends the segment. */
export function checkRecordTimes(
  range: Range,
  segment: Segment,
  rest: readonly ChangeRecord[],
  timeMs: number,
): void {
  const later = objectsOf([range]).filter(({ index }) => index > segment.index);
  const early = [...rest, ...later].find((each) => each.timeMs <= timeMs);
  if (early !== undefined) throw unreliable([range], timeMs, disorderText(rest[0], early));
  if (rest[0].revision === 0) {
    const cause = `the changes up to revision ${segment.revision} were archived only after a restart`;
    throw unreliable([range], timeMs, cause);
  }
}

function objectsOf(ranges: readonly Range[]): ArchiveObject[] {
  return ranges.flatMap(({ bases, segments }) => [...bases, ...segments]);
}

function disorderText(earlier: Moment, later: Moment): string {
  return `a wrong clock dated ${momentText(later)} before ${momentText(earlier)}`;
}

function unreliable(ranges: readonly Range[], timeMs: number, cause: string): BackupError {
  const objects = objectsOf(ranges).sort((a, b) => a.timeMs - b.timeMs);
  const nearest = [
    objects.findLast((object) => object.timeMs <= timeMs),
    objects.find((object) => object.timeMs > timeMs),
  ].flatMap((object) => (object === undefined ? [] : momentText(object)));
  const hint = nearest.length === 0 ? '' : `; the nearest dates are of ${nearest.join(' and ')}`;
  return new BackupError(
    `the state at ${timeText(timeMs)} cannot be determined, because ${cause}${hint}; use --revision`,
  );
}
