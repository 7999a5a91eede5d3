// A unary call that may be sent more than once.
//
// - What the server has surely not seen is sent again, whatever it is.
// - What was answered with Unavailable may have been done: only calls that do no harm twice are
//   repeated, the others end with that status and their caller decides.
// - A learner refuses nearly everything: with several endpoints another one is asked.
// - A repeatable call on an endpoint that fails a health check moves to another one.
// - A token that the server no longer knows is replaced, once for each sending.
// - Rights that change while a call is under way let it fail: it is sent again.
// A pause lies before each round over half of the endpoints. Source: etcd client/v3 retry rules.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { CLIENT_RETRIES_MAX, CLIENT_RETRY_PAUSE_MS } from '../../base/limits.js';
import type { TimerHandle } from '../../host/host.js';
import type {
  CallOptions,
  ClientCall,
  GrpcChannel,
  GrpcStatus,
} from '../../rpc/grpc/grpc-channel.js';
import type { Access } from './access.js';
import { CANCELED, UNHEALTHY } from '../calls/statuses.js';
import type { Target, UnaryDone } from '../calls/call-port.js';
import { hadNoEffect, isFromLearner } from '../calls/transient.js';

/** A token that the proxy forwards may be an old JWT, which only its client can replace. */
const FORWARDED_SENDINGS_MAX = 2;

export class RetriedCall implements ClientCall {
  private readonly access: Access;
  private readonly target: Target;
  private readonly request: Uint8Array;
  private readonly options: CallOptions;
  private readonly deadlineUs: number;
  private done: UnaryDone | undefined;
  private sendings = 0;
  private moves = 0;
  private hasNewToken = false;
  private sentWith: CallOptions['metadata'] = undefined;
  /** What the call waits for: a channel, an answer, or the end of a pause. */
  private pending: { cancel(): void } | undefined = undefined;

  constructor(
    access: Access,
    target: Target,
    request: Uint8Array,
    options: CallOptions,
    done: UnaryDone,
  ) {
    this.access = access;
    this.target = target;
    this.request = request;
    this.options = options;
    this.deadlineUs = access.deadlineUsOf(options);
    this.done = done;
  }

  /** HOT: bench/micro/grpc. Nearly always a channel is ready. */
  begin(): void {
    this.sendings++;
    const channel = this.access.pick();
    if (channel !== undefined) {
      this.send(channel);
      return;
    }
    this.pending = this.access.wait(this.deadlineUs, undefined, (ready, refusal) => {
      if (ready === undefined) this.judge(refusal);
      else this.send(ready);
    });
  }

  /** The call ends with Canceled at the end of this turn, if it has not ended. */
  cancel(): void {
    const { pending } = this;
    if (this.done === undefined) return;
    const { timers } = this.access.balance.options.host;
    const { done } = this;
    this.done = undefined;
    pending?.cancel();
    timers.endOfTurn(() => done(CANCELED, EMPTY_BYTES));
  }

  private send(channel: GrpcChannel): void {
    const { health, endpointCount } = this.access.balance;
    const refusal = health.clusters.refusal();
    if (refusal !== undefined) {
      this.access.balance.options.host.timers.endOfTurn(() => this.end(refusal, EMPTY_BYTES));
      return;
    }
    this.sentWith = this.access.credentials.metadata;
    const options = this.access.optionsFor(
      this.options,
      this.deadlineUs,
      this.sendings === 1 && this.pending === undefined,
    );
    const { path, isRepeatable, isQuick, failsFast } = this.target;
    let isMoved = false;
    const move = (): void => {
      // Bounded, because it may be this call's own response that delays the probes.
      isMoved = failsFast === true || (isRepeatable && this.moves++ < endpointCount);
      if (isMoved) call.cancel();
    };
    const isMonitored = (endpointCount > 1 || isRepeatable || failsFast) && isQuick !== false;
    const monitored = isMonitored ? health.monitor(channel.address, 'unary', move) : undefined;
    const call = channel.unary(path, this.request, options, (status, message) => {
      if (monitored !== undefined) health.release(monitored, status);
      if (status.code === Code.ok) health.onResponse(channel, message);
      if (this.done === undefined) return;
      if (status.code === Code.ok) this.end(status, message);
      else this.judge(isMoved ? UNHEALTHY : status);
    });
    this.pending = call;
  }

  private judge(status: GrpcStatus): void {
    const { credentials } = this.access;
    if (!this.hasNewToken && credentials.refuses(status)) {
      this.hasNewToken = true;
      // Another call may have been refused before, and brought a new one.
      if (credentials.metadata === this.sentWith) credentials.forget();
      this.begin();
    } else if (this.sendings < CLIENT_RETRIES_MAX && this.mayRepeat(status)) this.repeat();
    else this.end(credentials.temporaryFailure(status) ?? status, EMPTY_BYTES);
  }

  private mayRepeat(status: GrpcStatus): boolean {
    if (this.access.credentials.wasOvertaken(status)) {
      const forwardsToken = this.options.metadata?.some(
        ([name]) => name === 'token' || name === 'authorization',
      );
      return !forwardsToken || this.sendings < FORWARDED_SENDINGS_MAX;
    }
    if (status.code === Code.unavailable) return this.target.isRepeatable || hadNoEffect(status);
    return isFromLearner(status) && this.access.balance.endpointCount > 1;
  }

  private repeat(): void {
    this.hasNewToken = false;
    const { balance } = this.access;
    const round = Math.floor(balance.endpointCount / 2) + 1;
    if (this.sendings % round !== 0) {
      this.begin();
      return;
    }
    const { timers, random } = balance.options.host;
    const tenth = CLIENT_RETRY_PAUSE_MS / 10;
    const delayMs = CLIENT_RETRY_PAUSE_MS - tenth + random.below(2 * tenth + 1);
    const timer: TimerHandle = timers.after(delayMs, () => this.begin());
    this.pending = timer;
  }

  private end(status: GrpcStatus, message: Uint8Array): void {
    const { done } = this;
    this.done = undefined;
    this.access.credentials.wasAccepted ||= status.code === Code.ok;
    done?.(status, message);
  }
}
