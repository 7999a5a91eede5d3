// v3lockpb.Lock: locks for clients that cannot keep a line themselves (client/streams/line.ts tells how it
// works). Lock answers when the lock is theirs; Unlock removes its key, whoever asks.
// Source: etcd server/etcdserver/api/v3lock.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { callWith } from '../../client/calls/call-port.js';
import type { ServerCall } from '../../rpc/server-call.js';
import {
  decodeDeleteRangeResponse,
  encodeDeleteRangeRequest,
  newDeleteRangeRequest,
} from '../../wire/gen/etcdserverpb.js';
import { kvMethods } from '../../wire/gen/methods.js';
import {
  encodeLockResponse,
  encodeUnlockResponse,
  type LockRequest,
  type UnlockRequest,
} from '../../wire/gen/v3lockpb.js';
import type { Handlers } from './handlers.js';
import type { InProcess } from './in-process.js';
import { waitInLine } from './waiting-line.js';

export function lockHandlers(inProcess: InProcess): Handlers<'Lock'> {
  return {
    'Lock.Lock': (call, request) => lock(inProcess, call, request),
    'Lock.Unlock': (call, request) => unlock(inProcess, call, request),
  };
}

function lock(inProcess: InProcess, call: ServerCall, { name, lease }: LockRequest): void {
  const request = { name, lease, value: EMPTY_BYTES, replacesValue: false };
  waitInLine(inProcess, call, request, ({ key, won: header }) =>
    encodeLockResponse({ header, key }),
  );
}

function unlock(inProcess: InProcess, call: ServerCall, { key }: UnlockRequest): void {
  const request = encodeDeleteRangeRequest(newDeleteRangeRequest({ key }));
  const port = inProcess.portOf(call);
  callWith(
    port,
    kvMethods.deleteRange,
    request,
    {},
    decodeDeleteRangeResponse,
    (status, answer) => {
      const response = answer && encodeUnlockResponse({ header: answer.header });
      inProcess.end(call, response ?? status);
    },
  );
}
