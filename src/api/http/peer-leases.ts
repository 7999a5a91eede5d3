// What members that do not lead ask the leader about leases, on the peer port: POST /leases renews,
// POST /leases/internal tells how long a lease lives. Bodies are protobuf, errors plain text, which
// the asking member (ours or Go's) tells apart by status. Source: etcd server/lease/leasehttp.

import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { PEER_QUESTION_BYTES_MAX } from '../../base/limits.js';
import type { LeaseId } from '../../base/units.js';
import { concatBytes, EMPTY_BYTES, sizeOf } from '../../base/bytes.js';
import type { Tail } from '../../mvcc/tail.js';
import type { Pending } from '../../mvcc/work.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import { type LeaseView, TAG_TIME_TO_LIVE } from '../../server/leases/lease-of-leader.js';
import { EXPIRING } from '../../server/leases/lease-requests.js';
import {
  BATCH_IDS_HEADER,
  BATCH_TTLS_HEADER,
  encodeResults,
  parseIds,
  type RenewalResult,
} from '../../server/leases/renewal-batch.js';
import {
  decodeLeaseKeepAliveRequest,
  encodeLeaseKeepAliveResponse,
  encodeLeaseTimeToLiveResponse,
  newLeaseKeepAliveResponse,
  newResponseHeader,
} from '../../wire/gen/etcdserverpb.js';
import { decodeLeaseInternalRequest } from '../../wire/gen/leasepb.js';
import { ProtobufError, sizeVarint, writeVarint } from '../../wire/protobuf.js';
import { timeToLiveOf } from '../grpc/lease.js';
import { plainError } from '../../rpc/http/plain-error.js';
import type { LeaseServer } from '../server-views.js';
import { encodeLeaseKeys } from '../lease-keys.js';

const CONTENT_TYPE = ['Content-Type', 'application/protobuf'] as const;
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
  const batch = parseIds(exchange.header(BATCH_IDS_HEADER) ?? '');
  if (batch !== undefined) {
    renewBatch(server, exchange, batch);
    return;
  }
  ask(server, exchange, { id, isRenewal: true }, ({ ttlSeconds: ttl }) => {
    const response = newLeaseKeepAliveResponse({ id, ttl });
    exchange.respond(200, [CONTENT_TYPE], encodeLeaseKeepAliveResponse(response));
    return undefined;
  });
}

function renewBatch(server: LeaseServer, exchange: HttpExchange, ids: readonly LeaseId[]): void {
  const results: RenewalResult[] = ids.map(() => undefined);
  const errors: EtcdError[] = [];
  let pendingCount = ids.length;
  const questions = ids.map((id, at) =>
    server.leases.ask({ id, isRenewal: true, isFromPeer: true, isBatched: true }, (lease) => {
      if (!isEtcdError(lease)) results[at] = lease?.ttlSeconds ?? 0;
      else if (lease !== EXPIRING) errors.push(lease);
      if (--pendingCount > 0) return;
      if (errors.length === ids.length) refuse(exchange, errors[0], true);
      else exchange.respond(200, [[BATCH_TTLS_HEADER, encodeResults(results)]], EMPTY_BYTES);
    }),
  );
  exchange.onClose(() => {
    for (const question of questions) question.cancel();
  });
}

function timeToLive(server: LeaseServer, exchange: HttpExchange, body: Uint8Array): void {
  const asked = decodeLeaseInternalRequest(body).leaseTimeToLiveRequest;
  const id = asked?.id ?? 0n;
  ask(server, exchange, { id, isRenewal: false }, (lease) => {
    const response = timeToLiveOf(server, id, lease);
    // The member that asked fills in its own.
    response.header = newResponseHeader();
    const head = encodeLeaseTimeToLiveResponse(response);
    let rest: Tail | undefined;
    const respond = (keys: readonly Uint8Array[], tail?: Tail): void => {
      rest = tail;
      sendTimeToLive(exchange, [head, ...keys], tail);
    };
    if (!asked?.keys) {
      respond([]);
      return undefined;
    }
    const listing = encodeLeaseKeys(server, lease, { tail: { mayBuffer: () => false } }, respond);
    return { cancel: () => (rest ?? listing)?.cancel() };
  });
}

/** Wraps the fields in a LeaseInternalResponse. The tail leaves as the peer reads it. */
function sendTimeToLive(exchange: HttpExchange, fields: readonly Uint8Array[], tail?: Tail): void {
  let leftBytes = tail?.sizeBytes ?? 0;
  const sizeBytes = sizeOf(fields) + leftBytes;
  const prefix = new Uint8Array(1 + sizeVarint(sizeBytes));
  prefix[0] = TAG_TIME_TO_LIVE;
  writeVarint(prefix, 1, sizeBytes);
  const head = concatBytes([prefix, ...fields]);
  if (tail === undefined) {
    exchange.respond(200, [CONTENT_TYPE], head);
    return;
  }
  const write = (page: readonly Uint8Array[]): boolean => {
    const hasRoom = exchange.write(concatBytes(page));
    leftBytes -= sizeOf(page);
    if (leftBytes === 0) exchange.end();
    return hasRoom;
  };
  exchange.start(200, [CONTENT_TYPE, ['Content-Length', String(prefix.length + sizeBytes)]]);
  exchange.onDrain(() => tail.resume());
  tail.attach(write, () => exchange.abort());
  if (exchange.write(head)) tail.resume();
}

function ask(
  server: LeaseServer,
  exchange: HttpExchange,
  asked: { readonly id: bigint; readonly isRenewal: boolean },
  respond: (lease: LeaseView) => Pending | undefined,
): void {
  let work: Pending | undefined;
  const question = server.leases.ask({ ...asked, isFromPeer: true }, (lease) => {
    if (isEtcdError(lease)) refuse(exchange, lease, asked.isRenewal);
    else if (lease === undefined) plainError(exchange, 404, 'lease not found\n');
    else work = respond(lease);
  });
  exchange.onClose(() => {
    question.cancel();
    work?.cancel();
  });
}

/** What is no longer the primary's is an error of the request for one, of the server for the other. */
function refuse(exchange: HttpExchange, error: EtcdError, isRenewal: boolean): void {
  if (error === Errors.timeoutWaitAppliedIndex) plainError(exchange, 408, LATE);
  else plainError(exchange, isRenewal ? 400 : 500, `${error.message}\n`);
}
