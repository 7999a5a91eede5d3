// Stops the scripted member at each of its disk operations, in each way in which a machine can stop
// there, and judges what is left. The script itself runs once: at each moment the drive is copied,
// the copy crashes, and a member is started from it, while the script waits and then goes on.
//
//   moment       before the operation · while the disk has it (it is torn) · after it
//   not synced   kept (the process was killed) · lost · drawn, sector by sector and name by name
//
// One start in so many is itself stopped at each of its disk operations, in one of these ways.

import assert from 'node:assert/strict';
import { createPrng, type Prng } from '../../../src/host/prng.js';
import type { MemberOptions } from '../../../src/config/member-options.js';
import type {
  DiskFaults,
  DiskMoment,
  DiskOperation,
  DiskOperationKind,
} from '../../../src/sim/world/disk-faults.js';
import type { SimDrive } from '../../../src/sim/world/sim-drive.js';
import type { Survival } from '../../../src/sim/world/sim-inode.js';
import { judgeRemains } from './remains.js';
import { Script, type ScriptCounters } from './script.js';

export const REMAINDERS = ['kept', 'lost', 'drawn'] as const;
type Remainder = (typeof REMAINDERS)[number];
const VIOLATIONS_MAX = 20;

/** Where an operation of a start may be stopped, if not before and after it. */
const MOMENTS: Partial<Readonly<Record<DiskOperationKind, readonly DiskMoment[]>>> = {
  read: ['before'],
  write: ['before', 'under way', 'after'],
};

export interface CrashSweepOptions {
  /** One that makes all that the counters want (`completeSeed`); what does not, fails as such. */
  readonly seed: number;
  readonly member?: Partial<MemberOptions>;
  readonly valueFactor?: number;
  /**
   * Whether the script is stopped at this operation (from 1), in this one of the nine ways (from
   * 0).
   */
  readonly isStop: (operation: number, way: number) => boolean;
  /** One start in so many is swept again; 0: none. */
  readonly sweptStartsOneIn: number;
}

export interface CrashSweepResult extends ScriptCounters {
  /** Of the nine. */
  ways: number;
  stops: number;
  /** Absent if none are swept. */
  stopsOfStarts?: number;
  readonly violations: string[];
}

export function sweepCrashes(options: CrashSweepOptions): CrashSweepResult {
  return new CrashSweep(options).run();
}

class CrashSweep {
  private readonly options: CrashSweepOptions;
  private readonly script: Script;
  private readonly violations: string[] = [];
  private readonly ways = new Set<number>();
  private stops = 0;
  private stopsOfStarts = 0;

  constructor(options: CrashSweepOptions) {
    this.options = options;
    this.script = new Script({
      seed: options.seed,
      ...(options.member && { member: options.member }),
      ...(options.valueFactor && { valueFactor: options.valueFactor }),
      faults: {
        judge: () => undefined,
        see: (operation, moment) => {
          // A read leaves the drive as it was before.
          const isNews = operation.kind !== 'read' || moment === 'before';
          if (isNews) this.stopAt(operation, moment);
        },
      },
    });
  }

  run(): CrashSweepResult {
    assert.ok(this.script.run(), 'the script runs to its end');
    this.guarded(() => this.script.ledger.close());
    const { stops, stopsOfStarts, violations } = this;
    const ofStarts = this.options.sweptStartsOneIn > 0 ? { stopsOfStarts } : {};
    return { ...this.script.counters, ways: this.ways.size, stops, ...ofStarts, violations };
  }

  private stopAt(operation: DiskOperation, moment: DiskMoment): void {
    for (const remainder of REMAINDERS) {
      const way = wayOf(moment, remainder);
      if (!this.options.isStop(operation.number, way)) continue;
      this.ways.add(way);
      this.stops++;
      const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
      const prng = createPrng(this.options.seed).stream(where);
      const { sweptStartsOneIn } = this.options;
      const isSwept = sweptStartsOneIn > 0 && prng.chance(1, sweptStartsOneIn);
      const drive = this.script.drive.copy();
      crash(drive, prng, { operation, moment, remainder });
      const faults = isSwept ? this.stopsOfStart(drive, where) : undefined;
      this.judge({ drive, where, prng, ...(faults && { faults }) });
    }
  }

  /** A start is stopped at each of its operations, once. */
  private stopsOfStart(drive: SimDrive, first: string): DiskFaults {
    return {
      judge: () => undefined,
      see: (operation, moment) => {
        const name = `${first}; then operation ${operation.number}`;
        const prng = createPrng(this.options.seed).stream(name);
        const moments = MOMENTS[operation.kind] ?? ['before', 'after'];
        if (moment !== moments[prng.below(moments.length)]) return;
        const remainder = REMAINDERS[prng.below(REMAINDERS.length)] ?? 'drawn';
        const where = `${first}; then ${nameOf(operation, moment)}, unsynced ${remainder}`;
        this.stopsOfStarts++;
        const copy = drive.copy();
        crash(copy, prng, { operation, moment, remainder });
        this.judge({ drive: copy, where, prng });
      },
    };
  }

  private judge(stop: { drive: SimDrive; where: string; prng: Prng; faults?: DiskFaults }): void {
    const { prng, ...remains } = stop;
    const { ledger } = this.script;
    this.guarded(() => judgeRemains({ ...remains, ledger, seed: prng.u32() }));
  }

  private guarded(judge: () => void): void {
    try {
      judge();
    } catch (error) {
      this.violations.push(error instanceof Error ? error.message : String(error));
      if (this.violations.length >= VIOLATIONS_MAX) throw new Error(this.violations.join('\n'));
    }
  }
}

/** One line of figures; fails if the script lacked something, or if anything was lost. */
export function assertSwept(result: CrashSweepResult): void {
  const { violations, ...figures } = result;
  const text = Object.entries(figures).map(([name, count]) => `${name} ${count}`);
  console.log(`${text.join(', ')}, violations ${violations.length}`);
  for (const [name, count] of Object.entries(figures)) assert.ok(count > 0, `${name} is 0`);
  assert.deepEqual(violations, []);
}

export interface Stop {
  readonly operation: DiskOperation;
  readonly moment: DiskMoment;
  readonly remainder: Remainder;
}

function wayOf(moment: DiskMoment, remainder: Remainder): number {
  const moments: readonly DiskMoment[] = ['before', 'under way', 'after'];
  return moments.indexOf(moment) * REMAINDERS.length + REMAINDERS.indexOf(remainder);
}

/** From now on the drive shows what a start after this stop finds. */
export function crash(drive: SimDrive, prng: Prng, { operation, moment, remainder }: Stop): void {
  if (moment === 'under way' && operation.kind !== 'sync') {
    const underWay: Survival = prng.chance(1, 2) ? 'first sectors' : 'some sectors';
    const done = { kept: 'all', lost: 'none', drawn: undefined } as const;
    const said = done[remainder];
    drive.crash(prng, { underWay, ...(said && { done: said }) });
  } else if (remainder === 'kept') drive.kill(prng);
  else if (remainder === 'lost') drive.crash(prng, { underWay: 'none', done: 'none' });
  else drive.crash(prng);
}

export function nameOf({ number, kind, path }: DiskOperation, moment: DiskMoment): string {
  return `${moment} operation ${number}, ${kind} ${path}`;
}
