// One seed about leases in a cluster: holders talk to any member, leaders are killed, cut off,
// stopped and replaced by request, and at the end the time of every lease is judged.
//
// What a life is to a member alone (lease-checker.ts) is a leadership here: who comes to lead gives
// every lease its whole time again, and nobody else may end one.

import { Code } from '../../base/errors.js';
import { createPrng, type Prng } from '../../host/prng.js';
import { encodeMoveLeaderRequest } from '../../wire/gen/etcdserverpb.js';
import { ClusterNode } from '../cluster-node.js';
import { clusterOptions, nameOf, optionsOf } from '../cluster-profile.js';
import { History } from '../checkers/history.js';
import { judgeLeases, type MemberLife } from '../checkers/lease-checker.js';
import { leaseResult, type LeaseSimulationResult } from './lease-simulation.js';
import { LeaseWorkload } from '../workloads/lease-workload.js';
import { PeerLinks } from '../world/peer-links.js';
import { PeerNetwork } from '../world/peer-network.js';
import { PeerQuestions } from '../peer-questions.js';
import { RaftRules } from '../checkers/raft-rules.js';
import { RevisionPlaces } from '../checkers/revision-places.js';
import type { Sabotage } from '../simulated-member.js';
import { World } from '../world/world.js';

const SECOND_US = 1_000_000;
const MEMBERS = 3;
const RUN_US = 240 * SECOND_US;
const CUT_US_MAX = 6 * SECOND_US;
/** Long enough for the others to elect somebody, and for it to go on as if nothing had been. */
const STALL_US_MAX = 4 * SECOND_US;
/** The first entry of a term is handed out; the leader applies it, and counts from then on. */
const APPLY_US_MAX = 50_000;
/** Without a majority nobody ends a lease: as long as an election may take, and one that fails. */
const LATE_US_MAX = 5 * SECOND_US;
/** A leader that hears nobody steps down within two election timeouts. */
const STALE_US_MAX = 2 * SECOND_US;
const GOOD_LINKS = {
  latencyUsMin: 50,
  latencyUsMax: 800,
  lossesPerMille: 0,
  repeatsPerMille: 0,
  isOrderly: true,
};
const PACE = { pauseMsMin: 1000, pauseMsMax: 1000, downMsMax: 3000 };

export function simulateClusterLeases(options: {
  readonly seed: number;
  readonly sabotage?: Sabotage;
  readonly print?: (line: string) => void;
}): LeaseSimulationResult {
  return new ClusterLeases(options).run();
}

class ClusterLeases {
  private readonly world: World;
  private readonly chance: Prng;
  private readonly links: PeerLinks;
  private readonly raftRules: RaftRules;
  private readonly nodes: readonly ClusterNode[];
  private readonly workload: LeaseWorkload;
  private readonly leaderships: MemberLife[] = [];
  private readonly print: (line: string) => void;

  constructor(options: Parameters<typeof simulateClusterLeases>[0]) {
    const world = new World(options.seed);
    this.world = world;
    this.chance = createPrng(options.seed).stream('leases of a cluster');
    this.print = (line) => options.print?.(`${(world.nowUs / SECOND_US).toFixed(6)} ${line}`);
    this.links = new PeerLinks(GOOD_LINKS, world.streams.network.stream('links'));
    this.raftRules = new RaftRules(MEMBERS, {
      elected: () => this.elected(),
      opened: () => this.opened(),
    });
    this.nodes = this.newNodes(options);
    this.workload = new LeaseWorkload({
      world,
      prng: world.streams.workload,
      member: { call: (request, answered) => this.somebody().call(request, answered) },
      holders: this.chance.between(5, 60),
      ttlSecondsMin: 2,
      ttlSecondsMax: 20,
    });
  }

  run(): LeaseSimulationResult {
    const { world, workload, leaderships: lives } = this;
    let failure: string | undefined;
    try {
      for (const { faults } of this.nodes) {
        faults.calm();
        faults.start();
      }
      workload.start();
      this.strikeLater();
      world.run(RUN_US);
      const endUs = world.nowUs;
      const { leases } = workload;
      const limits = { lateUsMax: LATE_US_MAX, staleUsMax: STALE_US_MAX };
      judgeLeases({ leases, lives, endUs, hasCheckpoints: false, ...limits });
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
    }
    const boots = this.nodes.reduce((sum, { member }) => sum + member.boots, 0);
    return leaseResult({ world, workload, failure, boots });
  }

  private elected(): void {
    const { nowUs } = this.world;
    const before = this.leaderships.at(-1);
    if (before !== undefined) before.endedUs = nowUs;
    this.print(`leader ${this.leaderships.length + 1}`);
    this.leaderships.push({ startedUs: nowUs, servedUs: undefined, endedUs: undefined });
  }

  private opened(): void {
    const leadership = this.leaderships.at(-1);
    if (leadership !== undefined) leadership.servedUs ??= this.world.nowUs + APPLY_US_MAX;
  }

  private somebody(): ClusterNode['member'] {
    const { nodes } = this;
    const node = nodes[this.chance.below(nodes.length)] ?? nodes[0];
    return (node as ClusterNode).member;
  }

  /** The leader goes about once in the time of a lease. */
  private strikeLater(): void {
    const { world, chance, links, nodes } = this;
    world.after(chance.between(500, 25_000) * 1000, () => {
      const leader = nodes.find((node) => node.isLeader);
      const die = chance.below(5);
      this.print(`fault ${die} for ${leader?.name}`);
      if (leader === undefined) links.healAll();
      else if (die === 0) leader.faults.crash(chance.chance(1, 2) ? 'kill' : 'power loss');
      else if (die === 1) leader.member.stop();
      else if (die === 2) this.cutOff(leader);
      else if (die === 3) leader.member.stall(chance.below(STALL_US_MAX));
      else this.replace(leader);
      this.strikeLater();
    });
  }

  private cutOff(leader: ClusterNode): void {
    for (const { number } of this.nodes) {
      this.links.cutOff(leader.number, number);
      this.links.cutOff(number, leader.number);
    }
    this.world.after(this.chance.below(CUT_US_MAX), () => this.links.healAll());
  }

  private replace(leader: ClusterNode): void {
    const next = this.nodes.find((node) => node !== leader);
    const bytes = encodeMoveLeaderRequest({ targetId: next?.id ?? 0n });
    const call = { path: '/etcdserverpb.Maintenance/MoveLeader', bytes, timeoutMs: 5000 };
    leader.member.call(call, ({ code, message }) => {
      if (code !== Code.ok) this.print(`not moved: ${message}`);
    });
  }

  private newNodes(given: Parameters<typeof simulateClusterLeases>[0]): ClusterNode[] {
    const { world, links, raftRules } = this;
    const { sabotage = {}, print } = given;
    const peers = new PeerNetwork({ world, links, sent: (message) => raftRules.sent(message) });
    const questions = new PeerQuestions(world, links);
    const [places, history] = [new RevisionPlaces(), new History({ isReplicated: true })];
    const names = Array.from({ length: MEMBERS }, (_, i) => nameOf(i + 1));
    const options = clusterOptions(names);
    return names.map(
      (name, i) =>
        new ClusterNode({
          ...{ world, peers, questions, raftRules, places, history, sabotage },
          number: i + 1,
          member: optionsOf({ ...options, walSegmentBytes: 131_072 }, name),
          pace: PACE,
          driftPpm: 0,
          rush: ignore,
          breakConnections: ignore,
          ready: ignore,
          published: ({ changes }) => {
            for (const change of changes) if (change.tombstone) this.workload.deleted(change.key);
          },
          trace: this.print,
          isTraced: print !== undefined,
        }),
    );
  }
}

function ignore(): void {}
