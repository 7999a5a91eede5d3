// One watch over a WebSocket: changes from a revision on, and word when all of them are there.
//
// etcd does not say when a watch has come to the present. It answers a request for progress only
// then, so that is asked again and again until it is answered.
//
// Behind a proxy that does not forward WebSockets, it polls /v3/watch/catchup instead.

import { EtcdError } from '../../client/web/web.js';
import {
  newWatchCreateRequest,
  newWatchRequest,
  newWatchResponse,
  type WatchRequest,
  type WatchResponse,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import { type Event, EventType, newKeyValue } from '../../wire/gen/mvccpb.js';
import { explain, type Gateway } from './gateway.js';
import { type KeyValue, keyValueOf } from './store.js';

export interface Version extends KeyValue {
  /** The size of a value that was too large to be sent. `value` is then empty. */
  readonly omittedBytes?: number | undefined;
}

export interface Change {
  readonly kind: 'created' | 'changed' | 'deleted';
  readonly key: string;
  readonly revision: number;
  /** undefined: it was deleted. */
  readonly current: Version | undefined;
  /** undefined: it was created, or what was before has been compacted. */
  readonly previous: Version | undefined;
}

export interface WatchEvents {
  /** After a fragment, more changes of the same revision may follow. */
  onChanges(changes: readonly Change[], isFragment: boolean): void;
  /** Nothing is missing up to now. */
  onLevel?(): void;
  /** The server has accepted the watch. */
  onOpen?(): void;
  /** The start has been compacted; what there is begins at `revision`. */
  onCompacted(revision: number): void;
  /** It cannot go on. */
  onFailure(error: Error): void;
}

export interface WatchOptions {
  readonly from: string;
  /** Behind the last key; undefined: one key. */
  readonly end?: string | undefined;
  readonly startRevision: number;
}

const NO_WATCH = -1n;
const PROGRESS_PAUSE_MS = 50;
const POLL_PAUSE_MS = 1000;
const CONNECT_TIMEOUT_MS = 10_000;
const EVENT_OVERHEAD_BYTES = 256;

/** Bytes, with a fixed cost per event, so that one limit bounds both. */
export function costOf(changes: readonly Change[]): number {
  return changes.reduce(
    (sum, { key, current, previous }) =>
      sum +
      EVENT_OVERHEAD_BYTES +
      key.length +
      (current?.value.length ?? 0) +
      (previous?.value.length ?? 0),
    0,
  );
}

/** Gives back what ends it. */
export function watch(gateway: Gateway, options: WatchOptions, events: WatchEvents): () => void {
  const ended = new AbortController();
  const { signal } = ended;
  const take = (response: WatchResponse): void => {
    if (signal.aborted) return;
    if (response.canceled) {
      ended.abort();
      if (response.compactRevision > 0) events.onCompacted(response.compactRevision);
      else events.onFailure(new Error(response.cancelReason || 'the watch ended'));
    } else if (response.events.length > 0)
      events.onChanges(response.events.map(changeOf), response.fragment);
    else if (response.created) events.onOpen?.();
    else if (response.watchId === NO_WATCH) events.onLevel?.();
  };
  const run = { gateway, options, signal, take };
  const start = async (): Promise<void> => {
    if (gateway.hasSockets) await overSocket(run, events.onLevel !== undefined);
    await byPolling(run);
  };
  start().catch((error) => {
    // The member may have been down, so the next watch tries a WebSocket again.
    if (!signal.aborted) gateway.hasSockets = true;
    take(newWatchResponse({ canceled: true, cancelReason: explain(error) }));
  });
  return () => ended.abort();
}

interface Run {
  readonly gateway: Gateway;
  readonly options: WatchOptions;
  readonly signal: AbortSignal;
  readonly take: (response: WatchResponse) => void;
}

/** Resolves if the socket does not open or the watch is ended, and rejects if the socket fails later. */
async function overSocket(
  { gateway, options, signal, take }: Run,
  wantsProgress: boolean,
): Promise<void> {
  const stream = gateway.client.openWatch();
  let timer = setTimeout(() => stream.cancel(), CONNECT_TIMEOUT_MS);
  let isOpen = false;
  stream.send(createRequest(options));
  const askProgress = (): void => {
    stream.send({ progressRequest: {} });
    timer = setTimeout(askProgress, PROGRESS_PAUSE_MS);
  };
  // Browsers log an error for a socket that is closed before it is open.
  signal.addEventListener('abort', () => isOpen && stream.cancel());
  try {
    for await (const response of stream) {
      if (!isOpen) {
        isOpen = true;
        clearTimeout(timer);
        if (wantsProgress) askProgress();
      }
      if (signal.aborted) return;
      take(response);
    }
  } catch (error) {
    if (!(error instanceof EtcdError) || error.codeName !== 'Unavailable') throw error;
    if (isOpen) throw new Error('The connection to the server was lost.');
  } finally {
    clearTimeout(timer);
  }
}

async function byPolling({ gateway, options, signal, take }: Run): Promise<void> {
  const probe = { key: options.from, countOnly: true, serializable: true };
  let { startRevision } = options;
  for (;;) {
    const { header } = await gateway.client.once(kvMethods.range, probe, signal);
    gateway.hasSockets = false;
    if ((header?.revision ?? 0) < startRevision) take(newWatchResponse({ created: true }));
    else {
      const request = createRequest({ ...options, startRevision });
      for await (const response of gateway.client.catchUp(request, signal)) {
        const reached =
          response.watchId === NO_WATCH
            ? response.header?.revision
            : response.events.at(-1)?.kv?.modRevision;
        if (reached !== undefined) startRevision = reached + 1;
        take(response);
      }
    }
    gateway.pacer.pace(signal);
    await new Promise((resolve) => setTimeout(resolve, POLL_PAUSE_MS));
  }
}

function createRequest({ from, end, startRevision }: WatchOptions): WatchRequest {
  const request = { key: from, rangeEnd: end, startRevision, prevKv: true, fragment: true };
  return newWatchRequest({ createRequest: newWatchCreateRequest(request) });
}

function changeOf({ type, kv = newKeyValue(), prevKv }: Event): Change {
  const isDeletion = type === EventType.delete;
  return {
    kind: isDeletion ? 'deleted' : kv.createRevision === kv.modRevision ? 'created' : 'changed',
    key: kv.key,
    revision: kv.modRevision,
    current: isDeletion ? undefined : keyValueOf(kv),
    previous: prevKv && keyValueOf(prevKv),
  };
}
