// One seed: a member, its clients, what happens to it, and the judgement at the end.
//
// A run counts when it took a minute of virtual time, answered 500 operations and met 10 faults;
// then comes the calm: the member must serve, everything is read before and after a clean stop
// and a last power loss, and the whole history is judged.

import type { MemberOptions } from '../config/member-options.js';
import { dataDirPaths } from '../storage/datadir.js';
import { AccessRules } from './checkers/access-rules.js';
import { Accounts } from './workloads/account.js';
import { Administrator } from './workloads/administrator.js';
import { headerRevision } from './checkers/answers.js';
import { OrderRules } from './checkers/checkers.js';
import { type ClientPort, DirectClient, NetworkClient } from './workloads/client-port.js';
import { ProcessFaults, USUAL_PACE } from './faults/faults-process.js';
import { History } from './checkers/history.js';
import { judge } from './checkers/linearizable.js';
import {
  type Care,
  CLIENT_PORT,
  DATA_DIR,
  drawProfile,
  HOST_NAME,
  PEER_PORT,
  type Profile,
} from './profile.js';
import { SimDrive } from './world/sim-drive.js';
import { SimHost } from './world/sim-host.js';
import { SimNetwork } from './world/sim-network.js';
import { type Gone, type Sabotage, type Seam, SimulatedMember } from './simulated-member.js';
import { Upkeep } from './workloads/upkeep.js';
import { violation } from './violation.js';
import { WatchWorkload } from './workloads/watch-workload.js';
import { Workload } from './workloads/workload.js';
import { RequestSource, type Seen } from './workloads/workload-requests.js';
import { World } from './world/world.js';

export interface SimulationOptions {
  readonly seed: number;
  /** Not given: drawn from the seed. */
  readonly seam?: Seam;
  readonly sabotage?: Sabotage;
  readonly print?: (line: string) => void;
}

export interface SimulationResult {
  readonly seed: number;
  readonly members: number;
  /** 'messages', 'bytes': what the members of a cluster exchange. */
  readonly seam:
    | Seam
    | 'messages'
    | 'bytes'
    | 'sessions'
    | 'failover'
    | 'avoidance'
    | 'reclaim'
    | 'damage'
    | 'tenants'
    | 'scaling'
    | 'backup'
    | 'disasters'
    | 'migration';
  /** undefined: every promise was kept. */
  readonly failure: string | undefined;
  readonly events: number;
  readonly virtualSeconds: number;
  readonly operations: number;
  readonly faults: number;
  readonly boots: number;
  readonly revisions: number;
  /** Events that watchers have seen. */
  readonly watched: number;
  readonly traceHash: string;
}

const SECOND_US = 1_000_000;
const VIRTUAL_US_MIN = 60 * SECOND_US;
const OPERATIONS_MIN = 500;
const FAULTS_MIN = 10;
/** A run that does not come so far by then stands still. */
const VIRTUAL_US_MAX = 600 * SECOND_US;
/** Without faults a member serves, and answers, within this time. */
const CALM_US_MAX = 180 * SECOND_US;
const MEMBER_NUMBER = 1;
const CLIENT_NUMBER_FIRST = 10;

export function simulate(options: SimulationOptions): SimulationResult {
  return new Simulation(options).run();
}

class Simulation {
  private readonly world: World;
  private readonly seam: Seam;
  private readonly drive = new SimDrive();
  private readonly network: SimNetwork;
  private readonly history: History;
  /** undefined: there are no users. */
  private readonly accessRules: AccessRules | undefined;
  private readonly accounts: Accounts;
  private readonly rules: OrderRules;
  private readonly faults: ProcessFaults;
  private readonly member: SimulatedMember;
  private readonly clients: readonly ClientPort[];
  private readonly workload: Workload;
  private readonly watchers: WatchWorkload;
  private readonly administrator: Administrator | undefined;
  private readonly upkeep: Upkeep | undefined;
  private readonly print: ((line: string) => void) | undefined;
  private readonly sabotage: Sabotage;
  private isLeftDown = false;
  private auditsOpen = 0;
  private auditsAnswered = 0;

  constructor(options: SimulationOptions) {
    const world = new World(options.seed);
    const profile = drawProfile(world.streams.config.stream('one member'));
    this.world = world;
    this.network = new SimNetwork(world);
    this.seam = options.seam ?? profile.seam;
    this.accounts = new Accounts(world.streams.workload.stream('accounts'));
    const { administratorPauseMsMax, upkeepPauseMsMax } = profile.care;
    const hasUsers = this.seam === 'direct' && administratorPauseMsMax !== undefined;
    this.history = new History({ areRightsJudged: hasUsers });
    const isBounded = profile.member.quotaBackendBytes > 0;
    if (hasUsers) this.accessRules = new AccessRules({ isBounded });
    const { print } = options;
    this.print = print === undefined ? undefined : (line) => print(`${this.timeText()} ${line}`);
    this.rules = new OrderRules(this.drive, dataDirPaths({ dataDir: DATA_DIR, walDir: '' }));
    this.faults = new ProcessFaults({
      world,
      name: 'faults',
      pace: USUAL_PACE,
      drive: this.drive,
      member: () => this.member,
      breakConnections: () => this.breakConnections(),
      rush: (durationUs) => this.workload.rush(durationUs),
      trace: (line) => this.print?.(line),
    });
    this.sabotage = options.sabotage ?? {};
    this.member = this.newMember(profile.member);
    this.clients = this.newClients(profile.clients);
    this.workload = this.newWorkload(profile);
    this.watchers = this.newWatchers(profile);
    if (hasUsers) this.administrator = this.newAdministrator(administratorPauseMsMax);
    if (upkeepPauseMsMax !== undefined)
      this.upkeep = this.newUpkeep(profile.care, upkeepPauseMsMax);
  }

  run(): SimulationResult {
    let failure: string | undefined;
    try {
      this.work();
      this.rest();
      judge(this.history);
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
      if (error instanceof Error) this.print?.(error.stack ?? error.message);
    }
    return {
      seed: this.world.seed,
      members: 1,
      seam: this.seam,
      failure,
      events: this.world.eventCount,
      virtualSeconds: this.world.nowUs / SECOND_US,
      operations: this.workload.answered,
      faults: this.faults.count,
      boots: this.member.boots,
      revisions: this.history.published.size,
      watched: this.watchers.events,
      traceHash: this.world.trace.digest(),
    };
  }

  /** Until the run counts. */
  private work(): void {
    this.faults.start();
    this.workload.start();
    this.administrator?.start();
    this.upkeep?.start();
    if (this.seam === 'direct') this.watchers.start();
    const isEnough = (): boolean =>
      this.world.nowUs >= VIRTUAL_US_MIN &&
      this.workload.answered >= OPERATIONS_MIN &&
      this.faults.count >= FAULTS_MIN;
    if (this.world.runUntil(isEnough, VIRTUAL_US_MAX)) return;
    const { boots } = this.member;
    if (this.history.servedAt.size === 0) violation(`none of ${boots} starts has come to serve`);
    violation('the run does not come to its end');
  }

  /** The calm after it: the member recovers, and what it holds is read three times. */
  private rest(): void {
    this.faults.calm();
    this.administrator?.calm();
    this.upkeep?.calm();
    this.workload.stop();
    this.watchers.calm();
    const isQuiet = (): boolean => this.workload.isIdle && this.auditsOpen === 0;
    this.until(() => this.member.isServing && isQuiet(), CALM_US_MAX, 'it does not serve');
    this.audited();
    this.cleanUp();
    this.isLeftDown = true;
    this.member.stop();
    this.until(() => !this.member.isRunning, CALM_US_MAX, 'it does not stop');
    this.bootAgain();
    this.isLeftDown = false;
    this.faults.crash('power loss');
    this.until(() => this.member.isServing && isQuiet(), CALM_US_MAX, 'it does not serve again');
    this.audited();
    this.until(() => this.watchers.isLevel(), CALM_US_MAX, 'watchers do not come to the end');
  }

  private bootAgain(): void {
    const before = this.auditsAnswered;
    this.member.start();
    const isRead = (): boolean => this.auditsAnswered > before;
    this.until(isRead, CALM_US_MAX, 'it does not serve after a stop');
  }

  /** One more time everything is read; it must be answered now. */
  private audited(): void {
    const before = this.auditsAnswered;
    this.audit();
    this.until(() => this.auditsAnswered > before, CALM_US_MAX, 'it serves, and does not answer');
  }

  /** The newest thing in the database is gone, too: a start must know the revision all the same. */
  private cleanUp(): void {
    const [client] = this.clients;
    let isOver = client === undefined;
    if (client !== undefined) {
      this.workload.cleanUp(client, () => {
        isOver = true;
      });
    }
    this.until(() => isOver, CALM_US_MAX, 'it does not compact');
  }

  private until(isDone: () => boolean, limitUs: number, complaint: string): void {
    if (!this.world.runUntil(isDone, limitUs)) violation(complaint);
  }

  // ------------------------------------------------------------------------------- the parts

  private newMember(options: MemberOptions): SimulatedMember {
    const { world, network, drive, seam, faults, rules, history, sabotage, accessRules } = this;
    return new SimulatedMember({
      ...{ world, network, drive, seam, sabotage },
      number: MEMBER_NUMBER,
      hostName: HOST_NAME,
      clientPort: CLIENT_PORT,
      peerPort: PEER_PORT,
      isCalledDirectly: true,
      member: options,
      diskFaults: {
        ...faults.diskFaults,
        see: (operation, moment) => {
          faults.diskFaults.see?.(operation, moment);
          if (operation.kind === 'rename' && moment === 'before') rules.renamed(operation.path);
        },
      },
      diskLatency: faults.diskLatency,
      events: {
        log: (level, message, fields) =>
          this.print?.(`${level} ${message} ${JSON.stringify(fields, plain)}`),
        booted: ({ raft }) => accessRules?.observe(raft),
        restored: (view) => {
          rules.restored(view);
          accessRules?.restored(view);
        },
        published: ({ revision, changes }, view) => {
          accessRules?.published(view);
          history.publish(revision, changes, this.member.boots);
          rules.published(revision, view);
        },
        ready: () => {
          history.servedAt.set(this.member.boots, history.stamp());
          this.print?.(`boot ${this.member.boots} serves`);
          this.watchers.memberIsBack();
          this.audit();
        },
        answered: (answer, call, view) => {
          const revision = headerRevision(answer.bytes);
          if (revision !== undefined) rules.answered(revision);
          accessRules?.answered(call, answer, view);
        },
        streamed: (message, call, view) => accessRules?.streamed(call, message, view),
        gone: (gone, view) => {
          if (view !== undefined) rules.ending(view);
          this.gone(gone);
        },
      },
    });
  }

  private gone(gone: Gone): void {
    this.faults.gone(gone);
    this.sabotage.drive?.(this.drive);
    this.rules.checkDatabase();
    if (!this.isLeftDown) this.faults.restart();
  }

  private audit(): void {
    this.auditsOpen++;
    const [client] = this.clients;
    if (client === undefined) return;
    this.workload.audit(client, (isAnswered) => {
      this.auditsOpen--;
      if (isAnswered) this.auditsAnswered++;
    });
  }

  private newClients(count: number): ClientPort[] {
    const { world, member } = this;
    const clients: ClientPort[] = [];
    for (let i = 0; i < count; i++) {
      const name = `client ${i + 1}`;
      if (this.seam === 'direct') {
        const port = new DirectClient(world, member, world.streams.network.stream(name));
        clients.push(this.accessRules === undefined ? port : this.accounts.client(port, i));
      } else {
        const host = this.newClientHost(CLIENT_NUMBER_FIRST + i, name);
        clients.push(new NetworkClient(host, { host: HOST_NAME, port: CLIENT_PORT }));
      }
    }
    return clients;
  }

  /** Clients have machines that nothing happens to. */
  private newClientHost(number: number, name: string): SimHost {
    return new SimHost({
      world: this.world,
      number,
      boot: 1,
      drive: new SimDrive(),
      network: (host) => this.network.attach(name, host),
      onFatal: (error) => {
        throw error;
      },
    });
  }

  private newWorkload({ mix, thinkMsMax }: Profile): Workload {
    const { world, history, member, clients } = this;
    const seen: Seen = { newestRevision: 1, compactedRevision: 0, pairs: new Map() };
    const source = new RequestSource(world.streams.workload.stream('requests'), mix, seen);
    const prng = world.streams.workload.stream('clients');
    const trace = this.print;
    return new Workload({
      ...{ world, prng, history, member, clients, source, seen, thinkMsMax, trace },
    });
  }

  private newWatchers({ mix }: Profile): WatchWorkload {
    const { world, history, member } = this;
    const prng = world.streams.workload.stream('watchers');
    const key = (): string => `k/${String(prng.below(mix.keys)).padStart(3, '0')}`;
    const openStream = member.stream.bind(member);
    const accounts = this.accessRules && this.accounts.all(this.port('watchers'));
    return new WatchWorkload({
      ...{ world, prng, history, openStream, key },
      ...(accounts && { accounts }),
    });
  }

  private newAdministrator(pauseMsMax: number): Administrator {
    const { world, accounts, workload } = this;
    const prng = world.streams.workload.stream('administrator');
    const compactor = accounts.asRoot(this.port('compactor'));
    return new Administrator({
      ...{ world, prng, accounts, pauseMsMax },
      port: accounts.asRoot(this.port('administrator')),
      span: () => workload.someKeys(prng),
      compact: () => workload.compact(compactor, () => undefined),
      rush: (durationUs) => workload.rush(durationUs),
      trace: (line) => this.print?.(line),
    });
  }

  private newUpkeep({ closedMsMax }: Care, pauseMsMax: number): Upkeep {
    const { world, accounts, workload } = this;
    const { process: chance } = world.streams;
    const port = accounts.asRoot(this.port('upkeep'));
    const member = { name: HOST_NAME, port, defragmenting: () => this.faults.defragmenting() };
    return new Upkeep({
      ...{ world, pauseMsMax, closedMsMax },
      prng: chance.stream('upkeep'),
      members: () => [member],
      compact: (done) => workload.compact(port, done),
      trace: (line) => this.print?.(line),
    });
  }

  /** Straight to the member, on either seam. */
  private port(name: string): ClientPort {
    return new DirectClient(this.world, this.member, this.world.streams.network.stream(name));
  }

  private breakConnections(): void {
    const { clients } = this;
    const prng = this.world.streams.network;
    for (const [i, client] of clients.entries()) {
      if (prng.chance(1, 2)) continue;
      if (this.seam === 'direct') client.breakConnection();
      else this.network.resetConnections(`client ${i + 1}`, HOST_NAME);
    }
  }

  private timeText(): string {
    return (this.world.nowUs / SECOND_US).toFixed(6);
  }
}

function plain(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString(16) : value;
}
