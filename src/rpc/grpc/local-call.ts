// A call of the server's own methods without a network: for the JSON gateway and clients inside the
// same process. The handler sees the ServerCall that it knows, with interceptor, observer, limits
// and deadline of the gRPC server; the caller sees messages and a status, as from a channel.
//
// What the handler says is kept and told at the end of the turn, never from within a call of the
// caller; messages pass by reference, so neither side may change them afterwards.

import { concatBytes, sizeOf } from '../../base/bytes.js';
import { type CostAccount, charge, REQUEST_UNITS } from '../../base/cost.js';
import { Code, type EtcdError } from '../../base/errors.js';
import { STREAM_OUTPUT_HIGH_BYTES, STREAM_OUTPUT_LOW_BYTES } from '../../base/limits.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { DEADLINE_EXCEEDED, unknownMethod } from '../../wire/grpc-request.js';
import type { AnswerGate } from '../answer-gate.js';
import type { CallTrace } from '../call-trace.js';
import type { CallShare } from '../share.js';
import { AdmittedCall } from './admitted-call.js';
import type { GrpcServer } from './grpc-server.js';
import type {
  CallEvents,
  CallKind,
  GrpcMethod,
  Peer,
  ResponseTail,
  RunningCall,
} from '../server-call.js';

export interface LocalCallOptions {
  readonly peer: Peer;
  readonly authority: string;
  /** Lower-case names, values as latin1. */
  readonly metadata: readonly (readonly [name: string, value: string])[];
  readonly timeoutMs?: number;
  /** Of the call that this one is a part of. */
  readonly trace?: CallTrace | undefined;
  readonly account?: CostAccount | undefined;
  /**
   * Bounds the answers of a caller who passes them on to a socket; he counts down what has left.
   * Without it answers are taken as fast as they are made.
   */
  readonly gate?: AnswerGate;
  /** A very large Range response ends after its first records. Its `count` reveals that. */
  readonly dropsTail?: boolean;
  /** `onChunks` takes tails, and pauses the call until it has read each. */
  readonly readsTail?: boolean;
  /** A gate that the caller charges by itself. It moves to the tenant's budget, as `gate` does. */
  readonly callerGate?: AnswerGate;
  /** See `ServerCall.isContinuation`. */
  readonly isContinuation?: boolean;
  /** See `ServerCall.isAbandoned`. */
  readonly isAbandoned?: (() => boolean) | undefined;
  /** See `ServerCall.onOverdue`. */
  readonly onOverdue?: ((error: EtcdError) => boolean) | undefined;
  /** The call was rejected before the server's observer, and so the audit log, could see it. */
  readonly onRejected?: (status: GrpcStatus) => void;
}

export interface LocalCallEvents {
  onMessage(message: Uint8Array): void;
  /** Instead of `onMessage`, for who takes a message in the pieces that it was made in. */
  onChunks?(chunks: readonly Uint8Array[], tail?: ResponseTail): void;
  /** The handler has taken all messages, after `send` said false. */
  onTaken?(): void;
  /** The last event, exactly once, unless the call was cancelled. */
  onStatus(status: GrpcStatus): void;
}

/** The caller's end. */
export interface LocalCall {
  /** False: the handler takes no messages now, wait for `onTaken`. */
  send(message: Uint8Array): boolean;
  halfClose(): void;
  /** No event comes any more. */
  cancel(): void;
  /** No messages until `resume`; the handler is told to wait. */
  pause(): void;
  resume(): void;
}

/** Starts a call of the method at `path`; nothing is told before this returns. */
export function callLocally(
  server: GrpcServer,
  path: string,
  options: LocalCallOptions,
  events: LocalCallEvents,
): LocalCall {
  const { methods, clock } = server.options;
  const method = methods.find(path);
  const deadlineUs =
    options.timeoutMs === undefined
      ? Number.POSITIVE_INFINITY
      : clock.monotonicUs() + options.timeoutMs * 1000;
  const call = new LocalServerCall(server, path, options, deadlineUs, method);
  const end = new CallerEnd(call, events);
  call.begin(end);
  return end;
}

class CallerEnd implements LocalCall {
  private readonly call: LocalServerCall;
  readonly events: LocalCallEvents;
  isPaused = false;
  isCancelled = false;

  constructor(call: LocalServerCall, events: LocalCallEvents) {
    this.call = call;
    this.events = events;
  }

  send(message: Uint8Array): boolean {
    this.call.takeMessage(message);
    return !this.call.holdsMessages();
  }

  halfClose(): void {
    this.call.takeHalfClose();
  }

  cancel(): void {
    if (this.isCancelled) return;
    this.isCancelled = true;
    this.call.tail?.cancel();
    this.call.cancel();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.call.arrangeDelivery();
  }
}

class LocalServerCall extends AdmittedCall<AnswerGate | undefined> implements RunningCall {
  readonly path: string;
  declare protected readonly server: GrpcServer;
  private readonly options: LocalCallOptions;
  private readonly method: GrpcMethod | undefined;

  private caller: CallerEnd | undefined = undefined;

  // From the caller to the handler.
  private events: CallEvents | undefined = undefined;
  private held: Uint8Array[] = [];
  private halfClosed = false;
  private halfCloseIsTold = false;
  private isPaused = false;
  private owesTaken = false;

  // From the handler to the caller.
  private answers: (readonly Uint8Array[])[] = [];
  /** Continues the last of `answers`. */
  tail: ResponseTail | undefined = undefined;
  private queuedBytes = 0;
  private wantsDrain = false;
  private status: GrpcStatus | undefined = undefined;
  private isArranged = false;

  constructor(
    server: GrpcServer,
    path: string,
    options: LocalCallOptions,
    deadlineUs: number,
    method: GrpcMethod | undefined,
  ) {
    const flow = method && server.flowsOf(options.peer.address).of(method);
    super(server, options.gate, deadlineUs, flow);
    this.path = path;
    this.options = options;
    this.method = method;
  }

  begin(caller: CallerEnd): void {
    this.caller = caller;
    const { methods } = this.server.options;
    if (this.method === undefined) {
      const status = unknownMethod(this.path, (service) => methods.hasService(service));
      return this.finish(status.code, status.message);
    }
    // A microsecond has passed by now.
    if (this.options.timeoutMs !== undefined && this.options.timeoutMs < 0.001) {
      return this.finish(DEADLINE_EXCEEDED.code, DEADLINE_EXCEEDED.message);
    }
    if (this.options.timeoutMs !== undefined) this.server.callWheel.add(this);
    if (this.method.kind === 'stream' && this.admit('stream')) this.method.run(this);
  }

  // --------------------------------------------------------------------------- from the caller

  takeMessage(message: Uint8Array): void {
    if (this.over || this.halfClosed) return;
    if (message.length > this.server.options.receiveBytesMax)
      return this.onTooLarge(message.length);
    if (this.method?.kind === 'stream') {
      this.held.push(message);
      this.deliverHeld();
    } else if (this.request === undefined && this.charge(message.length)) {
      this.request = message;
      if (this.method?.kind === 'unary' && this.admit('unary')) this.method.run(this, message);
    }
  }

  /** Messages wait; the caller is told when they do no more. */
  holdsMessages(): boolean {
    this.owesTaken = this.method?.kind === 'stream' && this.held.length > 0;
    return this.owesTaken;
  }

  takeHalfClose(): void {
    if (this.over || this.halfClosed) return;
    this.halfClosed = true;
    if (this.method?.kind === 'stream') return this.deliverHeld();
    if (this.request === undefined) return this.finish(Code.unknown, 'EOF');
    if (this.method?.kind === 'server-stream' && this.admit('stream')) {
      this.method.run(this, this.request);
    }
  }

  private deliverHeld(): void {
    while (this.events !== undefined && !this.isPaused && !this.over && this.held.length > 0) {
      const message = this.held.shift();
      if (message === undefined) return;
      this.noteReceived(message);
      this.events.onMessage(message);
    }
    if (this.owesTaken && this.held.length === 0) this.arrangeDelivery();
    const mayTell = this.halfClosed && !this.halfCloseIsTold && this.held.length === 0;
    if (!mayTell || this.events === undefined || this.isPaused || this.over) return;
    this.halfCloseIsTold = true;
    this.events.onHalfClose();
  }

  /** Tells the caller what there is, at the end of this turn. */
  arrangeDelivery(): void {
    if (this.isArranged) return;
    this.isArranged = true;
    this.server.options.timers.endOfTurn(() => {
      this.isArranged = false;
      this.deliverAnswers();
    });
  }

  private deliverAnswers(): void {
    const caller = this.caller;
    if (caller === undefined) return;
    this.server.options.beforeResponse?.();
    if (this.owesTaken && this.held.length === 0 && !caller.isCancelled) {
      this.owesTaken = false;
      caller.events.onTaken?.();
    }
    while (this.answers.length > 0 && !caller.isPaused && !caller.isCancelled) {
      const chunks = this.answers.shift();
      if (chunks === undefined) return;
      this.queuedBytes -= sizeOf(chunks);
      const tail = this.answers.length === 0 ? this.tail : undefined;
      if (tail !== undefined) this.tail = undefined;
      if (caller.events.onChunks !== undefined) caller.events.onChunks(chunks, tail);
      else caller.events.onMessage(joined(chunks));
    }
    if (caller.isPaused || caller.isCancelled) return;
    const status = this.status;
    if (status !== undefined) {
      this.caller = undefined;
      caller.events.onStatus(status);
    } else if (this.wantsDrain && this.queuedBytes < STREAM_OUTPUT_LOW_BYTES) {
      this.wantsDrain = false;
      this.drainListener?.();
    }
  }

  // ------------------------------------------------------------------------------- the handler

  get authority(): string {
    return this.options.authority;
  }

  protected get kind(): CallKind {
    return this.method?.kind === 'unary' ? 'unary' : 'stream';
  }

  get peer(): Peer {
    return this.options.peer;
  }

  override get trace(): CallTrace | undefined {
    return this.report?.trace ?? this.options.trace;
  }

  metadata(name: string): string | undefined {
    return this.options.metadata.find(([each]) => each === name)?.[1];
  }

  metadataAll(name: string): readonly string[] {
    return this.options.metadata.filter(([each]) => each === name).map(([, value]) => value);
  }

  respond(message: Uint8Array): void {
    this.respondChunks([message]);
  }

  override isAbandoned(): boolean {
    return this.over || this.options.isAbandoned?.() === true;
  }

  onOverdue(error: EtcdError): boolean {
    return this.options.onOverdue?.(error) === true;
  }

  get isContinuation(): boolean {
    return this.options.isContinuation === true;
  }

  get acceptsTail(): boolean {
    return this.options.dropsTail === true;
  }

  get sendsTail(): boolean {
    return this.options.readsTail === true;
  }

  respondChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void {
    if (this.options.dropsTail) tail?.cancel();
    this.sendChunks(chunks, this.options.dropsTail ? undefined : tail);
    this.finish(Code.ok, '');
  }

  receive(events: CallEvents): void {
    this.events = events;
    this.deliverHeld();
  }

  send(message: Uint8Array): boolean {
    return this.sendChunks([message]);
  }

  sendChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): boolean {
    if (this.over) {
      tail?.cancel();
      return true;
    }
    const headBytes = sizeOf(chunks);
    const sizeBytes = headBytes + (tail?.sizeBytes ?? 0);
    this.answers.push(chunks);
    this.tail = tail;
    this.queuedBytes += headBytes;
    this.gate?.count(sizeBytes);
    this.release();
    this.noteSent(sizeBytes, chunks);
    this.arrangeDelivery();
    if (tail === undefined && this.queuedBytes < STREAM_OUTPUT_HIGH_BYTES) return true;
    this.wantsDrain = true;
    return false;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.deliverHeld();
  }

  protected useBudgetsOf(share: CallShare): void {
    (this.gate ?? this.options.callerGate)?.moveTo(this.server.budgetsOf(share).answers);
  }

  protected writeStatus({ code, message, retryAfterMs, rejectedFor }: GrpcStatus): void {
    this.status = { code, message };
    if (retryAfterMs !== undefined) this.status = { ...this.status, retryAfterMs };
    if (rejectedFor !== undefined) this.status = { ...this.status, rejectedFor };
    if (!this.isObserved) this.options.onRejected?.(this.status);
    this.arrangeDelivery();
  }

  protected onEnded(): void {
    charge(this.options.account, REQUEST_UNITS + this.workUnits);
    this.held = [];
  }
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const [only, ...more] = chunks;
  return only === undefined || more.length > 0 ? concatBytes(chunks) : only;
}
