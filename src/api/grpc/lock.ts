// v3lockpb.Lock: locks for clients that cannot keep a line themselves (client/streams/line.ts tells how it
// works). Lock answers when the lock is theirs; Unlock removes its key, whoever asks.
// Source: etcd server/etcdserver/api/v3lock.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { callWith } from '../../client/calls/call-port.js';
import type { GrpcMethods, ServerCall } from '../../rpc/server-call.js';
import {
  decodeDeleteRangeResponse,
  encodeDeleteRangeRequest,
  newDeleteRangeRequest,
} from '../../wire/gen/etcdserverpb.js';
import {
  decodeLockRequest,
  decodeUnlockRequest,
  encodeLockResponse,
  encodeUnlockResponse,
} from '../../wire/gen/v3lockpb.js';
import { registerUnary } from './answers.js';
import type { InProcess } from './in-process.js';
import { waitInLine } from './waiting-line.js';

const DELETE = { path: '/etcdserverpb.KV/DeleteRange', isRepeatable: false };

export function registerLock(methods: GrpcMethods, inProcess: InProcess): void {
  registerUnary(methods, '/v3lockpb.Lock/Lock', (call, request) => lock(inProcess, call, request));
  registerUnary(methods, '/v3lockpb.Lock/Unlock', (call, request) =>
    unlock(inProcess, call, request),
  );
}

function lock(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { name, lease } = decodeLockRequest(bytes);
  const request = { name, lease, value: EMPTY_BYTES, replacesValue: false };
  waitInLine(inProcess, call, request, ({ key, won: header }) =>
    encodeLockResponse({ header, key }),
  );
}

function unlock(inProcess: InProcess, call: ServerCall, bytes: Uint8Array): void {
  const { key } = decodeUnlockRequest(bytes);
  const request = encodeDeleteRangeRequest(newDeleteRangeRequest({ key }));
  const port = inProcess.portOf(call);
  callWith(port, DELETE, request, {}, decodeDeleteRangeResponse, (status, answer) => {
    const response = answer && encodeUnlockResponse({ header: answer.header });
    inProcess.end(call, response ?? status);
  });
}
