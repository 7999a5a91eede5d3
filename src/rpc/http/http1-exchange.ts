// HttpExchange over HTTP/1: the answer's framing, and a body that waits until somebody wants it.
//
// The session (http-server.ts) owns the connection and tells this object what arrives; this object
// writes. Framing of answers as net/http does it: Content-Length if the whole answer is known, else
// chunked on 1.1 and the end of the connection on 1.0; HEAD, 204 and 304 have no body.

import { assert } from '../../base/assert.js';
import { fromLatin1 } from '../../base/bytes.js';
import type { Connection, ConnectionEvents, Timers } from '../../host/host.js';
import { reasonPhrase } from '../../wire/http-text.js';
import {
  CHUNK_END,
  chunkLine,
  chunkOf,
  encodeHead,
  type Http1Head,
  type HttpHeader,
  LAST_CHUNK,
} from '../../wire/http1.js';
import {
  type Body,
  BodyCollector,
  type BodyEvents,
  type HttpExchange,
  KeptBytes,
  type Upgraded,
} from './http-exchange.js';
import type { Peer } from '../server-call.js';

/** The session, as its exchange sees it. */
export interface ExchangeOwner {
  readonly connection: Connection;
  readonly peer: Peer;
  readonly timers: Timers;
  dateHeader(): string;
  /** False: much waits to be sent. */
  write(chunks: readonly Uint8Array[]): boolean;
  /** False: no further request will be read. */
  mayKeep(): boolean;
  /** Whether the rest of the request is known to be short enough to skip. */
  mayDiscardBody(): boolean;
  /** The answer is complete. `keeps`: the connection may carry another request. */
  onAnswered(keeps: boolean): void;
  onUpgrade(events: ConnectionEvents): Uint8Array;
}

const CONTINUE = encodeHead('HTTP/1.1 100 Continue', []);

export class Http1Exchange implements HttpExchange {
  readonly method: string;
  readonly target: string;
  readonly path: string;
  readonly encodedPath: string;
  readonly query: string;
  readonly version: 'HTTP/1.0' | 'HTTP/1.1';
  readonly peer: Peer;
  isHalfClosed = false;
  private readonly owner: ExchangeOwner;
  private readonly head: Http1Head;

  private answer: 'none' | 'started' | 'ended' = 'none';
  private added: readonly HttpHeader[] = [];
  private framing: 'length' | 'chunked' | 'close' | 'none' = 'none';
  /** The rest of the chunk that `beginChunk` announced, and its size line until that is sent. */
  private chunkLeftBytes = 0;
  private chunkHead: Uint8Array[] = [];
  private keeps: boolean;
  private wantsContinue: boolean;
  private drainListener: (() => void) | undefined = undefined;
  private closeListener: (() => void) | undefined = undefined;

  private receiver: BodyEvents | undefined = undefined;
  private isPaused = false;
  private bodyEnded = false;
  private readonly held = new KeptBytes();
  private endTold = false;

  constructor(owner: ExchangeOwner, head: Http1Head) {
    this.owner = owner;
    this.head = head;
    this.method = head.method;
    this.target = head.target;
    this.path = head.asked.path;
    this.encodedPath = head.asked.encodedPath;
    this.query = head.asked.query;
    this.version = head.minorVersion === 1 ? 'HTTP/1.1' : 'HTTP/1.0';
    this.peer = owner.peer;
    this.keeps =
      head.minorVersion === 1
        ? !head.headers.has('connection', 'close')
        : head.headers.has('connection', 'keep-alive');
    this.wantsContinue = head.minorVersion === 1 && head.headers.has('expect', '100-continue');
  }

  get host(): string {
    return this.head.asked.host || (this.head.headers.get('host') ?? '');
  }

  get headers(): readonly string[] {
    return this.head.headers.fields;
  }

  header(name: string): string | undefined {
    return this.head.headers.get(name);
  }

  headerAll(name: string): readonly string[] {
    return this.head.headers.getAll(name);
  }

  isOver(): boolean {
    return this.answer === 'ended';
  }

  // -------------------------------------------------------------------------------- request body

  readBody(limitBytes: number, done: (body: Body) => void): void {
    this.receive(new BodyCollector(limitBytes, done));
  }

  receive(events: BodyEvents): void {
    this.receiver = events;
    if (this.wantsContinue && this.answer === 'none') {
      this.wantsContinue = false;
      this.owner.write([CONTINUE]);
    }
    if (this.held.sizeBytes > 0 || this.bodyEnded)
      this.owner.timers.endOfTurn(() => this.deliver());
  }

  pause(): void {
    this.isPaused = true;
    this.owner.connection.pause();
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.owner.timers.endOfTurn(() => this.deliver());
  }

  private deliver(): void {
    const isWanted = this.receiver !== undefined && !this.isPaused;
    if (isWanted && this.held.sizeBytes > 0) this.receiver?.onData(this.held.take());
    if (this.isPaused || this.receiver === undefined || this.held.sizeBytes > 0) return;
    this.owner.connection.resume();
    if (this.bodyEnded) this.tellEnd();
  }

  private tellEnd(): void {
    if (this.endTold) return;
    this.endTold = true;
    this.receiver?.onEnd();
  }

  /** From the session. */
  takeBody(bytes: Uint8Array): void {
    if (this.answer === 'ended') return;
    if (this.receiver === undefined || this.isPaused || this.held.sizeBytes > 0) {
      this.held.add(bytes);
      this.owner.connection.pause();
    } else {
      this.receiver.onData(bytes);
    }
  }

  /** From the session. */
  takeBodyEnd(): void {
    this.bodyEnded = true;
    if (this.receiver !== undefined && !this.isPaused && this.held.sizeBytes === 0) this.tellEnd();
  }

  /** The handler does not want more of the body now. */
  isHeldBack(): boolean {
    return this.answer === 'none' && (this.isPaused || this.receiver === undefined);
  }

  /** The head of the answer has left, its end has not. */
  isStreaming(): boolean {
    return this.answer === 'started';
  }

  /** From the session: the connection is gone. */
  lose(): void {
    const wasOpen = this.answer !== 'ended';
    this.answer = 'ended';
    if (!this.bodyEnded) this.receiver?.onAbort();
    if (wasOpen) this.closeListener?.();
  }

  // -------------------------------------------------------------------------------------- answer

  addHeaders(headers: readonly HttpHeader[]): void {
    this.added = [...this.added, ...headers];
  }

  respond(status: number, headers: readonly HttpHeader[], body: Uint8Array): void {
    if (this.answer !== 'none') return;
    if (!this.owner.mayDiscardBody()) this.keeps = false;
    const hasBody = this.maySendBody(status);
    const length = status === 204 || status === 304 ? [] : [lengthHeader(body.length)];
    const head = this.encode(status, [...this.added, ...headers, this.dateField(), ...length]);
    this.answer = 'started';
    this.owner.write(hasBody && body.length > 0 ? [head, body] : [head]);
    this.finish();
  }

  start(status: number, headers: readonly HttpHeader[]): void {
    if (this.answer !== 'none') return;
    this.answer = 'started';
    const fields = [...this.added, ...headers, this.dateField()];
    if (!this.maySendBody(status)) this.framing = 'none';
    else if (headers.some(([name]) => name.toLowerCase() === 'content-length')) {
      this.framing = 'length';
    } else if (this.head.minorVersion === 1) {
      this.framing = 'chunked';
      fields.push(['Transfer-Encoding', 'chunked']);
    } else {
      this.framing = 'close';
      this.keeps = false;
    }
    this.owner.write([this.encode(status, fields)]);
  }

  write(...pieces: Uint8Array[]): boolean {
    if (this.answer !== 'started' || this.framing === 'none') return true;
    if (pieces.every(({ length }) => length === 0)) return true;
    if (this.chunkLeftBytes > 0) return this.continueChunk(pieces);
    return this.owner.write(this.framing === 'chunked' ? chunkOf(...pieces) : pieces);
  }

  beginChunk(sizeBytes: number): void {
    if (this.answer !== 'started' || this.framing !== 'chunked') return;
    assert(this.chunkLeftBytes === 0, 'the previous chunk must be complete');
    this.chunkLeftBytes = sizeBytes;
    this.chunkHead = [fromLatin1(chunkLine(sizeBytes))];
  }

  private continueChunk(pieces: readonly Uint8Array[]): boolean {
    for (const { length } of pieces) this.chunkLeftBytes -= length;
    assert(this.chunkLeftBytes >= 0, 'a chunk must not exceed its announced size');
    const end = this.chunkLeftBytes === 0 ? [CHUNK_END] : [];
    return this.owner.write([...this.chunkHead.splice(0), ...pieces, ...end]);
  }

  onDrain(run: () => void): void {
    this.drainListener = run;
  }

  /** From the session. */
  drained(): void {
    if (this.answer === 'started') this.drainListener?.();
  }

  end(): void {
    if (this.answer !== 'started') return;
    if (this.framing === 'chunked') this.owner.write([LAST_CHUNK]);
    this.finish();
  }

  abort(): void {
    if (this.answer === 'ended') return;
    this.answer = 'ended';
    this.owner.connection.reset();
  }

  onClose(run: () => void): void {
    this.closeListener = run;
  }

  upgrade(events: ConnectionEvents): Upgraded {
    assert(this.answer === 'none', 'an answered exchange cannot be upgraded');
    this.answer = 'ended';
    const firstBytes = this.owner.onUpgrade(events);
    return {
      connection: this.owner.connection,
      firstBytes,
      write: (chunks) => this.owner.write(chunks),
    };
  }

  private finish(): void {
    this.answer = 'ended';
    this.owner.onAnswered(this.keeps);
  }

  private maySendBody(status: number): boolean {
    return this.method !== 'HEAD' && status !== 204 && status !== 304 && status >= 200;
  }

  private dateField(): HttpHeader {
    return ['Date', this.owner.dateHeader()];
  }

  private encode(status: number, fields: HttpHeader[]): Uint8Array {
    // A client that still waits for 100 Continue may or may not send its body now.
    if (!this.owner.mayKeep() || (this.wantsContinue && !this.bodyEnded)) this.keeps = false;
    if (fields.some(([name, value]) => isClose(name, value))) this.keeps = false;
    else if (!this.keeps && this.head.minorVersion === 1) fields.push(['Connection', 'close']);
    else if (this.keeps && this.head.minorVersion === 0) fields.push(['Connection', 'keep-alive']);
    return encodeHead(`${this.version} ${status} ${reasonPhrase(status)}`, fields);
  }
}

function isClose(name: string, value: string): boolean {
  return name.toLowerCase() === 'connection' && value.toLowerCase() === 'close';
}

function lengthHeader(length: number): HttpHeader {
  return ['Content-Length', String(length)];
}
