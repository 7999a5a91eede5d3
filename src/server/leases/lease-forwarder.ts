// Forwards one kind of lease request to the leader, over few connections.
//
// HTTP/1.1 needs a connection for each request in flight, and a TLS handshake costs as much as hundreds
// of renewals. So requests queue here, and the queued renewals leave in batches. Without batches, as
// under a Go etcd leader, a long round trip needs more connections: they double while a queue persists.

import { HTTP1_IDLE_CONNECTIONS_MAX } from '../../base/limits.js';
import type { LeaseId } from '../../base/units.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { AskLeader } from '../consensus/ask-leader.js';
import { type ForwardedKind, type LeaseView, leasesIn, questionFor } from './lease-of-leader.js';
import { BATCH_LEASES_MAX, BATCH_TTLS_HEADER } from './renewal-batch.js';

const CONNECTIONS_MIN = 4;
const GROWTH_INTERVAL_US = 500_000;

export interface ForwarderPorts {
  readonly nowUs: () => number;
  readonly timeoutMs: number;
  readonly askLeader: AskLeader;
}

interface Request {
  readonly id: LeaseId;
  readonly done: (lease: LeaseView | undefined) => void;
  isCanceled: boolean;
}

export class LeaseForwarder {
  private readonly ports: ForwarderPorts;
  private readonly kind: ForwardedKind;
  private readonly queue = new Set<Request>();
  /** The leader could not decide these yet. They are repeated at the next tick. */
  private readonly deferred = new Set<Request>();
  private readonly inFlight = new Map<readonly Request[], { cancel(): void }>();
  private connectionsMax = CONNECTIONS_MIN;
  /** As the last response has shown. A new leader probably does the same. */
  private takesBatches = false;
  private growsAtUs = 0;

  constructor(ports: ForwarderPorts, kind: ForwardedKind) {
    this.ports = ports;
    this.kind = kind;
  }

  /** Repeats the request until the leader decides it. `done` gets undefined for an unknown lease. */
  forward(id: LeaseId, done: Request['done']): { cancel(): void } {
    const request = { id, done, isCanceled: false };
    if (this.queue.size === 0) this.growsAtUs = this.ports.nowUs() + GROWTH_INTERVAL_US;
    this.queue.add(request);
    this.dispatch();
    return {
      // A request in flight continues, because ending it would close its connection.
      cancel: () => {
        request.isCanceled = true;
        this.queue.delete(request);
        this.deferred.delete(request);
      },
    };
  }

  tick(nowUs: number): void {
    this.resize(nowUs);
    // Clearing a set allocates, even if it is empty.
    if (this.deferred.size + this.queue.size === 0) return;
    for (const request of this.deferred) this.queue.add(request);
    this.deferred.clear();
    this.dispatch();
  }

  /** Drops all requests. */
  reset(): void {
    for (const call of this.inFlight.values()) call.cancel();
    this.inFlight.clear();
    this.queue.clear();
    this.deferred.clear();
    this.connectionsMax = CONNECTIONS_MIN;
  }

  private resize(nowUs: number): void {
    if (this.takesBatches) this.connectionsMax = CONNECTIONS_MIN;
    else if (this.queue.size === 0)
      this.connectionsMax = Math.max(CONNECTIONS_MIN, this.connectionsMax - 1);
    else if (nowUs >= this.growsAtUs) {
      this.connectionsMax = Math.min(HTTP1_IDLE_CONNECTIONS_MAX, 2 * this.connectionsMax);
      this.growsAtUs = nowUs + GROWTH_INTERVAL_US;
    }
  }

  private dispatch(): void {
    const lengthMax = this.takesBatches ? BATCH_LEASES_MAX : 1;
    while (this.queue.size > 0 && this.inFlight.size < this.connectionsMax) {
      const batch: Request[] = [];
      for (const request of this.queue) {
        this.queue.delete(request);
        if (batch.push(request) === lengthMax) break;
      }
      this.send(batch);
    }
  }

  private send(batch: readonly Request[]): void {
    const { askLeader, nowUs, timeoutMs } = this.ports;
    const ids = batch.map(({ id }) => id);
    const question = {
      ...questionFor(this.kind, ids),
      latestUs: nowUs() + timeoutMs * 1000,
      isAbandoned: () => batch.every(({ isCanceled }) => isCanceled),
    };
    this.inFlight.set(
      batch,
      askLeader(question, (response) => this.receive(batch, response)),
    );
  }

  /** Returns false to try the leader's next URL. */
  private receive(batch: readonly Request[], response: PeerAnswer | undefined): boolean {
    const leases = response === undefined ? [] : leasesIn(response, this.kind);
    if (leases === undefined) return false;
    if (response !== undefined)
      this.takesBatches = response.header(BATCH_TTLS_HEADER) !== undefined;
    for (const [at, request] of batch.entries()) {
      if (request.isCanceled) continue;
      const lease = leases.at(at);
      if (lease === undefined) this.deferred.add(request);
      else request.done(lease === 'unknown' ? undefined : lease);
    }
    this.inFlight.delete(batch);
    this.dispatch();
    return true;
  }
}
