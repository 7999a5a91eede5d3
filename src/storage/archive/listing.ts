// Paged listings of a backup archive.

import {
  BackupError,
  type ObjectStore,
  type StoreDone,
  type StoredObject,
} from '../../host/object-store.js';
import {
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

/** Visits the segments that end at `fromIndex` or later, in the order of their ends. */
export function listSegments(
  store: ObjectStore,
  id: string,
  fromIndex: number,
  visit: Visitor<Segment>,
  done: StoreDone,
): void {
  const parse: Visitor<StoredObject> = (page, next) => visit(parseSegments(page), next);
  listPages(store, segmentsPrefix(id), segmentsFrom(id, fromIndex), parse, done);
}
