// A stream that may be opened before there is a connection for it: what is sent meanwhile is kept,
// and goes out in order. It is opened once; when it ends, its owner decides what comes next.

import type {
  ClientStream,
  ClientStreamEvents,
  GrpcChannel,
  GrpcStatus,
} from '../rpc/grpc/grpc-channel.js';
import type { Access } from './access.js';
import { CANCELED } from './balance.js';
import type { StreamOptions } from './call-port.js';

export class LaterStream implements ClientStream {
  private readonly access: Access;
  private readonly path: string;
  private readonly options: StreamOptions;
  private readonly events: ClientStreamEvents;
  private stream: ClientStream | undefined = undefined;
  private waiting: { cancel(): void } | undefined = undefined;
  private early: Uint8Array[] = [];
  private isHalfClosed = false;
  private isPaused = false;
  private isOver = false;

  constructor(access: Access, path: string, options: StreamOptions, events: ClientStreamEvents) {
    this.access = access;
    this.path = path;
    this.options = options;
    this.events = events;
  }

  begin(): void {
    const deadlineUs = this.access.deadlineUsOf(this.options);
    const channel = this.access.pick();
    if (channel !== undefined) {
      this.open(channel, deadlineUs);
      return;
    }
    const { readyTimeoutMs: timeoutMs } = this.options;
    const readyUs = timeoutMs === undefined ? deadlineUs : this.access.deadlineUsOf({ timeoutMs });
    this.waiting = this.access.wait(Math.min(deadlineUs, readyUs), (ready, refusal) => {
      this.waiting = undefined;
      if (ready !== undefined) this.open(ready, deadlineUs);
      else this.end(refusal);
    });
  }

  private open(channel: GrpcChannel, deadlineUs: number): void {
    const options = this.access.optionsFor(this.options, deadlineUs, false);
    const stream = channel.stream(this.path, options, this.events);
    this.stream = stream;
    if (this.isPaused) stream.pause();
    for (const message of this.early) stream.send(message);
    this.early = [];
    if (this.isHalfClosed) stream.halfClose();
  }

  private end(status: GrpcStatus): void {
    if (this.isOver) return;
    this.isOver = true;
    this.early = [];
    this.events.onStatus(status);
  }

  send(message: Uint8Array): boolean {
    if (this.stream !== undefined) return this.stream.send(message);
    if (!this.isOver) this.early.push(message);
    return true;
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
    if (this.stream !== undefined) {
      this.stream.cancel();
      return;
    }
    this.waiting?.cancel();
    this.access.balance.options.host.timers.endOfTurn(() => this.end(CANCELED));
  }
}
