// One request to /v2/keys: its identity, the v3 calls that it makes, and its response.
//
// The calls are local gRPC calls, so permissions, tenants, limits and the audit log apply to them.

import { decodeBase64 } from '../../base/base64.js';
import { fromLatin1, fromUtf8, latin1, utf8 } from '../../base/bytes.js';
import { V2_COPYING_KEY } from '../../base/key-space.js';
import { Code, Errors } from '../../base/errors.js';
import { V2_LOGINS_MAX, V2_QUEUE_MS, V2_REQUEST_MS } from '../../base/limits.js';
import type { TimerHandle } from '../../host/host.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import { callLocally, type LocalCall, type LocalCallEvents } from '../../rpc/grpc/local-call.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import { authMethods } from '../../wire/gen/methods.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import type { Codecs } from '../../wire/method.js';
import type { BodyBudget, BodyHolder } from '../gateway/body-budget.js';
import { metadataOf } from '../grpc/user-request.js';
import type { StatusView } from '../server-views.js';
import { V2Error } from './v2-errors.js';
import { type NodeJson, textOf, V2_PREFIX } from './v2-nodes.js';

export interface V2Ports {
  readonly server: StatusView;
  readonly grpc: GrpcServer;
  /** Bounds the bodies and listings of all requests together. */
  readonly budget: BodyBudget;
  /** Tokens by the digest of a Basic header, which spares each request a login. */
  readonly tokens: Map<string, string>;
  /** See `V2Call.inOrder`. */
  readonly queues: Map<string, Set<() => void>>;
}

export interface V2Event {
  readonly action: string;
  readonly node?: NodeJson | undefined;
  readonly prevNode?: NodeJson | undefined;
}

const TOO_MUCH_IN_FLIGHT =
  'too many large v2 requests and responses are in progress on this member; try again';
const LACKS_PERMISSION = `Insufficient credentials: the user needs permission for this path below ${V2_PREFIX}, and to read each directory above it, which must exist`;

const UNFINISHED_COPY = `etcdctl copy-v2 is running or was interrupted, so keys are missing; wait for it, run it again, or accept the loss with "etcdctl del ${V2_COPYING_KEY}"`;
export const JSON_TYPE: HttpHeader = ['Content-Type', 'application/json'];

/** Escapes what Go escapes, so that no value can be taken for markup. */
export function jsonLine(message: object): Uint8Array {
  const escaped = (mark: string): string =>
    `\\u${mark.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return utf8(`${JSON.stringify(message).replace(/[<>&\u2028\u2029]/g, escaped)}\n`);
}

export class V2Call implements BodyHolder {
  readonly ports: V2Ports;
  readonly exchange: HttpExchange;
  /** The revision that the last v3 call saw. */
  index = 0;
  isOver = false;
  private token: string | undefined;
  private hasLoggedIn = false;
  private readonly deadline: TimerHandle;
  private leaveQueue: (() => void) | undefined;
  private pending: LocalCall | undefined;

  constructor(ports: V2Ports, exchange: HttpExchange) {
    this.ports = ports;
    this.exchange = exchange;
    this.deadline = ports.server.host.timers.after(V2_REQUEST_MS, () =>
      this.refuse(Errors.timeout),
    );
    exchange.onClose(() => {
      ports.budget.hold(this, 0);
      this.end();
    });
  }

  get nowMs(): number {
    return Math.floor(this.ports.server.host.clock.wallUs() / 1000);
  }

  /** Calls `run` when all earlier requests in the queue of that name have ended. */
  inOrder(name: string, awaited: string, run: () => void): void {
    const { queues, server } = this.ports;
    let patience: TimerHandle | undefined;
    const start = (): void => {
      patience?.cancel();
      run();
    };
    const waiting = queues.get(name) ?? new Set();
    const first = (): (() => void) | undefined => waiting.values().next().value;
    queues.set(name, waiting.add(start));
    this.leaveQueue = () => {
      patience?.cancel();
      const wasFirst = first() === start;
      waiting.delete(start);
      const next = first();
      if (next === undefined) queues.delete(name);
      else if (wasFirst) server.host.timers.endOfTurn(next);
    };
    if (waiting.size === 1) start();
    else {
      const cause = `the request waited ${V2_QUEUE_MS / 1000} s for ${awaited}, and had no effect; try again`;
      patience = server.host.timers.after(V2_QUEUE_MS, () =>
        this.fail(new V2Error('internal', cause)),
      );
    }
  }

  giveUp(): void {
    if (this.isOver) this.exchange.abort();
    else this.fail(new V2Error('internal', TOO_MUCH_IN_FLIGHT));
  }

  /** Makes a v3 call. If it fails, that is the response, and `done` is not called. */
  unary<Request, Response>(
    method: Codecs<Request, Response>,
    fields: Partial<Request>,
    done: (response: Response) => void,
  ): void {
    this.withToken(() =>
      this.send(method, fields, (status, response) => {
        if (response !== undefined) done(response);
        else this.retryOrRefuse(status, () => this.unary(method, fields, done));
      }),
    );
  }

  /** For cleaning up after the response: nothing waits for it or cancels it. */
  forget<Request>(method: Codecs<Request, unknown>, fields: Partial<Request>): void {
    const ignore = (): void => undefined;
    const call = this.start(method.path, { onMessage: ignore, onStatus: ignore });
    call.send(method.encode(method.create(fields)));
    call.halfClose();
  }

  /** Opens a stream, which ends with this request. */
  stream(path: string, events: LocalCallEvents, opened: (call: LocalCall) => void): void {
    this.withToken(() => {
      this.pending?.cancel();
      this.pending = this.start(path, events);
      opened(this.pending);
    });
  }

  /** A cached token may have expired. A call that was refused for that has had no effect. */
  retryOrRefuse(status: GrpcStatus, again: () => void): void {
    const isStale = [Errors.invalidAuthToken, Errors.authOldRevision].some(({ message }) =>
      status.message.endsWith(message),
    );
    const login = this.basicLogin();
    if (!isStale || this.hasLoggedIn || login === undefined) {
      this.refuse(status);
      return;
    }
    this.ports.tokens.delete(login.digest);
    this.token = undefined;
    again();
  }

  private withToken(run: () => void): void {
    if (this.isOver) return;
    const { tokens } = this.ports;
    const login = this.token === undefined ? this.basicLogin() : undefined;
    if (login === undefined) {
      run();
      return;
    }
    this.token = tokens.get(login.digest);
    if (this.token !== undefined) {
      run();
      return;
    }
    this.hasLoggedIn = true;
    this.send(authMethods.authenticate, login.account, (status, response) => {
      if (response === undefined) return this.refuse(status);
      if (tokens.size >= V2_LOGINS_MAX) tokens.delete(tokens.keys().next().value ?? '');
      tokens.set(login.digest, response.token);
      this.token = response.token;
      run();
    });
  }

  private basicLogin():
    | { digest: string; account: { name: string; password: string } }
    | undefined {
    const { state, host } = this.ports.server;
    const encoded = /^Basic (.*)$/i.exec(this.exchange.header('authorization') ?? '')?.[1];
    if (encoded === undefined || !state.auth.isEnabled) return undefined;
    const [name, ...rest] = fromUtf8(decodeBase64(encoded, 'standard') ?? fromLatin1('')).split(
      ':',
    );
    const hash = host.crypto.sha256();
    hash.update(fromLatin1(encoded));
    return { digest: latin1(hash.digest()), account: { name, password: rest.join(':') } };
  }

  private start(path: string, events: LocalCallEvents): LocalCall {
    const { peer, host: authority } = this.exchange;
    const given = this.exchange.header('authorization');
    const token = this.token ?? (/^Basic /i.test(given ?? '') ? undefined : given);
    const metadata = metadataOf({ header: () => token });
    return callLocally(
      this.ports.grpc,
      path,
      { peer, authority, metadata, dropsTail: true },
      events,
    );
  }

  private send<Request, Response>(
    method: Codecs<Request, Response>,
    fields: Partial<Request>,
    done: (status: GrpcStatus, response: Response | undefined) => void,
  ): void {
    let response: Response | undefined;
    this.pending = this.start(method.path, {
      onMessage: (bytes) => {
        response = method.decode(bytes);
      },
      onStatus: (status) => done(status, status.code === Code.ok ? response : undefined),
    });
    this.pending.send(method.encode(method.create(fields)));
    this.pending.halfClose();
  }

  /** Sends the head of a successful response. The request has no time limit after that. */
  begin(status: number, more: readonly HttpHeader[] = []): void {
    const { server } = this.ports;
    this.deadline.cancel();
    this.exchange.start(status, [
      JSON_TYPE,
      ['X-Etcd-Index', String(this.index)],
      ['X-Raft-Index', String(server.committedIndex)],
      ['X-Raft-Term', String(server.term)],
      ...more,
    ]);
  }

  /** The body counts against the budget until the client has read it. */
  respond(status: number, event: V2Event): void {
    const { exchange, ports } = this;
    const body = jsonLine(event);
    const finish = (): void => {
      ports.budget.hold(this, 0);
      exchange.end();
    };
    this.begin(status, [['Content-Length', String(body.length)]]);
    this.end();
    if (exchange.write(body)) {
      finish();
      return;
    }
    exchange.onDrain(finish);
    ports.budget.hold(this, body.length);
  }

  /** Fails the request unless the v3 keys are known to stand for the v2 keys of etcd 3.5. */
  failIfUncopied(access: { readonly isRead: boolean }): boolean {
    const { store, v2 } = this.ports.server.state;
    const cause = store.readKey(V2_COPYING_KEY, 0) ? UNFINISHED_COPY : v2.checkRequest(access);
    if (cause !== undefined) this.fail(new V2Error('internal', cause));
    return cause !== undefined;
  }

  fail({ errorCode, status, message, cause }: V2Error): void {
    const { index } = this;
    const body = jsonLine({ errorCode, message, cause: textOf(cause) || undefined, index });
    this.ports.budget.hold(this, 0);
    this.exchange.respond(status, [JSON_TYPE, ['X-Etcd-Index', String(index)]], body);
    this.end();
  }

  private refuse({ code, message }: GrpcStatus): void {
    const denials = [Errors.userEmpty, Errors.authFailed, Errors.invalidAuthToken];
    const isDenied =
      code === Code.unauthenticated || denials.some((one) => message.endsWith(one.message));
    if (message.endsWith(Errors.permissionDenied.message))
      this.fail(new V2Error('unauthorized', LACKS_PERMISSION));
    else if (isDenied) this.fail(new V2Error('unauthorized', 'Insufficient credentials'));
    else this.fail(new V2Error('internal', latin1(utf8(message))));
  }

  end(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.deadline.cancel();
    this.pending?.cancel();
    this.leaveQueue?.();
  }
}
