// One disk operation of the script fails, and the run begins again for the next one. A member whose
// log or database failed gives no answer any more and ends itself; what it leaves must serve all
// that was acknowledged. Some failures concern nothing that was promised: then it may go on.

import assert from 'node:assert/strict';
import { createPrng } from '../../src/host/prng.js';
import type { DiskOperation, DiskVerdict } from '../../src/sim/world/disk-faults.js';
import { violation } from '../../src/sim/violation.js';
import { fillPieceBytes } from '../../src/storage/wal/wal-spare.js';
import { judgeRemains } from '../harness/crashes/remains.js';
import { completeSeed, Script } from '../harness/crashes/script.js';
import { PATHS, SEGMENT_BYTES } from '../harness/crashes/session.js';

export type DiskFault = 'EIO' | 'ENOSPC' | 'short write';

const ZEROS_BYTES = fillPieceBytes(SEGMENT_BYTES);

const VERDICTS: Readonly<Record<DiskFault, DiskVerdict>> = {
  EIO: { kind: 'error', code: 'EIO' },
  ENOSPC: { kind: 'error', code: 'ENOSPC' },
  'short write': { kind: 'error', code: 'EIO', isShortWrite: true },
};

export interface FaultSweepResult {
  faults: number;
  /** Of these: the member went on to the end of the script. */
  survived: number;
  readonly violations: string[];
}

/** Fails each of these operations of the script in turn. The seed, or the next complete one. */
export function sweepFaults(
  from: number,
  fault: DiskFault,
  isStop: (operation: number) => boolean,
): FaultSweepResult {
  const seed = completeSeed(from);
  const result: FaultSweepResult = { faults: 0, survived: 0, violations: [] };
  for (const operation of operationsOf(seed)) {
    if (!isStop(operation.number)) continue;
    if (fault === 'short write' && operation.kind !== 'write') continue;
    result.faults++;
    try {
      if (new FaultyRun(seed, fault, operation).run()) result.survived++;
    } catch (error) {
      const { number, kind, path } = operation;
      result.violations.push(`${fault} at operation ${number}, ${kind} ${path}: ${String(error)}`);
    }
  }
  return result;
}

/** One line of figures; fails if anything was lost, or answered too late. */
export function assertFaultsSwept(fault: DiskFault, result: FaultSweepResult): void {
  const { faults, survived, violations } = result;
  console.log(`${fault}: faults ${faults}, survived ${survived}, violations ${violations.length}`);
  assert.ok(faults > 0);
  assert.deepEqual(violations, []);
}

/** What the script does when all goes well: until something fails, a run does the same. */
function operationsOf(seed: number): readonly DiskOperation[] {
  const operations: DiskOperation[] = [];
  const judge = (operation: DiskOperation): undefined => void operations.push(operation);
  new Script({ seed, faults: { judge } }).run();
  return operations;
}

class FaultyRun {
  private readonly seed: number;
  private readonly fault: DiskFault;
  private readonly operation: DiskOperation;
  private readonly script: Script;
  private hasHeard = false;
  private isReadAgain = false;
  private isHeardInStop = false;

  constructor(seed: number, fault: DiskFault, operation: DiskOperation) {
    this.seed = seed;
    this.fault = fault;
    this.operation = operation;
    this.script = new Script({
      seed,
      faults: {
        judge: (present) => (this.fails(present) ? VERDICTS[fault] : undefined),
        see: (present, moment) => {
          if (moment !== 'after') return;
          if (this.fails(present)) {
            this.hasHeard = !this.isFirstOfTwo(present);
            this.isHeardInStop = this.script.isStopping;
          } else if (this.hasHeard) this.isReadAgain ||= this.repeatsRead(present);
        },
      },
      answered: ({ code }) => {
        if (code === 0 && !this.mayGoOn()) violation('it answers afterwards');
      },
    });
  }

  /** Whether the member went on to the end. */
  run(): boolean {
    const hasSurvived = this.script.run();
    if (hasSurvived && !this.mayGoOn()) violation('it does not stop itself');
    const { drive, ledger } = this.script;
    // What a failed sync left in the page cache is on no platter, and no program can tell.
    drive.crash(createPrng(this.seed).stream(`${this.operation.number}`));
    judgeRemains({ drive, ledger, seed: this.seed, where: 'the next start' });
    return hasSurvived;
  }

  private fails(present: DiskOperation): boolean {
    const { number, kind, path, positionBytes } = this.operation;
    if (present.number <= number) return present.number === number;
    const isAgain = present.path === path && present.positionBytes === positionBytes;
    return this.isTriedAgain() && present.kind === kind && isAgain;
  }

  /** Boot's second pass reads runs of pages, so its read can start before the one that failed. */
  private repeatsRead(present: DiskOperation): boolean {
    const { kind, path, positionBytes, sizeBytes } = this.operation;
    const startsBefore = present.positionBytes < positionBytes;
    const coversAll = present.positionBytes + present.sizeBytes >= positionBytes + sizeBytes;
    const isCovered = present.positionBytes === positionBytes || (startsBefore && coversAll);
    const isSamePlace = present.path === path && isCovered;
    return kind === 'read' && present.kind === kind && isSamePlace;
  }

  /** The log takes the room of its next segment, and finds that there is none either. */
  private isTriedAgain(): boolean {
    const { kind, path } = this.operation;
    return this.fault === 'ENOSPC' && kind === 'write' && path.endsWith('.wal') && !this.isAhead();
  }

  private isFirstOfTwo({ number }: DiskOperation): boolean {
    return number === this.operation.number && this.isTriedAgain();
  }

  /** It has not heard of it yet, or no room is left for what lies ahead of the log. */
  private mayGoOn(): boolean {
    // The index checkpoint and the checksum file are caches.
    if (this.operation.path === PATHS.checksumsPath) return true;
    if (this.operation.path.startsWith(PATHS.indexDir)) return true;
    if (this.isReadAgain) return true;
    // The WAL has no record of a snapshot file that a stop has interrupted.
    if (this.isHeardInStop && /snap$/.test(this.operation.path)) return true;
    return !this.hasHeard || (this.fault === 'ENOSPC' && this.isAhead());
  }

  private isAhead(): boolean {
    const { kind, path, positionBytes, sizeBytes } = this.operation;
    const isSpare = path.endsWith('/spare.tmp');
    const isZeros = sizeBytes === ZEROS_BYTES && positionBytes % ZEROS_BYTES === 0;
    if (kind !== 'write') return kind === 'open' && isSpare;
    return isZeros && (isSpare || path.endsWith('.wal'));
  }
}
