// One HTTP request and its answer, as a handler sees it, whatever version of HTTP carries it.

import { EMPTY_BYTES } from '../../base/bytes.js';
import type { Connection, ConnectionEvents } from '../../host/host.js';
import type { HttpHeader } from '../../wire/http1.js';
import type { Peer } from '../server-call.js';

export type { HttpHeader } from '../../wire/http1.js';

export interface BodyEvents {
  /** Only valid during the call. */
  onData(bytes: Uint8Array): void;
  onEnd(): void;
  /** The client went away before the body was complete. */
  onAbort(): void;
}

export type Body = Uint8Array | 'too-large' | 'aborted';

export interface Upgraded {
  readonly connection: Connection;
  readonly firstBytes: Uint8Array;
  /** Writes to the connection, and charges what it buffers to the server's budget. */
  readonly write: (chunks: readonly Uint8Array[]) => boolean;
}

export interface HttpExchange {
  readonly method: string;
  /** As sent. */
  readonly target: string;
  /** What is meant by it, as latin1. */
  readonly path: string;
  /** As sent: here `%2F` is no slash. Routes are found by it. */
  readonly encodedPath: string;
  /** Not decoded. */
  readonly query: string;
  readonly version: 'HTTP/1.0' | 'HTTP/1.1' | 'HTTP/2.0';
  readonly host: string;
  readonly peer: Peer;
  /** HTTP/1: the client has closed its side. It may still read, but one that has left looks the same. */
  readonly isHalfClosed?: boolean;
  /** First value of a header (lower-case name), as latin1. */
  header(name: string): string | undefined;
  headerAll(name: string): readonly string[];
  /** name, value, name, value, … in order of arrival; names in lower case. */
  readonly headers: readonly string[];

  /** The whole body, which then belongs to the caller; answers once, later. */
  readBody(limitBytes: number, done: (body: Body) => void): void;
  /** The body in pieces. */
  receive(events: BodyEvents): void;
  /** No body until `resume`. */
  pause(): void;
  resume(): void;

  /** Goes with whatever is answered: said once, in front of all handlers. */
  addHeaders(headers: readonly HttpHeader[]): void;
  /** The whole answer. Date, Content-Length and Connection are added. The body must not change. */
  respond(status: number, headers: readonly HttpHeader[], body: Uint8Array): void;
  /** An answer in pieces: its head leaves now. Chunked, unless there is a Content-Length. */
  start(status: number, headers: readonly HttpHeader[]): void;
  /** False: much waits to be sent; `onDrain` tells when to go on. The bytes must not change. */
  write(...pieces: Uint8Array[]): boolean;
  /** HTTP/1 only: the next writes, of exactly this size in all, form one chunk. */
  beginChunk?(sizeBytes: number): void;
  onDrain(run: () => void): void;
  end(): void;
  /** Cuts the connection (or resets the stream): an answer that cannot be finished. */
  abort(): void;
  /** The client went away before the answer was complete; at most once. */
  onClose(run: () => void): void;
  /** Answered or lost: everything that acts is without effect. */
  isOver(): boolean;
  /**
   * HTTP/1.1: the connection speaks something else from now on, and its events are told `events`.
   * The bytes were read from it already.
   */
  upgrade(events: ConnectionEvents): Upgraded;
}

/** Bytes of a body in one array. They may come one by one, and an array for each would take 200. */
export class KeptBytes {
  private bytes: Uint8Array = EMPTY_BYTES;
  sizeBytes = 0;

  add(piece: Uint8Array): void {
    const { bytes, sizeBytes } = this;
    const neededBytes = sizeBytes + piece.length;
    if (neededBytes > bytes.length) {
      this.bytes = new Uint8Array(Math.max(neededBytes, Math.ceil(1.5 * bytes.length)));
      this.bytes.set(bytes);
    }
    this.bytes.set(piece, sizeBytes);
    this.sizeBytes = neededBytes;
  }

  /** All of them, which are not here any more. */
  take(): Uint8Array {
    const { bytes, sizeBytes } = this;
    this.bytes = EMPTY_BYTES;
    this.sizeBytes = 0;
    return bytes.subarray(0, sizeBytes);
  }
}

/** Collects a body up to a limit: the `readBody` of every kind of exchange. */
export class BodyCollector implements BodyEvents {
  private readonly limitBytes: number;
  private readonly done: (body: Body) => void;
  private readonly kept = new KeptBytes();
  private isDone = false;

  constructor(limitBytes: number, done: (body: Body) => void) {
    this.limitBytes = limitBytes;
    this.done = done;
  }

  onData(bytes: Uint8Array): void {
    if (this.isDone) return;
    if (this.kept.sizeBytes + bytes.length > this.limitBytes) this.finish('too-large');
    else this.kept.add(bytes);
  }

  onEnd(): void {
    this.finish(this.kept.take());
  }

  onAbort(): void {
    this.finish('aborted');
  }

  private finish(body: Body): void {
    if (this.isDone) return;
    this.isDone = true;
    this.kept.take();
    this.done(body);
  }
}
