// The gRPC server: connections that speak HTTP/2, and their calls.
//
// A connection is a session; each of its streams becomes a call (grpc-call.ts) once its head is
// read and its method is found. All sessions share one flusher (a write per socket and turn), one
// arena for small messages, and two wheels of deadlines: calls to 10 ms, keepalive to a second.
//
// Stopping as etcd does: GOAWAY `graceful_stop`, calls may finish, connections close when idle;
// after the grace what is left is cut, and its streams get no status.
// Source: grpc-go http2_server.go, as seen on the wire of etcd 3.7.

import { Arena } from '../../base/arena.js';
import {
  ANSWERS_UNSENT_BYTES_MAX,
  HTTP2_FRAME_BYTES_MAX,
  HTTP2_HEADERS_OF_SERVER_BYTES_MAX,
  HTTP2_OUTPUT_BYTES_MAX,
  HTTP2_STREAM_WINDOW_BYTES,
  HTTP2_STREAMS_MAX,
  REQUESTS_HELD_BYTES_MAX,
  SMALL_REQUEST_BYTES,
  STREAMS_UNSENT_BYTES_MAX,
} from '../../base/limits.js';
import type { Connection, NetworkError, TimerHandle } from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import { ErrorCode, SettingId } from '../../wire/http2/frames.js';
import { trailersOnly } from '../../wire/grpc.js';
import { MessageGrants, PREFIX_BYTES } from '../../wire/grpc-message.js';
import { RequestHead, unknownMethod } from '../../wire/grpc-request.js';
import type { HeaderList } from '../../wire/headers.js';
import type { HeadersTotal } from '../../wire/http2/kept-headers.js';
import type { OutputTotal } from '../../wire/http2/owner.js';
import type { Http2Stream } from '../../wire/http2/streams.js';
import { AnswerBudget } from '../answer-budget.js';
import type { CallShare } from '../share.js';
import { AnswerGate } from '../answer-gate.js';
import { DeadlineWheel } from '../deadline-wheel.js';
import { Flows, RequestBudget } from '../request-budget.js';
import { RequestIntake } from './request-intake.js';
import { type CallSession, Http2ServerCall } from './grpc-call.js';
import type { GrpcServerOptions } from './grpc-options.js';
import type { HttpServer } from '../http/http-server.js';
import { Http2Exchange, isHttpRequest } from '../http/http2-exchange.js';
import { Flusher, Http2Socket, type SocketOwner } from './http2-socket.js';
import type { Peer } from '../server-call.js';
import { SlowCalls } from './slow-calls.js';
import { WebRequests } from '../http/web-requests.js';

export type { GrpcServerOptions } from './grpc-options.js';
import { RejectionTrailers } from './rejection-trailers.js';

const CALL_TICK_MS = 10;
const KEEPALIVE_TICK_MS = 1000;
const STOP_WORDS = 'graceful_stop';
const UNREAD_WORDS = 'unread_answers';
/** A client that does not answer the ping of a graceful stop is told the end anyway. */
const STOP_PONG_MS = 5000;
/** The part of the request budget from which large requests wait for flow-control credit. */
const INTAKE_SHARE = 1 / 2;
const NARROW_WINDOW_BYTES = SMALL_REQUEST_BYTES + PREFIX_BYTES;

type Gates = Pick<CallSession, 'answers' | 'streams'>;

interface Budgets {
  readonly answers: AnswerBudget;
  readonly streams?: AnswerBudget;
}

export class GrpcServer {
  readonly options: GrpcServerOptions;
  readonly arena = new Arena();
  readonly callWheel: DeadlineWheel;
  readonly keepaliveWheel: DeadlineWheel;
  readonly flusher: Flusher;
  readonly outputTotal: OutputTotal;
  readonly headersTotal: HeadersTotal;
  readonly requests: RequestBudget;
  readonly intake: RequestIntake;
  readonly answerBudget: AnswerBudget;
  /** The half of it that HTTP watches, v2 and HTTP/1 sockets may use, so that gRPC reads continue. */
  readonly httpBudget: AnswerBudget;
  readonly slowCalls: SlowCalls | undefined;
  private readonly sessions = new Set<GrpcSession>();
  /** Of calls that come in otherwise. */
  private readonly otherAnswers = new Set<AnswerGate>();
  private readonly localFlows = new WeakMap<object, Flows>();
  private readonly tenantBudgets = new Map<CallShare, Budgets>();
  private state: 'open' | 'stopping' | 'closed' = 'open';
  private stopped: (() => void) | undefined = undefined;
  private readonly stopTimers: TimerHandle[] = [];

  constructor(options: GrpcServerOptions) {
    this.options = options;
    const { clock, timers } = options;
    this.callWheel = new DeadlineWheel({ clock, timers, tickMs: CALL_TICK_MS });
    const running = runningClock(options);
    this.keepaliveWheel = new DeadlineWheel({
      clock: running,
      timers: running,
      tickMs: KEEPALIVE_TICK_MS,
    });
    this.flusher = new Flusher(options);
    const bytesMax = options.outputBytesMax ?? HTTP2_OUTPUT_BYTES_MAX;
    this.outputTotal = { bytes: 0, bytesMax };
    this.requests = new RequestBudget(options.requestsBytesMax ?? REQUESTS_HELD_BYTES_MAX);
    this.intake = new RequestIntake(timers, this.requests.bytesMax * INTAKE_SHARE);
    this.headersTotal = {
      bytes: 0,
      bytesMax: Math.min(HTTP2_HEADERS_OF_SERVER_BYTES_MAX, this.requests.bytesMax),
    };
    this.answerBudget = new AnswerBudget({
      clock,
      timers,
      bytesMax,
      largestReaderBytes: options.largestReaderBytes,
      users: () => this.answerGates(),
    });
    this.httpBudget = new AnswerBudget({
      clock,
      timers,
      bytesMax: bytesMax / 2,
      users: () => [...this.otherAnswers].filter(({ budget }) => budget === this.httpBudget),
      parent: this.answerBudget,
    });
    this.slowCalls = options.slowCalls && new SlowCalls(options, options.slowCalls);
  }

  /**
   * A connection whose first bytes are the HTTP/2 preface, which is cut off already. With `web`,
   * requests that are not gRPC go there (etcd's port with TLS); without, they are refused (415).
   */
  accept(connection: Connection, peer: Peer, firstBytes: Uint8Array, web?: HttpServer): void {
    if (this.state !== 'open') return connection.reset();
    const session = new GrpcSession(this, connection, peer, web);
    this.sessions.add(session);
    session.socket.start(firstBytes);
  }

  /** Calls may finish for `graceMs`; then everything is cut. */
  stop(graceMs: number, done: () => void): void {
    this.state = 'stopping';
    this.stopped = done;
    if (this.sessions.size === 0) return this.close();
    for (const session of [...this.sessions]) session.announceStop();
    const { timers } = this.options;
    this.stopTimers.push(
      timers.after(Math.min(graceMs, STOP_PONG_MS), () => this.drainConnections()),
      timers.after(graceMs, () => this.close()),
    );
    if (this.sessions.size === 0) this.close();
  }

  /** Sends GOAWAY on the open connections. Each closes when its calls have ended. */
  drainConnections(): void {
    for (const session of [...this.sessions]) session.drain();
  }

  /** Cuts everything. */
  close(): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    for (const timer of this.stopTimers) timer.cancel();
    for (const session of [...this.sessions]) session.socket.reset();
    this.flusher.close();
    this.intake.close();
    this.answerBudget.close();
    this.httpBudget.close();
    for (const { answers, streams } of this.tenantBudgets.values()) {
      answers.close();
      streams?.close();
    }
    this.callWheel.close();
    this.keepaliveWheel.close();
    this.tellStopped();
  }

  connectionsCount(): number {
    return this.sessions.size;
  }

  /** The flows of the local calls that have this source. */
  flowsOf(source: object): Flows {
    const flows = this.localFlows.get(source) ?? new Flows(this.requests);
    this.localFlows.set(source, flows);
    return flows;
  }

  /** A tenant's calls wait, and its idle connections are cut, when its own share is used up. */
  budgetsOf(share: CallShare): Budgets {
    const known = this.tenantBudgets.get(share);
    if (known !== undefined) return known;
    const { clock, timers } = this.options;
    const common = { clock, timers, bytesMax: this.outputTotal.bytesMax };
    const answers: AnswerBudget = new AnswerBudget({
      ...common,
      users: () => this.answerGates().filter(({ budget }) => budget === answers),
      bytes: share.responses,
      places: share.longReads,
      parent: this.answerBudget,
    });
    const streams = new AnswerBudget({ ...common, users: () => [], bytes: share.streams });
    this.tenantBudgets.set(share, { answers, streams });
    return { answers, streams };
  }

  private answerGates(): AnswerGate[] {
    return [
      ...[...this.sessions].flatMap((session) => session.answerGates()),
      ...this.otherAnswers,
    ];
  }

  /** For the answer of a local call that a client waits for all the same; `cut` ends it. */
  openGate({ address }: Peer, cut: () => void, budget = this.answerBudget): AnswerGate {
    const gate = new AnswerGate({
      timers: this.options.timers,
      total: this.outputTotal,
      bytesMax: ANSWERS_UNSENT_BYTES_MAX,
      budget,
      cut: () => {
        this.options.onDisconnect?.(address, UNREAD_WORDS);
        cut();
      },
    });
    this.otherAnswers.add(gate);
    return gate;
  }

  /** The answer has left, or nobody wants it any more. */
  closeGate(gate: AnswerGate): void {
    gate.count(-gate.unsentBytes);
    this.otherAnswers.delete(gate);
  }

  isStopping(): boolean {
    return this.state !== 'open';
  }

  forget(session: GrpcSession): void {
    this.sessions.delete(session);
    if (this.state === 'stopping' && this.sessions.size === 0) this.close();
  }

  private tellStopped(): void {
    const done = this.stopped;
    this.stopped = undefined;
    // Never before `stop` has returned.
    if (done !== undefined) this.options.timers.after(0, done);
  }
}

class GrpcSession implements SocketOwner, CallSession {
  readonly server: GrpcServer;
  readonly peer: Peer;
  readonly socket: Http2Socket;
  readonly grants = new MessageGrants();
  readonly answers: AnswerGate;
  readonly streams: AnswerGate;
  readonly rejections = new RejectionTrailers();
  readonly flows: Flows;
  private readonly web: HttpServer | undefined;
  private readonly webRequests: WebRequests | undefined;
  /** A connection, such as a proxy's, can carry the calls of several tenants. */
  private tenantGates: Map<CallShare, Gates> | undefined;
  private stopIsAnnounced = false;

  constructor(server: GrpcServer, connection: Connection, peer: Peer, web: HttpServer | undefined) {
    this.server = server;
    this.peer = peer;
    this.web = web;
    const { clock, timers, keepalive, concurrentStreamsMax } = server.options;
    const total = server.outputTotal;
    this.flows = new Flows(server.requests, () => {
      const windowBytes = this.flows.isNarrow ? NARROW_WINDOW_BYTES : HTTP2_STREAM_WINDOW_BYTES;
      this.socket.http2.setStreamWindow(windowBytes);
    });
    const gates = this.newGates({ answers: server.answerBudget });
    this.answers = gates.answers;
    this.streams = gates.streams;
    const { answers } = this;
    this.webRequests = web && new WebRequests({ timers, answers, handle: web.options.handle });
    this.socket = new Http2Socket(
      {
        connection,
        timers,
        flusher: server.flusher,
        wheel: server.keepaliveWheel,
        keepalive: keepalive.intervalMs > 0 && keepalive.timeoutMs > 0 ? keepalive : undefined,
        http2: {
          role: 'server',
          isStrict: web !== undefined,
          clock,
          settings: [
            SettingId.maxFrameSize,
            HTTP2_FRAME_BYTES_MAX,
            SettingId.maxConcurrentStreams,
            // Go's web server says it in 31 bits.
            web === undefined ? concurrentStreamsMax : Math.min(concurrentStreamsMax, 0x7fffffff),
            SettingId.initialWindowSize,
            HTTP2_STREAM_WINDOW_BYTES,
          ],
          streamWindowBytes: HTTP2_STREAM_WINDOW_BYTES,
          streamsMax: Math.min(concurrentStreamsMax, HTTP2_STREAMS_MAX),
          // Where etcd shares the port with its web server, nobody counts pings.
          pingIntervalMinMs: web === undefined ? keepalive.minTimeMs : undefined,
          outputTotal: total,
          headersTotal: server.headersTotal,
        },
      },
      this,
    );
  }

  private newGates(budgets: Budgets): Gates {
    const common = { timers: this.server.options.timers, total: this.server.outputTotal };
    const answers = new AnswerGate({
      ...common,
      bytesMax: ANSWERS_UNSENT_BYTES_MAX,
      budget: budgets.answers,
      cut: () => this.socket.http2.fail(ErrorCode.enhanceYourCalm, UNREAD_WORDS),
    });
    const streams = new AnswerGate({ ...common, bytesMax: STREAMS_UNSENT_BYTES_MAX });
    streams.budget = budgets.streams;
    return { answers, streams };
  }

  gatesOf(share: CallShare): Gates {
    this.tenantGates ??= new Map();
    const gates = this.tenantGates.get(share) ?? this.newGates(this.server.budgetsOf(share));
    this.tenantGates.set(share, gates);
    return gates;
  }

  answerGates(): AnswerGate[] {
    return [this, ...(this.tenantGates?.values() ?? [])].map(({ answers }) => answers);
  }

  onStream(stream: Http2Stream, headers: HeaderList, ended: boolean): void {
    // HOT: bench/micro/grpc. A repeated header list brings its head along.
    const head = headers.memo instanceof RequestHead ? headers.memo : new RequestHead(headers);
    headers.memo = head;
    if (this.web !== undefined && !head.isGrpc)
      return this.serveWeb(stream, headers, ended, this.web);
    if (head.refusal !== undefined) return this.refuse(stream, head);
    const { methods, clock } = this.server.options;
    const method = methods.find(head.path);
    if (method === undefined) {
      const status = unknownMethod(head.path, (service) => methods.hasService(service));
      stream.sendHeaders(trailersOnly(200, head.subtype, status));
      stream.end(undefined);
      return;
    }
    const hasDeadline = head.timeoutUs !== Number.POSITIVE_INFINITY;
    const deadlineUs = hasDeadline ? clock.monotonicUs() + head.timeoutUs : head.timeoutUs;
    const call = new Http2ServerCall(this, stream, head, method, deadlineUs);
    stream.events = call;
    if (hasDeadline) this.server.callWheel.add(call);
    call.start(ended);
  }

  private serveWeb(
    stream: Http2Stream,
    headers: HeaderList,
    ended: boolean,
    web: HttpServer,
  ): void {
    if (!isHttpRequest(headers)) return stream.reset(ErrorCode.protocolError);
    stream.bodyBytesLeft = Number(headers.get('content-length') ?? -1);
    if (!stream.countBody(0, ended)) return stream.reset(ErrorCode.protocolError);
    const exchange = new Http2Exchange(stream, headers, {
      peer: this.peer,
      ended,
      timers: this.server.options.timers,
      date: () => web.dateHeader(),
    });
    stream.events = exchange;
    stream.account = this.answers;
    this.webRequests?.add(exchange);
  }

  private refuse(stream: Http2Stream, head: RequestHead): void {
    const refusal = head.refusal;
    if (refusal === 'reset' || refusal === undefined) {
      stream.reset(ErrorCode.protocolError);
      return;
    }
    stream.sendHeaders(trailersOnly(refusal.httpStatus, head.subtype, refusal.status));
    stream.end(undefined);
  }

  announceStop(): void {
    this.stopIsAnnounced = true;
    this.socket.http2.announceShutdown(STOP_WORDS);
  }

  drain(): void {
    this.socket.http2.drain(STOP_WORDS);
  }

  onRetire(): void {
    this.announceStop();
  }

  onPong(): void {
    if (this.stopIsAnnounced) this.drain();
  }

  /** Clients announce nothing that concerns a server. */
  onGoAway(_code: number, _debug: string): void {}

  onRoom(): void {}

  onDisconnect(reason: string): void {
    this.server.options.onDisconnect?.(this.peer.address, reason);
  }

  onSocketClosed(_error: NetworkError | undefined): void {
    this.webRequests?.close();
    this.server.forget(this);
  }
}
