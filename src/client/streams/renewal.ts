// Keeps one lease alive, over lost streams and dead members, and knows when it may have ended.
//
// The lease is renewed each third of its time. It is safe until its whole time has passed since a
// renewal that was answered was *sent*: counted so, we give it up before the server does. A renewal
// without a prompt response is also sent to the next member. The earlier attempts stay open, so a
// slow cluster still renews the lease; the first response wins, and its stream is kept.

import { Code } from '../../base/errors.js';
import type { LeaseId } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import type { ClientStream, GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
} from '../../wire/gen/etcdserverpb.js';
import { isAccessLoss, warnOfAccessLoss } from '../calls/access-loss.js';
import { type CallPort, decodeFor, type Tried } from '../calls/call-port.js';
import type { ClientStatus } from '../calls/etcd-error.js';
import { backoffMs, isTransient } from '../calls/transient.js';

/** A renewal is also sent to the next endpoint after this time, unless a tenth of the TTL is shorter. */
const CLIENT_RENEWAL_HEDGE_MS = 1000;
/** Concurrent renewals of one lease. */
const CLIENT_RENEWAL_ATTEMPTS_MAX = 4;

const PATH = '/etcdserverpb.Lease/LeaseKeepAlive';
const EXPIRED: GrpcStatus = {
  code: Code.notFound,
  message: 'etcdserver: requested lease not found',
};
/** No server has reported this, and the lease may still exist. */
export const NOT_RENEWED: ClientStatus = {
  code: Code.notFound,
  reason: 'leaseNotFound',
  message: 'etcdclient: the lease could not be renewed within its TTL, and may have expired',
};

interface Attempt {
  readonly stream: ClientStream;
  /** When the renewal was sent that has no response yet. */
  sentUs: number | undefined;
}

export interface RenewalEvents {
  /** The lease's TTL counts from `sentUs` at the earliest. */
  onRenewed?(response: LeaseKeepAliveResponse, sentUs: number): void;
  /** It has ended, or may have: nothing that stands on it holds any more. The last event. */
  onLost(status: GrpcStatus): void;
}

/** Exists once a member is embedded; see embed/time-travel.ts. It is global to span all bundles. */
export const RENEWALS = Symbol.for('etcd-ts.renewals');
export const shared = globalThis as { [RENEWALS]?: Set<Renewal> };

export class Renewal {
  readonly port: CallPort;
  readonly id: LeaseId;
  private readonly request: Uint8Array;
  private readonly events: RenewalEvents;
  private ttlUs: number;
  /** The lease lives at least until then. */
  safeUntilUs: number;
  /** Oldest first. Events of a stream that is not listed are ignored. */
  private readonly attempts = new Set<Attempt>();
  private readonly tried: Tried = new Set();
  private failures = 0;
  /** The owner was allowed to grant or renew the lease, so a denial may be temporary. */
  private readonly hadAccess: boolean;
  /** Since the last renewal. */
  private denial: GrpcStatus | undefined = undefined;
  isStopped = false;
  private timer: TimerHandle | undefined = undefined;

  /**
   * `grantedUs`: when the request was sent that was answered with the lease. 0 seconds: not known,
   * so it is renewed at once.
   */
  constructor(
    port: CallPort,
    lease: { readonly id: LeaseId; readonly ttlSeconds: number; readonly grantedUs: number },
    events: RenewalEvents,
  ) {
    this.port = port;
    this.id = lease.id;
    shared[RENEWALS]?.add(this);
    this.request = encodeLeaseKeepAliveRequest({ id: lease.id });
    this.events = events;
    this.ttlUs = lease.ttlSeconds * 1_000_000;
    const isKnown = lease.ttlSeconds > 0;
    this.hadAccess = isKnown;
    this.safeUntilUs = isKnown ? lease.grantedUs + this.ttlUs : Number.POSITIVE_INFINITY;
    // Open before it is needed: so a connection that is closed for good is noticed at once.
    this.open();
    // Of a lease that is older there may be little left.
    this.arrange(isKnown ? lease.grantedUs + this.ttlUs / 3 - this.nowUs : 0);
  }

  /** Does not wait for the timer, which is late after a blocked event loop. */
  checkExpiry(): void {
    if (!this.isStopped && this.nowUs >= this.safeUntilUs) this.lose(this.denial ?? NOT_RENEWED);
  }

  stop(): void {
    this.isStopped = true;
    shared[RENEWALS]?.delete(this);
    this.timer?.cancel();
    for (const attempt of this.attempts) this.drop(attempt);
  }

  private drop(attempt: Attempt): void {
    this.attempts.delete(attempt);
    attempt.stream.cancel();
  }

  private get hedgeUs(): number {
    const longestUs = CLIENT_RENEWAL_HEDGE_MS * 1000;
    return this.ttlUs > 0 ? Math.min(this.ttlUs / 10, longestUs) : longestUs / 2;
  }

  private get nowUs(): number {
    return this.port.host.clock.monotonicUs();
  }

  /** Looks again after so long, or when the lease may end. */
  private arrange(delayUs: number): void {
    const leftUs = this.safeUntilUs - this.nowUs;
    this.timer?.cancel();
    this.timer = this.port.host.timers.after(Math.max(0, Math.min(delayUs, leftUs) / 1000), () =>
      this.renew(),
    );
  }

  private renew(): void {
    this.checkExpiry();
    if (this.isStopped) return;
    const [first, second] = this.attempts;
    if (second !== undefined && this.attempts.size >= CLIENT_RENEWAL_ATTEMPTS_MAX)
      this.drop(second);
    const attempt = first !== undefined && first.sentUs === undefined ? first : this.open();
    attempt.sentUs = this.nowUs;
    this.arrange(this.hedgeUs);
    attempt.stream.send(this.request);
  }

  private open(): Attempt {
    const stream = this.port.stream(
      PATH,
      { tried: this.tried },
      {
        onMessage: (message) => {
          if (this.attempts.has(attempt)) this.receive(attempt, message);
        },
        onStatus: (status) => {
          if (this.attempts.delete(attempt)) this.onEnd(status);
        },
      },
    );
    const attempt: Attempt = { stream, sentUs: undefined };
    this.attempts.add(attempt);
    return attempt;
  }

  private receive(attempt: Attempt, message: Uint8Array): void {
    decodeFor(decodeLeaseKeepAliveResponse, message, (status, response) => {
      if (response === undefined) this.lose(status);
      else if (response.ttl <= 0) this.lose(EXPIRED);
      else this.onRenewed(attempt, response);
    });
  }

  private onRenewed(attempt: Attempt, response: LeaseKeepAliveResponse): void {
    const { sentUs } = attempt;
    if (sentUs === undefined) return;
    attempt.sentUs = undefined;
    for (const other of this.attempts) if (other !== attempt) this.drop(other);
    this.failures = 0;
    this.denial = undefined;
    this.ttlUs = response.ttl * 1_000_000;
    this.safeUntilUs = sentUs + this.ttlUs;
    this.arrange(sentUs + this.ttlUs / 3 - this.nowUs);
    this.events.onRenewed?.(response, sentUs);
  }

  private onEnd(status: GrpcStatus): void {
    const mayRetry = isTransient(this.port, status) || this.port.renewsToken(status);
    const isDenied = !mayRetry && this.hadAccess && isAccessLoss(status);
    if (isDenied) {
      this.denial = status;
      warnOfAccessLoss('a session', status);
    }
    if (mayRetry || isDenied) {
      this.arrange(Math.min(backoffMs(this.failures++) * 1000, this.hedgeUs));
    } else this.lose(status);
  }

  lose(status: GrpcStatus = EXPIRED): void {
    this.stop();
    this.events.onLost(status);
  }
}
