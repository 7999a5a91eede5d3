// The keys of a job queue. Until it is finished, a job has its data and exactly one entry.
//
//   NAME/_jobs/ID                     the data; for a finished job, its last token under a lease
//   NAME/_state/waiting/TIME/ID       the entry of a new job; TIME is in microseconds
//   NAME/_state/delayed/TIME/ID       the entry of a job that runs again at TIME
//   NAME/_state/active/WORKER/ID      the entry of a claimed job
//   NAME/_dead/ID                     the entry of a dead letter
//   NAME/_state/workers/RANDOM/WORKER the capacity of a worker, under its session
//   NAME/_state/epoch                 written by each transaction of the dispatcher
//   NAME/_dispatcher/                 the election of the dispatcher
//
// The underscores keep these keys apart from those of a queue with a name such as NAME/jobs.

import { digits } from '../topic-keys.js';

/** The value of an entry, as JSON. */
export interface JobHistory {
  /** The time of its waiting entry, where a claim that is given up returns. */
  readonly timeUs: number;
  /** The runs in which the handler threw. */
  readonly failures: number;
  /** The claims that ended with their worker's session. See `SHARED_LOSSES_MAX`. */
  readonly losses: number;
  /** Only in a dead letter. */
  readonly error?: string;
}

/** The value of a worker's key, as JSON. */
export interface Capacity {
  /** The jobs that it can run at a time. */
  readonly slots: number;
  /** The claims that it accepts beyond those. */
  readonly prefetch: number;
}

/**
 * A lost session does not show which of its jobs was at fault, if any. After this many losses a job therefore
 * runs alone, and only its worker counts further ones, just before each run.
 */
export const SHARED_LOSSES_MAX = 5;
/** A job with this many losses becomes a dead letter. */
export const LOSSES_MAX = 10;

export function mustRunAlone({ losses }: JobHistory): boolean {
  return losses >= SHARED_LOSSES_MAX;
}

export const NO_CAPACITY = JSON.stringify({ slots: 0, prefetch: 0 });

export class JobKeys {
  readonly name: string;
  readonly state: string;
  readonly waiting: string;
  readonly delayed: string;
  readonly active: string;
  readonly workers: string;
  readonly epoch: string;
  readonly dead: string;
  readonly dispatcher: string;

  constructor(name: string) {
    this.name = name;
    this.state = `${name}/_state/`;
    this.waiting = `${this.state}waiting/`;
    this.delayed = `${this.state}delayed/`;
    this.active = `${this.state}active/`;
    this.workers = `${this.state}workers/`;
    this.epoch = `${this.state}epoch`;
    this.dead = `${name}/_dead/`;
    this.dispatcher = `${name}/_dispatcher`;
  }

  job(id: string): string {
    return `${this.name}/_jobs/${id}`;
  }

  claimsOf(worker: string): string {
    return `${this.active}${worker}/`;
  }
}

/** The key of a waiting or delayed entry. Its ID is ASCII, so that it sorts as text as it does in etcd. */
export function timedKey(prefix: string, timeUs: number, id: string): string {
  const time = digits(Math.min(Math.floor(timeUs), Number.MAX_SAFE_INTEGER));
  return `${prefix}${time}/${id.replace(/[^ -$&-~]+/g, encodeURIComponent)}`;
}

export function idOfTimed(prefix: string, key: string): string {
  return decodeURIComponent(splitEntry(prefix, key).id);
}

/** Splits the key of an entry into its time or worker, and the job's ID. */
export function splitEntry(prefix: string, key: string): { place: string; id: string } {
  const slash = key.indexOf('/', prefix.length);
  return { place: key.slice(prefix.length, slash), id: key.slice(slash + 1) };
}

/** A worker is named after the lease of its session. */
export function workerOf(key: string): string {
  return key.slice(key.lastIndexOf('/') + 1);
}
