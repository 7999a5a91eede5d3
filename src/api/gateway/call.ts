// One call through the gateway: JSON in, a call of the server's own method, JSON out.
//
// A call that takes one request runs when its body is over, as a client that gives up in the midst
// of one has asked for nothing; a stream is given each request as it comes. A method that does not
// take them holds its client back, and a client that does not read holds back the method: of an
// answer as large as the database only a piece at a time is text.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code, Errors, type StatusCode } from '../../base/errors.js';
import { GATEWAY_REQUESTS_PER_TURN, JSON_PIECE_CHARACTERS } from '../../base/limits.js';
import type { AnswerGate } from '../../rpc/answer-gate.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import { callLocally, type LocalCall, type LocalCallOptions } from '../../rpc/grpc/local-call.js';
import type { ResponseTail } from '../../rpc/server-call.js';
import type { MethodDescription } from '../../wire/description.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { parseJson } from '../../wire/json/json-read.js';
import { JsonValues } from '../../wire/json/json-values.js';
import { JsonWriter, quotedForPages } from '../../wire/json/json-write.js';
import type { BodyBudget, BodyHolder } from './body-budget.js';
import type { GatewayClient, GatewayClientEvents } from './client.js';
import { MessageText } from './message-text.js';
import { type OutputQueue, UNQUEUED_BYTES_MAX } from './output-queue.js';

export interface GatewayCallPorts {
  readonly grpc: GrpcServer;
  readonly bodies: BodyBudget;
  readonly output: OutputQueue;
}

/** JSON of a request may be so many times as long as the request: base64, names, indentation. */
const JSON_SHARE = 2;

export class GatewayCall implements GatewayClientEvents, BodyHolder {
  private readonly ports: GatewayCallPorts;
  private readonly method: MethodDescription;
  private readonly client: GatewayClient;
  private readonly options: LocalCallOptions;
  private readonly values: JsonValues;
  private readonly gate: AnswerGate;
  private call: LocalCall | undefined;
  private isOver = false;

  /** Of a call that takes one. */
  private request: Uint8Array | undefined;
  private hasAllOfBody = false;
  /** The method takes no more requests now, or others have their turn. */
  private isHeldBack = false;
  private requestsLeft = GATEWAY_REQUESTS_PER_TURN;

  /** The message that is being written. */
  private writer: MessageText | undefined;
  /** Measures that message first, if the client needs its size. */
  private meter: MessageText | undefined;
  private measuredBytes = 0;
  private prefix = '';
  private messageBytes = 0;
  /** What the method says next waits for the client. */
  private isWaiting = false;

  constructor(
    ports: GatewayCallPorts,
    method: MethodDescription,
    client: GatewayClient,
    options: LocalCallOptions,
  ) {
    const { grpc } = ports;
    this.ports = ports;
    this.method = method;
    this.client = client;
    this.values = new JsonValues(JSON_SHARE * grpc.options.receiveBytesMax);
    const budget = method.serverStreaming ? grpc.httpBudget : grpc.answerBudget;
    this.gate = grpc.openGate(options.peer, () => this.cut(), budget);
    this.options = { ...options, gate: this.gate, readsTail: true };
    client.receive(this);
    // It may be silent for long: a stop ends streams, and waits for all else.
    if (client.isOpenEnded && method.clientStreaming) this.begin();
  }

  // ------------------------------------------------------------------------------------ requests

  onBody(bytes: Uint8Array): void {
    // What stands behind the one request is nobody's.
    if (this.isOver || this.request !== undefined) return;
    this.values.add(bytes);
    this.takeRequests();
    this.values.keep();
    this.holdBody();
  }

  onBodyEnd(): void {
    this.hasAllOfBody = true;
    if (!this.isHeldBack) this.endRequests();
  }

  /** The method takes requests again. */
  onTaken(): void {
    this.isHeldBack = false;
    this.requestsLeft = GATEWAY_REQUESTS_PER_TURN;
    this.takeRequests();
    this.holdBody();
    if (this.isOver || this.isHeldBack) return;
    this.client.resume();
    if (this.hasAllOfBody) this.endRequests();
  }

  private takeRequests(): void {
    while (!this.isOver && !this.isHeldBack && this.request === undefined) {
      const value = this.values.next();
      if (value !== undefined) this.takeRequest(value);
      else {
        this.checkBody();
        return;
      }
    }
  }

  private checkBody(): void {
    const { values } = this;
    if (values.complaint !== '') this.refuse(Code.invalidArgument, values.complaint);
    else if (values.isTooLarge()) {
      const { receiveBytesMax } = this.ports.grpc.options;
      const words = `grpc: received message larger than max (${values.heldBytes} vs. ${receiveBytesMax})`;
      this.refuse(Code.resourceExhausted, words);
    }
  }

  private takeRequest(json: Uint8Array): void {
    const request = parseJson(this.method.request, json);
    if (typeof request === 'string') this.refuse(Code.invalidArgument, request);
    else if (this.method.clientStreaming) this.pass(request);
    else {
      this.request = request;
      if (this.client.isOpenEnded) this.run(request);
    }
  }

  /** To a method that takes many. */
  private pass(request: Uint8Array): void {
    const isTaken = this.begin().send(request);
    this.requestsLeft -= 1;
    if (isTaken && this.requestsLeft > 0) return;
    this.isHeldBack = true;
    this.client.pause();
    if (isTaken) this.ports.grpc.options.timers.after(0, () => this.onTaken());
  }

  private endRequests(): void {
    if (this.isOver) return;
    const last = this.request === undefined ? this.values.end() : 'nothing';
    if (last === 'cut') this.refuse(Code.invalidArgument, 'unexpected EOF');
    else if (last !== 'nothing') this.takeRequest(last);
    if (this.isOver) return;
    if (!this.method.clientStreaming) this.run(this.request ?? EMPTY_BYTES);
    else if (this.call !== undefined) this.call.halfClose();
    else this.refuse(Code.invalidArgument, 'the request body contains no message');
  }

  private run(request: Uint8Array): void {
    this.ports.bodies.hold(this, 0);
    const call = this.begin();
    call.send(request);
    call.halfClose();
  }

  private begin(): LocalCall {
    this.call ??= callLocally(this.ports.grpc, this.method.path, this.options, this);
    return this.call;
  }

  /** From here on it counts with those of all calls. */
  private holdBody(): void {
    if (this.isOver) return;
    this.ports.bodies.hold(this, this.values.heldBytes + (this.request?.length ?? 0));
  }

  giveUp(): void {
    this.refuse(Code.resourceExhausted, Errors.tooManyRequests.message);
  }

  // ------------------------------------------------------------------------------------- answers

  onMessage(message: Uint8Array): void {
    this.onChunks([message]);
  }

  onChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void {
    if (this.isOver) return;
    this.writer = this.textOf(chunks, tail);
    this.prefix = this.method.serverStreaming ? '{"result":' : '';
    this.messageBytes = this.writer.json.leftBytes;
    // JSON is less than 16 times as long as its message, so a short one is a single piece.
    if (tail === undefined && this.messageBytes <= UNQUEUED_BYTES_MAX) {
      this.writePiece();
      return;
    }
    const events = { onPage: () => this.onDrain(), onAbort: () => this.cut() };
    this.writer.attach(events);
    if (this.client.announce !== undefined && !this.isOver) {
      this.meter = this.textOf(chunks, tail?.duplicate?.());
      this.meter.attach(events);
      this.measuredBytes = `${this.prefix}}`.length;
    }
    this.onDrain();
  }

  private textOf(chunks: readonly Uint8Array[], tail: ResponseTail | undefined): MessageText {
    const { response, serverStreaming } = this.method;
    const quote = serverStreaming ? quotedForPages : undefined;
    return new MessageText(new JsonWriter(response, chunks, quote, tail?.sizeBytes), tail);
  }

  onStatus(status: GrpcStatus): void {
    if (this.isOver) return;
    if (status.code !== Code.ok) this.client.refuse(status, this.method.serverStreaming);
    else this.client.end();
    this.close();
  }

  onDrain(): void {
    if (this.writer !== undefined) this.ports.output.add(this.writePiece);
    this.wait(this.writer !== undefined);
  }

  onGone(): void {
    this.cancel();
  }

  private readonly writePiece = (): number => {
    const { client, gate, method } = this;
    if (this.writer === undefined || !(this.meter ?? this.writer).isReady()) return 0;
    const writer = this.writer.json;
    if (!this.measurePiece()) {
      // The client waits for the member here, and must not be taken for one that does not read.
      gate.noteProgress(JSON_PIECE_CHARACTERS);
      this.onDrain();
      return JSON_PIECE_CHARACTERS;
    }
    const beforeBytes = writer.leftBytes;
    const text = this.prefix + writer.next();
    this.prefix = '';
    // A unary response is released as it is sent, but an event stays in memory until its end.
    if (!method.serverStreaming) gate.count(writer.leftBytes - beforeBytes);
    else if (writer.isDone()) gate.count(-this.messageBytes);
    else gate.noteProgress(text.length);
    const isLast = writer.isDone();
    if (isLast) this.writer = undefined;
    const hasRoom = client.write(isLast && method.serverStreaming ? `${text}}` : text, isLast);
    // No drain follows a response that has ended.
    if (hasRoom || (isLast && !method.serverStreaming)) this.onDrain();
    else this.wait(true);
    return text.length;
  };

  /** Returns whether the message can be written: its size is announced, or not needed. */
  private measurePiece(): boolean {
    const meter = this.meter?.json;
    if (meter === undefined) return true;
    this.measuredBytes += meter.measureNext();
    if (!meter.isDone()) return false;
    this.meter = undefined;
    this.client.announce?.(this.measuredBytes);
    return true;
  }

  /** The method's next messages wait until this one is written, and there is room. */
  private wait(isWaiting: boolean): void {
    if (isWaiting === this.isWaiting || this.isOver) return;
    this.isWaiting = isWaiting;
    if (isWaiting) this.call?.pause();
    else this.call?.resume();
  }

  // ------------------------------------------------------------------------------------- its end

  /** What was asked is no request; the method may have begun to answer earlier ones. */
  private refuse(code: StatusCode, message: string): void {
    if (this.isOver) return;
    // The message for the client can quote a value or a password.
    const reason = code === Code.invalidArgument ? 'the body is not a valid JSON request' : message;
    this.options.onRejected?.({ code, message: reason });
    this.client.refuse({ code, message }, this.method.serverStreaming && this.call !== undefined);
    this.cancel();
  }

  private cut(): void {
    this.client.cut();
    this.cancel();
  }

  private cancel(): void {
    if (this.isOver) return;
    this.call?.cancel();
    this.close();
  }

  private close(): void {
    this.isOver = true;
    this.writer?.cancel();
    this.meter?.cancel();
    this.writer = undefined;
    this.meter = undefined;
    // The connection may keep this call for as long as its client sends the rest of the body.
    this.request = undefined;
    this.values.drop();
    this.ports.bodies.hold(this, 0);
    this.ports.grpc.closeGate(this.gate);
  }
}
