// Refuses a restore by time where the archive shows that a clock was wrong.
//
// A time selects a state only if everything that is dated after it also comes after it in the log.

import { timeText } from '../host/calendar.js';
import { BackupError } from '../host/object-store.js';
import type { ArchiveObject, Marker, Segment } from '../storage/archive/names.js';
import type { ChangeRecord } from '../storage/archive/records.js';
import { type Moment, momentText, type Range } from './history.js';

/** Members apply an entry at slightly different times. */
const DISORDER_MS_MIN = 1000;

export function checkClockSteps(markers: readonly Marker[], timeMs: number): void {
  for (const marker of markers) {
    if (marker.kind !== 'clock' || timeMs < marker.fromMs || timeMs > marker.toMs) continue;
    throw unreliable(timeMs, `the archive's clock jumped near revision ${marker.revision}`);
  }
}

/** Checks the names of one timeline's objects. */
export function checkObjectTimes(ranges: readonly Range[], timeMs: number): void {
  const objects = objectsOf(ranges).sort((a, b) => a.index - b.index);
  const firstLate = objects.find((object) => object.timeMs > timeMs);
  const lastEarly = objects.findLast((object) => object.timeMs <= timeMs);
  if (firstLate !== undefined && lastEarly !== undefined && firstLate.index < lastEarly.index)
    throw outOfOrder(timeMs, firstLate, lastEarly);
  // A neighbor of the time that is itself out of order may belong on the other side.
  for (const object of objects) {
    if (firstLate && contradicts(firstLate, object)) throw outOfOrder(timeMs, firstLate, object);
    if (lastEarly && contradicts(object, lastEarly)) throw outOfOrder(timeMs, object, lastEarly);
  }
}

/** `rest` starts with the first record that is dated after the time, and ends the segment. */
export function checkRecordTimes(
  range: Range,
  segment: Segment,
  rest: readonly ChangeRecord[],
  timeMs: number,
): void {
  const later = objectsOf([range]).filter(({ index }) => index > segment.index);
  const limitMs = Math.max(timeMs, rest[0].timeMs - DISORDER_MS_MIN);
  const early = [...rest, ...later].find((each) => each.timeMs <= limitMs);
  if (early !== undefined) throw outOfOrder(timeMs, rest[0], early);
  if (rest[0].revision === 0) {
    const cause = `the changes up to revision ${segment.revision} were archived only after a restart`;
    throw unreliable(timeMs, cause);
  }
}

function objectsOf(ranges: readonly Range[]): ArchiveObject[] {
  return ranges.flatMap(({ bases, segments }) => [...bases, ...segments]);
}

function contradicts(earlier: ArchiveObject, later: ArchiveObject): boolean {
  return earlier.index < later.index && earlier.timeMs - later.timeMs >= DISORDER_MS_MIN;
}

function outOfOrder(timeMs: number, earlier: Moment, later: Moment): BackupError {
  const cause = `${momentText(earlier)} has a later timestamp than ${momentText(later)}, so a clock was wrong`;
  return unreliable(timeMs, cause);
}

function unreliable(timeMs: number, cause: string): BackupError {
  return new BackupError(
    `the state at ${timeText(timeMs)} cannot be determined, because ${cause}; use --revision`,
  );
}
