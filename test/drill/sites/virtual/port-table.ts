// TCP between the processes of the virtual site, over the simulator's connections.
//
// SimNetwork has one process and one address per host, and a dead host goes silent. Here a machine has
// several of both, and its kernel closes the sockets of a process that ends. Error messages are Node's.

import {
  type Address,
  type Connection,
  type ConnectionEvents,
  type ConnectOptions,
  type Listener,
  type Network,
  NetworkError,
} from '../../../../src/host/host.js';
import type { Border } from '../../../../src/host/node/border.js';
import { connectPair, type Half, type Link } from '../../../../src/sim/world/sim-connection.js';
import type { SimHost } from '../../../../src/sim/world/sim-host.js';
import { SimNetwork } from '../../../../src/sim/world/sim-network.js';
import { EventKind } from '../../../../src/sim/world/world.js';
import type { Scheduler } from './scheduler.js';

const LOOPBACK = '127.0.0.1';
const WILDCARDS = ['0.0.0.0', '::', ''];
/** Longer than any latency, so that what was written before a close arrives before the reset. */
const LINGER_US = 100_000;

type TcpAddress = Extract<Address, { kind: 'tcp' }>;
type Done<Result> = (error: NetworkError | undefined, result: Result | undefined) => void;

interface Binding {
  readonly address: TcpAddress;
  readonly owner: Sockets;
  readonly accept: (connection: Connection) => void;
}

/** The network stack of one machine. */
export interface Stack {
  readonly hosts: readonly string[];
  readonly bindings: Set<Binding>;
}

export class PortTable {
  readonly scheduler: Scheduler;
  /** Supplies latencies and free ports. */
  readonly network: SimNetwork;
  readonly stacks: Stack[] = [];

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler;
    this.network = new SimNetwork(scheduler.world);
  }

  addStack(hosts: readonly string[]): Stack {
    const stack = { hosts, bindings: new Set<Binding>() };
    this.stacks.push(stack);
    return stack;
  }

  link(from: string, to: string): Link {
    return {
      from,
      to,
      splitsWrites: false,
      isSilent: false,
      shape: () => undefined,
      isCut: () => false,
      drawLatencyUs: () => this.network.drawLatencyUs(),
    };
  }
}

/** The listeners and connections of one host. */
export class Sockets implements Network {
  private readonly halves = new Set<Half>();
  private readonly table: PortTable;
  private readonly stack: Stack;
  private readonly thread: SimHost;
  private readonly border: Border;

  constructor(table: PortTable, stack: Stack, thread: SimHost, border: Border) {
    this.table = table;
    this.stack = stack;
    this.thread = thread;
    this.border = border;
  }

  listen(wanted: Address, accept: Binding['accept'], done: Done<Listener>): void {
    if (!this.border.isOpen()) return;
    const { host, port } = this.tcp(wanted);
    const address = { kind: 'tcp', host, port: port || this.table.network.freePort() } as const;
    const error = this.validateBinding(address);
    if (error !== undefined) {
      this.after(1, () => done(error, undefined));
      return;
    }
    const binding = { address, owner: this, accept };
    this.stack.bindings.add(binding);
    const close = (closed?: () => void): void => {
      this.stack.bindings.delete(binding);
      if (closed !== undefined) this.after(1, closed);
    };
    this.after(1, () => done(undefined, { address, close }));
  }

  connect(wanted: Address, options: ConnectOptions, done: Done<Connection>): void {
    const remote = this.tcp(wanted);
    const { host, port } = remote;
    const { network, stacks, scheduler } = this.table;
    const fail = (delayUs: number, code: string, message: string): void =>
      this.after(delayUs, () => done(new NetworkError(code, message), undefined));
    const stack = host === LOOPBACK ? this.stack : stacks.find(({ hosts }) => hosts.includes(host));
    if (!isIp(host)) fail(1, 'ENOTFOUND', `getaddrinfo ENOTFOUND ${host}`);
    else if (stack === undefined) {
      fail(options.timeoutMs * 1000, 'ETIMEDOUT', `connect ${host}:${port}: timed out`);
    } else {
      scheduler.world.after(network.drawLatencyUs(), () => {
        if (!this.border.isOpen()) return;
        const binding = [...stack.bindings].find(({ address }) => overlaps(address, remote));
        if (binding !== undefined && options.tls !== undefined) scheduler.unsupported('TLS');
        if (binding !== undefined) this.establish(binding, remote, options, done);
        else fail(network.drawLatencyUs(), 'ECONNREFUSED', `connect ECONNREFUSED ${host}:${port}`);
      });
    }
  }

  resolve(...[kind, name, done]: Parameters<Network['resolve']>): void {
    const host = name === 'localhost' ? LOOPBACK : name;
    this.after(1, () => {
      if (kind === 'address' && isIp(host)) done(undefined, [host]);
      else done(new NetworkError('ENOTFOUND', `getaddrinfo ENOTFOUND ${name}`), []);
    });
  }

  /** A member without TLS validates its empty options. */
  tlsComplaint({ caPem, certificatePem }: Parameters<Network['tlsComplaint']>[0]): undefined {
    if (caPem || certificatePem) this.table.scheduler.unsupported('TLS');
  }

  close(): void {
    const { bindings } = this.stack;
    for (const binding of bindings) if (binding.owner === this) bindings.delete(binding);
    for (const half of this.halves) {
      half.end();
      this.thread.world.after(LINGER_US, () => half.reset());
    }
    this.halves.clear();
  }

  private validateBinding(address: TcpAddress): NetworkError | undefined {
    const { host, port } = address;
    const errorOf = (code: string, reason: string): NetworkError =>
      new NetworkError(code, `listen ${code}: ${reason} ${host}:${port}`);
    if (![LOOPBACK, ...WILDCARDS, ...this.stack.hosts].includes(host))
      return errorOf('EADDRNOTAVAIL', 'address not available');
    const isTaken = [...this.stack.bindings].some((other) => overlaps(other.address, address));
    return isTaken ? errorOf('EADDRINUSE', 'address already in use') : undefined;
  }

  private establish(
    { owner, accept }: Binding,
    remote: TcpAddress,
    { localHost }: ConnectOptions,
    done: Done<Connection>,
  ): void {
    const { table, thread } = this;
    const host = localHost ?? (remote.host === LOOPBACK ? LOOPBACK : this.stack.hosts[0]);
    const local = { kind: 'tcp', host, port: table.network.freePort() } as const;
    const { client, server } = connectPair({
      world: thread.world,
      prng: thread.world.streams.network,
      client: { host: thread, link: table.link(host, remote.host), local },
      server: { host: owner.thread, link: table.link(remote.host, host), local: remote },
      closed: (half) => this.halves.delete(half) || owner.halves.delete(half),
    });
    this.adopt(client);
    owner.adopt(server);
    owner.after(0, () => accept(server));
    this.after(table.network.drawLatencyUs(), () => done(undefined, client));
  }

  /** Routes the connection's callbacks through the host's error boundary. */
  private adopt(half: Half): void {
    const { border } = this;
    const [start, write] = [half.start.bind(half), half.write.bind(half)];
    half.start = (events: ConnectionEvents) =>
      start({
        onData: (bytes) => border.run(() => events.onData(bytes)),
        onEnd: () => border.run(() => events.onEnd()),
        onDrain: () => border.run(() => events.onDrain()),
        onClose: (error) => border.run(() => events.onClose(error)),
      });
    half.write = (chunks, done) => write(chunks, done && (() => border.run(done)));
    this.halves.add(half);
  }

  private tcp(address: Address): TcpAddress {
    if (address.kind !== 'tcp') return this.table.scheduler.unsupported('Unix sockets');
    return address.host === 'localhost' ? { ...address, host: LOOPBACK } : address;
  }

  private after(delayUs: number, run: () => void): void {
    this.thread.schedule(EventKind.network, delayUs, () => this.border.run(run));
  }
}

function isIp(host: string): boolean {
  return /^[\d.]+$|:/.test(host);
}

function overlaps(a: TcpAddress, b: TcpAddress): boolean {
  const isWildcard = WILDCARDS.includes(a.host) || WILDCARDS.includes(b.host);
  return a.port === b.port && (isWildcard || a.host === b.host);
}
