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

import { Code, etcdError } from '../../base/errors.js';
import type { Arena } from '../../base/arena.js';
import { concatBytes } from '../../base/bytes.js';
import { ANSWER_SMALL_BYTES, SEND_BYTES_MAX, SMALL_REQUEST_BYTES } from '../../base/limits.js';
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
import { decodeBinary, type RequestHead } from '../../wire/grpc-request.js';
import type { HeaderList } from '../../wire/headers.js';
import type { Http2Stream, StreamEvents } from '../../wire/http2/streams.js';
import type { AnswerGate } from '../answer-gate.js';
import type { Flows } from '../request-budget.js';
import type { CallShare } from '../share.js';
import { AdmittedCall, type CallServer } from './admitted-call.js';
import type {
  CallEvents,
  CallKind,
  GrpcMethod,
  Peer,
  ResponseTail,
  RunningCall,
  ServerCall,
  UnaryRun,
} from '../server-call.js';
import { decompress, type DeliveryObserver, InboundMessages } from './grpc-inbound.js';
import type { RejectionTrailers } from './rejection-trailers.js';
import type { LargeRequest, RequestIntake } from './request-intake.js';
import { TailSender } from './tail-sender.js';

/** Larger messages are sent uncompressed, because gzip needs them whole and blocks the event loop. */
const GZIP_MESSAGE_BYTES_MAX = 2 * 1_048_576;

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
  readonly flows: Flows;
  readonly server: CallServer & { readonly arena: Arena; readonly intake: RequestIntake };
}

export class Http2ServerCall
  extends AdmittedCall<AnswerGate>
  implements RunningCall, StreamEvents, MessageSink, DeliveryObserver
{
  private readonly session: CallSession;
  private readonly stream: Http2Stream;
  private readonly head: RequestHead;
  private readonly method: GrpcMethod;
  private headersSent = false;
  /** Of the stream's message that is being sent. */
  private tail: ResponseTail | undefined = undefined;
  private reader: MessageReader | undefined = undefined;
  private large: LargeRequest | undefined = undefined;
  /** Only calls with a request stream have one. */
  private readonly inbound: InboundMessages | undefined;

  constructor(
    session: CallSession,
    stream: Http2Stream,
    head: RequestHead,
    method: GrpcMethod,
    deadlineUs: number,
  ) {
    const gate = method.kind === 'unary' ? session.answers : session.streams;
    super(session.server, gate, deadlineUs, session.flows.of(method));
    this.session = session;
    this.stream = stream;
    this.head = head;
    this.method = method;
    this.inbound = method.kind === 'stream' ? new InboundMessages(this) : undefined;
    stream.account = this.gate;
  }

  /** Streams start with their headers; called once, after the stream knows this call. */
  start(ended: boolean): void {
    const encoding = this.head.encoding;
    if (encoding !== '' && encoding !== 'identity' && encoding !== 'gzip') {
      this.finish(Code.unimplemented, this.unknownEncoding());
    } else if (this.method.kind !== 'stream') {
      // A busy client sends the headers of many calls before their messages.
      this.charge(0);
    } else if (this.admit('stream')) this.method.run(this);
    if (ended) this.onEnd();
  }

  /** HOT: bench/micro/grpc. Its message has begun, and is not even looked at. */
  private isRefusedUnread(sizeBytes: number): boolean {
    const { method } = this;
    const refusal = method.kind === 'unary' ? method.refuses?.(this) : undefined;
    if (refusal !== undefined) this.rejectUnread(refusal, sizeBytes);
    return refusal !== undefined;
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

  protected get kind(): CallKind {
    return this.method.kind === 'unary' ? 'unary' : 'stream';
  }

  metadata(name: string): string | undefined {
    const value = this.head.headers.get(name);
    return value !== undefined && name.endsWith('-bin') ? decodeBinary(value) : value;
  }

  metadataAll(name: string): readonly string[] {
    const values = this.head.headers.getAll(name);
    return name.endsWith('-bin') ? values.map((value) => decodeBinary(value) ?? '') : values;
  }

  protected useBudgetsOf(share: CallShare): void {
    const gates = this.session.gatesOf(share);
    this.gate = this.method.kind === 'unary' ? gates.answers : gates.streams;
    this.stream.account = this.gate;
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

  get sendsTail(): boolean {
    return true;
  }

  respondChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void {
    if (this.over || !this.writeChunks(chunks, tail?.sizeBytes)) {
      tail?.cancel();
      return;
    }
    if (tail === undefined) this.stream.end(OK_TRAILERS);
    else endWithTail(this.stream, tail);
    this.end(Code.ok, '');
  }

  receive(events: CallEvents): void {
    this.inbound?.deliverTo(events);
  }

  send(message: Uint8Array): boolean {
    if (this.over || !this.mayWrite(message.length)) return true;
    this.writeMessage(message);
    this.release();
    return this.mayGoOn();
  }

  sendChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): boolean {
    if (this.over || !this.writeChunks(chunks, tail?.sizeBytes)) {
      tail?.cancel();
      return true;
    }
    this.release();
    if (tail === undefined) return this.mayGoOn();
    this.sendTail(tail);
    return false;
  }

  private sendTail(tail: ResponseTail): void {
    this.tail = tail;
    new TailSender(this.stream, tail, () => {
      this.tail = undefined;
      // The last page is still queued, so a drain follows.
      this.stream.wantsDrain = true;
    }).start();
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

  /**
   * A stream may keep 64 KiB waiting, and a small message where the connection's streams hold too
   * much already. It goes on when its own client reads it, whatever becomes of the others.
   */
  private mayGoOn(): boolean {
    const { stream } = this;
    return !stream.isFull(this.gate.hasRoom(undefined) ? stream.backlogMark() : ANSWER_SMALL_BYTES);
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
    this.noteSent(message.length, message);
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
    this.noteSent(length, chunks);
    return true;
  }

  protected writeStatus(status: GrpcStatus): void {
    if (this.tail !== undefined) {
      this.stream.reset(ErrorCode.internalError);
      return;
    }
    if (this.headersSent) {
      this.stream.end(status.code === Code.ok ? OK_TRAILERS : statusTrailers(status, false));
      return;
    }
    this.stream.sendHeaders(this.session.rejections.of(this.head.subtype, status));
    this.stream.end(undefined);
  }

  protected onEnded(): void {
    if (this.large !== undefined) this.intake.end(this.large);
    this.tail?.cancel();
    this.inbound?.close();
    this.reader?.stop();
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

  private get intake(): RequestIntake {
    return this.session.server.intake;
  }

  mayAskForRest(lengthBytes: number, bufferBytes: number): boolean {
    const flow = this.method.kind === 'unary' ? this.flow : undefined;
    if (flow === undefined || lengthBytes <= SMALL_REQUEST_BYTES) return true;
    if (this.large?.state === 'invited') return true;
    if (this.large === undefined && this.isRefusedUnread(lengthBytes)) return false;
    if (!this.charge(bufferBytes)) return false;
    this.large ??= this.intake.begin(flow, lengthBytes, () => this.reader?.askForRest());
    return this.large.state === 'invited';
  }

  onWindowNarrowed(): void {
    if (this.method.kind !== 'unary') this.stream.restoreWindow();
    this.reader?.askForRest();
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

  private takeUnary(request: Uint8Array, run: UnaryRun): void {
    if (this.request !== undefined || !this.take(request)) return;
    // What follows is nobody's, whatever it is.
    this.reader?.stop();
    if (this.admit('unary')) run(this, request);
  }

  /** The request of a server stream, which runs once the client has half-closed. */
  private takeOnly(request: Uint8Array): void {
    if (this.request !== undefined) {
      const words = 'received multiple request messages for non-client-streaming RPC';
      this.finish(Code.internal, `cardinality violation: ${words}`);
    } else this.take(request);
  }

  /** HOT: bench/micro/grpc. Returns false if the call was rejected. */
  private take(request: Uint8Array): boolean {
    const { length } = request;
    // A compressed request was invited with a smaller size.
    const isInvited = this.large?.state === 'invited' && this.large.sizeBytes === length;
    if (isInvited) this.chargeInvited(length);
    else if (!this.charge(length)) return false;
    this.request = request;
    if (this.flow !== undefined && (length > SMALL_REQUEST_BYTES || this.large))
      this.large = this.intake.onArrived(this.flow, length, this.large);
    return true;
  }

  onDelivered(message: Uint8Array, wireBytes: number): void {
    this.stream.digest(wireBytes);
    this.noteReceived(message);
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
    if (this.admit('stream')) run(this, this.request);
  }

  onOverfull(): void {
    this.stream.reset(ErrorCode.enhanceYourCalm);
    this.onReset(ErrorCode.enhanceYourCalm);
  }

  /** Request trailers: gRPC has none; their end of stream follows. */
  onHeaders(_headers: HeaderList): void {}

  onDrained(): void {
    if (this.tail !== undefined) this.tail.resume();
    else if (!this.over) this.drainListener?.();
  }

  onReset(_code: number): void {
    this.cancel();
  }

  private unknownEncoding(): string {
    return `grpc: Decompressor is not installed for grpc-encoding ${quoteGo(this.head.encoding)}`;
  }
}

function endWithTail(stream: Http2Stream, tail: ResponseTail): void {
  const sender = new TailSender(stream, tail, () => stream.end(OK_TRAILERS));
  stream.events = sender;
  sender.start();
}
