// Long work in slices on the one thread that decides. While jobs are runnable, this room works at
// most one slice (SLICE_MS) at a time, then lets I/O and timers run, then goes on.
//
// Written over Clock and Timers alone, so that Node, unit tests and the simulator share it: a slice
// is an `after(0)`, which on every implementation runs only after the events that are ready.
//
// A request needs several event-loop iterations and waits for one slice in each. A slice is
// therefore only as long as the pause before it: short under a light load, full under a heavy one.
//
// Turns: the highest priority that has a runnable job goes first, within it round robin. So that a
// busy high priority does not starve the others for good, every FAIR_EVERY-th slice starts from the
// lowest priority instead.

import { assert } from '../base/assert.js';
import { SLICE_MS } from '../base/limits.js';
import type { Clock, Job, JobPriority, Jobs, SliceResult, Timers } from './host.js';

/** A job's slice when little else runs. Shorter ones spend too much time on switching. */
const SLICE_MIN_MS = 1;
/** The same for a tenant's reads: a put of another tenant waits for about three of them. */
const SLICE_BRIEF_MS = 0.2;

/** Every so many slices the lowest priority is asked first. */
const FAIR_EVERY = 8;
const RANKS: Readonly<Record<JobPriority, number>> = { high: 0, normal: 1, low: 2 };
const RANK_COUNT = 3;

type JobState = 'runnable' | 'running' | 'woken' | 'waiting' | 'over';

class SlicedJob implements Job {
  /** 'woken': `wake` was called while its slice ran, so a 'wait' of that slice does not count. */
  state: JobState = 'runnable';
  isBrief = false;
  readonly rank: number;
  readonly slice: (pastBudget: () => boolean) => SliceResult;
  private readonly owner: SlicedJobs;

  constructor(owner: SlicedJobs, rank: number, slice: (pastBudget: () => boolean) => SliceResult) {
    this.owner = owner;
    this.rank = rank;
    this.slice = slice;
  }

  wake(): void {
    if (this.state === 'running') this.state = 'woken';
    else if (this.state === 'waiting') this.owner.makeRunnable(this);
  }

  cancel(): void {
    this.state = 'over';
  }
}

class SlicedJobs implements Jobs {
  private readonly clock: Clock;
  private readonly timers: Timers;
  /** By rank; cancelled jobs are dropped when they come up. */
  private readonly queues: SlicedJob[][] = [];
  private isScheduled = false;
  /** End of the slice under way, on the monotonic clock. */
  private sliceEndUs = 0;
  /** The latest clock reading. Between slices, it is when the last one ended. */
  private lastReadUs = Number.NEGATIVE_INFINITY;
  /** The same for a brief job, and whether the last slice left runnable jobs. */
  private briefEndUs = 0;
  private isContinued = false;
  private sliceCount = 0;
  private readonly pastBudget: () => boolean;
  private readonly runSlice: () => void;

  constructor(clock: Clock, timers: Timers) {
    this.clock = clock;
    this.timers = timers;
    for (let rank = 0; rank < RANK_COUNT; rank++) this.queues.push([]);
    this.pastBudget = () => {
      this.lastReadUs = this.clock.monotonicUs();
      return this.lastReadUs >= this.sliceEndUs;
    };
    this.runSlice = () => this.workOneSlice();
  }

  start(
    priority: JobPriority,
    slice: (pastBudget: () => boolean) => SliceResult,
    isBrief = false,
  ): Job {
    const job = new SlicedJob(this, RANKS[priority], slice);
    job.isBrief = isBrief;
    this.makeRunnable(job);
    return job;
  }

  makeRunnable(job: SlicedJob): void {
    job.state = 'runnable';
    this.queueOf(job.rank).push(job);
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.timers.after(0, this.runSlice);
  }

  /** Several short jobs may share one slice; a long one fills it alone. */
  private workOneSlice(): void {
    this.isScheduled = false;
    const nowUs = this.clock.monotonicUs();
    const pauseUs = nowUs - this.lastReadUs;
    this.sliceEndUs = nowUs + Math.min(Math.max(pauseUs, SLICE_MIN_MS * 1000), SLICE_MS * 1000);
    // A pause without runnable jobs says nothing about the load.
    this.briefEndUs = nowUs + Math.max(this.isContinued ? pauseUs : 0, SLICE_BRIEF_MS * 1000);
    this.isContinued = false;
    this.sliceCount++;
    let isLowestFirst = this.sliceCount % FAIR_EVERY === 0;
    do {
      const job = this.takeNext(isLowestFirst);
      if (job === undefined) return;
      // Once per slice: what is left of it goes by priority again.
      isLowestFirst = false;
      this.runJob(job);
    } while (!this.pastBudget());
    this.isContinued = this.queues.some((queue) => queue.length > 0);
    if (this.isContinued) this.schedule();
  }

  private runJob(job: SlicedJob): void {
    job.state = 'running';
    if (job.isBrief) this.sliceEndUs = Math.min(this.sliceEndUs, this.briefEndUs);
    const result = job.slice(this.pastBudget);
    const state = stateOf(job);
    if (state === 'over') return;
    if (result === 'done') job.state = 'over';
    else if (result === 'again' || state === 'woken') this.makeRunnable(job);
    else job.state = 'waiting';
  }

  private takeNext(isLowestFirst: boolean): SlicedJob | undefined {
    for (let i = 0; i < RANK_COUNT; i++) {
      const queue = this.queueOf(isLowestFirst ? RANK_COUNT - 1 - i : i);
      for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
        if (job.state === 'runnable') return job;
      }
    }
    return undefined;
  }

  private queueOf(rank: number): SlicedJob[] {
    const queue = this.queues[rank];
    assert(queue !== undefined, 'a job must have one of the three priorities');
    return queue;
  }
}

/** Read through a call: the compiler cannot know that the slice may have changed it. */
function stateOf(job: SlicedJob): JobState {
  return job.state;
}

export function createJobs(clock: Clock, timers: Timers): Jobs {
  return new SlicedJobs(clock, timers);
}
