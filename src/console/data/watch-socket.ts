// One watch over a WebSocket: changes from a revision on, and word when all of them are there.
//
// etcd does not say when a watch has come to the present. It answers a request for progress only
// then, so that is asked again and again until it is answered.

import type { Gateway } from './gateway.js';
import { type KeyValue, type KeyValueMessage, parseKeyValue } from './store.js';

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
  onLevel(): void;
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
    readonly canceled?: boolean;
    readonly cancel_reason?: string;
    readonly compact_revision?: string;
    readonly events?: readonly EventMessage[];
  };
  readonly error?: { readonly message?: string };
}

const NO_WATCH = '-1';
const PROGRESS_PAUSE_MS = 50;

/** Gives back what ends it. */
export function watch(gateway: Gateway, options: WatchOptions, events: WatchEvents): () => void {
  const socket = gateway.openSocket('watch');
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isLevel = false;
  const end = (): void => {
    clearTimeout(timer);
    socket.onmessage = socket.onclose = null;
    // Browsers complain of one that is closed before it is open.
    if (socket.readyState === WebSocket.CONNECTING) socket.onopen = () => socket.close();
    else socket.close();
  };
  const askProgress = (): void => {
    if (isLevel) return;
    socket.send('{"progress_request":{}}');
    timer = setTimeout(askProgress, PROGRESS_PAUSE_MS);
  };
  const take = ({ result, error }: WatchMessage): void => {
    if (result === undefined || result.canceled === true) {
      end();
      const compacted = Number(result?.compact_revision ?? 0);
      if (compacted > 0) events.onCompacted(compacted);
      else
        events.onFailure(new Error(result?.cancel_reason ?? error?.message ?? 'the watch ended'));
    } else if (result.events !== undefined) events.onChanges(result.events.map(parseChange));
    else if (result.watch_id === NO_WATCH && !isLevel) {
      isLevel = true;
      events.onLevel();
    }
  };
  socket.onopen = () => {
    socket.send(JSON.stringify({ create_request: createRequest(options) }));
    askProgress();
  };
  socket.onmessage = ({ data }) => take(JSON.parse(String(data)) as WatchMessage);
  socket.onclose = () => {
    end();
    events.onFailure(new Error('The connection to the server was lost.'));
  };
  return end;
}

function createRequest({ from, end, startRevision }: WatchOptions): object {
  return {
    key: btoa(from),
    range_end: btoa(end ?? ''),
    start_revision: startRevision,
    prev_kv: true,
    fragment: true,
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
