// What happens to a cluster as a whole: lines between members are cut, all of them or one way, and
// healed; all lines are slow; all members lose power at once; one stands still while the world goes
// on, the leader more often than others.
//
// Each member has faults of its own besides (faults-process.ts).

import type { MemberId } from '../../base/units.js';
import type { Prng } from '../../host/prng.js';
import type { ClusterNode } from '../cluster-node.js';
import type { PeerLinks } from '../world/peer-links.js';
import type { World } from '../world/world.js';

export interface ClusterFaultsOptions {
  readonly world: World;
  readonly prng: Prng;
  readonly links: PeerLinks;
  readonly nodes: () => readonly ClusterNode[];
  readonly pauseMsMax: number;
  readonly isUnrest: boolean;
  /** Clients ask without pause. */
  readonly rush: (durationUs: number) => void;
  readonly trace: (line: string) => void;
}

const PAUSE_MS_MIN = 300;
const CUT_MS_MAX = 9000;
/** Long enough for the others to cut their logs. */
const LONG_CUT_MS_MAX = 25_000;
const SLOW_MS_MAX = 4000;
const SLOW_FACTOR_MAX = 200;
const STALL_MS_MAX = 5000;
/** How long somebody leads before it falls, and is then cut off. */
const LED_US_MAX = 20_000;
const FALL_MS_MAX = 2000;
const RUSH_US_MAX = 40_000;
/** Enough for hundreds of entries. */
const BEHIND_MS_MAX = 200;

type Fault = () => void;

export class ClusterFaults {
  count = 0;
  private readonly options: ClusterFaultsOptions;
  private readonly faults: readonly (readonly [weight: number, fault: Fault])[];
  private readonly weights: number;
  private isCalm = false;

  constructor(options: ClusterFaultsOptions) {
    this.options = options;
    this.faults = [
      [5, () => this.isolate(CUT_MS_MAX)],
      [2, () => this.isolate(LONG_CUT_MS_MAX)],
      [4, () => this.split()],
      [4, () => this.cutOneWay()],
      [2, () => this.slowLines()],
      [2, () => this.killAll()],
      [5, () => this.stall()],
      [3, () => this.killLeader()],
      [options.isUnrest ? 8 : 0, () => this.leaveBehind()],
    ];
    this.weights = this.faults.reduce((sum, [weight]) => sum + weight, 0);
  }

  start(): void {
    this.later();
  }

  calm(): void {
    this.isCalm = true;
    this.options.links.healAll();
  }

  /**
   * A new leader may fall at once, and who fell before it is back: with a log that has gone another
   * way, as long as that of the others.
   */
  elected(id: MemberId): void {
    const { world, prng, nodes, links, isUnrest, rush } = this.options;
    if (!isUnrest || this.isCalm) return;
    // Who is away then has soon missed so much that the log has no longer all of it.
    if (prng.chance(1, 3)) rush(prng.between(5000, RUSH_US_MAX));
    if (!prng.chance(1, 3)) return;
    world.after(prng.below(LED_US_MAX), () => {
      const leader = nodes().find((node) => node.id === id);
      if (this.isCalm || leader === undefined) return;
      links.healAll();
      this.separate([leader], FALL_MS_MAX, `${leader.name} falls as soon as it leads`);
    });
  }

  private later(): void {
    const { world, prng, pauseMsMax } = this.options;
    world.after(prng.between(PAUSE_MS_MIN, pauseMsMax) * 1000, () => {
      if (this.isCalm) return;
      this.strike();
      this.later();
    });
  }

  private strike(): void {
    let drawn = this.options.prng.below(this.weights);
    for (const [weight, fault] of this.faults) {
      drawn -= weight;
      if (drawn >= 0) continue;
      fault();
      return;
    }
  }

  /** Every second time the leader, if there is one. */
  private victim(): ClusterNode | undefined {
    const { prng, nodes } = this.options;
    const leader = nodes().find((node) => node.isLeader);
    if (leader !== undefined && prng.chance(1, 2)) return leader;
    return nodes()[prng.below(nodes().length)];
  }

  /** One hears nobody and is heard by nobody. */
  private isolate(cutMsMax: number): void {
    const victim = this.victim();
    if (victim === undefined) return;
    this.separate([victim], cutMsMax, `${victim.name} is cut off`);
  }

  /** Two parts, of any size. */
  private split(): void {
    const { prng, nodes } = this.options;
    const part = nodes().filter(() => prng.chance(1, 2));
    this.separate(
      part,
      CUT_MS_MAX,
      `split: ${part.map(({ name }) => name).join(' ')} from the others`,
    );
  }

  private separate(part: readonly ClusterNode[], cutMsMax: number, line: string): void {
    const { links, nodes } = this.options;
    for (const one of part) {
      for (const other of nodes()) {
        if (part.includes(other)) continue;
        links.cutOff(one.number, other.number);
        links.cutOff(other.number, one.number);
      }
    }
    this.note(line);
    this.healLater(cutMsMax);
  }

  /** It is heard and hears nothing, or the other way round; or one line alone is cut. */
  private cutOneWay(): void {
    const { prng, links, nodes } = this.options;
    const victim = this.victim();
    if (victim === undefined) return;
    const isDeaf = prng.chance(1, 2);
    const isWhole = prng.chance(1, 2);
    for (const other of nodes()) {
      if (other === victim || (!isWhole && prng.chance(1, 2))) continue;
      if (isDeaf) links.cutOff(other.number, victim.number);
      else links.cutOff(victim.number, other.number);
    }
    this.note(`${victim.name} ${isDeaf ? 'hears' : 'reaches'} ${isWhole ? 'nobody' : 'not all'}`);
    this.healLater(CUT_MS_MAX);
  }

  /**
   * All go on without a follower that was up to date a moment ago, and what it misses is soon gone
   * from the log: the leader's snapshot comes while it still writes its own.
   */
  private leaveBehind(): void {
    const { prng, nodes, rush } = this.options;
    const followers = nodes().filter((node) => node.member.isServing && !node.isLeader);
    const victim = followers[prng.below(followers.length + 1)];
    if (victim === undefined) return;
    rush(BEHIND_MS_MAX * 1000);
    this.options.world.after(prng.below(BEHIND_MS_MAX) * 100, () =>
      this.separate([victim], BEHIND_MS_MAX, `${victim.name} is left behind`),
    );
  }

  private healLater(cutMsMax: number): void {
    const { world, prng, links } = this.options;
    world.after(prng.between(50, cutMsMax) * 1000, () => links.healAll());
  }

  private slowLines(): void {
    const { world, prng, links } = this.options;
    links.slowFactor = prng.between(5, SLOW_FACTOR_MAX);
    this.note(`lines are ${links.slowFactor} times slower`);
    world.after(prng.between(50, SLOW_MS_MAX) * 1000, () => {
      links.slowFactor = 1;
    });
  }

  private killAll(): void {
    const { prng, nodes } = this.options;
    const kind = prng.chance(1, 2) ? 'power loss' : 'kill';
    this.note(`all: ${kind}`);
    for (const node of nodes()) if (node.member.isRunning) node.faults.crash(kind);
  }

  private killLeader(): void {
    const { prng, nodes } = this.options;
    const kind = prng.chance(1, 2) ? 'power loss' : 'kill';
    nodes()
      .find((node) => node.isLeader)
      ?.faults.crash(kind);
  }

  private stall(): void {
    const { prng } = this.options;
    const victim = this.victim();
    if (victim === undefined || !victim.member.isRunning) return;
    const stallMs = prng.between(20, STALL_MS_MAX);
    this.note(`${victim.name} stands still for ${stallMs} ms`);
    victim.member.stall(stallMs * 1000);
  }

  private note(line: string): void {
    this.count++;
    this.options.trace(`fault: ${line}`);
  }
}
