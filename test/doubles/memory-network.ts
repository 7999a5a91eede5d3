// Network in memory: listeners and connections of one process, deterministic, on the timers of a
// host.
//
// - A connection is two pipes. What is written arrives in a later event, in order, in the chunks in
//   which it was written; a paused reader leaves it in the pipe, and the writer sees that.
// - An end travels behind what was written; a reset overtakes everything and drops it.
// - Hosts are just names: listeners on a wildcard address take what no exact listener takes, and
//   the loopback names mean the same.
// - TLS is an identity without cryptography: the handshake compares what both sides brought. The
//   certificate of a side is the first of its PEM, its name the text behind `CN=` before it.

import { assert } from '../../src/base/assert.js';
import { utf8 } from '../../src/base/bytes.js';
import { decodePem } from '../../src/base/pem.js';
import {
  type Address,
  type Connection,
  type ConnectionEvents,
  type Listener,
  type Network,
  NetworkError,
  type PeerCertificate,
  type TimerHandle,
  type Timers,
  type ConnectOptions,
  type TlsClientOptions,
  type TlsServerOptions,
} from '../../src/host/host.js';
import { errorOf, keyOf } from '../../src/sim/world/sim-network.js';

const FIRST_FREE_PORT = 40_000;
/** Bytes in a pipe at which its writer is told to wait. */
const PIPE_HIGH_BYTES = 262_144;
/** First bytes of a client that wants TLS; only the first one means something. */
const CLIENT_HELLO = new Uint8Array([0x16, 3, 1, 0, 0]);
const LOOPBACK = ['localhost', '127.0.0.1', '::1'];
const WILDCARDS = ['0.0.0.0', '::', ''];

type ConnectDone = (error: NetworkError | undefined, connection: Connection | undefined) => void;

export class MemoryNetwork implements Network {
  private readonly timers: Timers;
  /** By address as text. */
  private readonly listeners = new Map<string, (connection: Connection) => void>();
  private readonly names = new Map<string, readonly string[]>();
  private nextPort = FIRST_FREE_PORT;

  constructor(timers: Timers) {
    this.timers = timers;
  }

  /** What `resolve` answers for a name; addresses and `localhost` need no entry. */
  setName(kind: 'address' | 'srv' | 'ptr', name: string, answers: readonly string[]): void {
    this.names.set(`${kind} ${name}`, answers);
  }

  listen(
    address: Address,
    accept: (connection: Connection) => void,
    done: (error: NetworkError | undefined, listener: Listener | undefined) => void,
  ): void {
    const isAnyPort = address.kind === 'tcp' && address.port === 0;
    const bound = isAnyPort ? { ...address, port: this.nextPort++ } : address;
    const key = keyOf(bound);
    const isTaken = this.listeners.has(key);
    if (!isTaken) this.listeners.set(key, accept);
    this.timers.after(0, () => {
      if (isTaken) return done(errorOf('EADDRINUSE', `listen ${key}`), undefined);
      done(undefined, { address: bound, close: (closed) => this.unlisten(key, accept, closed) });
    });
  }

  private unlisten(
    key: string,
    accept: (connection: Connection) => void,
    closed: (() => void) | undefined,
  ): void {
    if (this.listeners.get(key) === accept) this.listeners.delete(key);
    if (closed !== undefined) this.timers.after(0, closed);
  }

  connect(address: Address, options: ConnectOptions, done: ConnectDone): void {
    this.timers.after(0, () => {
      const accept = this.find(address);
      if (accept === undefined) {
        return done(errorOf('ECONNREFUSED', `connect ${keyOf(address)}`), undefined);
      }
      const local: Address =
        address.kind === 'unix'
          ? address
          : { kind: 'tcp', host: options.localHost ?? '127.0.0.1', port: this.nextPort++ };
      const link = new Link(this.timers, options.tls);
      const client = new MemoryConnection(link, link.toServer, link.toClient, local, address);
      // The server hears of it first: it may have written before the client knows.
      accept(new MemoryConnection(link, link.toClient, link.toServer, address, local));
      if (options.tls === undefined) return done(undefined, client);
      link.shakeHands(client, options.timeoutMs, done);
    });
  }

  /** The exact address first, then what stands for all. */
  private find(address: Address): ((connection: Connection) => void) | undefined {
    const exact = this.listeners.get(keyOf(address));
    if (exact !== undefined || address.kind === 'unix') return exact;
    const others = LOOPBACK.includes(address.host) ? [...LOOPBACK, ...WILDCARDS] : WILDCARDS;
    for (const host of others) {
      const accept = this.listeners.get(keyOf({ ...address, host }));
      if (accept !== undefined) return accept;
    }
    return undefined;
  }

  resolve(
    kind: 'address' | 'srv' | 'ptr',
    name: string,
    done: (error: NetworkError | undefined, answers: readonly string[]) => void,
  ): void {
    const known = this.names.get(`${kind} ${name}`) ?? builtIn(kind, name);
    this.timers.after(0, () => {
      if (known === undefined) done(errorOf('ENOTFOUND', `resolve ${kind} ${name}`), []);
      else done(undefined, known);
    });
  }

  /** Nothing is taken in. */
  tlsComplaint(): undefined {}
}

function builtIn(kind: 'address' | 'srv' | 'ptr', name: string): readonly string[] | undefined {
  if (kind !== 'address') return undefined;
  if (name === 'localhost') return ['127.0.0.1'];
  return /^[\d.]+$/.test(name) || name.includes(':') ? [name] : undefined;
}

interface Written {
  readonly chunks: readonly Uint8Array[];
  readonly sizeBytes: number;
  readonly done: (() => void) | undefined;
}

/** One direction: from a writer to a reader. */
class Pipe {
  private readonly timers: Timers;
  private readonly queue: (Written | 'end')[] = [];
  private isScheduled = false;
  bufferedBytes = 0;
  isPaused = false;
  /** The writer has said its end; the reader has heard it. */
  hasEnded = false;
  endIsTold = false;
  /** The writer was told to wait. */
  private isFull = false;
  reader: MemoryConnection | undefined = undefined;
  writer: MemoryConnection | undefined = undefined;
  private isCut = false;

  constructor(timers: Timers) {
    this.timers = timers;
  }

  write(chunks: readonly Uint8Array[], done: (() => void) | undefined): boolean {
    if (this.isCut || this.hasEnded) return true;
    let sizeBytes = 0;
    for (const chunk of chunks) sizeBytes += chunk.length;
    this.queue.push({ chunks, sizeBytes, done });
    this.bufferedBytes += sizeBytes;
    this.schedule();
    if (this.bufferedBytes < PIPE_HIGH_BYTES) return true;
    this.isFull = true;
    return false;
  }

  end(): void {
    if (this.hasEnded || this.isCut) return;
    this.hasEnded = true;
    this.queue.push('end');
    this.schedule();
  }

  /** What was not delivered is lost, as a reset loses it. */
  cut(): void {
    this.isCut = true;
    this.queue.length = 0;
    this.bufferedBytes = 0;
  }

  /** A delivery is one event; the next is asked for when this one has run. */
  schedule(): void {
    if (this.isScheduled || this.queue.length === 0) return;
    this.isScheduled = true;
    this.timers.after(0, () => {
      this.isScheduled = false;
      this.deliver();
    });
  }

  /** One item for each event, so that several connections interleave. */
  private deliver(): void {
    // Nobody listens yet, or paused: it stays, and `start` or `resume` asks again.
    const events = this.reader?.events;
    if (events === undefined || this.isPaused) return;
    const next = this.queue.shift();
    if (next === undefined) return;
    this.schedule();
    if (next === 'end') {
      this.endIsTold = true;
      events.onEnd();
      this.reader?.closeIfBothEnded();
      return;
    }
    this.bufferedBytes -= next.sizeBytes;
    for (const chunk of next.chunks) {
      // The reader may hand the connection on, or cut it, between two chunks.
      if (!this.isCut && chunk.length > 0) this.reader?.events?.onData(chunk);
    }
    if (this.isCut) return;
    // Delivered is what a real socket calls flushed.
    next.done?.();
    if (this.isFull && this.queue.length === 0) {
      this.isFull = false;
      this.writer?.events?.onDrain();
    }
  }
}

/** What both ends of a connection share. */
class Link {
  readonly timers: Timers;
  readonly toServer: Pipe;
  readonly toClient: Pipe;
  /** What the client brought for TLS. */
  readonly clientTls: TlsClientOptions | undefined;
  private finishHandshake: ((error: NetworkError | undefined) => void) | undefined = undefined;

  constructor(timers: Timers, clientTls: TlsClientOptions | undefined) {
    this.timers = timers;
    this.clientTls = clientTls;
    this.toServer = new Pipe(timers);
    this.toClient = new Pipe(timers);
  }

  /** Client: sends the hello, and answers once the server has upgraded. */
  shakeHands(client: MemoryConnection, timeoutMs: number, done: ConnectDone): void {
    const timer: TimerHandle = this.timers.after(timeoutMs, () =>
      this.finishHandshake?.(errorOf('ETIMEDOUT', 'TLS handshake')),
    );
    this.finishHandshake = (error) => {
      this.finishHandshake = undefined;
      timer.cancel();
      if (error !== undefined) client.reset();
      this.timers.after(0, () => done(error, error === undefined ? client : undefined));
    };
    this.toServer.write([CLIENT_HELLO], undefined);
  }

  /** Server: what the handshake comes to. */
  agree(options: TlsServerOptions): { error: NetworkError | undefined; alpn: string | undefined } {
    const client = this.clientTls;
    if (client === undefined) return { error: errorOf('EPROTO', 'no TLS'), alpn: undefined };
    const alpn = options.alpn.find((protocol) => client.alpn.includes(protocol));
    const isMissing = options.requireClientCertificate && client.certificatePem === undefined;
    if (isMissing || (client.alpn.length > 0 && options.alpn.length > 0 && alpn === undefined)) {
      return { error: errorOf('EPROTO', 'TLS handshake refused'), alpn };
    }
    const server = certificateOf(options.certificatePem);
    const refusal = client.skipVerification ? undefined : client.judgeServer?.(server);
    const error = refusal === undefined ? undefined : new NetworkError('EPROTO', refusal);
    return { error, alpn };
  }

  answer(error: NetworkError | undefined): void {
    this.finishHandshake?.(error);
  }

  /** A cut of either side: both hear of it, later. */
  cut(error: NetworkError | undefined): void {
    this.toServer.cut();
    this.toClient.cut();
    this.answer(error ?? errorOf('ECONNRESET', 'connection'));
  }
}

class MemoryConnection implements Connection {
  readonly local: Address;
  readonly remote: Address;
  private readonly link: Link;
  private readonly output: Pipe;
  private readonly input: Pipe;
  alpn: string | undefined = undefined;
  peerCertificate: PeerCertificate | undefined = undefined;
  events: ConnectionEvents | undefined = undefined;
  private isClosed = false;
  private closeError: NetworkError | undefined = undefined;

  constructor(link: Link, output: Pipe, input: Pipe, local: Address, remote: Address) {
    this.link = link;
    this.output = output;
    this.input = input;
    this.local = local;
    this.remote = remote;
    output.writer = this;
    input.reader = this;
  }

  start(events: ConnectionEvents): void {
    this.events = events;
    this.input.schedule();
    if (this.isClosed) this.link.timers.after(0, () => this.tellClosed());
  }

  write(chunks: readonly Uint8Array[], done?: () => void): boolean {
    return this.isClosed || this.output.write(chunks, done);
  }

  bufferedBytes(): number {
    return this.output.bufferedBytes;
  }

  pause(): void {
    this.input.isPaused = true;
  }

  resume(): void {
    this.input.isPaused = false;
    this.input.schedule();
  }

  end(): void {
    if (this.isClosed) return;
    this.output.end();
    this.link.timers.after(0, () => this.closeIfBothEnded());
  }

  reset(): void {
    if (this.isClosed) return;
    this.link.cut(undefined);
    this.output.reader?.closeWith(errorOf('ECONNRESET', 'read'));
    this.closeWith(undefined);
  }

  upgradeTls(options: TlsServerOptions, _firstBytes: Uint8Array): Connection {
    assert(!this.isClosed, 'a closed connection cannot be upgraded');
    const { error, alpn } = this.link.agree(options);
    this.input.isPaused = false;
    const secure = new MemoryConnection(
      this.link,
      this.output,
      this.input,
      this.local,
      this.remote,
    );
    const client = this.output.reader;
    secure.alpn = alpn;
    const clientPem = this.link.clientTls?.certificatePem;
    // As with real sockets, only a client that is asked shows it.
    const isShown = options.requireClientCertificate && clientPem !== undefined;
    secure.peerCertificate = isShown ? certificateOf(clientPem) : undefined;
    if (client !== undefined) {
      client.alpn = alpn;
      client.peerCertificate = certificateOf(options.certificatePem);
    }
    this.link.answer(error);
    if (error !== undefined) secure.reset();
    return secure;
  }

  /** Both sides have said all: the connection is closed in the usual way. */
  closeIfBothEnded(): void {
    if (this.input.endIsTold && this.output.hasEnded) this.closeWith(undefined);
  }

  closeWith(error: NetworkError | undefined): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.closeError = error;
    this.link.timers.after(0, () => this.tellClosed());
  }

  private tellClosed(): void {
    const events = this.events;
    this.events = undefined;
    events?.onClose(this.closeError);
  }
}

function certificateOf(pem: string): PeerCertificate {
  const commonName = /CN=([^\n,]*)/.exec(pem)?.[1] ?? '';
  return { commonName, chain: [decodePem(pem)[0]?.bytes ?? utf8(pem)] };
}
