// HTTP/1.1 and 1.0: messages out of a byte stream, both directions, and heads into it.
//
// The reader takes bytes as they come and tells a sink: head, body in pieces, end. It stops at the
// end of a message (`receive` says how far it got), because a server answers one request before it
// looks at the next. Heads are bounded in bytes and fields; chunk lines too.
// Strict where leniency has been a way to smuggle requests: no blanks before the colon, no folded
// lines, no Content-Length beside Transfer-Encoding, no differing lengths, chunked last and alone,
// chunk lines that end with CRLF.
// Source: RFC 9112; statuses and words of refusals as Go's net/http.

import { EMPTY_BYTES, fromLatin1, latin1, writeLatin1 } from '../base/bytes.js';
import {
  HTTP1_CHUNK_LINE_BYTES_MAX,
  HTTP1_COPIED_BYTES_MAX,
  HTTP1_FIELDS_MAX,
  HTTP_HEAD_BYTES_MAX,
} from '../base/limits.js';
import { fieldValue, fieldValues, isFieldValue } from './headers.js';
import { type HttpTarget, NO_TARGET, parseTarget } from './http-target.js';

export interface Http1Head {
  /** Requests: method and target; responses: '' and ''. */
  readonly method: string;
  readonly target: string;
  /** What the target says; responses: nothing. */
  readonly asked: HttpTarget;
  /** Responses; 0 for requests. */
  readonly status: number;
  /** 0 or 1 of HTTP/1.x. */
  readonly minorVersion: number;
  readonly headers: Http1Headers;
}

/** Names in lower case, values without blanks around them, as latin1. */
export class Http1Headers {
  readonly fields: readonly string[];

  constructor(fields: readonly string[]) {
    this.fields = fields;
  }

  /** The first value of a field. */
  get(name: string): string | undefined {
    return fieldValue(this.fields, name);
  }

  getAll(name: string): string[] {
    return fieldValues(this.fields, name);
  }

  /** Whether a comma-separated list holds `token` (lower case). */
  has(name: string, token: string): boolean {
    for (const value of this.getAll(name)) {
      for (const part of value.split(',')) if (part.trim().toLowerCase() === token) return true;
    }
    return false;
  }
}

export interface Http1Sink {
  /** False: this response has no body, whatever its head says (answer to HEAD). */
  onHead(head: Http1Head): boolean;
  /** Bytes [start, end), valid only during the call. */
  onBody(bytes: Uint8Array, start: number, end: number): void;
  onMessageEnd(): void;
  /** The message is broken: `status` is what a server answers. Nothing more is read. */
  onProblem(status: number, words: string): void;
}

const State = {
  head: 0,
  bodyLength: 1,
  bodyUntilClose: 2,
  chunkLine: 3,
  chunkData: 4,
  chunkEnd: 5,
  trailers: 6,
  stopped: 7,
} as const;

const LF = 10;
const CR = 13;

/** Ends the reading of a broken message; caught in `receive`, never leaves this file. */
class Problem extends Error {
  readonly status: number;
  constructor(status: number, words: string) {
    super(words);
    this.status = status;
  }
}

export class Http1Reader {
  private readonly kind: 'request' | 'response';
  private readonly sink: Http1Sink;
  private state: number = State.head;
  /** The head or chunk line so far, when it comes in pieces. */
  private kept: Uint8Array = EMPTY_BYTES;
  private keptBytes = 0;
  /** Bytes of body or chunk to come. */
  private left = 0;
  /** Trailers of the message so far: they are bounded as a head is. */
  private trailerBytes = 0;

  constructor(kind: 'request' | 'response', sink: Http1Sink) {
    this.kind = kind;
    this.sink = sink;
  }

  /** Within a body: how much of it is still to come. Infinity if it has no length. */
  bodyBytesLeft(): number {
    if (this.state === State.head) return 0;
    return this.state === State.bodyLength ? this.left : Infinity;
  }

  /**
   * Reads from `start` on; returns the position behind what was used: less than the length only at
   * the end of a message, or once stopped.
   */
  receive(bytes: Uint8Array, start: number): number {
    let at = start;
    try {
      while (at < bytes.length && this.state !== State.stopped) {
        const before: number = this.state;
        at = this.step(bytes, at);
        // A message is over: by its body, or, in the next line, by a head without one.
        if (before !== State.head && this.state === State.head) return at;
        if (before === State.head && this.state === State.head && at < bytes.length) return at;
      }
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      this.state = State.stopped;
      this.sink.onProblem(error.status, error.message);
    }
    return at;
  }

  /** The stream has ended. True: that is the proper end of a message, or between two. */
  end(): boolean {
    const state = this.state;
    this.state = State.stopped;
    if (state === State.bodyUntilClose) this.sink.onMessageEnd();
    return state === State.bodyUntilClose || (state === State.head && this.keptBytes === 0);
  }

  /** The rest of the stream is something else. */
  stop(): void {
    this.state = State.stopped;
  }

  /** Nothing of the next message has come yet. */
  isBetween(): boolean {
    return this.state === State.head && this.keptBytes === 0;
  }

  private step(bytes: Uint8Array, at: number): number {
    switch (this.state) {
      case State.head:
        return this.readHead(bytes, at);
      case State.bodyLength:
      case State.chunkData:
        return this.readCounted(bytes, at);
      case State.bodyUntilClose:
        this.sink.onBody(bytes, at, bytes.length);
        return bytes.length;
      case State.chunkLine:
        return this.readLine(bytes, at, HTTP1_CHUNK_LINE_BYTES_MAX);
      case State.chunkEnd:
        return this.readLine(bytes, at, 2);
      default:
        return this.readLine(bytes, at, HTTP_HEAD_BYTES_MAX);
    }
  }

  private readHead(bytes: Uint8Array, start: number): number {
    let at = start;
    // Empty lines before a request line are skipped (RFC 9112 §2.2).
    if (this.keptBytes === 0) while (at < bytes.length && isLineEnd(bytes[at])) at++;
    const end = headEnd(this.kept.subarray(0, this.keptBytes), bytes, at);
    const piece = bytes.subarray(at, end < 0 ? bytes.length : end);
    if (this.keptBytes + piece.length > HTTP_HEAD_BYTES_MAX) {
      throw new Problem(431, 'Request Header Fields Too Large');
    }
    if (end < 0) {
      this.keep(piece);
      return bytes.length;
    }
    this.takeHead(this.takeKept() + latin1(piece));
    return end;
  }

  private takeHead(text: string): void {
    const head = this.kind === 'request' ? requestHead(text) : responseHead(text);
    const framing = bodyFraming(head, this.kind);
    // The sink may stop the reader (upgrade): set the state first.
    this.left = framing === 'chunked' || framing === 'until-close' ? 0 : framing;
    this.state =
      framing === 'chunked'
        ? State.chunkLine
        : framing === 'until-close'
          ? State.bodyUntilClose
          : State.bodyLength;
    const mayHaveBody = this.sink.onHead(head);
    const isEmpty = !mayHaveBody || (this.state === State.bodyLength && this.left === 0);
    if (isEmpty && this.state !== State.stopped) this.endMessage();
  }

  private endMessage(): void {
    this.state = State.head;
    this.sink.onMessageEnd();
  }

  private readCounted(bytes: Uint8Array, start: number): number {
    const end = Math.min(bytes.length, start + this.left);
    this.left -= end - start;
    const isDone = this.left === 0;
    if (isDone && this.state === State.chunkData) this.state = State.chunkEnd;
    // The sink may stop the reader while it gets the body: looked at before and after.
    const endsMessage = isDone && this.state === State.bodyLength;
    this.sink.onBody(bytes, start, end);
    if (endsMessage && this.state === State.bodyLength) this.endMessage();
    return end;
  }

  /** Lines of the chunked coding: size, the end behind the data, trailers. */
  private readLine(bytes: Uint8Array, start: number, bytesMax: number): number {
    const plainEnd = this.keptBytes === 0 ? this.readPlainLine(bytes, start) : -1;
    if (plainEnd >= 0) return plainEnd;
    const lineEnd = bytes.indexOf(LF, start);
    const piece = bytes.subarray(start, lineEnd < 0 ? bytes.length : lineEnd);
    if (this.keptBytes + piece.length > bytesMax) throw new Problem(400, 'chunk line too long');
    if (lineEnd < 0) {
      this.keep(piece);
      return bytes.length;
    }
    const line = this.takeKept() + latin1(piece);
    // Who forwards requests may take a lone LF, or CR, for a part of the line (RFC 9112 §7.1).
    if (line.length === 0 || line.indexOf('\r') !== line.length - 1) {
      throw new Problem(400, 'malformed chunked encoding');
    }
    this.takeLine(line.slice(0, -1));
    return lineEnd + 1;
  }

  /**
   * HOT: each Raft message. Reads the end of a chunk, or a size of up to seven lowercase digits, without
   * making a string. Returns -1 for any other line.
   */
  private readPlainLine(bytes: Uint8Array, start: number): number {
    let at = start;
    let sizeBytes = 0;
    for (; at < bytes.length && at < start + 7; at++) {
      const byte = bytes[at];
      if (byte >= 0x30 && byte <= 0x39) sizeBytes = 16 * sizeBytes + byte - 0x30;
      else if (byte >= 0x61 && byte <= 0x66) sizeBytes = 16 * sizeBytes + byte - 0x57;
      else break;
    }
    if (at + 2 > bytes.length || bytes[at] !== CR || bytes[at + 1] !== LF) return -1;
    if (this.state === State.chunkEnd && at === start) {
      this.state = State.chunkLine;
    } else if (this.state === State.chunkLine && sizeBytes > 0) {
      this.left = sizeBytes;
      this.state = State.chunkData;
    } else {
      return -1;
    }
    return at + 2;
  }

  private takeLine(line: string): void {
    if (this.state === State.chunkLine) {
      this.left = chunkBytes(line);
      this.state = this.left === 0 ? State.trailers : State.chunkData;
      this.trailerBytes = 0;
    } else if (this.state === State.chunkEnd) {
      if (line !== '') throw new Problem(400, 'malformed chunked encoding');
      this.state = State.chunkLine;
    } else if (line === '') {
      this.endMessage();
    } else {
      // Trailers are read over; nothing here uses them.
      this.trailerBytes += line.length;
      if (this.trailerBytes > HTTP_HEAD_BYTES_MAX) throw new Problem(431, 'trailers too large');
    }
  }

  private keep(piece: Uint8Array): void {
    const needed = this.keptBytes + piece.length;
    if (needed > this.kept.length) {
      const larger = new Uint8Array(Math.max(needed, 2 * this.kept.length));
      larger.set(this.kept.subarray(0, this.keptBytes));
      this.kept = larger;
    }
    this.kept.set(piece, this.keptBytes);
    this.keptBytes = needed;
  }

  private takeKept(): string {
    const text = latin1(this.kept, 0, this.keptBytes);
    this.kept = EMPTY_BYTES;
    this.keptBytes = 0;
    return text;
  }
}

function isLineEnd(byte: number | undefined): boolean {
  return byte === LF || byte === CR;
}

/** Position behind the empty line that ends a head; -1: not there yet. `kept` comes before. */
function headEnd(kept: Uint8Array, bytes: Uint8Array, start: number): number {
  for (let at = bytes.indexOf(LF, start); at >= 0; at = bytes.indexOf(LF, at + 1)) {
    const before = byteBefore(kept, bytes, start, at, 1);
    if (before === LF) return at + 1;
    if (before === CR && byteBefore(kept, bytes, start, at, 2) === LF) return at + 1;
  }
  return -1;
}

/** The head may have come in pieces: the bytes before this one may be in `kept`. */
function byteBefore(
  kept: Uint8Array,
  bytes: Uint8Array,
  start: number,
  at: number,
  distance: number,
): number | undefined {
  const position = at - distance;
  return position >= start ? bytes[position] : kept[kept.length + position - start];
}

/** What may stand in a name or an address, with its port. */
const HOST = /^[\w!$%&'()*+,\-.:;=[\]~]*$/;

function requestHead(text: string): Http1Head {
  const lines = text.split('\n');
  const [method = '', target = '', version = '', more] = lineOf(lines, 0).split(' ');
  if (more !== undefined || target === '' || !isToken(method)) {
    throw new Problem(400, 'malformed HTTP request');
  }
  // It may come back in a header, where some take a lone CR for the end of a line.
  const isClean = isFieldValue(target) && !target.includes('\t');
  const asked = isClean ? parseTarget(target) : undefined;
  if (asked === undefined) throw new Problem(400, 'Bad Request');
  const minorVersion = minorVersionOf(version);
  if (minorVersion < 0) {
    throw /^HTTP\/\d\.\d$/.test(version)
      ? new Problem(505, 'HTTP Version Not Supported: unsupported protocol version')
      : new Problem(400, 'malformed HTTP version');
  }
  const headers = headersOf(lines);
  const hosts = headers.getAll('host');
  if (hosts.length > 1) throw new Problem(400, 'too many Host headers');
  if (hosts.length === 0 && minorVersion === 1)
    throw new Problem(400, 'missing required Host header');
  if (!HOST.test(hosts[0] ?? '')) throw new Problem(400, 'malformed Host header');
  return { method, target, asked, status: 0, minorVersion, headers };
}

function responseHead(text: string): Http1Head {
  const lines = text.split('\n');
  const parts = lineOf(lines, 0).split(' ');
  const minorVersion = minorVersionOf(parts[0] ?? '');
  const status = parts[1] ?? '';
  if (minorVersion < 0 || !/^\d\d\d$/.test(status))
    throw new Problem(502, 'malformed HTTP response');
  return {
    method: '',
    target: '',
    asked: NO_TARGET,
    status: Number(status),
    minorVersion,
    headers: headersOf(lines),
  };
}

function minorVersionOf(version: string): number {
  if (version === 'HTTP/1.1') return 1;
  return version === 'HTTP/1.0' ? 0 : -1;
}

function lineOf(lines: readonly string[], at: number): string {
  const line = lines[at] ?? '';
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}

function headersOf(lines: readonly string[]): Http1Headers {
  const fields: string[] = [];
  for (let at = 1; at < lines.length; at++) {
    const line = lineOf(lines, at);
    if (line === '') break;
    const colon = line.indexOf(':');
    const name = line.slice(0, colon);
    if (colon <= 0 || !isToken(name)) throw new Problem(400, 'malformed MIME header line');
    const value = withoutBlanks(line, colon + 1);
    if (!isFieldValue(value)) throw new Problem(400, 'invalid header value');
    fields.push(name.toLowerCase(), value);
    if (fields.length > 2 * HTTP1_FIELDS_MAX) {
      throw new Problem(431, 'Request Header Fields Too Large');
    }
  }
  return new Http1Headers(fields);
}

/** The rest of a line. Only blanks and tabs go: others would see other values than we do. */
function withoutBlanks(line: string, from: number): string {
  let start = from;
  let end = line.length;
  while (isBlank(line.charCodeAt(start))) start++;
  while (end > start && isBlank(line.charCodeAt(end - 1))) end--;
  return line.slice(start, end);
}

function isBlank(code: number): boolean {
  return code === 32 || code === 9;
}

/** How the body of a message is delimited: its length, 'chunked', or by the end of the stream. */
function bodyFraming(
  head: Http1Head,
  kind: 'request' | 'response',
): number | 'chunked' | 'until-close' {
  const { headers, status } = head;
  // RFC 9112 §6.3, in its order.
  if (kind === 'response' && (status < 200 || status === 204 || status === 304)) return 0;
  const codings = headers.getAll('transfer-encoding');
  const lengths = headers.getAll('content-length');
  if (codings.length > 0) {
    if (codings.length > 1 || codings[0]?.toLowerCase() !== 'chunked') {
      throw new Problem(501, 'Unsupported transfer encoding');
    }
    if (lengths.length > 0) throw new Problem(400, 'both Transfer-Encoding and Content-Length');
    // Who speaks it knows of no chunks, and may have taken their first line for another request.
    if (head.minorVersion === 0) throw new Problem(400, 'Transfer-Encoding in HTTP/1.0');
    return 'chunked';
  }
  if (lengths.length === 0) return kind === 'request' ? 0 : 'until-close';
  const length = lengths[0] as string;
  if (!/^\d{1,15}$/.test(length)) throw new Problem(400, 'bad Content-Length');
  for (const other of lengths) if (other !== length) throw new Problem(400, 'bad Content-Length');
  return Number(length);
}

function chunkBytes(line: string): number {
  const size = /^([0-9a-fA-F]{1,12})[ \t]*(?:;|$)/.exec(line)?.[1];
  if (size === undefined) throw new Problem(400, 'invalid byte in chunk length');
  return Number.parseInt(size, 16);
}

/** RFC 9110 §5.6.2. */
function isToken(text: string): boolean {
  return /^[A-Za-z0-9!#$%&'*+\-.^_`|~]+$/.test(text);
}

export type HttpHeader = readonly [name: string, value: string];

/** A head as bytes: start line, fields, empty line. Line ends in values are our mistake. */
export function encodeHead(startLine: string, headers: readonly HttpHeader[]): Uint8Array {
  let text = `${startLine}\r\n`;
  for (const [name, value] of headers) text += `${name}: ${value}\r\n`;
  return fromLatin1(`${text}\r\n`);
}

export const CHUNK_END = fromLatin1('\r\n');
export const LAST_CHUNK = fromLatin1('0\r\n\r\n');

export function chunkLine(sizeBytes: number): string {
  return `${sizeBytes.toString(16)}\r\n`;
}

/** A piece of a chunked body. Small ones become one array: one call of the socket, not three. */
export function chunkOf(...pieces: Uint8Array[]): readonly Uint8Array[] {
  let sizeBytes = 0;
  for (const piece of pieces) sizeBytes += piece.length;
  const start = chunkLine(sizeBytes);
  if (sizeBytes > HTTP1_COPIED_BYTES_MAX) return [fromLatin1(start), ...pieces, CHUNK_END];
  const chunk = new Uint8Array(start.length + sizeBytes + CHUNK_END.length);
  let at = writeLatin1(start, chunk, 0);
  for (const piece of pieces) {
    chunk.set(piece, at);
    at += piece.length;
  }
  chunk.set(CHUNK_END, at);
  return [chunk];
}
