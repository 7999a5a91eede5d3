// Calls of the server's own methods by its Lock and Election services, so that every check applies
// as it does for clients: size, fields, space, permissions of whoever made the outer call.
//
// The outer call was let in already and is the one that is counted: the inner ones pass neither
// interceptor nor observer. They end with the outer call, and it ends with the server.

import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code, Errors, type EtcdError, etcdError } from '../../base/errors.js';
import type { CallPort, Target, UnaryDone } from '../../client/calls/call-port.js';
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
import { IDENTITY_FIELDS } from './callers.js';

/** In-process messages have no length of their own: the outer request was measured. */
const MESSAGE_BYTES_MAX = 2 ** 31 - 1;
const NO_KEEPALIVE = { minTimeMs: 0, intervalMs: 0, timeoutMs: 0 };
const STILL_QUEUED = etcdError(
  Code.unavailable,
  "etcdserver: this member's disk is stalled, and the key is still in the wait queue; repeat the call at another endpoint, or revoke the lease",
);

interface WaitingWork {
  cancel(): void;
  /** Like `cancel`, but without any cleanup. */
  detach?(): void;
}

export class InProcess {
  private readonly host: Host;
  private readonly methods: GrpcServer;
  /** Outer calls that wait for something, with what they wait for. */
  private readonly waiting = new Map<ServerCall, WaitingWork>();
  private readonly innerPeers = new WeakSet<Peer>();
  /** A cancel listener may run before its call is over. */
  private readonly cancelled = new WeakSet<ServerCall>();

  constructor(methods: GrpcMethods, host: Host) {
    this.host = host;
    const { clock, timers, compression } = host;
    this.methods = new GrpcServer({
      ...{ clock, timers, compression, methods },
      receiveBytesMax: MESSAGE_BYTES_MAX,
      concurrentStreamsMax: 0,
      keepalive: NO_KEEPALIVE,
    });
  }

  /** Calls in the name of whoever made `outer`. */
  portOf(outer: ServerCall): CallPort {
    const metadata = IDENTITY_FIELDS.flatMap((name) =>
      outer.metadataAll(name).map((value) => [name, value] as const),
    );
    const { authority, trace } = outer;
    const peer = { ...outer.peer };
    this.innerPeers.add(peer);
    const isAbandoned = (): boolean => outer.isAbandoned?.() || this.cancelled.has(outer);
    const options = { peer, authority, metadata, trace, isAbandoned, account: outer.origin };
    return new InProcessPort(this.host, this.methods, options);
  }

  /** Whether a call was made through `portOf`. */
  isInner(call: ServerCall): boolean {
    return this.innerPeers.has(call.peer);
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

  /** A cleanup from here could arrive late, and delete the key of the client's retry at another member. */
  handOver(): void {
    for (const [outer, work] of [...this.waiting]) {
      if (work.detach === undefined) continue;
      work.detach();
      this.end(outer, STILL_QUEUED);
    }
  }

  stop(): void {
    for (const [outer, work] of [...this.waiting]) {
      work.cancel();
      this.end(outer, Errors.stopped);
    }
  }
}

class InProcessPort implements CallPort {
  readonly host: Host;
  private readonly methods: GrpcServer;
  private readonly options: LocalCallOptions;

  constructor(host: Host, methods: GrpcServer, options: LocalCallOptions) {
    this.host = host;
    this.methods = methods;
    this.options = options;
  }

  unary(target: Target, request: Uint8Array, _options: CallOptions, done: UnaryDone): ClientCall {
    let answer: Uint8Array = EMPTY_BYTES;
    const call = this.open(target.path, {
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
    const call = this.open(path, events);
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

  /** The token is the caller's: we have no other. */
  renewsToken(): boolean {
    return false;
  }

  private open(path: string, events: LocalCallEvents) {
    const { trace, isAbandoned } = this.options;
    // A call that starts after the client has left cleans up, and must survive a leader change.
    const own = isAbandoned?.() ? { ...this.options, isAbandoned: undefined } : this.options;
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
