// A gRPC client on one HTTP/2 connection.
//
// It connects with its first call (or `connect`) and never again: choosing addresses, retrying and
// balancing are the business of who owns it. Calls made while it connects, or while the server
// allows no more streams, wait in order. When the connection is gone every call ends with
// Unavailable, and so does every later one. Channels that live together share timers and buffers
// (`ChannelShared`).

import { Arena } from '../../base/arena.js';
import { Code, type StatusCode } from '../../base/errors.js';
import { CHANNEL_STREAM_WINDOW_BYTES, CHANNEL_WAITING_CALLS_MAX } from '../../base/limits.js';
import type {
  Address,
  Clock,
  Compression,
  Connection,
  Network,
  NetworkError,
  Timers,
  TlsClientOptions,
} from '../../host/host.js';
import { runningClock } from '../../host/running-clock.js';
import { errorName, SettingId } from '../../wire/http2/frames.js';
import { formatTimeout, type GrpcStatus, quoteGo } from '../../wire/grpc.js';
import { MessageGrants } from '../../wire/grpc-message.js';
import type { OutgoingHeaders } from '../../wire/headers.js';
import { DeadlineWheel } from '../deadline-wheel.js';
import {
  type CallOwner,
  type ClientCall,
  type ClientStream,
  type ClientStreamEvents,
  GrpcClientCall,
  NO_MESSAGE,
} from './grpc-client-call.js';
import { Flusher, Http2Socket, type Keepalive, type SocketOwner } from './http2-socket.js';

export type { GrpcStatus } from '../../wire/grpc.js';
export type { ClientCall, ClientStream, ClientStreamEvents } from './grpc-client-call.js';

export interface ChannelOptions {
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly compression: Compression;
  readonly address: Address;
  readonly authority: string;
  readonly tls?: TlsClientOptions;
  readonly connectTimeoutMs: number;
  readonly receiveBytesMax: number;
  readonly userAgent?: string;
  readonly keepalive?: Keepalive;
  readonly shared?: ChannelShared;
}

export interface CallOptions {
  readonly timeoutMs?: number;
  /** Lower-case names; values as latin1 (base64 for `-bin`). */
  readonly metadata?: readonly (readonly [name: string, value: string])[];
}

export type ChannelState = 'idle' | 'connecting' | 'ready' | 'draining' | 'closed';

const CALL_TICK_MS = 10;
const KEEPALIVE_TICK_MS = 1000;
/** While many large responses wait, the others send only this much without a grant. */
const NARROW_WINDOW_BYTES = 16_384;
const USER_AGENT = 'grpc-etcd-ts/0.1';
/** Paths whose headers are kept ready. */
const KNOWN_PATHS_MAX = 64;

/** Headers of the last call of a path, and what they were made for. */
interface KnownHeaders {
  readonly timeoutMs: number | undefined;
  readonly metadata: CallOptions['metadata'];
  headers: OutgoingHeaders;
}

/** What many channels of one program may have in common. */
export class ChannelShared {
  readonly flusher: Flusher;
  readonly callWheel: DeadlineWheel;
  readonly keepaliveWheel: DeadlineWheel;
  readonly arena = new Arena();

  constructor(options: { readonly clock: Clock; readonly timers: Timers }) {
    const { clock, timers } = options;
    this.flusher = new Flusher(options);
    this.callWheel = new DeadlineWheel({ clock, timers, tickMs: CALL_TICK_MS });
    const running = runningClock(options);
    this.keepaliveWheel = new DeadlineWheel({
      clock: running,
      timers: running,
      tickMs: KEEPALIVE_TICK_MS,
    });
  }
}

export class GrpcChannel implements SocketOwner, CallOwner {
  private readonly options: ChannelOptions;
  private readonly shared: ChannelShared;
  readonly grants: MessageGrants = new MessageGrants(() =>
    this.options.timers.endOfTurn(() => {
      const windowBytes = this.grants.isCrowded ? NARROW_WINDOW_BYTES : CHANNEL_STREAM_WINDOW_BYTES;
      this.socket?.http2.setStreamWindow(windowBytes);
    }),
  );
  private current: ChannelState = 'idle';
  private socket: Http2Socket | undefined = undefined;
  private loss: GrpcStatus | undefined = undefined;
  /** What the server said when it went away, for the words of later failures. */
  private priorGoAway = '';
  /** Calls without a stream, in order. */
  private waiting: GrpcClientCall[] = [];
  /** Calls that have a stream. */
  private running = 0;
  private readonly knownHeaders = new Map<string, KnownHeaders>();
  private connectListeners: ((error: NetworkError | undefined) => void)[] = [];
  private greetedListener: (() => void) | undefined = undefined;
  private closeListener: ((error: NetworkError | undefined) => void) | undefined = undefined;

  constructor(options: ChannelOptions) {
    this.options = options;
    this.shared = options.shared ?? new ChannelShared(options);
  }

  get isSecure(): boolean {
    return this.options.tls !== undefined;
  }

  get address(): Address {
    return this.options.address;
  }

  /** The address with its host name resolved. */
  get remote(): Address {
    return this.socket?.connection.remote ?? this.address;
  }

  /** Grows whenever bytes arrive. */
  get readCount(): number {
    return this.socket?.readCount ?? 0;
  }

  get sentBytes(): number {
    return this.socket?.sentBytes ?? 0;
  }

  /** The shortest that was measured. Until the first, the time that a connection may take. */
  get roundTripMs(): number {
    const roundTripUs = this.socket?.http2.roundTripUs;
    return roundTripUs === undefined ? this.options.connectTimeoutMs : roundTripUs / 1000;
  }

  get hasCalls(): boolean {
    return this.running > 0;
  }

  /** Makes a live server send something. */
  probe(): void {
    this.socket?.http2.probe();
  }

  /** Cuts the connection as if it had failed; every call ends with Unavailable. */
  abort(error: NetworkError): void {
    this.onSocketClosed(error);
  }

  state(): ChannelState {
    return this.current;
  }

  /** Calls `done` when the connection is there, or cannot be made. */
  connect(done?: (error: NetworkError | undefined) => void): void {
    if (done !== undefined) this.connectListeners.push(done);
    if (this.current !== 'idle') return;
    this.current = 'connecting';
    const { network, address, connectTimeoutMs, tls } = this.options;
    const options = { timeoutMs: connectTimeoutMs, ...(tls === undefined ? {} : { tls }) };
    network.connect(address, options, (error, connection) => {
      if (connection === undefined) this.failToConnect(error);
      else if (this.current === 'closed') {
        connection.reset();
        this.tellClosed(undefined);
      } else this.begin(connection);
    });
  }

  /**
   * The server has spoken. Before, somebody may have taken the connection only to drop it: a proxy
   * without a server behind it, a server that stops.
   */
  onGreeted(run: () => void): void {
    this.greetedListener = run;
  }

  isGreeted(): boolean {
    return this.socket?.http2.sawSettings ?? false;
  }

  /** The connection is gone; called once, also after `close`. */
  onClose(run: (error: NetworkError | undefined) => void): void {
    this.closeListener = run;
  }

  unary(
    path: string,
    request: Uint8Array,
    options: CallOptions,
    done: (status: GrpcStatus, message: Uint8Array) => void,
  ): ClientCall {
    let answer: Uint8Array = NO_MESSAGE;
    const call = this.stream(path, options, {
      onMessage: (message) => {
        answer = message;
      },
      onStatus: (status) => done(status, status.code === Code.ok ? answer : NO_MESSAGE),
    });
    call.send(request);
    call.halfClose();
    return call;
  }

  stream(path: string, options: CallOptions, events: ClientStreamEvents): ClientStream {
    const { timeoutMs } = options;
    const deadlineUs =
      timeoutMs === undefined
        ? Number.POSITIVE_INFINITY
        : this.options.clock.monotonicUs() + timeoutMs * 1000;
    const call = new GrpcClientCall(this, this.headersOf(path, options), events, deadlineUs);
    this.place(call);
    return call;
  }

  /** Cuts the connection; every call ends with Canceled. */
  close(): void {
    if (this.current === 'closed') return;
    const words = 'grpc: the client connection is closing';
    this.lose({ code: Code.canceled, message: words });
  }

  /** New calls must go elsewhere; those that run may finish, then the connection closes. */
  drain(): void {
    if (this.current !== 'ready') {
      this.close();
      return;
    }
    this.current = 'draining';
    const waiting = this.waiting;
    this.waiting = [];
    for (const call of waiting) call.abort(this.lossStatus());
    this.closeIfDrained();
  }

  // -------------------------------------------------------------------------------- for the calls

  get arena(): Arena {
    return this.shared.arena;
  }

  get wheel(): DeadlineWheel {
    return this.shared.callWheel;
  }

  get compression(): Compression {
    return this.options.compression;
  }

  get receiveBytesMax(): number {
    return this.options.receiveBytesMax;
  }

  nowUs(): number {
    return this.options.clock.monotonicUs();
  }

  lossStatus(): GrpcStatus {
    return this.loss ?? unavailable(`error reading from server: EOF${this.priorGoAway}`);
  }

  forgetRunning(): void {
    this.running--;
  }

  private place(call: GrpcClientCall): void {
    this.drainIfExhausted();
    const takesNone = this.current === 'draining' || this.current === 'closed';
    if (takesNone || this.waiting.length >= CHANNEL_WAITING_CALLS_MAX) {
      const status = takesNone
        ? this.lossStatus()
        : unavailable('too many calls are waiting for a stream');
      // Never before the call that made it has returned.
      this.options.timers.endOfTurn(() => call.abort(status));
      return;
    }
    if (this.waiting.length === 0 && this.open(call)) return;
    this.waiting.push(call);
    this.connect();
  }

  private open(call: GrpcClientCall): boolean {
    const stream = this.socket?.http2.request(call.headers, call, { ends: false });
    if (stream === undefined) return false;
    this.running++;
    call.open(stream);
    return true;
  }

  /** HOT: bench/micro/grpc. Calls like the one before them share its headers. */
  private headersOf(path: string, options: CallOptions): OutgoingHeaders {
    const { timeoutMs, metadata } = options;
    const known = this.knownHeaders.get(path);
    if (known !== undefined && known.timeoutMs === timeoutMs && known.metadata === metadata) {
      if (!known.headers.isShared) known.headers = { ...known.headers, isShared: true };
      return known.headers;
    }
    // What comes once with just this timeout is not worth a place in the other side's table.
    const isShared = timeoutMs === undefined && metadata === undefined;
    const headers: OutgoingHeaders = { fields: this.fieldsOf(path, options), isShared };
    if (known !== undefined || this.knownHeaders.size < KNOWN_PATHS_MAX) {
      this.knownHeaders.set(path, { timeoutMs, metadata, headers });
    }
    return headers;
  }

  private fieldsOf(path: string, options: CallOptions): readonly string[] {
    const fields = [
      ':method',
      'POST',
      ':scheme',
      this.options.tls === undefined ? 'http' : 'https',
      ':path',
      path,
      ':authority',
      this.options.authority,
      'content-type',
      'application/grpc',
      'user-agent',
      this.options.userAgent ?? USER_AGENT,
      'te',
      'trailers',
    ];
    if (options.timeoutMs !== undefined) {
      fields.push('grpc-timeout', formatTimeout(options.timeoutMs * 1000));
    }
    for (const [name, value] of options.metadata ?? []) fields.push(name, value);
    return fields;
  }

  // ------------------------------------------------------------------------------- the connection

  private begin(connection: Connection): void {
    const { clock, timers, keepalive } = this.options;
    this.current = 'ready';
    this.socket = new Http2Socket(
      {
        connection,
        timers,
        flusher: this.shared.flusher,
        wheel: this.shared.keepaliveWheel,
        keepalive,
        http2: {
          role: 'client',
          clock,
          settings: [
            SettingId.enablePush,
            0,
            SettingId.initialWindowSize,
            CHANNEL_STREAM_WINDOW_BYTES,
          ],
          streamWindowBytes: CHANNEL_STREAM_WINDOW_BYTES,
          streamsMax: 0,
          pingIntervalMinMs: undefined,
          outputTotal: undefined,
          headersTotal: undefined,
        },
      },
      this,
    );
    this.socket.start(NO_MESSAGE);
    this.tellConnected(undefined);
    this.onRoom();
  }

  private failToConnect(error: NetworkError | undefined): void {
    const words = error?.message ?? 'connection failed';
    this.lose(unavailable(`connection error: desc = "transport: Error while dialing: ${words}"`));
    this.tellConnected(error);
    this.tellClosed(error);
  }

  private tellConnected(error: NetworkError | undefined): void {
    const listeners = this.connectListeners;
    this.connectListeners = [];
    for (const listener of listeners) listener(error);
  }

  private tellClosed(error: NetworkError | undefined): void {
    const listener = this.closeListener;
    this.closeListener = undefined;
    listener?.(error);
  }

  /** No stream works any more, and none will be opened. */
  private lose(status: GrpcStatus): void {
    this.current = 'closed';
    this.loss ??= status;
    const waiting = this.waiting;
    this.waiting = [];
    for (const call of waiting) call.abort(this.loss);
    // Those that run end with their streams.
    this.socket?.reset();
  }

  /** A server starts no streams. */
  onStream(): void {}

  onRetire(): void {
    if (this.current === 'ready') this.drain();
  }

  onPong(): void {}

  onGoAway(code: number, debug: string): void {
    const name = errorName(code);
    this.priorGoAway = `, received prior goaway: code: ${name}, debug data: ${quoteGo(debug)}`;
    if (this.current === 'ready') this.drain();
  }

  onRoom(): void {
    if (this.greetedListener !== undefined && this.isGreeted()) {
      const listener = this.greetedListener;
      this.greetedListener = undefined;
      listener();
    }
    while (this.waiting.length > 0) {
      const call = this.waiting[0] as GrpcClientCall;
      if (!call.isOver() && !this.open(call)) break;
      this.waiting.shift();
    }
    this.drainIfExhausted();
    this.closeIfDrained();
  }

  /** A connection has 2^30 stream IDs. Calls that get none end as unseen, and can be resent. */
  private drainIfExhausted(): void {
    if (this.current === 'ready' && this.socket?.http2.isExhausted() === true) this.drain();
  }

  private closeIfDrained(): void {
    if (this.current === 'draining' && this.running === 0) this.socket?.reset();
  }

  onSocketClosed(error: NetworkError | undefined): void {
    const words = error === undefined ? 'EOF' : error.message;
    this.lose(unavailable(`error reading from server: ${words}${this.priorGoAway}`));
    this.tellClosed(error);
  }
}

function unavailable(message: string): GrpcStatus {
  const code: StatusCode = Code.unavailable;
  return { code, message };
}
