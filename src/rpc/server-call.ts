// What a handler of a gRPC method sees: one running call, however it came in (HTTP/2, gateway,
// in-process). All callbacks; who owns which bytes is said at each place.

import type { CostAccount } from '../base/cost.js';
import type { EtcdError, RejectionReason, StatusCode } from '../base/errors.js';
import type { KeySpace } from '../base/key-space.js';
import type { Address, PeerCertificate } from '../host/host.js';
import type { CallTrace } from './call-trace.js';
import type { CallShare } from './share.js';
import type { EventTotals, WatchedKeys } from './call-meter.js';

/** Who is at the other end of a connection. */
export interface Peer {
  readonly address: Address;
  /** Where we were reached, if over a network. */
  readonly local?: Address;
  readonly certificate: PeerCertificate | undefined;
  readonly secure: boolean;
  /** Of a call that the server makes to itself: the user that it acts for. It replaces all credentials. */
  identify?(): { readonly username: string; readonly authRevision: number } | EtcdError;
}

/** 'canceled': the client reset the call, or its connection is gone. */
export type CancelReason = 'canceled' | 'deadline';

export interface CallEvents {
  /** The message belongs to the receiver. */
  onMessage(message: Uint8Array): void;
  /** The client sends no more; its last event. */
  onHalfClose(): void;
}

/** The end of a very large message, produced as the client reads. Pages end between two fields. */
export interface ResponseTail {
  readonly sizeBytes: number;
  /** Starts paused. `write` returns false to ask for a pause until `resume`. No page follows `abort`. */
  attach(write: (chunks: readonly Uint8Array[]) => boolean, abort: () => void): void;
  /** Of a stream's message, while this tail is open: the same bytes for another reader. */
  duplicate?(): ResponseTail;
  resume(): void;
  /** Allows the reuse of all pages before the one being written, except their last `queuedBytes`. */
  reclaim(queuedBytes: number): void;
  cancel(): void;
}

/** What the log shows of a response. It refers to no records, because a call can outlive them. */
export interface CallResult {
  /** The keys that were in the range, or were deleted. */
  readonly count: number;
  readonly succeeded: boolean;
  /** For a read: the number of keys that each range has returned. */
  readonly returnedCounts: readonly number[];
  readonly sizeBytes: number;
}

/** A call as its client made it, before any translation, for traffic accounting and the log. */
export interface CallOrigin
  extends CostAccount,
    Pick<ServerCall, 'path' | 'peer' | 'metadata' | 'origin'> {
  /** Undefined for a client stream, and for a request that was rejected unread. */
  readonly request: Uint8Array | undefined;
  readonly answerBytes: number;
  /** Set by the handlers of Range, DeleteRange and Txn before they respond. */
  result: CallResult | undefined;
  /** The message of the status with which it has failed; otherwise empty. */
  readonly errorMessage: string;
  readonly isStream: boolean;
  /** 0 unless the call is unary and was admitted. */
  readonly startedUs: number;
  /** Undefined until the caller has been identified; empty if that failed. */
  user: string | undefined;
  noteEvents(keys: WatchedKeys, events: EventTotals): void;
  noteWork(keys: WatchedKeys, workUnits: number): void;
}

/** After the call is over (`isOver`) every method that acts is without effect. */
export interface ServerCall {
  /** `/etcdserverpb.KV/Range` */
  readonly path: string;
  readonly authority: string;
  readonly peer: Peer;
  /** On the monotonic clock; Infinity without a deadline. */
  readonly deadlineUs: number;
  /** The same object for all calls of a connection. */
  readonly source: object;
  /** A further call for one client request, which the tenant's rate limit has already admitted. */
  readonly isContinuation?: boolean;
  /** None: nobody traces this call. */
  readonly trace?: CallTrace | undefined;
  /** Of a tenant's call: the handler translates the records of its responses into it. */
  readonly space?: KeySpace | undefined;
  readonly share?: CallShare | undefined;
  readonly origin?: CallOrigin | undefined;
  /** Charges the call to a tenant, before its handler runs. Fails the call if it does not fit. */
  chargeTo?(share: CallShare): void;
  /** The unsent responses that precede this call's; Infinity if no more may be buffered. */
  backlogBytes?(): number;
  /** First value of a metadata field (lower-case name), as latin1; `-bin` fields are decoded. */
  metadata(name: string): string | undefined;
  metadataAll(name: string): readonly string[];
  /** Reports the user of a login, or of a token that was verified late, to the observer. */
  noteUser?(name: string): void;
  /** The call was delayed on purpose: its time so far does not count toward a slow-call warning. */
  noteThrottled?(): void;
  /** Answered, cancelled, or lost. */
  isOver(): boolean;
  /** No client awaits its result, although a local caller may still need it to clean up. */
  isAbandoned?(): boolean;
  /** Its proposal has timed out, and may still be applied. Returns true to keep waiting for that. */
  onOverdue?(error: EtcdError): boolean;
  /**
   * One listener, the last one counts. Called once, if the call ends otherwise than by our answer.
   * On 'deadline' the listener may still `finish` in its own words; if it does not, the answer is
   * DeadlineExceeded.
   */
  onCancel(run: (reason: CancelReason) => void): void;

  /** Unary: the message, and status OK. The bytes must not change any more. */
  respond(message: Uint8Array): void;
  /** The same, with the message in pieces. A `tail` continues them, and needs one of the next two. */
  respondChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): void;
  /** It takes the tail of a Range, whose fields are out of order. */
  readonly acceptsTail?: boolean;
  /** It takes any tail whose fields are in order, and delivers all of it. */
  readonly sendsTail?: boolean;
  /** Ends the call with a status. */
  finish(code: StatusCode, message: string, retryAfterMs?: number): void;
  fail(error: EtcdError): void;

  /** Streams: who gets the messages. Called in the handler (or later, if it paused the call). */
  receive(events: CallEvents): void;
  /**
   * A message of a stream. False: much waits to be sent, here or in all streams of the connection;
   * `onDrain` will tell when to go on.
   */
  send(message: Uint8Array): boolean;
  /** After a `tail`, nothing may be sent before `onDrain`, unless this returns true. */
  sendChunks(chunks: readonly Uint8Array[], tail?: ResponseTail): boolean;
  /** A lasting listener, called each time output has drained after `send` said false. */
  onDrain(run: () => void): void;

  /**
   * Whether the client has taken enough of what its connection was sent for one more answer; asked
   * before the work that makes it. `answerBytes`: its size, if known. If not, see `whenRoom`.
   */
  hasRoom(answerBytes?: number): boolean;
  /**
   * The answer comes later, and nobody knows how large it is: a connection may have few of these
   * in the making. Held until the call is over, or has sent a message. Again: no effect.
   * A response that is known to be small takes only a `part` of a place, a power of two.
   */
  reserve(kind: 'read' | 'write', part?: number): boolean;
  /** Ends a reservation early, because the call has nothing to send for now. */
  release?(): void;
  /**
   * Runs `run` in a later event, once what was refused last can be had. Not at all if the call is
   * over by then, or if so much waits already that it is refused.
   */
  whenRoom(run: () => void): void;
  /** No events until `resume`; the client is held back. */
  pause(): void;
  resume(): void;
}

/** A call as the server itself holds it. */
export interface RunningCall extends ServerCall {
  /** Ends the call with this error; its handler is told as if the client had gone. */
  abort(error: EtcdError): void;
  /** Adds the call until it ends. After that, a reference would keep messages that no budget counts. */
  listIn(calls: Set<RunningCall>): void;
}

export type CallKind = 'unary' | 'stream';

/** For metrics and the request log. Calls of unknown methods, and broken ones, are not reported. */
export interface GrpcObserver {
  /** Who hears what becomes of it. */
  started(call: ServerCall, kind: CallKind): CallObserver;
}

/** Whole, or in chunks. */
export type SentMessage = Uint8Array | readonly Uint8Array[];

export interface CallObserver {
  readonly trace?: CallTrace | undefined;
  noteUser?(name: string): void;
  /** A request that is rejected unread has no `message`. */
  received(sizeBytes: number, message?: Uint8Array): void;
  sent(sizeBytes: number, message?: SentMessage): void;
  /** The last event: its method has never seen it, or it has ended. */
  refused(code: StatusCode, message: string): void;
  finished(code: StatusCode, message: string, rejectedFor?: RejectionReason): void;
}

export type UnaryRun = (call: ServerCall, request: Uint8Array) => void;
export type StreamRun = (call: ServerCall) => void;

/** Asked before the request is read: why it would be refused anyway, whatever it says. */
type EarlyRefusal = (call: ServerCall) => EtcdError | undefined;

export interface UnaryOptions {
  readonly refuses?: EarlyRefusal;
  /** Its calls wait with little but their headers, which have their own bound. Only the request is charged. */
  readonly isLight?: boolean;
}

export type GrpcMethod =
  | ({ readonly kind: 'unary'; readonly run: UnaryRun } & UnaryOptions)
  /** One message from the client, then its half-close; then the handler answers with many. */
  | { readonly kind: 'server-stream'; readonly run: UnaryRun }
  | { readonly kind: 'stream'; readonly run: StreamRun };

/** The methods of a server, by path. */
export class GrpcMethods {
  private readonly methods = new Map<string, GrpcMethod>();
  private readonly services = new Set<string>();

  unary(path: string, run: UnaryRun, options: UnaryOptions = {}): void {
    this.add(path, { ...options, kind: 'unary', run });
  }

  serverStream(path: string, run: UnaryRun): void {
    this.add(path, { kind: 'server-stream', run });
  }

  stream(path: string, run: StreamRun): void {
    this.add(path, { kind: 'stream', run });
  }

  /** Puts something else, or something more, in the place of each method. */
  replaceAll(change: (path: string, method: GrpcMethod) => GrpcMethod): void {
    for (const [path, method] of this.methods) this.methods.set(path, change(path, method));
  }

  find(path: string): GrpcMethod | undefined {
    return this.methods.get(path);
  }

  paths(): Iterable<string> {
    return this.methods.keys();
  }

  /** `etcdserverpb.KV` */
  hasService(service: string): boolean {
    return this.services.has(service);
  }

  private add(path: string, method: GrpcMethod): void {
    this.methods.set(path, method);
    this.services.add(path.slice(1, path.lastIndexOf('/')));
  }
}
