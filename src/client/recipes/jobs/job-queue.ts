// A work queue that delivers each job at least once: `client.jobQueue(name)`. See job-keys.ts for its
// keys, and dispatcher.ts for how jobs reach the workers.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import {
  asFunction,
  asName,
  type Check,
  checkOptions,
  REQUEST_CHECKS,
  rejectArgument,
} from '../../calls/arguments.js';
import type { Caller, RequestOptions } from '../../calls/calls.js';
import type { KeySpace } from '../../calls/keys.js';
import { del, get, list, type Operation, put } from '../../calls/operations.js';
import type { Unchecked } from '../../calls/unchecked.js';
import { exists, missing } from '../../keyspace/txn.js';
import { encodeJsonData } from '../json-data.js';
import { Recipe } from '../recipe.js';
import type { Job } from './job.js';
import { type BatchWrite, type JobBatches, writeBatches } from './job-batches.js';
import { type JobHistory, JobKeys, timedKey } from './job-keys.js';
import { WORK_CHECKS, Worker, type WorkOptions } from './worker.js';

/** The options of `jobQueue.enqueue()`. */
export interface EnqueueOptions extends RequestOptions {
  /** Nothing is added while the queue has a job with this ID, or had one in the last five minutes. */
  readonly id?: string | undefined;
}

/** The number of jobs in each state. */
export interface JobCounts {
  readonly waiting: number;
  readonly active: number;
  /** Those that wait for another attempt. */
  readonly delayed: number;
  readonly dead: number;
}

/** A job that is no longer attempted. */
export interface DeadLetter<Data = Unchecked> {
  readonly id: string;
  readonly data: Data;
  /** The last error, as text. */
  readonly error: string;
}

const ID_LENGTH_MAX = 512;

const asJobId: Check<string> = (value, name) => {
  const id = asName(value, name);
  if (id.length <= ID_LENGTH_MAX) return id;
  return rejectArgument(name, `a string of at most ${ID_LENGTH_MAX} characters`, value);
};

const ENQUEUE_CHECKS = { id: asJobId, ...REQUEST_CHECKS };

/** A work queue that delivers each job at least once, from `client.jobQueue()`. */
export class JobQueue<Data = Unchecked> extends Recipe {
  private readonly keys = new JobKeys(this.name);

  /** Adds a job, and resolves with its ID. `data` is stored as JSON. Retries while members fail. */
  async enqueue(data: Data, options?: EnqueueOptions): Promise<string> {
    const { caller, keys, space } = this;
    const limits = checkOptions(options, ENQUEUE_CHECKS);
    const id = limits.id ?? this.newId();
    const value = encodeJsonData(data, 'data');
    const jobKey = keys.job(id);
    const sizeBytes = value.length + 4 * space.key(jobKey, 'options.id').length;
    const operations = [put(jobKey, value), this.putWaiting(id)];
    const step = { condition: missing(jobKey), operations, isCertain: limits.id === undefined };
    const item = { jobKey, step, sizeBytes };
    await caller.part(Producer).batchesOf(space, keys).add(item, caller.withTimeout(limits));
    return id;
  }

  /**
   * Runs `handler` for each job. The job is finished when the handler returns, and attempted again if it
   * throws. Resolves after `options.signal` has aborted or the client was closed. Rejects with an error
   * that a retry cannot fix.
   */
  async work(handler: (job: Job<Data>) => unknown, options?: WorkOptions<Data>): Promise<void> {
    const { caller, space, keys } = this;
    asFunction(handler, 'handler');
    await new Worker({ caller, space }, keys, handler, checkOptions(options, WORK_CHECKS)).run();
  }

  /** The number of jobs in each state, at one revision. */
  async counts(options?: RequestOptions): Promise<JobCounts> {
    const { keys } = this;
    const then = [keys.waiting, keys.active, keys.delayed, keys.dead].map((prefix) =>
      list({ prefix }, { limit: 1, keysOnly: true }),
    );
    const { results } = await this.kv.txn({ then }, options);
    const [waiting, active, delayed, dead] = results.map(({ count }) => count);
    return { waiting, active, delayed, dead };
  }

  /** The dead letters in the order of their IDs, for `for await`. */
  async *deadLetters(options?: RequestOptions): AsyncGenerator<DeadLetter<Data>, void, undefined> {
    const { keys } = this;
    const limits = checkOptions(options);
    for await (const entries of this.kv.scan({ prefix: keys.dead }, limits)) {
      for (const entry of entries) {
        const id = entry.key.slice(keys.dead.length);
        const steps = { if: [exists(entry.key)], then: [get(keys.job(id))] };
        const [job] = (await this.kv.txn(steps, limits)).results;
        const { error = '' } = entry.json<JobHistory>();
        if (job !== undefined) yield { id, data: job.json<Data>(), error };
      }
    }
  }

  /** Returns a dead letter to the queue with all its attempts. Resolves with whether it existed. */
  async retry(id: string, options?: RequestOptions): Promise<boolean> {
    const key = this.keys.dead + asJobId(id, 'id');
    return this.writeIf(exists(key), [del(key), this.putWaiting(id)], checkOptions(options));
  }

  /** Deletes a dead letter, which frees its ID. Resolves with whether it existed. */
  async discard(id: string, options?: RequestOptions): Promise<boolean> {
    const key = this.keys.dead + asJobId(id, 'id');
    return this.writeIf(exists(key), [del(key), del(this.keys.job(id))], checkOptions(options));
  }

  private putWaiting(id: string): Operation<unknown> {
    const timeUs = this.caller.part(Producer).nextTimeUs();
    const history: JobHistory = { timeUs, failures: 0, losses: 0 };
    return put(timedKey(this.keys.waiting, timeUs, id), JSON.stringify(history));
  }

  /** Begins with the time, so that the keys of new jobs are adjacent in the server's index. */
  private newId(): string {
    const { clock, random } = this.caller.connection.host;
    const parts = [Math.floor(clock.wallUs()), random.u32(), random.u32()];
    return parts.map((part) => part.toString(36)).join('-');
  }
}

/** What the job queues of one client share. */
class Producer {
  private readonly caller: Caller;
  /** Of the queues with an enqueue in flight. */
  private readonly batches = new Map<string, JobBatches<BatchWrite, void>>();
  private lastTimeUs = 0;

  constructor(caller: Caller) {
    this.caller = caller;
  }

  batchesOf(space: KeySpace, keys: JobKeys): JobBatches<BatchWrite, void> {
    const { caller } = this;
    const prefix = space.key(keys.state);
    const known = this.batches.get(prefix);
    if (known !== undefined) return known;
    const found = writeBatches({ caller, space }, []);
    found.onIdle = () => this.batches.delete(prefix);
    this.batches.set(prefix, found);
    return found;
  }

  /** Strictly increasing, which keeps the jobs of one client in order. */
  nextTimeUs(): number {
    const nowUs = Math.floor(this.caller.connection.host.clock.wallUs());
    this.lastTimeUs = Math.max(this.lastTimeUs + 1, nowUs);
    return this.lastTimeUs;
  }
}
