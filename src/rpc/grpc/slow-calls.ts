// Unary calls that took longer than they should (`--warning-unary-request-duration`): from their
// request, when it was there, to their answer.
//
// The clock is looked at once a turn, for all calls that begin or end in it: what is told of takes
// hundreds of times as long as a turn.

import type { Clock, Timers } from '../../host/host.js';
import type { CallOrigin, Peer } from '../server-call.js';

export interface SlowCall {
  readonly path: string;
  readonly peer: Peer;
  readonly request: Uint8Array;
  readonly answerBytes: number;
  readonly tookUs: number;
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
    const { path, peer, answerBytes } = call;
    this.options.tell({ path, peer, request, answerBytes, tookUs }, call);
  }

  private readonly endTurn = (): void => {
    this.turnUs = 0;
  };
}
