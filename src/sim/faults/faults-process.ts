// What happens to a simulated member while it works: it loses power, is killed, stopped, dies at
// a disk operation or while it boots, its disk is slow or fails, its clients lose their
// connections, someone sets its clock. One fault after the other, at seeded moments; each life
// ends with a verdict on the drive, and after a pause the next one begins.
//
// Power loss leaves what was synced and a seeded choice of the rest; a kill leaves the page
// cache, whose pages are still not durable in the next life. After a failed sync the machine is
// restarted: its page cache shows what no later sync would write, and no program could tell.

import { DiskError } from '../../host/host.js';
import type { QueuedEvent } from '../world/event-queue.js';
import type { Prng } from '../../host/prng.js';
import type {
  DiskFaults,
  DiskOperation,
  DiskOperationKind,
  DiskVerdict,
} from '../world/disk-faults.js';
import { type DiskLatency, usualDiskLatency } from '../world/disk-latency.js';
import { FailedWrites } from './failed-writes.js';
import type { SimDrive } from '../world/sim-drive.js';
import type { Gone, SimulatedMember } from '../simulated-member.js';
import { violation } from '../violation.js';
import type { World } from '../world/world.js';

export interface ProcessFaultsOptions {
  readonly world: World;
  /** Names its stream of chance. */
  readonly name: string;
  readonly pace: FaultPace;
  /** Database and snapshots lie on a disk of their own, whose syncs take so many times as long. */
  readonly databaseSlowFactor?: number;
  readonly drive: SimDrive;
  readonly member: () => SimulatedMember;
  readonly breakConnections: () => void;
  /** Whether a start may end with these words though no disk has failed. */
  readonly mayRefuse?: (message: string) => boolean;
  /** Clients hurry, so that something is always under way. */
  readonly rush: (durationUs: number) => void;
  readonly trace: (line: string) => void;
}

/** How often, and for how long. */
export interface FaultPace {
  /** Between one fault and the next. */
  readonly pauseMsMin: number;
  readonly pauseMsMax: number;
  /** Between a death and the next boot. */
  readonly downMsMax: number;
}

/** The next operation that fits is counted; at the last one the verdict falls. */
interface Trap {
  readonly kinds: readonly DiskOperationKind[] | undefined;
  readonly path?: RegExp;
  operationsLeft: number;
  readonly verdict: DiskVerdict;
}

/** For a member alone. */
export const USUAL_PACE: FaultPace = { pauseMsMin: 200, pauseMsMax: 5000, downMsMax: 1500 };
const SLOW_MS_MAX = 2500;
const SLOW_FACTOR_MAX = 150;
/** A disk operation must not outlast the time that the members get to recover after the faults. */
const OPERATION_US_MAX = 30_000_000;
const RUSH_US_MAX = 40_000;
const FULL_MS_MAX = 4000;
const ROOM_BYTES_MAX = 400_000;
const CLOCK_STEP_S_MAX = 100_000;
const TRAP_OPERATIONS_MAX = 60;
const BOOT_OPERATIONS_MAX = 120;
const FAILS_BEHIND_SNAPSHOT_ONE_IN = 6;
const FAILS_IN_DEFRAGMENTATION_ONE_IN = 3;
const DEFRAGMENTATION_OPERATIONS_MAX = 24;
/** The new file, and the directory of both. */
const DEFRAGMENTED = /\/db\.tmp\.\d+$|\/snap$/;
/** Until a new member has written who is in the cluster: names, sizes and syncs of new files. */
const FOUNDING_OPERATIONS_MAX = 36;
/** Until one that joins has taken in its first snapshot. */
const JOINING_OPERATIONS_MAX = 60;
/** A trap that nothing walked into is taken away. */
const TRAP_MS_MAX = 4000;
const ON_DISK_OF_DATABASE = /\/(db|[^/]*\.snap)$/;
/** Operations that are rare, and between which much must be in order. */
const RARE: readonly DiskOperationKind[] = ['rename', 'remove', 'truncate', 'sync directory'];
const WHENS = ['before', 'after', 'torn'] as const;

type Fault = () => void;

export class ProcessFaults {
  /** Faults so far. */
  count = 0;
  readonly diskFaults: DiskFaults = {
    judge: (operation) => this.judge(operation),
    see: (operation, moment) => this.failedWrites.see(operation, moment),
    lost: (loss) => this.failedWrites.lost(loss),
  };
  readonly diskLatency: DiskLatency;
  private readonly options: ProcessFaultsOptions;
  private readonly prng: Prng;
  private readonly faults: readonly (readonly [weight: number, fault: Fault])[];
  private readonly weights: number;
  private trap: Trap | undefined;
  private nextStart: QueuedEvent | undefined;
  /** Of this life. */
  private failedWrites: FailedWrites;
  /** An error was given to the member in this life: it may stop, or not start. */
  private hasFailed = false;
  /** A sync failed: nobody can tell what of the page cache is on the platter. */
  private mustReboot = false;
  private isPowerLoss = false;
  private slowFactor = 1;
  /** The WAL has a disk of its own, which the database then outruns. */
  private isOnlyWalSlow = false;
  private isFull = false;
  private isCalm = false;

  constructor(options: ProcessFaultsOptions) {
    this.options = options;
    this.failedWrites = new FailedWrites(options);
    const { process: chance } = options.world.streams;
    this.prng = chance.stream(options.name);
    this.diskLatency = (kind, sizeBytes, prng, path) => {
      const usualUs = usualDiskLatency(kind, sizeBytes, prng);
      const isSlower = kind === 'sync' && !this.isCalm && ON_DISK_OF_DATABASE.test(path);
      const factor = this.isOnlyWalSlow && ON_DISK_OF_DATABASE.test(path) ? 1 : this.slowFactor;
      const slowUs = usualUs * Math.max(factor, isSlower ? (options.databaseSlowFactor ?? 1) : 1);
      return Math.min(slowUs, OPERATION_US_MAX);
    };
    this.faults = [
      [3, () => this.crash('power loss')],
      [3, () => this.crash('kill')],
      [4, () => this.crashInRush('power loss')],
      [2, () => this.crashInRush('kill')],
      [5, () => this.setTrap('crash', undefined)],
      [4, () => this.setTrap('crash', RARE)],
      [3, () => this.stop()],
      [4, () => this.slowDisk()],
      [2, () => this.setTrap('error', ['write', 'sync'])],
      [1, () => this.setTrap('error', undefined)],
      [3, () => this.breakConnections()],
      [2, () => this.fillDisk()],
      [1, () => this.setClock()],
    ];
    this.weights = this.faults.reduce((sum, [weight]) => sum + weight, 0);
  }

  /** The first start, which may end early too, and all that follows. */
  start(): void {
    this.boot();
    this.later(() => this.strike());
  }

  /** No faults from now on; a member that is down comes back. */
  calm(): void {
    this.isCalm = true;
    this.trap = undefined;
    this.slowFactor = 1;
    this.emptyDisk();
  }

  /** Power loss at this moment, also when calm. */
  crash(kind: 'power loss' | 'kill'): void {
    this.isPowerLoss = kind === 'power loss';
    this.note(kind);
    this.options.member().crash();
  }

  /** The database of another member is about to replace this one's: a bad moment to fail. */
  snapshotArrives(): void {
    const isUnlucky = !this.isCalm && this.prng.chance(1, FAILS_BEHIND_SNAPSHOT_ONE_IN);
    if (isUnlucky) this.setTrap('error', ['write', 'sync']);
  }

  /** Its database is about to be written anew and to change its place, under traffic. */
  defragmenting(): void {
    if (this.isCalm || !this.prng.chance(1, FAILS_IN_DEFRAGMENTATION_ONE_IN)) return;
    const isCrash = this.prng.chance(3, 4);
    this.trap = {
      kinds: undefined,
      path: DEFRAGMENTED,
      operationsLeft: this.prng.between(1, DEFRAGMENTATION_OPERATIONS_MAX),
      verdict: isCrash ? this.crashVerdict() : this.errorVerdict(),
    };
    this.isPowerLoss = this.prng.chance(2, 3);
  }

  /** A life is over: what is left on the drive, and when the next begins. */
  gone(gone: Gone): void {
    const { drive, trace } = this.options;
    this.judgeEnd(gone);
    const { disk } = this.options.world.streams;
    if (gone.kind !== 'crashed') this.isPowerLoss = this.prng.chance(1, 3);
    this.isPowerLoss ||= this.mustReboot;
    this.mustReboot = false;
    if (this.isPowerLoss) drive.crash(disk);
    else drive.kill(disk);
    trace(`${gone.kind}, ${this.isPowerLoss ? 'without power' : 'with power'}`);
  }

  /** Boots the member after a pause; a quarter of the boots end early, and half of the first. */
  restart(): void {
    const { world, pace } = this.options;
    this.stayDown();
    this.nextStart = world.after(this.prng.between(1, pace.downMsMax) * 1000, () => this.boot());
  }

  /** The start that was to come does not. */
  stayDown(): void {
    if (this.nextStart !== undefined) this.nextStart.isCancelled = true;
  }

  private boot(): void {
    this.hasFailed = this.isFull;
    this.isPowerLoss = this.prng.chance(1, 2);
    const isFirst = this.options.member().boots === 0;
    if (!this.isCalm && this.prng.chance(1, isFirst ? 2 : 4)) this.setBootTrap(isFirst);
    this.failedWrites = new FailedWrites(this.options);
    this.options.member().start();
  }

  /** A member ends itself only when its disk failed: nothing else beyond its help is simulated. */
  private judgeEnd(gone: Gone): void {
    if (gone.kind === 'refused' && !this.hasFailed && !this.options.mayRefuse?.(gone.message)) {
      violation(`it does not start: ${gone.message}`);
    }
    if (gone.kind === 'stopped itself' && !this.hasFailed) {
      violation(`it stopped itself: ${gone.message}`);
    }
    if (gone.kind !== 'failed') return;
    if (this.hasFailed && gone.error instanceof DiskError) return;
    throw gone.error;
  }

  private strike(): void {
    if (this.isCalm) return;
    if (this.options.member().isRunning) {
      let drawn = this.prng.below(this.weights);
      for (const [weight, fault] of this.faults) {
        drawn -= weight;
        if (drawn >= 0) continue;
        fault();
        break;
      }
    }
    this.later(() => this.strike());
  }

  private later(run: () => void): void {
    const { world, pace } = this.options;
    world.after(this.prng.between(pace.pauseMsMin, pace.pauseMsMax) * 1000, run);
  }

  private crashInRush(kind: 'power loss' | 'kill'): void {
    const { boots } = this.options.member();
    const rushUs = this.prng.between(200, RUSH_US_MAX);
    this.options.rush(rushUs);
    this.options.world.after(this.prng.below(rushUs), () => {
      if (this.options.member().boots === boots && this.options.member().isRunning) {
        this.crash(kind);
      }
    });
  }

  private stop(): void {
    this.note('stop');
    this.options.member().stop();
    // Sometimes the power does not wait for it.
    if (!this.prng.chance(1, 3)) return;
    const { boots } = this.options.member();
    this.options.world.after(this.prng.below(30_000), () => {
      if (this.options.member().boots === boots && this.options.member().isRunning) {
        this.crash('power loss');
      }
    });
  }

  private slowDisk(): void {
    this.slowFactor = this.prng.between(5, SLOW_FACTOR_MAX);
    this.isOnlyWalSlow = this.slowFactor % 3 === 0;
    this.note(`${this.isOnlyWalSlow ? 'WAL' : 'disk'} ${this.slowFactor} times slower`);
    this.options.world.after(this.prng.between(50, SLOW_MS_MAX) * 1000, () => {
      this.slowFactor = 1;
    });
  }

  /** Hardly any room is left for a while. */
  private fillDisk(): void {
    const { drive, world } = this.options;
    if (this.isFull) return;
    this.isFull = true;
    this.hasFailed = true;
    drive.capacityBytes = drive.usedBytes() + this.prng.below(ROOM_BYTES_MAX);
    this.note(`the disk is full at ${drive.capacityBytes} bytes`);
    world.after(this.prng.between(50, FULL_MS_MAX) * 1000, () => this.emptyDisk());
  }

  private emptyDisk(): void {
    this.isFull = false;
    this.options.drive.capacityBytes = Number.POSITIVE_INFINITY;
  }

  /** Somebody, or NTP, sets the wall clock of this life. */
  private setClock(): void {
    const stepS = this.prng.between(-CLOCK_STEP_S_MAX, CLOCK_STEP_S_MAX);
    this.note(`the clock is set by ${stepS} s`);
    this.options.member().stepWallClock(stepS * 1_000_000);
  }

  private breakConnections(): void {
    this.note('connections break');
    this.options.breakConnections();
  }

  private setTrap(kind: 'crash' | 'error', kinds: readonly DiskOperationKind[] | undefined): void {
    const isRare = kinds === RARE;
    const trap: Trap = {
      kinds,
      operationsLeft: this.prng.between(1, isRare ? 4 : TRAP_OPERATIONS_MAX),
      verdict: kind === 'crash' ? this.crashVerdict() : this.errorVerdict(),
    };
    this.trap = trap;
    this.isPowerLoss = this.prng.chance(2, 3);
    this.options.world.after(TRAP_MS_MAX * 1000, () => {
      if (this.trap === trap) this.trap = undefined;
    });
  }

  private setBootTrap(isFirst: boolean): void {
    const isFounding = isFirst && this.prng.chance(1, 2);
    const foundingMax = isFounding ? FOUNDING_OPERATIONS_MAX : JOINING_OPERATIONS_MAX;
    const operationsLeft = this.prng.between(1, isFirst ? foundingMax : BOOT_OPERATIONS_MAX);
    this.trap = { kinds: undefined, operationsLeft, verdict: this.crashVerdict() };
  }

  private crashVerdict(): DiskVerdict {
    return { kind: 'crash', when: WHENS[this.prng.below(WHENS.length)] ?? 'before' };
  }

  private errorVerdict(): DiskVerdict {
    return { kind: 'error', code: this.prng.chance(1, 2) ? 'EIO' : 'ENOSPC' };
  }

  private judge(operation: DiskOperation): DiskVerdict | undefined {
    const { trap } = this;
    if (trap === undefined) return undefined;
    if (trap.kinds !== undefined && !trap.kinds.includes(operation.kind)) return undefined;
    if (trap.path?.test(operation.path) === false) return undefined;
    if (--trap.operationsLeft > 0) return undefined;
    this.trap = undefined;
    const { verdict } = trap;
    const what = verdict.kind === 'error' ? verdict.code : `dies ${verdict.when}`;
    this.note(`${operation.kind} ${operation.path}: ${what}`);
    this.hasFailed ||= verdict.kind === 'error';
    this.mustReboot ||= verdict.kind === 'error' && operation.kind === 'sync';
    // Only the power tears what is being written.
    this.isPowerLoss ||= verdict.kind === 'crash' && verdict.when === 'torn';
    return verdict;
  }

  private note(line: string): void {
    this.count++;
    this.options.trace(`fault: ${line}`);
  }
}
