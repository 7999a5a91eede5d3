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
import { SMALL_REQUEST_BYTES } from '../../base/limits.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { DEADLINE_EXCEEDED } from '../../wire/grpc-request.js';
import type { AnswerGate, GateCall, LaneName } from '../answer-gate.js';
import type { CallTrace } from '../call-trace.js';
import type { DeadlineWheel, WheelItem } from '../deadline-wheel.js';
import type {
  CallKind,
  CallObserver,
  CallOrigin,
  CallResult,
  CancelReason,
  Peer,
  RunningCall,
  SentMessage,
} from '../server-call.js';
import type { Flow, RequestBudget } from '../request-budget.js';
import type { CallShare } from '../share.js';
import type { GrpcServerOptions } from './grpc-options.js';
import type { SlowCalls } from './slow-calls.js';
import type { EventTotals, WatchedKeys } from '../call-meter.js';

export interface CallServer {
  readonly options: GrpcServerOptions;
  readonly callWheel: DeadlineWheel;
  readonly requests: RequestBudget;
  readonly slowCalls: SlowCalls | undefined;
}

export abstract class AdmittedCall<Gate extends AnswerGate | undefined>
  implements WheelItem, GateCall, CallOrigin
{
  abstract readonly path: string;
  abstract readonly peer: Peer;
  protected abstract readonly kind: CallKind;
  deadlineUs: number;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;
  share: CallShare | undefined = undefined;
  /** The size of all messages sent so far. */
  answerBytes = 0;
  result: CallResult | undefined = undefined;
  errorMessage = '';
  /** Not yet reported to the meter. */
  workUnits = 0;
  isStream = false;
  user: string | undefined = undefined;

  protected readonly server: CallServer;
  /** Without a gate, responses pass by reference to a caller that bounds its own calls. */
  protected gate: Gate;
  protected over = false;
  /** Of a unary call or a server stream. It is charged until `end`. */
  request: Uint8Array | undefined = undefined;
  /** `admit` has run. `report` is set only if it also succeeded. */
  protected isObserved = false;
  protected report: CallObserver | undefined = undefined;
  protected drainListener: (() => void) | undefined = undefined;

  /** Undefined for a client stream, whose messages flow control bounds. */
  readonly flow: Flow | undefined;
  private chargedBytes = 0;
  private cancelListener: ((reason: CancelReason) => void) | undefined = undefined;
  /** 0 unless the call is unary and slow calls are logged. */
  startedUs = 0;
  /** The lane of its reservation; 'now' if it has none. */
  private place: LaneName = 'now';
  private placePart = 1;
  /** The lane that refused it last. It waits there while `roomListener` is set. */
  private refusedIn: LaneName = 'now';
  private roomListener: (() => void) | undefined = undefined;
  private lists: Set<unknown>[] | undefined = undefined;

  constructor(server: CallServer, gate: Gate, deadlineUs: number, flow: Flow | undefined) {
    this.flow = flow;
    this.server = server;
    this.gate = gate;
    this.deadlineUs = deadlineUs;
  }

  /** The same object for all calls of a connection, also for those that the server makes for them. */
  get source(): object {
    return this.peer.address;
  }

  abstract metadata(name: string): string | undefined;
  protected abstract writeStatus(status: GrpcStatus): void;
  /** Charges later responses to the tenant. */
  protected abstract useBudgetsOf(share: CallShare): void;
  /** Releases what the transport holds. */
  protected abstract onEnded(): void;

  /**
   * HOT: bench/micro/grpc. Charges the call and `sizeBytes` of its request, instead of any earlier charge.
   * If they do not fit, it rejects the call unread and returns false.
   */
  protected charge(this: this & RunningCall, sizeBytes: number): boolean {
    const { flow } = this;
    if (flow === undefined) return true;
    this.setCharge(0);
    if (this.server.requests.fits(flow, sizeBytes)) {
      this.setCharge(flow.callBytes + sizeBytes);
      return true;
    }
    this.server.options.onOverBudget?.(this.source, this.deadlineUs);
    this.rejectUnread(Errors.tooManyRequests, sizeBytes);
    return false;
  }

  /** The same for a request that the server has asked for, and must not reject. */
  protected chargeInvited(sizeBytes: number): void {
    this.setCharge((this.flow?.callBytes ?? 0) + sizeBytes);
  }

  private setCharge(chargedBytes: number): void {
    if (this.flow === undefined) return;
    this.server.requests.add(this.flow, chargedBytes - this.chargedBytes);
    this.chargedBytes = chargedBytes;
  }

  protected rejectUnread(this: this & RunningCall, error: EtcdError, sizeBytes: number): void {
    this.isObserved = true;
    const report = this.server.options.observer?.started(this, this.kind);
    report?.received(sizeBytes);
    this.fail(error);
    report?.refused(error.code, error.message);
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
    // As in the request budget, a flow's first small call passes the burst of another.
    const isFirst = this.flow?.bytes === this.chargedBytes;
    const isSmall = (this.request?.length ?? 0) <= SMALL_REQUEST_BYTES;
    if (!(isFirst && isSmall) && !share.requests.fits(this.chargedBytes)) {
      this.fail(Errors.tooManyRequests);
      return;
    }
    share.requests.add(this.chargedBytes);
    this.share = share;
    this.useBudgetsOf(share);
  }

  backlogBytes(): number {
    return this.gate?.backlogBytes() ?? 0;
  }

  /** HOT: bench/micro/grpc. */
  hasRoom(answerBytes?: number): boolean {
    this.refusedIn = 'now';
    return this.gate?.hasRoom(answerBytes) ?? true;
  }

  reserve(kind: 'read' | 'write', part = 1): boolean {
    if (this.gate === undefined || this.over || this.place !== 'now') return true;
    this.refusedIn = kind;
    if (!this.gate.takePlace(kind, part)) return false;
    this.place = kind;
    this.placePart = part;
    return true;
  }

  release(): void {
    if (this.place === 'now') return;
    this.gate?.leavePlace(this.place, this.placePart);
    this.place = 'now';
  }

  whenRoom(run: () => void): void {
    if (this.over) return;
    if (this.gate === undefined) this.server.options.timers.endOfTurn(run);
    else {
      this.roomListener = run;
      this.gate.wait(this.refusedIn, this);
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
    this.errorMessage = message;
    const { server, request } = this;
    if (this.startedUs > 0 && request) server.slowCalls?.ended(this, request, this.startedUs);
    server.options.meter?.ended(this, code, this.nowUs());
    this.share?.requests.add(-this.chargedBytes);
    this.setCharge(0);
    if (this.lists !== undefined) for (const calls of this.lists) calls.delete(this);
    this.onEnded();
    this.release();
    if (this.roomListener !== undefined) this.gate?.forget(this.refusedIn, this);
    this.roomListener = undefined;
    if (this.wheelSlot !== -1) server.callWheel.remove(this);
    this.report?.finished(code, message, rejectedFor);
  }
}
