// Connection on a Node socket, plain or TLS.
//
// - Nothing is read before `start`: the socket is paused until then, so no event can be missed.
// - Several chunks of one `write` leave in one system call (cork), and their completion is reported
//   once, with the last.
// - Half-open sockets are allowed: the end of the other side is an event, not the end of ours.
// - When a turn has read enough (reading-turns.ts), the socket is paused over one piece that waits.
//   The end of the other side comes after it; an error or `reset` drops it, as the kernel would.
//   An end alone waits too: cleaning up after a thousand clients takes as long as reading them.
// - TLS takes the socket over with the bytes that were read from it: Node reads them back first.

import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { assert } from '../../base/assert.js';
import { concatBytes } from '../../base/bytes.js';
import type { Border } from './border.js';
import {
  type Address,
  type Connection,
  type ConnectionEvents,
  NetworkError,
  type PeerCertificate,
  type TlsServerOptions,
  type RejectionNotice,
  UnverifiedClientError,
} from '../host.js';
import type { Reader, ReadingTurns } from './reading-turns.js';
import { retained } from './reused-reads.js';
import type { TlsContexts } from './tls/tls-contexts.js';
import { startHandshake } from './tls/tls-intermediates.js';
import { ignoreLeftoverErrors } from './tls/tls-leftover-errors.js';
import { tlsError, tlsErrorOf } from './tls/tls-words.js';
import type { TlsPeers } from './tls/tls-peer.js';
import { setImmediate } from './real-timers.js';

/** What the connections of a listener share. */
export interface ConnectionPorts {
  readonly border: Border;
  readonly turns: ReadingTurns;
  readonly contexts: TlsContexts;
  readonly peers: TlsPeers;
}

/** Buffered bytes at which `write` says to wait. */
const WRITE_HIGH_BYTES = 262_144;

export class NodeConnection implements Connection, Reader {
  readonly local: Address;
  readonly remote: Address;
  isHandshaking = false;
  private readonly socket: Socket;
  private readonly ports: ConnectionPorts;
  private readonly border: Border;
  private events: ConnectionEvents | undefined = undefined;
  private error: NetworkError | undefined = undefined;
  private hasClosed = false;
  /** TLS has taken the socket over: this object is done. */
  private isHandedOver = false;
  /** No data is delivered until the required client certificate has been verified. */
  private isUnverified = false;
  /** Its owner wants no data. */
  private isPaused = false;
  /** Read, but not told yet: the turn was over. */
  private kept: Uint8Array | undefined = undefined;
  private isWaiting = false;
  /** The other side has ended, and `onEnd` is still to be called. */
  private isEndPending = false;

  /** The listener of the last write, and its wrapper. */
  private done: (() => void) | undefined = undefined;
  private written: (error?: Error | null) => void = () => undefined;

  /** `remote` is given for a tunnel, whose socket knows only the address of the proxy. */
  constructor(socket: Socket, ports: ConnectionPorts, path: string | undefined, remote?: Address) {
    this.socket = socket;
    this.ports = ports;
    this.border = ports.border;
    this.local = addressOf(path, socket.localAddress, socket.localPort);
    this.remote = remote ?? addressOf(path, socket.remoteAddress, socket.remotePort);
    socket.on('error', this.onSocketError);
    socket.on('close', this.onSocketClose);
  }

  /** Of TLS; without it, or when nothing was agreed on, undefined. */
  get alpn(): string | undefined {
    const protocol = isTls(this.socket) ? this.socket.alpnProtocol : undefined;
    return typeof protocol === 'string' ? protocol : undefined;
  }

  get peerCertificate(): PeerCertificate | undefined {
    if (this.isUnverified) return undefined;
    return isTls(this.socket) ? this.ports.peers.certificateOf(this.socket) : undefined;
  }

  start(events: ConnectionEvents): void {
    const isFirst = this.events === undefined;
    this.events = events;
    if (!isFirst) return;
    const { border, socket } = this;
    const onDrain = () => this.events?.onDrain();
    socket.on('data', (bytes: Uint8Array) => {
      if (this.isUnverified && this.error !== undefined) return;
      if (this.isUnverified) socket.destroy(tlsError('tls: client certificate was not verified'));
      else if (this.ports.turns.mayRead()) border.run1(this.tellData, bytes);
      else this.keep(bytes);
    });
    socket.on('end', () => {
      if (this.isUnverified && this.error !== undefined) return;
      this.isEndPending = true;
      if (this.kept !== undefined) return;
      if (this.ports.turns.mayRead()) this.deliverPending();
      else this.wait();
    });
    socket.on('drain', () => border.run(onDrain));
    socket.resume();
    // Closed before anybody listened: tell it now, but not from within this call.
    if (this.hasClosed) setImmediate(() => this.tellClosed());
  }

  private readonly tellData = (bytes: Uint8Array): void => this.events?.onData(bytes);

  private readonly tellEnd = (): void => this.events?.onEnd();

  private keep(bytes: Uint8Array): void {
    this.kept = retained(bytes);
    this.socket.pause();
    this.wait();
  }

  private wait(): void {
    if (this.isWaiting) return;
    this.isWaiting = true;
    this.ports.turns.wait(this);
  }

  /** From the turns: tells what was kept, then reads on. */
  readOn(): void {
    this.isWaiting = false;
    if ((this.kept !== undefined && this.isPaused) || this.socket.destroyed) return;
    this.deliverPending();
    if (!this.isPaused && !this.isHandedOver) this.socket.resume();
  }

  private deliverPending(): void {
    const { kept } = this;
    this.kept = undefined;
    if (kept !== undefined) this.border.run1(this.tellData, kept);
    if (!this.isEndPending) return;
    this.isEndPending = false;
    this.border.run(this.tellEnd);
  }

  write(chunks: readonly Uint8Array[], done?: () => void): boolean {
    const socket = this.socket;
    // Written into the void, as into a socket whose other end is gone; `onClose` tells.
    if (this.hasClosed || socket.destroyed || socket.writableEnded) return true;
    const last = chunks.length - 1;
    if (last > 0) socket.cork();
    for (let i = 0; i < last; i++) socket.write(chunks[i] as Uint8Array);
    if (done === undefined) socket.write(chunks[last] as Uint8Array);
    else socket.write(chunks[last] as Uint8Array, this.callbackOf(done));
    if (last > 0) socket.uncork();
    return socket.writableLength < WRITE_HIGH_BYTES;
  }

  bufferedBytes(): number {
    return this.socket.writableLength;
  }

  receivedBytes(): number {
    // The public counter of a TLS socket has only decrypted bytes.
    const { _handle } = this.socket as { _handle?: { _parent?: { bytesRead?: number } } };
    return _handle?._parent?.bytesRead ?? this.socket.bytesRead;
  }

  pause(): void {
    this.isPaused = true;
    this.socket.pause();
  }

  resume(): void {
    this.isPaused = false;
    if (this.kept === undefined) this.socket.resume();
    else this.wait();
  }

  end(): void {
    if (!this.hasClosed) this.socket.end();
  }

  reset(): void {
    this.isEndPending = false;
    this.socket.destroy();
  }

  upgradeTls(
    options: TlsServerOptions,
    firstBytes: Uint8Array,
    notice?: RejectionNotice,
  ): Connection {
    const socket = this.socket;
    this.isHandedOver = true;
    // Only the reader: Node's own listeners must stay, and TLS reads back what is buffered.
    socket.pause();
    socket.removeAllListeners('data');
    this.events = undefined;
    const read = this.kept === undefined ? firstBytes : concatBytes([firstBytes, this.kept]);
    this.kept = undefined;
    if (read.length > 0) socket.unshift(Buffer.from(read));
    const context = this.ports.contexts.of(options);
    assert(!(context instanceof NetworkError), 'TLS options must already be validated');
    const start = (transport: Duplex): TLSSocket =>
      new TLSSocket(transport, {
        isServer: true,
        secureContext: context.secureContext,
        requestCert: options.requireClientCertificate,
        rejectUnauthorized: options.requireClientCertificate,
        ALPNProtocols: [...options.alpn],
      });
    const handshake = options.requireClientCertificate ? startHandshake(socket, start) : undefined;
    const secure = handshake?.socket ?? start(socket);
    const connection = new NodeConnection(secure, this.ports, unixPathOf(this.local));
    connection.isHandshaking = true;
    if (handshake !== undefined) {
      ignoreLeftoverErrors(secure);
      // A TLSSocket outside a tls.Server requires a certificate, but accepts any.
      connection.isUnverified = true;
      secure.on('secure', () => {
        // Verification may remove the certificate from the socket.
        const claimed = notice && this.ports.peers.certificateOf(secure);
        const error = this.ports.peers.verify(handshake, context, 'clientAuth');
        if (error === undefined) {
          connection.isUnverified = false;
          connection.register(options);
        } else if (notice && claimed)
          connection.reject(new UnverifiedClientError(error, claimed.commonName), notice);
        else secure.destroy(tlsError(error));
      });
    }
    secure.on('secure', () => {
      connection.isHandshaking = connection.isUnverified;
    });
    return connection;
  }

  /** Call it when the other side's certificate has been verified. */
  register({ sessions, caPem }: Pick<TlsServerOptions, 'sessions' | 'caPem'>): void {
    const certificate = sessions && this.peerCertificate;
    if (sessions === undefined || certificate === undefined || this.hasClosed) return;
    const retire = (): void => this.events?.onRetire?.();
    const close = (): void => {
      this.reset();
      // Until it is notified, the owner would write messages that are lost.
      this.tellClosed();
    };
    const session = { remote: this.remote, certificate, caPem, retire, close };
    this.border.run(() => sessions.add(session));
    this.socket.once('close', () => sessions.delete(session));
  }

  /** The owner receives only `onClose`. */
  private reject(error: UnverifiedClientError, notice: RejectionNotice): void {
    this.error = error;
    this.socket.write(notice(error), () => this.socket.destroy());
  }

  /** The same listener comes with every write: its wrapper is made once. */
  private callbackOf(done: () => void): (error?: Error | null) => void {
    if (this.done !== done) {
      const border = this.border;
      this.done = done;
      this.written = (error) => {
        if (error === undefined || error === null) border.run(done);
      };
    }
    return this.written;
  }

  /**
   * The first error is the cause, and 'close' tells it. Node leaves it to us to close a connection
   * whose TLS is broken: it would stay for ever, and say nothing.
   */
  private readonly onSocketError = (error: NodeJS.ErrnoException): void => {
    this.error ??= networkErrorOf(error);
    this.socket.destroy();
  };

  private readonly onSocketClose = (): void => {
    this.hasClosed = true;
    // Node closes a socket once both sides have ended, even if its last piece is still waiting.
    if (this.isEndPending && this.socket.writableFinished) this.deliverPending();
    if (this.events !== undefined && !this.isHandedOver) this.tellClosed();
  };

  private tellClosed(): void {
    const events = this.events;
    if (events === undefined) return;
    this.events = undefined;
    this.border.run(() => events.onClose(this.error));
  }
}

export function networkErrorOf(error: NodeJS.ErrnoException): NetworkError {
  if (error instanceof NetworkError) return error;
  return tlsErrorOf(error) ?? new NetworkError(error.code ?? 'EIO', error.message);
}

/** Unlike `instanceof`, this does not make etcdctl load Node's TLS module for a plain connection. */
function isTls(socket: Socket): socket is TLSSocket {
  return 'encrypted' in socket;
}

function unixPathOf(address: Address): string | undefined {
  return address.kind === 'unix' ? address.path : undefined;
}

function addressOf(
  path: string | undefined,
  host: string | undefined,
  port: number | undefined,
): Address {
  if (path !== undefined) return { kind: 'unix', path };
  // A dual-stack socket reports IPv4 addresses as ::ffff:a.b.c.d.
  return { kind: 'tcp', host: host?.replace(/^::ffff:(?=\d+\.)/, '') ?? '', port: port ?? 0 };
}
