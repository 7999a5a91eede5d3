// Work that may be short or long, on the one thread that decides.
//
// A piece of work is tried at once with a small allowance. If that is enough, its answer is there
// before the call returns; if not, it goes on as a job, in slices, with the leaf pages of the
// values it needs brought into the page cache before they are read.
//
// A work object keeps its own position. `run` goes on until it is done, the slice is over, or
// values should be fetched first; between two runs anything may have changed but what its pin
// protects.

import { type CostAccount, charge } from '../base/cost.js';
import { MVCC_VALUES_AT_ONCE, MVCC_VISITS_AT_ONCE } from '../base/limits.js';
import type { Job, JobPriority, Jobs } from '../host/host.js';

/** 'fetch': the values of the next batch are wanted; the runner calls `fetch`, then `run` again. */
export type Progress = 'done' | 'again' | 'fetch';

/** Index records between two looks at the clock. */
const VISITS_PER_CHECK = 128;
/** Reading, copying or hashing so many bytes costs about as much as looking at one: 2 ms a MiB. */
const BYTES_PER_VISIT = 64;
/** Reading a value costs about as much as looking at this many index records. */
export const VISITS_PER_VALUE = 16;

/** What a run may use up. */
export class Slice {
  /** Values that may be read without a fetch; a job has none, it fetches. */
  valuesLeft: number;
  private visitsLeft: number;
  private readonly pastBudget: (() => boolean) | undefined;
  private readonly account: CostAccount | undefined;

  /** Without `pastBudget`: the first try, bounded by counting. */
  constructor(pastBudget: (() => boolean) | undefined, account?: CostAccount) {
    this.pastBudget = pastBudget;
    this.account = account;
    this.visitsLeft = pastBudget === undefined ? MVCC_VISITS_AT_ONCE : VISITS_PER_CHECK;
    this.valuesLeft = pastBudget === undefined ? MVCC_VALUES_AT_ONCE : 0;
  }

  /** False: a record of this size alone is more than the first try may copy; as a job it may. */
  allows(recordBytes: number): boolean {
    return this.pastBudget !== undefined || recordBytes < this.visitsLeft * BYTES_PER_VISIT;
  }

  /** Counts `visits`, and the bytes of a record that was read meanwhile; true: stop here. */
  isOverWith(visits: number, recordBytes: number): boolean {
    return this.isOver(visits + Math.floor(recordBytes / BYTES_PER_VISIT));
  }

  /** Charges the client for work that does not shorten the slice. */
  charge(units: number): void {
    charge(this.account, units);
  }

  /** Counts `visits`, and charges the client `units` for them; true: stop here. */
  isOver(visits: number, units = visits): boolean {
    charge(this.account, units);
    this.visitsLeft -= visits;
    if (this.visitsLeft > 0) return false;
    if (this.pastBudget === undefined || this.pastBudget()) return true;
    this.visitsLeft = VISITS_PER_CHECK;
    return false;
  }
}

export interface Work {
  /** It is a tenant's read, whose slices must hardly delay other tenants. */
  readonly isBrief?: boolean;
  run(slice: Slice): Progress;
  /** Brings the next values into the page cache; `done` in a later event. Writes wait for urgent ones. */
  fetch(done: () => void, isUrgent?: boolean): void;
}

/** Something under way that can be given up; its callback is then never called. */
export interface Pending {
  cancel(): void;
}

/** Tries `work` at once: true if it is done. */
export function tryNow(work: Work, account?: CostAccount): boolean {
  return work.run(new Slice(undefined, account)) === 'done';
}

/** Goes on with `work` as a job. */
export function runAsJob(
  jobs: Jobs,
  priority: JobPriority,
  work: Work,
  done: () => void,
  account?: CostAccount,
): Pending {
  let isFetching = false;
  let isCancelled = false;
  const job: Job = jobs.start(
    priority,
    (pastBudget) => {
      if (isFetching) return 'wait';
      const progress = work.run(new Slice(pastBudget, account));
      if (progress === 'done') {
        done();
        return 'done';
      }
      if (progress === 'again') return 'again';
      isFetching = true;
      work.fetch(() => {
        isFetching = false;
        if (!isCancelled) job.wake();
      }, priority === 'high');
      return 'wait';
    },
    work.isBrief,
  );
  return {
    cancel(): void {
      isCancelled = true;
      job.cancel();
    },
  };
}
