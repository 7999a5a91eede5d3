// The memory of the calls that have no response yet, on all connections and transports.
//
// Waiting calls are bounded by this alone. The calls of one method on one connection form a flow, and a
// flow may hold a multiple of what is free. So one burst can use most of the budget, and never the rest:
// other connections, and health checks on the same one, are still served.

import { CALL_OVERHEAD_BYTES, CALLS_HELD_MAX, SMALL_REQUEST_BYTES } from '../base/limits.js';

/** A single flow can take four fifths of the budget. */
const FREE_FACTOR = 4;

interface Method {
  readonly kind: string;
  readonly isLight?: boolean;
}

export interface Flow {
  bytes: number;
  /** What each of its calls is charged besides the request. */
  readonly callBytes: number;
  /** Of its large gRPC requests that are invited or have arrived (grpc/request-intake). */
  largeBytes: number;
  /** The number of those in each size class. */
  readonly largeCounts: number[];
  /** Whether it needs narrow windows, and who is notified when that changes. */
  isNarrow: boolean;
  readonly onNarrowChanged: (() => void) | undefined;
}

/** The flows of one connection. */
export class Flows {
  private readonly budget: RequestBudget;
  private readonly onNarrowChanged: (() => void) | undefined;
  private readonly byMethod = new Map<Method, Flow>();

  constructor(budget: RequestBudget, onNarrowChanged?: () => void) {
    this.budget = budget;
    this.onNarrowChanged = onNarrowChanged;
  }

  get isNarrow(): boolean {
    return [...this.byMethod.values()].some(({ isNarrow }) => isNarrow);
  }

  /** A client stream has none. */
  of(method: Method): Flow | undefined {
    if (method.kind === 'stream') return undefined;
    let flow = this.byMethod.get(method);
    if (flow === undefined) {
      const onNarrowChanged = this.onNarrowChanged;
      const callBytes = method.isLight ? 0 : callBytesOf(this.budget.bytesMax);
      flow = {
        bytes: 0,
        callBytes,
        largeBytes: 0,
        largeCounts: [],
        isNarrow: false,
        onNarrowChanged,
      };
      this.byMethod.set(method, flow);
    }
    return flow;
  }
}

/** What a call is charged besides its request. */
function callBytesOf(budgetBytes: number): number {
  return Math.max(CALL_OVERHEAD_BYTES, Math.floor(budgetBytes / CALLS_HELD_MAX));
}

export class RequestBudget {
  readonly bytesMax: number;
  bytes = 0;

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** HOT: bench/micro/grpc. Whether the flow may have one more call with a request of this size. */
  fits(flow: Flow, requestBytes: number): boolean {
    const freeBytes = this.bytesMax - this.bytes - flow.callBytes - requestBytes;
    if (flow.bytes > 0) return flow.bytes <= FREE_FACTOR * freeBytes;
    // The number of connections bounds these.
    return freeBytes >= 0 || this.bytes === 0 || requestBytes <= SMALL_REQUEST_BYTES;
  }

  /** A negative size releases. */
  add(flow: Flow, sizeBytes: number): void {
    flow.bytes += sizeBytes;
    this.bytes += sizeBytes;
  }
}
