// A client with the habits of clientv3 and grpc-go. It keeps a connection to every endpoint, uses those
// that have received the server's SETTINGS round-robin, and never probes their health. It repeats a write
// only if that was not sent or after the one message that clientv3 knows, and logs in before each stream.

import { Code } from '../../base/errors.js';
import type { Host } from '../../host/host.js';
import {
  type ClientStream,
  type ClientStreamEvents,
  GrpcChannel,
  type GrpcStatus,
} from '../../rpc/grpc/grpc-channel.js';
import * as pb from '../../wire/gen/etcdserverpb.js';
import { authMethods, watchMethods } from '../../wire/gen/methods.js';
import type { UnaryMethod } from '../../wire/method.js';
import { CLIENT_PORT } from '../profile.js';

const ATTEMPTS_MAX = 100;
const PAUSE_MS = 25;
const TIMEOUT_MS = 5000;
const REDIAL_MS = 1000;
const NO_CONNECTION: GrpcStatus = { code: Code.deadlineExceeded, message: 'no endpoint is ready' };

export interface WatchProgress {
  /** Each event's revision, in the order of arrival. */
  readonly revisions: number[];
  /** The status of each stream that has ended. */
  readonly ends: GrpcStatus[];
}

export interface RoundRobinOptions {
  readonly timeoutMs?: number;
  readonly account?: { readonly user: string; readonly password: string } | undefined;
}

type Done<Response> = (status: GrpcStatus, response?: Response) => void;

export class RoundRobinClient {
  /** How many connections it has opened. */
  dials = 0;
  token = '';
  private readonly host: Host;
  private readonly options: RoundRobinOptions;
  private readonly channels = new Map<string, GrpcChannel>();
  private calls = 0;

  constructor(host: Host, names: readonly string[], options: RoundRobinOptions = {}) {
    this.host = host;
    this.options = options;
    for (const name of names) this.dial(name);
  }

  call<Request, Response>(
    method: UnaryMethod<Request, Response>,
    fields: Partial<Request>,
    done: Done<Response>,
  ): void {
    const request = method.encode(method.create(fields));
    const endMs = this.nowMs + (this.options.timeoutMs ?? TIMEOUT_MS);
    const send = (attempt: number): void =>
      this.whenReady(endMs, (channel) => {
        if (channel === undefined) return done(NO_CONNECTION);
        const options = { timeoutMs: endMs - this.nowMs, metadata: this.metadata() };
        channel.unary(method.path, request, options, (status, bytes) => {
          if (status.code === Code.ok) done(status, method.decode(bytes));
          else if (status.code === Code.unauthenticated && attempt < ATTEMPTS_MAX)
            this.logIn(() => send(attempt + 1));
          else if (attempt === ATTEMPTS_MAX || !isRepeated(method, status)) done(status);
          else this.host.timers.after(attempt % 2 ? 0 : PAUSE_MS, () => send(attempt + 1));
        });
      });
    send(1);
  }

  logIn(done: () => void): void {
    const { account } = this.options;
    if (account === undefined) done();
    else {
      const method = { ...authMethods.authenticate, isRepeatable: true };
      this.call(method, { name: account.user, password: account.password }, (_status, response) => {
        this.token = response?.token ?? this.token;
        if (response === undefined) this.host.timers.after(PAUSE_MS, () => this.logIn(done));
        else done();
      });
    }
  }

  /** Requires a leader, like kube-apiserver. `onOpen` runs once there is a connection. */
  stream(path: string, events: ClientStreamEvents, onOpen: (stream: ClientStream) => void): void {
    this.logIn(() =>
      this.whenReady(Number.POSITIVE_INFINITY, (channel) => {
        const metadata = [...this.metadata(), ['hasleader', 'true'] as const];
        if (channel !== undefined) onOpen(channel.stream(path, { metadata }, events));
      }),
    );
  }

  /** Ends after "no leader", which makes kube-apiserver list again. */
  watch(key: string, progress: WatchProgress = { revisions: [], ends: [] }): WatchProgress {
    const { revisions, ends } = progress;
    const events: ClientStreamEvents = {
      onMessage: (message) => {
        for (const { kv } of pb.decodeWatchResponse(message).events)
          revisions.push(kv?.modRevision ?? 0);
      },
      onStatus: (status) => {
        ends.push(status);
        if (status.code === Code.unavailable && !status.message.includes('no leader'))
          this.host.timers.after(PAUSE_MS, () => this.watch(key, progress));
      },
    };
    this.stream(watchMethods.watch.path, events, (stream) => {
      const startRevision = (revisions.at(-1) ?? 0) + 1;
      const createRequest = pb.newWatchCreateRequest({ key, startRevision });
      stream.send(pb.encodeWatchRequest(pb.newWatchRequest({ createRequest })));
    });
    return progress;
  }

  private get nowMs(): number {
    return this.host.clock.monotonicUs() / 1000;
  }

  private metadata(): (readonly [string, string])[] {
    return this.token === '' ? [] : [['token', this.token]];
  }

  private whenReady(endMs: number, use: (channel: GrpcChannel | undefined) => void): void {
    const ready = [...this.channels.values()].filter(
      (one) => one.state() === 'ready' && one.isGreeted(),
    );
    if (endMs - this.nowMs < 1) use(undefined);
    else if (ready.length > 0) use(ready[this.calls++ % ready.length]);
    else this.host.timers.after(PAUSE_MS, () => this.whenReady(endMs, use));
  }

  private dial(name: string): void {
    const { network, clock, timers, compression } = this.host;
    const channel = new GrpcChannel({
      ...{ network, clock, timers, compression },
      address: { kind: 'tcp', host: name, port: CLIENT_PORT },
      authority: name,
      connectTimeoutMs: TIMEOUT_MS,
      receiveBytesMax: 2 ** 30,
      userAgent: 'grpc-go/1',
    });
    this.dials++;
    this.channels.set(name, channel);
    channel.connect();
    const check = (): void => {
      if (channel.state() === 'ready' || channel.state() === 'connecting')
        timers.after(2 * PAUSE_MS, check);
      else timers.after(channel.isGreeted() ? 0 : REDIAL_MS, () => this.dial(name));
    };
    check();
  }
}

function isRepeated(
  { isRepeatable }: { readonly isRepeatable?: boolean },
  status: GrpcStatus,
): boolean {
  if (status.code !== Code.unavailable) return false;
  return (
    isRepeatable === true ||
    status.isUnseen === true ||
    status.message === 'there is no connection available'
  );
}
