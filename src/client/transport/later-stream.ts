// A stream that may be opened before there is a connection for it: what is sent meanwhile is kept,
// and goes out in order. It is sent again only if a learner refused it, its token has expired or no server
// saw it; otherwise its owner decides what comes next.

import { Code } from '../../base/errors.js';
import { CLIENT_RETRIES_MAX, CLIENT_RETRY_PAUSE_MS } from '../../base/limits.js';
import type {
  ClientStream,
  ClientStreamEvents,
  GrpcChannel,
  GrpcStatus,
} from '../../rpc/grpc/grpc-channel.js';
import type { Access } from './access.js';
import { CANCELED, UNHEALTHY } from '../calls/statuses.js';
import type { StreamOptions, Tried } from '../calls/call-port.js';
import type { MonitoredCall } from './endpoint-health.js';
import { isFromLearner } from '../calls/transient.js';

/** Requests that a stream keeps until its first response, to resend them if a learner refuses. */
const CLIENT_STREAM_REPLAY_MAX = 1024;

export class LaterStream implements ClientStream {
  private readonly access: Access;
  private readonly path: string;
  private readonly options: StreamOptions;
  private readonly events: ClientStreamEvents;
  private stream: ClientStream | undefined = undefined;
  private waiting: { cancel(): void } | undefined = undefined;
  private monitored: MonitoredCall | undefined = undefined;
  private early: Uint8Array[] = [];
  private readonly deadlineUs: number;
  private readonly tried: Tried;
  /** While positive, `early` holds every request so far. */
  private retriesLeft = CLIENT_RETRIES_MAX;
  private isHalfClosed = false;
  private isPaused = false;
  private isOver = false;
  private hasNewToken = false;
  private sentWith: StreamOptions['metadata'] = undefined;

  constructor(access: Access, path: string, options: StreamOptions, events: ClientStreamEvents) {
    this.access = access;
    this.path = path;
    this.options = options;
    this.events = events;
    this.deadlineUs = access.deadlineUsOf(options);
    this.tried = options.tried ?? new Set();
  }

  begin(): void {
    const { deadlineUs, tried } = this;
    const channel = this.access.pick(tried);
    if (channel !== undefined) {
      this.open(channel, deadlineUs);
      return;
    }
    const { readyTimeoutMs: timeoutMs } = this.options;
    const readyUs = timeoutMs === undefined ? deadlineUs : this.access.deadlineUsOf({ timeoutMs });
    this.waiting = this.access.wait(Math.min(deadlineUs, readyUs), tried, (ready, refusal) => {
      this.waiting = undefined;
      if (ready !== undefined) this.open(ready, deadlineUs);
      else this.onStatus(refusal);
    });
  }

  private open(channel: GrpcChannel, deadlineUs: number): void {
    const options = this.access.optionsFor(this.options, deadlineUs, false);
    this.sentWith = this.access.credentials.metadata;
    const { health, movable } = this.access.balance;
    let isMoved = false;
    const move = (): void => {
      isMoved = true;
      stream.cancel();
    };
    const { failsFast = false } = this.options;
    if (failsFast) this.monitored = health.monitor(channel.address, 'stream', move);
    // Only an owner that reopens its stream passes the endpoints that it has tried.
    const leave = this.options.onRemoved ?? move;
    if (this.options.tried !== undefined) movable.set(leave, channel.address);
    const stream = channel.stream(this.path, options, {
      onMessage: (message) => {
        if (this.retriesLeft > 0) this.stopRetrying();
        this.events.onMessage(message);
      },
      onDrain: () => this.events.onDrain?.(),
      onStatus: (status) => {
        movable.delete(leave);
        this.release(status);
        this.onStatus(isMoved ? UNHEALTHY : status);
      },
    });
    this.stream = stream;
    if (this.isPaused) stream.pause();
    for (const message of this.early) stream.send(message);
    if (this.isHalfClosed) stream.halfClose();
  }

  private release(status: GrpcStatus): void {
    if (this.monitored !== undefined) this.access.balance.health.release(this.monitored, status);
    this.monitored = undefined;
  }

  private stopRetrying(): void {
    this.retriesLeft = 0;
    this.early = [];
  }

  private onStatus(status: GrpcStatus): void {
    const { endpointCount, options } = this.access.balance;
    const isUnseen = status.code === Code.unavailable && status.isUnseen === true;
    const mayRetry =
      isUnseen || (isFromLearner(status) && endpointCount > 1) || this.renewsToken(status);
    if (!mayRetry || --this.retriesLeft <= 0) {
      // After a response, the token has only expired.
      const failure = this.retriesLeft > 0 && this.access.credentials.temporaryFailure(status);
      this.end(failure || status);
      return;
    }
    this.stream = undefined;
    this.waiting = options.host.timers.after(CLIENT_RETRY_PAUSE_MS, () => this.begin());
  }

  private renewsToken(status: GrpcStatus): boolean {
    const { credentials } = this.access;
    if (this.hasNewToken || !credentials.refuses(status)) return false;
    this.hasNewToken = true;
    if (credentials.metadata === this.sentWith) credentials.forget();
    return true;
  }

  private end(status: GrpcStatus): void {
    if (this.isOver) return;
    this.isOver = true;
    this.early = [];
    this.events.onStatus(status);
  }

  send(message: Uint8Array): boolean {
    if (this.isOver) return true;
    if (this.retriesLeft > 0) this.early.push(message);
    if (this.stream === undefined) return true;
    if (this.early.length > CLIENT_STREAM_REPLAY_MAX) this.stopRetrying();
    return this.stream.send(message);
  }

  halfClose(): void {
    this.isHalfClosed = true;
    this.stream?.halfClose();
  }

  pause(): void {
    this.isPaused = true;
    this.stream?.pause();
  }

  resume(): void {
    this.isPaused = false;
    this.stream?.resume();
  }

  cancel(): void {
    this.release(CANCELED);
    if (this.stream !== undefined) {
      this.stream.cancel();
      // A paused stream that has ended holds its status back.
      this.end(CANCELED);
      return;
    }
    this.waiting?.cancel();
    this.access.balance.options.host.timers.endOfTurn(() => this.end(CANCELED));
  }
}
