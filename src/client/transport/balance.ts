// Channels to several endpoints, used in turn.
//
// The first call connects to all of them; from then on each that is lost is connected again, with
// growing pauses while it refuses. Whoever wants a channel gets the next ready one; if there is
// none it waits until one is ready or its time is up: a dead endpoint alone never fails a call.
// Endpoints that failed a health check or are silent are used only when no other is left.
// Source: how etcd's client behaves (round robin, wait for ready).

import { Code } from '../../base/errors.js';
import {
  CHANNEL_WAITING_CALLS_MAX,
  CLIENT_CONNECT_PAUSE_MS,
  CLIENT_CONNECT_PAUSE_MS_MAX,
} from '../../base/limits.js';
import type { Address, Host, NetworkError, TimerHandle } from '../../host/host.js';
import type { WheelItem } from '../../rpc/deadline-wheel.js';
import { ChannelShared, GrpcChannel, type GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import type { Keepalive } from '../../rpc/grpc/http2-socket.js';
import { DEADLINE_EXCEEDED } from '../../wire/grpc-request.js';
import type { ConnectionFailure } from '../calls/connection-hint.js';
import type { Tried } from '../calls/call-port.js';
import { EndpointHealth } from './endpoint-health.js';
import { EndpointSilence } from './endpoint-silence.js';
import type { Endpoint } from '../calls/endpoint.js';
import { CLOSED } from '../calls/statuses.js';

/** The minimum interval of keepalive pings; servers disconnect clients that ping more (gRPC: 10 s). */
const CLIENT_PING_INTERVAL_MS_MIN = 10_000;

export interface BalanceOptions {
  /** Only these ports of a host are used, so a simulated one will do. */
  readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'network' | 'compression'>;
  readonly endpoints: readonly Endpoint[];
  readonly connectTimeoutMs: number;
  readonly receiveBytesMax: number;
  readonly keepalive: Keepalive | undefined;
  readonly onConnection?: (message: ConnectionMessage) => void;
}

/** A change of one endpoint's connection. A failed attempt ends with `disconnected` too. */
export interface ConnectionMessage {
  readonly endpoint: string;
  readonly state: 'connecting' | 'connected' | 'disconnected';
  readonly error?: Error | undefined;
}

/** Exactly one of the two is there. */
export type ChannelDone = (channel: GrpcChannel | undefined, refusal: GrpcStatus) => void;

const NO_REFUSAL: GrpcStatus = { code: Code.ok, message: '' };

export class Balance {
  readonly options: BalanceOptions;
  readonly shared: ChannelShared;
  readonly health: EndpointHealth;
  private readonly silence: EndpointSilence;
  private links: Link[];
  /** Out of use, with calls that still run. */
  private retired: Link[] = [];
  private next = 0;
  private hasBegun = false;
  private isClosed = false;
  /** In the order in which they came. */
  private readonly waiting = new Set<Waiting>();
  /** The streams that their owners reopen: how to end each, and its endpoint. */
  readonly movable = new Map<() => void, Address>();
  /** Why the last connection failed, for people. */
  lastError: Error | undefined = undefined;
  /** Whether any endpoint has ever responded. */
  hasConnected = false;

  constructor(options: BalanceOptions) {
    this.options = options;
    this.shared = new ChannelShared(options.host);
    const channels = (): GrpcChannel[] => this.links.flatMap((link) => link.ready() ?? []);
    this.health = new EndpointHealth(options.host.timers, channels);
    this.silence = new EndpointSilence({
      host: options.host,
      channels,
      moveCalls: (address) => this.health.moveCalls(new Set([address])),
      greet: (channel, done) =>
        this.links.filter((link) => link.ready() === channel)[0].dialOnce(done),
    });
    this.links = options.endpoints.map((endpoint) => new Link(this, endpoint));
  }

  get endpointCount(): number {
    return this.links.length;
  }

  /** Why each endpoint is unusable; empty if one is connected. */
  failures(): ConnectionFailure[] {
    if (this.links.some((link) => link.isGreeted())) return [];
    return this.links.flatMap((link) => link.failure ?? []);
  }

  /** The next ready channel in turn; undefined: none is ready. */
  pick(tried?: Tried): GrpcChannel | undefined {
    if (!this.hasBegun) this.begin();
    const channel = this.find(tried, true) ?? this.find(tried, false);
    if (channel !== undefined) {
      tried?.add(channel.address);
      this.silence.onCall(channel);
    }
    if (channel !== undefined || tried === undefined || tried.size === 0) return channel;
    tried.clear();
    return this.pick(tried);
  }

  /** The next ready channel that has not been tried. */
  find(tried: Tried | undefined, mustBeHealthy: boolean): GrpcChannel | undefined {
    const { links } = this;
    for (let i = 0; i < links.length; i++) {
      const at = (this.next + i) % links.length;
      const channel = links[at]?.ready();
      if (channel === undefined || tried?.has(channel.address) === true) continue;
      if (mustBeHealthy && !this.health.isHealthy(channel.address)) continue;
      if (mustBeHealthy && this.silence.isSilent(channel)) continue;
      this.next = at + 1;
      return channel;
    }
    return undefined;
  }

  /** Answers later, with a channel or with why there is none. */
  wait(deadlineUs: number, done: ChannelDone): { cancel(): void } {
    const waiting = new Waiting(this, deadlineUs, done);
    if (this.isClosed || this.waiting.size >= CHANNEL_WAITING_CALLS_MAX) {
      const words = 'too many calls are waiting for a connection';
      const refusal = this.isClosed ? CLOSED : { code: Code.resourceExhausted, message: words };
      this.options.host.timers.endOfTurn(() => waiting.end(undefined, refusal));
      return waiting;
    }
    const channel = this.pick();
    if (channel !== undefined) {
      this.options.host.timers.endOfTurn(() => waiting.end(channel, NO_REFUSAL));
      return waiting;
    }
    this.waiting.add(waiting);
    if (deadlineUs !== Number.POSITIVE_INFINITY) this.shared.callWheel.add(waiting);
    return waiting;
  }

  forget(waiting: Waiting): void {
    this.waiting.delete(waiting);
    this.shared.callWheel.remove(waiting);
  }

  /** Endpoints that stay keep their connection. On the others, calls may finish, and `movable` streams end. */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    const before = this.links;
    this.links = endpoints.map(
      (endpoint) =>
        before.find((link) => link.endpoint.text === endpoint.text) ?? new Link(this, endpoint),
    );
    for (const link of before) if (!this.links.includes(link)) link.retire();
    this.retired = [...this.retired, ...before].filter((link) => link.isRetiring());
    if (this.hasBegun) this.begin();
    this.moveStreams();
  }

  /**
   * A removed endpoint may belong to another cluster, on which a watch or a lease would stay for ever.
   * Its streams continue until an endpoint is ready for them, because the new ones may be unreachable.
   */
  private moveStreams(): void {
    const removed = new Set(this.retired.map(({ endpoint }) => endpoint.address));
    if (removed.size === 0 || !this.links.some((link) => link.ready())) return;
    for (const [move, address] of [...this.movable]) {
      if (removed.has(address)) move();
    }
  }

  close(): void {
    this.isClosed = true;
    this.health.setEnabled(false);
    this.silence.close();
    for (const link of [...this.links, ...this.retired]) link.close();
    for (const waiting of [...this.waiting]) waiting.end(undefined, CLOSED);
    this.shared.callWheel.close();
    this.shared.keepaliveWheel.close();
  }

  private begin(): void {
    this.hasBegun = true;
    if (this.isClosed || this.links.length === 0) return;
    this.health.setEnabled(this.links.length > 1);
    if ('keepalive' in keepaliveOf(this.options)) this.silence.start(this.links.length);
    // The first to be ready gets the first call, and of a thousand etcdctl each makes but one.
    const first = this.links.length > 1 ? this.options.host.random.below(this.links.length) : 0;
    for (const link of [...this.links.slice(first), ...this.links.slice(0, first)]) link.connect();
  }

  /** A channel has become ready: everybody who waits may go. */
  onReady(): void {
    this.moveStreams();
    for (const waiting of [...this.waiting]) {
      const channel = this.pick();
      if (channel === undefined) return;
      waiting.end(channel, NO_REFUSAL);
    }
  }
}

/** As in Go's client, an interval of 0 disables pings and a short one is raised to gRPC's minimum. */
function keepaliveOf({ keepalive }: BalanceOptions): { keepalive?: Keepalive } {
  if (keepalive === undefined || keepalive.intervalMs <= 0) return {};
  const intervalMs = Math.max(keepalive.intervalMs, CLIENT_PING_INTERVAL_MS_MIN);
  return { keepalive: { ...keepalive, intervalMs } };
}

/** Somebody without a channel. */
class Waiting implements WheelItem {
  private readonly balance: Balance;
  private done: ChannelDone | undefined;
  deadlineUs: number;
  wheelSlot = -1;
  wheelNext: WheelItem | undefined = undefined;
  wheelPrevious: WheelItem | undefined = undefined;

  constructor(balance: Balance, deadlineUs: number, done: ChannelDone) {
    this.balance = balance;
    this.deadlineUs = deadlineUs;
    this.done = done;
  }

  end(channel: GrpcChannel | undefined, refusal: GrpcStatus): void {
    const { done } = this;
    this.cancel();
    done?.(channel, refusal);
  }

  onDeadline(): void {
    this.end(undefined, DEADLINE_EXCEEDED);
  }

  cancel(): void {
    this.done = undefined;
    this.balance.forget(this);
  }
}

/** One endpoint: at most one channel that takes calls, and a pause while it refuses. */
class Link {
  private readonly balance: Balance;
  readonly endpoint: Endpoint;
  private channel: GrpcChannel | undefined = undefined;
  /** All that are not closed: those that drain have calls that run. */
  private readonly open = new Set<GrpcChannel>();
  private pauseMs = 0;
  /** Of a pause, or of our patience with a new connection. */
  private timer: TimerHandle | undefined = undefined;
  private isClosed = false;
  /** Of the last attempt to connect, until one succeeds. */
  failure: ConnectionFailure | undefined = undefined;

  constructor(balance: Balance, endpoint: Endpoint) {
    this.balance = balance;
    this.endpoint = endpoint;
  }

  isGreeted(): boolean {
    return this.channel?.isGreeted() === true;
  }

  ready(): GrpcChannel | undefined {
    const { channel } = this;
    const state = channel?.state();
    if (state === 'ready') return channel?.isGreeted() === true ? channel : undefined;
    // It takes no new calls, but those that run may finish beside the next connection.
    if (state === 'draining') {
      this.channel = undefined;
      this.endTimer();
      this.connect();
    }
    return undefined;
  }

  private newChannel(): GrpcChannel {
    const { options, shared } = this.balance;
    const { network, clock, timers, compression } = options.host;
    const { address, authority, tls } = this.endpoint;
    return new GrpcChannel({
      ...{ network, clock, timers, compression, address, authority, shared },
      ...(tls === undefined ? {} : { tls }),
      ...keepaliveOf(options),
      connectTimeoutMs: options.connectTimeoutMs,
      receiveBytesMax: options.receiveBytesMax,
    });
  }

  /** Tests the endpoint with a connection that carries no calls. `done` is not called after `cancel`. */
  dialOnce(done: (isGreeted: boolean) => void): TimerHandle {
    const { host, connectTimeoutMs } = this.balance.options;
    const channel = this.newChannel();
    let isOver = false;
    const cancel = (): void => {
      isOver = true;
      timer.cancel();
      host.timers.endOfTurn(() => channel.close());
    };
    const end = (isGreeted: boolean): void => {
      if (isOver) return;
      cancel();
      done(isGreeted);
    };
    const timer = host.timers.after(connectTimeoutMs, () => end(false));
    channel.onGreeted(() => end(true));
    channel.onClose(() => end(false));
    channel.connect();
    return { cancel };
  }

  connect(): void {
    if (this.channel !== undefined || this.timer !== undefined || this.isClosed) return;
    const { options } = this.balance;
    const { timers } = options.host;
    const channel = this.newChannel();
    this.channel = channel;
    this.open.add(channel);
    let isGreeted = false;
    let isWaiting = false;
    channel.onClose((error) => {
      if (!isGreeted && !this.isClosed)
        this.failure = { endpoint: this.endpoint, error, isCut: isWaiting };
      this.onLost(channel, error);
      this.report('disconnected', error);
    });
    channel.connect((error) => {
      isWaiting = error === undefined;
    });
    // Connected is not enough: whoever took the connection must speak, and in time.
    this.timer = timers.after(options.connectTimeoutMs, () => {
      isWaiting = false;
      channel.close();
    });
    channel.onGreeted(() => {
      this.endTimer();
      isGreeted = true;
      this.failure = undefined;
      this.pauseMs = 0;
      this.balance.lastError = undefined;
      this.balance.hasConnected = true;
      this.balance.onReady();
      this.report('connected');
    });
    this.report('connecting');
  }

  close(): void {
    this.isClosed = true;
    this.endTimer();
    for (const channel of [...this.open]) channel.close();
  }

  /** As `close`, but calls that run may finish. */
  retire(): void {
    this.isClosed = true;
    this.endTimer();
    this.channel?.drain();
  }

  isRetiring(): boolean {
    return this.isClosed && this.open.size > 0;
  }

  private report(state: ConnectionMessage['state'], error?: Error): void {
    this.balance.options.onConnection?.({ endpoint: this.endpoint.text, state, error });
  }

  private endTimer(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private onLost(channel: GrpcChannel, error: NetworkError | undefined): void {
    this.open.delete(channel);
    if (error !== undefined) this.balance.lastError = error;
    if (channel !== this.channel || this.isClosed) return;
    this.channel = undefined;
    this.endTimer();
    this.pauseMs = Math.min(
      Math.max(CLIENT_CONNECT_PAUSE_MS, this.pauseMs * 2),
      CLIENT_CONNECT_PAUSE_MS_MAX,
    );
    // Clients that lost the same member do not come back all at once.
    const { timers, random } = this.balance.options.host;
    const delayMs = this.pauseMs / 2 + random.below(Math.ceil(this.pauseMs / 2) + 1);
    this.timer = timers.after(delayMs, () => {
      this.timer = undefined;
      this.connect();
    });
  }
}
