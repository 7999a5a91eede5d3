// Clients that write and read through all members of a cluster, whatever happens to it, and the
// ledger of what they were told.
//
// Every key is put once: who got no answer goes on with the next key, so a key that is there twice
// was doubled by the servers. What is judged at once: a write's revision is above that of every
// write acknowledged before it began, and a linearizable read is not older than those either.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { Client, EtcdError } from '../../src/client/client.js';
import type { ResponseHeader } from '../../src/wire/gen/etcdserverpb.js';

export interface FireOptions {
  /** For each of the endpoints. */
  readonly writers: number;
  readonly readers: number;
  /** Of a call; then its client goes on with the next. */
  readonly timeoutMs: number;
  /** Short, so that a member that was stopped finds questions that are young. */
  readonly readTimeoutMs: number;
}

const MANY: FireOptions = { writers: 40, readers: 6, timeoutMs: 2000, readTimeoutMs: 300 };
const READ_PAUSE_MS = 5;

/** Of one member, or of several that its clients know. */
type Endpoints = string | readonly string[];

interface Write {
  readonly key: string;
  readonly revision: number;
}

export class FireClients {
  readonly acknowledged = new Map<string, number>();
  /** Status and words of calls that failed, and how often. */
  readonly refusals = new Map<string, number>();
  /** Terms in which writes were acknowledged: each had a leader of its own. */
  readonly terms = new Set<number>();
  reads = 0;
  private newest: Write = { key: '', revision: 0 };
  private lastMs = 0;
  private longestMs = 0;
  private isStopped = false;
  private readonly places: readonly Endpoints[];
  private readonly options: FireOptions;
  private done: Promise<unknown> = Promise.resolve();
  private waiting: { readonly isThere: () => boolean; readonly run: () => void } | undefined;

  /** All keys begin with `w/`. */
  constructor(places: readonly Endpoints[], options = MANY) {
    this.places = places;
    this.options = options;
  }

  begin(): void {
    this.lastMs = Date.now();
    const { writers, readers } = this.options;
    const lanes = this.places.flatMap((place, at) => [
      ...Array.from({ length: writers }, (_, i) => this.write(place, `w/${at}-${i}`)),
      ...Array.from({ length: readers }, () => this.read(place)),
    ]);
    this.done = Promise.all(lanes);
  }

  /** Resolves when so many more writes were acknowledged; rejects if a client saw a lie. */
  async goOn(writes: number): Promise<void> {
    const goal = this.acknowledged.size + writes;
    await this.until(() => this.acknowledged.size >= goal);
  }

  /** Resolves when a write was acknowledged under a leader that was elected from now on. */
  async untilNewLeader(): Promise<void> {
    const newest = Math.max(...this.terms);
    await this.until(() => Math.max(...this.terms) > newest);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.done;
  }

  /** The longest time without an acknowledged write since this was asked. */
  takeSilenceMs(): number {
    const longestMs = Math.max(this.longestMs, Date.now() - this.lastMs);
    this.longestMs = 0;
    return longestMs;
  }

  private until(isThere: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting = { isThere, run: resolve };
      this.done.then(() => reject(new Error('the clients have ended')), reject);
    });
  }

  private async write(place: Endpoints, name: string): Promise<void> {
    const client = this.clientOf(place);
    for (let i = 0; !this.isStopped; i += 1) {
      const key = `${name}-${i}`;
      const value = Buffer.alloc(20 + ((i * 37) % 400), `${key};`);
      const before = this.newest.revision;
      const answer = await this.answerOf(client.rpc.kv.put({ key, value }));
      if (answer !== undefined) this.acknowledge(key, before, answer.header);
    }
    client.close();
  }

  private acknowledge(key: string, before: number, header: ResponseHeader | undefined): void {
    const { revision, raftTerm } = header ?? assert.fail(`${key}: an answer without a header`);
    assert.ok(revision > before, `${key} got revision ${revision} after ${before} was told`);
    this.acknowledged.set(key, revision);
    this.terms.add(raftTerm);
    if (revision > this.newest.revision) this.newest = { key, revision };
    const nowMs = Date.now();
    this.longestMs = Math.max(this.longestMs, nowMs - this.lastMs);
    this.lastMs = nowMs;
    if (this.waiting?.isThere() === true) this.waiting.run();
  }

  private async read(place: Endpoints): Promise<void> {
    const client = this.clientOf(place);
    while (!this.isStopped) {
      await pause(READ_PAUSE_MS);
      const { key, revision } = this.newest;
      if (revision === 0) continue;
      const answer = await this.answerOf(
        client.rpc.kv.range({ key }, { timeoutMs: this.options.readTimeoutMs }),
      );
      if (answer === undefined) continue;
      const { header, kvs } = answer;
      const told = `a read at ${place} began when ${key} had revision ${revision}`;
      assert.ok((header?.revision ?? 0) >= revision, `${told}, and is of ${header?.revision}`);
      assert.equal(kvs[0]?.modRevision, revision, told);
      this.reads += 1;
    }
    client.close();
  }

  private clientOf(endpoints: Endpoints): Client {
    return new Client({ endpoints, timeoutMs: this.options.timeoutMs });
  }

  /** undefined: refused, or nobody knows. */
  private async answerOf<Answer>(call: Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await call;
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      const refusal = `${error.codeName}: ${error.message}`;
      this.refusals.set(refusal, (this.refusals.get(refusal) ?? 0) + 1);
      return undefined;
    }
  }
}
