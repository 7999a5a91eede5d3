// Sends the tail of a unary response. The call is already over, so this takes its stream's events.
//
// Bytes that are not produced yet count as unsent. The producer may deliver all of them at any time,
// so the limits on unread responses apply as if the whole response were buffered.

import type { OutgoingHeaders } from '../../wire/headers.js';
import type { Http2Stream, StreamEvents } from '../../wire/http2/streams.js';
import type { ResponseTail } from '../server-call.js';

export class TailSender implements StreamEvents {
  private readonly stream: Http2Stream;
  private readonly tail: ResponseTail;
  private readonly trailers: OutgoingHeaders;

  constructor(stream: Http2Stream, tail: ResponseTail, trailers: OutgoingHeaders) {
    this.stream = stream;
    this.tail = tail;
    this.trailers = trailers;
  }

  start(): void {
    const { stream, tail } = this;
    stream.events = this;
    tail.attach((chunks) => this.write(chunks));
    if (!stream.mustEnd && !stream.isFull()) tail.resume();
  }

  private write(chunks: readonly Uint8Array[]): boolean {
    const { stream } = this;
    this.tail.reclaim(stream.queuedBytes);
    for (const chunk of chunks) stream.sendExpected(chunk);
    if (stream.expectedBytes === 0) stream.end(this.trailers);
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
