// One gRPC call, client side: a stream, its messages, and the status that ends it.
//
// A call may be made before there is a stream for it (connecting, or all streams taken): what is
// sent meanwhile is kept. The status comes once, last: from trailers, from a reset, from our own
// deadline or cancellation, whichever is first; words as grpc-go's client has them.

import { EMPTY_BYTES, fromLatin1, fromUtf8 } from '../../base/bytes.js';
import { Code, type StatusCode } from '../../base/errors.js';
import type { Arena } from '../../base/arena.js';
import type { Compression } from '../../host/host.js';
import { ErrorCode, errorName } from '../../wire/http2/frames.js';
import {
  contentSubtype,
  decodeMessageText,
  type GrpcStatus,
  MessageFlag,
  quoteGo,
  RETRY_PUSHBACK,
} from '../../wire/grpc.js';
import { type MessageGrants, MessageReader, type MessageSink } from '../../wire/grpc-message.js';
import { DEADLINE_EXCEEDED } from '../../wire/grpc-request.js';
import type { HeaderList, OutgoingHeaders } from '../../wire/headers.js';
import { reasonPhrase } from '../../wire/http-text.js';
import { CONNECTION_LOST, type Http2Stream, type StreamEvents } from '../../wire/http2/streams.js';
import type { DeadlineWheel, WheelItem } from '../deadline-wheel.js';

export interface ClientStreamEvents {
  /** The message belongs to the receiver. */
  onMessage(message: Uint8Array): void;
  /** The last event, exactly once. */
  onStatus(status: GrpcStatus): void;
  /** What was sent has drained, after `send` said false. */
  onDrain?(): void;
}

export interface ClientCall {
  /** Ends the call with Canceled, if it is not over. */
  cancel(): void;
}

export interface ClientStream extends ClientCall {
  /** False: much waits to be sent; `onDrain` tells when to go on. The bytes must not change. */
  send(message: Uint8Array): boolean;
  /** No more messages from us. */
  halfClose(): void;
  /** No messages until `resume`; the server is held back. The status is not held. */
  pause(): void;
  resume(): void;
}

/** The channel, as its calls see it. */
export interface CallOwner {
  readonly arena: Arena;
  readonly grants: MessageGrants;
  readonly wheel: DeadlineWheel;
  readonly compression: Compression;
  readonly receiveBytesMax: number;
  nowUs(): number;
  /** What calls end with when the connection is gone. */
  lossStatus(): GrpcStatus;
  /** A call that had a stream is over. */
  forgetRunning(): void;
}

const RESET_CODES: Readonly<Record<number, StatusCode>> = {
  [ErrorCode.flowControlError]: Code.resourceExhausted,
  [ErrorCode.refusedStream]: Code.unavailable,
  [ErrorCode.cancel]: Code.canceled,
  [ErrorCode.enhanceYourCalm]: Code.resourceExhausted,
  [ErrorCode.inadequateSecurity]: Code.permissionDenied,
};

const HTTP_CODES: Readonly<Record<number, StatusCode>> = {
  400: Code.internal,
  401: Code.unauthenticated,
  403: Code.permissionDenied,
  404: Code.unimplemented,
  429: Code.unavailable,
  502: Code.unavailable,
  503: Code.unavailable,
  504: Code.unavailable,
};

export class GrpcClientCall implements ClientStream, StreamEvents, MessageSink, WheelItem {
  readonly headers: OutgoingHeaders;
  private readonly owner: CallOwner;
  private readonly events: ClientStreamEvents;
  private stream: Http2Stream | undefined = undefined;
  /** Messages sent before there was a stream. */
  private early: Uint8Array[] | undefined = undefined;
  private halfClosed = false;
  private over = false;

  private reader: MessageReader | undefined = undefined;
  private isGzip = false;
  private sawHeaders = false;
  private trailerStatus: GrpcStatus | undefined = undefined;
  private isPaused = false;
  private held: { message: Uint8Array; wireBytes: number }[] = [];
  private heldStatus: GrpcStatus | undefined = undefined;

  deadlineUs: number;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;

  constructor(
    owner: CallOwner,
    headers: OutgoingHeaders,
    events: ClientStreamEvents,
    deadlineUs: number,
  ) {
    this.owner = owner;
    this.headers = headers;
    this.events = events;
    this.deadlineUs = deadlineUs;
    if (deadlineUs !== Number.POSITIVE_INFINITY) owner.wheel.add(this);
  }

  isOver(): boolean {
    return this.over;
  }

  /** From the channel: there is a stream now. */
  open(stream: Http2Stream): void {
    this.stream = stream;
    const early = this.early;
    this.early = undefined;
    if (early !== undefined) for (const message of early) this.send(message);
    if (this.halfClosed) stream.end(undefined);
  }

  send(message: Uint8Array): boolean {
    if (this.over) return true;
    if (this.stream === undefined) {
      this.early ??= [];
      this.early.push(message);
      return true;
    }
    this.stream.sendMessage(MessageFlag.plain, message);
    return !this.stream.isFull();
  }

  halfClose(): void {
    if (this.over || this.halfClosed) return;
    this.halfClosed = true;
    this.stream?.end(undefined);
  }

  cancel(): void {
    this.abort({ code: Code.canceled, message: 'context canceled' });
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    while (this.held.length > 0 && !this.isPaused) {
      const next = this.held.shift();
      if (next === undefined) return;
      this.stream?.digest(next.wireBytes);
      this.events.onMessage(next.message);
    }
    const status = this.heldStatus;
    if (status === undefined || this.isPaused) return;
    this.heldStatus = undefined;
    this.events.onStatus(status);
  }

  /** Ends the call from this side. */
  abort(status: GrpcStatus): void {
    if (this.over) return;
    const isUnseen = this.stream === undefined;
    this.stream?.reset(ErrorCode.cancel);
    this.held = [];
    this.end(isUnseen ? { ...status, isUnseen } : status);
  }

  onDeadline(): void {
    this.abort(DEADLINE_EXCEEDED);
  }

  private end(status: GrpcStatus): void {
    this.over = true;
    this.early = undefined;
    this.reader?.stop();
    this.owner.wheel.remove(this);
    if (this.stream !== undefined) this.owner.forgetRunning();
    // Messages that came before the status are told before it.
    if (this.held.length > 0) this.heldStatus = status;
    else this.events.onStatus(status);
  }

  // ---------------------------------------------------------------------------- from the stream

  onHeaders(headers: HeaderList): void {
    if (this.over) return;
    const httpStatus = headers.get(':status');
    if (httpStatus?.startsWith('1') === true) return;
    if (httpStatus !== undefined) {
      this.sawHeaders = true;
      const problem = responseProblem(Number(httpStatus), headers.get('content-type') ?? '');
      if (problem !== undefined) return this.abort(problem);
      this.isGzip = headers.get('grpc-encoding') === 'gzip';
    }
    const code = headers.get('grpc-status');
    if (code !== undefined) this.trailerStatus = statusOf(code, headers);
  }

  onData(bytes: Uint8Array, start: number, end: number): void {
    if (this.over || this.stream === undefined) return;
    this.reader ??= new MessageReader(
      this.stream,
      this.owner.grants,
      this.owner.arena,
      this,
      this.owner.receiveBytesMax,
    );
    this.reader.receive(bytes, start, end);
  }

  onMessage(flag: number, message: Uint8Array, wireBytes: number): void {
    if (this.over) return;
    const unpacked = flag === MessageFlag.plain ? message : this.unpack(flag, message);
    if (unpacked === undefined) return;
    if (this.isPaused || this.held.length > 0) {
      this.held.push({ message: unpacked, wireBytes });
      return;
    }
    this.stream?.digest(wireBytes);
    this.events.onMessage(unpacked);
  }

  private unpack(flag: number, message: Uint8Array): Uint8Array | undefined {
    const { compression, receiveBytesMax } = this.owner;
    const isPacked = flag === MessageFlag.compressed && this.isGzip;
    const unpacked = isPacked ? compression.gunzip(message, receiveBytesMax) : undefined;
    if (unpacked instanceof Uint8Array) return unpacked;
    const words = isPacked ? 'failed to decompress the message' : 'unexpected payload format';
    this.abort({ code: Code.internal, message: `grpc: ${words}` });
    return undefined;
  }

  onTooLarge(lengthBytes: number): void {
    const words = `received message larger than max (${lengthBytes} vs. ${this.owner.receiveBytesMax})`;
    this.abort({ code: Code.resourceExhausted, message: `grpc: ${words}` });
  }

  onWindowNarrowed(): void {
    if (this.reader?.isWithin() === false) this.stream?.restoreWindow();
    else this.reader?.askForRest();
  }

  onEnd(): void {
    if (this.over) return;
    // The server needs no more of us.
    if (!this.halfClosed) this.stream?.reset(ErrorCode.noError);
    this.end(
      this.trailerStatus ?? {
        code: Code.internal,
        message: this.sawHeaders
          ? 'server closed the stream without sending trailers'
          : 'stream ended without headers',
      },
    );
  }

  onReset(code: number): void {
    if (this.over) return;
    if (code === CONNECTION_LOST) return this.end(this.owner.lossStatus());
    if (this.trailerStatus !== undefined) return this.end(this.trailerStatus);
    // A grpc-go server resets the stream at the deadline, and the wheel fires up to a tick late.
    const isLate = code === ErrorCode.cancel && this.owner.nowUs() >= this.deadlineUs;
    if (isLate) return this.end(DEADLINE_EXCEEDED);
    this.end({
      code: RESET_CODES[code] ?? Code.internal,
      message: `stream terminated by RST_STREAM with error code: ${errorName(code)}`,
      isUnseen: code === ErrorCode.refusedStream,
    });
  }

  onDrained(): void {
    if (!this.over) this.events.onDrain?.();
  }
}

/** What a response head that is not gRPC's means. */
function responseProblem(httpStatus: number, contentType: string): GrpcStatus | undefined {
  const isGrpc = contentSubtype(contentType) !== undefined;
  if (isGrpc) return undefined;
  const phrase = reasonPhrase(httpStatus);
  const type = quoteGo(contentType);
  const words = `unexpected HTTP status code received from server: ${httpStatus} (${phrase})`;
  return {
    code: HTTP_CODES[httpStatus] ?? Code.unknown,
    message: `${words}; transport: received unexpected content-type ${type}`,
  };
}

function statusOf(code: string, trailers: HeaderList): GrpcStatus {
  if (code === '0' && !trailers.get('grpc-message')) return { code: Code.ok, message: '' };
  const number = /^\d{1,2}$/.test(code) ? Number(code) : -1;
  const known = KNOWN_CODES.find((each) => each === number) ?? Code.unknown;
  const message = fromUtf8(fromLatin1(decodeMessageText(trailers.get('grpc-message') ?? '')));
  const pushback = known === Code.resourceExhausted ? trailers.get(RETRY_PUSHBACK) : undefined;
  // A negative pushback means that the call must not be retried.
  if (pushback === undefined || !/^\d{1,9}$/.test(pushback)) return { code: known, message };
  return { code: known, message, retryAfterMs: Number(pushback) };
}

const KNOWN_CODES: readonly StatusCode[] = Object.values(Code);

/** What a unary call answers when its status is not OK. */
export const NO_MESSAGE: Uint8Array = EMPTY_BYTES;
