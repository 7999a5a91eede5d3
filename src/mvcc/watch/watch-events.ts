// Events as clients get them: encoded once, shared by all who watch the key.
//
//   WatchResponse.events (11): Event { type 1: absent for a put, 1 for a delete; kv 2; prev_kv 3 }
//
// A put's kv is the stored record as it is; a delete's is key and mod_revision. Events are gathered
// in batches of whole revisions, one for each interest; a batch that was handed out never changes.

import type { Arena } from '../../base/arena.js';
import type { KeySpace } from '../../base/key-space.js';
import { translateRecord } from '../record-translation.js';
import type { Revision } from '../../base/units.js';
import { sizeBlock, sizeVarint, writeVarint } from '../../wire/varint.js';
import { concatBytes } from '../../base/bytes.js';
import { CHANGES_ON_HEAP_MAX } from '../../base/limits.js';
import type { Tail } from '../tail.js';

/** From here on records lie in pages of their own, of which the cache keeps few. */
export const LARGE_RECORD_BYTES = 1024;

const TAG_EVENTS = 0x5a;
const TAG_TYPE = 0x08;
const TYPE_DELETE = 1;
const TAG_KV = 0x12;
const TAG_PREV_KV = 0x1a;
const TAG_MOD_REVISION = 0x18;

const JOINED_EVENTS = 64;
/** Well below the size of a fragment, which cannot end within joined events. */
const JOINED_BYTES_MAX = 65_536;

/** The last events of a batch, which are still in the store. They belong to one revision. */
export interface EventsRest {
  readonly revision: Revision;
  readonly sizeBytes: number;
  add(sub: number, eventBytes: number): void;
  /** Valid during the delivery of the batch, and while a tail of it is open. Each chunk is one event. */
  open(): Tail;
}

/** Events of one or more whole revisions, in order. */
export interface EventBatch {
  /** For header.revision: of live events their own, of history the newest when it is delivered. */
  headerRevision: Revision;
  /** Encoded `events` fields. In a very large batch an element can hold several of one revision. */
  readonly events: Uint8Array[];
  /** The revision of each. */
  readonly revisions: Revision[];
  /** Both include `rest`. */
  sizeBytes: number;
  count: number;
  rest: EventsRest | undefined;
}

export function newBatch(headerRevision: Revision): EventBatch {
  return { headerRevision, events: [], revisions: [], sizeBytes: 0, count: 0, rest: undefined };
}

export function addEvent(batch: EventBatch, event: Uint8Array, revision: Revision): void {
  batch.events.push(event);
  batch.revisions.push(revision);
  batch.sizeBytes += event.length;
  if (++batch.count > CHANGES_ON_HEAP_MAX && batch.count % JOINED_EVENTS === 0) joinLast(batch);
}

/** Replaces the last events by one array, because each array costs about 100 bytes of heap. */
function joinLast({ events, revisions }: EventBatch): void {
  const from = events.length - JOINED_EVENTS;
  const last = events.slice(from);
  const sizeBytes = last.reduce((sum, event) => sum + event.length, 0);
  if (sizeBytes > JOINED_BYTES_MAX || revisions[from] !== revisions.at(-1)) return;
  events.splice(from, JOINED_EVENTS, concatBytes(last));
  revisions.length = events.length;
}

/** HOT: bench/suites/watch. The revision of the last event, which can precede that of the header. */
export function lastRevisionOf({ rest, revisions }: EventBatch): Revision {
  return rest === undefined ? revisions[revisions.length - 1] : rest.revision;
}

/** The part of a batch from `revision` on: the batch itself where that is all. */
export function batchFrom(batch: EventBatch, revision: Revision): EventBatch {
  if (batch.revisions[0] >= revision) return batch;
  const part = newBatch(batch.headerRevision);
  for (let i = 0; i < batch.events.length; i++) {
    if (batch.revisions[i] >= revision) addEvent(part, batch.events[i], batch.revisions[i]);
  }
  if (batch.rest !== undefined && batch.rest.revision >= revision) {
    part.rest = batch.rest;
    part.sizeBytes += batch.rest.sizeBytes;
  }
  // Joined and unread events belong to the last revision, since a batch that large is full.
  if (part.sizeBytes > 0) part.count += batch.count - batch.events.length;
  return part;
}

/** A change as it is stored. */
export interface StoredChange {
  readonly revision: Revision;
  readonly isDelete: boolean;
  readonly record: Uint8Array;
}

/** The whole field, cut from `arena`. HOT: bench/suites/watch. */
export function encodeEvent(
  change: StoredChange,
  previous: Uint8Array | undefined,
  arena: Arena,
  space?: KeySpace,
): Uint8Array {
  if (space !== undefined) {
    const translated = { ...change, record: translateRecord(space, change.record) };
    return encodeEvent(translated, previous && translateRecord(space, previous), arena);
  }
  const { revision, isDelete, record } = change;
  const kvBytes = isDelete ? record.length + 1 + sizeVarint(revision) : record.length;
  let eventBytes = 1 + sizeBlock(kvBytes) + (isDelete ? 2 : 0);
  if (previous !== undefined) eventBytes += 1 + sizeBlock(previous.length);
  const bytes = arena.take(1 + sizeBlock(eventBytes));
  bytes[0] = TAG_EVENTS;
  let at = writeVarint(bytes, 1, eventBytes);
  if (isDelete) {
    bytes[at] = TAG_TYPE;
    bytes[at + 1] = TYPE_DELETE;
    at += 2;
  }
  bytes[at] = TAG_KV;
  at = writeVarint(bytes, at + 1, kvBytes);
  bytes.set(record, at);
  at += record.length;
  if (isDelete) {
    bytes[at] = TAG_MOD_REVISION;
    at = writeVarint(bytes, at + 1, revision);
  }
  if (previous !== undefined) {
    bytes[at] = TAG_PREV_KV;
    at = writeVarint(bytes, at + 1, previous.length);
    bytes.set(previous, at);
  }
  return bytes;
}
