// The server's side of a WebSocket, on a connection that began as HTTP/1.1.
//
// What the client sends is told as it comes, frame by frame, until somebody has enough for now: ten
// thousand small ones fit into one piece. It is held back while it does not read: who sends pings
// and takes no answers would fill our memory otherwise. After a goodbye, ours or theirs, the
// connection ends by itself.
// Source: RFC 6455 §4.2 (the handshake), §5.5.1 and §7 (the end).

import { concatBytes, copyBytes, EMPTY_BYTES, fromLatin1 } from '../../base/bytes.js';
import { encodeBase64 } from '../../base/base64.js';
import type { Connection, ConnectionEvents, Crypto, TimerHandle, Timers } from '../../host/host.js';
import { encodeHead, type HttpHeader } from '../../wire/http1.js';
import {
  CloseCode,
  closeFrame,
  Opcode,
  webSocketFrame,
  WebSocketReader,
  type WebSocketSink,
} from '../../wire/websocket.js';
import type { HttpExchange, Upgraded } from './http-exchange.js';
import { endConnection } from '../last-word.js';
import { plainError } from './plain-error.js';

export interface WebSocketEvents {
  /** Bytes of a message; only valid during the call. */
  onMessageData(bytes: Uint8Array): void;
  onMessageEnd(): void;
  /** After `send` said false. */
  onDrain(): void;
  /** The client has said goodbye, or is gone. Not after our own `close`. */
  onClose(): void;
}

/** What every accepted key is joined with (RFC 6455 §1.3). */
const KEY_SUFFIX = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const KEY = /^[A-Za-z0-9+/]{22}==$/;

export function wantsWebSocket(exchange: HttpExchange): boolean {
  return hasToken(exchange, 'connection', 'upgrade') && hasToken(exchange, 'upgrade', 'websocket');
}

function hasToken(exchange: HttpExchange, name: string, token: string): boolean {
  const tokens = exchange.headerAll(name).flatMap((value) => value.toLowerCase().split(','));
  return tokens.some((each) => each.trim() === token);
}

/**
 * Answers the handshake; undefined: it was refused. `protocol`: which of the client's subprotocols
 * is spoken. No event comes before this returns.
 */
export function acceptWebSocket(
  exchange: HttpExchange,
  host: { readonly crypto: Crypto; readonly timers: Timers },
  protocol: string | undefined,
  events: WebSocketEvents,
): WebSocketConnection | undefined {
  const key = exchange.header('sec-websocket-key') ?? '';
  const isSound = exchange.header('sec-websocket-version') === '13' && KEY.test(key);
  if (exchange.method !== 'GET' || !isSound) {
    plainError(exchange, 400, 'Bad Request\n', [['Sec-WebSocket-Version', '13']]);
    return undefined;
  }
  const accepted = encodeBase64(host.crypto.sha1(fromLatin1(`${key}${KEY_SUFFIX}`)), 'standard');
  const headers: HttpHeader[] = [
    ['Upgrade', 'websocket'],
    ['Connection', 'Upgrade'],
    ['Sec-WebSocket-Accept', accepted],
  ];
  if (protocol !== undefined) headers.push(['Sec-WebSocket-Protocol', protocol]);
  return new WebSocketConnection(exchange, host.timers, headers, events);
}

export class WebSocketConnection implements ConnectionEvents, WebSocketSink {
  private readonly connection: Connection;
  private readonly writeCharged: Upgraded['write'];
  private readonly timers: Timers;
  private readonly events: WebSocketEvents;
  private readonly reader = new WebSocketReader(this);
  private isPaused = false;
  /** What had come before the pause, from `keptAt` on. */
  private kept: Uint8Array = EMPTY_BYTES;
  private keptAt = 0;
  private isFull = false;
  private isWithinMessage = false;
  private isOver = false;
  private linger: TimerHandle | undefined = undefined;

  constructor(
    exchange: HttpExchange,
    timers: Timers,
    headers: readonly HttpHeader[],
    events: WebSocketEvents,
  ) {
    const { connection, firstBytes, write } = exchange.upgrade(this);
    this.writeCharged = write;
    this.connection = connection;
    this.timers = timers;
    this.events = events;
    connection.write([encodeHead('HTTP/1.1 101 Switching Protocols', headers)]);
    timers.endOfTurn(() => {
      this.onData(firstBytes);
      this.regulate();
    });
  }

  /** A piece of a text message. False: much waits to be sent, `onDrain` tells when to go on. */
  send(piece: Uint8Array, isLast: boolean): boolean {
    if (this.isOver) return true;
    const opcode = this.isWithinMessage ? Opcode.continuation : Opcode.text;
    this.isWithinMessage = !isLast;
    return this.write(webSocketFrame(opcode, piece, isLast));
  }

  close(): void {
    this.sayGoodbye(CloseCode.normal);
  }

  /** No events with data until `resume`, but for the frame that is being told. */
  pause(): void {
    this.isPaused = true;
    this.regulate();
  }

  resume(): void {
    this.isPaused = false;
    if (this.kept.length > 0) this.timers.endOfTurn(() => this.readKept());
    else this.regulate();
  }

  private readKept(): void {
    this.keptAt = this.read(this.kept, this.keptAt);
    if (this.keptAt < this.kept.length || this.isOver) return;
    this.kept = EMPTY_BYTES;
    this.keptAt = 0;
    this.regulate();
  }

  /** As long as somebody wants it; returns how far it got. */
  private read(bytes: Uint8Array, start: number): number {
    let at = start;
    while (at < bytes.length && !this.isPaused && !this.isOver) at = this.reader.receive(bytes, at);
    return at;
  }

  private write(frame: readonly Uint8Array[]): boolean {
    this.isFull = !this.writeCharged(frame);
    this.regulate();
    return !this.isFull;
  }

  private regulate(): void {
    if (this.isPaused || this.isFull || this.kept.length > 0) this.connection.pause();
    else this.connection.resume();
  }

  /** The connection ends once this has left, or is cut if the client keeps it. */
  private sayGoodbye(code: number): void {
    if (this.isOver) return;
    this.isOver = true;
    this.connection.write(closeFrame(code));
    this.connection.resume();
    this.linger = endConnection(this.connection, this.timers);
  }

  // ------------------------------------------------------------------------ from the connection

  onData(bytes: Uint8Array): void {
    if (this.isOver) return;
    if (this.kept.length > 0) {
      this.kept = concatBytes([this.kept.subarray(this.keptAt), bytes]);
      this.keptAt = 0;
      return;
    }
    const at = this.read(bytes, 0);
    if (at < bytes.length) this.kept = copyBytes(bytes, at);
  }

  onEnd(): void {
    this.lose();
  }

  onDrain(): void {
    this.isFull = false;
    if (this.isOver) return;
    this.regulate();
    this.events.onDrain();
  }

  onClose(): void {
    this.linger?.cancel();
    this.lose();
  }

  private lose(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.connection.reset();
    this.events.onClose();
  }

  // ---------------------------------------------------------------------------- from the reader

  onMessageData(bytes: Uint8Array): void {
    if (!this.isOver) this.events.onMessageData(bytes);
  }

  onMessageEnd(): void {
    if (!this.isOver) this.events.onMessageEnd();
  }

  onPing(payload: Uint8Array): void {
    if (!this.isOver) this.write(webSocketFrame(Opcode.pong, payload, true));
  }

  onGoodbye(code: number): void {
    if (this.isOver) return;
    this.sayGoodbye(code);
    this.events.onClose();
  }
}
