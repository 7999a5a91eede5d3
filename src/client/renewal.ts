// Keeps one lease alive, over lost streams and dead members, and knows when it may have ended.
//
// The lease is renewed each third of its time. It is safe until its whole time has passed since a
// renewal that was answered was *sent*: counted so, we give it up before the server does. A stream
// that leaves a renewal unanswered for a third is replaced, on the next member in turn.

import { Code } from '../base/errors.js';
import { CLIENT_REOPEN_PAUSE_MS_MAX, CLIENT_RETRY_PAUSE_MS } from '../base/limits.js';
import type { LeaseId } from '../base/units.js';
import type { TimerHandle } from '../host/host.js';
import type { ClientStream, GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
} from '../wire/gen/etcdserverpb.js';
import { type CallPort, decodeFor } from './call-port.js';

const PATH = '/etcdserverpb.Lease/LeaseKeepAlive';
/** For an answer to the first renewal of a lease that is not known. */
const FIRST_ANSWER_US = 5_000_000;
const EXPIRED: GrpcStatus = {
  code: Code.notFound,
  message: 'etcdserver: requested lease not found',
};

export interface RenewalEvents {
  onRenewed?(response: LeaseKeepAliveResponse): void;
  /** It has ended, or may have: nothing that stands on it holds any more. The last event. */
  onLost(status: GrpcStatus): void;
}

export class Renewal {
  private readonly port: CallPort;
  private readonly request: Uint8Array;
  private readonly events: RenewalEvents;
  private ttlUs: number;
  /** The lease lives at least until then. */
  private safeUntilUs: number;
  /** When the renewal was sent that has no answer yet. */
  private sentUs: number | undefined = undefined;
  private stream: ClientStream | undefined = undefined;
  private streamNumber = 0;
  private failures = 0;
  private hasNewToken = false;
  private timer: TimerHandle | undefined = undefined;
  private isOver = false;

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
    this.request = encodeLeaseKeepAliveRequest({ id: lease.id });
    this.events = events;
    this.ttlUs = lease.ttlSeconds * 1_000_000;
    const isKnown = lease.ttlSeconds > 0;
    this.safeUntilUs = isKnown ? lease.grantedUs + this.ttlUs : Number.POSITIVE_INFINITY;
    // Open before it is needed: so a connection that is closed for good is noticed at once.
    this.open();
    // Of a lease that is older there may be little left.
    this.arrange(isKnown ? Math.min(this.ttlUs, this.safeUntilUs - this.nowUs) / 3 : 0);
  }

  stop(): void {
    this.isOver = true;
    this.timer?.cancel();
    this.stream?.cancel();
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
    if (this.nowUs >= this.safeUntilUs) {
      this.lose(EXPIRED);
      return;
    }
    if (this.sentUs !== undefined) this.stream?.cancel();
    if (this.sentUs !== undefined || this.stream === undefined) this.open();
    this.sentUs = this.nowUs;
    this.stream?.send(this.request);
    this.arrange(this.ttlUs > 0 ? this.ttlUs / 3 : FIRST_ANSWER_US);
  }

  private open(): void {
    const number = ++this.streamNumber;
    const isCurrent = (): boolean => number === this.streamNumber && !this.isOver;
    this.stream = this.port.stream(
      PATH,
      {},
      {
        onMessage: (message) => {
          if (isCurrent()) this.receive(message);
        },
        onStatus: (status) => {
          if (isCurrent()) this.onEnd(status);
        },
      },
    );
  }

  private receive(message: Uint8Array): void {
    decodeFor(decodeLeaseKeepAliveResponse, message, (status, response) => {
      if (response === undefined) this.lose(status);
      else if (response.ttl <= 0) this.lose(EXPIRED);
      else this.onRenewed(response);
    });
  }

  private onRenewed(response: LeaseKeepAliveResponse): void {
    this.failures = 0;
    this.hasNewToken = false;
    this.ttlUs = response.ttl * 1_000_000;
    this.safeUntilUs = (this.sentUs ?? this.nowUs) + this.ttlUs;
    this.sentUs = undefined;
    this.arrange(this.ttlUs / 3);
    this.events.onRenewed?.(response);
  }

  private onEnd(status: GrpcStatus): void {
    this.stream = undefined;
    this.sentUs = undefined;
    const isRefused =
      status.code !== Code.unavailable && status.code !== Code.internal && status.code !== Code.ok;
    if (isRefused && (this.hasNewToken || !this.port.renewsToken(status))) {
      this.lose(status);
      return;
    }
    this.hasNewToken ||= isRefused;
    const pauseMs = CLIENT_RETRY_PAUSE_MS * 2 ** Math.min(this.failures++, 10);
    this.arrange(Math.min(pauseMs, CLIENT_REOPEN_PAUSE_MS_MAX) * 1000);
  }

  private lose(status: GrpcStatus): void {
    this.stop();
    this.events.onLost(status);
  }
}
