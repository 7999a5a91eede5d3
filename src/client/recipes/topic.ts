// Publish and subscribe on ordinary keys, which topic-keys.ts lists.
//
// One transaction advances the head, adds messages and deletes those that leave the retention. So
// the stored messages have no gaps, and a subscriber that finds one has fallen behind. Subscribers read
// keys and use a watch only to wake up, so compaction does not affect them.
//
// After a restore, a sequence number can belong to another message. A position therefore advances only
// over the message that was delivered, and a named subscriber that is ahead of its position returns to it.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import { fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { CLIENT_REOPEN_PAUSE_MS_MAX } from '../../base/limits.js';
import { isAccessLoss, outlastingAccessLoss } from '../calls/access-loss.js';
import { asCount, asName, type Check, checkOptions, REQUEST_CHECKS } from '../calls/arguments.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { clientError, EtcdError, hasReason, invalidArgument } from '../calls/etcd-error.js';
import { interruptible } from '../calls/interruptible.js';
import type { KeyValue } from '../calls/key-value.js';
import type { KeySpace } from '../calls/keys.js';
import { bytesOf, get, list, put, type Value } from '../calls/operations.js';
import { bounded, persistently, remaining, sleep } from '../calls/waits.js';
import { onAbort } from '../calls/signals.js';
import { type Condition, compare, missing } from '../keyspace/txn.js';
import { nextEvent } from '../streams/next-event.js';
import { Recipe } from './recipe.js';
import { TopicHistory } from './topic-history.js';
import { DEFAULT_RETENTION, digits, numberIn, TopicKeys } from './topic-keys.js';
import { TopicWriters } from './topic-writer.js';
import type { Bytes } from '../calls/ownership.js';

export interface TopicMessage {
  /** 1 for the first message of the topic, without gaps. */
  readonly sequence: number;
  readonly value: Bytes;
  readonly text: string;
  json<Parsed = unknown>(): Parsed;
  /** Stores a named subscriber's position now. The loop does that itself before it continues. */
  ack(): Promise<void>;
}

export interface SubscribeOptions extends RequestOptions {
  /** Stores the position under this name, and resumes from it. */
  readonly name?: string | undefined;
  /** Where a subscriber without a stored position starts. The default is `'next'`. */
  readonly from?: 'next' | 'oldest' | number | undefined;
}

export interface TopicInfo {
  /** The oldest stored message; above `last` if there is none. */
  readonly first: number;
  readonly last: number;
  readonly retention: number;
  readonly subscribers: readonly { readonly name: string; readonly acknowledged: number }[];
}

const PAGE_MESSAGES = 32;
/** A restored cluster may reuse revisions too, so short messages are also compared by value. */
const COMPARED_BYTES_MAX = 1024;
/** A topic reads these two prefixes as ranges. Its other keys are single keys, which no name can hit. */
const INSIDE_TOPIC = /^(.+?)\/(messages|subscribers)(?:\/|$)/s;

const asStart: Check = (value, name) =>
  value === 'next' || value === 'oldest' ? value : asCount(value, name);
const SUBSCRIBE_CHECKS = { name: asName, from: asStart, ...REQUEST_CHECKS };

type Retry = <Result>(limits: RequestOptions, work: () => Promise<Result>) => Promise<Result>;

interface Start {
  readonly next: number;
  /** The message before `next`, as the subscriber has seen it. */
  readonly previous: KeyValue | undefined;
  readonly positionKey: string | undefined;
}

export class Topic extends Recipe {
  private readonly keys = new TopicKeys(this.name);

  constructor(caller: Caller, space: KeySpace, name: string) {
    super(caller, space, name);
    const fullName = fromUtf8(fromLatin1(space.key(this.name)));
    const [, outer, segment] = INSIDE_TOPIC.exec(fullName) ?? [];
    if (outer !== undefined)
      throw invalidArgument(
        `the topic name ${JSON.stringify(fullName)} is invalid: its keys would collide with those of topic ${JSON.stringify(outer)}, which stores its ${segment} there; rename the segment "${segment}"`,
      );
  }

  /** Resolves with the sequence number. Messages of one client keep the order of the calls. */
  async publish(value: Value, options?: RequestOptions): Promise<number> {
    const bytes = bytesOf(value);
    return this.caller
      .part(TopicWriters)
      .of(this.space, this.keys)
      .write(bytes, checkOptions(options));
  }

  /** Keeps the newest `count` messages from now on, and deletes older ones. */
  async retain(count: number, options?: RequestOptions): Promise<void> {
    const retention = asCount(count, 'count');
    const rest = this.countdown(options);
    try {
      await this.caller.part(TopicWriters).of(this.space, this.keys).write(retention, rest());
    } catch (error) {
      if (!hasReason(error, 'noSpace')) throw error;
      // A cluster that is out of space rejects puts, but accepts deletions.
      const upTo = (await this.info(rest())).last - retention;
      const deleted =
        upTo > 0 ? (await this.kv.delete(this.keys.range(0, upTo), rest())).deleted : 0;
      const message = `database space exceeded: deleted ${deleted} messages of topic ${JSON.stringify(this.name)}, but cannot store its retention. To free the space, run "etcdctl compaction REVISION", "etcdctl defrag --cluster" and "etcdctl alarm disarm"; then set the retention again`;
      throw clientError(error.code, 'noSpace', message);
    }
  }

  /** Resolves once the position is fixed. `timeoutMs` limits only that; `signal` also ends the loop. */
  async subscribe(
    given?: SubscribeOptions,
  ): Promise<AsyncGenerator<TopicMessage, void, undefined>> {
    const { name, from = 'next', ...options } = checkOptions(given, SUBSCRIBE_CHECKS);
    const rest = this.countdown(options);
    const { first, last } = await this.info(rest());
    const start = typeof from === 'number' ? from : from === 'oldest' ? first : last + 1;
    const key = name === undefined ? undefined : this.keys.subscribers + name;
    if (start > last + 1) throw this.aheadError(start, last);
    let next = start;
    if (key !== undefined) {
      const stored = await this.kv.txn(
        { if: [missing(key)], then: [put(key, digits(start - 1))], else: [get(key)] },
        rest(),
      );
      if (!stored.succeeded) next = numberIn(stored.results[0], 0) + 1;
    }
    const previous = await this.kv.get(this.keys.message(next - 1), rest());
    const stop = new AbortController();
    const messages = this.deliverUntil(stop, { next, previous, positionKey: key }, options);
    return interruptible(messages, () => stop.abort());
  }

  /** Deletes the stored position of a named subscriber. Resolves with whether it existed. */
  async unsubscribe(name: string, options?: RequestOptions): Promise<boolean> {
    return (
      (await this.kv.delete(this.keys.subscribers + asName(name, 'name'), options)).deleted > 0
    );
  }

  async info(options?: RequestOptions): Promise<TopicInfo> {
    const rest = this.countdown(options);
    const { results } = await this.kv.txn(
      {
        then: [
          get(this.keys.head),
          get(this.keys.retention),
          list(this.keys.range(0), { limit: 1, keysOnly: true }),
          list({ prefix: this.keys.subscribers }),
        ],
      },
      rest(),
    );
    const [head, retention, messages, subscribers] = results;
    let last = numberIn(head, 0);
    const oldest = messages?.kvs[0];
    const first = oldest === undefined ? last + 1 : this.keys.sequenceOf(oldest);
    if (first + (messages?.count ?? 0) !== last + 1)
      last = await this.keys.readLast(this.kv, last, rest());
    return {
      first,
      last,
      retention: numberIn(retention, DEFAULT_RETENTION),
      subscribers: (subscribers?.kvs ?? []).map((kv) => ({
        name: kv.key.slice(this.keys.subscribers.length),
        acknowledged: numberIn(kv, 0),
      })),
    };
  }

  /** Returns the options for each request of one call, which share its timeout. */
  private countdown(given: RequestOptions | undefined): () => RequestOptions {
    const { caller } = this;
    const options = caller.withTimeout(checkOptions(given));
    const startUs = caller.connection.host.clock.monotonicUs();
    return () => remaining(caller, options, startUs);
  }

  /** `stop` ends the loop quietly, and the caller's signal ends it with an error. */
  private async *deliverUntil(
    stop: AbortController,
    start: Start,
    { signal, requireLeader }: RequestOptions,
  ): AsyncGenerator<TopicMessage, void, undefined> {
    signal?.throwIfAborted();
    const unsubscribe = signal && onAbort(signal, () => stop.abort(signal.reason));
    try {
      for await (const message of this.deliver(
        start,
        { signal: stop.signal, requireLeader },
        signal,
      ))
        yield message;
    } catch (error) {
      if (error !== stop.signal.reason || signal?.aborted) throw error;
    } finally {
      unsubscribe?.();
    }
  }

  /** Acknowledgments have their own signal, because `ack()` also works after the loop. */
  private async *deliver(
    { next, previous, positionKey }: Start,
    limits: RequestOptions,
    ackSignal: AbortSignal | undefined,
  ): AsyncGenerator<TopicMessage, void, undefined> {
    const { caller, kv } = this;
    const headKey = this.keys.head;
    let history: TopicHistory | undefined;
    const [read, write] = [this.newRetry(), this.newRetry()];
    for (;;) {
      // A closed range of keys, so that the server counts only one page.
      const page = list({
        from: this.keys.message(next),
        to: this.keys.message(next + PAGE_MESSAGES),
      });
      const before = get(this.keys.message(next - 1));
      const position = get(positionKey ?? headKey);
      const { results, revision } = await read(limits, () =>
        kv.txn(
          {
            if: previous ? this.isSame(previous) : [missing(this.keys.message(next - 1))],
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
      let found = messages?.kvs ?? [];
      if (other && acknowledged === undefined) throw this.replacedError(next - 1);
      previous = other ?? previous;
      // A position is written after its message, so a newer message has reused the number.
      if (positionKey && stored && previous && previous.modRevision > stored.modRevision)
        throw this.replacedError(next - 1, 'unsubscribe and subscribe');
      if (next > last && found.length === 0) {
        if (next > last + 1) throw this.aheadError(next, last);
        history = new TopicHistory(kv, this.keys, { revision, head });
        const range = { ...this.space.range(headKey), startRevision: revision + 1 };
        // The next read finds out what a restore or a denial means for this subscriber.
        await nextEvent(caller, range, limits).catch(async (error: unknown) => {
          if (hasReason(error, 'restored')) history = undefined;
          else if (error instanceof EtcdError && isAccessLoss(error))
            await sleep(caller, CLIENT_REOPEN_PAUSE_MS_MAX, limits.signal);
          else throw error;
        });
        continue;
      }
      if (found[0]?.key === this.keys.message(next))
        history = new TopicHistory(kv, this.keys, { revision, head });
      else if (history !== undefined) {
        const wanted = { next, count: PAGE_MESSAGES, current: { revision, head } };
        found = await read(limits, history.read.bind(history, wanted, limits));
      }
      if (found.length === 0) throw this.behindError(next, positionKey);
      for (const message of found) {
        if (message.key !== this.keys.message(next)) throw this.behindError(next, positionKey);
        limits.signal?.throwIfAborted();
        const sequence = next++;
        previous = message;
        let isCurrent: Promise<boolean> | undefined;
        const store = (): Promise<boolean> => {
          isCurrent ??= this.store(
            positionKey,
            { sequence, message },
            { ...limits, signal: ackSignal },
            write,
          );
          return isCurrent;
        };
        yield {
          sequence,
          value: message.value.slice(),
          get text() {
            return message.text;
          },
          json: () => message.json(),
          ack: async () => void (await store()),
        };
        if (positionKey && !(await bounded(caller, store(), limits))) break;
      }
    }
  }

  /** For one kind of request of a subscriber. After its first success, it also outlasts a denial. */
  private newRetry(): Retry {
    const subject = `a subscriber of topic ${JSON.stringify(this.name)}`;
    let hadAccess = false;
    return async (limits, work) => {
      if (hadAccess) return await outlastingAccessLoss(this.caller, subject, limits, work);
      const result = await persistently(this.caller, limits, work);
      hadAccess = true;
      return result;
    };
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
    write: Retry,
  ): Promise<boolean> {
    if (key === undefined) return true;
    const position = digits(sequence);
    const isNext = compare(key, 'value', '=', digits(sequence - 1));
    const leftRetention = [missing(message.key), compare(this.keys.head, 'value', '>', position)];
    for (const evidence of [this.isSame(message), leftRetention]) {
      const { succeeded, results } = await write(limits, () =>
        this.kv.txn(
          { if: [isNext, ...evidence], then: [put(key, position)], else: [get(key)] },
          limits,
        ),
      );
      if (succeeded || numberIn(results[0], sequence) >= sequence) return true;
    }
    return false;
  }

  private replacedError(sequence: number, advice = 'subscribe'): Error {
    const message = `message ${sequence} of topic ${JSON.stringify(this.name)} is no longer the one that this subscriber saw, because the topic was deleted or restored; ${advice} again, and choose where to start with "from"`;
    return clientError(Code.dataLoss, 'restored', message);
  }

  private behindError(next: number, positionKey: string | undefined): Error {
    const advice = positionKey === undefined ? 'subscribe' : 'unsubscribe and subscribe';
    const message =
      `the subscriber has fallen behind the retention of topic ${JSON.stringify(this.name)}: message ` +
      `${next} was deleted. To skip what is lost, ${advice} again from the oldest message, or from one after ${next}`;
    return clientError(Code.outOfRange, 'fellBehind', message);
  }

  private aheadError(next: number, last: number): Error {
    const message = `topic ${JSON.stringify(this.name)} ends at message ${last}, so a subscriber cannot continue at ${next}; the topic may have been deleted or restored`;
    return clientError(Code.outOfRange, 'outOfRange', message);
  }
}
