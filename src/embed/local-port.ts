// The way of `etcd.client` to its member: calls of the member's own methods, without a socket, with
// every check, limit and figure that a call over the network meets.
//
// What is called runs within the border of the member's host: a fault of the member stops the
// member, and does not come out of a call of its client. Since nothing comes from a host that has
// been closed, the calls under way are kept here, and told when the member ends.

import { recordOf } from '../api/methods/records.js';
import { Arena } from '../base/arena.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import { Code, Errors } from '../base/errors.js';
import type { ClientPort, StreamOptions, Target, UnaryDone } from '../client/calls/call-port.js';
import { EtcdError } from '../client/client.js';
import { VERSION } from '../client/transport/credentials.js';
import type {
  CallOptions,
  ClientCall,
  ClientStream,
  ClientStreamEvents,
  GrpcStatus,
} from '../rpc/grpc/grpc-channel.js';
import type { GrpcServer } from '../rpc/grpc/grpc-server.js';
import { DEADLINE_EXCEEDED } from '../wire/grpc-request.js';
import { callLocally, type LocalCall, type LocalCallEvents } from '../rpc/grpc/local-call.js';
import { CANCELED, CLOSED } from '../client/calls/statuses.js';
import { DeadlineWheel, type WheelItem } from '../rpc/deadline-wheel.js';

/** A member that runs. */
export interface ReachableMember {
  readonly methods: GrpcServer;
  /** Runs it within the border of its host; not at all when that is closed. */
  readonly enter: (run: () => void) => void;
}

const PEER = {
  address: { kind: 'unix', path: 'in-process' },
  certificate: undefined,
  secure: false,
} as const;
const TICK_MS = 10;
/** A member reports a deadline itself, unless it is frozen. */
const FROZEN_GRACE_MS = 100;
const AUTHORITY = 'localhost';
/** For good: who watches, or keeps a lease alive, gives up. */
export const ENDED: GrpcStatus = { code: Code.canceled, message: Errors.stopped.message };
/** For a while: who watches goes on when the member is back, and new calls wait for it. */
export const AWAY: GrpcStatus = { code: Code.unavailable, message: Errors.stopped.message };

export class LocalPort implements ClientPort {
  readonly host: ClientPort['host'];
  /** Makes locks, elections and watches repeat the calls that a restart interrupts. */
  readonly endpointCount = 1;
  private member: ReachableMember | undefined = undefined;
  /** What calls end with that there is no member for. */
  private refusal: GrpcStatus = AWAY;
  /** Calls that a member will be there for. */
  private readonly waiting = new Map<PortCall, () => void>();
  /** What the member died of. */
  private cause: Error | undefined = undefined;
  private isClosed = false;
  /** Of what the client gets. */
  private readonly arena = new Arena();
  /**
   * In no order; each knows its place. A Set would leave its former tables behind, one tied to the
   * next, and with them all calls until the next full collection: see server/propose.ts.
   */
  private readonly running: PortCall[] = [];
  private readonly wheel: DeadlineWheel;
  private briefCount = 0;
  private whenIdle: (() => void) | undefined = undefined;

  constructor(host: ClientPort['host']) {
    this.host = host;
    this.wheel = new DeadlineWheel({ clock: host.clock, timers: host.timers, tickMs: TICK_MS });
  }

  get isStopped(): boolean {
    return this.member === undefined && this.refusal === ENDED && this.cause === undefined;
  }

  attach(member: ReachableMember): void {
    if (this.isClosed) return;
    this.cause = undefined;
    this.member = member;
    this.goOn();
  }

  /** No call begins any more; `done` when all have ended that end by themselves. */
  retire(refusal: GrpcStatus, done: () => void): void {
    this.member = undefined;
    this.refusal = refusal;
    this.whenIdle = done;
    this.host.timers.endOfTurn(() => this.tellIdle());
  }

  /** The member is gone: whatever was under way ends. */
  detach(refusal: GrpcStatus, cause?: Error): void {
    this.member = undefined;
    this.refusal = refusal;
    this.cause = cause;
    for (const call of [...this.running]) call.end(refusal);
    if (refusal !== AWAY) this.goOn();
  }

  /** Those that wait begin now, or hear that nobody will come. */
  private goOn(): void {
    const waiting = [...this.waiting.values()];
    this.waiting.clear();
    for (const begin of waiting) begin();
  }

  unary(target: Target, request: Uint8Array, options: CallOptions, done: UnaryDone): ClientCall {
    let answer: Uint8Array = EMPTY_BYTES;
    // These end by themselves; locks and elections wait for other clients.
    const isBrief = recordOf(target.path)?.isCore === true;
    const call = new PortCall(this, isBrief, {
      onMessage: (message) => {
        answer = message;
      },
      onStatus: (status) => done(status, answer),
    });
    this.begin(call, target.path, options, request);
    return call;
  }

  stream(path: string, options: StreamOptions, events: ClientStreamEvents): ClientStream {
    const call = new PortCall(this, false, events);
    this.begin(call, path, options, undefined);
    return call;
  }

  /** There is no login here: who needs one takes a client of the endpoints. */
  renewsToken(): boolean {
    return false;
  }

  errorOf(status: GrpcStatus): EtcdError {
    return new EtcdError(status, status.message === ENDED.message ? this.cause : undefined);
  }

  setEndpoints(): void {
    const message = 'etcdclient: the client of an embedded member has no endpoints';
    throw new EtcdError({ code: Code.invalidArgument, message });
  }

  close(): void {
    this.isClosed = true;
    this.detach(CLOSED);
  }

  private begin(
    call: PortCall,
    path: string,
    given: StreamOptions,
    request: Uint8Array | undefined,
  ): void {
    const { metadata = [], timeoutMs } = given;
    const { member } = this;
    const refusal = this.isClosed ? CLOSED : this.refusal;
    if (member === undefined) {
      if (refusal === AWAY) this.wait(call, path, given, request);
      else this.host.timers.endOfTurn(() => call.end(refusal));
      return;
    }
    if (timeoutMs !== undefined) this.limit(call, timeoutMs + FROZEN_GRACE_MS);
    call.place = this.running.push(call) - 1;
    if (call.isBrief) this.briefCount++;
    const options = {
      peer: PEER,
      authority: AUTHORITY,
      metadata: metadata.length === 0 ? VERSION : [...VERSION, ...metadata],
      ...(timeoutMs !== undefined && { timeoutMs }),
    };
    call.enter = member.enter;
    member.enter(() => {
      const local = callLocally(member.methods, path, options, call);
      call.attach(local);
      if (request === undefined) return;
      local.send(request);
      local.halfClose();
    });
  }

  /** The client gives its values away, and several watchers may be told the same bytes. */
  copy(chunks: readonly Uint8Array[]): Uint8Array {
    let sizeBytes = 0;
    for (const chunk of chunks) sizeBytes += chunk.length;
    const whole = this.arena.take(sizeBytes);
    let at = 0;
    for (const chunk of chunks) {
      whole.set(chunk, at);
      at += chunk.length;
    }
    return whole;
  }

  private wait(
    call: PortCall,
    path: string,
    options: StreamOptions,
    request: Uint8Array | undefined,
  ): void {
    const { clock } = this.host;
    const { timeoutMs, readyTimeoutMs = timeoutMs } = options;
    const startUs = clock.monotonicUs();
    if (readyTimeoutMs !== undefined) this.limit(call, readyTimeoutMs);
    this.waiting.set(call, () => {
      this.wheel.remove(call);
      const waitedMs = (clock.monotonicUs() - startUs) / 1000;
      const leftMs = timeoutMs && Math.max(1, Math.ceil(timeoutMs - waitedMs));
      if (!call.isOver) this.begin(call, path, { ...options, timeoutMs: leftMs }, request);
    });
  }

  private limit(call: PortCall, timeoutMs: number): void {
    call.deadlineUs = this.host.clock.monotonicUs() + timeoutMs * 1000;
    this.wheel.add(call);
  }

  stopWaiting(call: PortCall): void {
    this.waiting.delete(call);
  }

  forget(call: PortCall): void {
    this.wheel.remove(call);
    if (call.place < 0) {
      this.stopWaiting(call);
      return;
    }
    const last = this.running.pop();
    if (last !== undefined && last !== call) {
      this.running[call.place] = last;
      last.place = call.place;
    }
    call.place = -1;
    if (!call.isBrief) return;
    this.briefCount--;
    this.tellIdle();
  }

  private tellIdle(): void {
    if (this.briefCount > 0) return;
    const done = this.whenIdle;
    this.whenIdle = undefined;
    done?.();
  }
}

class PortCall implements ClientStream, LocalCallEvents, WheelItem {
  readonly isBrief: boolean;
  /** Among those that run; -1: in none. */
  place = -1;
  enter: ReachableMember['enter'] | undefined = undefined;
  deadlineUs = 0;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;
  private local: LocalCall | undefined = undefined;
  /** What the client did with the stream while the member restarted. */
  private early: ((local: LocalCall) => void)[] | undefined = undefined;
  private readonly port: LocalPort;
  private readonly events: ClientStreamEvents;
  isOver = false;

  constructor(port: LocalPort, isBrief: boolean, events: ClientStreamEvents) {
    this.port = port;
    this.isBrief = isBrief;
    this.events = events;
  }

  onDeadline(): void {
    const { local } = this;
    this.end(DEADLINE_EXCEEDED);
    this.enter?.(() => local?.cancel());
  }

  attach(local: LocalCall): void {
    this.local = local;
    if (this.early === undefined) return;
    for (const run of this.early.splice(0)) run(local);
  }

  end(status: GrpcStatus): void {
    if (this.isOver) return;
    this.isOver = true;
    this.port.forget(this);
    this.events.onStatus(status);
  }

  // ---------------------------------------------------------------------------- from the member

  onMessage(message: Uint8Array): void {
    this.onChunks([message]);
  }

  onChunks(chunks: readonly Uint8Array[]): void {
    if (!this.isOver) this.events.onMessage(this.port.copy(chunks));
  }

  onTaken(): void {
    if (!this.isOver) this.events.onDrain?.();
  }

  onStatus(status: GrpcStatus): void {
    this.end(status);
  }

  // ---------------------------------------------------------------------------- from the client

  send(message: Uint8Array): boolean {
    let hasRoom = true;
    this.act((local) => {
      hasRoom = local.send(message);
    });
    return hasRoom;
  }

  halfClose(): void {
    this.act((local) => local.halfClose());
  }

  pause(): void {
    this.act((local) => local.pause());
  }

  resume(): void {
    this.act((local) => local.resume());
  }

  cancel(): void {
    this.port.stopWaiting(this);
    this.act((local) => local.cancel());
    this.port.host.timers.endOfTurn(() => this.end(CANCELED));
  }

  private act(run: (local: LocalCall) => void): void {
    const { local } = this;
    if (this.isOver) return;
    if (local === undefined) {
      this.early ??= [];
      this.early.push(run);
    } else this.enter?.(() => run(local));
  }
}
