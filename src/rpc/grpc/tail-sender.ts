// Sends the tail of a message. A unary call is already over by then, so this can take its stream's events.
//
// Bytes that are not produced yet count as unsent. The producer may deliver all of them at any time,
// so the limits on unread responses apply as if the whole response were buffered.

import { ErrorCode } from '../../wire/http2/frames.js';
import type { Http2Stream, StreamEvents } from '../../wire/http2/streams.js';
import type { ResponseTail } from '../server-call.js';

export class TailSender implements StreamEvents {
  private readonly stream: Http2Stream;
  private readonly tail: ResponseTail;
  private readonly done: () => void;

  constructor(stream: Http2Stream, tail: ResponseTail, done: () => void) {
    this.stream = stream;
    this.tail = tail;
    this.done = done;
  }

  start(): void {
    const { stream, tail } = this;
    tail.attach(
      (chunks) => this.write(chunks),
      () => this.abort(),
    );
    if (!stream.isFull()) tail.resume();
  }

  /** No status can follow a part of a message. After this code, clients resume a watch but repeat no write. */
  private abort(): void {
    this.stream.reset(ErrorCode.internalError);
    this.stream.events.onReset(ErrorCode.internalError);
  }

  private write(chunks: readonly Uint8Array[]): boolean {
    const { stream } = this;
    this.tail.reclaim(stream.queuedBytes);
    for (const chunk of chunks) stream.sendExpected(chunk);
    if (stream.expectedBytes === 0) this.done();
    return !stream.isFull();
  }

  onDrained(): void {
    this.tail.resume();
  }

  onReset(): void {
    this.tail.cancel();
  }

  onData(_bytes: Uint8Array, start: number, end: number): void {
    this.stream.digest(end - start);
  }

  onHeaders(): void {}

  onEnd(): void {}
}
