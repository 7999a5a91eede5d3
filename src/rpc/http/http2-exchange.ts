// HttpExchange over an HTTP/2 stream: for requests that are not gRPC on a port with TLS, where curl
// and browsers choose HTTP/2 (`/health`, `/metrics`, the JSON gateway).
//
// Headers travel in lower case; Connection, Transfer-Encoding and the like have no place in HTTP/2
// and are left out. A body waits in the stream's window until somebody wants it. Source: RFC 9113
// §8.

import { assert } from '../../base/assert.js';
import { HTTP_HEAD_BYTES_MAX } from '../../base/limits.js';
import type { Timers } from '../../host/host.js';
import { ErrorCode } from '../../wire/http2/frames.js';
import type { HeaderList, OutgoingHeaders } from '../../wire/headers.js';
import { NO_TARGET, parseTarget } from '../../wire/http-target.js';
import type { Http2Stream, StreamEvents } from '../../wire/http2/streams.js';
import {
  type Body,
  BodyCollector,
  type BodyEvents,
  type HttpExchange,
  type HttpHeader,
  KeptBytes,
  type Upgraded,
} from './http-exchange.js';
import type { Peer } from '../server-call.js';

/** Fields that belong to a connection of HTTP/1; in a request of HTTP/2 they make it malformed. */
const CONNECTION_FIELDS = ['connection', 'transfer-encoding', 'keep-alive', 'upgrade'];
const CONTINUE: OutgoingHeaders = { fields: [':status', '100'], isShared: false };

/** What a request needs to be one at all (RFC 9113 §8.3.1), no larger than over HTTP/1. */
export function isHttpRequest(headers: HeaderList): boolean {
  if (headers.sizeBytes > HTTP_HEAD_BYTES_MAX) return false;
  if (CONNECTION_FIELDS.some((name) => headers.get(name) !== undefined)) return false;
  if (!/^https?$/.test(headers.get(':scheme') ?? '')) return false;
  if ((headers.get('te') ?? 'trailers') !== 'trailers') return false;
  if (!/^\d{1,15}$/.test(headers.get('content-length') ?? '0')) return false;
  const isAsked = parseTarget(headers.get(':path') ?? '') !== undefined;
  return headers.get(':method') !== undefined && isAsked;
}

export class Http2Exchange implements HttpExchange, StreamEvents {
  readonly method: string;
  readonly target: string;
  readonly path: string;
  readonly encodedPath: string;
  readonly query: string;
  readonly version = 'HTTP/2.0';
  readonly host: string;
  readonly peer: Peer;
  private readonly stream: Http2Stream;
  private readonly list: HeaderList;
  private readonly timers: Timers;
  private readonly date: () => string;

  private answer: 'none' | 'started' | 'ended' = 'none';
  private added: readonly HttpHeader[] = [];
  private hasBody = true;
  private receiver: BodyEvents | undefined = undefined;
  private isPaused = false;
  private bodyEnded: boolean;
  private endTold = false;
  private readonly held = new KeptBytes();
  private drainListener: (() => void) | undefined = undefined;
  private closeListener: (() => void) | undefined = undefined;

  constructor(
    stream: Http2Stream,
    headers: HeaderList,
    options: {
      readonly peer: Peer;
      readonly ended: boolean;
      readonly timers: Timers;
      readonly date: () => string;
    },
  ) {
    this.stream = stream;
    this.list = headers;
    this.peer = options.peer;
    this.timers = options.timers;
    this.date = options.date;
    this.bodyEnded = options.ended;
    this.method = headers.get(':method') ?? '';
    this.target = headers.get(':path') ?? '';
    this.host = headers.get(':authority') ?? headers.get('host') ?? '';
    const { path, encodedPath, query } = parseTarget(this.target) ?? NO_TARGET;
    this.path = path;
    this.encodedPath = encodedPath;
    this.query = query;
  }

  get headers(): readonly string[] {
    const { fields } = this.list;
    // What the request line is in HTTP/1 stands before all others.
    const start = fields.findIndex((text, at) => at % 2 === 0 && !text.startsWith(':'));
    return start < 0 ? [] : fields.slice(start);
  }

  header(name: string): string | undefined {
    return name === 'host' ? this.host : this.list.get(name);
  }

  headerAll(name: string): readonly string[] {
    return this.list.getAll(name);
  }

  isOver(): boolean {
    return this.answer === 'ended';
  }

  // -------------------------------------------------------------------------------- request body

  readBody(limitBytes: number, done: (body: Body) => void): void {
    this.receive(new BodyCollector(limitBytes, done));
  }

  receive(events: BodyEvents): void {
    const isFirst = this.receiver === undefined && this.answer === 'none';
    // A final response that is ready before this one is written replaces it.
    if (isFirst && !this.bodyEnded && this.header('expect')?.toLowerCase() === '100-continue')
      this.stream.sendHeaders(CONTINUE);
    this.receiver = events;
    this.timers.endOfTurn(() => this.deliver());
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.timers.endOfTurn(() => this.deliver());
  }

  private deliver(): void {
    if (this.receiver !== undefined && !this.isPaused && this.held.sizeBytes > 0) {
      const bytes = this.held.take();
      this.stream.digest(bytes.length);
      this.receiver.onData(bytes);
    }
    if (this.bodyEnded) this.tellEnd();
  }

  private tellEnd(): void {
    if (this.endTold || this.receiver === undefined || this.isPaused) return;
    this.endTold = true;
    this.receiver.onEnd();
  }

  // ---------------------------------------------------------------------------- from the stream

  onHeaders(_trailers: HeaderList): void {}

  onData(bytes: Uint8Array, start: number, end: number): void {
    if (this.answer === 'ended') return this.stream.digest(end - start);
    if (this.receiver === undefined || this.isPaused || this.held.sizeBytes > 0) {
      this.held.add(bytes.subarray(start, end));
      return;
    }
    this.stream.digest(end - start);
    this.receiver.onData(bytes.subarray(start, end));
  }

  onEnd(): void {
    this.bodyEnded = true;
    if (this.held.sizeBytes === 0) this.tellEnd();
  }

  onReset(_code: number): void {
    const wasOpen = this.answer !== 'ended';
    this.answer = 'ended';
    if (!this.endTold) this.receiver?.onAbort();
    if (wasOpen) this.closeListener?.();
  }

  onDrained(): void {
    if (this.answer === 'started') this.drainListener?.();
  }

  // -------------------------------------------------------------------------------------- answer

  addHeaders(headers: readonly HttpHeader[]): void {
    this.added = [...this.added, ...headers];
  }

  respond(status: number, headers: readonly HttpHeader[], body: Uint8Array): void {
    if (this.answer !== 'none') return;
    const hasLength = status !== 204 && status !== 304;
    const length: HttpHeader[] = hasLength ? [['content-length', String(body.length)]] : [];
    this.start(status, [...headers, ...length]);
    this.write(body);
    this.end();
  }

  start(status: number, headers: readonly HttpHeader[]): void {
    if (this.answer !== 'none') return;
    this.answer = 'started';
    this.hasBody = this.method !== 'HEAD' && status !== 204 && status !== 304;
    const fields = [':status', String(status)];
    for (const [name, value] of [...this.added, ...headers]) {
      const lower = name.toLowerCase();
      if (!CONNECTION_FIELDS.includes(lower)) fields.push(lower, value);
    }
    fields.push('date', this.date());
    this.stream.sendHeaders({ fields, isShared: false });
  }

  write(...pieces: Uint8Array[]): boolean {
    if (this.answer !== 'started' || !this.hasBody) return true;
    for (const piece of pieces) this.stream.sendData(piece);
    return !this.stream.isFull();
  }

  onDrain(run: () => void): void {
    this.drainListener = run;
  }

  end(): void {
    if (this.answer !== 'started') return;
    this.answer = 'ended';
    this.held.take();
    this.stream.end(undefined);
  }

  abort(): void {
    if (this.answer === 'ended') return;
    this.answer = 'ended';
    this.stream.reset(ErrorCode.internalError);
  }

  onClose(run: () => void): void {
    this.closeListener = run;
  }

  upgrade(): Upgraded {
    assert(false, 'only HTTP/1.1 can be upgraded');
  }
}
