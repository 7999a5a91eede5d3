// Changes of keys, for `for await`: `client.watch`.
//
//   for await (const { revision, events } of client.watch({ prefix: 'user/' })) …
//
// A batch holds whole revisions: what one transaction changed is never torn apart. The loop sees
// each change once and in order, over lost connections and restarted members; it ends when it is
// left, or fails with `compacted` when what comes next is gone from the store.

import type { WatchCreateRequest, WatchResponse } from '../../wire/gen/etcdserverpb.js';
import { decodeWatchResponse, FilterType } from '../../wire/gen/etcdserverpb.js';
import { type Event, newKeyValue } from '../../wire/gen/mvccpb.js';
import { CANCELED, TIMED_OUT } from '../calls/statuses.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { rejection } from '../calls/etcd-error.js';
import { Inbox } from '../calls/inbox.js';
import { interruptible } from '../calls/interruptible.js';
import { KeyValue, keyValueOf } from '../calls/key-value.js';
import type { Keys, KeySpace } from '../calls/keys.js';
import { Watcher } from '../streams/watcher.js';
import { asBoolean, asInteger, checkOptions, oneOf, REQUEST_CHECKS } from '../calls/arguments.js';
import { withOwnBytes } from '../calls/ownership.js';
import { inCurrentContext } from '../../host/async-context.js';

export interface WatchOptions extends RequestOptions {
  /** Limits the wait until the server has created the watch. There is no limit by default, or with 0. */
  readonly timeoutMs?: number | undefined;
  /** The first revision that is told; changes from now on if not given. */
  readonly fromRevision?: number | undefined;
  /** Events tell also what was there before. */
  readonly previous?: boolean | undefined;
  /** Only puts, or only deletions. */
  readonly only?: 'put' | 'delete' | undefined;
  /** Now and then a batch without events tells that everything up to its revision was told. */
  readonly progress?: boolean | undefined;
}

export interface WatchEvent {
  readonly type: 'put' | 'delete';
  /** Of a deletion only key and `modRevision`. */
  readonly kv: KeyValue;
  /** If asked for, and there was one that is not compacted. */
  readonly previous: KeyValue | undefined;
}

export interface WatchBatch {
  /** Everything up to this revision was told. */
  readonly revision: number;
  readonly events: readonly WatchEvent[];
}

const WATCH_CHECKS = {
  fromRevision: asInteger,
  previous: asBoolean,
  only: oneOf(['put', 'delete']),
  progress: asBoolean,
  ...REQUEST_CHECKS,
};

/** A watch in etcd's messages. */
export class ResponseWatch implements AsyncIterable<WatchResponse> {
  private readonly watcher: Watcher;
  private readonly inbox: Inbox<WatchResponse>;
  /** Resolves with the first revision that is told, once the server watches. */
  readonly begun: Promise<number>;
  /** Called when the watch continues on a new stream, before any response of that stream. */
  onResume: () => void = () => undefined;
  private refuse: (error: unknown) => void = () => undefined;

  constructor(
    caller: Caller,
    request: Partial<WatchCreateRequest>,
    { signal, requireLeader = false, timeoutMs = Number.POSITIVE_INFINITY }: RequestOptions,
    decode = (bytes: Uint8Array): WatchResponse => withOwnBytes(decodeWatchResponse(bytes)),
  ) {
    const { connection } = caller;
    const expire = (): void => {
      this.watcher.cancel();
      this.inbox.finish(connection.errorOf(TIMED_OUT));
      this.refuse(connection.errorOf(TIMED_OUT));
    };
    const timer =
      timeoutMs <= 0 || timeoutMs === Number.POSITIVE_INFINITY
        ? undefined
        : connection.host.timers.after(timeoutMs, expire);
    const release = connection.host.hold?.();
    const endWait = (): void => {
      timer?.cancel();
      release?.();
    };
    const source = {
      pause: () => this.watcher.pause(),
      resume: () => this.watcher.resume(),
      cancel: () => {
        this.watcher.cancel();
        this.refuse(signal?.reason ?? connection.errorOf(CANCELED));
      },
    };
    this.inbox = new Inbox(source, signal);
    let begin: (revision: number) => void = () => undefined;
    this.begun = new Promise((resolve, reject) => {
      begin = resolve;
      this.refuse = (error) => {
        endWait();
        void rejection(error).then(resolve, () => {
          // The loop reports the error too. An earlier handler would hide the caller's frames.
          this.begun.catch(() => undefined);
          reject(error);
        });
      };
    });
    this.watcher = new Watcher(connection, request, caller.optionsOf({ requireLeader }, false), {
      decode,
      onBegin: (revision) => {
        endWait();
        begin(revision);
      },
      // An exception becomes an unhandled rejection, and leaves the connection intact.
      onAgain: inCurrentContext(async () => this.onResume()),
      onResponse: (response) => {
        caller.observe(response.header?.revision);
        this.inbox.put(response);
      },
      onEnd: (status, response) => {
        if (response !== undefined) this.inbox.put(response);
        const error = connection.errorOf(status);
        this.inbox.finish(error);
        this.refuse(connection.errorOf(status));
      },
    });
    this.inbox.heedSignal();
  }

  /** Asks for a response without events: everything up to its revision was told. */
  askProgress(): void {
    this.watcher.askProgress();
  }

  cancel(): void {
    void this.inbox.return();
  }

  [Symbol.dispose](): void {
    this.cancel();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cancel();
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<WatchResponse> {
    return this.inbox;
  }
}

export class Watch implements AsyncIterable<WatchBatch> {
  private readonly responses: ResponseWatch;
  private readonly prefix: string;

  constructor(caller: Caller, space: KeySpace, keys: Keys, given: WatchOptions) {
    const options = checkOptions(given, WATCH_CHECKS);
    const { fromRevision = 0, previous = false, progress = false, only } = options;
    this.prefix = space.prefix;
    const request = {
      ...space.range(keys),
      ...{ startRevision: fromRevision, prevKv: previous, progressNotify: progress },
      filters: only === undefined ? [] : [only === 'put' ? FilterType.nodelete : FilterType.noput],
    };
    this.responses = new ResponseWatch(caller, request, options, decodeWatchResponse);
  }

  /** Resolves with the first revision that is told, once the server watches. */
  get begun(): Promise<number> {
    return this.responses.begun;
  }

  cancel(): void {
    this.responses.cancel();
  }

  [Symbol.dispose](): void {
    this.cancel();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cancel();
  }

  [Symbol.asyncIterator](): AsyncGenerator<WatchBatch, void, undefined> {
    return interruptible(this.batches(), () => this.cancel());
  }

  private async *batches(): AsyncGenerator<WatchBatch, void, undefined> {
    for await (const response of this.responses) {
      // The last word of the server, in front of the error that it means.
      if (response.canceled) continue;
      const { events, header } = response;
      const revision = events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0;
      yield { revision, events: events.map((event) => this.eventOf(event)) };
    }
  }

  private eventOf({ type, kv, prevKv }: Event): WatchEvent {
    return {
      type: type === 0 ? 'put' : 'delete',
      kv: new KeyValue(kv ?? newKeyValue(), this.prefix),
      previous: keyValueOf(prevKv, this.prefix),
    };
  }
}
