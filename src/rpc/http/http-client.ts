// HTTP/1.1 client: for peers, discovery and tools.
//
// `stream` gives the answer in pieces as they come (raft streams that never end, snapshots that are
// uploaded for minutes); `request` collects it. Connections are kept for reuse, per address,
// bounded. A server may close a kept connection just when it is used again. A request that only
// reads is then sent once more on a new connection, provided that no byte of an answer had come;
// another one may have had its effect: a write that a member passes on would be made twice.

import { assert } from '../../base/assert.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { HTTP1_IDLE_CONNECTIONS_MAX } from '../../base/limits.js';
import {
  type Address,
  type Clock,
  type Connection,
  type ConnectionEvents,
  type Network,
  NetworkError,
  type TimerHandle,
  type Timers,
  type TlsClientOptions,
} from '../../host/host.js';
import { type RunningClock, runningClock } from '../../host/running-clock.js';
import {
  chunkOf,
  encodeHead,
  type Http1Head,
  type Http1Headers,
  Http1Reader,
  type Http1Sink,
  type HttpHeader,
  LAST_CHUNK,
} from '../../wire/http1.js';
import { hostAndPort } from '../../wire/ip-address.js';
import { BodyCollector } from './http-exchange.js';
import { rejectionIn } from '../../wire/rejection-notice.js';
import { RefusedHandshakes } from './refused-handshakes.js';

export interface HttpRequest {
  readonly address: Address;
  /** With TLS: the name or address that the server's certificate must be for. */
  readonly serverName?: string;
  readonly method: string;
  readonly target: string;
  /** Host is added unless it is there. */
  readonly headers: readonly HttpHeader[];
  /** The whole body; 'chunked' or a length: it will be written in pieces. None if not given. */
  readonly body?: Uint8Array | 'chunked' | { readonly lengthBytes: number };
  /** The response is a stream. Streams have their own pool, because the shared one may be full of dead connections. */
  readonly isLongLived?: boolean;
  /** For an idempotent request: repeat it on a new connection if an idle one is silent this long. */
  readonly staleAfterMs?: number | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: Http1Headers;
  readonly body: Uint8Array;
}

export interface HttpStreamEvents {
  onHead(status: number, headers: Http1Headers): void;
  /** Only valid during the call. */
  onData(bytes: Uint8Array): void;
  /** What was written has drained, after `write` said false. */
  onDrain?(): void;
  /** The last event, once. Without error: the answer is complete. */
  onDone(error: NetworkError | undefined): void;
}

export interface HttpClientStream {
  /** Undefined until it is connected. */
  readonly socket: Pick<Connection, 'remote' | 'receivedBytes'> | undefined;
  /** A piece of the body; it must not change until `left`. False: wait for onDrain. */
  write(bytes: Uint8Array, left?: () => void): boolean;
  /** The body is complete. */
  end(): void;
  /** Cuts the connection; no event comes any more. */
  cancel(): void;
}

export interface HttpClientOptions {
  readonly network: Network;
  readonly clock: Pick<Clock, 'monotonicUs'>;
  readonly timers: Timers;
  readonly connectTimeoutMs: number;
  /** The address of this machine that connections come from; the system chooses otherwise. */
  readonly localHost?: string | undefined;
  /**
   * For a connection to a server with that name. Asked each time, since files are replaced; a text
   * says why there can be none.
   */
  readonly tls?: ((serverName: string) => TlsClientOptions | string) | undefined;
  /** Connections kept for each address. */
  readonly idleConnectionsMax: number;
}

/** What does the same when it comes twice. */
const READING_METHODS: readonly string[] = ['GET', 'HEAD'];
/** A request that is given up after this long without a response discredits the idle connections. */
const SUSPECT_AFTER_MS = 1000;
/** A peer closes a connection that is idle for 10 s, which a process that was paused has not seen yet. */
const TRUSTED_IDLE_MS = 8000;

type Destination = Pick<HttpRequest, 'address' | 'serverName'>;

export class HttpClient {
  readonly options: HttpClientOptions;
  readonly refused: RefusedHandshakes;
  private readonly idle = new Map<string, ClientConnection[]>();
  private readonly all = new Set<ClientConnection>();
  isClosed = false;

  constructor(options: HttpClientOptions) {
    const { idleConnectionsMax } = options;
    assert(idleConnectionsMax <= HTTP1_IDLE_CONNECTIONS_MAX, 'idle connections are bounded');
    this.options = options;
    this.refused = new RefusedHandshakes(options.timers);
  }

  /** The answer as a whole, or the error; `timeoutMs` counts from now. */
  request(
    request: HttpRequest,
    limits: { readonly timeoutMs?: number; readonly bodyBytesMax: number },
    done: (error: NetworkError | undefined, response: HttpResponse | undefined) => void,
  ): { cancel(): void } {
    const call = new WholeAnswer(limits.bodyBytesMax, done);
    const stream = this.stream(request, call);
    call.begin(stream, runningClock(this.options), limits.timeoutMs);
    return { cancel: () => call.cancel() };
  }

  stream(request: HttpRequest, events: HttpStreamEvents): HttpClientStream {
    const exchange = new ClientExchange(this, request, events);
    exchange.begin();
    return exchange;
  }

  /** Cuts the idle connections to a server, and those that have received nothing for `silentMs`. */
  cutSilent(destination: Destination, silentMs: number): void {
    const key = keyOf(destination);
    this.cutIdle(key, 0);
    for (const connection of [...this.all])
      if (connection.key === key && connection.silentMs >= silentMs && !connection.isUploading)
        connection.cut();
  }

  /** Makes the next stream to this server use a new connection. */
  cutIdleStreams(destination: Destination): void {
    this.cutIdle(poolOf({ ...destination, isLongLived: true }), 0);
  }

  /** Cuts everything; streams end with an error. */
  close(): void {
    this.isClosed = true;
    this.refused.close();
    for (const connection of [...this.all]) connection.cut();
  }

  // --------------------------------------------------------------------------- for the exchanges

  takeIdle(key: string): ClientConnection | undefined {
    return this.idle.get(key)?.pop();
  }

  cutIdle(key: string, silentMs: number): void {
    for (const connection of [...(this.idle.get(key) ?? [])]) {
      if (connection.silentMs < silentMs) continue;
      this.forget(connection);
      connection.cut();
    }
  }

  keepIdle(connection: ClientConnection): void {
    const list = this.idle.get(connection.key) ?? [];
    if (this.isClosed || list.length >= this.options.idleConnectionsMax) return connection.cut();
    list.push(connection);
    this.idle.set(connection.key, list);
  }

  adopt(connection: ClientConnection): void {
    this.all.add(connection);
  }

  forget(connection: ClientConnection): void {
    this.all.delete(connection);
    const list = this.idle.get(connection.key);
    const at = list?.indexOf(connection) ?? -1;
    if (at >= 0) list?.splice(at, 1);
    if (list?.length === 0) this.idle.delete(connection.key);
  }
}

/** One request: finds a connection, sends, and passes on what comes back. */
class ClientExchange implements HttpClientStream {
  private readonly client: HttpClient;
  private readonly request: HttpRequest;
  private readonly events: HttpStreamEvents;
  private connection: ClientConnection | undefined = undefined;
  private wasReused = false;
  private hasAnswer = false;
  private isOver = false;
  /** Written before there was a connection. */
  private early: { readonly bytes: Uint8Array; readonly left: (() => void) | undefined }[] = [];
  private bodyIsSent: boolean;
  private reusedAtUs = 0;
  private staleTimer: TimerHandle | undefined = undefined;

  constructor(client: HttpClient, request: HttpRequest, events: HttpStreamEvents) {
    this.client = client;
    this.request = request;
    this.events = events;
    this.bodyIsSent = this.hasWholeBody();
  }

  get socket(): Connection | undefined {
    return this.connection?.connection;
  }

  hasWholeBody(): boolean {
    const { body } = this.request;
    return body === undefined || body instanceof Uint8Array;
  }

  begin(): void {
    if (!isIdempotent(this.request)) this.client.cutIdle(poolOf(this.request), TRUSTED_IDLE_MS);
    // A body in pieces cannot be sent again if the kept connection is closed just now.
    const { staleAfterMs } = this.request;
    const idle = this.hasWholeBody() ? this.client.takeIdle(poolOf(this.request)) : undefined;
    if (idle === undefined) return this.connect();
    this.wasReused = true;
    const { options } = this.client;
    this.reusedAtUs = options.clock.monotonicUs();
    if (staleAfterMs !== undefined)
      this.staleTimer = runningClock(options).after(staleAfterMs, () => this.cut());
    this.send(idle);
  }

  private cut(): void {
    this.staleTimer?.cancel();
    this.connection?.cut();
    if (!this.wasReused || this.hasAnswer) return;
    const waitedMs = (this.client.options.clock.monotonicUs() - this.reusedAtUs) / 1000;
    if (waitedMs >= SUSPECT_AFTER_MS) this.client.cutIdle(poolOf(this.request), waitedMs);
  }

  private connect(): void {
    const { network, timers, connectTimeoutMs: timeoutMs, localHost } = this.client.options;
    const tls = this.tls();
    this.wasReused = false;
    this.connection = undefined;
    if (tls instanceof NetworkError) {
      timers.after(0, () => this.finish(tls));
      return;
    }
    const isBulk = this.request.isLongLived;
    const options = { timeoutMs, localHost, isBulk, ...(tls === undefined ? {} : { tls }) };
    network.connect(this.request.address, options, (error, connection) => {
      if (connection === undefined) return this.fail(error);
      if (this.isOver) return connection.reset();
      this.send(new ClientConnection(this.client, connection, poolOf(this.request)));
    });
  }

  /** The error says why there can be no handshake now. */
  private tls(): TlsClientOptions | NetworkError | undefined {
    const { serverName } = this.request;
    if (serverName === undefined) return undefined;
    const refused = this.client.refused.errorOf(keyOf(this.request));
    const tls = refused ?? this.client.options.tls?.(serverName) ?? 'TLS is not configured';
    return typeof tls === 'string' ? new NetworkError('EPROTO', tls) : tls;
  }

  private send(connection: ClientConnection): void {
    this.connection = connection;
    connection.carry(this, this.request.method === 'HEAD');
    const head = encodeHead(
      `${this.request.method} ${this.request.target} HTTP/1.1`,
      this.fields(),
    );
    const { body } = this.request;
    connection.write(body instanceof Uint8Array && body.length > 0 ? [head, body] : [head]);
    let hasRoom = true;
    for (const { bytes, left } of this.early) hasRoom = this.writePiece(connection, bytes, left);
    const hasWaited = this.early.length > 0;
    this.early = [];
    if (this.bodyIsSent && body === 'chunked') connection.write([LAST_CHUNK]);
    if (hasWaited && hasRoom) this.events.onDrain?.();
  }

  private fields(): HttpHeader[] {
    const { headers, address, body } = this.request;
    const fields: HttpHeader[] = [];
    if (!headers.some(([name]) => name.toLowerCase() === 'host')) {
      fields.push(['Host', address.kind === 'tcp' ? hostAndPort(address) : 'localhost']);
    }
    fields.push(...headers);
    if (body === 'chunked') fields.push(['Transfer-Encoding', 'chunked']);
    else if (body instanceof Uint8Array) fields.push(['Content-Length', String(body.length)]);
    else if (body !== undefined) fields.push(['Content-Length', String(body.lengthBytes)]);
    return fields;
  }

  write(bytes: Uint8Array, left?: () => void): boolean {
    if (this.isOver || this.bodyIsSent || bytes.length === 0) return true;
    if (this.connection !== undefined) return this.writePiece(this.connection, bytes, left);
    this.early.push({ bytes, left });
    return false;
  }

  private writePiece(
    connection: ClientConnection,
    bytes: Uint8Array,
    left: (() => void) | undefined,
  ): boolean {
    if (this.request.body !== 'chunked') return connection.write([bytes], left);
    return connection.write(chunkOf(bytes), left);
  }

  end(): void {
    if (this.isOver || this.bodyIsSent) return;
    this.bodyIsSent = true;
    if (this.request.body === 'chunked') this.connection?.write([LAST_CHUNK]);
  }

  cancel(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.cut();
  }

  // ------------------------------------------------------------------------ from the connection

  takeHead(head: Http1Head): void {
    this.hasAnswer = true;
    this.staleTimer?.cancel();
    const isFirst = !this.wasReused && this.request.serverName !== undefined;
    if (isFirst) this.client.refused.noteAnswer(keyOf(this.request));
    if (!this.isOver) this.events.onHead(head.status, head.headers);
  }

  takeData(bytes: Uint8Array): void {
    if (!this.isOver) this.events.onData(bytes);
  }

  takeDrain(): void {
    if (!this.isOver) this.events.onDrain?.();
  }

  /** The answer is complete. True: the connection may carry another request. */
  takeEnd(): boolean {
    const mayReuse = this.bodyIsSent;
    this.finish(undefined);
    return mayReuse;
  }

  lose(error: NetworkError | undefined): void {
    if (this.isOver) return;
    const mayRepeat = this.wasReused && !this.hasAnswer;
    this.staleTimer?.cancel();
    if (mayRepeat && isIdempotent(this.request) && !this.client.isClosed) return this.connect();
    this.fail(error);
  }

  private fail(error: NetworkError = lost()): void {
    const isNew = !this.wasReused && !this.hasAnswer;
    if (!isNew || this.isOver || this.request.serverName === undefined) return this.finish(error);
    const securedForMs = this.connection?.ageMs;
    const rejection = this.connection?.rejection;
    this.finish(this.client.refused.note(keyOf(this.request), { error, securedForMs, rejection }));
  }

  private finish(error: NetworkError | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    this.early = [];
    this.events.onDone(error);
  }
}

/** A connection, idle or with one exchange. */
class ClientConnection implements ConnectionEvents, Http1Sink {
  readonly key: string;
  /** Why the server rejects the local certificate, if it has said so. */
  rejection: string | undefined = undefined;
  private readonly client: HttpClient;
  readonly connection: Connection;
  private readonly reader: Http1Reader;
  private exchange: ClientExchange | undefined = undefined;
  private answersHead = false;
  private isInformational = false;
  private serverCloses = false;
  private isRetired = false;
  private hasHead = false;
  private readonly openedAtUs: number;
  private heardAtUs: number;

  constructor(client: HttpClient, connection: Connection, key: string) {
    this.client = client;
    this.connection = connection;
    this.key = key;
    this.openedAtUs = client.options.clock.monotonicUs();
    this.heardAtUs = this.openedAtUs;
    this.reader = new Http1Reader('response', this);
    client.adopt(this);
    connection.start(this);
  }

  /** Since it was there, with TLS since the handshake. */
  get ageMs(): number {
    return (this.client.options.clock.monotonicUs() - this.openedAtUs) / 1000;
  }

  get silentMs(): number {
    return (this.client.options.clock.monotonicUs() - this.heardAtUs) / 1000;
  }

  /** A streamed request receives nothing while it makes progress. */
  get isUploading(): boolean {
    return this.exchange?.hasWholeBody() === false;
  }

  carry(exchange: ClientExchange, answersHead: boolean): void {
    this.exchange = exchange;
    this.answersHead = answersHead;
    this.hasHead = false;
  }

  write(chunks: readonly Uint8Array[], left?: () => void): boolean {
    return this.connection.write(chunks, left);
  }

  cut(): void {
    this.connection.reset();
  }

  onData(bytes: Uint8Array): void {
    // Nobody asked: the next request must not take this for its answer.
    if (this.exchange === undefined) return this.cut();
    this.heardAtUs = this.client.options.clock.monotonicUs();
    let at = 0;
    // Interim answers (1xx) end where the next one begins.
    do at = this.reader.receive(bytes, at);
    while (at < bytes.length && this.exchange !== undefined && this.isInformational);
    // The same behind an answer.
    if (at < bytes.length && this.exchange === undefined) this.cut();
  }

  onEnd(): void {
    this.serverCloses = true;
    const isProper = this.reader.end();
    if (!isProper) this.loseExchange(undefined);
    this.connection.reset();
  }

  /** A half-close makes the server end a stream, and what it has sent until then still arrives. */
  onRetire(): void {
    this.isRetired = true;
    if (this.exchange === undefined) {
      this.client.forget(this);
      this.cut();
    } else if (this.hasHead) this.connection.end();
  }

  onDrain(): void {
    this.exchange?.takeDrain();
  }

  onClose(error: NetworkError | undefined): void {
    this.client.forget(this);
    this.loseExchange(error);
  }

  private loseExchange(error: NetworkError | undefined): void {
    const exchange = this.exchange;
    this.exchange = undefined;
    exchange?.lose(error);
  }

  onHead(head: Http1Head): boolean {
    this.isInformational = head.status < 200;
    if (this.isInformational) {
      this.rejection = rejectionIn(head.headers);
      return true;
    }
    this.serverCloses =
      head.headers.has('connection', 'close') ||
      (head.minorVersion === 0 && !head.headers.has('connection', 'keep-alive'));
    this.hasHead = true;
    this.exchange?.takeHead(head);
    return !this.answersHead;
  }

  onBody(bytes: Uint8Array, start: number, end: number): void {
    this.exchange?.takeData(bytes.subarray(start, end));
  }

  onMessageEnd(): void {
    if (this.isInformational) return;
    const exchange = this.exchange;
    this.exchange = undefined;
    const mayReuse = exchange?.takeEnd() ?? false;
    if (!mayReuse || this.serverCloses || this.isRetired) return this.cut();
    this.client.keepIdle(this);
  }

  onProblem(_status: number, words: string): void {
    this.loseExchange(new NetworkError('EPROTO', words));
    this.cut();
  }
}

/** Collects an answer for `request`. */
class WholeAnswer implements HttpStreamEvents {
  private readonly done: (
    error: NetworkError | undefined,
    response: HttpResponse | undefined,
  ) => void;
  private readonly collector: BodyCollector;
  private stream: HttpClientStream | undefined = undefined;
  private timer: TimerHandle | undefined = undefined;
  private isDone = false;
  private status = 0;
  private headers: Http1Headers | undefined = undefined;
  private body: Uint8Array = EMPTY_BYTES;

  constructor(
    bodyBytesMax: number,
    done: (error: NetworkError | undefined, response: HttpResponse | undefined) => void,
  ) {
    this.done = done;
    this.collector = new BodyCollector(bodyBytesMax, (body) => {
      if (body instanceof Uint8Array) this.body = body;
      else if (body === 'too-large') this.fail('EMSGSIZE', 'response too large');
    });
  }

  begin(stream: HttpClientStream, running: RunningClock, timeoutMs: number | undefined): void {
    this.stream = stream;
    if (timeoutMs === undefined || this.isDone) return;
    this.timer = running.after(timeoutMs, () => this.fail('ETIMEDOUT', 'response timed out'));
  }

  cancel(): void {
    if (this.isDone) return;
    this.isDone = true;
    this.timer?.cancel();
    this.stream?.cancel();
  }

  onHead(status: number, headers: Http1Headers): void {
    this.status = status;
    this.headers = headers;
  }

  onData(bytes: Uint8Array): void {
    this.collector.onData(bytes);
  }

  onDone(error: NetworkError | undefined): void {
    if (this.isDone) return;
    this.collector.onEnd();
    this.isDone = true;
    this.timer?.cancel();
    const { status, headers, body } = this;
    if (error !== undefined || headers === undefined) this.done(error ?? lost(), undefined);
    else this.done(undefined, { status, headers, body });
  }

  private fail(code: string, words: string): void {
    if (this.isDone) return;
    this.cancel();
    this.done(new NetworkError(code, words), undefined);
  }
}

/** Connections are for one place, and with TLS for one name. */
function keyOf({ address, serverName }: Destination): string {
  const where = address.kind === 'tcp' ? hostAndPort(address) : address.path;
  return serverName === undefined ? where : `${where} ${serverName}`;
}

function poolOf(request: Destination & Pick<HttpRequest, 'isLongLived'>): string {
  return request.isLongLived ? `${keyOf(request)} streams` : keyOf(request);
}

function isIdempotent({ method, staleAfterMs }: HttpRequest): boolean {
  return READING_METHODS.includes(method) || staleAfterMs !== undefined;
}

function lost(): NetworkError {
  return new NetworkError('ECONNRESET', 'the connection closed before the response was complete');
}
