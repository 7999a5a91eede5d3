// A client of the gateway over a WebSocket: what it sends is the body of its request, and each
// message of the answer is a message. Pages need it for calls that they add to while they run.

import { utf8 } from '../../base/bytes.js';
import type { Host } from '../../host/host.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import {
  acceptWebSocket,
  type WebSocketConnection,
  type WebSocketEvents,
} from '../../rpc/http/websocket-connection.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { type GatewayClient, type GatewayClientEvents, refusalText } from './client.js';

/** A page cannot set headers here: it names its token as a protocol behind this one. */
const TOKEN_PROTOCOL = 'Bearer';
const EMPTY_REQUEST = utf8('{}');
const TOKEN_COOKIE = /(?:^|;)\s*token=([^;]*)/;

/** The token of who asks for a WebSocket, as an Authorization header has it. */
export function socketToken(exchange: HttpExchange): string | undefined {
  const cookie = TOKEN_COOKIE.exec(exchange.header('cookie') ?? '')?.[1];
  const protocols = exchange.header('sec-websocket-protocol') ?? '';
  const named = protocols.split(`${TOKEN_PROTOCOL},`)[1]?.trim();
  const token = cookie ?? named;
  return token === undefined ? undefined : `Bearer ${token}`;
}

export class SocketClient implements GatewayClient, WebSocketEvents {
  readonly isOpenEnded = true;
  private socket: WebSocketConnection | undefined;
  private events: GatewayClientEvents | undefined;
  /** Nothing of the message has come. */
  private isEmpty = true;

  /** False: its handshake was refused. */
  accept(exchange: HttpExchange, host: Host): boolean {
    const protocols = exchange.header('sec-websocket-protocol') ?? '';
    const protocol = protocols.startsWith(TOKEN_PROTOCOL) ? TOKEN_PROTOCOL : undefined;
    this.socket = acceptWebSocket(exchange, host, protocol, this);
    return this.socket !== undefined;
  }

  receive(events: GatewayClientEvents): void {
    this.events = events;
  }

  write(text: string, isLast: boolean): boolean {
    return this.socket?.send(utf8(text), isLast) ?? true;
  }

  refuse(status: GrpcStatus, isOfStream: boolean): void {
    this.write(refusalText(status, isOfStream), true);
    this.end();
  }

  end(): void {
    this.socket?.close();
  }

  cut(): void {
    this.end();
  }

  pause(): void {
    this.socket?.pause();
  }

  resume(): void {
    this.socket?.resume();
  }

  onMessageData(bytes: Uint8Array): void {
    if (bytes.length > 0) this.isEmpty = false;
    this.events?.onBody(bytes);
  }

  /** Values end by themselves; an empty message is an empty request, as an empty body is. */
  onMessageEnd(): void {
    if (this.isEmpty) this.events?.onBody(EMPTY_REQUEST);
    this.isEmpty = true;
  }

  onDrain(): void {
    this.events?.onDrain();
  }

  onClose(): void {
    this.events?.onGone();
  }
}
