// One place of a simulated cluster: a drive, the member that lives on it, what happens to them, and
// the rules of the drive (checkers.ts), which hold for each member as for one alone.

import { EMPTY_BYTES, latin1 } from '../base/bytes.js';
import type { LogFields } from '../base/log.js';
import type { MemberId } from '../base/units.js';
import { foundingMembers } from '../cluster/founding.js';
import { createNodeCrypto } from '../host/node/node-crypto.js';
import type { Prng } from '../host/prng.js';
import type { Publication } from '../mvcc/answers.js';
import type { MemberOptions } from '../config/member-options.js';
import type { Backend } from '../storage/backend/backend.js';
import { dataDirPaths } from '../storage/datadir.js';
import type { AccessRules } from './checkers/access-rules.js';
import { headerRevision } from './checkers/answers.js';
import { type MemberView, OrderRules } from './checkers/checkers.js';
import { type FaultPace, ProcessFaults } from './faults/faults-process.js';
import type { History } from './checkers/history.js';
import type { PeerNetwork } from './world/peer-network.js';
import { CLIENT_PORT, DATA_DIR, PEER_PORT } from './profile.js';
import type { PeerQuestions } from './peer-questions.js';
import type { RaftRules } from './checkers/raft-rules.js';
import type { RevisionPlaces } from './checkers/revision-places.js';
import { SimDrive } from './world/sim-drive.js';
import { SimNetwork } from './world/sim-network.js';
import { type Gone, type Sabotage, SimulatedMember } from './simulated-member.js';
import type { StillClocks } from './world/still-clocks.js';
import type { World } from './world/world.js';

export interface ClusterNodeOptions {
  readonly world: World;
  readonly number: number;
  readonly member: MemberOptions;
  /** Given by the cluster; of a founder it follows from the flags. */
  readonly id?: MemberId;
  readonly peers: PeerNetwork;
  readonly questions: PeerQuestions;
  /** Given: members talk over it as they would over a real one, and not through `peers`. */
  readonly network?: SimNetwork;
  readonly raftRules: RaftRules;
  /** Not given: there are no users. */
  readonly accessRules?: AccessRules | undefined;
  readonly places: RevisionPlaces;
  readonly history: History;
  readonly pace: FaultPace;
  readonly driftPpm: number;
  readonly stillClocks?: StillClocks | undefined;
  /** Its database syncs so many times slower than its log. */
  readonly databaseSlowFactor?: number;
  readonly sabotage: Sabotage;
  readonly rush: (durationUs: number) => void;
  readonly breakConnections: () => void;
  readonly ready: () => void;
  readonly published?: (publication: Publication) => void;
  readonly trace: (line: string) => void;
  /** Somebody reads the trace: what members log is put into words. */
  readonly isTraced: boolean;
}

export class ClusterNode {
  readonly number: number;
  readonly name: string;
  readonly id: MemberId;
  readonly member: SimulatedMember;
  readonly faults: ProcessFaults;
  /** In the eyes of the cluster. */
  isMember = true;
  private isLeftDown = false;
  /** How often its old directory is started again once it is no member. */
  private startsLeft = 2;
  private readonly options: ClusterNodeOptions;
  /** Of its flags. */
  private readonly initialCluster: Map<string, readonly string[]>;
  private readonly drive = new SimDrive();
  private readonly rules: OrderRules;
  /** Of this life; undefined: its drive is not read yet. */
  private view: MemberView | undefined;
  private checkedBackend: Backend | undefined;

  constructor(options: ClusterNodeOptions) {
    const { world, raftRules, places, member } = options;
    this.options = options;
    this.number = options.number;
    // In every third run, reads are prefetched for 900 ms of each second.
    if (world.seed % 3 === 0) this.drive.isCached = () => world.nowUs % 1_000_000 >= 900_000;
    this.name = member.name;
    this.initialCluster = new Map(member.initialCluster);
    this.id = options.id ?? founderId(member);
    const entry = raftRules.entryDurable.bind(raftRules, this.id);
    const snapshot = raftRules.snapshotDurable.bind(raftRules, this.id);
    const paths = dataDirPaths({ dataDir: DATA_DIR, walDir: '' });
    this.rules = new OrderRules(this.drive, paths, {
      places,
      appliesAhead: member.fastFailover,
      log: { isWhole: true, entry, snapshot },
    });
    raftRules.add({
      name: this.name,
      id: this.id,
      appliesAhead: member.fastFailover,
      durable: () => this.rules.log,
      appliedIndex: () => this.appliedIndex,
    });
    this.faults = new ProcessFaults({
      world,
      name: `faults of ${this.name}`,
      pace: options.pace,
      databaseSlowFactor: options.databaseSlowFactor ?? 1,
      drive: this.drive,
      member: () => this.member,
      breakConnections: options.breakConnections,
      rush: options.rush,
      mayRefuse: (message) => !this.isMember || RIGHTLY_REFUSED.test(message),
      trace: (line) => options.trace(`${this.name} ${line}`),
    });
    this.member = this.newMember();
    const place = { number: this.number, member: this.member };
    for (const url of member.advertisePeerUrls) options.questions.place(url, place);
  }

  /** The machine is broken: it does not come back by itself. */
  bury(): void {
    this.isLeftDown = true;
    this.faults.stayDown();
    if (this.member.isRunning) this.faults.crash('power loss');
  }

  revive(): void {
    if (!this.isLeftDown) return;
    this.isLeftDown = false;
    if (!this.member.isRunning) this.faults.restart();
  }

  /** A joiner is started with the members of now, until it has a log of its own. */
  tellMembers(members: ReadonlyMap<string, readonly string[]>): void {
    if (this.options.id === undefined) return;
    this.initialCluster.clear();
    for (const [name, peerUrls] of members) this.initialCluster.set(name, peerUrls);
  }

  /** It was removed. It need not know that, and may be started again. */
  leave(): void {
    this.isMember = false;
  }

  get appliedIndex(): number {
    return this.view?.appliedIndex() ?? 0;
  }

  /** Leads in its own eyes. */
  get isLeader(): boolean {
    return this.member.isRunning && this.view?.isLeader() === true;
  }

  /** No compaction is under way. */
  get isSettled(): boolean {
    const revisions = ['scheduledCompactRev', 'finishedCompactRev'].map((key) =>
      latin1(this.backend?.get('meta', key) ?? EMPTY_BYTES),
    );
    return revisions[0] === revisions[1];
  }

  /** While it runs. */
  get backend(): Backend | undefined {
    return this.view?.backend();
  }

  private newMember(): SimulatedMember {
    const { world, number, peers, driftPpm, sabotage, history, trace } = this.options;
    const { raftRules, accessRules, stillClocks } = this.options;
    const member = { ...this.options.member, initialCluster: this.initialCluster };
    return new SimulatedMember({
      ...{ world, number, member, sabotage, driftPpm, stillClocks, drive: this.drive },
      seam: this.options.network === undefined ? 'direct' : 'network',
      isCalledDirectly: true,
      network: this.options.network ?? new SimNetwork(world),
      hostName: this.name,
      clientPort: CLIENT_PORT,
      peerPort: PEER_PORT,
      diskFaults: {
        ...this.faults.diskFaults,
        see: (operation, moment) => {
          this.faults.diskFaults.see?.(operation, moment);
          if (operation.kind === 'rename' && moment === 'before')
            this.rules.renamed(operation.path);
        },
      },
      diskLatency: this.faults.diskLatency,
      connectPeers: (host, peerHost) => peers.connect(host, peerHost),
      askPeer: (host) => this.options.questions.portOf(host),
      events: {
        log: (level, message, fields) => this.log(level, message, fields),
        booted: (booted) => {
          raftRules.started(this.id, booted.raft, booted.backend.consistentIndex());
          accessRules?.observe(booted.raft);
        },
        restored: (view) => {
          this.view = view;
          raftRules.restored(this.id, () => this.rules.restored(view));
          accessRules?.restored(view);
        },
        published: (publication, view) => {
          const { revision, changes } = publication;
          accessRules?.published(view);
          history.publish(revision, changes, 0);
          this.options.published?.(publication);
          this.rules.published(revision, view);
          this.checkCommitsOf(view.backend());
        },
        ready: () => {
          trace(`${this.name} boot ${this.member.boots} serves`);
          this.options.ready();
        },
        answered: (answer, call, view) => {
          const revision = headerRevision(answer.bytes);
          if (revision !== undefined) this.rules.answered(revision);
          accessRules?.answered(call, answer, view);
        },
        streamed: (message, call, view) => accessRules?.streamed(call, message, view),
        gone: (gone, view) => {
          if (view !== undefined) this.rules.ending(view);
          this.gone(gone);
        },
      },
    });
  }

  private checkCommitsOf(backend: Backend): void {
    if (backend === this.checkedBackend) return;
    this.checkedBackend = backend;
    const { raftRules } = this.options;
    backend.onDurable((index) => raftRules.demandLogged(this.id, index, 'has a database with'));
  }

  private log(level: string, message: string, fields: LogFields): void {
    if (this.options.isTraced) {
      this.options.trace(`${this.name} ${level} ${message} ${JSON.stringify(fields, plain)}`);
    }
    const received = SNAPSHOT_TAKEN.exec(message)?.[1];
    if (received === undefined) return;
    this.rules.snapshotArrives(Number(received));
    this.faults.snapshotArrives();
  }

  private gone(gone: Gone): void {
    this.view = undefined;
    // What is durable now must be seen before the next life writes over it.
    this.rules.log.catchUp();
    this.faults.gone(gone);
    this.options.sabotage.drive?.(this.drive);
    this.rules.checkDatabase();
    if (this.isLeftDown) return;
    if (this.isMember || this.startsLeft-- > 0) this.faults.restart();
  }
}

/** A founder's id follows from its flags. */
function founderId({ name, initialCluster, initialClusterToken: token }: MemberOptions): MemberId {
  const { sha1 } = createNodeCrypto();
  const founder = foundingMembers(sha1, { initialCluster, token }).find((one) => one.name === name);
  return founder?.id ?? 0n;
}

/**
 * A joiner asks the others who is in the cluster, and may reach nobody, or hear of a change that
 * its flags do not know, or come before the cluster has a version; who was removed may know it
 * before we do.
 */
const RIGHTLY_REFUSED =
  /cannot fetch cluster info from peer urls|error validating peerURLs|permanently removed|no other member reported a cluster version|cannot connect to the peer port of any member/;

/** Raft's words when it takes the snapshot of a leader. */
const SNAPSHOT_TAKEN = /\] restored snapshot \[index: (\d+)/;

/** Clocks of real machines: a few millionths off, and now and then one that is broken. */
export function drawDriftPpm(config: Prng): number {
  const most = config.chance(1, 10) ? 30_000 : 200;
  return config.between(-most, most);
}

function plain(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString(16) : value;
}
