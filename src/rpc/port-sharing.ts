// One port, several protocols: each connection is told by its first bytes and handed on.
//
//   TLS record, and the port has TLS   → handshake; what comes out of it is looked at again, once
//                                        its client has been judged
//   the HTTP/2 preface                 → gRPC server; with TLS it passes on what is not gRPC
//   a line `METHOD target HTTP/1.x`    → HTTP server
//   anything else                      → closed without an answer; on a port for TLS alone at once,
//                                        and it is told of
//
// Only the first 4096 bytes are looked at. As in Go etcd, a client may send them at any time: .NET
// connects long before its first call. A full port closes its oldest idle connection for a new one.
//
// A held port accepts and reads nothing until it is released: etcd's clients may connect before the
// member is ready, and wait. After `releaseHttp1`, only HTTP/2 connections wait: a gRPC client that
// has not received the server's SETTINGS keeps its calls on other members.
//
// Handshakes cost more than anything else that a stranger can ask for: a few are begun in each
// turn, and the others wait, so that a crowd of clients can come back without stopping the member.
// Source: etcd server/embed/serve.go (cmux), as seen on the wire of etcd 3.7.

import { concatBytes, EMPTY_BYTES } from '../base/bytes.js';
import { HANDSHAKES_PER_TURN_MAX, HELD_BYTES_MAX, SNIFF_TIMEOUT_MS } from '../base/limits.js';
import { type Link, LinkedQueue } from '../base/queues/linked-queue.js';
import type {
  Address,
  Clock,
  Connection,
  ConnectionEvents,
  Listener,
  Network,
  NetworkError,
  TimerHandle,
  Timers,
  TlsServerOptions,
} from '../host/host.js';
import { UnverifiedClientError } from '../host/host.js';
import { runningClock } from '../host/running-clock.js';
import { CLIENT_PREFACE } from '../wire/http2/frames.js';
import type { OnDisconnect } from './disconnect-log.js';
import { type FirstProtocol, protocolOf, TLS_HANDSHAKE } from './first-bytes.js';
import type { GrpcServer } from './grpc/grpc-server.js';
import type { HttpServer } from './http/http-server.js';
import type { Peer } from './server-call.js';
import type { CertificateCheck, Verdict } from './tls/tls-credentials.js';

export interface RejectedCertificate {
  readonly commonName: string;
  readonly check: CertificateCheck;
}

/** TLS of a port. */
export interface PortTls {
  /** Asked for each handshake, so that files can be replaced; a text says why there can be none. */
  options(): TlsServerOptions | string;
  /** Asked once the handshake is done; a text refuses the client. May answer within the call. */
  judge(peer: Peer, done: Verdict): void;
  /** Told of each connection that TLS, or `judge`, has refused. */
  refused(peer: Peer, reason: string, certificate?: RejectedCertificate): void;
  /** What a client with a rejected certificate is sent before its connection closes. */
  readonly notice?: (reason: string, certificate: RejectedCertificate) => Uint8Array;
  /** Told of who has gone after the handshake, without a word. */
  leftSilently?(peer: Peer): void;
}

export interface PortOptions {
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly grpc: GrpcServer | undefined;
  readonly http: HttpServer | undefined;
  /** Connections without TLS are served. */
  readonly plain: boolean;
  /** Without `plain`: whether a connection that starts with these bytes is served all the same. */
  readonly admitsPlain?: ((firstBytes: Uint8Array) => boolean) | undefined;
  /** Connections with TLS are served. */
  readonly tls?: PortTls | undefined;
  /** More are closed at once. */
  readonly connectionsMax: number;
  /** A connection is also closed at once if this returns false. */
  readonly isAffordable?: () => boolean;
  readonly onDisconnect?: OnDisconnect | undefined;
  /** Closes a connection as soon as it is idle without a first request. */
  readonly closesIdle?: boolean | undefined;
  /** Read nothing until `release`. */
  readonly held?: boolean;
}

export interface Port {
  readonly address: Address;
  /** A held port begins to serve. */
  release(): void;
  /** A held port begins to serve HTTP/1. */
  releaseHttp1(): void;
  /** New HTTP/2 connections wait until `release`. */
  holdHttp2(): void;
  /** Accepts no more; open connections go on. */
  close(done?: () => void): void;
  connectionsCount(): number;
}

export function listenPort(
  options: PortOptions,
  address: Address,
  done: (error: NetworkError | undefined, port: Port | undefined) => void,
): void {
  const port = new SharedPort(options);
  options.network.listen(
    address,
    (connection) => port.accept(connection),
    (error, listener) => {
      if (listener === undefined) return done(error, undefined);
      port.listener = listener;
      done(undefined, port);
    },
  );
}

/** Of Go, for those who come without TLS where there is nothing else. */
const NO_HANDSHAKE = 'tls: first record does not look like a TLS handshake';
/** The code of errors that come from TLS. */
const TLS_FAILED = 'EPROTO';

class SharedPort implements Port {
  readonly options: PortOptions;
  listener: Listener | undefined = undefined;
  private isHeld: boolean;
  /** While HTTP/2 is held: the connections that wait, and how each continues. */
  heldHttp2: Map<Sniffer, () => void> | undefined;
  /** The connections that are idle without a first request, oldest first. */
  readonly idle = new LinkedQueue<Sniffer>();
  /** Connections whose protocol is not known yet. */
  private readonly sniffers = new Set<Sniffer>();
  /** Those of them that wait for their handshake. */
  private readonly waiting = new Set<Sniffer>();
  private isBeginning = false;

  constructor(options: PortOptions) {
    this.options = options;
    this.isHeld = options.held ?? false;
    if (this.isHeld) this.heldHttp2 = new Map();
  }

  get address(): Address {
    return this.listener?.address ?? { kind: 'tcp', host: '', port: 0 };
  }

  accept(connection: Connection): void {
    const { isAffordable, connectionsMax, onDisconnect } = this.options;
    if (isAffordable?.() === false || this.connectionsCount() >= connectionsMax) {
      if (this.idle.first === undefined) {
        onDisconnect?.(connection.remote, 'too_many_connections');
        return connection.reset();
      }
      this.idle.first.dropAsSilent();
    }
    const sniffer = new Sniffer(this, connection, false);
    this.sniffers.add(sniffer);
    if (!this.isHeld) sniffer.begin();
  }

  release(): void {
    const held = [...(this.heldHttp2?.values() ?? [])];
    this.heldHttp2 = undefined;
    for (const resume of held) resume();
    this.releaseHttp1();
  }

  releaseHttp1(): void {
    if (!this.isHeld) return;
    this.isHeld = false;
    for (const sniffer of [...this.sniffers]) sniffer.begin();
  }

  holdHttp2(): void {
    this.heldHttp2 ??= new Map();
  }

  close(done?: () => void): void {
    for (const sniffer of [...this.sniffers]) sniffer.drop();
    this.listener?.close(done);
  }

  connectionsCount(): number {
    const { grpc, http } = this.options;
    const known = (grpc?.connectionsCount() ?? 0) + (http?.connectionsCount() ?? 0);
    return this.sniffers.size + known;
  }

  forget(sniffer: Sniffer): void {
    this.sniffers.delete(sniffer);
    this.waiting.delete(sniffer);
    this.heldHttp2?.delete(sniffer);
  }

  /** `handshake` is called when it is its turn. */
  lineUp(sniffer: Sniffer): void {
    this.waiting.add(sniffer);
    if (this.isBeginning) return;
    this.isBeginning = true;
    this.options.timers.after(0, () => this.beginHandshakes());
  }

  private beginHandshakes(): void {
    this.isBeginning = false;
    let begun = 0;
    for (const sniffer of this.waiting) {
      if (begun === HANDSHAKES_PER_TURN_MAX) return this.lineUp(sniffer);
      begun += 1;
      this.waiting.delete(sniffer);
      sniffer.handshake();
    }
  }

  /** Looks again at what comes out of a handshake. */
  secured(connection: Connection): void {
    const sniffer = new Sniffer(this, connection, true);
    this.sniffers.add(sniffer);
    sniffer.begin();
  }
}

function unverified({ commonName }: UnverifiedClientError): RejectedCertificate {
  return { commonName, check: 'chain' };
}

/** Reads the first bytes of one connection. */
class Sniffer implements ConnectionEvents {
  private readonly port: SharedPort;
  private readonly connection: Connection;
  private readonly isSecure: boolean;
  private bytes: Uint8Array = EMPTY_BYTES;
  private timer: TimerHandle | undefined = undefined;
  private idleLink: Link<Sniffer> | undefined = undefined;
  /** Its protocol is known, but not yet whether it may go on. */
  private isWaiting = false;
  private isDone = false;

  constructor(port: SharedPort, connection: Connection, isSecure: boolean) {
    this.port = port;
    this.connection = connection;
    this.isSecure = isSecure;
  }

  begin(): void {
    this.startTimer();
    this.connection.start(this);
  }

  private startTimer(): void {
    const { options, idle } = this.port;
    this.timer = runningClock(options).after(SNIFF_TIMEOUT_MS, () => {
      const isStuck = this.isWaiting || this.connection.isHandshaking;
      if (isStuck || options.closesIdle) this.dropAsSilent();
      else this.idleLink = idle.push(this);
    });
  }

  /** A late request gets the same time for its handshake and its checks as a prompt one. */
  private wake(): void {
    if (!this.port.idle.has(this.idleLink)) return;
    this.port.idle.remove(this.idleLink);
    this.startTimer();
  }

  dropAsSilent(): void {
    this.port.options.onDisconnect?.(this.peer().address, 'no_request');
    this.drop();
  }

  onData(bytes: Uint8Array): void {
    if (this.isDone) return;
    this.bytes = concatBytes([this.bytes, bytes]);
    if (this.lacksTls()) return this.refuse(this.peer(), NO_HANDSHAKE);
    const protocol = this.isWaiting ? 'more' : protocolOf(this.bytes);
    if (this.bytes.length > HELD_BYTES_MAX && this.isWaiting) this.connection.pause();
    if (protocol === 'more') return;
    this.wake();
    const { tls } = this.port.options;
    if (this.isSecure) this.judge(protocol);
    else if (protocol === 'tls' && tls !== undefined) {
      this.wait();
      this.port.lineUp(this);
    } else if (this.mayBePlain()) this.handOn(protocol, this.peer());
    else this.drop();
  }

  onEnd(): void {
    if (this.isSecure && this.bytes.length === 0) {
      this.port.options.tls?.leftSilently?.(this.peer());
    }
    this.drop();
  }

  onDrain(): void {}

  onClose(error: NetworkError | undefined): void {
    if (error instanceof UnverifiedClientError)
      this.refuse(this.peer(), error.message, unverified(error));
    else if (this.isSecure && error?.code === TLS_FAILED) this.refuse(this.peer(), error.message);
    this.finish();
  }

  /** Closes without an answer. */
  drop(): void {
    if (this.isDone) return;
    this.finish();
    this.connection.reset();
  }

  handshake(): void {
    const options = this.port.options.tls?.options();
    if (options === undefined) return this.drop();
    if (typeof options === 'string') return this.refuse(this.peer(), options);
    this.finish();
    const notice = this.port.options.tls?.notice;
    const explain =
      notice && ((error: UnverifiedClientError) => notice(error.message, unverified(error)));
    this.port.secured(this.connection.upgradeTls(options, this.bytes, explain));
  }

  /** An operator looks for this: `http://` where `https://` was meant. */
  private lacksTls(): boolean {
    if (this.port.options.tls === undefined || this.isSecure) return false;
    return this.bytes[0] !== TLS_HANDSHAKE && !this.mayBePlain();
  }

  private mayBePlain(): boolean {
    const { plain, admitsPlain } = this.port.options;
    return plain || admitsPlain?.(this.bytes) === true;
  }

  /** What comes now is kept until it is clear who reads it. */
  private wait(): void {
    this.isWaiting = true;
    this.connection.pause();
  }

  private judge(protocol: FirstProtocol): void {
    const { tls } = this.port.options;
    const peer = this.peer();
    this.wait();
    tls?.judge(peer, (refusal, check) => {
      if (this.isDone) return;
      if (refusal !== undefined) return this.reject(peer, refusal, check);
      this.connection.resume();
      this.handOn(protocol, peer);
    });
  }

  /** The connection stays paused, and the timer closes it if the notice cannot be sent. */
  private reject(peer: Peer, reason: string, check: CertificateCheck | undefined): void {
    const { tls } = this.port.options;
    const certificate = check && { check, commonName: peer.certificate?.commonName ?? '' };
    const notice = certificate && tls?.notice?.(reason, certificate);
    tls?.refused(peer, reason, certificate);
    if (notice === undefined) this.drop();
    else this.connection.write([notice], () => this.drop());
  }

  private refuse(peer: Peer, reason: string, certificate?: RejectedCertificate): void {
    if (this.isDone) return;
    this.port.options.tls?.refused(peer, reason, certificate);
    this.drop();
  }

  private peer(): Peer {
    const { remote, local, peerCertificate } = this.connection;
    return { address: remote, local, certificate: peerCertificate, secure: this.isSecure };
  }

  private handOn(protocol: FirstProtocol, peer: Peer): void {
    const { grpc, http } = this.port.options;
    if (protocol === 'http2' && grpc !== undefined && this.port.heldHttp2 !== undefined) {
      this.isWaiting = true;
      this.timer?.cancel();
      this.port.heldHttp2.set(this, () => {
        this.connection.resume();
        this.handOn(protocol, peer);
      });
    } else if (protocol === 'http2' && grpc !== undefined) {
      this.finish();
      const rest = this.bytes.subarray(CLIENT_PREFACE.length);
      grpc.accept(this.connection, peer, rest, this.isSecure ? http : undefined);
    } else if (protocol === 'http1' && http !== undefined) {
      this.finish();
      http.accept(this.connection, peer, this.bytes);
    } else {
      this.drop();
    }
  }

  private finish(): void {
    if (this.isDone) return;
    this.isDone = true;
    this.timer?.cancel();
    this.port.idle.remove(this.idleLink);
    this.port.forget(this);
  }
}
