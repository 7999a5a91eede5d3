// Whole members and the public client library on one simulated network, with the faults that leave
// a member half alive. The session simulation and the scenario tests both run on it.
//
// The library uses promises, so the world is stepped asynchronously: after each event of a client,
// its promise callbacks run before virtual time advances. Their order is deterministic.

import { Client, type ClientOptions } from '../client/client.js';
import type { JoinOptions, MemberOptions } from '../config/member-options.js';
import type { Publication } from '../mvcc/answers.js';
import type { LogFields } from '../base/log.js';
import type { Member } from '../embed/member.js';
import type { Host } from '../host/host.js';
import type { MemberView } from './checkers/checkers.js';
import { clusterOptions, nameOf, optionsOf, peerUrlsOf } from './cluster-profile.js';
import { CLIENT_PORT, PEER_PORT } from './profile.js';
import { SimulatedMember } from './simulated-member.js';
import type { SimulationResult } from './simulation.js';
import { Violation, violation } from './violation.js';
import { NO_DISK_FAULTS } from './world/disk-faults.js';
import { usualDiskLatency } from './world/disk-latency.js';
import { SimDrive } from './world/sim-drive.js';
import { SimHost } from './world/sim-host.js';
import { SimNetwork } from './world/sim-network.js';
import { type EventKindCode, World } from './world/world.js';

export const MEMBER_FAULTS = [
  'frozen',
  'cut off',
  'hung WAL',
  'hung database',
  'hung disk',
] as const;
export type MemberFault = (typeof MEMBER_FAULTS)[number];

export const ROOT_ACCOUNT = { user: 'root', password: 'secret' };

/** Longer than the library's chains of promises. A longer one would continue at the next event. */
const MICROTASK_ROUNDS = 24;
const WAIT_MS_MAX = 120_000;
/** Three of these exceed what a member applies ahead of its WAL. */
const BLOCKING_VALUE_BYTES = 1_450_000;
const OPEN_BATCH_BYTES = 8 * 1_048_576;
const BLOCKING_MS = 1000;
const FIRST_CLIENT_NUMBER = 100;

export interface ClusterMember {
  readonly name: string;
  readonly endpoint: string;
  readonly drive: SimDrive;
  readonly running: SimulatedMember;
  view: MemberView | undefined;
  /** Called if the member refuses to start or stops itself. By default the run fails. */
  onExit: (message: string) => void;
  /** Added to each write and sync of a file. */
  diskDelayUs: (path: string) => number;
}

class ClientHost extends SimHost {
  onEvent: () => void = () => undefined;

  override deliver(kind: EventKindCode, run: () => void): void {
    this.onEvent();
    super.deliver(kind, run);
  }
}

export class ClientCluster {
  readonly world: World;
  readonly network: SimNetwork;
  readonly members: ClusterMember[] = [];
  /** Applied to the members that start from now on. */
  memberOptions: Partial<MemberOptions> = {};
  /** Overrides them for single members. */
  optionsOf: (name: string) => Partial<MemberOptions> = () => ({});
  /** Undefined for this release. */
  releaseOf: (name: string) => typeof Member | undefined = () => undefined;
  hasV2 = false;
  diskLatencyUsMax = Number.POSITIVE_INFINITY;
  onPublished: (publication: Publication) => void = () => undefined;
  onLog: (message: string, fields: LogFields, member: ClusterMember) => void = () => undefined;
  extendHost: (host: Host, name: string) => Host = (host) => host;
  private readonly print: ((line: string) => void) | undefined;
  private hosts = 0;
  private hasMicrotasks = false;
  private failure: { readonly error: unknown } | undefined = undefined;

  constructor(seed: number, print?: (line: string) => void) {
    this.world = new World(seed);
    this.network = new SimNetwork(this.world);
    this.network.splitsWrites = false;
    this.print = print;
  }

  get nowMs(): number {
    return this.world.nowUs / 1000;
  }

  trace(line: string): void {
    this.print?.(`${(this.nowMs / 1000).toFixed(6)} ${line}`);
  }

  /** Steps the world until `script` has finished. Rejects with the first failure of any part. */
  async run(script: () => Promise<void>, limitMs = WAIT_MS_MAX): Promise<void> {
    let isDone = false;
    this.spawn(async () => {
      await script();
      isDone = true;
    });
    const endMs = this.nowMs + limitMs;
    for (;;) {
      for (let i = 0; i < MICROTASK_ROUNDS; i++) await undefined;
      if (this.failure !== undefined) throw this.failure.error;
      if (isDone) return;
      this.hasMicrotasks = false;
      const isDue = this.world.runUntil(() => this.hasMicrotasks, (endMs - this.nowMs) * 1000);
      if (!isDue) violation(`the run did not finish within ${limitMs} ms`);
    }
  }

  /** Like `run`, but reports a failure in the result. */
  async simulate(
    script: () => Promise<void>,
    limitMs?: number,
  ): Promise<Omit<SimulationResult, 'seam' | 'operations' | 'faults' | 'watched'>> {
    const { world, members } = this;
    let failure: string | undefined;
    try {
      await this.run(script, limitMs);
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
      if (error instanceof Error) this.trace(error.stack ?? error.message);
    }
    return {
      seed: world.seed,
      members: members.length,
      failure,
      events: world.eventCount,
      virtualSeconds: this.nowMs / 1000,
      boots: members.length,
      revisions: members[0]?.view?.currentRevision() ?? 0,
      traceHash: world.trace.digest(),
    };
  }

  /** Runs a task beside the script. */
  spawn(task: () => Promise<void>): void {
    task().catch((error: unknown) => this.fail(error));
  }

  fail(error: unknown): void {
    this.failure ??= { error };
    this.hasMicrotasks = true;
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.after(durationMs * 1000, () => {
        this.hasMicrotasks = true;
        resolve();
      });
    });
  }

  /** Starts the voters of a new cluster, on the drives of earlier ones if given. */
  async start(voters: number, drives: readonly SimDrive[] = []): Promise<void> {
    const names = Array.from({ length: voters }, (_, i) => nameOf(this.members.length + i + 1));
    for (const [i, name] of names.entries()) this.boot(name, clusterOptions(names), drives[i]);
    await this.untilServing();
  }

  async addLearner(client: Client): Promise<void> {
    const name = nameOf(this.members.length + 1);
    await client.rpc.cluster.memberAdd({ peerUrls: [...peerUrlsOf(name)], isLearner: true });
    // The learner validates its configuration against any member, which must have applied the change.
    await this.sleep(500);
    const options = clusterOptions([...this.members.map((member) => member.name), name]);
    this.boot(name, { ...options, initialClusterState: 'existing' });
    await this.untilServing();
  }

  /** Starts a member with --join on an empty drive. */
  join(
    name: string,
    flags: Partial<JoinOptions> = {},
    options: Partial<MemberOptions> = {},
  ): ClusterMember {
    const endpoints = this.members.map(({ endpoint }) => endpoint);
    const join = {
      endpoints,
      replaces: false,
      timeoutMs: 0,
      tls: undefined,
      account: undefined,
      ...flags,
    };
    return this.bootWith(name, { join, ...options });
  }

  /** Starts a member without an initial cluster on an empty drive. */
  bootWith(name: string, options: Partial<MemberOptions>): ClusterMember {
    const shared = this.memberOptions;
    this.memberOptions = { ...shared, ...options };
    this.boot(name, clusterOptions([]));
    this.memberOptions = shared;
    return this.members[this.members.length - 1];
  }

  /** The machine and its disk are lost. The cluster still lists the member. */
  async destroy(member: ClusterMember): Promise<void> {
    this.trace(`fault: ${member.name} is destroyed`);
    member.running.crash();
    this.members.splice(this.members.indexOf(member), 1);
    await this.sleep(1);
  }

  async until(isDone: () => boolean): Promise<void> {
    while (!isDone()) await this.sleep(50);
  }

  async enableAuth({ rpc: { auth } }: Client): Promise<void> {
    await auth.userAdd({ name: ROOT_ACCOUNT.user, password: ROOT_ACCOUNT.password });
    await auth.userGrantRole({ user: ROOT_ACCOUNT.user, role: 'root' });
    await auth.authEnable();
    await this.sleep(500);
  }

  leader(): ClusterMember {
    return this.members.find(({ view }) => view?.isLeader()) ?? violation('there is no leader');
  }

  follower(): ClusterMember {
    return this.members.find(({ view }) => !view?.isLeader()) ?? violation('there is no follower');
  }

  /** A machine that is not a member. */
  newHost(name: string, drive: SimDrive = new SimDrive()): SimHost {
    const host = new ClientHost({
      world: this.world,
      number: FIRST_CLIENT_NUMBER + this.hosts++,
      boot: 1,
      drive,
      network: (self) => this.network.attach(name, self),
      onFatal: (error) => this.fail(error),
    });
    host.onEvent = () => {
      this.hasMicrotasks = true;
    };
    return host;
  }

  /** A client of all members, on its own machine. */
  newClient(name: string, options: ClientOptions = {}): Client {
    const endpoints = this.members.map(({ endpoint }) => endpoint);
    return new Client({ endpoints, host: this.newHost(name), ...options });
  }

  /** Clients can reach the member during each of these faults. */
  inject(member: ClusterMember, fault: MemberFault, durationMs: number): void {
    this.trace(`fault: ${member.name} ${fault} for ${durationMs} ms`);
    const endUs = this.world.nowUs + durationMs * 1000;
    if (fault === 'frozen') member.running.stall(durationMs * 1000);
    else if (fault === 'cut off') this.cutOff(member.name, durationMs);
    else {
      member.diskDelayUs = (path) => {
        const isHit = fault === 'hung disk' || path.includes('/wal') === (fault === 'hung WAL');
        return isHit ? Math.max(0, endUs - this.world.nowUs) : 0;
      };
    }
  }

  /** Hangs the WAL until the member has stopped applying ahead of it, and for `durationMs` more. */
  async blockApply(member: ClusterMember, writer: Client, durationMs: number): Promise<void> {
    this.inject(member, 'hung WAL', BLOCKING_MS + durationMs);
    const failure = [{ requestPut: { key: 'never', value: new Uint8Array(BLOCKING_VALUE_BYTES) } }];
    for (let i = 0; i < 3; i++) writer.rpc.kv.txn({ failure }).catch(() => undefined);
    await this.sleep(BLOCKING_MS);
  }

  /** Cuts the links between a machine and all other members. */
  cutOff(name: string, durationMs: number): void {
    const { network } = this;
    for (const { name: other } of this.members) {
      network.cut(name, other);
      network.cut(other, name);
      this.world.after(durationMs * 1000, () => {
        network.mend(name, other);
        network.mend(other, name);
      });
    }
  }

  private async untilServing(): Promise<void> {
    while (!this.members.every(({ running }) => running.isServing)) await this.sleep(50);
  }

  private boot(name: string, options: MemberOptions, drive = new SimDrive()): void {
    const running = new SimulatedMember({
      world: this.world,
      network: this.network,
      drive,
      seam: 'network',
      hasV2: this.hasV2,
      release: this.releaseOf(name),
      number: this.members.length + 1,
      hostName: name,
      clientPort: CLIENT_PORT,
      peerPort: PEER_PORT,
      member: {
        ...optionsOf(options, name),
        walSegmentBytes: 131_072,
        pageCacheBytes: 262_144,
        strictReconfigCheck: false,
        openBatchBytes: OPEN_BATCH_BYTES,
        ...this.memberOptions,
        ...this.optionsOf(name),
      },
      diskFaults: NO_DISK_FAULTS,
      diskLatency: (kind, sizeBytes, prng, path) =>
        Math.min(usualDiskLatency(kind, sizeBytes, prng), this.diskLatencyUsMax) +
        (kind === 'write' || kind === 'sync' ? member.diskDelayUs(path) : 0),
      sabotage: { host: (host) => this.extendHost(host, name) },
      events: {
        log: (level, message, fields) => {
          this.trace(`${name} ${level} ${message} ${fields.reason ?? fields.error ?? ''}`);
          this.onLog(message, fields, member);
        },
        restored: (view) => {
          member.view = view;
        },
        published: (publication) => this.onPublished(publication),
        ready: () => undefined,
        answered: () => undefined,
        gone: (gone) => {
          if (gone.kind === 'failed') this.fail(gone.error);
          else if ('message' in gone) member.onExit(gone.message);
        },
      },
    });
    const member: ClusterMember = {
      name,
      endpoint: `${name}:${CLIENT_PORT}`,
      drive,
      running,
      view: undefined,
      onExit: (message) => this.fail(new Violation(`${name} exited: ${message}`)),
      diskDelayUs: () => 0,
    };
    this.members.push(member);
    running.start();
  }
}
