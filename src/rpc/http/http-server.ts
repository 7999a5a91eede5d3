// HTTP/1 server: a connection's requests come one after the other, each an HttpExchange for one
// handler.
//
// - Requests of a connection are answered in order; what a client sends ahead is held, and beyond a
//   bound left in the socket. Who does not read his answers gets no more of them made.
// - Timeouts with one wheel of a second's grain: head complete, body goes on, idle between
//   requests.
// - A broken request is answered as net/http does (`400 Bad Request: …`, connection closed).
// - Routing, headers and bodies are the handler's business.

import { concatBytes, EMPTY_BYTES, fromLatin1 } from '../../base/bytes.js';
import { HTTP1_DISCARDED_BYTES_MAX, HTTP1_PIPELINED_BYTES_MAX } from '../../base/limits.js';
import type {
  Clock,
  Connection,
  ConnectionEvents,
  NetworkError,
  TimerHandle,
  Timers,
} from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import { httpDate, reasonPhrase } from '../../wire/http-text.js';
import { encodeHead, type Http1Head, Http1Reader, type Http1Sink } from '../../wire/http1.js';
import type { AnswerGate } from '../answer-gate.js';
import { DeadlineWheel, type WheelItem } from '../deadline-wheel.js';
import type { OnDisconnect } from '../disconnect-log.js';
import type { HttpExchange } from './http-exchange.js';
import { type ExchangeOwner, Http1Exchange } from './http1-exchange.js';
import { endConnection } from '../last-word.js';
import type { Peer } from '../server-call.js';

export interface HttpServerOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly handle: (exchange: HttpExchange) => void;
  /** From the first byte of a request (or the start of the connection) to the end of its head. */
  readonly headerTimeoutMs: number;
  /** Between two requests; without it connections stay open for good. */
  readonly idleTimeoutMs?: number;
  /** Between two pieces of a body, while its handler wants more of it; without it no limit. */
  readonly stallTimeoutMs?: number;
  readonly onDisconnect?: OnDisconnect | undefined;
  /** Accounts for the bytes that each connection buffers. */
  readonly gates?: { open(peer: Peer, cut: () => void): AnswerGate; close(gate: AnswerGate): void };
}

const TICK_MS = 1000;
/** Who has closed his side waits so long for an answer: a client that was ended looks the same. */
const HALF_CLOSED_MS = 1000;
/** Shorter than the time until a retired connection is cut. */
const RETIRED_STREAM_MS = 1000;

export class HttpServer {
  readonly options: HttpServerOptions;
  readonly wheel: DeadlineWheel;
  private readonly sessions = new Set<Http1Session>();
  private state: 'open' | 'stopping' | 'closed' = 'open';
  private stopped: (() => void) | undefined = undefined;
  private readonly stopTimers: TimerHandle[] = [];
  private date = '';
  private dateSecond = -1;

  constructor(options: HttpServerOptions) {
    this.options = options;
    const running = runningClock(options);
    this.wheel = new DeadlineWheel({ clock: running, timers: running, tickMs: TICK_MS });
  }

  accept(connection: Connection, peer: Peer, firstBytes: Uint8Array): void {
    if (this.state !== 'open') return connection.reset();
    const session = new Http1Session(this, connection, peer);
    this.sessions.add(session);
    session.begin(firstBytes);
  }

  /** Idle connections are closed, others after their answer; after `graceMs` all are cut. */
  stop(graceMs: number, done: () => void): void {
    this.state = 'stopping';
    this.stopped = done;
    for (const session of [...this.sessions]) session.closeIfIdle();
    if (this.sessions.size === 0) return this.close();
    this.stopTimers.push(this.options.timers.after(graceMs, () => this.close()));
  }

  close(): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    for (const timer of this.stopTimers) timer.cancel();
    for (const session of [...this.sessions]) session.connection.reset();
    this.wheel.close();
    const done = this.stopped;
    this.stopped = undefined;
    if (done !== undefined) this.options.timers.after(0, done);
  }

  isStopping(): boolean {
    return this.state !== 'open';
  }

  connectionsCount(): number {
    return this.sessions.size;
  }

  forget(session: Http1Session): void {
    this.sessions.delete(session);
    if (this.state === 'stopping' && this.sessions.size === 0) this.close();
  }

  /** The Date header, made once a second. */
  dateHeader(): string {
    const wallUs = this.options.clock.wallUs();
    const second = Math.floor(wallUs / 1_000_000);
    if (second !== this.dateSecond) {
      this.dateSecond = second;
      this.date = httpDate(wallUs);
    }
    return this.date;
  }
}

class Http1Session implements ConnectionEvents, Http1Sink, ExchangeOwner, WheelItem {
  private readonly server: HttpServer;
  readonly connection: Connection;
  readonly peer: Peer;
  readonly timers: Timers;
  private readonly reader: Http1Reader;
  private gate: AnswerGate | undefined;
  /** The request that is being answered, or whose body is still coming. */
  private current: Http1Exchange | undefined = undefined;
  /** A request whose handler has not been called. */
  private fresh: Http1Exchange | undefined = undefined;
  private isAnswered = false;
  private hasAllOfRequest = false;
  private keeps = true;
  private discardedBytes = 0;
  /** Bytes behind the current request. */
  private ahead: Uint8Array = EMPTY_BYTES;
  /** They will be looked at: in this turn, or when the answers before them have left. */
  private resumesAhead = false;
  /** More answers wait to be sent than is healthy. */
  private isFull = false;
  private isOver = false;
  /** Who speaks another protocol on this connection, which still counts as one of ours. */
  private successor: ConnectionEvents | undefined = undefined;
  private linger: TimerHandle | undefined = undefined;

  deadlineUs = 0;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;

  constructor(server: HttpServer, connection: Connection, peer: Peer) {
    this.server = server;
    this.connection = connection;
    this.peer = peer;
    this.timers = server.options.timers;
    this.reader = new Http1Reader('request', this);
    this.gate = server.options.gates?.open(peer, () => connection.reset());
  }

  begin(firstBytes: Uint8Array): void {
    this.setDeadline(this.server.options.headerTimeoutMs);
    // First, because a handler may take the connection over (upgrade) with the first bytes.
    this.connection.start(this);
    if (firstBytes.length > 0) this.onData(firstBytes);
  }

  dateHeader(): string {
    return this.server.dateHeader();
  }

  write(chunks: readonly Uint8Array[]): boolean {
    this.isFull = !this.connection.write(chunks, this.gate && this.charge);
    this.charge();
    return !this.isFull;
  }

  private readonly charge = (): void => {
    this.gate?.count(this.connection.bufferedBytes() - this.gate.unsentBytes);
  };

  mayKeep(): boolean {
    return this.keeps && !this.server.isStopping();
  }

  mayDiscardBody(): boolean {
    return this.reader.bodyBytesLeft() <= HTTP1_DISCARDED_BYTES_MAX;
  }

  closeIfIdle(): void {
    if (this.current === undefined) this.close();
  }

  // ------------------------------------------------------------------------ from the connection

  onData(bytes: Uint8Array): void {
    this.successor?.onData(bytes);
    if (this.isOver) return;
    if (this.hasAllOfRequest || this.resumesAhead) return this.holdAhead(bytes, 0);
    if (this.current === undefined && this.reader.isBetween()) {
      this.setDeadline(this.server.options.headerTimeoutMs);
    }
    const at = this.reader.receive(bytes, 0);
    if (this.isOver) return;
    if (at < bytes.length) {
      this.holdAhead(bytes, at);
      // These bytes follow the end of a body whose response has already left.
      if (this.current === undefined) this.nextRequest();
    }
    // The handler runs once it is known what came behind the head: it may take the connection over.
    const fresh = this.fresh;
    this.fresh = undefined;
    if (fresh === undefined) return;
    // A question to the server as such: net/http answers it before any handler.
    if (fresh.target === '*' && fresh.method === 'OPTIONS') fresh.respond(200, [], EMPTY_BYTES);
    else this.server.options.handle(fresh);
  }

  private holdAhead(bytes: Uint8Array, start: number): void {
    this.ahead = concatBytes([this.ahead, bytes.subarray(start)]);
    if (this.ahead.length > HTTP1_PIPELINED_BYTES_MAX) this.connection.pause();
  }

  onEnd(): void {
    this.keeps = false;
    if (this.current !== undefined) this.current.isHalfClosed = true;
    if (this.successor !== undefined) this.successor.onEnd();
    else if (this.current === undefined) this.close();
    else if (!this.hasAllOfRequest) this.connection.reset();
    else if (!this.current.isStreaming()) this.setDeadline(HALF_CLOSED_MS);
    // A peer that retires a TLS connection still reads.
    else if (this.peer.secure) this.endStreamAfter(1);
    // In the midst of an answer it is gone.
    else this.connection.reset();
  }

  onRetire(): void {
    this.keeps = false;
    if (this.current?.isStreaming()) this.endStreamAfter(RETIRED_STREAM_MS);
  }

  /** Loses nothing: when a timer fires, the owner has flushed its batch, and it writes no other. */
  private endStreamAfter(delayMs: number): void {
    this.linger?.cancel();
    this.linger = this.timers.after(delayMs, () => {
      const { current } = this;
      this.close();
      current?.lose();
    });
  }

  onDrain(): void {
    this.isFull = false;
    this.successor?.onDrain();
    this.current?.drained();
    this.readAhead();
  }

  onClose(error: NetworkError | undefined): void {
    if (this.gate !== undefined) this.server.options.gates?.close(this.gate);
    this.gate = undefined;
    this.successor?.onClose(error);
    this.isOver = true;
    this.linger?.cancel();
    this.server.wheel.remove(this);
    this.server.forget(this);
    this.current?.lose();
  }

  // ---------------------------------------------------------------------------- from the reader

  onHead(head: Http1Head): boolean {
    this.setDeadline(this.server.options.stallTimeoutMs);
    const exchange = new Http1Exchange(this, head);
    this.current = exchange;
    this.fresh = exchange;
    this.isAnswered = false;
    this.discardedBytes = 0;
    return true;
  }

  onBody(bytes: Uint8Array, start: number, end: number): void {
    if (this.isAnswered) {
      this.discardedBytes += end - start;
      if (this.discardedBytes > HTTP1_DISCARDED_BYTES_MAX) this.close();
      return;
    }
    const { stallTimeoutMs } = this.server.options;
    if (stallTimeoutMs !== undefined) this.setDeadline(stallTimeoutMs);
    this.current?.takeBody(bytes.subarray(start, end));
  }

  onMessageEnd(): void {
    this.hasAllOfRequest = true;
    this.server.wheel.remove(this);
    const exchange = this.current;
    if (this.isAnswered) this.nextRequest();
    else exchange?.takeBodyEnd();
  }

  onProblem(status: number, words: string): void {
    const phrase = reasonPhrase(status);
    const text = words === phrase ? `${status} ${phrase}` : `${status} ${phrase}: ${words}`;
    const head = encodeHead(`HTTP/1.1 ${text}`, [
      ['Content-Type', 'text/plain; charset=utf-8'],
      ['Connection', 'close'],
    ]);
    const { current, isAnswered } = this;
    if (current === undefined) this.connection.write([head, fromLatin1(text)]);
    this.close();
    // Its body breaks off: who answers it would go on for nobody.
    if (!isAnswered) current?.lose();
  }

  // -------------------------------------------------------------------------- from the exchange

  onAnswered(keeps: boolean): void {
    if (this.isOver) return;
    this.isAnswered = true;
    if (!keeps || !this.mayKeep()) this.close();
    else if (this.hasAllOfRequest) this.nextRequest();
    else this.connection.resume();
  }

  onUpgrade(events: ConnectionEvents): Uint8Array {
    this.isOver = true;
    this.successor = events;
    this.reader.stop();
    this.server.wheel.remove(this);
    this.current = undefined;
    return this.ahead;
  }

  private nextRequest(): void {
    this.current = undefined;
    this.hasAllOfRequest = false;
    this.setDeadline(this.server.options.idleTimeoutMs);
    if (this.ahead.length === 0 && !this.isFull) {
      // It was paused over a body that nobody wanted.
      this.connection.resume();
      return;
    }
    this.resumesAhead = true;
    // Not from within the handler's call: many requests sent ahead would nest as deep.
    if (this.isFull) this.connection.pause();
    else this.timers.endOfTurn(() => this.readAhead());
  }

  private readAhead(): void {
    if (!this.resumesAhead || this.isFull) return;
    const ahead = this.ahead;
    this.ahead = EMPTY_BYTES;
    this.resumesAhead = false;
    this.connection.resume();
    if (ahead.length > 0) this.onData(ahead);
  }

  /** Our last word: what is written leaves, then the connection closes. */
  private close(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.reader.stop();
    this.server.wheel.remove(this);
    this.current = undefined;
    this.connection.resume();
    this.linger?.cancel();
    this.linger = endConnection(this.connection, this.timers);
  }

  // ---------------------------------------------------------------------------------- deadlines

  private setDeadline(timeoutMs: number | undefined): void {
    this.server.wheel.remove(this);
    if (timeoutMs === undefined) return;
    this.deadlineUs = runningClock(this.server.options).monotonicUs() + timeoutMs * 1000;
    this.server.wheel.add(this);
  }

  onDeadline(): void {
    const { stallTimeoutMs } = this.server.options;
    const { current } = this;
    if (!this.keeps) {
      // A client that is gone refuses the answer by itself.
      if (current?.isStreaming() !== true) this.connection.reset();
    } else if (stallTimeoutMs !== undefined && current?.isHeldBack() === true) {
      this.setDeadline(stallTimeoutMs);
    } else {
      // Closing an idle connection is routine.
      if (current !== undefined || !this.isAnswered)
        this.server.options.onDisconnect?.(this.peer.address, 'incomplete_request');
      this.connection.reset();
    }
  }
}
