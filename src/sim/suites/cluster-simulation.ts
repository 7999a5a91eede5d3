// One seed of several members: they found their cluster, serve clients that talk to any of them,
// meet faults one by one and all together, and are judged as one store.
//
// A run counts as one of a member alone does (simulation.ts). In the calm after it every member
// must serve again within a bound, all must come to the same state, and what was acknowledged must
// be read from each of them, before and after all have lost power at once.

import type { MemberId } from '../../base/units.js';
import { AccessRules } from '../checkers/access-rules.js';
import { Accounts } from '../workloads/account.js';
import { Administrator } from '../workloads/administrator.js';
import { judge } from '../checkers/linearizable.js';
import { type ClientPort, DirectClient } from '../workloads/client-port.js';
import { ClusterChanges, type Joiner } from '../faults/cluster-changes.js';
import { ClusterFaults } from '../faults/cluster-faults.js';
import { ClusterNode, drawDriftPpm } from '../cluster-node.js';
import {
  type ClusterProfile,
  drawClusterProfile,
  drawUnrest,
  nameOf,
  optionsOf,
} from '../cluster-profile.js';
import { History } from '../checkers/history.js';
import { PeerLinks } from '../world/peer-links.js';
import { PeerNetwork } from '../world/peer-network.js';
import { PeerQuestions } from '../peer-questions.js';
import { RaftRules } from '../checkers/raft-rules.js';
import { demandSameStates } from '../checkers/replica-states.js';
import { RevisionPlaces } from '../checkers/revision-places.js';
import { RoamingClient } from '../workloads/roaming-client.js';
import { SimNetwork } from '../world/sim-network.js';
import type { MemberStream, Sabotage } from '../simulated-member.js';
import type { SimulationResult } from '../simulation.js';
import { StillClocks } from '../world/still-clocks.js';
import { Upkeep } from '../workloads/upkeep.js';
import { violation } from '../violation.js';
import { WatchWorkload } from '../workloads/watch-workload.js';
import { Workload } from '../workloads/workload.js';
import { RequestSource, type Seen } from '../workloads/workload-requests.js';
import { World } from '../world/world.js';

export interface ClusterSimulationOptions {
  readonly seed: number;
  /** Not given: drawn from the seed. */
  readonly seam?: 'messages' | 'bytes';
  /** See `drawUnrest`. */
  readonly isUnrest?: boolean;
  readonly sabotage?: Sabotage;
  readonly print?: (line: string) => void;
}

const SECOND_US = 1_000_000;
const FAULTS_MIN = 10;
/** A run that does not come so far by then stands still. */
const VIRTUAL_US_MAX = 900 * SECOND_US;
/** Without faults all members serve, and answer, within this time. */
const CALM_US_MAX = 60 * SECOND_US;
const AUDIT_AGAIN_US = 100_000;
const LOOK_EACH_US = 50_000;
/** They take twice the time. */
const BYTES_ONE_IN = 8;

export function simulateCluster(options: ClusterSimulationOptions): SimulationResult {
  return new ClusterSimulation(options).run();
}

class ClusterSimulation {
  private readonly world: World;
  private readonly profile: ClusterProfile;
  private readonly history: History;
  private readonly raftRules: RaftRules;
  /** undefined: there are no users. */
  private readonly accessRules: AccessRules | undefined;
  private readonly accounts: Accounts;
  private readonly links: PeerLinks;
  /** Over which members talk; undefined: their messages are handed over. */
  private readonly network: SimNetwork | undefined;
  /** In the order in which they came; who was removed stays in the list. */
  private readonly nodes: ClusterNode[] = [];
  private readonly faults: ClusterFaults;
  private readonly changes: ClusterChanges | undefined;
  /** For each member one port that leads to it alone. */
  private readonly auditors = new Map<ClusterNode, ClientPort>();
  /** For each roaming client its ports to the members. */
  private readonly portsOf = new Map<string, ClientPort[]>();
  private readonly clients: readonly ClientPort[];
  private readonly workload: Workload;
  private readonly watchers: WatchWorkload;
  private readonly administrator: Administrator | undefined;
  private readonly upkeep: Upkeep | undefined;
  private readonly trace: (line: string) => void;
  private readonly newNode: (joiner: Partial<Joiner> & { name: string }) => void;
  private auditsOpen = 0;
  private isCalm = false;

  constructor(options: ClusterSimulationOptions) {
    const world = new World(options.seed);
    this.world = world;
    const { print } = options;
    this.trace = (line) => print?.(`${(world.nowUs / SECOND_US).toFixed(6)} ${line}`);
    const { config } = world.streams;
    const { isUnrest = false } = options;
    this.profile = (isUnrest ? drawUnrest : drawClusterProfile)(config.stream('cluster'));
    const elected = (id: MemberId): void => this.faults.elected(id);
    const snapshotWanted = (): void => this.changes?.interfere();
    const events = isUnrest ? { elected, snapshotWanted } : {};
    this.raftRules = new RaftRules(this.profile.members, events);
    const isOverBytes = options.seam === undefined && config.stream('seam').chance(1, BYTES_ONE_IN);
    if (isOverBytes || options.seam === 'bytes') this.network = new SimNetwork(world);
    this.accounts = new Accounts(world.streams.workload.stream('accounts'));
    const { administratorPauseMsMax, upkeepPauseMsMax } = this.profile.care;
    const hasUsers = this.network === undefined && administratorPauseMsMax !== undefined;
    this.history = new History({ isReplicated: true, areRightsJudged: hasUsers });
    const isBounded = this.profile.options.quotaBackendBytes > 0;
    if (hasUsers) this.accessRules = new AccessRules({ isBounded });
    this.links = this.newLinks();
    this.newNode = this.nodeMaker(options);
    for (const name of this.profile.options.initialCluster.keys()) this.newNode({ name });
    const { process: chance } = world.streams;
    this.faults = new ClusterFaults({
      ...{ world, links: this.links, trace: this.trace },
      prng: chance.stream('cluster'),
      nodes: () => this.nodes,
      pauseMsMax: this.profile.clusterPauseMsMax,
      isUnrest: this.profile.isUnrest,
      rush: (durationUs) => this.workload.rush(durationUs),
    });
    this.changes = this.newChanges();
    this.clients = Array.from({ length: this.profile.clients }, (_, i) =>
      this.accounts.client(this.roamingClient(`client ${i + 1}`), i),
    );
    this.workload = this.newWorkload(print !== undefined);
    this.watchers = this.newWatchers();
    if (hasUsers) this.administrator = this.newAdministrator(administratorPauseMsMax);
    if (upkeepPauseMsMax !== undefined) this.upkeep = this.newUpkeep(upkeepPauseMsMax);
  }

  run(): SimulationResult {
    let failure: string | undefined;
    try {
      this.work();
      this.rest();
      judge(this.history);
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
      if (error instanceof Error) this.trace(error.stack ?? error.message);
    }
    return {
      seed: this.world.seed,
      members: this.nodes.length,
      seam: this.network === undefined ? 'messages' : 'bytes',
      failure,
      events: this.world.eventCount,
      virtualSeconds: this.world.nowUs / SECOND_US,
      operations: this.workload.answered,
      faults: this.faultsCount,
      boots: this.nodes.reduce((sum, { member }) => sum + member.boots, 0),
      revisions: this.history.published.size,
      watched: this.watchers.events,
      traceHash: this.world.trace.digest(),
    };
  }

  private get faultsCount(): number {
    const ofCluster = this.faults.count + (this.changes?.count ?? 0);
    return this.nodes.reduce((sum, { faults }) => sum + faults.count, ofCluster);
  }

  /** Until the run counts. */
  private work(): void {
    for (const { faults } of this.nodes) faults.start();
    this.faults.start();
    this.changes?.start();
    this.workload.start();
    this.administrator?.start();
    this.upkeep?.start();
    this.watchers.start();
    const { virtualSecondsMin, operationsMin } = this.profile;
    const isEnough = (): boolean =>
      this.world.nowUs >= virtualSecondsMin * SECOND_US &&
      this.workload.answered >= operationsMin &&
      this.faultsCount >= FAULTS_MIN;
    this.until(isEnough, VIRTUAL_US_MAX, 'the run does not come to its end');
  }

  private rest(): void {
    this.trace('calm');
    this.isCalm = true;
    this.faults.calm();
    this.administrator?.calm();
    this.upkeep?.calm();
    for (const { faults } of this.nodes) faults.calm();
    this.workload.stop();
    this.watchers.calm();
    const { changes } = this;
    if (changes !== undefined) {
      changes.calm();
      this.until(() => changes.isSettled, CALM_US_MAX, 'the members do not settle');
    }
    this.allServe('after the faults');
    for (const { member, faults } of this.nodes) if (member.isRunning) faults.crash('power loss');
    this.allServe('after all have lost power');
    this.until(() => this.watchers.isLevel(), CALM_US_MAX, 'watchers do not come to the end');
  }

  /** Everybody serves, answers, and has the same state. */
  private allServe(when: string): void {
    const { workload } = this;
    const nodes = this.nodes.filter(({ isMember }) => isMember);
    const isServing = (): boolean => nodes.every(({ member }) => member.isServing);
    this.until(() => isServing() && this.isQuiet, CALM_US_MAX, `not all serve ${when}`);
    const silent = new Set(nodes.map((node) => this.auditorOf(node)));
    // A member that has stood still until now may send the first question away.
    const ask = (auditor: ClientPort): void =>
      workload.audit(auditor, (isAnswered) => {
        if (isAnswered) silent.delete(auditor);
        else this.world.after(AUDIT_AGAIN_US, () => ask(auditor));
      });
    for (const auditor of silent) ask(auditor);
    this.until(() => silent.size === 0, CALM_US_MAX, `they serve, and do not answer ${when}`);
    this.untilLevel(nodes, when);
    demandSameStates(
      nodes.flatMap(({ name, backend }) => (backend === undefined ? [] : [{ name, backend }])),
    );
  }

  private untilLevel(nodes: readonly ClusterNode[], when: string): void {
    let isLevel = false;
    const look = (): void => {
      isLevel =
        new Set(nodes.map((node) => node.appliedIndex)).size === 1 &&
        nodes.every((node) => node.isSettled);
      // Not at each event: a look at a database is an event, too.
      if (!isLevel) this.world.after(LOOK_EACH_US, look);
    };
    look();
    this.until(() => isLevel, CALM_US_MAX, `not all come to the end of the log ${when}`);
  }

  private get isQuiet(): boolean {
    return this.workload.isIdle && this.auditsOpen === 0;
  }

  private until(isDone: () => boolean, limitUs: number, complaint: string): void {
    if (!this.world.runUntil(isDone, limitUs)) violation(complaint);
  }

  // ------------------------------------------------------------------------------- the parts

  private newLinks(): PeerLinks {
    const { world, network, profile } = this;
    const prng = world.streams.network.stream('links');
    if (network === undefined) return new PeerLinks(profile.links, prng);
    const cut = (from: number, to: number): void => network.cut(nameOf(from), nameOf(to));
    return new PeerLinks(profile.links, prng, { cut, healed: () => network.heal() });
  }

  private nodeMaker({
    sabotage = {},
    print,
  }: ClusterSimulationOptions): (joiner: Partial<Joiner> & { name: string }) => void {
    const { world, links, raftRules, accessRules, history, profile, trace, nodes } = this;
    const peers = new PeerNetwork({ world, links, sent: (message) => raftRules.sent(message) });
    const questions = new PeerQuestions(world, links);
    const places = new RevisionPlaces();
    const isStill = world.streams.config.stream('wall clocks').chance(1, 2);
    const stillClocks = isStill ? new StillClocks() : undefined;
    const avoidance = world.streams.config.stream('avoidance');
    const hasAvoidance = profile.options.fastFailover && avoidance.chance(1, 4);
    return ({ name, id, initialCluster }) => {
      const avoidsLeadership = hasAvoidance && avoidance.chance(1, 2);
      const founder = { ...optionsOf(profile.options, name), avoidsLeadership };
      const initialClusterState = 'existing';
      const node: ClusterNode = new ClusterNode({
        ...{ world, peers, questions, raftRules, places, history, trace, sabotage, stillClocks },
        accessRules,
        number: nodes.length + 1,
        isTraced: print !== undefined,
        ...(id !== undefined && { id }),
        ...(this.network !== undefined && { network: this.network }),
        member:
          initialCluster === undefined
            ? founder
            : { ...founder, initialCluster, initialClusterState },
        pace: profile.pace,
        driftPpm: drawDriftPpm(world.streams.clock),
        databaseSlowFactor: nodes.length % 2 === 0 ? profile.databaseSlowFactor : 1,
        rush: (durationUs) => this.workload.rush(durationUs),
        breakConnections: () => this.breakConnections(),
        ready: () => {
          this.watchers.memberIsBack();
          this.audit(node);
        },
      });
      nodes.push(node);
      for (const [client, ports] of this.portsOf) ports.push(this.directClient(client, node));
    };
  }

  /** A member that was added to the cluster starts. */
  private join(joiner: Joiner): void {
    this.newNode(joiner);
    const faults = this.nodes.at(-1)?.faults;
    if (this.isCalm) faults?.calm();
    faults?.start();
  }

  private newChanges(): ClusterChanges | undefined {
    const { world, profile, trace, nodes } = this;
    const { changePauseMsMax: pauseMsMax, members, isUnrest } = profile;
    if (pauseMsMax === undefined) return undefined;
    const prng = world.streams.membership;
    const join = (joiner: Joiner): void => this.join(joiner);
    return new ClusterChanges({
      ...{ world, prng, trace, pauseMsMax, members, isUnrest, join },
      rush: (durationUs) => this.workload.rush(durationUs),
      nodes: () => nodes,
      portOf: (node) => this.auditorOf(node),
    });
  }

  private audit(node: ClusterNode): void {
    this.auditsOpen++;
    this.workload.audit(this.auditorOf(node), () => this.auditsOpen--);
  }

  private auditorOf(node: ClusterNode): ClientPort {
    const auditor =
      this.auditors.get(node) ?? this.accounts.asRoot(this.directClient('auditor', node));
    this.auditors.set(node, auditor);
    return auditor;
  }

  private directClient(name: string, { member, name: memberName }: ClusterNode): DirectClient {
    const prng = this.world.streams.network.stream(`${name} of ${memberName}`);
    return new DirectClient(this.world, member, prng);
  }

  private newWorkload(isTraced: boolean): Workload {
    const { world, history, clients, nodes, profile } = this;
    const { mix, thinkMsMax } = profile;
    const seen: Seen = { newestRevision: 1, compactedRevision: 0, pairs: new Map() };
    const source = new RequestSource(world.streams.workload.stream('requests'), mix, seen);
    const prng = world.streams.workload.stream('clients');
    // An unanswered request may take effect in any life of any member.
    const member = {
      boots: 0,
      get isServing(): boolean {
        return nodes.some((node) => node.member.isServing);
      },
    };
    const trace = isTraced ? this.trace : undefined;
    return new Workload({
      ...{ world, prng, history, member, clients, source, seen, thinkMsMax, trace },
    });
  }

  private newWatchers(): WatchWorkload {
    const { world, history, nodes } = this;
    const { mix } = this.profile;
    const prng = world.streams.workload.stream('watchers');
    const key = (): string => `k/${String(prng.below(mix.keys)).padStart(3, '0')}`;
    const openStream = (path: string, token?: string): MemberStream | undefined =>
      nodes[prng.below(nodes.length)]?.member.stream(path, token);
    const accounts = this.accessRules && this.accounts.all(this.roamingClient('watchers'));
    return new WatchWorkload({
      ...{ world, prng, history, openStream, key, areNotified: true },
      ...(accounts && { accounts }),
    });
  }

  private newAdministrator(pauseMsMax: number): Administrator {
    const { world, accounts, workload, trace } = this;
    const prng = world.streams.workload.stream('administrator');
    const compactor = accounts.asRoot(this.roamingClient('compactor'));
    return new Administrator({
      ...{ world, prng, accounts, pauseMsMax, trace },
      port: accounts.asRoot(this.roamingClient('administrator')),
      span: () => workload.someKeys(prng),
      compact: () => workload.compact(compactor, () => undefined),
      rush: (durationUs) => workload.rush(durationUs),
    });
  }

  private newUpkeep(pauseMsMax: number): Upkeep {
    const { world, accounts, workload, nodes, trace, profile } = this;
    const { closedMsMax } = profile.care;
    const { process: chance } = world.streams;
    const port = accounts.asRoot(this.roamingClient('upkeep'));
    return new Upkeep({
      ...{ world, pauseMsMax, closedMsMax, trace },
      rush: profile.isUnrest ? (durationUs) => workload.rush(durationUs) : undefined,
      prng: chance.stream('upkeep'),
      members: () =>
        nodes
          .filter(({ isMember }) => isMember)
          .map((node) => ({
            name: node.name,
            port: this.auditorOf(node),
            defragmenting: () => node.faults.defragmenting(),
          })),
      compact: (done) => workload.compact(port, done),
    });
  }

  /** Ports to all members, those that are to come included. */
  private roamingClient(name: string): RoamingClient {
    const ports: ClientPort[] = this.nodes.map((node) => this.directClient(name, node));
    this.portsOf.set(name, ports);
    return new RoamingClient(ports, this.world.streams.network.stream(name));
  }

  private breakConnections(): void {
    const prng = this.world.streams.network;
    for (const client of this.clients) if (prng.chance(1, 2)) client.breakConnection();
  }
}
