// Object names of a backup archive (docs/internals/BACKUP_FORMAT.md). The names are its only index: there is
// no manifest that two writers could overwrite.

import { BackupError, type StoredObject } from '../../host/object-store.js';

/** One log entry. */
export interface Link {
  readonly index: number;
  /** Identifies the entry, and through its request ID the history that led to it. */
  readonly mark: string;
  /** Identifies it under any key. Absent in a parent, and in objects of release 0.2.0. */
  readonly tag?: string | undefined;
}

/** The state after one log entry. */
export interface Point extends Link {
  readonly revision: number;
  readonly timeMs: number;
}

export interface ArchiveObject extends StoredObject, Point {}

/** The base with this nonce was at least this old, by a monotonic clock, when another was taken. */
export interface Predecessor {
  readonly nonce: string;
  readonly ageMs: number;
}

export interface Base extends ArchiveObject {
  readonly nonce: string;
  readonly predecessor: Predecessor | undefined;
  /** Absent until a member has checked its contents. */
  verdict?: Verdict['kind'];
}

/** Whether the base with this nonce is a sound database with the cluster's data. */
export interface Verdict extends ArchiveObject {
  readonly kind: 'verified' | 'rejected';
  readonly baseNonce: string;
}

/** The entries after `parent`, up to and including its own point. */
export interface Segment extends ArchiveObject {
  readonly parent: Link;
  /** The member ID, in hex. */
  readonly writer: string;
}

/**
 * What a marker says about its timeline. All but `clock` lapse when the timeline passes their point.
 * - `superseded`: the timeline `by` is a later part of the same history.
 * - `replaced`: the cluster that writes `by` was restored from this history.
 * - `released`: the operator lets it expire. The point's time is that of the release.
 * - `clock`: the writer's clock was stepped, so that times in this interval are unreliable.
 */
export type Statement =
  | { readonly kind: 'superseded' | 'replaced'; readonly by: string }
  | { readonly kind: 'released' }
  | { readonly kind: 'clock'; readonly fromMs: number; readonly toMs: number };

export type Marker = ArchiveObject & Statement;

/** One history without gaps, under one key and in one format version. */
export interface Timeline {
  readonly id: string;
  readonly number: number;
  readonly clusterId: string;
  start: ArchiveObject | undefined;
  /** In the order of their indexes. */
  readonly bases: Base[];
  readonly markers: Marker[];
  readonly verdicts: Verdict[];
}

/** The payload of a start object: the settings that affect how entries are applied. */
export interface TimelineSettings {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
}

export const TIMELINES = 'timelines/';

const POINT = String.raw`(\d{16})-([\da-f]{16})-(\d{1,16})-(\d{1,15})`;
const TIMELINE_OBJECT = new RegExp(
  String.raw`^timelines/(v[12]-(\d+)-([\da-f]+)-[\da-f]+)/${POINT}-([\da-f]+)\.([\w.-]+)$`,
);
const SEGMENT = new RegExp(
  String.raw`/${POINT}-(\d+)-([\da-f]{16})-([\da-f]+)-([\da-f]+)\.(?:seg|\d{1,15}\.seg\.br)$`,
);
const BASE_SUFFIX = /^(db|\d{1,15}\.db\.br)(\.enc)?$/;
const COMPRESSED_ENDING = /\.(\d+)\.(?:db|seg)\.br(?:\.enc)?$/;
/** The fields that follow a nonce are hex digits too, so release 0.2.0 reads them as part of it. */
const NONCE_FIELDS = /^(.{8})(.{16})?(?:(.{8})(.{1,13}))?$/;

/** Releases that cannot decompress refuse a whole archive that has a timeline of version 2. */
export function timelineId(
  number: number,
  clusterId: string,
  nonce: string,
  isCompressed = false,
): string {
  return `v${isCompressed ? 2 : 1}-${number}-${clusterId}-${nonce}`;
}

export function isCompressedTimeline(id: string): boolean {
  return id.startsWith('v2-');
}

/** The name that a base or segment has if its payload is compressed. */
export function compressedName(name: string, payloadBytes: number): string {
  return name.replace(/\.(db|seg)(?=(\.enc)?$)/, `.${payloadBytes}.$1.br`);
}

/** The size of a compressed object's payload; undefined for any other object. */
export function expandedBytesOf(name: string): number | undefined {
  const digits = COMPRESSED_ENDING.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** About how much memory or disk space the object takes once it is read. */
export function dataBytesOf({ name, sizeBytes }: StoredObject): number {
  return expandedBytesOf(name) ?? sizeBytes;
}

export function startName(id: string, point: Point, nonce: string): string {
  return `${stemOf(id, point, nonce)}.start`;
}

export function baseName(
  id: string,
  base: Omit<Base, keyof StoredObject>,
  isEncrypted: boolean,
): string {
  const { nonce, predecessor } = base;
  const age = predecessor && `${predecessor.nonce}${Math.floor(predecessor.ageMs).toString(16)}`;
  return `${stemOf(id, base, nonce)}${age ?? ''}.db${isEncrypted ? '.enc' : ''}`;
}

export function markerName(id: string, point: Point, nonce: string, statement: Statement): string {
  const stem = `${stemOf(id, point, nonce)}.${statement.kind}`;
  if (statement.kind === 'clock') return `${stem}.${statement.fromMs}-${statement.toMs}`;
  return statement.kind === 'released' ? stem : `${stem}.${statement.by}`;
}

export function verdictName(id: string, base: Base, nonce: string, kind: Verdict['kind']): string {
  return `${stemOf(id, base, nonce)}.${kind}.${base.nonce}`;
}

export function rejectionText({ name }: Base): string {
  return `${name} was rejected, because its uploader's database was damaged`;
}

export function segmentsPrefix(id: string): string {
  return `changes/${id}/`;
}

/** How the names of the segments that end at `index` begin. The two levels keep directories small. */
export function segmentsFrom(id: string, index: number): string {
  const digits = padded(index);
  return `${segmentsPrefix(id)}${digits.slice(0, 8)}/${digits.slice(8, 12)}/${digits}`;
}

export function segmentName(
  id: string,
  segment: Omit<Segment, keyof StoredObject>,
  nonce: string,
): string {
  const { index, parent, writer, tag = '' } = segment;
  return `${segmentsFrom(id, index)}-${details(segment)}-${parent.index}-${parent.mark}-${writer}-${nonce}${tag}.seg`;
}

export function missingSegmentText(id: string, { index, mark }: Link): string {
  const ending = isCompressedTimeline(id) ? 'seg.br' : 'seg';
  return `${segmentsFrom(id, index)}-${mark}-*.${ending} is missing`;
}

/** Ignores unrelated objects. */
export function parseSegments(objects: readonly StoredObject[]): Segment[] {
  return objects.flatMap((object) => {
    const fields = SEGMENT.exec(object.name)?.slice(1);
    if (fields === undefined) return [];
    const parent = { index: Number(fields[4]), mark: fields[5] };
    const tag = NONCE_FIELDS.exec(fields[7])?.[2];
    return { ...object, ...pointOf(fields), tag, parent, writer: fields[6] };
  });
}

/** In the order of their numbers. Ignores unrelated objects, and timelines with only markers. */
export function parseTimelines(objects: readonly StoredObject[]): Timeline[] | BackupError {
  const timelines = new Map<string, Timeline>();
  for (const object of objects) {
    const version = /^timelines\/v(\d+)-/.exec(object.name)?.[1] ?? '1';
    if (version !== '1' && version !== '2') {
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
      markers: [],
      verdicts: [],
    };
    timelines.set(id, timeline);
    addObject(timeline, object, fields);
  }
  for (const timeline of timelines.values()) assignVerdicts(timeline);
  return [...timelines.values()]
    .filter(({ start, bases }) => start !== undefined || bases.length > 0)
    .sort((a, b) => a.number - b.number);
}

/** Where two members disagree, the rejection counts. */
function assignVerdicts({ bases, verdicts }: Timeline): void {
  const byId = new Map(bases.map((base) => [`${base.index}-${base.nonce}`, base]));
  for (const { index, baseNonce, kind } of verdicts) {
    const base = byId.get(`${index}-${baseNonce}`);
    if (base !== undefined && base.verdict !== 'rejected') base.verdict = kind;
  }
}

function addObject(timeline: Timeline, stored: StoredObject, fields: readonly string[]): void {
  const [, nonce = fields[4], tag, previous, age] = NONCE_FIELDS.exec(fields[4]) ?? [];
  const object = { ...stored, ...pointOf(fields), tag };
  const suffix = fields[5];
  const statement = parseStatement(suffix);
  const [kind, baseNonce = ''] = suffix.split('.');
  if (statement !== undefined) timeline.markers.push({ ...object, ...statement });
  else if (kind === 'verified' || kind === 'rejected')
    timeline.verdicts.push({ ...object, kind, baseNonce });
  else if (suffix === 'start') timeline.start = object;
  else if (BASE_SUFFIX.test(suffix)) {
    const predecessor = previous ? { nonce: previous, ageMs: Number.parseInt(age, 16) } : undefined;
    timeline.bases.push({ ...object, nonce, predecessor });
  }
}

function parseStatement(suffix: string): Statement | undefined {
  if (suffix === 'released') return { kind: suffix };
  const [kind, operand = '', ...more] = suffix.split('.');
  if (more.length > 0) return undefined;
  if (kind === 'superseded' || kind === 'replaced') return { kind, by: operand };
  const times = /^(\d{1,15})-(\d{1,15})$/.exec(operand);
  if (kind !== 'clock' || times === null) return undefined;
  return { kind, fromMs: Number(times[1]), toMs: Number(times[2]) };
}

function pointOf([index, mark, revision, timeMs]: readonly string[]): Point {
  return { index: Number(index), mark, revision: Number(revision), timeMs: Number(timeMs) };
}

function stemOf(id: string, point: Point, nonce: string): string {
  return `${TIMELINES}${id}/${padded(point.index)}-${details(point)}-${nonce}${point.tag ?? ''}`;
}

function details({ mark, revision, timeMs }: Point): string {
  return `${mark}-${revision}-${timeMs}`;
}

function padded(index: number): string {
  return String(index).padStart(16, '0');
}

/** Uses only the name, because members need no permission to read objects. */
export function isEncrypted({ name }: Base): boolean {
  return name.endsWith('.enc');
}
