// Stops a member at each operation on its database files during a defragmentation, while clients
// write, in each way in which a machine can stop there; and lets each of these operations fail.
// (Those on the log are the other sweeps'.)
//
// What a stop has left is judged as in the other sweeps: the database under its name is a whole
// one, a start serves all that was acknowledged, and nothing of the new file is left beside it.
// After a failure the member goes on with the file that it had, or stops itself and leaves as much.

import assert from 'node:assert/strict';
import { createPrng } from '../../src/host/prng.js';
import type {
  DiskFaults,
  DiskMoment,
  DiskOperation,
  DiskVerdict,
} from '../../src/sim/world/disk-faults.js';
import { decodeResponse } from '../../src/sim/checkers/history.js';
import { SimDrive } from '../../src/sim/world/sim-drive.js';
import { newCompactionRequest, newPutRequest } from '../../src/wire/gen/etcdserverpb.js';
import { crash, nameOf, REMAINDERS } from '../harness/crashes/crash-sweep.js';
import { Ledger } from '../harness/crashes/ledger.js';
import { judgeRemains } from '../harness/crashes/remains.js';
import { PATHS, Session } from '../harness/crashes/session.js';

const DEFRAGMENT = {
  path: '/etcdserverpb.Maintenance/Defragment',
  bytes: new Uint8Array(0),
  timeoutMs: 30_000,
};
const CLIENTS = 3;
const KEYS = 12;
const VALUE_BYTES = 20_000;
const PUTS_BEFORE = 60;
const PUTS_MEANWHILE_MIN = 10;

/** A member with many free pages, which is defragmented while clients write. */
class Run {
  readonly drive = new SimDrive();
  readonly ledger = new Ledger();
  readonly session: Session;
  /** The defragmentation is under way. */
  isSwept = false;
  /** Of the defragmentation; undefined: it was not given. */
  answer: string | undefined;
  private readonly prng;
  private underWay = 0;

  constructor(seed: number, faults: DiskFaults) {
    this.prng = createPrng(seed);
    this.session = new Session({
      ...{ seed, drive: this.drive },
      faults: {
        judge: (operation) => (this.isOfIt(operation) ? faults.judge(operation) : undefined),
        see: (operation, moment) => {
          if (this.isOfIt(operation)) faults.see?.(operation, moment);
        },
      },
      events: { published: ({ revision, changes }) => this.ledger.publish(revision, changes) },
    });
  }

  /** False: the member has ended itself. */
  run(): boolean {
    const { session, ledger } = this;
    session.start();
    let puts = PUTS_BEFORE;
    this.write(() => puts-- <= 0);
    if (!this.settle()) return false;
    const revision = ledger.acknowledgedRevision;
    session.answerTo({ kind: 'compaction', message: newCompactionRequest({ revision }) });
    ledger.acknowledgedCompaction = revision;
    session.world.run(5_000_000);
    return this.defragment();
  }

  private isOfIt({ kind, path }: DiskOperation): boolean {
    return this.isSwept && kind !== 'read' && path.startsWith(PATHS.snapDir);
  }

  private defragment(): boolean {
    const { session } = this;
    this.isSwept = true;
    this.answer = undefined;
    session.member.call(DEFRAGMENT, ({ message }) => {
      this.answer = message;
    });
    let puts = PUTS_MEANWHILE_MIN;
    this.write(() => puts-- <= 0 && this.answer !== undefined);
    const isOver = this.settle();
    this.isSwept = false;
    return isOver;
  }

  private settle(): boolean {
    const { session } = this;
    session.advance(() => this.underWay === 0 || session.gone !== undefined, 'the writes');
    return session.gone === undefined;
  }

  private write(isEnough: () => boolean): void {
    const next = (): void => {
      if (isEnough() || this.session.gone !== undefined) return;
      this.underWay++;
      const value = new Uint8Array(this.prng.below(VALUE_BYTES)).fill(this.underWay);
      const message = newPutRequest({ key: `key ${this.prng.below(KEYS)}`, value });
      this.session.ask({ kind: 'put', message }, ({ code, bytes }) => {
        this.underWay--;
        if (code !== 0) return;
        const revision = decodeResponse('put', bytes).message.header?.revision ?? 0;
        this.ledger.acknowledgedRevision = Math.max(this.ledger.acknowledgedRevision, revision);
        next();
      });
    };
    for (let i = 0; i < CLIENTS; i++) next();
  }
}

/** What a start has made of what was left. */
function judge(run: Run, drive: SimDrive, where: string): void {
  judgeRemains({ drive, ledger: run.ledger, seed: 1, where });
  const names = [...drive.tree.list(PATHS.snapDir)].filter((name) => name.startsWith('db'));
  assert.deepEqual(names, ['db'], where);
}

/** `isStop` counts from 0 over all ways at all operations. */
export function sweepDefragmentation(seed: number, isStop: (way: number) => boolean): number {
  let waysCount = 0;
  let stops = 0;
  const see = (operation: DiskOperation, moment: DiskMoment): void => {
    for (const remainder of REMAINDERS) {
      if (!isStop(waysCount++)) continue;
      stops++;
      const where = `${nameOf(operation, moment)}, unsynced ${remainder}`;
      const copy = run.drive.copy();
      crash(copy, createPrng(seed).stream(where), { operation, moment, remainder });
      judge(run, copy, where);
    }
  };
  const run: Run = new Run(seed, { judge: () => undefined, see });
  assert.ok(run.run());
  assert.equal(run.answer, '');
  run.ledger.close();
  return stops;
}

export interface FaultResult {
  /** Operations that failed, one in each run. */
  faults: number;
  /** The member has stopped itself. */
  stopped: number;
}

export function sweepDefragmentationFaults(
  code: 'EIO' | 'ENOSPC',
  isFault: (operation: number) => boolean,
): FaultResult {
  const result: FaultResult = { faults: 0, stopped: 0 };
  for (let number = 1; ; number++) {
    if (!isFault(number)) continue;
    let count = 0;
    let where = '';
    const judgeOperation = (operation: DiskOperation): DiskVerdict | undefined => {
      if (++count !== number) return undefined;
      where = `${code} at ${nameOf(operation, 'before')}`;
      return { kind: 'error', code };
    };
    const run = new Run(1, { judge: judgeOperation });
    const isRunning = run.run();
    if (where === '') return result;
    result.faults++;
    if (!isRunning) result.stopped++;
    run.drive.crash(createPrng(number));
    judge(run, run.drive, where);
  }
}
