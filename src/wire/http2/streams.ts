// One stream of an HTTP/2 connection: what it may receive, and what waits to be sent.
//
// Sending is a queue that the connection empties as windows allow (sending.ts): headers first, then
// data, then trailers or the end. An item of the queue is a chunk, or a number that stands for the
// five bytes before a gRPC message (so that an answer needs no array of five bytes):
//   flag * 2^32 + length  →  flag u8, length u32
// Chunks belong to the stream from the call on and must not change any more. Behind much that
// waits, small messages are copied into piles: each is one item of the queue, and grows while it is
// the last.
//
// Life: open → remoteEnded and localEnded, in any order → closed. A reset by either side closes at
// once. After that every call is without effect; nothing is reported any more.
// Source: RFC 9113 §5.1.

import { assert } from '../../base/assert.js';
import {
  HTTP2_WRITE_BYTES_PER_TURN,
  STREAM_OUTPUT_HIGH_BYTES,
  STREAM_PILE_BYTES,
  STREAM_PILED_FROM_BYTES,
  STREAM_PILED_MESSAGE_BYTES_MAX,
} from '../../base/limits.js';
import { writeU32 } from './frames.js';
import type { HeaderList, OutgoingHeaders } from '../headers.js';
import { ReceiveWindow } from './flow.js';

const LARGE_CHUNKS_MAX = 4;

export interface StreamEvents {
  /** Response headers or trailers (client side), trailers (server side). */
  onHeaders(headers: HeaderList): void;
  /** Bytes [start, end), valid only during the call. Whoever digests them says so: `digest`. */
  onData(bytes: Uint8Array, start: number, end: number): void;
  /** The other side sends no more. */
  onEnd(): void;
  /**
   * Closed before both sides had ended: by the other side, for a mistake of it, or
   * (CONNECTION_LOST) because the connection is gone.
   */
  onReset(code: number): void;
  /** What waits fell below the low mark, after `isFull` was seen. */
  onDrained(): void;
  /** The stream's window is narrow, until `restoreWindow` or `grant`. Without this, it is restored. */
  onWindowNarrowed?(): void;
}

/** Not a code of the wire. */
export const CONNECTION_LOST = -1;

/** Until the owner of a new stream has set its own. */
export const NO_EVENTS: StreamEvents = {
  onHeaders: () => undefined,
  onData: () => undefined,
  onEnd: () => undefined,
  onReset: () => undefined,
  onDrained: () => undefined,
};

/** The connection, as its streams see it. */
export interface StreamOwner {
  /** The stream has something to send. */
  wake(stream: Http2Stream): void;
  /** So many bytes more (or less) wait in the stream's queue. */
  countQueued(bytes: number): void;
  sendWindowUpdate(streamId: number, increment: number): void;
  resetStream(stream: Http2Stream, code: number): void;
}

/** Told of each change of what waits in the streams that share it. */
export interface OutputAccount {
  count(bytes: number): void;
}

export type QueueItem = Uint8Array | number;
export const PREFIX_BYTES = 5;
const PREFIX_FLAG = 2 ** 32;

interface Pile {
  readonly bytes: Uint8Array;
  /** The part of it that is in the queue. */
  item: Uint8Array;
  start: number;
  end: number;
}

export class Http2Stream {
  readonly id: number;
  private readonly owner: StreamOwner;
  /** Who listens; set by whoever takes the stream. */
  events: StreamEvents;
  private readonly receiveWindow: ReceiveWindow;
  /** Bytes that the other side takes; negative after it shrank its windows. */
  sendWindow: number;

  /** What is left of a request's content-length; -1 if it has none. */
  bodyBytesLeft = -1;
  /** The other side has ended, we have ended (END_STREAM is written), all is over. */
  remoteEnded = false;
  localEnded = false;
  isClosed = false;
  /** Bytes of the header list that came with the stream. */
  headersBytes = 0;

  // Below: for sending.ts.
  headersToSend: OutgoingHeaders | undefined = undefined;
  queue: QueueItem[] = [];
  /** First item of the queue that is not sent, and how many of its bytes are. */
  queueAt = 0;
  itemAt = 0;
  queuedBytes = 0;
  /** Bytes of the last message that are announced but not queued yet. The account includes them. */
  expectedBytes = 0;
  /** Where messages are piled up; gone when the queue is empty. */
  pile: Pile | undefined = undefined;
  /** Set once, before anything is sent. */
  account: OutputAccount | undefined = undefined;
  trailersToSend: OutgoingHeaders | undefined = undefined;
  mustEnd = false;
  isReady = false;
  wantsDrain = false;

  constructor(
    id: number,
    owner: StreamOwner,
    events: StreamEvents,
    options: { readonly sendWindow: number; readonly receiveWindowBytes: number },
  ) {
    this.id = id;
    this.owner = owner;
    this.events = events;
    this.sendWindow = options.sendWindow;
    this.receiveWindow = new ReceiveWindow(options.receiveWindowBytes);
  }

  /** Returns false if the body contradicts its content-length (RFC 9113 §8.1.1). */
  countBody(sizeBytes: number, isLast: boolean): boolean {
    if (this.bodyBytesLeft < 0) return true;
    this.bodyBytesLeft -= sizeBytes;
    return isLast ? this.bodyBytesLeft === 0 : this.bodyBytesLeft >= 0;
  }

  // ------------------------------------------------------------------------------- receiving

  /** Called by the connection. False: more than the window allows. */
  receive(bytes: number): boolean {
    return this.receiveWindow.receive(bytes);
  }

  /** So many received bytes need no more room here: the other side may send as many again. */
  digest(bytes: number): void {
    if (this.isClosed || this.remoteEnded) return;
    const increment = this.receiveWindow.digest(bytes);
    if (increment > 0) this.owner.sendWindowUpdate(this.id, increment);
  }

  /** The next `bytes` bytes shall come without waiting for more credit. */
  grant(bytes: number): void {
    if (this.isClosed || this.remoteEnded) return;
    const increment = this.receiveWindow.grant(bytes);
    if (increment > 0) this.owner.sendWindowUpdate(this.id, increment);
  }

  /** Called by the connection. */
  setInitialWindow(windowBytes: number): void {
    this.receiveWindow.setInitial(windowBytes);
  }

  /** Called by the connection, once the owner has set the events. */
  onWindowNarrowed(): void {
    if (this.events.onWindowNarrowed === undefined) this.restoreWindow();
    else this.events.onWindowNarrowed();
  }

  restoreWindow(): void {
    if (this.isClosed || this.remoteEnded) return;
    const increment = this.receiveWindow.restore();
    if (increment > 0) this.owner.sendWindowUpdate(this.id, increment);
  }

  // --------------------------------------------------------------------------------- sending

  sendHeaders(headers: OutgoingHeaders): void {
    if (this.isClosed) return;
    this.headersToSend = headers;
    this.owner.wake(this);
  }

  sendData(chunk: Uint8Array): void {
    if (this.isClosed || this.mustEnd || chunk.length === 0) return;
    this.queue.push(chunk);
    this.count(chunk.length);
    this.owner.wake(this);
  }

  /** A gRPC message in one chunk. */
  sendMessage(flag: number, message: Uint8Array): void {
    if (this.isClosed || this.mustEnd) return;
    this.queue.push(flag * PREFIX_FLAG + message.length);
    if (message.length > 0) this.queue.push(message);
    this.count(PREFIX_BYTES + message.length);
    this.owner.wake(this);
  }

  /** A gRPC message in pieces of `length` bytes together. */
  sendMessageChunks(flag: number, chunks: readonly Uint8Array[], length: number): void {
    if (this.isClosed || this.mustEnd) return;
    // Copying a few large chunks into a buffer of their own would save no memory.
    const fewBytesMax = chunks.length <= 2 ? STREAM_PILE_BYTES / 2 : STREAM_PILE_BYTES;
    const isLarge =
      length > (chunks.length > LARGE_CHUNKS_MAX ? STREAM_PILED_MESSAGE_BYTES_MAX : fewBytesMax);
    if (this.queuedBytes < STREAM_PILED_FROM_BYTES || isLarge) {
      this.enqueue(flag, chunks, length);
    } else this.pileUp(flag, chunks, length);
    this.count(PREFIX_BYTES + length);
    this.owner.wake(this);
  }

  /** The start of a plain gRPC message, whose last `tailBytes` follow through `sendExpected`. */
  sendMessageHead(chunks: readonly Uint8Array[], headBytes: number, tailBytes: number): void {
    if (this.isClosed) return;
    this.enqueue(0, chunks, headBytes + tailBytes);
    this.count(PREFIX_BYTES + headBytes);
    this.expectedBytes = tailBytes;
    this.account?.count(tailBytes);
    this.owner.wake(this);
  }

  sendExpected(chunk: Uint8Array): void {
    if (this.isClosed) return;
    assert(chunk.length <= this.expectedBytes, 'a message is not longer than announced');
    this.expectedBytes -= chunk.length;
    this.queue.push(chunk);
    this.queuedBytes += chunk.length;
    this.owner.countQueued(chunk.length);
    this.owner.wake(this);
  }

  private enqueue(flag: number, chunks: readonly Uint8Array[], length: number): void {
    this.queue.push(flag * PREFIX_FLAG + length);
    for (let i = 0; i < chunks.length; i++) {
      const chunk = chunks[i] as Uint8Array;
      if (chunk.length > 0) this.queue.push(chunk);
    }
  }

  private pileUp(flag: number, chunks: readonly Uint8Array[], length: number): void {
    const neededBytes = PREFIX_BYTES + length;
    let pile = this.pile;
    if (pile === undefined || pile.end + neededBytes > pile.bytes.length) {
      const bytes = new Uint8Array(Math.max(STREAM_PILE_BYTES, neededBytes));
      pile = { bytes, item: bytes, start: 0, end: 0 };
      this.pile = pile;
    }
    const isLast = this.queue.length > 0 && this.queue[this.queue.length - 1] === pile.item;
    if (!isLast) pile.start = pile.end;
    const { bytes } = pile;
    bytes[pile.end] = flag;
    writeU32(bytes, pile.end + 1, length);
    let at = pile.end + PREFIX_BYTES;
    for (let i = 0; i < chunks.length; i++) {
      const chunk = chunks[i] as Uint8Array;
      bytes.set(chunk, at);
      at += chunk.length;
    }
    pile.end = at;
    pile.item = bytes.subarray(pile.start, at);
    this.queue[isLast ? this.queue.length - 1 : this.queue.length] = pile.item;
  }

  /** No more data; with trailers, if given. On the server a client that still sends is reset. */
  end(trailers: OutgoingHeaders | undefined): void {
    if (this.isClosed || this.mustEnd) return;
    this.trailersToSend = trailers;
    this.mustEnd = true;
    this.owner.wake(this);
  }

  /** Ends both directions at once; what waits is dropped. `onReset` is not called. */
  reset(code: number): void {
    if (!this.isClosed) this.owner.resetStream(this, code);
  }

  /** More waits than is healthy, or than `markBytes`; `onDrained` will tell. */
  isFull(markBytes = STREAM_OUTPUT_HIGH_BYTES): boolean {
    if (this.queuedBytes < markBytes) return false;
    this.wantsDrain = true;
    return true;
  }

  /** A mark for `isFull` that leaves out what the window lets leave in this event-loop iteration. */
  backlogMark(): number {
    return Math.max(
      STREAM_OUTPUT_HIGH_BYTES,
      Math.min(this.sendWindow, HTTP2_WRITE_BYTES_PER_TURN),
    );
  }

  /** The window has grown. */
  wakeIfQueued(): void {
    if (this.queuedBytes > 0) this.owner.wake(this);
  }

  /** Called by the connection once the stream is over. */
  markClosed(): void {
    this.isClosed = true;
    if (this.queuedBytes > 0) this.count(-this.queuedBytes);
    if (this.expectedBytes > 0) this.account?.count(-this.expectedBytes);
    if (this.queue.length > 0) this.queue.length = 0;
    this.pile = undefined;
    this.queueAt = 0;
    this.headersToSend = undefined;
    this.trailersToSend = undefined;
  }

  /** So many bytes more (or less) wait. */
  count(bytes: number): void {
    this.queuedBytes += bytes;
    if (this.account !== undefined) this.account.count(bytes);
    this.owner.countQueued(bytes);
  }
}
