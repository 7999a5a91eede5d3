// Waits until one incarnation of a key is deleted, across reconnects and compactions.

import { Code } from '../../base/errors.js';
import type { CallOptions, ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import { decodeWatchResponse, FilterType } from '../../wire/gen/etcdserverpb.js';
import type { CallPort } from '../calls/call-port.js';
import { readRange } from './read-range.js';
import { Watcher } from './watcher.js';

export interface WatchedKey {
  readonly key: string;
  readonly createRevision: number;
  /** A store revision at which the key existed. */
  readonly seenAt: number;
  /** Called when the watch continues after a gap, in which the cluster may have been restored. */
  readonly onResumed?: () => void;
}

/** `done` receives no failure if the key was deleted, and is not called after `cancel`. */
export function watchDeletion(
  port: CallPort,
  { key, createRevision, seenAt, onResumed }: WatchedKey,
  options: CallOptions,
  done: (failure: GrpcStatus | undefined) => void,
): ClientCall {
  let pending: ClientCall;
  const watchAfter = (revision: number): void => {
    const request = { key, startRevision: revision + 1, filters: [FilterType.noput] };
    pending = new Watcher(port, request, options, {
      decode: decodeWatchResponse,
      knownChange: { key, modRevision: createRevision },
      onBegin: revision === seenAt ? undefined : onResumed,
      onAgain: onResumed,
      onResponse: ({ events }) => {
        if (events.length === 0) return;
        pending.cancel();
        done(undefined);
      },
      onEnd: (status) => (status.code === Code.outOfRange ? readAgain() : done(status)),
    });
  };
  const readAgain = (): void => {
    pending = readRange(port, { key, keysOnly: true }, options, (status, response) => {
      if (response === undefined) done(status);
      else if (response.kvs[0]?.createRevision !== createRevision) done(undefined);
      else watchAfter(response.header?.revision ?? 0);
    });
  };
  watchAfter(seenAt);
  return { cancel: () => pending.cancel() };
}
