// A client of the gateway over plain HTTP: one request, and its answer whole, or line by line for
// calls that answer with many messages. Over HTTP/1.1 each line is one chunk, as with Go etcd,
// because clients such as Python's etcd3gw parse every chunk as one JSON value.

import { utf8 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import {
  type GatewayClient,
  type GatewayClientEvents,
  httpStatusOf,
  refusalText,
} from './client.js';

const JSON_TYPE: HttpHeader = ['Content-Type', 'application/json'];
/** What the answer's own metadata becomes. */
const ANSWER_HEADERS: readonly HttpHeader[] = [
  JSON_TYPE,
  ['Grpc-Metadata-Content-Type', 'application/grpc'],
];

export class PlainClient implements GatewayClient {
  readonly isOpenEnded = false;
  readonly announce: GatewayClient['announce'];
  private readonly exchange: HttpExchange;
  private readonly answersInLines: boolean;
  private hasStarted = false;
  private isInLine = false;

  constructor(exchange: HttpExchange, answersInLines: boolean) {
    this.exchange = exchange;
    this.answersInLines = answersInLines;
    const hasChunks = answersInLines && exchange.beginChunk !== undefined;
    this.announce = hasChunks ? (sizeBytes) => this.beginLine(sizeBytes) : undefined;
  }

  receive(events: GatewayClientEvents): void {
    const { exchange } = this;
    exchange.onDrain(() => events.onDrain());
    exchange.onClose(() => events.onGone());
    exchange.receive({
      onData: (bytes) => events.onBody(bytes),
      onEnd: () => events.onBodyEnd(),
      onAbort: () => events.onGone(),
    });
  }

  write(text: string, isLast: boolean): boolean {
    const { exchange } = this;
    if (isLast && !this.hasStarted && !this.answersInLines) {
      exchange.respond(200, ANSWER_HEADERS, utf8(text));
      return true;
    }
    this.start();
    this.isInLine = !isLast;
    const hasRoom = exchange.write(utf8(isLast && this.answersInLines ? `${text}\n` : text));
    if (isLast && !this.answersInLines) exchange.end();
    return hasRoom;
  }

  refuse(status: GrpcStatus, isOfStream: boolean): void {
    // An error in the middle of a message would be read as a part of it.
    if (this.isInLine) {
      this.cut();
      return;
    }
    const text = refusalText(status, isOfStream);
    if (this.hasStarted) {
      this.exchange.write(utf8(`${text}\n`));
      this.exchange.end();
      return;
    }
    const headers = [JSON_TYPE];
    if (status.code === Code.unauthenticated) headers.push(['WWW-Authenticate', status.message]);
    const body = utf8(isOfStream ? `${text}\n` : text);
    this.exchange.respond(httpStatusOf(status.code), headers, body);
  }

  end(): void {
    this.start();
    this.exchange.end();
  }

  cut(): void {
    this.exchange.abort();
  }

  pause(): void {
    this.exchange.pause();
  }

  resume(): void {
    this.exchange.resume();
  }

  private beginLine(textBytes: number): void {
    this.start();
    this.exchange.beginChunk?.(textBytes + '\n'.length);
  }

  private start(): void {
    if (this.hasStarted) return;
    this.hasStarted = true;
    this.exchange.start(200, ANSWER_HEADERS);
  }
}
