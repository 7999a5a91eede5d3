// Calls of the server's own methods by its Lock and Election services, so that every check applies
// as it does for clients: size, fields, space, permissions of whoever made the outer call.
//
// The outer call was let in already and is the one that is counted: the inner ones pass neither
// interceptor nor observer. They end with the outer call, and it ends with the server.
// They carry no token, which could expire during a wait, but the outer call's grant.

import type { KeyRight } from '../../auth/auth-store.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code, Errors, type EtcdError, isEtcdError } from '../../base/errors.js';
import type { CallPort, Target, UnaryDone } from '../../client/calls/call-port.js';
import { backoffMs, isTransient } from '../../client/calls/transient.js';
import type { Host } from '../../host/host.js';
import type { CallTrace, SpanAttributes } from '../../rpc/call-trace.js';
import type {
  CallOptions,
  ClientCall,
  ClientStream,
  ClientStreamEvents,
  GrpcStatus,
} from '../../rpc/grpc/grpc-channel.js';
import { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import {
  callLocally,
  type LocalCallEvents,
  type LocalCallOptions,
} from '../../rpc/grpc/local-call.js';
import type { GrpcMethods, Peer, ServerCall } from '../../rpc/server-call.js';
import {
  decodeTxnRequest,
  decodeTxnResponse,
  encodeTxnRequest,
} from '../../wire/gen/etcdserverpb.js';
import { TXN_KEYS } from '../methods/key-rules.js';
import { Namespace } from '../methods/namespace.js';
import type { MemberView } from '../server-views.js';
import { CallGrant } from './call-grant.js';
import { identityOf } from './callers.js';

/** In-process messages have no length of their own: the outer request was measured. */
const MESSAGE_BYTES_MAX = 2 ** 31 - 1;
const NO_KEEPALIVE = { minTimeMs: 0, intervalMs: 0, timeoutMs: 0 };
/** Request timeouts for which the outcome of a write is awaited: ten minutes by default. */
const OVERDUE_TIMEOUTS_MAX = 86;

interface WaitingWork {
  cancel(): void;
}

export interface CallerPort extends CallPort {
  /** Why the caller no longer has this permission, on keys as it names them. */
  keyRefusal(right: KeyRight, key: string, rangeEnd: string): EtcdError | undefined;
}

export class InProcess {
  private readonly server: MemberView;
  private readonly methods: GrpcServer;
  /** Outer calls that wait for something, with what they wait for. */
  private readonly waiting = new Map<ServerCall, WaitingWork>();
  /** A cancel listener may run before its call is over. */
  private readonly cancelled = new WeakSet<ServerCall>();

  constructor(methods: GrpcMethods, server: MemberView) {
    this.server = server;
    const { clock, timers, compression } = server.host;
    this.methods = new GrpcServer({
      ...{ clock, timers, compression, methods },
      receiveBytesMax: MESSAGE_BYTES_MAX,
      concurrentStreamsMax: 0,
      keepalive: NO_KEEPALIVE,
    });
  }

  /** Calls in the name of whoever made `outer`. */
  portOf(outer: ServerCall): CallerPort {
    const { server } = this;
    const { authority, trace } = outer;
    const grant = new CallGrant(server, outer);
    const who = identityOf(server, outer);
    // A JWT that is already too old for keys must not get the current revision from the grant.
    const isOld = !isEtcdError(who) && who.authRevision < server.state.auth.root().authRevision;
    const peer = { ...outer.peer, identify: () => (isOld ? who : grant.identity()) };
    const isAbandoned = (): boolean => outer.isAbandoned?.() || this.cancelled.has(outer);
    const options = { peer, authority, metadata: [], trace, isAbandoned, account: outer.origin };
    return new InProcessPort(server, grant, this.methods, options, (error) =>
      this.fail(outer, error),
    );
  }

  /** Whether a call was made through `portOf`. */
  isInner(call: ServerCall): boolean {
    return call.peer.identify !== undefined;
  }

  /** `work` goes on until `end`, or until the outer call is gone. */
  begin(outer: ServerCall, work: WaitingWork): void {
    this.waiting.set(outer, work);
    outer.onCancel(() => {
      this.cancelled.add(outer);
      this.waiting.delete(outer);
      work.cancel();
    });
  }

  /** The work is done; the outer call is answered, or refused. */
  end(outer: ServerCall, answer: Uint8Array | GrpcStatus | EtcdError): void {
    this.waiting.delete(outer);
    if (answer instanceof Uint8Array) outer.respond(answer);
    else outer.fail({ ...answer, kind: 'etcd-error' });
  }

  /** Fails an outer call that still waits, and cancels its work. */
  private fail(outer: ServerCall, error: EtcdError): void {
    const work = this.waiting.get(outer);
    if (work === undefined) return;
    work.cancel();
    this.end(outer, error);
  }

  stop(): void {
    for (const outer of [...this.waiting.keys()]) this.fail(outer, Errors.stopped);
  }
}

class InProcessPort implements CallerPort {
  readonly host: Host;
  private readonly server: MemberView;
  private readonly grant: CallGrant;
  private readonly methods: GrpcServer;
  private readonly options: LocalCallOptions;
  private readonly failOuter: (error: EtcdError) => void;

  constructor(
    server: MemberView,
    grant: CallGrant,
    methods: GrpcServer,
    options: LocalCallOptions,
    failOuter: (error: EtcdError) => void,
  ) {
    this.failOuter = failOuter;
    this.host = server.host;
    this.server = server;
    this.grant = grant;
    this.methods = methods;
    this.options = options;
  }

  keyRefusal(right: KeyRight, key: string, rangeEnd: string): EtcdError | undefined {
    const prefix = this.grant.tenant?.keyPrefix ?? '';
    return this.grant.keyRefusal(right, prefix + key, rangeEnd && prefix + rangeEnd);
  }

  unary(target: Target, request: Uint8Array, _options: CallOptions, done: UnaryDone): ClientCall {
    if (target.isCleanup) return this.cleanUp(target.path, request, done);
    if (!target.awaitsOutcome) return this.send(target.path, request, this.options, done);
    let timeouts = 0;
    const onOverdue = (error: EtcdError): boolean => {
      this.failOuter(error);
      return ++timeouts <= OVERDUE_TIMEOUTS_MAX;
    };
    return this.send(target.path, request, { ...this.options, onOverdue }, done);
  }

  /**
   * A cleanup is a Txn that deletes the key that this call wrote, if it is unchanged. That key would
   * block the lock, so the member deletes it as root if the caller has lost access to it.
   */
  private cleanUp(path: string, request: Uint8Array, done: UnaryDone): ClientCall {
    const { server, grant } = this;
    const { peer } = this.options;
    this.persist(path, request, peer, (status, answer) => {
      const isDeleted = status.code === Code.ok && decodeTxnResponse(answer).succeeded;
      if (isDeleted || !server.isRunning() || !server.state.auth.isEnabled)
        return done(status, answer);
      const space = new Namespace(grant.tenant?.keyPrefix ?? '');
      const stored = TXN_KEYS.request(space, decodeTxnRequest(request));
      if (isEtcdError(stored)) return done(status, answer);
      const root = { ...peer, identify: () => server.state.auth.root() };
      this.persist(path, encodeTxnRequest(stored), root, done);
    });
    return { cancel: () => undefined };
  }

  /** It cannot be cancelled, and ends with a response, a permanent error or the member. */
  private persist(
    path: string,
    request: Uint8Array,
    peer: Peer,
    done: UnaryDone,
    failures = 0,
  ): void {
    this.send(
      path,
      request,
      { ...this.options, peer, isAbandoned: undefined },
      (status, answer) => {
        const isFinal = status.code === Code.ok || status.message === Errors.stopped.message;
        if (isFinal || !isTransient(this, status)) done(status, answer);
        else
          this.host.timers.after(backoffMs(failures), () =>
            this.persist(path, request, peer, done, failures + 1),
          );
      },
    );
  }

  private send(
    path: string,
    request: Uint8Array,
    options: LocalCallOptions,
    done: UnaryDone,
  ): ClientCall {
    let answer: Uint8Array = EMPTY_BYTES;
    const call = this.open(path, options, {
      onMessage: (message) => {
        answer = message;
      },
      onStatus: (status) => done(status, answer),
    });
    call.send(request);
    call.halfClose();
    return call;
  }

  stream(path: string, _options: CallOptions, events: ClientStreamEvents): ClientStream {
    const call = this.open(path, this.options, events);
    return {
      send: (message) => {
        call.send(message);
        return true;
      },
      halfClose: () => call.halfClose(),
      cancel: () => call.cancel(),
      pause: () => call.pause(),
      resume: () => call.resume(),
    };
  }

  renewsToken(): boolean {
    return false;
  }

  private open(path: string, own: LocalCallOptions, events: LocalCallEvents) {
    const { trace } = own;
    if (trace === undefined) return callLocally(this.methods, path, own, events);
    const inner = new InnerTrace(trace);
    const onStatus = (status: GrpcStatus): void => {
      inner.end();
      events.onStatus(status);
    };
    const options = { ...own, trace: inner };
    return callLocally(this.methods, path, options, { ...events, onStatus });
  }
}

/** What an inner call does is work of the outer one, and ends before it. */
class InnerTrace implements CallTrace {
  private readonly outer: CallTrace;
  private readonly work: { end(): void }[] = [];

  constructor(outer: CallTrace) {
    this.outer = outer;
  }

  begin(name: string, attributes: SpanAttributes): { end(): void } {
    const span = this.outer.begin(name, attributes);
    this.work.push(span);
    return span;
  }

  event(name: string, attributes?: SpanAttributes): void {
    this.outer.event(name, attributes);
  }

  end(): void {
    for (const span of this.work) span.end();
  }
}
