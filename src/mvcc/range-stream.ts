// RangeStream (etcd 3.7): a range in key order as several messages, each read when it is asked for.
// Other orders: sorted-range-stream.ts.
//
// The first message has up to 10 keys; the next limit doubles while messages stay below half the
// request limit, and halves when they pass twice of it. The revision is pinned *by number* at the
// first message: nothing is held between two messages, so that a slow client does not hold up
// compaction; one that passes the revision ends the stream with `compacted`. Only the last message
// has header, more and count (all live keys of the range, whatever filters say). Source: etcd
// server/etcdserver/v3_server.go, which refuses filters and has no limit in bytes.

import { assert } from '../base/assert.js';
import { type EtcdError, isEtcdError } from '../base/errors.js';
import type { Revision } from '../base/units.js';
import { newRangeRequest, type RangeRequest } from '../wire/gen/etcdserverpb.js';
import { sizeVarint } from '../wire/varint.js';
import type { RangeResult } from './answers.js';
import { hasRevisionFilters } from './range.js';
import type { Pending } from './work.js';

const FIRST_KEYS = 10;

/** How many keys the messages of one stream have. */
export class MessageKeys {
  limit = FIRST_KEYS;
  private readonly requestBytesMax: number;

  constructor(requestBytesMax: number) {
    this.requestBytesMax = requestBytesMax;
  }

  /** Learns from a message of `limit` keys, or of fewer if it reached its byte limit. */
  adapt(result: RangeResult): void {
    const { limit, requestBytesMax } = this;
    // Header, records, more and a count of limit + 1: etcd measures its internal answer.
    const headerBytes = 3 + sizeVarint(result.revision);
    const sizeBytes = headerBytes + result.kvsBytes + 3 + sizeVarint(limit + 1);
    if (result.kvsCount < limit) this.limit = result.kvsCount;
    else if (sizeBytes < Math.floor(requestBytesMax / 2)) this.limit = limit * 2;
    else if (sizeBytes > requestBytesMax * 2) this.limit = Math.max(1, Math.floor(limit / 2));
  }
}

/** One message. Before the last one, revision and count are not for the client. */
export interface RangeStreamMessage {
  readonly result: RangeResult;
  readonly last: boolean;
}

export interface RangeMessages {
  /** Reads the next message; not before the one before was given, not after the last. */
  next(done: (answer: RangeStreamMessage | EtcdError) => void): Pending | undefined;
}

/** The part of the store that a stream uses. */
export interface RangeReader {
  range(
    request: RangeRequest,
    counts: boolean,
    done: (answer: RangeResult | EtcdError, lastKey: string) => void,
  ): Pending | undefined;
}

export class RangeStream implements RangeMessages {
  private readonly reader: RangeReader;
  private readonly keys: MessageKeys;
  /** The whole range, for its count. */
  private readonly whole: RangeRequest;
  /** The part that is read next. */
  private readonly part: RangeRequest;
  /** Keys that may still be sent; Infinity: all. */
  private left: number;
  private sent = 0;
  private headerRevision: Revision = 0;
  private isOver = false;

  constructor(reader: RangeReader, request: RangeRequest, requestBytesMax: number) {
    this.reader = reader;
    this.keys = new MessageKeys(requestBytesMax);
    this.whole = request;
    this.left = request.limit === 0 ? Number.POSITIVE_INFINITY : request.limit;
    this.part = newRangeRequest({ ...request, limit: Math.min(FIRST_KEYS, this.left) });
  }

  next(done: (answer: RangeStreamMessage | EtcdError) => void): Pending | undefined {
    assert(!this.isOver, 'a stream ends with its last message');
    // Only an answer whose count is not wanted names its last key.
    return this.reader.range(this.part, this.part.countOnly, (answer, lastKey) => {
      if (!isEtcdError(answer)) return this.take(answer, lastKey, done);
      this.isOver = true;
      done(answer);
    });
  }

  private take(
    result: RangeResult,
    lastKey: string,
    done: (answer: RangeStreamMessage | EtcdError) => void,
  ): void {
    if (this.headerRevision === 0) {
      this.headerRevision = result.revision;
      if (this.part.revision === 0) this.part.revision = result.revision;
    }
    this.sent += result.kvsCount;
    this.left -= result.kvsCount;
    this.isOver = !result.more || this.left === 0;
    if (this.isOver) {
      this.count(result, lastKey, (count) => {
        if (isEtcdError(count)) done(count);
        else done({ result: { ...result, revision: this.headerRevision, count }, last: true });
      });
      return;
    }
    this.keys.adapt(result);
    this.part.limit = Math.min(this.left, this.keys.limit);
    this.part.key = `${lastKey}\0`;
    done({ result: { ...result, count: 0, more: false }, last: false });
  }

  /** All live keys of the range, when the last message is at hand. */
  private count(
    last: RangeResult,
    lastKey: string,
    done: (count: number | EtcdError) => void,
  ): void {
    if (this.part.countOnly) return done(last.count);
    const isFiltered = hasRevisionFilters(this.whole);
    if (!last.more && !isFiltered) return done(this.sent);
    // What was sent needs no second look, unless filters left keys out.
    const [key, counted] = isFiltered ? [this.whole.key, 0] : [`${lastKey}\0`, this.sent];
    const { rangeEnd, revision } = this.part;
    const request = newRangeRequest({ key, rangeEnd, revision, countOnly: true });
    this.reader.range(request, true, (answer) => {
      done(isEtcdError(answer) ? answer : counted + answer.count);
    });
  }
}
