// What the server says of a watch, with each event as the bytes that it came in: they go on to
// clients as they are, and only what surrounds them is made anew.
//
// In a namespace keys lose its prefix here, once for all who watch them.

import { EMPTY_BYTES } from '../base/bytes.js';
import type { Revision } from '../base/units.js';
import type { WatchAnswer } from '../client/streams/watcher.js';
import { type EventBatch, addEvent, newBatch } from '../mvcc/watch/watch-events.js';
import { decodeResponseHeader } from '../wire/gen/etcdserverpb.js';
import { decodeEvent, encodeEvent, type KeyValue } from '../wire/gen/mvccpb.js';
import { Reader } from '../wire/protobuf.js';
import { sizeBlock, writeVarint } from '../wire/varint.js';

const TAG_EVENTS = 0x5a;

interface UpstreamEvent {
  /** The whole field `events` of the response. */
  readonly field: Uint8Array;
  /** Complete for the last event of a response, which the watcher verifies when it resumes. */
  kv: { readonly modRevision: Revision };
}

export interface UpstreamAnswer extends WatchAnswer {
  readonly headerBytes: Uint8Array;
  readonly events: UpstreamEvent[];
}

/** `prefix`: of the namespace, latin1; empty: there is none. */
export function decodeUpstreamAnswer(message: Uint8Array, prefix: string): UpstreamAnswer {
  const reader = new Reader(message);
  const answer = {
    header: undefined as { readonly revision: Revision } | undefined,
    headerBytes: EMPTY_BYTES as Uint8Array,
    watchId: 0n,
    created: false,
    canceled: false,
    compactRevision: 0,
    cancelReason: '',
    fragment: false,
    events: [] as UpstreamEvent[],
  };
  let lastEvent: Uint8Array = EMPTY_BYTES;
  while (reader.at < reader.end) {
    const start = reader.at;
    const tag = reader.tag();
    if (tag === 0x0a) {
      answer.headerBytes = reader.view();
      answer.header = decodeResponseHeader(answer.headerBytes);
    } else if (tag === 0x10) answer.watchId = reader.int64();
    else if (tag === 0x18) answer.created = reader.bool();
    else if (tag === 0x20) answer.canceled = reader.bool();
    else if (tag === 0x28) answer.compactRevision = reader.counter();
    else if (tag === 0x32) answer.cancelReason = reader.text();
    else if (tag === 0x38) answer.fragment = reader.bool();
    else if (tag === TAG_EVENTS) {
      const event = reader.view();
      const field =
        prefix === '' ? message.subarray(start, reader.at) : fieldWithout(event, prefix);
      lastEvent = event;
      answer.events.push({ field, kv: { modRevision: revisionOf(event) } });
    } else reader.skip(tag);
  }
  const last = answer.events.at(-1);
  if (last !== undefined) last.kv = decodeEvent(lastEvent).kv ?? last.kv;
  return answer;
}

/** `Event.kv.mod_revision`: the rest of the event is not looked at. */
function revisionOf(event: Uint8Array): Revision {
  const reader = new Reader(event);
  let revision = 0;
  while (reader.at < reader.end) {
    const tag = reader.tag();
    if (tag !== 0x12) {
      reader.skip(tag);
      continue;
    }
    const end = reader.open();
    while (reader.at < reader.end) {
      const inner = reader.tag();
      if (inner === 0x18) revision = reader.counter();
      else reader.skip(inner);
    }
    reader.close(end);
  }
  return revision;
}

function fieldWithout(bytes: Uint8Array, prefix: string): Uint8Array {
  const { type, kv, prevKv } = decodeEvent(bytes);
  const cut = (one: KeyValue | undefined): KeyValue | undefined =>
    one && { ...one, key: one.key.slice(prefix.length) };
  const event = encodeEvent({ type, kv: cut(kv), prevKv: cut(prevKv) });
  const field = new Uint8Array(1 + sizeBlock(event.length));
  field[0] = TAG_EVENTS;
  field.set(event, writeVarint(field, 1, event.length));
  return field;
}

export function batchOf({ header, events }: UpstreamAnswer): EventBatch {
  const batch = newBatch(header?.revision ?? 0);
  for (const { field, kv } of events) addEvent(batch, field, kv.modRevision);
  return batch;
}
