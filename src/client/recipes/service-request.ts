// The attempts of one call of `balancer.run`.
//
// A failed attempt is repeated on another instance. A slow one is hedged, as in gRPC: it continues
// while the next one starts, because a slow instance cannot be told from a frozen one.
//
// A request that fails everywhere counts against no instance, since the request may be at fault.

import type { Caller } from '../calls/calls.js';
import { hasReason, withHint } from '../calls/etcd-error.js';
import { sleep } from '../calls/waits.js';
import type { ServiceEndpoint } from './service-format.js';
import type { Rotation } from './service-rotation.js';

interface Attempt {
  readonly address: string;
  readonly canceler: AbortController;
  readonly startMs: number;
  hasFailed: boolean;
}

type Work<Metadata> = (endpoint: ServiceEndpoint<Metadata>, signal: AbortSignal) => unknown;

/** After every listed instance has failed, the watch may be about to report a replacement. */
const REPLACEMENT_WAIT_MS = 250;
/** Bounds one timer; the wait then starts again. */
const WAIT_MS_MAX = 60_000;

export class BalancedRequest<Metadata> {
  private readonly caller: Caller;
  private readonly rotation: Rotation<Metadata>;
  private readonly work: Work<Metadata>;
  private readonly hedgeAfterMs: number;
  private readonly attempts: Attempt[] = [];
  private readonly tried = new Set<string>();
  private readonly wakers = new Set<() => void>();
  private success: { readonly attempt: Attempt; readonly result: unknown } | undefined;
  private failure: { readonly error: unknown; readonly atMs: number } | undefined;

  constructor(
    caller: Caller,
    rotation: Rotation<Metadata>,
    work: Work<Metadata>,
    hedgeAfterMs: number,
  ) {
    this.caller = caller;
    this.rotation = rotation;
    this.work = work;
    this.hedgeAfterMs = hedgeAfterMs;
  }

  async run(signal: AbortSignal | undefined): Promise<unknown> {
    const unsubscribe = this.rotation.onChange(this.wake);
    try {
      while (this.success === undefined) {
        signal?.throwIfAborted();
        const waitMs = Math.min(this.advance(), WAIT_MS_MAX);
        await sleep(this.caller, waitMs, signal, this.wakers);
      }
    } finally {
      unsubscribe();
    }
    this.finish(this.success.attempt);
    return this.success.result;
  }

  /** A deadline that comes before the first hedge must still eject a frozen instance. */
  abort(reason: unknown): void {
    const isTimeout =
      hasReason(reason, 'deadlineExceeded') || Object(reason).name === 'TimeoutError';
    for (const { address, canceler, hasFailed } of this.attempts) {
      canceler.abort(reason);
      if (isTimeout && !hasFailed && this.attempts.length === 1) this.rotation.failed(address);
    }
  }

  /** A bare timeout would look like a failure of etcd. */
  explain(error: unknown, name: string): unknown {
    if (!hasReason(error, 'deadlineExceeded') || error === this.failure?.error) return error;
    const cause =
      this.tried.size === 0
        ? 'has no registered instance'
        : `did not respond in time; tried ${[...this.tried].join(', ')}`;
    return withHint(error, `the service ${JSON.stringify(name)} ${cause}`);
  }

  /** Starts an attempt if one is due, and returns how long to wait. Throws once all have failed. */
  private advance(): number {
    const nowMs = this.nowMs();
    const last = this.attempts.at(-1);
    const dueMs = last === undefined || last.hasFailed ? nowMs : last.startMs + this.hedgeAfterMs;
    if (dueMs > nowMs) return dueMs - nowMs;
    const endpoint = this.rotation.pick(this.tried);
    if (endpoint !== undefined) {
      this.start(endpoint);
      return this.hedgeAfterMs;
    }
    const { failure } = this;
    if (failure === undefined || this.attempts.some(({ hasFailed }) => !hasFailed)) return Infinity;
    const leftMs = failure.atMs + REPLACEMENT_WAIT_MS - nowMs;
    if (leftMs > 0) return leftMs;
    throw failure.error;
  }

  private start(endpoint: ServiceEndpoint<Metadata>): void {
    const { address } = endpoint;
    const canceler = new AbortController();
    const attempt = { address, canceler, startMs: this.nowMs(), hasFailed: false };
    this.attempts.push(attempt);
    this.tried.add(address);
    new Promise((resolve) => resolve(this.work(endpoint, canceler.signal))).then(
      (result) => {
        this.success ??= { attempt, result };
        this.wake();
      },
      (error) => {
        attempt.hasFailed = true;
        this.failure = { error, atMs: this.nowMs() };
        this.wake();
      },
    );
  }

  /** The winner's signal never aborts, so that the caller can still read a response's body. */
  private finish(winner: Attempt): void {
    this.rotation.succeeded(winner.address);
    let isOvertaken = true;
    for (const attempt of this.attempts) {
      if (attempt === winner) {
        isOvertaken = false;
        continue;
      }
      if (isOvertaken || attempt.hasFailed) this.rotation.failed(attempt.address);
      attempt.canceler.abort();
    }
  }

  private readonly wake = (): void => {
    for (const wake of this.wakers) wake();
  };

  private nowMs(): number {
    return this.caller.connection.host.clock.monotonicUs() / 1000;
  }
}
