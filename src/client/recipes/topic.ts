// Publish and subscribe on ordinary keys.
//
//   NAME/head               the sequence number of the last message
//   NAME/retention          how many messages are kept
//   NAME/messages/SEQUENCE  a message
//   NAME/subscribers/NAME   the last message that this subscriber has acknowledged
//
// One transaction advances the head, adds the message and deletes the one that leaves the retention. So
// the stored messages have no gaps, and a subscriber that finds one has fallen behind. Subscribers read
// keys and use a watch only to wake up, so compaction does not affect them.
//
// After a restore, a sequence number can belong to another message. A position therefore advances only
// over the message that was delivered, and a named subscriber that is ahead of its position returns to it.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { asCount, asName, type Check, checkOptions, REQUEST_CHECKS } from '../calls/arguments.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { clientError, hasReason, invalidArgument } from '../calls/etcd-error.js';
import type { KeyValue } from '../calls/key-value.js';
import type { KeySpace } from '../calls/keys.js';
import { bytesOf, del, get, list, type Operation, put, type Value } from '../calls/operations.js';
import { persistently, withDeadline } from '../calls/waits.js';
import { type Condition, compare, missing } from '../keyspace/txn.js';
import { nextEvent } from '../streams/next-event.js';
import { Recipe } from './recipe.js';

export interface TopicMessage {
  /** 1 for the first message of the topic, without gaps. */
  readonly sequence: number;
  readonly value: Uint8Array;
  readonly text: string;
  json<Parsed = unknown>(): Parsed;
  /** Stores a named subscriber's position now. The loop does that itself before it continues. */
  ack(): Promise<void>;
}

export interface SubscribeOptions extends RequestOptions {
  /** Stores the position under this name, and resumes from it. */
  readonly name?: string;
  /** Where a subscriber without a stored position starts. The default is `'next'`. */
  readonly from?: 'next' | 'oldest' | number;
}

export interface TopicInfo {
  /** The oldest stored message; above `last` if there is none. */
  readonly first: number;
  readonly last: number;
  readonly retention: number;
  readonly subscribers: readonly { readonly name: string; readonly acknowledged: number }[];
}

const DEFAULT_RETENTION = 1000;
const PAGE_MESSAGES = 32;
/** A restored cluster may reuse revisions too, so short messages are also compared by value. */
const COMPARED_BYTES_MAX = 1024;
/** A topic reads these two prefixes as ranges. Its other keys are single keys, which no name can hit. */
const INSIDE_TOPIC = /^(.+?)\/(messages|subscribers)(?:\/|$)/s;

const asStart: Check = (value, name) =>
  value === 'next' || value === 'oldest' ? value : asCount(value, name);
const SUBSCRIBE_CHECKS = { name: asName, from: asStart, ...REQUEST_CHECKS };

/** Padded, so that keys sort and values compare as numbers do. */
const digits = (number: number): string => String(number).padStart(16, '0');

function numberIn(kv: KeyValue | undefined, standard: number): number {
  if (kv === undefined) return standard;
  if (/^\d{1,16}$/.test(kv.text)) return Number(kv.text);
  const message = `the key ${JSON.stringify(kv.key)} does not hold a number, so it is not part of a topic`;
  throw clientError(Code.failedPrecondition, 'failedPrecondition', message);
}

/** What a writer last saw of the topic. */
interface Head {
  readonly last: number;
  readonly retention: number;
  /** Of the head key, which every writer changes. */
  readonly modRevision: number;
}

export class Topic extends Recipe {
  private readonly headKey = `${this.name}/head`;
  private readonly retentionKey = `${this.name}/retention`;
  private readonly messages = `${this.name}/messages/`;
  private readonly subscribers = `${this.name}/subscribers/`;
  private head: Head = { last: 0, retention: DEFAULT_RETENTION, modRevision: 0 };
  private lastWrite: Promise<unknown> = Promise.resolve();

  constructor(caller: Caller, space: KeySpace, name: string) {
    super(caller, space, name);
    const fullName = fromUtf8(fromLatin1(space.key(this.name)));
    const [, outer, segment] = INSIDE_TOPIC.exec(fullName) ?? [];
    if (outer !== undefined)
      throw invalidArgument(
        `the topic name ${JSON.stringify(fullName)} is invalid: its keys would collide with those of topic ${JSON.stringify(outer)}, which stores its ${segment} there; rename the segment "${segment}"`,
      );
  }

  /** Resolves with the sequence number. Messages of one `Topic` object keep the order of the calls. */
  async publish(value: Value, options?: RequestOptions): Promise<number> {
    const bytes = bytesOf(value);
    const { last } = await this.write(checkOptions(options), ({ last, retention }) => ({
      last: last + 1,
      retention,
      changes: [
        put(this.keyOf(last + 1), bytes),
        ...(last < retention ? [] : [del(this.keyOf(last + 1 - retention))]),
      ],
    }));
    return last;
  }

  /** Keeps the newest `count` messages from now on, and deletes older ones. */
  async retain(count: number, options?: RequestOptions): Promise<void> {
    const retention = asCount(count, 'count');
    await this.write(checkOptions(options), ({ last }) => ({
      last,
      retention,
      changes: [
        put(this.retentionKey, String(retention)),
        del({ from: this.messages, to: this.keyOf(Math.max(1, last + 1 - retention)) }),
      ],
    }));
  }

  /** Resolves once the position is fixed. `timeoutMs` limits only that; `signal` also ends the loop. */
  async subscribe(
    given?: SubscribeOptions,
  ): Promise<AsyncGenerator<TopicMessage, void, undefined>> {
    const { name, from = 'next', ...options } = checkOptions(given, SUBSCRIBE_CHECKS);
    const { first, last } = await this.info(options);
    const start = typeof from === 'number' ? from : from === 'oldest' ? first : last + 1;
    const key = name === undefined ? undefined : this.subscribers + name;
    if (start > last + 1) throw this.aheadError(start, last);
    if (key === undefined) return this.deliver(start, key, options);
    const stored = await this.kv.txn(
      { if: [missing(key)], then: [put(key, digits(start - 1))], else: [get(key)] },
      options,
    );
    return this.deliver(
      stored.succeeded ? start : numberIn(stored.results[0], 0) + 1,
      key,
      options,
    );
  }

  /** Deletes the stored position of a named subscriber. Resolves with whether it existed. */
  async unsubscribe(name: string, options?: RequestOptions): Promise<boolean> {
    return (await this.kv.delete(this.subscribers + asName(name, 'name'), options)).deleted > 0;
  }

  async info(options?: RequestOptions): Promise<TopicInfo> {
    const { results } = await this.kv.txn(
      {
        then: [
          get(this.headKey),
          get(this.retentionKey),
          list({ prefix: this.messages }, { limit: 1, keysOnly: true }),
          list({ prefix: this.subscribers }),
        ],
      },
      options,
    );
    const [head, retention, messages, subscribers] = results;
    const last = numberIn(head, 0);
    return {
      first: last + 1 - (messages?.count ?? 0),
      last,
      retention: numberIn(retention, DEFAULT_RETENTION),
      subscribers: (subscribers?.kvs ?? []).map((kv) => ({
        name: kv.key.slice(this.subscribers.length),
        acknowledged: numberIn(kv, 0),
      })),
    };
  }

  private keyOf(sequence: number): string {
    return this.messages + digits(sequence);
  }

  /** Compare-and-swap on the head. A failure of unknown outcome is reported, not repeated. */
  private write(
    options: RequestOptions,
    change: (head: Head) => Omit<Head, 'modRevision'> & { changes: Operation<unknown>[] },
  ): Promise<Head> {
    const { caller, headKey, retentionKey } = this;
    const attempts = async (limits: RequestOptions): Promise<Head> => {
      for (;;) {
        const { changes, ...next } = change(this.head);
        const result = await this.kv.txn(
          {
            if: [compare(headKey, 'modRevision', '=', this.head.modRevision)],
            then: [put(headKey, digits(next.last)), ...changes],
            else: [get(headKey), get(retentionKey)],
          },
          limits,
        );
        if (result.succeeded) {
          this.head = { ...next, modRevision: result.revision };
          return this.head;
        }
        const [head, retention] = result.results;
        this.head = {
          last: numberIn(head, 0),
          retention: numberIn(retention, DEFAULT_RETENTION),
          modRevision: head?.modRevision ?? 0,
        };
      }
    };
    const written = this.lastWrite.then(() =>
      withDeadline(caller, caller.withTimeout(options), undefined, attempts),
    );
    this.lastWrite = written.catch(() => undefined);
    return written;
  }

  private async *deliver(
    start: number,
    positionKey: string | undefined,
    { signal, requireLeader }: RequestOptions,
  ): AsyncGenerator<TopicMessage, void, undefined> {
    const { caller, kv, headKey } = this;
    const limits = { signal, requireLeader };
    /** The message before `next`, as this subscriber has seen it. */
    let previous: KeyValue | undefined;
    for (let next = start; ; ) {
      // A closed range of keys, so that the server counts only one page.
      const page = list({ from: this.keyOf(next), to: this.keyOf(next + PAGE_MESSAGES) });
      const before = get(this.keyOf(next - 1));
      const position = get(positionKey ?? headKey);
      const { results, revision } = await persistently(caller, limits, () =>
        kv.txn(
          {
            if: previous ? this.isSame(previous) : [missing(this.keyOf(next - 1))],
            then: [get(headKey), page, position],
            else: [get(headKey), page, position, before],
          },
          limits,
        ),
      );
      const [head, messages, stored, other] = results;
      const last = numberIn(head, 0);
      const acknowledged = positionKey && stored ? numberIn(stored, 0) : undefined;
      if (acknowledged !== undefined && acknowledged + 1 < next) {
        next = acknowledged + 1;
        previous = undefined;
        continue;
      }
      if (next > last + 1) throw this.aheadError(next, last);
      if (previous && other && acknowledged === undefined) throw this.replacedError(next - 1);
      previous = other ?? previous;
      if (next > last) {
        const range = { ...this.space.range(headKey), startRevision: revision + 1 };
        // The next read finds out what a restore means for this subscriber.
        await nextEvent(caller, range, limits).catch((error: unknown) => {
          if (!hasReason(error, 'restored')) throw error;
        });
        continue;
      }
      const found = messages?.kvs ?? [];
      if (found.length === 0) throw this.behindError(next, positionKey);
      for (const message of found) {
        if (message.key !== this.keyOf(next)) throw this.behindError(next, positionKey);
        signal?.throwIfAborted();
        const sequence = next++;
        previous = message;
        let isCurrent: Promise<boolean> | undefined;
        const store = (): Promise<boolean> => {
          isCurrent ??= this.store(positionKey, { sequence, message }, limits);
          return isCurrent;
        };
        yield {
          sequence,
          value: message.value,
          get text() {
            return message.text;
          },
          json: () => message.json(),
          ack: async () => void (await store()),
        };
        if (!(await store())) break;
      }
    }
  }

  private isSame({ key, modRevision, value }: KeyValue): Condition[] {
    const byValue = value.length <= COMPARED_BYTES_MAX ? [compare(key, 'value', '=', value)] : [];
    return [compare(key, 'modRevision', '=', modRevision), ...byValue];
  }

  /**
   * Advances the position by one, so it is safe to repeat and does not undo `unsubscribe`. Resolves
   * with false if the topic no longer has this message at this place.
   */
  private async store(
    key: string | undefined,
    { sequence, message }: { sequence: number; message: KeyValue },
    limits: RequestOptions,
  ): Promise<boolean> {
    if (key === undefined) return true;
    const position = digits(sequence);
    const isNext = compare(key, 'value', '=', digits(sequence - 1));
    const leftRetention = [missing(message.key), compare(this.headKey, 'value', '>', position)];
    for (const evidence of [this.isSame(message), leftRetention]) {
      const { succeeded, results } = await persistently(this.caller, limits, () =>
        this.kv.txn(
          { if: [isNext, ...evidence], then: [put(key, position)], else: [get(key)] },
          limits,
        ),
      );
      if (succeeded || numberIn(results[0], sequence) >= sequence) return true;
    }
    return false;
  }

  private replacedError(sequence: number): Error {
    const message = `message ${sequence} of topic ${JSON.stringify(this.name)} is no longer the one that this subscriber saw, because the topic was deleted or restored; subscribe again, and choose where to start with "from"`;
    return clientError(Code.dataLoss, 'restored', message);
  }

  private behindError(next: number, positionKey: string | undefined): Error {
    const advice = positionKey === undefined ? 'subscribe' : 'unsubscribe and subscribe';
    const message =
      `the subscriber has fallen behind the retention of topic ${JSON.stringify(this.name)}: message ` +
      `${next} was deleted. To skip what is lost, ${advice} again from the oldest message`;
    return clientError(Code.outOfRange, 'fellBehind', message);
  }

  private aheadError(next: number, last: number): Error {
    const message = `topic ${JSON.stringify(this.name)} ends at message ${last}, so a subscriber cannot continue at ${next}; the topic may have been deleted or restored`;
    return clientError(Code.outOfRange, 'outOfRange', message);
  }
}
