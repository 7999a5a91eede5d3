// Waits for the next change in a range, for callers that then read the range again.

import type { CallOptions, ClientCall } from '../../rpc/grpc/grpc-channel.js';
import { decodeWatchResponse, type WatchCreateRequest } from '../../wire/gen/etcdserverpb.js';
import type { CallPort } from '../calls/call-port.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { type ClientStatus, rejection } from '../calls/etcd-error.js';
import { boundedInBackground } from '../calls/waits.js';
import { Watcher } from './watcher.js';

/** `done` receives no failure after an event, and is not called after `cancel`. */
export function watchOnce(
  port: CallPort,
  request: Partial<WatchCreateRequest>,
  options: CallOptions,
  done: (failure: ClientStatus | undefined) => void,
): ClientCall {
  const watcher = new Watcher(port, request, options, {
    decode: decodeWatchResponse,
    knownChange: { modRevision: (request.startRevision ?? 1) - 1 },
    onResponse: ({ events }) => {
      if (events.length === 0) return;
      watcher.cancel();
      done(undefined);
    },
    onEnd: done,
  });
  return watcher;
}

/** Resolves after an event, or with the compact revision if events were compacted away. */
export function nextEvent(
  caller: Caller,
  request: Partial<WatchCreateRequest>,
  options: RequestOptions,
): Promise<number | undefined> {
  const call = caller.optionsOf({ requireLeader: options.requireLeader }, false);
  let watch: ClientCall;
  const event = new Promise<number | undefined>((resolve) => {
    watch = watchOnce(caller.connection, request, call, (failure) => {
      if (failure === undefined || failure.compactRevision !== undefined)
        resolve(failure?.compactRevision);
      else resolve(rejection(caller.connection.errorOf(failure)));
    });
  });
  return boundedInBackground(caller, event, options).finally(() => watch.cancel());
}
