// Object names of a backup archive (docs/BACKUP_FORMAT.md). The names are its only index: there is
// no manifest that two writers could overwrite.

import { BackupError, type StoredObject } from '../../host/object-store.js';

/** The state after one log entry. */
export interface Point {
  readonly index: number;
  /** Identifies the entry, and through its request ID the history that led to it. */
  readonly mark: string;
  readonly revision: number;
  readonly timeMs: number;
}

export type Link = Pick<Point, 'index' | 'mark'>;

export interface ArchiveObject extends StoredObject, Point {}

/** The entries after `parent`, up to and including its own point. */
export interface Segment extends ArchiveObject {
  readonly parent: Link;
  /** The member ID, in hex. */
  readonly writer: string;
}

/** One history without gaps, under one key. */
export interface Timeline {
  readonly id: string;
  readonly number: number;
  readonly clusterId: string;
  start: ArchiveObject | undefined;
  /** Oldest first. */
  readonly bases: ArchiveObject[];
}

/** The payload of a start object: the settings that affect how entries are applied. */
export interface TimelineSettings {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
}

export const TIMELINES = 'timelines/';
/** In the `member` directory of a restored member. It holds the ID of the source cluster. */
export const ORIGIN_FILE = 'backup-origin';

const POINT = String.raw`(\d{16})-([\da-f]{16})-(\d{1,16})-(\d{1,15})`;
const TIMELINE_OBJECT = new RegExp(
  String.raw`^timelines/(v1-(\d+)-([\da-f]+)-[\da-f]+)/${POINT}-[\da-f]+\.(start|db|db\.enc)$`,
);
const SEGMENT = new RegExp(String.raw`/${POINT}-(\d+)-([\da-f]{16})-([\da-f]+)-[\da-f]+\.seg$`);

export function timelineId(number: number, clusterId: string, nonce: string): string {
  return `v1-${number}-${clusterId}-${nonce}`;
}

export function timelineObjectName(
  id: string,
  point: Point,
  nonce: string,
  kind: 'start' | 'db' | 'db.enc',
): string {
  return `${TIMELINES}${id}/${padded(point.index)}-${details(point)}-${nonce}.${kind}`;
}

export function segmentsPrefix(id: string): string {
  return `changes/${id}/`;
}

/** Sorts just before the segments that end at `index`. The two levels keep directories small. */
export function segmentsFrom(id: string, index: number): string {
  const digits = padded(index);
  return `${segmentsPrefix(id)}${digits.slice(0, 8)}/${digits.slice(8, 12)}/${digits}`;
}

export function segmentName(
  id: string,
  segment: Omit<Segment, keyof StoredObject>,
  nonce: string,
): string {
  const { index, parent, writer } = segment;
  return `${segmentsFrom(id, index)}-${details(segment)}-${parent.index}-${parent.mark}-${writer}-${nonce}.seg`;
}

/** Ignores unrelated objects. */
export function parseSegments(objects: readonly StoredObject[]): Segment[] {
  return objects.flatMap((object) => {
    const fields = SEGMENT.exec(object.name)?.slice(1);
    if (fields === undefined) return [];
    const parent = { index: Number(fields[4]), mark: fields[5] };
    return { ...object, ...pointOf(fields), parent, writer: fields[6] };
  });
}

/** Oldest first. Ignores unrelated objects. */
export function parseTimelines(objects: readonly StoredObject[]): Timeline[] | BackupError {
  const timelines = new Map<string, Timeline>();
  for (const object of objects) {
    const version = /^timelines\/v(\d+)-/.exec(object.name)?.[1] ?? '1';
    if (version !== '1') {
      return new BackupError(`${object.name} has archive format ${version}; upgrade etcd-ts`);
    }
    const match = TIMELINE_OBJECT.exec(object.name);
    if (match === null) continue;
    const [, id, number, clusterId, ...fields] = match;
    const timeline = timelines.get(id) ?? {
      id,
      number: Number(number),
      clusterId,
      start: undefined,
      bases: [],
    };
    timelines.set(id, timeline);
    if (fields[4] === 'start') timeline.start = { ...object, ...pointOf(fields) };
    else timeline.bases.push({ ...object, ...pointOf(fields) });
  }
  return [...timelines.values()].sort((a, b) => a.number - b.number);
}

function pointOf([index, mark, revision, timeMs]: readonly string[]): Point {
  return { index: Number(index), mark, revision: Number(revision), timeMs: Number(timeMs) };
}

function details({ mark, revision, timeMs }: Point): string {
  return `${mark}-${revision}-${timeMs}`;
}

function padded(index: number): string {
  return String(index).padStart(16, '0');
}
