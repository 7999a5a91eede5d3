// What the leader's lessor says about a lease, for a member that does not lead: the question and
// the answer as etcd's members exchange them (POST /leases, POST /leases/internal).
// Source: etcd server/lease/leasehttp/http.go.

import { concatBytes } from '../../base/bytes.js';
import type { LeaseId } from '../../base/units.js';
import type { PeerAnswer, PeerQuestion } from '../../peer/ports.js';
import {
  decodeLeaseKeepAliveResponse,
  decodeLeaseTimeToLiveResponse,
  encodeLeaseKeepAliveRequest,
  newLeaseTimeToLiveRequest,
} from '../../wire/gen/etcdserverpb.js';
import { encodeLeaseInternalRequest, newLeaseInternalRequest } from '../../wire/gen/leasepb.js';
import { ProtobufError, Reader } from '../../wire/protobuf.js';
import { BATCH_IDS_HEADER, BATCH_TTLS_HEADER, encodeIds, parseResults } from './renewal-batch.js';

/** A lease as whoever asked about it sees it: the lessor's own, or what the leader has told. */
export interface LeaseView {
  readonly ttlSeconds: number;
  readonly keysCount: number;
  /** Decoded one at a time. To iterate across writes, pin the current revision. */
  keys(): Iterable<string>;
  /** Cut to whole seconds; negative while its revocation is on its way. */
  secondsLeft(nowUs: number): number;
}

export type ForwardedKind = 'renewal' | 'ttl' | 'keys';

/** 'unknown': there is no such lease. Undefined: the leader has not decided. */
type Result = LeaseView | 'unknown' | undefined;

/** The only field of LeaseInternalResponse. */
export const TAG_TIME_TO_LIVE = 0x0a;
/** LeaseTimeToLiveResponse.keys. */
const TAG_KEYS = 0x2a;
const CONTENT_TYPE = ['Content-Type', 'application/protobuf'] as const;
/** After this time without a response, a reused connection counts as dead. */
const STALE_CONNECTION_MS = 2000;

/** Only a renewal may have several IDs. */
export function questionFor(
  kind: ForwardedKind,
  ids: readonly LeaseId[],
): Omit<PeerQuestion, 'url' | 'timeoutMs'> {
  const [id] = ids;
  const common = { method: 'POST', staleAfterMs: STALE_CONNECTION_MS } as const;
  if (kind === 'renewal') {
    const headers = [CONTENT_TYPE, [BATCH_IDS_HEADER, encodeIds(ids)]] as const;
    return { ...common, path: '/leases', headers, body: encodeLeaseKeepAliveRequest({ id }) };
  }
  const leaseTimeToLiveRequest = newLeaseTimeToLiveRequest({ id, keys: kind !== 'ttl' });
  const body = encodeLeaseInternalRequest(newLeaseInternalRequest({ leaseTimeToLiveRequest }));
  return { ...common, path: '/leases/internal', headers: [CONTENT_TYPE], body };
}

/** The results in the order of the IDs, or undefined if the request has failed. */
export function leasesIn(response: PeerAnswer, kind: ForwardedKind): Result[] | undefined {
  const { status, body } = response;
  if (status === 404) return ['unknown'];
  if (status !== 200) return undefined;
  const batch = response.header(BATCH_TTLS_HEADER);
  if (batch !== undefined) return parseResults(batch).map(renewedFor);
  try {
    return [
      kind === 'renewal'
        ? renewedFor(decodeLeaseKeepAliveResponse(body).ttl)
        : parseTimeToLive(body),
    ];
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
}

function renewedFor(ttlSeconds: number | undefined): Result {
  if (ttlSeconds === undefined) return undefined;
  if (ttlSeconds === 0) return 'unknown';
  return { ttlSeconds, keysCount: 0, keys: () => [], secondsLeft: () => ttlSeconds };
}

/** Only validates and counts the keys: decoding a million would block the event loop. */
function parseTimeToLive(body: Uint8Array): LeaseView | undefined {
  const reader = new Reader(body);
  if (reader.tag() !== TAG_TIME_TO_LIVE) return undefined;
  reader.open();
  const fields = body.subarray(reader.at, reader.end);
  const others: Uint8Array[] = [];
  let keysCount = 0;
  while (reader.at < reader.end) {
    const start = reader.at;
    const tag = reader.tag();
    reader.skip(tag);
    if (tag === TAG_KEYS) keysCount++;
    else others.push(body.subarray(start, reader.at));
  }
  const { grantedTtl, ttl } = decodeLeaseTimeToLiveResponse(concatBytes(others));
  const keys = { [Symbol.iterator]: () => keysIn(fields) };
  return { ttlSeconds: grantedTtl, keysCount, keys: () => keys, secondsLeft: () => ttl };
}

function keysIn(fields: Uint8Array): Iterator<string> {
  const reader = new Reader(fields);
  const next = (): IteratorResult<string> => {
    while (reader.at < reader.end) {
      const tag = reader.tag();
      if (tag === TAG_KEYS) return { done: false, value: reader.key() };
      reader.skip(tag);
    }
    return { done: true, value: undefined };
  };
  return { next };
}
