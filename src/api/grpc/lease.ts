// etcdserverpb.Lease: LeaseGrant, LeaseRevoke, LeaseKeepAlive, LeaseTimeToLive, LeaseLeases.
//
// Grants and revocations go through raft like any write. Renewals do not: they are answered by the
// primary lessor; see keep-alive.ts.
// Source: etcd server/etcdserver/api/v3rpc/lease.go.

import { fail } from '../../base/assert.js';
import { type Identity, NOBODY } from '../../auth/identity.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import type { LeaseId } from '../../base/units.js';
import { SlicedSort } from '../../mvcc/sliced-sort.js';
import type { Tail } from '../../mvcc/tail.js';
import type { Pending } from '../../mvcc/work.js';
import type { ServerCall } from '../../rpc/server-call.js';
import { keysRefusal, leaseRefusal } from '../../server/state/access.js';
import { LEASE_COST_BYTES } from '../../server/state/quota.js';
import type { LeaseView } from '../../server/leases/lease-of-leader.js';
import type { LeaseAnswer } from '../../server/leases/lease-requests.js';
import {
  encodeLeaseGrantRequest,
  encodeLeaseGrantResponse,
  encodeLeaseLeasesResponse,
  encodeLeaseTimeToLiveResponse,
  type LeaseGrantRequest,
  type LeaseRevokeRequest,
  type LeaseTimeToLiveRequest,
  type LeaseTimeToLiveResponse,
  newLeaseGrantResponse,
  newLeaseLeasesResponse,
  newLeaseStatus,
  newLeaseTimeToLiveResponse,
} from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { answer, guardStream } from './answers.js';
import { callerRefusal, identityOf, userRefusal, writeFor } from './callers.js';
import type { Handlers } from './handlers.js';
import { headerOnly, withHeader } from './headers.js';
import { tailOptions } from './large-responses.js';
import { LongList, LongLists, PART_ITEMS } from './long-list.js';
import { writeTraced } from './traced-work.js';
import { KeepAliveStreams } from './keep-alive.js';
import type { LeaseServer } from '../server-views.js';
import { encodeLeaseKeys } from '../lease-keys.js';
import { runningClock } from '../../host/running-clock.js';

/** An answer without a list is shorter; an item of the list of leases takes so much at most. */
const SHORT_BYTES = 100;
const STATUS_BYTES_MAX = 13;
/** A follower lists this many keys from its own state, because it would hold the leader's list whole. */
const OWN_KEYS_MIN = 128;

export function leaseHandlers(server: LeaseServer): Handlers<'Lease'> {
  const keepAlives = new KeepAliveStreams(server);
  const lists = new LongLists(server.host);
  return {
    'Lease.LeaseGrant': (call, request, bytes) => grant(server, call, request, bytes),
    'Lease.LeaseRevoke': (call, request, bytes) => revoke(server, call, request, bytes),
    'Lease.LeaseTimeToLive': (call, request) => timeToLive(server, call, request),
    'Lease.LeaseLeases': (call) => leases(server, call, lists),
    'Lease.LeaseKeepAlive': (call) => {
      const { streamFailures } = server.metrics.server;
      const broken = (): void => {
        streamFailures.of('lease-keepalive', 'receive').value += 1;
      };
      const stream = keepAlives.open(call, (id) => {
        const holder = holderOf(server, call, id);
        return isEtcdError(holder) ? holder : undefined;
      });
      call.receive(guardStream(call, stream, broken));
    },
  };
}

function currentHeader(server: LeaseServer): Uint8Array {
  return server.header(server.state.store.currentRevision);
}

/** A lease without an id gets one here: all members must grant the same. */
function grant(
  server: LeaseServer,
  call: ServerCall,
  request: LeaseGrantRequest,
  bytes: Uint8Array,
): void {
  const refusal = callerRefusal(server, call);
  if (refusal !== undefined) {
    call.fail(refusal);
    return;
  }
  if (!server.hasRoomFor(LEASE_COST_BYTES)) {
    server.raiseNoSpace(() => call.fail(Errors.noSpace));
    return;
  }
  const { ttl } = request;
  const id = request.id === 0n ? server.newLeaseId() : request.id;
  const whole = request.id === 0n ? encodeLeaseGrantRequest({ ttl, id }) : bytes;
  call.trace?.begin('lease_grant', { id, ttl });
  const proposal = { kind: RequestKind.leaseGrant, bytes: whole, deadlineUs: call.deadlineUs };
  writeTraced(server, call, proposal, (outcome) => {
    if (isEtcdError(outcome)) {
      call.fail(outcome);
      return;
    }
    if (outcome.kind !== 'lease') fail('a lease grant must return its lease');
    const response = newLeaseGrantResponse({ id: outcome.id, ttl: outcome.ttlSeconds });
    answer(call, withHeader(currentHeader(server), encodeLeaseGrantResponse(response)));
  });
}

function revoke(
  server: LeaseServer,
  call: ServerCall,
  { id }: LeaseRevokeRequest,
  bytes: Uint8Array,
): void {
  call.trace?.begin('lease_revoke', { id });
  writeFor(server, call, { kind: RequestKind.leaseRevoke, bytes }, (outcome) => {
    answer(call, isEtcdError(outcome) ? outcome : headerOnly(currentHeader(server)));
  });
}

/** An unknown lease is no error: its time is -1. */
function timeToLive(
  server: LeaseServer,
  call: ServerCall,
  { id, keys }: LeaseTimeToLiveRequest,
): void {
  const begin = (): void => {
    const { lessor } = server.state;
    if (!keys || lessor.isPrimary || (lessor.find(id)?.keysCount ?? 0) < OWN_KEYS_MIN) ask(false);
    else server.read((error) => (error === undefined ? ask(true) : call.fail(error)));
  };
  const ask = (listsOwnKeys: boolean): void => {
    if (call.isOver()) return;
    const who = keys ? identityOf(server, call) : NOBODY;
    const { revision } = server.state.auth;
    if (isEtcdError(who)) {
      call.fail(who);
      return;
    }
    const asked = { id, isRenewal: false, isFromPeer: false, wantsKeys: keys && !listsOwnKeys };
    let listing: Pending | undefined;
    const onLease: LeaseAnswer = (lease) => {
      if (isEtcdError(lease)) {
        call.fail(lease);
        return;
      }
      const listed = lease && listsOwnKeys ? server.state.lessor.find(id) : lease;
      const response = timeToLiveOf(server, call.space?.lease(id) ?? id, listed && lease);
      const head = withHeader(currentHeader(server), encodeLeaseTimeToLiveResponse(response));
      let refusal: EtcdError | undefined;
      // The leader may know more keys than this member, so the listed ones are authorized.
      const inspect = (part: string[]): void => {
        refusal ??= keysRefusal(server.state, who, part, 'read');
      };
      const respond = (chunks: readonly Uint8Array[], tail?: Tail): void => {
        const { auth } = server.state;
        if (keys && auth.isEnabled && auth.revision !== revision)
          refusal ??= Errors.authOldRevision;
        if (refusal === undefined) return call.respondChunks([...head, ...chunks], tail);
        tail?.cancel();
        call.fail(refusal);
      };
      const tail = call.sendsTail ? tailOptions(call) : undefined;
      const options = { prefix: call.space?.prefix, inspect, tail };
      if (!keys || listed === undefined) respond([]);
      else if (listed.keysCount <= PART_ITEMS || call.reserve('read'))
        listing = encodeLeaseKeys(server, listed, options, respond);
      // A response of the leader is kept during the wait only if it has no keys.
      else call.whenRoom(listsOwnKeys ? () => onLease(lease) : begin);
    };
    const question = server.leases.ask(asked, onLease);
    call.onCancel(() => {
      question.cancel();
      listing?.cancel();
    });
  };
  const { lessor } = server.state;
  const isShort = !keys || (lessor.find(id)?.keysCount ?? 0) === 0;
  whenRead(call, isShort ? SHORT_BYTES : undefined, begin);
}

/** Without keys and header. What has expired and is not revoked yet has a negative time. */
export function timeToLiveOf(
  server: LeaseServer,
  id: LeaseId,
  lease: LeaseView | undefined,
): LeaseTimeToLiveResponse {
  if (lease === undefined) return newLeaseTimeToLiveResponse({ id, ttl: -1 });
  const ttl = lease.secondsLeft(runningClock(server.host).monotonicUs());
  return newLeaseTimeToLiveResponse({ id, ttl, grantedTtl: lease.ttlSeconds });
}

/** What this member knows; on the leader those that end first come first. */
function leases(server: LeaseServer, call: ServerCall, lists: LongLists): void {
  const { lessor } = server.state;
  const make = (): LongList<LeaseId> => {
    const { ids: all, expiriesUs: endsUs } = server.state.lessor.all();
    // Without a primary none has an end: they stay as they are.
    const sort = server.state.lessor.isPrimary
      ? new SlicedSort(all.length, (a, b) => endsUs[a] - endsUs[b])
      : undefined;
    return new LongList(all, encodeIds, sort);
  };
  const tell = (): void => {
    const refusal = listRefusal(server, call);
    if (refusal !== undefined) {
      call.fail(refusal);
      return;
    }
    const head = headerOnly(currentHeader(server));
    lists.answer(call, { head, itemsCount: lessor.size, make }, tell);
  };
  whenRead(call, SHORT_BYTES + lessor.size * STATUS_BYTES_MAX, tell);
}

/** Everything or nothing: a right to read every key that hangs on any lease. */
function listRefusal(server: LeaseServer, call: ServerCall): EtcdError | undefined {
  const { auth, store } = server.state;
  if (!auth.isEnabled) return undefined;
  const who = identityOf(server, call);
  if (isEtcdError(who)) return who;
  if (who === NOBODY) return Errors.userEmpty;
  if (auth.rootRefusal(who) === undefined) return undefined;
  for (const id of store.leased.leaseIds()) {
    const refusal = leaseRefusal(server.state, who, id, 'read');
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/** The caller, if he may write all keys of the lease. */
function holderOf(server: LeaseServer, call: ServerCall, id: LeaseId): Identity | EtcdError {
  if (!server.state.auth.isEnabled) return NOBODY;
  const who = identityOf(server, call);
  if (isEtcdError(who)) return who;
  if (who === NOBODY) return Errors.userEmpty;
  return leaseRefusal(server.state, who, id, 'write') ?? userRefusal(server, who) ?? who;
}

function encodeIds(part: LeaseId[]): Uint8Array {
  const listed = part.map((id) => newLeaseStatus({ id }));
  return encodeLeaseLeasesResponse(newLeaseLeasesResponse({ leases: listed }));
}

/** A client that reads nothing is made no more long answers. */
function whenRead(call: ServerCall, answerBytes: number | undefined, run: () => void): void {
  if (call.hasRoom(answerBytes)) run();
  else call.whenRoom(() => whenRead(call, answerBytes, run));
}
