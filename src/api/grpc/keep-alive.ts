// LeaseKeepAlive streams. Responses keep the order of their requests.
//
// clientv3 renews all its leases on one stream, so a follower forwards several renewals at once. One
// for each round trip to the leader would let the leases of a client with hundreds of them expire.

import { Code, type EtcdError, isEtcdError } from '../../base/errors.js';
import { LEASE_RENEWALS_PER_TURN } from '../../base/limits.js';
import type { LeaseId } from '../../base/units.js';
import type { CallEvents, ServerCall } from '../../rpc/server-call.js';
import {
  decodeLeaseKeepAliveRequest,
  encodeLeaseKeepAliveResponse,
  newLeaseKeepAliveResponse,
} from '../../wire/gen/etcdserverpb.js';
import type { LeaseServer } from '../server-views.js';
import { withHeader } from './headers.js';
import { type SharingStream, TurnShare } from './turn-share.js';

const STREAM_RENEWALS_MAX = 256;
/** Beyond this number, each stream has one renewal at a time. */
const MEMBER_RENEWALS_MAX = 8192;

type Authorize = (id: LeaseId) => EtcdError | undefined;

interface Renewal {
  readonly id: LeaseId;
  /** From before the renewal: a lease that is revoked at revision 3 must not be seen alive at 4. */
  readonly header: Uint8Array;
  /** The TTL in seconds, which is 0 for an unknown lease. Undefined while it is in flight. */
  result: number | EtcdError | undefined;
  resultUs: number;
  request: { cancel(): void } | undefined;
}

/** What the streams of a member share. */
export class KeepAliveStreams {
  readonly server: LeaseServer;
  readonly turns: TurnShare;
  pendingCount = 0;

  constructor(server: LeaseServer) {
    this.server = server;
    this.turns = new TurnShare(server.host.timers, LEASE_RENEWALS_PER_TURN);
  }

  open(call: ServerCall, authorize: Authorize): CallEvents {
    return new KeepAlive(this, call, authorize);
  }
}

class KeepAlive implements CallEvents, SharingStream {
  heardTurn = 0;
  private readonly streams: KeepAliveStreams;
  private readonly call: ServerCall;
  private readonly authorize: Authorize;
  /** The renewals without a response, oldest first. */
  private readonly pending: Renewal[] = [];
  /** The client reads too slowly. */
  private isFull = false;
  /** It has used its share of this event-loop iteration. */
  private isWaiting = false;
  /** The client has closed its side, or one of its requests was denied. */
  private hasInputEnded = false;
  private isPaused = false;

  constructor(streams: KeepAliveStreams, call: ServerCall, authorize: Authorize) {
    this.streams = streams;
    this.call = call;
    this.authorize = authorize;
    call.onCancel(() => this.dropPending());
    call.onDrain(() => {
      this.isFull = false;
      this.controlInput();
    });
  }

  onMessage(message: Uint8Array): void {
    const { server, turns } = this.streams;
    const { id } = decodeLeaseKeepAliveRequest(message);
    const header = server.header(server.state.store.currentRevision);
    const denial = this.authorize(id);
    const renewal: Renewal = { id, header, result: denial, resultUs: 0, request: undefined };
    this.pending.push(renewal);
    this.streams.pendingCount++;
    this.isWaiting = !turns.mayHear(this);
    if (denial === undefined) this.renew(renewal);
    else this.onHalfClose();
    this.controlInput();
  }

  onHalfClose(): void {
    this.hasInputEnded = true;
    this.respond(this.streams.server.host.clock.monotonicUs());
  }

  hearOn(): void {
    this.isWaiting = false;
    this.controlInput();
  }

  private renew(renewal: Renewal): void {
    const { leases, host } = this.streams.server;
    const { id } = renewal;
    const span = this.call.trace?.begin('lease_renew', { id });
    renewal.result = undefined;
    renewal.request = leases.ask({ id, isRenewal: true, isFromPeer: false }, (lease) => {
      span?.end();
      renewal.result = isEtcdError(lease) ? lease : (lease?.ttlSeconds ?? 0);
      renewal.resultUs = host.clock.monotonicUs();
      this.respond(renewal.resultUs);
      this.controlInput();
    });
  }

  /** Sends the results that wait for no earlier renewal. */
  private respond(nowUs: number): void {
    const { pending, call } = this;
    while (pending.length > 0) {
      const { id, header, result, resultUs } = pending[0];
      if (result === undefined) return;
      if (isEtcdError(result)) {
        this.dropPending();
        call.fail(result);
        return;
      }
      // clientv3 counts the TTL from the response, so the wait for earlier renewals is deducted.
      const ttl = Math.max(0, result - Math.round((nowUs - resultUs) / 1e6));
      if (ttl === 0 && result > 0) {
        this.renew(pending[0]);
        return;
      }
      pending.shift();
      this.streams.pendingCount--;
      const body = encodeLeaseKeepAliveResponse(newLeaseKeepAliveResponse({ id, ttl }));
      this.isFull = !call.sendChunks(withHeader(header, body));
    }
    if (this.hasInputEnded) call.finish(Code.ok, '');
  }

  private dropPending(): void {
    this.streams.pendingCount -= this.pending.length;
    for (const { request } of this.pending.splice(0)) request?.cancel();
  }

  private controlInput(): void {
    const pendingMax = this.streams.pendingCount < MEMBER_RENEWALS_MAX ? STREAM_RENEWALS_MAX : 1;
    const mustPause =
      this.pending.length >= pendingMax || this.isFull || this.isWaiting || this.hasInputEnded;
    if (mustPause === this.isPaused) return;
    this.isPaused = mustPause;
    if (mustPause) this.call.pause();
    else this.call.resume();
  }
}
