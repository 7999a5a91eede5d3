// One seed about leases: holders at work on a member that is killed, loses power, is stopped, and
// whose wall clock is set; at the end the time of every lease is judged.
//
// The disk is sound and usually quick here (its faults are another simulation's business), so that
// "late" can be judged to the second.

import { createPrng, type Prng } from '../../host/prng.js';
import { GATES_STANDARD } from '../../config/feature-gates.js';
import { type MemberOptions } from '../../config/member-options.js';
import { usualDiskLatency } from '../world/disk-latency.js';
import { judgeLeases, type MemberLife } from '../checkers/lease-checker.js';
import { LeaseWorkload } from '../workloads/lease-workload.js';
import { CLIENT_PORT, HOST_NAME, PEER_PORT, singleMemberOptions } from '../profile.js';
import { SimDrive } from '../world/sim-drive.js';
import { SimNetwork } from '../world/sim-network.js';
import { type Gone, type Sabotage, SimulatedMember } from '../simulated-member.js';
import { violation } from '../violation.js';
import { World } from '../world/world.js';

export interface LeaseSimulationResult {
  readonly seed: number;
  /** undefined: every promise was kept. */
  readonly failure: string | undefined;
  readonly virtualSeconds: number;
  readonly leases: number;
  readonly expired: number;
  readonly renewals: number;
  readonly boots: number;
  readonly traceHash: string;
}

const SECOND_US = 1_000_000;
const CLOCK_STEP_S_MAX = 1_000_000;

export function simulateLeases(options: {
  readonly seed: number;
  readonly sabotage?: Sabotage;
  readonly print?: (line: string) => void;
}): LeaseSimulationResult {
  return new LeaseSimulation(options).run();
}

class LeaseSimulation {
  private readonly world: World;
  private readonly chance: Prng;
  private readonly drive = new SimDrive();
  private readonly member: SimulatedMember;
  private readonly workload: LeaseWorkload;
  private readonly lives: MemberLife[] = [];
  /** Long leases, whose remaining time is written down. */
  private readonly hasCheckpoints: boolean;
  private readonly print: (line: string) => void;

  constructor(options: Parameters<typeof simulateLeases>[0]) {
    const world = new World(options.seed);
    this.world = world;
    this.chance = createPrng(options.seed).stream('leases');
    this.hasCheckpoints = this.chance.chance(1, 4);
    this.print = (line) => options.print?.(`${(world.nowUs / SECOND_US).toFixed(6)} ${line}`);
    this.member = this.newMember(options.sabotage ?? {});
    this.workload = new LeaseWorkload({
      world,
      prng: world.streams.workload,
      member: this.member,
      holders: this.chance.between(5, 60),
      ttlSecondsMin: this.hasCheckpoints ? 310 : 2,
      ttlSecondsMax: this.hasCheckpoints ? 1200 : 20,
    });
  }

  run(): LeaseSimulationResult {
    const { world, workload, hasCheckpoints, lives } = this;
    let failure: string | undefined;
    try {
      this.boot();
      workload.start();
      this.strikeLater();
      world.run((hasCheckpoints ? 7200 : 240) * SECOND_US);
      judgeLeases({ leases: workload.leases, lives, endUs: world.nowUs, hasCheckpoints });
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
    }
    return leaseResult({ world, workload, failure, boots: this.member.boots });
  }

  private boot(): void {
    this.lives.push({ startedUs: this.world.nowUs, servedUs: undefined, endedUs: undefined });
    this.member.start();
  }

  /** A life takes about ten times as long as a lease. */
  private strikeLater(): void {
    const { world, chance, member, hasCheckpoints } = this;
    const pauseMs = chance.between(100, hasCheckpoints ? 1_200_000 : 40_000);
    world.after(pauseMs * 1000, () => {
      const die = chance.below(4);
      const stepS = chance.between(-CLOCK_STEP_S_MAX, CLOCK_STEP_S_MAX);
      this.print(`fault ${die}`);
      if (die === 0) member.stop();
      else if (die === 1) member.crash();
      else member.stepWallClock(stepS * SECOND_US);
      this.strikeLater();
    });
  }

  private gone(gone: Gone): void {
    const { world, chance, drive } = this;
    const life = this.lives.at(-1);
    if (life !== undefined) life.endedUs = world.nowUs;
    if (gone.kind === 'failed') throw gone.error;
    if (gone.kind === 'refused' || gone.kind === 'stopped itself') violation(gone.message);
    if (chance.chance(1, 2)) drive.crash(world.streams.disk);
    else drive.kill(world.streams.disk);
    world.after(chance.between(1, 3000) * 1000, () => this.boot());
  }

  private newMember(sabotage: Sabotage): SimulatedMember {
    const { world, drive } = this;
    return new SimulatedMember({
      ...{ world, drive, sabotage, network: new SimNetwork(world), seam: 'direct' },
      number: 1,
      hostName: HOST_NAME,
      clientPort: CLIENT_PORT,
      peerPort: PEER_PORT,
      member: memberOptions(this.hasCheckpoints),
      diskFaults: { judge: () => undefined },
      diskLatency: usualDiskLatency,
      events: {
        log: (level, message) => this.print(`${level} ${message}`),
        restored: () => undefined,
        published: ({ changes }) => {
          for (const change of changes) if (change.tombstone) this.workload.deleted(change.key);
        },
        ready: () => {
          const life = this.lives.at(-1);
          if (life !== undefined) life.servedUs = world.nowUs;
        },
        answered: () => undefined,
        gone: (gone) => this.gone(gone),
      },
    });
  }
}

function memberOptions(hasCheckpoints: boolean): MemberOptions {
  return {
    ...singleMemberOptions(),
    snapshotCount: 500,
    featureGates: {
      ...GATES_STANDARD,
      LeaseCheckpoint: hasCheckpoints,
      LeaseCheckpointPersist: hasCheckpoints,
    },
  };
}

export function leaseResult(run: {
  readonly world: World;
  readonly workload: LeaseWorkload;
  readonly failure: string | undefined;
  readonly boots: number;
}): LeaseSimulationResult {
  const { world, workload, failure, boots } = run;
  const { leases } = workload;
  return {
    seed: world.seed,
    failure,
    virtualSeconds: world.nowUs / SECOND_US,
    leases: leases.length,
    expired: leases.filter((one) => one.goneUs !== undefined && !one.revokeAskedUs).length,
    renewals: leases.reduce((sum, lease) => sum + lease.calls.length - 1, 0),
    boots,
    traceHash: world.trace.digest(),
  };
}
