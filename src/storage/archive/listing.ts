// Paged listings of a backup archive.

import {
  BackupError,
  type ObjectStore,
  type StoreDone,
  type StoredObject,
} from '../../host/object-store.js';
import type { Extent } from './lineage.js';
import {
  type Point,
  parseSegments,
  parseTimelines,
  type Segment,
  segmentsFrom,
  segmentsPrefix,
  TIMELINES,
  type Timeline,
} from './names.js';

/** Calls `next` to continue. A visitor that does not ends the listing, and `done` is not called. */
type Visitor<Item> = (page: readonly Item[], next: () => void) => void;

function listPages(
  store: ObjectStore,
  prefix: string,
  after: string,
  visit: Visitor<StoredObject>,
  done: StoreDone,
): void {
  store.list(prefix, after, (page) => {
    if (page instanceof BackupError) return done(page);
    const last = page.objects.at(-1);
    visit(page.objects, () => {
      if (page.hasMore && last !== undefined) listPages(store, prefix, last.name, visit, done);
      else done(undefined);
    });
  });
}

export function listTimelines(store: ObjectStore, done: StoreDone<Timeline[]>): void {
  const objects: StoredObject[] = [];
  const collect: Visitor<StoredObject> = (page, next) => {
    objects.push(...page);
    next();
  };
  listPages(store, TIMELINES, '', collect, (error) => done(error ?? parseTimelines(objects)));
}

/**
 * Visits the segments that end at `fromIndex` or later, in the order of their ends. The listing starts
 * one index earlier, because some stores sort a name before its own beginning, and would skip the first.
 */
export function listSegments(
  store: ObjectStore,
  id: string,
  fromIndex: number,
  visit: Visitor<Segment>,
  done: StoreDone,
): void {
  const isWanted = ({ index }: Segment): boolean => index >= fromIndex;
  const parse: Visitor<StoredObject> = (page, next) =>
    visit(parseSegments(page).filter(isWanted), next);
  listPages(store, segmentsPrefix(id), segmentsFrom(id, Math.max(0, fromIndex - 1)), parse, done);
}

/** The last archived entry, given the timeline's last segment if it has one. */
export function tipOf({ start, bases }: Timeline, segment: Point | undefined): Point {
  const points = [start, bases.at(-1), segment].flatMap((point) => point ?? []);
  return points.reduce((tip, point) => (point.index >= tip.index ? point : tip));
}

/** `known` is an earlier tip, from which the listing starts. */
export function findExtent(
  store: ObjectStore,
  timeline: Timeline,
  known: Point | undefined,
  done: StoreDone<Extent>,
): void {
  let last = known;
  const visit: Visitor<Segment> = (page, next) => {
    last = page.at(-1) ?? last;
    next();
  };
  listSegments(store, timeline.id, tipOf(timeline, known).index, visit, (error) =>
    done(error ?? { timeline, tip: tipOf(timeline, last) }),
  );
}
