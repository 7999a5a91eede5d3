// Delivers the request messages of a server-side gRPC call to its handler.
//
// Messages queue up while the handler is paused or not yet listening. HTTP/2 flow control bounds
// the queue, because a message's bytes return to the stream's window only on delivery.

import { Code } from '../../base/errors.js';
import { type GrpcStatus, gunzipComplaint, MessageFlag } from '../../wire/grpc.js';
import type { CallEvents } from '../server-call.js';
import type { GrpcServerOptions } from './grpc-options.js';

export interface DeliveryObserver {
  /** Called just before the handler receives a message. */
  onDelivered(message: Uint8Array, wireBytes: number): void;
}

interface QueuedMessage {
  readonly message: Uint8Array;
  readonly wireBytes: number;
}

export class InboundMessages {
  private readonly observer: DeliveryObserver;
  private events: CallEvents | undefined = undefined;
  /** Stays defined while it drains, so that a new message cannot overtake a queued one. */
  private queue: QueuedMessage[] | undefined = undefined;
  private isPaused = false;
  private isHalfClosePending = false;

  constructor(observer: DeliveryObserver) {
    this.observer = observer;
  }

  deliverTo(events: CallEvents): void {
    this.events = events;
    this.drain();
  }

  push(message: Uint8Array, wireBytes: number): void {
    if (this.events === undefined || this.isPaused || this.queue !== undefined) {
      this.queue ??= [];
      this.queue.push({ message, wireBytes });
    } else this.deliver(this.events, message, wireBytes);
  }

  /** The handler is notified after the last queued message. */
  halfClose(): void {
    this.isHalfClosePending = true;
    if (this.queue === undefined) this.drain();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.drain();
  }

  /** The call has ended: drops whatever is undelivered. */
  close(): void {
    this.queue = undefined;
    this.isHalfClosePending = false;
  }

  private drain(): void {
    while (this.events !== undefined && !this.isPaused) {
      const next = this.queue?.shift();
      if (next !== undefined) {
        this.deliver(this.events, next.message, next.wireBytes);
        continue;
      }
      const isHalfClosed = this.isHalfClosePending;
      this.queue = undefined;
      this.isHalfClosePending = false;
      if (isHalfClosed) this.events.onHalfClose();
      return;
    }
  }

  private deliver(events: CallEvents, message: Uint8Array, wireBytes: number): void {
    this.observer.onDelivered(message, wireBytes);
    events.onMessage(message);
  }
}

/** Returns the original of a message whose flag is not `plain`, or the status that fails the call. */
export function decompress(
  flag: number,
  message: Uint8Array,
  encoding: string,
  { compression, receiveBytesMax }: GrpcServerOptions,
): Uint8Array | GrpcStatus {
  if (flag !== MessageFlag.compressed) {
    return { code: Code.internal, message: `grpc: received unexpected payload format ${flag}` };
  }
  if (encoding !== 'gzip') {
    return {
      code: Code.internal,
      message: 'grpc: compressed flag set with identity or empty encoding',
    };
  }
  const result = compression.gunzip(message, receiveBytesMax);
  if (result instanceof Uint8Array) return result;
  if (result === 'too-large') {
    return {
      code: Code.resourceExhausted,
      message: `grpc: received message after decompression larger than max ${receiveBytesMax}`,
    };
  }
  return { code: Code.internal, message: gunzipComplaint(message, result) };
}
