// Spreads requests over a service's instances: `service.balancer`.

import { asFunction, checkOptions, numberWhere, REQUEST_CHECKS } from '../calls/arguments.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import { conceal } from '../calls/printable.js';
import { withDeadline } from '../calls/waits.js';
import type { Discovery } from './service-discovery.js';
import type { ServiceEndpoint, UntypedMetadata } from './service-format.js';
import { BalancedRequest } from './service-request.js';
import { Rotation } from './service-rotation.js';

/** The options of `service.balancer()`. */
export interface BalancerOptions extends RequestOptions {
  /**
   * How long an attempt runs before another instance is tried as well. By default a quarter of the
   * request's timeout, or 60,000 if it has none. With Infinity, attempts never overlap.
   */
  readonly hedgeAfterMs?: number | undefined;
  /** How long an instance is skipped after three failures in a row; 10,000 by default. */
  readonly ejectMs?: number | undefined;
}

/** By default. It bounds how much a slow service's load can multiply. */
const OVERLAPPING_ATTEMPTS_MAX = 4;
/** For a request without a timeout, which a frozen instance would hold forever. */
const UNLIMITED_HEDGE_AFTER_MS = 60_000;
const EJECT_MS = 10_000;

const asDuration = numberWhere('a number that is not negative', (ms) => ms >= 0);
export const BALANCER_CHECKS = { hedgeAfterMs: asDuration, ejectMs: asDuration, ...REQUEST_CHECKS };

/** Sends each request to a working instance of a service, from `service.balancer()`. */
export class Balancer<Metadata = UntypedMetadata> {
  private readonly caller: Caller;
  private readonly name: string;
  private readonly discovery: Discovery<Metadata>;
  private readonly rotation: Rotation<Metadata>;
  private readonly hedgeAfterMs: number | undefined;
  /** Aborts when the balancer is closed or fails permanently. */
  readonly signal: AbortSignal;

  constructor(
    caller: Caller,
    name: string,
    discovery: Discovery<Metadata>,
    { hedgeAfterMs, ejectMs = EJECT_MS }: BalancerOptions,
  ) {
    this.caller = caller;
    this.name = name;
    this.discovery = discovery;
    this.rotation = new Rotation(caller.connection.host, discovery, ejectMs);
    this.hedgeAfterMs = hedgeAfterMs;
    this.signal = discovery.signal;
    conceal(this, 'caller', 'rotation');
  }

  /**
   * Calls `work` with one instance after another until a call succeeds, and then aborts the signals of the
   * other calls. Rejects with the last error if every instance has failed. `work` must be safe to repeat.
   */
  async run<Result>(
    work: (endpoint: ServiceEndpoint<Metadata>, signal: AbortSignal) => Result | Promise<Result>,
    options?: RequestOptions,
  ): Promise<Result> {
    asFunction(work, 'work');
    const limits = this.caller.withTimeout(checkOptions(options));
    const hedgeAfterMs = this.hedgeAfterMs ?? defaultHedgeAfterMs(limits);
    const request = new BalancedRequest(this.caller, this.rotation, work, hedgeAfterMs);
    try {
      const result = await withDeadline(this.caller, limits, this.signal, ({ signal }) =>
        request.run(signal),
      );
      // It is what a call of `work` resolved with.
      return result as Result;
    } catch (error) {
      request.abort(error);
      throw request.explain(error, this.name);
    }
  }

  /** Also aborts the requests in flight. */
  close(): void {
    this.discovery.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}

function defaultHedgeAfterMs({ timeoutMs = Infinity }: RequestOptions): number {
  return timeoutMs === Infinity ? UNLIMITED_HEDGE_AFTER_MS : timeoutMs / OVERLAPPING_ATTEMPTS_MAX;
}
