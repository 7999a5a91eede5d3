// Leaves large unary requests with their clients until the server has memory for them.
//
// A request gets flow-control credit, its invitation, when the share of its flow allows it. A flow is
// one method of one connection, and those that wait are served round-robin. A new stream's window would still
// let 64 KiB of each request in, so while a flow exceeds its share, its connection has narrow windows.
// Small requests fit those, and streams keep their whole window, so renewals and health checks
// on that connection continue. The socket is always read.

import type { TimerHandle, Timers } from '../../host/host.js';

/** A flow may hold this part of what is free, so a quarter of the memory at most. */
const FREE_SHARE = 1 / 3;
/** Its windows are wide again when it could hold this many times as much. */
const WIDENING_FACTOR = 4;
/** If no invited request arrives for this long, their senders stop holding up the others. */
const STALL_MS = 1000;

export interface LargeRequest {
  readonly sizeBytes: number;
  /** Only the intake changes it. */
  state: 'waiting' | 'invited' | 'arrived';
  readonly onInvited: (() => void) | undefined;
}

/** The large requests of all connections. */
export class RequestIntake {
  readonly timers: Timers;
  readonly waiting = new Set<FlowIntake>();
  private readonly bytesMax: number;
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

  /** Whether a flow that holds `ownBytes` may have `sizeBytes` more. */
  fits(ownBytes: number, sizeBytes: number): boolean {
    const freeBytes = this.bytesMax - this.bytes - sizeBytes;
    return ownBytes <= freeBytes * FREE_SHARE || ownBytes + this.bytes === 0;
  }

  /** Counts a request that is invited or has arrived. */
  add(request: LargeRequest): void {
    if (request.state === 'invited') this.expected.add(request);
    this.bytes += request.sizeBytes;
  }

  /** Undoes `add`, and lets the waiting requests try again. */
  remove(request: LargeRequest): void {
    const wasExpected = this.expected.delete(request);
    if (wasExpected || request.state === 'arrived') this.bytes -= request.sizeBytes;
    this.hasProgress ||= wasExpected;
    if (this.isScheduled || this.waiting.size === 0) return;
    this.isScheduled = true;
    this.timers.endOfTurn(() => this.invite());
  }

  wait(flow: FlowIntake): void {
    this.waiting.add(flow);
    this.stallTimer ??= this.timers.after(STALL_MS, () => this.checkStall());
  }

  close(): void {
    this.stallTimer?.cancel();
  }

  /** After an invitation, a flow waits at the end, and so is visited again. */
  private invite(): void {
    this.isScheduled = false;
    for (const flow of this.waiting) flow.inviteNext();
  }

  private checkStall(): void {
    this.stallTimer = undefined;
    if (this.waiting.size === 0) return;
    if (!this.hasProgress) for (const request of this.expected) this.remove(request);
    this.hasProgress = false;
    this.stallTimer = this.timers.after(STALL_MS, () => this.checkStall());
  }
}

/** The flows of one connection. */
export class ConnectionIntake {
  private readonly server: RequestIntake;
  private readonly onNarrow: (isNarrow: boolean) => void;
  /** Undefined until the first large request. */
  private flows: Map<object, FlowIntake> | undefined = undefined;

  /** `onNarrow` runs between two reads of the socket. */
  constructor(server: RequestIntake, onNarrow: (isNarrow: boolean) => void) {
    this.server = server;
    this.onNarrow = onNarrow;
  }

  of(method: object): FlowIntake {
    const flows = this.flows ?? new Map<object, FlowIntake>();
    this.flows = flows;
    let flow = flows.get(method);
    if (flow === undefined) {
      flow = new FlowIntake(this.server, () =>
        this.onNarrow([...flows.values()].some(({ isNarrow }) => isNarrow)),
      );
      flows.set(method, flow);
    }
    return flow;
  }
}

/** The large requests of one flow. */
export class FlowIntake {
  /** Whether it needs narrow windows. */
  isNarrow = false;
  private readonly server: RequestIntake;
  private readonly onNarrowChanged: () => void;
  /** Of the requests that are invited or have arrived. */
  private bytes = 0;
  /** In the order of arrival; undefined instead of empty. */
  private waiting: Set<LargeRequest> | undefined = undefined;

  constructor(server: RequestIntake, onNarrowChanged: () => void) {
    this.server = server;
    this.onNarrowChanged = onNarrowChanged;
  }

  /** A request has begun. If it has to wait, `onInvited` runs later. */
  begin(sizeBytes: number, onInvited: () => void): LargeRequest {
    const request: LargeRequest = { sizeBytes, state: 'waiting', onInvited };
    if (this.waiting === undefined && this.server.fits(this.bytes, sizeBytes)) {
      this.count(request, 'invited');
      return request;
    }
    this.waiting ??= new Set();
    this.waiting.add(request);
    this.server.wait(this);
    this.setNarrow(true);
    return request;
  }

  /** A request is whole, with or without `begin` and an invitation. */
  onArrived(sizeBytes: number, begun: LargeRequest | undefined): LargeRequest {
    if (begun !== undefined) this.uncount(begun);
    else if (!this.server.fits(this.bytes, sizeBytes)) this.setNarrow(true);
    const request = begun ?? { sizeBytes, state: 'arrived', onInvited: undefined };
    this.count(request, 'arrived');
    return request;
  }

  /** Its call is over. */
  end(request: LargeRequest): void {
    this.uncount(request);
    if (!this.isNarrow || this.waiting !== undefined) return;
    if (this.bytes === 0 || this.server.fits(WIDENING_FACTOR * this.bytes, 0))
      this.setNarrow(false);
  }

  inviteNext(): void {
    const request = this.waiting?.values().next().value;
    if (request === undefined || !this.server.fits(this.bytes, request.sizeBytes)) return;
    this.server.waiting.delete(this);
    this.stopWaiting(request);
    if (this.waiting !== undefined) this.server.wait(this);
    this.count(request, 'invited');
    request.onInvited?.();
  }

  private count(request: LargeRequest, state: 'invited' | 'arrived'): void {
    request.state = state;
    this.bytes += request.sizeBytes;
    this.server.add(request);
  }

  private uncount(request: LargeRequest): void {
    if (request.state === 'waiting') this.stopWaiting(request);
    else this.bytes -= request.sizeBytes;
    this.server.remove(request);
  }

  private stopWaiting(request: LargeRequest): void {
    this.waiting?.delete(request);
    if (this.waiting?.size !== 0) return;
    this.waiting = undefined;
    this.server.waiting.delete(this);
  }

  private setNarrow(isNarrow: boolean): void {
    if (isNarrow === this.isNarrow) return;
    this.isNarrow = isNarrow;
    this.server.timers.endOfTurn(this.onNarrowChanged);
  }
}
