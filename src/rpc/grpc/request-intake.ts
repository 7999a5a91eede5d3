// Leaves large unary requests with their clients until the server has memory for them.
//
// A request gets flow-control credit, its invitation, when the share of its flow allows it. Those that
// wait are served fairly, by flow and size class. A share shrinks as other flows grow, so one request of
// each class needs only free memory, and does not wait until its flow has drained to the new share.
//
// A new stream's window would still let 64 KiB of each request in, so while a flow exceeds its share,
// its connection has narrow windows.
// Small requests fit those, and streams keep their whole window, so renewals and health checks
// on that connection continue. The socket is always read.

import {
  type Condition,
  FairQueue,
  type Place,
  sizeClassOf,
} from '../../base/queues/fair-queue.js';
import type { TimerHandle, Timers } from '../../host/host.js';
import type { Flow } from '../request-budget.js';

/** A flow may hold this part of what is free, so a quarter of the memory at most. */
const FREE_SHARE = 1 / 3;
/** Its windows are wide again when it could hold this many times as much. */
const WIDENING_FACTOR = 4;
/** If no invited request arrives for this long, their senders stop holding up the others. */
const STALL_MS = 1000;

export interface LargeRequest {
  readonly flow: Flow;
  readonly sizeBytes: number;
  readonly onInvited?: () => void;
  /** Only the intake changes these two. */
  state: 'waiting' | 'invited' | 'arrived';
  place?: Place;
}

/** The large requests of all connections. */
export class RequestIntake {
  private readonly timers: Timers;
  private readonly bytesMax: number;
  private readonly waiting = new FairQueue<LargeRequest>();
  /** Of the requests that have arrived, and of those in `expected`. */
  private bytes = 0;
  private readonly expected = new Set<LargeRequest>();
  private isScheduled = false;
  private stallTimer: TimerHandle | undefined;
  private hasProgress = false;

  constructor(timers: Timers, bytesMax: number) {
    this.timers = timers;
    this.bytesMax = bytesMax;
  }

  /** A request has begun. If it has to wait, `onInvited` runs later. */
  begin(flow: Flow, sizeBytes: number, onInvited: () => void): LargeRequest {
    const request: LargeRequest = { flow, sizeBytes, onInvited, state: 'waiting' };
    if (this.waiting.find(flow) === undefined && this.fits(flow.largeBytes, sizeBytes)) {
      this.count(request, 'invited');
      return request;
    }
    request.place = this.waiting.group(flow).group(sizeClassOf(sizeBytes)).enter(request);
    this.stallTimer ??= this.timers.after(STALL_MS, () => this.checkStall());
    this.setNarrow(flow, true);
    if (this.fitsAlone(request)) this.scheduleInvitations();
    return request;
  }

  /** A request is whole, with or without `begin` and an invitation. */
  onArrived(flow: Flow, sizeBytes: number, begun: LargeRequest | undefined): LargeRequest {
    if (begun !== undefined) this.uncount(begun);
    else if (!this.fits(flow.largeBytes, sizeBytes)) this.setNarrow(flow, true);
    const request = begun ?? { flow, sizeBytes, state: 'arrived' };
    this.count(request, 'arrived');
    return request;
  }

  /** Its call is over. */
  end(request: LargeRequest): void {
    const { flow } = request;
    this.uncount(request);
    if (!flow.isNarrow || this.waiting.find(flow) !== undefined) return;
    if (flow.largeBytes === 0 || this.fits(WIDENING_FACTOR * flow.largeBytes, 0))
      this.setNarrow(flow, false);
  }

  close(): void {
    this.stallTimer?.cancel();
  }

  /** Whether a flow that holds `ownBytes` may have `sizeBytes` more. */
  private fits(ownBytes: number, sizeBytes: number): boolean {
    const freeBytes = this.bytesMax - this.bytes - sizeBytes;
    return ownBytes <= freeBytes * FREE_SHARE || ownBytes + this.bytes === 0;
  }

  /** Whether its flow holds no request of its size class, and there is memory for it. */
  private fitsAlone({ flow, sizeBytes }: LargeRequest): boolean {
    return !flow.largeCounts[sizeClassOf(sizeBytes)] && this.fits(0, sizeBytes);
  }

  private count(request: LargeRequest, state: 'invited' | 'arrived'): void {
    request.state = state;
    chargeFlow(request, 1);
    this.bytes += request.sizeBytes;
    if (state === 'invited') this.expected.add(request);
  }

  private uncount(request: LargeRequest): void {
    if (request.state === 'waiting') request.place?.cancel();
    else chargeFlow(request, -1);
    this.release(request);
  }

  /** Frees its memory for all flows, and lets the waiting requests try again. */
  private release(request: LargeRequest): void {
    const wasExpected = this.expected.delete(request);
    if (wasExpected || request.state === 'arrived') this.bytes -= request.sizeBytes;
    this.hasProgress ||= wasExpected;
    this.scheduleInvitations();
  }

  private scheduleInvitations(): void {
    if (this.isScheduled || this.waiting.size === 0) return;
    this.isScheduled = true;
    this.timers.endOfTurn(() => {
      this.isScheduled = false;
      this.invite(({ flow, sizeBytes }) => this.fits(flow.largeBytes, sizeBytes));
      this.invite((request, isLine) => !isLine || this.fitsAlone(request));
    });
  }

  private invite(fits: Condition<LargeRequest>): void {
    for (;;) {
      const request = this.waiting.take(({ sizeBytes }) => sizeBytes, fits);
      if (request === undefined) return;
      this.count(request, 'invited');
      request.onInvited?.();
    }
  }

  private checkStall(): void {
    this.stallTimer = undefined;
    if (this.waiting.size === 0) return;
    if (!this.hasProgress) for (const request of this.expected) this.release(request);
    this.hasProgress = false;
    this.stallTimer = this.timers.after(STALL_MS, () => this.checkStall());
  }

  /** The connection is notified between two reads of its socket. */
  private setNarrow(flow: Flow, isNarrow: boolean): void {
    if (isNarrow === flow.isNarrow) return;
    flow.isNarrow = isNarrow;
    if (flow.onNarrowChanged !== undefined) this.timers.endOfTurn(flow.onNarrowChanged);
  }
}

function chargeFlow({ flow, sizeBytes }: LargeRequest, sign: 1 | -1): void {
  const sizeClass = sizeClassOf(sizeBytes);
  flow.largeBytes += sign * sizeBytes;
  flow.largeCounts[sizeClass] = (flow.largeCounts[sizeClass] ?? 0) + sign;
}
