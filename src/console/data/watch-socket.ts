// One watch over a WebSocket: changes from a revision on, and word when all of them are there.
//
// etcd does not say when a watch has come to the present. It answers a request for progress only
// then, so that is asked again and again until it is answered.
//
// Behind a proxy that does not forward WebSockets, it polls /v3/watch/catchup instead.

import { explain, type Gateway } from './gateway.js';
import { type Header, type KeyValue, type KeyValueMessage, parseKeyValue } from './store.js';

export interface Change {
  readonly kind: 'created' | 'changed' | 'deleted';
  readonly key: string;
  readonly revision: number;
  /** undefined: it was deleted. */
  readonly current: KeyValue | undefined;
  /** undefined: it was created, or what was before has been compacted. */
  readonly previous: KeyValue | undefined;
}

export interface WatchEvents {
  onChanges(changes: readonly Change[]): void;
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

interface EventMessage {
  readonly type?: 'DELETE';
  readonly kv: KeyValueMessage;
  readonly prev_kv?: KeyValueMessage;
}

interface WatchMessage {
  readonly result?: {
    readonly watch_id?: string;
    readonly header?: Header['header'];
    readonly created?: boolean;
    readonly canceled?: boolean;
    readonly cancel_reason?: string;
    readonly compact_revision?: string;
    readonly events?: readonly EventMessage[];
  };
  readonly error?: { readonly message?: string };
}

const NO_WATCH = '-1';
const PROGRESS_PAUSE_MS = 50;
const POLL_PAUSE_MS = 1000;
const CONNECT_TIMEOUT_MS = 10_000;

/** Gives back what ends it. */
export function watch(gateway: Gateway, options: WatchOptions, events: WatchEvents): () => void {
  const ended = new AbortController();
  const { signal } = ended;
  const take = ({ result, error }: WatchMessage): void => {
    if (signal.aborted) return;
    if (result === undefined || result.canceled === true) {
      ended.abort();
      const compacted = Number(result?.compact_revision ?? 0);
      if (compacted > 0) events.onCompacted(compacted);
      else
        events.onFailure(new Error(result?.cancel_reason ?? error?.message ?? 'the watch ended'));
    } else if (result.events !== undefined) events.onChanges(result.events.map(parseChange));
    else if (result.created) events.onOpen?.();
    else if (result.watch_id === NO_WATCH) events.onLevel?.();
  };
  const run = { gateway, options, signal, take };
  const start = async (): Promise<void> => {
    if (gateway.hasSockets) await overSocket(run, events.onLevel !== undefined);
    await byPolling(run);
  };
  start().catch((error) => {
    // The member may have been down, so the next watch tries a WebSocket again.
    if (!signal.aborted) gateway.hasSockets = true;
    take({ error: { message: explain(error) } });
  });
  return () => ended.abort();
}

interface Run {
  readonly gateway: Gateway;
  readonly options: WatchOptions;
  readonly signal: AbortSignal;
  readonly take: (message: WatchMessage) => void;
}

/** Resolves if the socket does not open, and rejects if it closes later. */
function overSocket(
  { gateway, options, signal, take }: Run,
  wantsProgress: boolean,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = gateway.openSocket('watch');
    let timer = setTimeout(() => socket.close(), CONNECT_TIMEOUT_MS);
    const askProgress = (): void => {
      if (socket.readyState !== WebSocket.OPEN) return;
      socket.send('{"progress_request":{}}');
      timer = setTimeout(askProgress, PROGRESS_PAUSE_MS);
    };
    socket.onclose = () => resolve();
    socket.onmessage = ({ data }) => take(JSON.parse(String(data)) as WatchMessage);
    // Browsers complain of one that is closed before it is open.
    socket.onopen = () => {
      clearTimeout(timer);
      socket.onclose = () => reject(new Error('The connection to the server was lost.'));
      signal.addEventListener('abort', () => socket.close());
      if (signal.aborted) socket.close();
      else
        socket.send(
          JSON.stringify({ create_request: { ...createRequest(options), fragment: true } }),
        );
      if (wantsProgress) askProgress();
    };
  });
}

async function byPolling({ gateway, options, signal, take }: Run): Promise<void> {
  const probe = { key: btoa(options.from), count_only: true, serializable: true };
  let { startRevision } = options;
  for (;;) {
    const { header } = await gateway.call<Header>('kv/range', probe, signal);
    gateway.hasSockets = false;
    if (Number(header.revision) < startRevision) take({ result: { created: true } });
    else {
      const request = { create_request: createRequest({ ...options, startRevision }) };
      const results = gateway.client.stream<WatchMessage['result']>('watch/catchup', request, {
        signal,
      });
      for await (const result of results) {
        const reached =
          result?.watch_id === NO_WATCH
            ? result.header?.revision
            : result?.events?.at(-1)?.kv.mod_revision;
        if (reached !== undefined) startRevision = Number(reached) + 1;
        take({ result });
      }
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_PAUSE_MS));
  }
}

function createRequest({ from, end, startRevision }: WatchOptions): object {
  return {
    key: btoa(from),
    range_end: btoa(end ?? ''),
    start_revision: startRevision,
    prev_kv: true,
  };
}

function parseChange({ type, kv, prev_kv: before }: EventMessage): Change {
  const keyValue = parseKeyValue(kv);
  const isDeletion = type === 'DELETE';
  const isCreation = keyValue.createRevision === keyValue.modRevision;
  return {
    kind: isDeletion ? 'deleted' : isCreation ? 'created' : 'changed',
    key: keyValue.key,
    revision: keyValue.modRevision,
    current: isDeletion ? undefined : keyValue,
    previous: before === undefined ? undefined : parseKeyValue(before),
  };
}
