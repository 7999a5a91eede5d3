// A call of the server's own methods without a network: for the JSON gateway and clients inside the
// same process. The handler sees the ServerCall that it knows, with interceptor, observer, limits
// and deadline of the gRPC server; the caller sees messages and a status, as from a channel.
//
// What the handler says is kept and told at the end of the turn, never from within a call of the
// caller; messages pass by reference, so neither side may change them afterwards.

import { concatBytes } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, etcdError, type StatusCode } from '../../base/errors.js';
import { STREAM_OUTPUT_HIGH_BYTES, STREAM_OUTPUT_LOW_BYTES } from '../../base/limits.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { DEADLINE_EXCEEDED, unknownMethod } from '../../wire/grpc-request.js';
import type { AnswerGate, GateCall, LaneName } from '../answer-gate.js';
import type { CallTrace } from '../call-trace.js';
import type { WheelItem } from '../deadline-wheel.js';
import type { CallShare } from '../share.js';
import type { GrpcServer } from './grpc-server.js';
import type {
  CallEvents,
  CallKind,
  CallObserver,
  CancelReason,
  GrpcMethod,
  Peer,
  ResponseTail,
  RunningCall,
  ServerCall,
} from '../server-call.js';

export interface LocalCallOptions {
  readonly peer: Peer;
  readonly authority: string;
  /** Lower-case names, values as latin1. */
  readonly metadata: readonly (readonly [name: string, value: string])[];
  readonly timeoutMs?: number;
  /** Of the call that this one is a part of. */
  readonly trace?: CallTrace | undefined;
  /**
   * Bounds the answers of a caller who passes them on to a socket; he counts down what has left.
   * Without it answers are taken as fast as they are made.
   */
  readonly gate?: AnswerGate;
  /** A very large Range response ends after its first records. Its `count` reveals that. */
  readonly dropsTail?: boolean;
  /** A gate that the caller charges by itself. It moves to the tenant's budget, as `gate` does. */
  readonly callerGate?: AnswerGate;
  /** See `ServerCall.isContinuation`. */
  readonly isContinuation?: boolean;
  /** The call was rejected before the server's observer, and so the audit log, could see it. */
  readonly onRejected?: (status: GrpcStatus) => void;
}

export interface LocalCallEvents {
  onMessage(message: Uint8Array): void;
  /** Instead of `onMessage`, for who takes a message in the pieces that it was made in. */
  onChunks?(chunks: readonly Uint8Array[]): void;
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

class LocalServerCall implements RunningCall, WheelItem, GateCall {
  readonly path: string;
  private readonly server: GrpcServer;
  private readonly options: LocalCallOptions;
  private readonly method: GrpcMethod | undefined;
  deadlineUs: number;
  readonly callsOpen = 1;
  share: CallShare | undefined = undefined;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;

  private caller: CallerEnd | undefined = undefined;
  private over = false;
  private isObserved = false;
  private report: CallObserver | undefined = undefined;
  private cancelListener: ((reason: CancelReason) => void) | undefined = undefined;
  private drainListener: (() => void) | undefined = undefined;

  // From the caller to the handler.
  private events: CallEvents | undefined = undefined;
  private request: Uint8Array | undefined = undefined;
  private held: Uint8Array[] = [];
  private halfClosed = false;
  private halfCloseIsTold = false;
  private isPaused = false;
  private owesTaken = false;

  // From the handler to the caller.
  private answers: (readonly Uint8Array[])[] = [];
  private answerBytes = 0;
  private sentBytes = 0;
  /** When the request of a unary call was there; 0: nobody asks for it. */
  private startedUs = 0;
  private wantsDrain = false;
  private status: GrpcStatus | undefined = undefined;
  private isArranged = false;

  /** Where it has a place in the gate ('now': none), and where it was refused last. */
  private place: LaneName = 'now';
  private refusedIn: LaneName = 'now';
  private roomListener: (() => void) | undefined = undefined;

  constructor(
    server: GrpcServer,
    path: string,
    options: LocalCallOptions,
    deadlineUs: number,
    method: GrpcMethod | undefined,
  ) {
    this.server = server;
    this.path = path;
    this.options = options;
    this.deadlineUs = deadlineUs;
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
    if (this.method.kind === 'stream' && !this.isIntercepted('stream')) this.method.run(this);
  }

  private isIntercepted(kind: CallKind): boolean {
    const { observer, intercept } = this.server.options;
    this.isObserved = true;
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

  // --------------------------------------------------------------------------- from the caller

  takeMessage(message: Uint8Array): void {
    if (this.over || this.halfClosed) return;
    const max = this.server.options.receiveBytesMax;
    if (message.length > max) {
      const words = `grpc: received message larger than max (${message.length} vs. ${max})`;
      return this.abort(etcdError(Code.resourceExhausted, words));
    }
    if (this.method?.kind === 'stream') {
      this.held.push(message);
      this.deliverHeld();
    } else if (this.request === undefined && this.keep(message)) {
      if (this.method?.kind !== 'unary') return;
      this.startedUs = this.server.slowCalls?.nowUs() ?? 0;
      this.runWith(message, this.method.run, 'unary');
    }
  }

  /** False: refused. A call that waits, for a leader say, keeps its request as long. */
  private keep(request: Uint8Array): boolean {
    const { requests } = this.server;
    if (requests.bytes > 0 && requests.bytes + request.length > requests.bytesMax) {
      this.fail(Errors.tooManyRequests);
      return false;
    }
    requests.bytes += request.length;
    this.request = request;
    return true;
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
    if (this.method?.kind === 'server-stream') {
      this.runWith(this.request, this.method.run, 'stream');
    }
  }

  private runWith(
    request: Uint8Array,
    run: (call: ServerCall, request: Uint8Array) => void,
    kind: CallKind,
  ): void {
    if (this.isIntercepted(kind)) return;
    run(this, request);
  }

  private deliverHeld(): void {
    while (this.events !== undefined && !this.isPaused && !this.over && this.held.length > 0) {
      const message = this.held.shift();
      if (message === undefined) return;
      this.report?.received(message.length, message);
      this.events.onMessage(message);
    }
    if (this.owesTaken && this.held.length === 0) this.arrangeDelivery();
    const mayTell = this.halfClosed && !this.halfCloseIsTold && this.held.length === 0;
    if (!mayTell || this.events === undefined || this.isPaused || this.over) return;
    this.halfCloseIsTold = true;
    this.events.onHalfClose();
  }

  cancel(): void {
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
    if (this.owesTaken && this.held.length === 0 && !caller.isCancelled) {
      this.owesTaken = false;
      caller.events.onTaken?.();
    }
    while (this.answers.length > 0 && !caller.isPaused && !caller.isCancelled) {
      const chunks = this.answers.shift();
      if (chunks === undefined) return;
      this.answerBytes -= sizeOf(chunks);
      if (caller.events.onChunks !== undefined) caller.events.onChunks(chunks);
      else caller.events.onMessage(joined(chunks));
    }
    if (caller.isPaused || caller.isCancelled) return;
    const status = this.status;
    if (status !== undefined) {
      this.caller = undefined;
      caller.events.onStatus(status);
    } else if (this.wantsDrain && this.answerBytes < STREAM_OUTPUT_LOW_BYTES) {
      this.wantsDrain = false;
      this.drainListener?.();
    }
  }

  // ------------------------------------------------------------------------------- the handler

  get authority(): string {
    return this.options.authority;
  }

  get peer(): Peer {
    return this.options.peer;
  }

  get trace(): CallTrace | undefined {
    return this.report?.trace ?? this.options.trace;
  }

  metadata(name: string): string | undefined {
    return this.options.metadata.find(([each]) => each === name)?.[1];
  }

  metadataAll(name: string): readonly string[] {
    return this.options.metadata.filter(([each]) => each === name).map(([, value]) => value);
  }

  chargeTo(share: CallShare): void {
    if (this.over || this.share !== undefined) return;
    if (!share.requests.fits(this.requestBytes())) return this.fail(Errors.tooManyRequests);
    share.requests.add(this.requestBytes());
    this.share = share;
    const gate = this.options.gate ?? this.options.callerGate;
    gate?.moveTo(this.server.budgetsOf(share).answers);
  }

  backlogBytes(): number {
    return this.options.gate?.backlogBytes() ?? 0;
  }

  noteThrottled(): void {
    this.startedUs &&= this.server.slowCalls?.nowUs() ?? 0;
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
    this.respondChunks([message]);
  }

  get isContinuation(): boolean {
    return this.options.isContinuation === true;
  }

  get acceptsTail(): boolean {
    return this.options.dropsTail === true;
  }

  respondChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void {
    tail?.cancel();
    if (this.over) return;
    this.sendChunks(chunks);
    this.finish(Code.ok, '');
  }

  finish(code: StatusCode, message: string, retryAfterMs?: number): void {
    if (this.over) return;
    this.status = retryAfterMs === undefined ? { code, message } : { code, message, retryAfterMs };
    if (!this.isObserved) this.options.onRejected?.(this.status);
    this.arrangeDelivery();
    this.end(code, message);
  }

  abort(error: EtcdError): void {
    if (this.over) return;
    this.cancelListener?.('canceled');
    this.fail(error);
  }

  fail(error: EtcdError): void {
    this.finish(error.code, error.message, error.retryAfterMs);
  }

  receive(events: CallEvents): void {
    this.events = events;
    this.deliverHeld();
  }

  send(message: Uint8Array): boolean {
    return this.sendChunks([message]);
  }

  sendChunks(chunks: readonly Uint8Array[]): boolean {
    if (this.over) return true;
    const sizeBytes = sizeOf(chunks);
    this.answers.push(chunks);
    this.answerBytes += sizeBytes;
    this.sentBytes += sizeBytes;
    this.options.gate?.count(sizeBytes);
    this.leavePlace();
    this.report?.sent(sizeBytes, chunks);
    this.arrangeDelivery();
    if (this.answerBytes < STREAM_OUTPUT_HIGH_BYTES) return true;
    this.wantsDrain = true;
    return false;
  }

  onDrain(run: () => void): void {
    this.drainListener = run;
  }

  // Without a gate answers pass by reference to a caller who bounds its own calls.

  hasRoom(answerBytes?: number): boolean {
    this.refusedIn = 'now';
    return this.options.gate?.hasRoom(answerBytes) ?? true;
  }

  reserve(kind: 'read' | 'write'): boolean {
    const { gate } = this.options;
    if (gate === undefined || this.over || this.place !== 'now') return true;
    this.refusedIn = kind;
    if (!gate.takePlace(kind)) return false;
    this.place = kind;
    return true;
  }

  release(): void {
    this.leavePlace();
  }

  whenRoom(run: () => void): void {
    const { gate } = this.options;
    if (this.over) return;
    if (gate === undefined) return this.server.options.timers.endOfTurn(run);
    this.roomListener = run;
    if (!gate.wait(this.refusedIn, this)) this.abort(Errors.tooManyRequests);
  }

  requestBytes(): number {
    return this.request?.length ?? 0;
  }

  goOn(): void {
    const run = this.roomListener;
    this.roomListener = undefined;
    run?.();
  }

  private leavePlace(): void {
    if (this.place !== 'now') this.options.gate?.leavePlace(this.place);
    this.place = 'now';
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.deliverHeld();
  }

  private end(code: StatusCode, message: string): void {
    this.over = true;
    this.held = [];
    const { path, peer, request, startedUs, sentBytes: answerBytes } = this;
    if (startedUs > 0 && request !== undefined) {
      this.server.slowCalls?.ended({ path, peer, answerBytes }, request, startedUs);
    }
    this.server.requests.bytes -= this.requestBytes();
    this.share?.requests.add(-this.requestBytes());
    this.leavePlace();
    if (this.roomListener !== undefined) this.options.gate?.forget(this.refusedIn, this);
    this.roomListener = undefined;
    this.server.callWheel.remove(this);
    this.report?.finished(code, message);
  }
}

function sizeOf(chunks: readonly Uint8Array[]): number {
  let sizeBytes = 0;
  for (const chunk of chunks) sizeBytes += chunk.length;
  return sizeBytes;
}

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const [only, ...more] = chunks;
  return only === undefined || more.length > 0 ? concatBytes(chunks) : only;
}
