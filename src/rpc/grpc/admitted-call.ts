// What holds for a call on every transport: admission, the budgets for requests and responses, the
// deadline, and the reports to the observer. grpc-call.ts adds HTTP/2, and local-call.ts serves the
// gateway, the console, the v2 API and embedded clients.
//
// A call keeps its request, is admitted, and ends. It can end at any step, and does so once: `end`
// returns all that it was charged. This is a base class so that a call stays a single object.

import {
  Code,
  type EtcdError,
  Errors,
  etcdError,
  type RejectionReason,
  type StatusCode,
} from '../../base/errors.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { DEADLINE_EXCEEDED } from '../../wire/grpc-request.js';
import type { AnswerGate, GateCall, LaneName } from '../answer-gate.js';
import type { CallTrace } from '../call-trace.js';
import type { DeadlineWheel, WheelItem } from '../deadline-wheel.js';
import type {
  CallKind,
  CallObserver,
  CallOrigin,
  CancelReason,
  Peer,
  RunningCall,
  SentMessage,
} from '../server-call.js';
import type { CallShare } from '../share.js';
import type { GrpcServerOptions } from './grpc-options.js';
import type { SlowCalls } from './slow-calls.js';
import type { EventTotals, WatchedKeys } from '../call-meter.js';

export interface CallServer {
  readonly options: GrpcServerOptions;
  readonly callWheel: DeadlineWheel;
  readonly requests: RequestTotal;
  readonly slowCalls: SlowCalls | undefined;
}

/** Of `bytesMax` one connection may take so large a part: the others need room. */
const CONNECTION_SHARE = 0.5;

/** Requests of the calls that have no answer yet, on all connections. */
export interface RequestTotal {
  bytes: number;
  readonly bytesMax: number;
}

/** A connection's part of the `RequestTotal`. */
interface ConnectionTotal {
  requestsBytes: number;
}

export abstract class AdmittedCall<Gate extends AnswerGate | undefined>
  implements WheelItem, GateCall, CallOrigin
{
  abstract readonly path: string;
  abstract readonly peer: Peer;
  deadlineUs: number;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;
  share: CallShare | undefined = undefined;
  /** The size of all messages sent so far. */
  answerBytes = 0;
  /** Not yet reported to the meter. */
  workUnits = 0;
  isStream = false;
  user: string | undefined = undefined;

  protected readonly server: CallServer;
  /** Without a gate, responses pass by reference to a caller that bounds its own calls. */
  protected gate: Gate;
  protected over = false;
  /** Of a unary call or a server stream. It is charged from `keep` to `end`. */
  request: Uint8Array | undefined = undefined;
  /** `admit` has run. `report` is set only if it also succeeded. */
  protected isObserved = false;
  protected report: CallObserver | undefined = undefined;
  protected drainListener: (() => void) | undefined = undefined;

  private connection: ConnectionTotal | undefined = undefined;
  private cancelListener: ((reason: CancelReason) => void) | undefined = undefined;
  /** 0 unless the call is unary and slow calls are logged. */
  startedUs = 0;
  /** The lane of its reservation; 'now' if it has none. */
  private place: LaneName = 'now';
  /** The lane that refused it last. It waits there while `roomListener` is set. */
  private refusedIn: LaneName = 'now';
  private roomListener: (() => void) | undefined = undefined;
  private lists: Set<unknown>[] | undefined = undefined;

  constructor(server: CallServer, gate: Gate, deadlineUs: number) {
    this.server = server;
    this.gate = gate;
    this.deadlineUs = deadlineUs;
  }

  abstract metadata(name: string): string | undefined;
  protected abstract writeStatus(status: GrpcStatus): void;
  /** Charges later responses to the tenant. */
  protected abstract useBudgetsOf(share: CallShare): void;
  /** Releases what the transport holds. */
  protected abstract onEnded(): void;

  /** HOT: bench/micro/grpc. Charges the request, or fails the call and returns false. */
  protected keep(request: Uint8Array, connection?: ConnectionTotal): boolean {
    const { requests } = this.server;
    const { length } = request;
    const ownBytes = connection?.requestsBytes ?? 0;
    const isTooMuch =
      (requests.bytes > 0 && requests.bytes + length > requests.bytesMax) ||
      (ownBytes > 0 && ownBytes + length > requests.bytesMax * CONNECTION_SHARE);
    if (isTooMuch) {
      this.fail(Errors.tooManyRequests);
      return false;
    }
    requests.bytes += length;
    if (connection !== undefined) connection.requestsBytes += length;
    this.connection = connection;
    this.request = request;
    return true;
  }

  /** HOT: bench/micro/grpc. Runs the observer and the interceptor. Returns whether the handler may run. */
  protected admit(this: this & RunningCall, kind: CallKind): boolean {
    const { observer, intercept } = this.server.options;
    if (kind === 'unary') this.startedUs = this.server.slowCalls?.nowUs() ?? 0;
    else this.isStream = true;
    this.isObserved = true;
    const report = observer?.started(this, kind);
    if (this.request !== undefined) report?.received(this.request.length, this.request);
    const refusal = intercept?.(this, kind, this.request);
    if (refusal === undefined) this.report = report;
    else {
      this.fail(refusal);
      report?.refused(refusal.code, refusal.message);
    }
    return !this.over;
  }

  onTooLarge(lengthBytes: number): void {
    const max = this.server.options.receiveBytesMax;
    const message = `grpc: received message larger than max (${lengthBytes} vs. ${max})`;
    this.abort(etcdError(Code.resourceExhausted, message));
  }

  chargeTo(share: CallShare): void {
    if (this.over || this.share !== undefined) return;
    if (!share.requests.fits(this.requestBytes())) {
      this.fail(Errors.tooManyRequests);
      return;
    }
    share.requests.add(this.requestBytes());
    this.share = share;
    this.useBudgetsOf(share);
  }

  requestBytes(): number {
    return this.request?.length ?? 0;
  }

  backlogBytes(): number {
    return this.gate?.backlogBytes() ?? 0;
  }

  /** HOT: bench/micro/grpc. */
  hasRoom(answerBytes?: number): boolean {
    this.refusedIn = 'now';
    return this.gate?.hasRoom(answerBytes) ?? true;
  }

  reserve(kind: 'read' | 'write'): boolean {
    if (this.gate === undefined || this.over || this.place !== 'now') return true;
    this.refusedIn = kind;
    if (!this.gate.takePlace(kind)) return false;
    this.place = kind;
    return true;
  }

  release(): void {
    if (this.place === 'now') return;
    this.gate?.leavePlace(this.place);
    this.place = 'now';
  }

  whenRoom(run: () => void): void {
    if (this.over) return;
    if (this.gate === undefined) this.server.options.timers.endOfTurn(run);
    else {
      this.roomListener = run;
      if (!this.gate.wait(this.refusedIn, this)) this.abort(Errors.tooManyRequests);
    }
  }

  goOn(): void {
    const run = this.roomListener;
    this.roomListener = undefined;
    run?.();
  }

  onDrain(run: () => void): void {
    this.drainListener = run;
  }

  get trace(): CallTrace | undefined {
    return this.report?.trace;
  }

  protected noteSent(sizeBytes: number, message: SentMessage): void {
    this.answerBytes += sizeBytes;
    this.report?.sent(sizeBytes, message);
    if (this.isStream) this.server.options.meter?.sent(this, sizeBytes, this.nowUs());
  }

  /** A message of a client stream. */
  protected noteReceived(message: Uint8Array): void {
    this.report?.received(message.length, message);
    this.server.options.meter?.received(this, message, this.nowUs());
  }

  noteEvents(keys: WatchedKeys, events: EventTotals): void {
    this.server.options.meter?.delivered(this, keys, events);
  }

  noteWork(keys: WatchedKeys, workUnits: number): void {
    this.server.options.meter?.worked(this, keys, workUnits);
  }

  get origin(): CallOrigin {
    return this;
  }

  private nowUs(): number {
    return this.server.slowCalls?.turnUs || this.server.options.clock.monotonicUs();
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

  isAbandoned(): boolean {
    return this.over;
  }

  onCancel(run: (reason: CancelReason) => void): void {
    this.cancelListener = run;
  }

  listIn(this: this & RunningCall, calls: Set<RunningCall>): void {
    if (!this.over) this.lists = [...(this.lists ?? []), calls.add(this)];
  }

  finish(code: StatusCode, message: string, retryAfterMs?: number): void {
    this.fail({ code, message, retryAfterMs });
  }

  fail(status: GrpcStatus): void {
    if (this.over) return;
    this.writeStatus(status);
    this.end(status.code, status.message, status.rejectedFor);
  }

  abort(error: EtcdError): void {
    if (this.over) return;
    this.cancelListener?.('canceled');
    this.fail(error);
  }

  /** The client has left, so no status is sent. */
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

  /** HOT: bench/micro/grpc. */
  protected end(code: StatusCode, message: string, rejectedFor?: RejectionReason): void {
    this.over = true;
    const { server, request } = this;
    const requestBytes = this.requestBytes();
    if (this.startedUs > 0 && request) server.slowCalls?.ended(this, request, this.startedUs);
    server.options.meter?.ended(this, code, this.nowUs());
    if (this.connection !== undefined) this.connection.requestsBytes -= requestBytes;
    this.share?.requests.add(-requestBytes);
    server.requests.bytes -= requestBytes;
    if (this.lists !== undefined) for (const calls of this.lists) calls.delete(this);
    this.onEnded();
    this.release();
    if (this.roomListener !== undefined) this.gate?.forget(this.refusedIn, this);
    this.roomListener = undefined;
    if (this.wheelSlot !== -1) server.callWheel.remove(this);
    this.report?.finished(code, message, rejectedFor);
  }
}
