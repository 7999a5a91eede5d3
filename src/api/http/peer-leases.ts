// What members that do not lead ask the leader about leases, on the peer port: POST /leases renews,
// POST /leases/internal tells how long a lease lives. Bodies are protobuf, errors plain text, which
// the asking member (ours or Go's) tells apart by status. Source: etcd server/lease/leasehttp.

import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { PEER_QUESTION_BYTES_MAX } from '../../base/limits.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { LeaseView } from '../../server/leases/lease-of-leader.js';
import {
  decodeLeaseKeepAliveRequest,
  encodeLeaseKeepAliveResponse,
  newLeaseKeepAliveResponse,
  newResponseHeader,
} from '../../wire/gen/etcdserverpb.js';
import {
  decodeLeaseInternalRequest,
  encodeLeaseInternalResponse,
  newLeaseInternalResponse,
} from '../../wire/gen/leasepb.js';
import { ProtobufError } from '../../wire/protobuf.js';
import { timeToLiveOf } from '../grpc/lease.js';
import { plainError } from '../../rpc/http/plain-error.js';
import type { LeaseServer } from '../server-views.js';

const LATE = 'waiting for node to catch up its applied index has timed out\n';

export function answerLeaseQuestion(server: LeaseServer, exchange: HttpExchange): void {
  if (exchange.method !== 'POST') {
    plainError(exchange, 405, 'Method Not Allowed\n');
    return;
  }
  exchange.readBody(PEER_QUESTION_BYTES_MAX, (body) => {
    if (body === 'aborted') return;
    if (body === 'too-large') plainError(exchange, 413, 'request body too large\n');
    else decodeAndAsk(server, exchange, body);
  });
}

function decodeAndAsk(server: LeaseServer, exchange: HttpExchange, body: Uint8Array): void {
  try {
    if (exchange.path === '/leases') renew(server, exchange, body);
    else timeToLive(server, exchange, body);
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    plainError(exchange, 400, 'error unmarshalling request\n');
  }
}

function renew(server: LeaseServer, exchange: HttpExchange, body: Uint8Array): void {
  const { id } = decodeLeaseKeepAliveRequest(body);
  ask(server, exchange, { id, isRenewal: true }, (lease) =>
    encodeLeaseKeepAliveResponse(newLeaseKeepAliveResponse({ id, ttl: lease.ttlSeconds })),
  );
}

function timeToLive(server: LeaseServer, exchange: HttpExchange, body: Uint8Array): void {
  const asked = decodeLeaseInternalRequest(body).leaseTimeToLiveRequest;
  const id = asked?.id ?? 0n;
  ask(server, exchange, { id, isRenewal: false }, (lease) => {
    const response = timeToLiveOf(server, id, lease);
    // The member that asked fills in its own.
    response.header = newResponseHeader();
    if (asked?.keys === true) response.keys = lease.keys();
    return encodeLeaseInternalResponse(
      newLeaseInternalResponse({ leaseTimeToLiveResponse: response }),
    );
  });
}

function ask(
  server: LeaseServer,
  exchange: HttpExchange,
  asked: { readonly id: bigint; readonly isRenewal: boolean },
  encode: (lease: LeaseView) => Uint8Array,
): void {
  const question = server.leases.ask({ ...asked, isFromPeer: true }, (lease) => {
    if (isEtcdError(lease)) refuse(exchange, lease, asked.isRenewal);
    else if (lease === undefined) plainError(exchange, 404, 'lease not found\n');
    else exchange.respond(200, [['Content-Type', 'application/protobuf']], encode(lease));
  });
  exchange.onClose(() => question.cancel());
}

/** What is no longer the primary's is an error of the request for one, of the server for the other. */
function refuse(exchange: HttpExchange, error: EtcdError, isRenewal: boolean): void {
  if (error === Errors.timeoutWaitAppliedIndex) plainError(exchange, 408, LATE);
  else plainError(exchange, isRenewal ? 400 : 500, `${error.message}\n`);
}
