// A member inside of a program, as the program has it: what `startEtcd` gives.
//
// It may live several times. Then its addresses are those of the first time, and what was stored is
// there again, also without a directory; `client` goes on, too.

import { type Logger, loggerTo, silentLogger } from '../base/log.js';
import { Client } from '../client/client.js';
import { listenAddresses } from '../config/listen-addresses.js';
import type { Address, Disk, Host } from '../host/host.js';
import type { GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import type { EtcdOptions, LogEntry } from './etcd-options.js';
import { Faults, type Side } from './faults.js';
import { Life } from './life.js';
import { AWAY, ENDED, LocalPort } from './local-port.js';
import type { Etcd } from './running-etcd.js';
import { DiskInMemory } from './disk-in-memory.js';
import { ageLeases, checkDuration, trackSessions } from './time-travel.js';
import { ToldOptions } from './told-options.js';
import { createClientHost } from './client-host.js';
import { onAbort } from '../client/calls/signals.js';
import { inCurrentContext } from '../host/async-context.js';

export class EmbeddedMember implements Etcd {
  readonly client: Client;
  readonly told: ToldOptions;
  readonly faults = new Faults();
  private readonly log: Logger;
  /** Goes on when the member's own is closed. */
  private readonly clientHost = createClientHost();
  private readonly port = new LocalPort(this.clientHost);
  private memory: DiskInMemory | undefined;
  life: Life;
  private keepsAlive = true;
  /** The last stop or restart that was asked for: one begins when the one before has ended. */
  private lastChange: Promise<void> = Promise.resolve();

  constructor({ log, ...options }: Omit<EtcdOptions, 'signal'>) {
    trackSessions();
    this.told = new ToldOptions(options);
    this.log = log === undefined ? silentLogger : loggerOf(inCurrentContext(log));
    this.client = new Client({ port: this.port });
    this.life = this.beginLife();
  }

  get name(): string {
    return this.told.read.text('name');
  }

  get dataDir(): string | undefined {
    return this.told.isInMemory ? undefined : this.told.read.text('data-dir');
  }

  get endpoints(): readonly string[] {
    return [...this.told.clientUrls];
  }

  get isLeader(): boolean {
    return this.life.isLeader;
  }

  get ended(): Promise<Error | undefined> {
    return this.life.ended;
  }

  get peerAddresses(): readonly Address[] {
    return listenAddresses(this.told.read.urls('listen-peer-urls'));
  }

  freeze(): void {
    this.faults.isFrozen = true;
    this.faults.apply();
  }

  resume(): void {
    this.faults.isFrozen = false;
    this.faults.apply();
  }

  isolate(from?: Side): void {
    for (const side of sidesOf(from)) this.faults.isolated.add(side);
    this.faults.apply();
  }

  setLatency(ms: number, to?: Side): void {
    checkDuration(ms);
    for (const side of sidesOf(to)) this.faults.latencyMs[side] = ms;
  }

  heal(): void {
    this.faults.heal();
    this.resume();
  }

  advanceTime(ms: number): Promise<void> {
    return ageLeases(ms, {
      leader: async () => {
        const { life } = this;
        if (this.faults.isFrozen)
          throw new Error('cannot advance the time while the member is frozen; call resume()');
        if (!life.isLeader)
          throw new Error('only a running leader can advance the time; use cluster.advanceTime()');
        return () => (this.faults.isFrozen ? undefined : life.server);
      },
      pause: () => this.clientHost.pause(),
    });
  }

  /** Before the start, so that other founders can be told of them. */
  async choosePorts(): Promise<void> {
    const { life } = this;
    await this.told.choosePorts((url) => life.choosePort(url));
  }

  /** Resolves when it serves. A member that does not come to that leaves nothing open. */
  async start(signal?: AbortSignal): Promise<void> {
    const { life, log, told } = this;
    const giveUp = (): void => life.stop();
    const unsubscribe = signal && onAbort(signal, giveUp);
    try {
      signal?.throwIfAborted();
      await this.choosePorts();
      told.found();
      this.port.attach(await life.start(told.settle(log), log));
    } catch (error) {
      await this.end();
      throw signal?.aborted === true ? signal.reason : error;
    } finally {
      unsubscribe?.();
    }
  }

  stop(): Promise<void> {
    return this.inTurn(() => this.finish(ENDED));
  }

  /** At once, whatever is going on; and what a restart may have begun meanwhile, too. */
  kill(): Promise<void> {
    void this.end();
    return this.inTurn(() => this.end());
  }

  restart(): Promise<void> {
    return this.inTurn(async () => {
      await this.finish(AWAY);
      this.life = this.beginLife();
      await this.start();
    });
  }

  unref(): this {
    return this.keepAlive(false);
  }

  ref(): this {
    return this.keepAlive(true);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private keepAlive(isOn: boolean): this {
    this.keepsAlive = isOn;
    this.clientHost.keepAlive(isOn);
    this.life.keepAlive(isOn);
    return this;
  }

  private beginLife(): Life {
    const { isInMemory, read } = this.told;
    const diskInMemory = (host: Host): Disk => {
      this.memory = new DiskInMemory(host, this.memory);
      return this.memory;
    };
    const life = new Life({
      reusesPorts: read.boolean('socket-reuse-port'),
      faults: this.faults,
      peerAddresses: () => this.peerAddresses,
      diskOf: isInMemory ? diskInMemory : ({ disk }) => disk,
      failed: (error) => this.port.detach(ENDED, error),
      repairing: (member) => (member ? this.port.attach(member) : this.port.detach(AWAY)),
    });
    life.keepAlive(this.keepsAlive);
    return life;
  }

  private inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.lastChange.then(change).finally(this.clientHost.hold());
    this.lastChange = done.catch(() => undefined);
    return done;
  }

  private async end(): Promise<void> {
    this.port.detach(ENDED);
    this.life.kill();
    this.faults.isFrozen = false;
    await this.life.ended;
  }

  /** What is under way may end; `refusal` is what the client hears from then on. */
  private async finish(refusal: GrpcStatus): Promise<void> {
    const { life, port } = this;
    this.resume();
    port.retire(refusal, () => life.stop());
    await life.ended;
    port.detach(refusal);
  }
}

function sidesOf(side: Side | undefined): readonly Side[] {
  if (side === undefined) return ['peers', 'clients'];
  if (side === 'peers' || side === 'clients') return [side];
  throw new TypeError(`the side must be 'peers' or 'clients', got ${String(side)}`);
}

/** What goes wrong in the program's own function is not the member's fault, and no secret either. */
function loggerOf(log: (entry: LogEntry) => void): Logger {
  return loggerTo((level, message, fields) => {
    try {
      log({ level, message, fields });
    } catch (error) {
      void Promise.reject(error);
    }
  });
}
