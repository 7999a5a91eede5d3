// One gRPC call on an HTTP/2 stream, server side.
//
// Requests: a unary handler runs with its first message (as in grpc-go; a second one is ignored), a
// streaming one at once. Messages are copied out of the socket's buffer and belong to the handler.
// Answers: response headers with the first message, the status as trailers; without a message both
// in one. If the request was gzip-encoded, so are the answers, up to
// GZIP_MESSAGE_BYTES_MAX.
// The call is over with the status, a reset, the loss of the connection, or its deadline; from then
// on what comes in is dropped and what the handler says is ignored.
// Source: grpc-go server.go, rpc_util.go for order and words of the statuses.

import { Code, type EtcdError, Errors, etcdError, type StatusCode } from '../../base/errors.js';
import type { Arena } from '../../base/arena.js';
import { concatBytes } from '../../base/bytes.js';
import { ANSWER_SMALL_BYTES, GZIP_MESSAGE_BYTES_MAX } from '../../base/limits.js';
import { ErrorCode } from '../../wire/http2/frames.js';
import {
  type GrpcStatus,
  MessageFlag,
  quoteGo,
  responseHeaders,
  statusTrailers,
} from '../../wire/grpc.js';
import {
  type MessageGrants,
  MessageReader,
  type MessageSink,
  ownMessage,
  PREFIX_BYTES,
  wholeMessageLength,
} from '../../wire/grpc-message.js';
import { DEADLINE_EXCEEDED, decodeBinary, type RequestHead } from '../../wire/grpc-request.js';
import type { HeaderList } from '../../wire/headers.js';
import type { Http2Stream, StreamEvents } from '../../wire/http2/streams.js';
import type { AnswerGate, GateCall, LaneName } from '../answer-gate.js';
import type { CallTrace } from '../call-trace.js';
import type { DeadlineWheel, WheelItem } from '../deadline-wheel.js';
import type { CallShare } from '../share.js';
import type { GrpcServerOptions } from './grpc-options.js';
import type { SlowCalls } from './slow-calls.js';
import type {
  CallEvents,
  CallObserver,
  CancelReason,
  GrpcMethod,
  Peer,
  ResponseTail,
  RunningCall,
  ServerCall,
} from '../server-call.js';
import { decompress, type DeliveryObserver, InboundMessages } from './grpc-inbound.js';
import type { RejectionTrailers } from './rejection-trailers.js';
import { TailSender } from './tail-sender.js';

const SEND_BYTES_MAX = 2_147_483_647;
const OK_TRAILERS = statusTrailers({ code: Code.ok, message: '' }, true);
const PLAIN_HEADERS = responseHeaders('', '', true);
const GZIP_HEADERS = responseHeaders('', 'gzip', true);

/** The connection and the server, as a call sees them. */
export interface CallSession {
  readonly peer: Peer;
  readonly grants: MessageGrants;
  readonly rejections: RejectionTrailers;
  /** Of unary calls, and of streams. */
  readonly answers: AnswerGate;
  readonly streams: AnswerGate;
  /** The same for the calls of one tenant. */
  gatesOf(share: CallShare): Pick<CallSession, 'answers' | 'streams'>;
  /** Unary calls without an answer, and the bytes of all requests without one. */
  callsOpen: number;
  requestsBytes: number;
  readonly server: {
    readonly options: GrpcServerOptions;
    readonly arena: Arena;
    readonly callWheel: DeadlineWheel;
    readonly requests: RequestTotal;
    readonly slowCalls: SlowCalls | undefined;
  };
}

/** Of `bytesMax` one connection may take so large a part: the others need room. */
const CONNECTION_SHARE = 0.5;

/** Requests of the calls that have no answer yet, on all connections. */
export interface RequestTotal {
  bytes: number;
  readonly bytesMax: number;
}

export class Http2ServerCall
  implements RunningCall, StreamEvents, MessageSink, DeliveryObserver, WheelItem, GateCall
{
  private readonly session: CallSession;
  private readonly stream: Http2Stream;
  private readonly head: RequestHead;
  private readonly method: GrpcMethod;
  deadlineUs: number;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;

  private over = false;
  private report: CallObserver | undefined = undefined;
  private headersSent = false;
  private cancelListener: ((reason: CancelReason) => void) | undefined = undefined;
  private drainListener: (() => void) | undefined = undefined;

  share: CallShare | undefined = undefined;
  private gate: AnswerGate;
  /** Where it has a place ('now': none), and where it was refused last. */
  private place: LaneName = 'now';
  private refusedIn: LaneName = 'now';
  private roomListener: (() => void) | undefined = undefined;

  private reader: MessageReader | undefined = undefined;
  /** Only calls with a request stream have one. */
  private readonly inbound: InboundMessages | undefined;
  /** Unary and server streams: the request, once it is there. */
  private request: Uint8Array | undefined = undefined;
  /** 0: nobody asks how long it takes. */
  private startedUs = 0;
  answerBytes = 0;

  constructor(
    session: CallSession,
    stream: Http2Stream,
    head: RequestHead,
    method: GrpcMethod,
    deadlineUs: number,
  ) {
    this.session = session;
    this.stream = stream;
    this.head = head;
    this.method = method;
    this.deadlineUs = deadlineUs;
    this.gate = method.kind === 'unary' ? session.answers : session.streams;
    this.inbound = method.kind === 'stream' ? new InboundMessages(this) : undefined;
    stream.account = this.gate;
    if (method.kind === 'unary') session.callsOpen++;
  }

  /** Streams start with their headers; called once, after the stream knows this call. */
  start(ended: boolean): void {
    const encoding = this.head.encoding;
    if (encoding !== '' && encoding !== 'identity' && encoding !== 'gzip') {
      this.finish(Code.unimplemented, this.unknownEncoding());
    } else if (this.method.kind === 'stream') {
      this.startStream(this.method.run);
    }
    if (ended) this.onEnd();
  }

  /** HOT: bench/micro/grpc. Its message is there, and is not even looked at. */
  private isRefusedUnread(sizeBytes: number): boolean {
    const { method } = this;
    const refusal = method.kind === 'unary' ? method.refuses?.(this) : undefined;
    if (refusal === undefined) return false;
    const report = this.session.server.options.observer?.started(this, 'unary');
    report?.received(sizeBytes);
    this.fail(refusal);
    report?.refused(refusal.code, refusal.message);
    return true;
  }

  private startStream(run: (call: ServerCall) => void): void {
    if (this.isIntercepted('stream')) return;
    run(this);
  }

  private isIntercepted(kind: 'unary' | 'stream'): boolean {
    const { observer, intercept } = this.session.server.options;
    const report = observer?.started(this, kind);
    if (this.request !== undefined) report?.received(this.request.length, this.request);
    const refusal = intercept?.(this, kind, this.request);
    if (refusal === undefined) this.report = report;
    else {
      this.fail(refusal);
      report?.refused(refusal.code, refusal.message);
    }
    return this.over;
  }

  // -------------------------------------------------------------------------------- the handler

  get path(): string {
    return this.head.path;
  }

  get authority(): string {
    return this.head.authority;
  }

  get peer(): Peer {
    return this.session.peer;
  }

  get callsOpen(): number {
    return this.session.callsOpen;
  }

  get trace(): CallTrace | undefined {
    return this.report?.trace;
  }

  metadata(name: string): string | undefined {
    const value = this.head.headers.get(name);
    return value !== undefined && name.endsWith('-bin') ? decodeBinary(value) : value;
  }

  metadataAll(name: string): readonly string[] {
    const values = this.head.headers.getAll(name);
    return name.endsWith('-bin') ? values.map((value) => decodeBinary(value) ?? '') : values;
  }

  chargeTo(share: CallShare): void {
    if (this.over || this.share !== undefined) return;
    if (!share.requests.fits(this.requestBytes())) return this.fail(Errors.tooManyRequests);
    share.requests.add(this.requestBytes());
    this.share = share;
    const gates = this.session.gatesOf(share);
    this.gate = this.method.kind === 'unary' ? gates.answers : gates.streams;
    this.stream.account = this.gate;
  }

  backlogBytes(): number {
    return this.gate.backlogBytes();
  }

  noteThrottled(): void {
    this.startedUs &&= this.session.server.slowCalls?.nowUs() ?? 0;
  }

  noteUser(name: string): void {
    this.report?.noteUser?.(name);
  }

  isOver(): boolean {
    return this.over;
  }

  onCancel(run: (reason: CancelReason) => void): void {
    this.cancelListener = run;
  }

  respond(message: Uint8Array): void {
    // HOT: bench/micro/grpc.
    if (this.over || !this.mayWrite(message.length)) return;
    this.writeMessage(message);
    this.stream.end(OK_TRAILERS);
    this.end(Code.ok, '');
  }

  get acceptsTail(): boolean {
    return true;
  }

  respondChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void {
    if (this.over || !this.writeChunks(chunks, tail?.sizeBytes)) {
      tail?.cancel();
      return;
    }
    if (tail === undefined) this.stream.end(OK_TRAILERS);
    else new TailSender(this.stream, tail, OK_TRAILERS).start();
    this.end(Code.ok, '');
  }

  finish(code: StatusCode, message: string, retryAfterMs?: number): void {
    if (this.over) return;
    this.writeStatus({ code, message, retryAfterMs });
    this.end(code, message);
  }

  fail(error: EtcdError): void {
    this.finish(error.code, error.message, error.retryAfterMs);
  }

  abort(error: EtcdError): void {
    if (this.over) return;
    this.cancelListener?.('canceled');
    this.fail(error);
  }

  receive(events: CallEvents): void {
    this.inbound?.deliverTo(events);
  }

  send(message: Uint8Array): boolean {
    if (this.over || !this.mayWrite(message.length)) return true;
    this.writeMessage(message);
    this.leavePlace();
    return this.mayGoOn();
  }

  sendChunks(chunks: readonly Uint8Array[]): boolean {
    if (this.over || !this.writeChunks(chunks)) return true;
    this.leavePlace();
    return this.mayGoOn();
  }

  onDrain(run: () => void): void {
    this.drainListener = run;
  }

  pause(): void {
    this.inbound?.pause();
  }

  resume(): void {
    this.inbound?.resume();
  }

  // ------------------------------------------------------------------------------------ sending

  private mayWrite(length: number): boolean {
    if (length <= SEND_BYTES_MAX) return true;
    const text = `trying to send message larger than max (${length} vs. ${SEND_BYTES_MAX})`;
    const message = this.method.kind === 'unary' ? `grpc: ${text}` : text;
    this.finish(Code.resourceExhausted, message);
    return false;
  }

  // HOT: bench/micro/grpc.
  hasRoom(answerBytes?: number): boolean {
    this.refusedIn = 'now';
    return this.gate.hasRoom(answerBytes);
  }

  reserve(kind: 'read' | 'write'): boolean {
    if (this.over || this.place !== 'now') return true;
    this.refusedIn = kind;
    if (!this.gate.takePlace(kind)) return false;
    this.place = kind;
    return true;
  }

  release(): void {
    this.leavePlace();
  }

  whenRoom(run: () => void): void {
    if (this.over) return;
    this.roomListener = run;
    if (!this.gate.wait(this.refusedIn, this)) this.abort(Errors.tooManyRequests);
  }

  requestBytes(): number {
    return this.request?.length ?? 0;
  }

  goOn(): void {
    const run = this.roomListener;
    this.roomListener = undefined;
    run?.();
  }

  /**
   * A stream may keep 64 KiB waiting, and a small message where the connection's streams hold too
   * much already. It goes on when its own client reads it, whatever becomes of the others.
   */
  private mayGoOn(): boolean {
    const { stream } = this;
    return !stream.isFull(this.gate.hasRoom(undefined) ? stream.backlogMark() : ANSWER_SMALL_BYTES);
  }

  private leavePlace(): void {
    if (this.place === 'now') return;
    this.gate.leavePlace(this.place);
    this.place = 'now';
  }

  private writeHeaders(): void {
    if (this.headersSent) return;
    this.headersSent = true;
    const { subtype, encoding } = this.head;
    const isGzip = encoding === 'gzip';
    if (subtype !== '') {
      this.stream.sendHeaders(responseHeaders(subtype, isGzip ? 'gzip' : '', false));
    } else this.stream.sendHeaders(isGzip ? GZIP_HEADERS : PLAIN_HEADERS);
  }

  /** gRPC marks each message as compressed or not. */
  private compresses(length: number): boolean {
    return this.head.encoding === 'gzip' && length > 0 && length <= GZIP_MESSAGE_BYTES_MAX;
  }

  private writeMessage(message: Uint8Array): void {
    this.writeHeaders();
    if (this.compresses(message.length)) {
      const packed = this.session.server.options.compression.gzip(message);
      this.stream.sendMessage(MessageFlag.compressed, packed);
    } else {
      this.stream.sendMessage(MessageFlag.plain, message);
    }
    this.answerBytes += message.length;
    this.report?.sent(message.length, message);
  }

  private writeChunks(chunks: readonly Uint8Array[], tailBytes = 0): boolean {
    let length = tailBytes;
    for (let i = 0; i < chunks.length; i++) length += (chunks[i] as Uint8Array).length;
    if (!this.mayWrite(length)) return false;
    if (tailBytes === 0 && this.compresses(length)) {
      this.writeMessage(concatBytes(chunks));
      return true;
    }
    this.writeHeaders();
    if (tailBytes > 0) this.stream.sendMessageHead(chunks, length - tailBytes, tailBytes);
    else this.stream.sendMessageChunks(MessageFlag.plain, chunks, length);
    this.answerBytes += length;
    this.report?.sent(length, chunks);
    return true;
  }

  private writeStatus(status: GrpcStatus): void {
    if (this.headersSent) {
      this.stream.end(status.code === Code.ok ? OK_TRAILERS : statusTrailers(status, false));
      return;
    }
    this.stream.sendHeaders(this.session.rejections.of(this.head.subtype, status));
    this.stream.end(undefined);
  }

  private end(code: StatusCode, message: string): void {
    this.over = true;
    const { session, request, startedUs } = this;
    const requestBytes = this.requestBytes();
    if (startedUs > 0 && request) session.server.slowCalls?.ended(this, request, startedUs);
    if (this.method.kind === 'unary') session.callsOpen--;
    session.requestsBytes -= requestBytes;
    this.share?.requests.add(-requestBytes);
    session.server.requests.bytes -= requestBytes;
    this.inbound?.close();
    this.reader?.stop();
    this.leavePlace();
    if (this.roomListener !== undefined) this.gate.forget(this.refusedIn, this);
    this.roomListener = undefined;
    if (this.wheelSlot !== -1) session.server.callWheel.remove(this);
    this.report?.finished(code, message);
  }

  // ---------------------------------------------------------------------------------- receiving

  onData(bytes: Uint8Array, start: number, end: number): void {
    // HOT: bench/micro/grpc. The usual request is one message in one frame.
    if (this.over || (this.request !== undefined && this.method.kind === 'unary')) {
      this.stream.digest(end - start);
      return;
    }
    const { arena, options } = this.session.server;
    if (this.reader === undefined || this.reader.isBetween()) {
      const length = wholeMessageLength(bytes, start, end);
      if (length >= 0 && length <= options.receiveBytesMax) {
        if (this.isRefusedUnread(length)) return;
        const message = ownMessage(arena, bytes, start + PREFIX_BYTES, length);
        this.onMessage(bytes[start] as number, message, end - start);
        return;
      }
    }
    this.reader ??= new MessageReader(
      this.stream,
      this.session.grants,
      arena,
      this,
      options.receiveBytesMax,
    );
    this.reader.receive(bytes, start, end);
  }

  onMessage(flag: number, message: Uint8Array, wireBytes: number): void {
    if (this.over) return;
    const unpacked = flag === MessageFlag.plain ? message : this.unpack(flag, message);
    if (unpacked === undefined) return;
    if (this.method.kind === 'stream') {
      this.inbound?.push(unpacked, wireBytes);
      return;
    }
    this.stream.digest(wireBytes);
    if (this.method.kind === 'unary') this.takeUnary(unpacked, this.method.run);
    else this.takeOnly(unpacked);
  }

  private takeUnary(
    request: Uint8Array,
    run: (call: ServerCall, request: Uint8Array) => void,
  ): void {
    if (this.request !== undefined || !this.keep(request)) return;
    // What follows is nobody's, whatever it is.
    this.reader?.stop();
    this.startedUs = this.session.server.slowCalls?.nowUs() ?? 0;
    if (this.isIntercepted('unary')) return;
    run(this, request);
  }

  /** The request of a server stream, which runs once the client has half-closed. */
  private takeOnly(request: Uint8Array): void {
    if (this.request !== undefined) {
      const words = 'received multiple request messages for non-client-streaming RPC';
      this.finish(Code.internal, `cardinality violation: ${words}`);
    } else this.keep(request);
  }

  /** False: refused. A call that waits, for a leader say, keeps its request as long. */
  private keep(request: Uint8Array): boolean {
    const { session } = this;
    const { requests } = session.server;
    const { length } = request;
    const isTooMuch =
      (requests.bytes > 0 && requests.bytes + length > requests.bytesMax) ||
      (session.requestsBytes > 0 &&
        session.requestsBytes + length > requests.bytesMax * CONNECTION_SHARE);
    if (isTooMuch) {
      this.fail(Errors.tooManyRequests);
      return false;
    }
    requests.bytes += length;
    session.requestsBytes += length;
    this.request = request;
    return true;
  }

  onDelivered(message: Uint8Array, wireBytes: number): void {
    this.stream.digest(wireBytes);
    this.report?.received(message.length, message);
  }

  /** The message as it was before the client packed it; undefined: the call has failed. */
  private unpack(flag: number, message: Uint8Array): Uint8Array | undefined {
    const result = decompress(flag, message, this.head.encoding, this.session.server.options);
    if (result instanceof Uint8Array) return result;
    this.abort(etcdError(result.code, result.message));
    return undefined;
  }

  onEnd(): void {
    if (this.over) return;
    if (this.reader?.isWithin()) {
      const code = this.method.kind === 'unary' ? Code.unknown : Code.internal;
      this.abort(etcdError(code, 'unexpected EOF'));
    } else if (this.method.kind === 'unary') {
      if (this.request === undefined) this.finish(Code.unknown, 'EOF');
    } else if (this.method.kind === 'stream') {
      this.inbound?.halfClose();
    } else {
      this.runServerStream(this.method.run);
    }
  }

  private runServerStream(run: (call: ServerCall, request: Uint8Array) => void): void {
    if (this.request === undefined) {
      const words = 'received no request message from non-client-streaming RPC';
      this.finish(Code.internal, `cardinality violation: ${words}`);
      return;
    }
    if (this.isIntercepted('stream')) return;
    run(this, this.request);
  }

  onTooLarge(lengthBytes: number): void {
    const max = this.session.server.options.receiveBytesMax;
    const words = 'grpc: received message larger than max';
    this.abort(etcdError(Code.resourceExhausted, `${words} (${lengthBytes} vs. ${max})`));
  }

  onOverfull(): void {
    this.stream.reset(ErrorCode.enhanceYourCalm);
    this.onReset(ErrorCode.enhanceYourCalm);
  }

  /** Request trailers: gRPC has none; their end of stream follows. */
  onHeaders(_headers: HeaderList): void {}

  onDrained(): void {
    if (!this.over) this.drainListener?.();
  }

  onReset(_code: number): void {
    if (this.over) return;
    const listener = this.cancelListener;
    this.end(Code.canceled, '');
    listener?.('canceled');
  }

  onDeadline(): void {
    if (this.over) return;
    this.cancelListener?.('deadline');
    this.finish(DEADLINE_EXCEEDED.code, DEADLINE_EXCEEDED.message);
  }

  private unknownEncoding(): string {
    return `grpc: Decompressor is not installed for grpc-encoding ${quoteGo(this.head.encoding)}`;
  }
}
