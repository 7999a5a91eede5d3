// What the leader's lessor says about a lease, for a member that does not lead: the question and
// the answer as etcd's members exchange them (POST /leases, POST /leases/internal).
// Source: etcd server/lease/leasehttp/http.go.

import type { LeaseId } from '../../base/units.js';
import type { PeerAnswer } from '../../peer/ports.js';
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseKeepAliveRequest,
  newLeaseTimeToLiveRequest,
} from '../../wire/gen/etcdserverpb.js';
import {
  decodeLeaseInternalResponse,
  encodeLeaseInternalRequest,
  newLeaseInternalRequest,
} from '../../wire/gen/leasepb.js';
import { ProtobufError } from '../../wire/protobuf.js';

/** A lease as whoever asked about it sees it: the lessor's own, or what the leader has told. */
export interface LeaseView {
  readonly ttlSeconds: number;
  readonly keysCount: number;
  keys(): string[];
  /** Cut to whole seconds; negative while its revocation is on its way. */
  secondsLeft(nowUs: number): number;
}

interface Asked {
  readonly id: LeaseId;
  readonly isRenewal: boolean;
  readonly wantsKeys: boolean;
}

export function questionFor({ id, isRenewal, wantsKeys }: Asked): {
  readonly path: string;
  readonly body: Uint8Array;
} {
  if (isRenewal) return { path: '/leases', body: encodeLeaseKeepAliveRequest({ id }) };
  const leaseTimeToLiveRequest = newLeaseTimeToLiveRequest({ id, keys: wantsKeys });
  const body = encodeLeaseInternalRequest(newLeaseInternalRequest({ leaseTimeToLiveRequest }));
  return { path: '/leases/internal', body };
}

/** 'unknown': there is no such lease. undefined: no answer that ends the question. */
export function leaseIn(
  { status, body }: PeerAnswer,
  isRenewal: boolean,
): LeaseView | 'unknown' | undefined {
  if (status === 404) return 'unknown';
  if (status !== 200) return undefined;
  try {
    if (isRenewal) {
      const { ttl } = decodeLeaseKeepAliveResponse(body);
      return viewOf({ ttlSeconds: ttl, left: ttl, keys: [] });
    }
    const told = decodeLeaseInternalResponse(body).leaseTimeToLiveResponse;
    if (told === undefined) return undefined;
    return viewOf({ ttlSeconds: told.grantedTtl, left: told.ttl, keys: told.keys });
  } catch (error) {
    if (error instanceof ProtobufError) return undefined;
    throw error;
  }
}

function viewOf(told: {
  readonly ttlSeconds: number;
  readonly left: number;
  readonly keys: string[];
}): LeaseView {
  const { ttlSeconds, left, keys } = told;
  return { ttlSeconds, keysCount: keys.length, keys: () => keys, secondsLeft: () => left };
}
