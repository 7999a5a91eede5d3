// WatchResponses: those that control a stream, and those that carry events.
//
// An events message is a short head of its own (header, watch id) before event bytes that all
// watchers share. Streams count their watchers alike, so for one event the next stream mostly wants
// the very message of the last one: the last message is kept, and a thousand streams share it.
// Messages over the limit are cut between events where the watcher asked for fragments.
// Source: etcd server/etcdserver/api/v3rpc/watch.go.

import { concatBytes } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError } from '../../base/errors.js';
import { WATCH_BATCH_BYTES } from '../../base/limits.js';
import type { EventBatch } from '../../mvcc/watch/watch-events.js';
import type { ServerCall } from '../../rpc/server-call.js';
import {
  encodeWatchResponse,
  newWatchResponse,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { sizeBlock, sizeIdentity, writeIdentity, writeVarint } from '../../wire/varint.js';
import { withHeader } from './headers.js';

/** Why a watch is refused whose id another one of the stream has. */
export const DUPLICATE_ID = 'mvcc: duplicate watch ID provided on the WatchStream';

export const DENIED_REASON = `rpc error: code = PermissionDenied desc = ${Errors.permissionDenied.message}`;
const PARTLY_DENIED = etcdError(
  Code.unavailable,
  'etcdserver: permission denied for a watcher of this stream; open the stream again to resume the others',
);

const TAG_HEADER = 0x0a;
const TAG_WATCH_ID = 0x10;
const TAG_FRAGMENT = 0x38;
const FRAGMENT_BYTES = 2;

/** A message in pieces. */
export interface MessageChunks {
  readonly chunks: readonly Uint8Array[];
  readonly sizeBytes: number;
}

/**
 * The watch ID of progress that the client did not request. The client library has one watcher on each
 * stream, and hides progress for the whole stream from the application.
 */
export function finalProgressId(watchId: bigint, watchersCount: number): bigint {
  return watchersCount === 1 ? -1n : watchId;
}

/** Created, cancelled, progress. */
export function controlMessage(
  header: Uint8Array,
  fields: Partial<WatchResponse>,
): readonly Uint8Array[] {
  return withHeader(header, encodeWatchResponse(newWatchResponse(fields)));
}

/**
 * The status of a stream on which a watcher has lost its permission. The whole stream must end, because
 * python-etcd3 and aetcd ignore `canceled`. clientv3 resumes the other watchers only after Unavailable.
 */
export function denialStatus(otherWatchersCount: number): EtcdError {
  return otherWatchersCount > 0 ? PARTLY_DENIED : Errors.permissionDenied;
}

/**
 * Whether a denied watcher gets `canceled` before that status. npm's etcd3 needs it, because it stops
 * resuming at the first watcher that is refused. clientv3, which sends this header, would close
 * the watcher's channel without an error.
 */
export function announcesDenial(call: Pick<ServerCall, 'metadata'>): boolean {
  return call.metadata('client-api-version') === undefined;
}

export class EventMessages {
  private batch: EventBatch | undefined;
  private header: Uint8Array | undefined;
  private id = 0n;
  private joined: Uint8Array | undefined;
  private message: MessageChunks = { chunks: [], sizeBytes: 0 };

  /** HOT: bench/suites/watch. */
  whole(header: Uint8Array, id: bigint, batch: EventBatch): MessageChunks {
    if (batch === this.batch && header === this.header && id === this.id) return this.message;
    const head = encodeHead(header, id, false);
    // Several watchers share this batch: one copy now saves each of them a copy per event.
    if (batch !== this.batch) this.joined = undefined;
    else if (batch.events.length > 1) this.joined ??= concatBytes(batch.events);
    const chunks = this.joined === undefined ? [head].concat(batch.events) : [head, this.joined];
    const message = { chunks, sizeBytes: head.length + batch.sizeBytes };
    // A large one would lie here for nothing until the next event.
    if (message.sizeBytes > WATCH_BATCH_BYTES) return message;
    this.batch = batch;
    this.header = header;
    this.id = id;
    this.message = message;
    return message;
  }
}

/** The same in parts: each has an event, and more as long as it stays below `bytesMax`. */
export function fragments(
  header: Uint8Array,
  id: bigint,
  batch: EventBatch,
  bytesMax: number,
): MessageChunks[] {
  const fragmenter = new Fragmenter(header, id, bytesMax);
  return [...fragmenter.add(batch.events), fragmenter.end()];
}

export class Fragmenter {
  private readonly head: Uint8Array;
  private readonly lastHead: Uint8Array;
  private readonly bytesMax: number;
  private events: Uint8Array[] = [];
  private eventsBytes = 0;

  constructor(header: Uint8Array, id: bigint, bytesMax: number) {
    this.head = encodeHead(header, id, true);
    this.lastHead = encodeHead(header, id, false);
    this.bytesMax = bytesMax;
  }

  /** Returns the fragments that these events complete. */
  add(events: readonly Uint8Array[]): MessageChunks[] {
    const parts: MessageChunks[] = [];
    for (const event of events) {
      const sizeBytes = this.head.length + this.eventsBytes + event.length;
      if (this.events.length > 0 && sizeBytes >= this.bytesMax) parts.push(this.take(this.head));
      this.events.push(event);
      this.eventsBytes += event.length;
    }
    return parts;
  }

  end(): MessageChunks {
    return this.take(this.lastHead);
  }

  private take(head: Uint8Array): MessageChunks {
    const part = { chunks: [head, ...this.events], sizeBytes: head.length + this.eventsBytes };
    this.events = [];
    this.eventsBytes = 0;
    return part;
  }
}

function encodeHead(header: Uint8Array, id: bigint, isFragment: boolean): Uint8Array {
  const idBytes = id === 0n ? 0 : 1 + sizeIdentity(id);
  const size = 1 + sizeBlock(header.length) + idBytes + (isFragment ? FRAGMENT_BYTES : 0);
  const head = new Uint8Array(size);
  head[0] = TAG_HEADER;
  let at = writeVarint(head, 1, header.length);
  head.set(header, at);
  at += header.length;
  if (id !== 0n) {
    head[at] = TAG_WATCH_ID;
    at = writeIdentity(head, at + 1, id);
  }
  if (isFragment) {
    head[at] = TAG_FRAGMENT;
    head[at + 1] = 1;
  }
  return head;
}
