// The Range call of watches, locks and elections, which outlives the failure of a member.

import type { CallOptions, ClientCall, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  decodeRangeResponse,
  encodeRangeRequest,
  newRangeRequest,
  type RangeRequest,
  type RangeResponse,
} from '../../wire/gen/etcdserverpb.js';
import { type CallPort, callWith, type Target } from '../calls/call-port.js';
import { persist } from '../calls/transient.js';

const RANGE: Target = { path: '/etcdserverpb.KV/Range', isRepeatable: true };

/** `done` is not called after `cancel`. */
export function readRange(
  port: CallPort,
  request: Partial<RangeRequest>,
  options: CallOptions,
  done: (status: GrpcStatus, response: RangeResponse | undefined) => void,
): ClientCall {
  const bytes = encodeRangeRequest(newRangeRequest(request));
  return persist(
    port,
    (end) => callWith(port, RANGE, bytes, options, decodeRangeResponse, end),
    done,
    options,
  );
}
