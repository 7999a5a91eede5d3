// The network between simulated members: byte streams on virtual time, with faults.
//
// Links are directed, from one host to another, and carry any number of connections. A cut link
// carries nothing; what was written waits, as TCP repeats it, and arrives after the link was
// mended. A connection dies by its owner, by `resetConnections`, or with its host: the other side
// then hears of it after a while, as from a machine that answers with a reset or not at all.
//
// Streams keep order, but not the pieces in which they were written: what was one write may arrive
// as several events, and several writes as one. The bytes of an event are wiped after it, since
// they are only valid during the call. There is no TLS here.

import { assert } from '../../base/assert.js';
import {
  type Address,
  type Connection,
  type Listener,
  type Network,
  NetworkError,
  type ConnectOptions,
} from '../../host/host.js';
import type { Prng } from '../../host/prng.js';
import { connectPair, type Half, type Link, type LinkShape } from './sim-connection.js';
import type { SimHost } from './sim-host.js';
import { EventKind, type World } from './world.js';

const FIRST_FREE_PORT = 40_000;
/** Linux repeats a SYN after this time, which doubles with each further loss. */
const SYN_RETRANSMISSION_US = 1_000_000;
const WILDCARDS: readonly string[] = ['0.0.0.0', '::', ''];
const LOOPBACK: readonly string[] = ['localhost', '127.0.0.1', '::1'];

export interface SimNetworkLatency {
  readonly lowUs: number;
  readonly highUs: number;
  /** One piece in so many is late, by up to so much. */
  readonly slowOneIn: number;
  readonly slowUsMax: number;
}

const USUAL_LATENCY: SimNetworkLatency = {
  lowUs: 50,
  highUs: 600,
  slowOneIn: 300,
  slowUsMax: 50_000,
};

type Accept = (connection: Connection) => void;
type ConnectDone = (error: NetworkError | undefined, connection: Connection | undefined) => void;
type Kind = 'address' | 'srv' | 'ptr';

export class SimNetwork {
  latency: SimNetworkLatency = USUAL_LATENCY;
  /** Whether a write may arrive in several pieces, which costs an event each. */
  splitsWrites = true;
  /** The hosts whose listening ports drop SYNs. Their other ports still refuse. */
  readonly fullAcceptQueues = new Set<string>();
  private readonly poweredOff = new Set<string>();
  private readonly world: World;
  private readonly prng: Prng;
  private readonly endpoints = new Map<string, Endpoint>();
  private readonly cutLinks = new Set<string>();
  private readonly shapes = new Map<string, LinkShape>();
  private readonly closedPorts = new Set<string>();
  private readonly halves = new Set<Half>();
  private readonly names = new Map<string, readonly string[]>();
  private nextPort = FIRST_FREE_PORT;

  constructor(world: World) {
    this.world = world;
    this.prng = world.streams.network.stream('network');
  }

  /**
   * The Network port of a host that others reach by `name`; replaces the one of an earlier boot.
   */
  attach(name: string, host: SimHost): Network {
    const endpoint = new Endpoint(this, name, host);
    const earlier = this.endpoints.get(name);
    if (this.poweredOff.delete(name) && earlier !== undefined) this.dropHost(earlier);
    this.endpoints.set(name, endpoint);
    host.onGone(() => this.dropHost(endpoint));
    return endpoint;
  }

  /** What `resolve` answers; names of hosts need no entry. */
  setName(kind: Kind, name: string, answers: readonly string[]): void {
    this.names.set(`${kind} ${name}`, answers);
  }

  /** Nothing goes from `from` to `to` any more until it is mended. */
  cut(from: string, to: string): void {
    this.cutLinks.add(`${from}>${to}`);
  }

  mend(from: string, to: string): void {
    this.cutLinks.delete(`${from}>${to}`);
    this.pumpAll();
  }

  /** Only hosts of the same group reach one another; a host in no group is alone. */
  partition(groups: readonly (readonly string[])[]): void {
    const groupOf = new Map(groups.flatMap((group, i) => group.map((name) => [name, i] as const)));
    this.cutLinks.clear();
    for (const from of this.endpoints.keys()) {
      for (const to of this.endpoints.keys()) {
        const isTogether = groupOf.has(from) && groupOf.get(from) === groupOf.get(to);
        if (from !== to && !isTogether) this.cut(from, to);
      }
    }
    this.pumpAll();
  }

  heal(): void {
    this.cutLinks.clear();
    this.pumpAll();
  }

  /** Resets the connections between two hosts, as a firewall that lost its state does. */
  resetConnections(a: string, b: string): void {
    for (const half of [...this.halves]) {
      if (half.link.from === a && half.link.to === b) half.breakWith('ECONNRESET');
      if (half.link.from === b && half.link.to === a) half.breakWith('ECONNRESET');
    }
  }

  shape(from: string, to: string, shape: LinkShape): void {
    this.shapes.set(`${from}>${to}`, shape);
  }

  /** The chosen open connections drop everything from now on, as behind a NAT that lost its state. */
  silence(isHit: (half: Half) => boolean): void {
    for (const half of this.halves) if (isHit(half)) half.link.isSilent = true;
  }

  /** The machine sends nothing, not even a reset, until its next boot. Call this before its host crashes. */
  powerOff(name: string): void {
    this.poweredOff.add(name);
    this.silence(({ link }) => link.from === name || link.to === name);
  }

  /** Resets the connections to a port and refuses new ones for a while, as a restarting proxy does. */
  closePort(host: string, port: number, durationUs: number): void {
    const key = keyOf({ kind: 'tcp', host, port });
    this.closedPorts.add(key);
    for (const half of [...this.halves])
      if (keyOf(half.local) === key) half.breakWith('ECONNRESET');
    this.world.after(durationUs, () => this.closedPorts.delete(key));
  }

  isClosed(address: Address): boolean {
    return this.closedPorts.has(keyOf(address));
  }

  isCut(from: string, to: string): boolean {
    return this.cutLinks.has(`${from}>${to}`);
  }

  /** Time that a piece needs on its way. */
  drawLatencyUs(): number {
    const { lowUs, highUs, slowOneIn, slowUsMax } = this.latency;
    const usualUs = this.prng.between(lowUs, highUs);
    return this.prng.chance(1, slowOneIn) ? usualUs + this.prng.below(slowUsMax) : usualUs;
  }

  /** What the link's shape adds to the latency of one packet. */
  drawDelayUs(from: string, to: string): number {
    const { delayUs = 0, jitterUs } = this.shapes.get(`${from}>${to}`) ?? {};
    return delayUs + (jitterUs ? this.prng.below(jitterUs) : 0);
  }

  drawIsLost(from: string, to: string): boolean {
    if (this.poweredOff.has(from) || this.poweredOff.has(to)) return true;
    const { lossPercent } = this.shapes.get(`${from}>${to}`) ?? {};
    return lossPercent !== undefined && this.prng.chance(lossPercent, 100);
  }

  freePort(): number {
    return this.nextPort++;
  }

  find(from: Endpoint, host: string): Endpoint | undefined {
    return LOOPBACK.includes(host) ? from : this.endpoints.get(host);
  }

  answersTo(kind: Kind, name: string): readonly string[] | undefined {
    const known = this.names.get(`${kind} ${name}`);
    if (known !== undefined || kind !== 'address') return known;
    if (name === 'localhost') return ['127.0.0.1'];
    return this.endpoints.has(name) || /^[\d.]+$/.test(name) ? [name] : undefined;
  }

  /** Opens a connection between two endpoints that can reach each other now. */
  open(
    client: Endpoint,
    server: Endpoint,
    addresses: { local: Address; remote: Address },
  ): { client: Half; server: Half } {
    const { world, prng } = this;
    const link = (from: Endpoint, to: Endpoint): Link => {
      const key = `${from.name}>${to.name}`;
      const made: Link = {
        from: from.name,
        to: to.name,
        splitsWrites: this.splitsWrites,
        isSilent: false,
        shape: () => this.shapes.get(key),
        isCut: () => made.isSilent || this.cutLinks.has(key),
        drawLatencyUs: () => this.drawLatencyUs() + this.drawDelayUs(from.name, to.name),
      };
      return made;
    };
    const pair = connectPair({
      world,
      prng,
      client: { host: client.host, link: link(client, server), local: addresses.local },
      server: { host: server.host, link: link(server, client), local: addresses.remote },
      closed: (half) => this.halves.delete(half),
    });
    this.halves.add(pair.client);
    this.halves.add(pair.server);
    return pair;
  }

  private pumpAll(): void {
    for (const half of this.halves) half.pump();
  }

  private dropHost(endpoint: Endpoint): void {
    if (this.poweredOff.has(endpoint.name)) return;
    for (const half of [...this.halves]) if (half.host === endpoint.host) half.vanish();
  }
}

/** The port of one host. */
class Endpoint implements Network {
  readonly name: string;
  readonly host: SimHost;
  private readonly network: SimNetwork;
  private readonly listeners = new Map<string, Accept>();

  constructor(network: SimNetwork, name: string, host: SimHost) {
    this.network = network;
    this.name = name;
    this.host = host;
  }

  listen(
    address: Address,
    accept: Accept,
    done: (error: NetworkError | undefined, listener: Listener | undefined) => void,
  ): void {
    const isAnyPort = address.kind === 'tcp' && address.port === 0;
    const bound = isAnyPort ? { ...address, port: this.network.freePort() } : address;
    const key = keyOf(bound);
    const isTaken = this.listeners.has(key);
    if (!isTaken) this.listeners.set(key, accept);
    const close = (closed?: () => void) => {
      if (this.listeners.get(key) === accept) this.listeners.delete(key);
      if (closed !== undefined) this.soon(closed);
    };
    this.soon(() => {
      if (isTaken) done(errorOf('EADDRINUSE', `listen ${key}`), undefined);
      else done(undefined, { address: bound, close });
    });
  }

  connect(address: Address, options: ConnectOptions, done: ConnectDone): void {
    assert(options.tls === undefined, 'the simulated network carries no TLS');
    this.sendSyn(address, options, 0, done);
  }

  /** The kernel completes the handshake, also for a process that is paused. */
  private sendSyn(
    address: Address,
    options: ConnectOptions,
    elapsedUs: number,
    done: ConnectDone,
  ): void {
    const { network, name } = this;
    const what = `connect ${keyOf(address)}`;
    const server = address.kind === 'unix' ? this : this.network.find(this, address.host);
    const target = server?.name ?? '';
    const thereUs = network.drawLatencyUs() + network.drawDelayUs(name, target);
    const backUs = network.drawLatencyUs() + network.drawDelayUs(target, name);
    const timeoutUs = options.timeoutMs * 1000 - elapsedUs;
    const isReachable = () =>
      server === this ||
      (server !== undefined &&
        !this.network.isCut(this.name, server.name) &&
        !this.network.isCut(server.name, this.name));
    if (!isReachable() || thereUs + backUs >= timeoutUs) {
      this.host.schedule(EventKind.network, timeoutUs, () =>
        done(errorOf('ETIMEDOUT', what), undefined),
      );
      return;
    }
    this.host.world.after(thereUs, () => {
      const accept = server?.host.isAlive === true ? server.accepting(address) : undefined;
      const isDropped = accept !== undefined && network.fullAcceptQueues.has(target);
      if (isDropped || network.drawIsLost(name, target) || network.drawIsLost(target, name)) {
        const waitUs = Math.min(elapsedUs + SYN_RETRANSMISSION_US, timeoutUs);
        this.host.world.after(Math.max(0, waitUs - thereUs), () =>
          this.sendSyn(address, options, elapsedUs + waitUs, done),
        );
        return;
      }
      if (accept === undefined || server === undefined) {
        this.host.schedule(EventKind.network, backUs, () =>
          done(errorOf('ECONNREFUSED', what), undefined),
        );
        return;
      }
      if (!this.host.isAlive) return;
      const pair = this.network.open(this, server, {
        local: this.ownAddress(address, options.localHost),
        remote: address,
      });
      server.host.schedule(EventKind.network, 0, () => accept(pair.server));
      this.host.schedule(EventKind.network, backUs, () => done(undefined, pair.client));
    });
  }

  resolve(
    kind: Kind,
    name: string,
    done: (error: NetworkError | undefined, answers: readonly string[]) => void,
  ): void {
    const answers = this.network.answersTo(kind, name);
    this.host.schedule(EventKind.network, this.network.drawLatencyUs(), () => {
      if (answers === undefined) done(errorOf('ENOTFOUND', `resolve ${kind} ${name}`), []);
      else done(undefined, answers);
    });
  }

  tlsComplaint(): string {
    return 'the simulated network carries no TLS';
  }

  private accepting(address: Address): Accept | undefined {
    if (this.network.isClosed(address)) return undefined;
    const exact = this.listeners.get(keyOf(address));
    if (exact !== undefined || address.kind === 'unix') return exact;
    for (const host of LOOPBACK.includes(address.host) ? [...LOOPBACK, ...WILDCARDS] : WILDCARDS) {
      const accept = this.listeners.get(keyOf({ ...address, host }));
      if (accept !== undefined) return accept;
    }
    return undefined;
  }

  private ownAddress(remote: Address, localHost: string | undefined): Address {
    if (remote.kind === 'unix') return remote;
    const host = LOOPBACK.includes(remote.host) ? '127.0.0.1' : this.name;
    return { kind: 'tcp', host: localHost ?? host, port: this.network.freePort() };
  }

  private soon(run: () => void): void {
    this.host.schedule(EventKind.network, 1, run);
  }
}

export function keyOf(address: Address): string {
  return address.kind === 'unix' ? `unix:${address.path}` : `${address.host}:${address.port}`;
}

export function errorOf(code: string, what: string): NetworkError {
  return new NetworkError(code, `${what}: ${code}`);
}
