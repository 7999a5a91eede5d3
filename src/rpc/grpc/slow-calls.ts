// Unary calls that took longer than they should (`--warning-unary-request-duration`): from their
// request, when it was there, to their answer.
//
// The clock is looked at once a turn, for all calls that begin or end in it: what is told of takes
// hundreds of times as long as a turn.
//
// Every call of a burst is slow, and reporting each would take a sixth of its CPU time. So after the first
// few of an event-loop iteration, consecutive calls of one connection, user and method are reported as one.

import type { Clock, Timers } from '../../host/host.js';
import type { CallOrigin, CallResult, Peer } from '../server-call.js';

const SINGLE_REPORTS_MAX = 16;

export interface SlowCall {
  readonly path: string;
  readonly peer: Peer;
  readonly request: Uint8Array;
  readonly answerBytes: number;
  readonly result: CallResult | undefined;
  readonly startWallUs: number;
  readonly tookUs: number;
  /** The calls that this one stands for, itself included. */
  readonly count: number;
}

interface Group {
  readonly first: CallOrigin;
  readonly request: Uint8Array;
  tookUs: number;
  count: number;
}

export interface SlowCallsOptions {
  readonly limitMs: number;
  readonly tell: (call: SlowCall, origin: CallOrigin) => void;
}

export class SlowCalls {
  private readonly clock: Clock;
  private readonly timers: Timers;
  private readonly options: SlowCallsOptions;
  /** When this turn began; 0: nobody has asked yet. */
  turnUs = 0;
  private reportsCount = 0;
  private group: Group | undefined = undefined;

  constructor(
    { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
    options: SlowCallsOptions,
  ) {
    this.clock = clock;
    this.timers = timers;
    this.options = options;
  }

  /** HOT: bench/micro/grpc. */
  nowUs(): number {
    if (this.turnUs === 0) {
      this.turnUs = this.clock.monotonicUs();
      this.timers.endOfTurn(this.endTurn);
    }
    return this.turnUs;
  }

  /** HOT: bench/micro/grpc. */
  ended(call: CallOrigin, request: Uint8Array, startedUs: number): void {
    const tookUs = this.nowUs() - startedUs;
    if (tookUs <= this.options.limitMs * 1000) return;
    const { group } = this;
    if (group !== undefined && isSameClient(group.first, call)) {
      group.tookUs = Math.max(group.tookUs, tookUs);
      group.count++;
      return;
    }
    this.report();
    this.group = { first: call, request, tookUs, count: 1 };
    if (++this.reportsCount <= SINGLE_REPORTS_MAX) this.report();
  }

  private report(): void {
    if (this.group === undefined) return;
    const { first, request, tookUs, count } = this.group;
    const { path, peer, answerBytes, result } = first;
    this.group = undefined;
    const startWallUs = this.clock.wallUs() - (this.clock.monotonicUs() - this.turnUs) - tookUs;
    this.options.tell(
      { path, peer, request, answerBytes, result, startWallUs, tookUs, count },
      first,
    );
  }

  private readonly endTurn = (): void => {
    this.report();
    this.reportsCount = 0;
    this.turnUs = 0;
  };
}

function isSameClient(one: CallOrigin, other: CallOrigin): boolean {
  return one.peer === other.peer && one.path === other.path && one.user === other.user;
}
