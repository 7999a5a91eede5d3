// Deletes the objects that no point after a cutoff time needs.
//
// Each decision follows from objects that are already stored, so any member may run it at any time.
// Bases go first: an interrupted run leaves unused segments, never a base without its segments.

import {
  BackupError,
  type ObjectStore,
  type StoreDone,
  type StoredObject,
} from '../../host/object-store.js';
import { listSegments, listTimelines } from './listing.js';
import type { Segment, Timeline } from './names.js';

export function expireBefore(store: ObjectStore, cutoffMs: number, done: StoreDone): void {
  const onSuccess =
    (next: () => void): StoreDone =>
    (error) =>
      error === undefined ? next() : done(error);

  function remove(objects: readonly StoredObject[], next: () => void): void {
    if (objects.length === 0) next();
    else
      store.remove(
        objects.map(({ name }) => name),
        onSuccess(next),
      );
  }

  function removeSegments(id: string, endIndex: number, next: () => void): void {
    const visit = (page: readonly Segment[], nextPage: () => void): void => {
      const expired = page.filter(({ index }) => index < endIndex);
      remove(expired, expired.length === page.length ? nextPage : next);
    };
    listSegments(store, id, 0, visit, onSuccess(next));
  }

  /** Keeps the last base before the cutoff, and the segment that ends there: it may be the tip. */
  function trim({ id, bases }: Timeline, next: () => void): void {
    const firstRecent = bases.findIndex(({ timeMs }) => timeMs > cutoffMs);
    const kept = (firstRecent < 0 ? bases.length : firstRecent) - 1;
    if (kept < 0) next();
    else remove(bases.slice(0, kept), () => removeSegments(id, bases[kept].index, next));
  }

  function dropIfEnded(timeline: Timeline, next: () => void): void {
    const { id, bases, start } = timeline;
    const unlessRecent = (objects: readonly { timeMs: number }[], proceed: () => void): void => {
      if (objects.some(({ timeMs }) => timeMs > cutoffMs)) trim(timeline, next);
      else proceed();
    };
    const removeStart = (): void => remove(start === undefined ? [] : [start], next);
    const drop = (): void =>
      remove(bases, () => removeSegments(id, Number.POSITIVE_INFINITY, removeStart));
    unlessRecent(bases, () =>
      listSegments(store, id, bases.at(-1)?.index ?? 0, unlessRecent, onSuccess(drop)),
    );
  }

  /** However old a timeline is, it stays for one retention period after its successor began. */
  function expire([timeline, ...later]: readonly Timeline[]): void {
    const isSuperseded = later.some(({ bases }) => bases.some(({ timeMs }) => timeMs <= cutoffMs));
    if (timeline === undefined) done(undefined);
    else (isSuperseded ? dropIfEnded : trim)(timeline, () => expire(later));
  }

  listTimelines(store, (timelines) =>
    timelines instanceof BackupError ? done(timelines) : expire(timelines),
  );
}
