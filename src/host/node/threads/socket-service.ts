// In a network thread: carries out the requests of one channel with an ordinary `NodeNetwork`.

import { type Connection, type Listener, NetworkError } from '../../host.js';
import type { NodeConnection } from '../node-connection.js';
import type { NodeNetwork } from '../node-network.js';
import { setImmediate } from '../real-timers.js';
import { Channel, type ChannelEnd } from './channel.js';
import { nextId, type Report, type Request, type SentTls, sentError } from './protocol.js';
import { type RelayOwner, SocketRelay } from './socket-relay.js';

/** TLS options whose contexts are kept. A listener has one at a time. */
const KNOWN_OPTIONS_MAX = 16;

type RequestOf<Kind> = Extract<Request, { kind: Kind }>;

export interface SocketServicePorts {
  readonly end: ChannelEnd;
  readonly network: NodeNetwork;
  /** The sockets of all network threads. */
  readonly sockets: Int32Array;
  /** The main thread enforces the descriptor budget. This protects its files until it gets to that. */
  readonly socketsMax: number;
}

export class SocketService implements RelayOwner {
  readonly channel: Channel<Request, Report>;
  private readonly ports: SocketServicePorts;
  private readonly relays = new Map<number, SocketRelay>();
  private readonly listeners = new Map<number, Listener>();
  private readonly knownOptions = new Map<number, object>();
  private readonly withOutput: SocketRelay[] = [];
  private readonly withBacklog: SocketRelay[] = [];
  private lastId = 0;

  constructor(ports: SocketServicePorts) {
    this.ports = ports;
    this.channel = new Channel(ports.end, {
      defer: (send) => setImmediate(send),
      onFrame: (frame) => this.relays.get(frame.id)?.onFrame(frame),
      onMessage: (request) => this.onRequest(request),
      onBatchEnd: () => {
        for (const relay of this.withOutput) relay.flush();
        this.withOutput.length = 0;
      },
      onBacklogSent: () => {
        for (const relay of this.withBacklog.splice(0)) relay.onBacklogSent();
      },
    });
  }

  onOutput(relay: SocketRelay): void {
    this.withOutput.push(relay);
  }

  onBacklog(relay: SocketRelay): void {
    this.withBacklog.push(relay);
  }

  onClose({ id }: SocketRelay): void {
    this.relays.delete(id);
    Atomics.sub(this.ports.sockets, 0, 1);
  }

  private onRequest(request: Request): void {
    const { id } = request;
    switch (request.kind) {
      case 'listen':
        this.listen(request);
        break;
      case 'close-listener':
        this.listeners.get(id)?.close(() => this.reportClosed(id, undefined));
        this.listeners.delete(id);
        break;
      case 'connect':
        this.connect(request);
        break;
      case 'upgrade':
        this.upgrade(request);
        break;
      case 'notice':
        this.relays.get(id)?.connection.closeWith(request.bytes);
    }
  }

  private listen({ id, address }: RequestOf<'listen'>): void {
    const accept = (connection: Connection): void => this.accept(id, connection);
    this.ports.network.listen(address, accept, (error, listener) => {
      if (listener === undefined) return this.reportClosed(id, error);
      this.listeners.set(id, listener);
      this.channel.sendMessage({ kind: 'listening', id, address: listener.address });
    });
  }

  private accept(listenerId: number, connection: Connection): void {
    if (this.isFull()) {
      connection.reset();
      return;
    }
    const { local, remote } = connection;
    this.lastId = nextId(this.lastId, this.relays);
    this.channel.sendMessage({ kind: 'accepted', id: this.lastId, listenerId, local, remote });
    this.relay(this.lastId, connection);
  }

  private connect({ id, address, options, tls }: RequestOf<'connect'>): void {
    if (this.isFull()) {
      this.reportClosed(id, new NetworkError('EMFILE', 'connect: too many open files'));
      return;
    }
    const accepted = tls?.hasCallback ? { judgeServer: () => undefined } : {};
    const secure = tls && { tls: Object.assign(this.optionsOf(tls), accepted) };
    this.ports.network.connect(address, { ...options, ...secure }, (error, connection) => {
      if (connection === undefined) return this.reportClosed(id, error);
      const { local, remote, alpn, peerCertificate } = connection;
      this.channel.sendMessage({ kind: 'connected', id, local, remote, alpn, peerCertificate });
      this.relay(id, connection);
    });
  }

  private upgrade({ id, secureId, tls, firstBytes }: RequestOf<'upgrade'>): void {
    const plain = this.relays.get(id);
    if (plain === undefined) {
      this.reportClosed(secureId, undefined);
      return;
    }
    const requestNotice = (error: NetworkError): undefined => {
      this.channel.sendMessage({ kind: 'rejected', id: secureId, error: sentError(error) });
    };
    const notice = tls.hasCallback ? requestNotice : undefined;
    const secure = plain.connection.upgradeTls(this.optionsOf(tls), firstBytes, notice);
    this.relays.delete(id);
    this.relays.set(secureId, new SocketRelay(secureId, secure, this, true));
  }

  private relay(id: number, connection: Connection): void {
    Atomics.add(this.ports.sockets, 0, 1);
    // A NodeNetwork creates no other kind.
    this.relays.set(id, new SocketRelay(id, connection as NodeConnection, this));
  }

  private isFull(): boolean {
    return Atomics.load(this.ports.sockets, 0) >= this.ports.socketsMax;
  }

  /** The network caches a TLS context for each object. */
  private optionsOf<Options>({ key, options }: SentTls<Options>): SentTls<Options>['options'] {
    const knownOptions = this.knownOptions;
    const known = (knownOptions.get(key) as typeof options | undefined) ?? options;
    knownOptions.delete(key);
    knownOptions.set(key, known);
    const [oldest] = knownOptions.keys();
    if (knownOptions.size > KNOWN_OPTIONS_MAX) knownOptions.delete(oldest);
    return known;
  }

  private reportClosed(id: number, error: NetworkError | undefined): void {
    this.channel.sendMessage({ kind: 'closed', id, error: error && sentError(error) });
  }
}
