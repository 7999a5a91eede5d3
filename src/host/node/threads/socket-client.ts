// On the main thread: the listeners and connections of one channel to a network thread.

import type {
  Address,
  Connection,
  ConnectOptions,
  Network,
  NetworkError,
  TlsClientOptions,
  TlsServerOptions,
} from '../../host.js';
import type { Border } from '../border.js';
import { setImmediate } from '../real-timers.js';
import { addSockets } from '../socket-count.js';
import { tlsError } from '../tls/tls-words.js';
import { Channel, type ChannelEnd } from './channel.js';
import {
  type Ends,
  nextId,
  type Report,
  type Request,
  receivedError,
  type SentTls,
} from './protocol.js';
import { DATA, PAYLOAD_BYTES_MAX, type RingReader } from './ring.js';
import { type ConnectionOwner, ThreadedConnection } from './threaded-connection.js';

type ListenDone = Parameters<Network['listen']>[2];
type ConnectDone = Parameters<Network['connect']>[2];

interface Listening {
  readonly accept: (connection: Connection) => void;
  /** Until the port is bound. */
  opened: ListenDone | undefined;
  /** Set once `close` has been called. */
  closed: (() => void)[] | undefined;
}

interface Dial {
  readonly tls: TlsClientOptions | undefined;
  readonly done: ConnectDone;
}

export class SocketClient implements ConnectionOwner {
  readonly channel: Channel<Report, Request>;
  readonly border: Border;
  readonly writeHighBytes: number;
  private readonly connections = new Map<number, ThreadedConnection>();
  private readonly listeners = new Map<number, Listening>();
  private readonly dials = new Map<number, Dial>();
  private readonly optionKeys = new WeakMap<object, number>();
  /** Consumers copy from what they receive, which is slow from shared memory. */
  private readonly input = Buffer.allocUnsafeSlow(PAYLOAD_BYTES_MAX);
  private lastId = -1;
  private lastKey = 0;

  constructor(end: ChannelEnd, border: Border, writeHighBytes: number) {
    this.border = border;
    this.writeHighBytes = writeHighBytes;
    this.channel = new Channel(end, {
      // The server writes most sockets in one callback, at the end of an event-loop iteration.
      defer: (send) => process.nextTick(send),
      onFrame: (frame) => this.onFrame(frame),
      onMessage: (report) => border.run(() => this.onReport(report)),
    });
  }

  listen(address: Address, accept: Listening['accept'], done: ListenDone): void {
    const id = this.newId();
    this.listeners.set(id, { accept, opened: done, closed: undefined });
    this.channel.sendMessage({ kind: 'listen', id, address });
  }

  connect(address: Address, { tls, ...options }: ConnectOptions, done: ConnectDone): void {
    const id = this.newId();
    this.dials.set(id, { tls, done });
    const sent = tls && this.sentTls(tls, tls.judgeServer !== undefined);
    this.channel.sendMessage({ kind: 'connect', id, address, options, tls: sent });
  }

  close(): void {
    this.channel.close();
    addSockets(-this.connections.size);
    this.connections.clear();
  }

  later(run: () => void): void {
    setImmediate(() => this.border.run(run));
  }

  addSuccessor(ends: Ends): ThreadedConnection {
    return this.add(this.newId(), ends);
  }

  remove(id: number): void {
    if (this.connections.delete(id)) addSockets(-1);
  }

  sentTls<Options extends TlsClientOptions | TlsServerOptions>(
    given: Options,
    hasCallback: boolean,
  ): SentTls<Options> {
    const key = this.optionKeys.get(given) ?? ++this.lastKey;
    this.optionKeys.set(given, key);
    return { key, options: { ...given, sessions: undefined, judgeServer: undefined }, hasCallback };
  }

  /** HOT: bench/suites/serial. */
  private onFrame(frame: RingReader): void {
    const connection = this.connections.get(frame.id);
    if (frame.kind !== DATA) {
      connection?.onSignal(frame.kind, frame.value);
      return;
    }
    frame.copyPayload(this.input, 0);
    connection?.onData(this.input.subarray(0, frame.length), frame.value);
  }

  private onReport(report: Report): void {
    switch (report.kind) {
      case 'listening':
        this.onListening(report.id, report.address);
        break;
      case 'accepted':
        this.onAccepted(report.listenerId, this.add(report.id, report));
        break;
      case 'connected':
        this.onConnected(report);
        break;
      case 'secured':
        this.connections.get(report.id)?.onSecured(report);
        break;
      case 'rejected':
        this.connections.get(report.id)?.onRejected(report.error);
        break;
      case 'closed':
        this.onClosed(report.id, report.error && receivedError(report.error));
    }
  }

  private onListening(id: number, address: Address): void {
    const listening = this.listeners.get(id);
    if (listening === undefined) return;
    const { opened } = listening;
    listening.opened = undefined;
    const close = (done: () => void = () => undefined): void => {
      if (listening.closed === undefined) this.channel.sendMessage({ kind: 'close-listener', id });
      listening.closed ??= [];
      if (this.listeners.has(id)) listening.closed.push(done);
      else this.later(done);
    };
    opened?.(undefined, { address, close });
  }

  private onAccepted(listenerId: number, connection: ThreadedConnection): void {
    const listening = this.listeners.get(listenerId);
    if (listening === undefined || listening.closed !== undefined) connection.reset();
    else listening.accept(connection);
  }

  private onConnected(report: Extract<Report, { kind: 'connected' }>): void {
    const dial = this.dials.get(report.id);
    this.dials.delete(report.id);
    const connection = this.add(report.id, report);
    connection.onSecured(report);
    const tls = dial?.tls?.skipVerification ? undefined : dial?.tls;
    const reason = report.peerCertificate && tls?.judgeServer?.(report.peerCertificate);
    if (reason !== undefined) {
      connection.reset();
      dial?.done(tlsError(reason), undefined);
      return;
    }
    if (tls !== undefined) connection.register(tls);
    this.border.run(() => dial?.done(undefined, connection));
  }

  private onClosed(id: number, error: NetworkError | undefined): void {
    const [listening, dial] = [this.listeners.get(id), this.dials.get(id)];
    this.listeners.delete(id);
    this.dials.delete(id);
    this.connections.get(id)?.onClosed(error);
    dial?.done(error, undefined);
    listening?.opened?.(error, undefined);
    for (const done of listening?.closed ?? []) this.border.run(done);
  }

  private add(id: number, ends: Ends): ThreadedConnection {
    const connection = new ThreadedConnection(id, ends, this);
    this.connections.set(id, connection);
    addSockets(1);
    return connection;
  }

  private newId(): number {
    const has = (id: number): boolean =>
      this.connections.has(id) || this.listeners.has(id) || this.dials.has(id);
    this.lastId = nextId(this.lastId, { has });
    return this.lastId;
  }
}
