// Runs every recipe from three clients and checks its invariants, in the simulator or in real time.

import assert from 'node:assert/strict';
import { type Client, EtcdError, type Lock, type Session } from '../../../src/client/client.js';

const PATIENT = { timeoutMs: Number.POSITIVE_INFINITY };
const LONG_LIVED = { ttlSeconds: 300, ...PATIENT };

/** For writes, whose outcome is unknown when their member fails. */
function uncertain(error: unknown): 'uncertain' {
  const codes = ['Unavailable', 'DeadlineExceeded', 'Unknown', 'Canceled', 'Internal'];
  if (error instanceof EtcdError && codes.includes(error.codeName)) return 'uncertain';
  throw error;
}

export class RecipeWorkload {
  private readonly clients: readonly Client[];
  /** Waits for a short random time. */
  private readonly pause: () => Promise<void>;
  private readonly rounds: number[] = [];
  private readonly stopped = new AbortController();
  private sessions: Session[] = [];

  constructor(clients: readonly Client[], pause: () => Promise<void>) {
    this.clients = clients;
    this.pause = pause;
  }

  async run(faults: () => Promise<void>): Promise<void> {
    this.sessions = await this.each((client) => client.openSession(LONG_LIVED));
    await Promise.all([
      this.mutex(),
      this.readWriteLock(),
      this.semaphore(),
      this.barrier(),
      this.doubleBarrier(),
      this.queue('queue'),
      this.queue('priorityQueue'),
      this.cache(),
      this.service(),
      this.progress(1)
        .then(faults)
        .finally(() => this.stopped.abort()),
    ]).finally(() => this.stopped.abort());
  }

  /** Resolves when every loop has finished `rounds`, including the one in flight. */
  async progress(rounds = 2): Promise<void> {
    const before = [...this.rounds];
    while (before.some((count, at) => this.rounds[at] < count + rounds)) {
      this.stopped.signal.throwIfAborted();
      await this.pause();
    }
  }

  private each<Result>(run: (client: Client, at: number) => Promise<Result>): Promise<Result[]> {
    return Promise.all(this.clients.map(run));
  }

  private async repeat(step: (round: number) => Promise<unknown>): Promise<void> {
    const at = this.rounds.push(0) - 1;
    for (; !this.stopped.signal.aborted; this.rounds[at]++) {
      await step(this.rounds[at]);
      await this.pause();
    }
  }

  /** The weights of the holders never exceed the capacity. */
  private async contend(
    name: string,
    capacity: number,
    acquire: (
      client: Client,
      session: Session,
      round: number,
    ) => [number, Promise<Lock | undefined>],
  ): Promise<void> {
    let held = 0;
    await this.each((client, at) =>
      this.repeat(async (round) => {
        const [weight, waiting] = acquire(client, this.sessions[at], round + at);
        const lock = await waiting;
        if (lock === undefined) return;
        held += weight;
        assert.ok(held <= capacity, `${name}: too many holders`);
        await this.pause();
        lock.signal.throwIfAborted();
        held -= weight;
        await lock.unlock(PATIENT);
      }),
    );
  }

  private mutex(): Promise<void> {
    return this.contend('mutex', 1, (client, session, round) => [
      1,
      client[round % 2 ? 'lock' : 'tryLock']('mutex', { session, ...PATIENT }),
    ]);
  }

  private readWriteLock(): Promise<void> {
    return this.contend('read-write lock', 3, (client, session, round) => {
      const lock = client.readWriteLock('rw');
      return round % 3 ? [1, lock.readLock({ session })] : [3, lock.writeLock({ session })];
    });
  }

  private semaphore(): Promise<void> {
    return this.contend('semaphore', 2, (client, session) => [
      1,
      client.semaphore('semaphore', 2).acquire({ session }),
    ]);
  }

  private barrier(): Promise<void> {
    return this.repeat(async (round) => {
      const [own, other] = this.clients.map((client) => client.barrier(`barrier/${round}`));
      if ((await own.hold().catch(uncertain)) === 'uncertain') return;
      let isHeld = true;
      const release = async (): Promise<void> => {
        await this.pause();
        isHeld = false;
        while ((await own.release().catch(uncertain)) === 'uncertain') await this.pause();
      };
      await Promise.all([
        release(),
        other.wait().then(() => assert.ok(!isHeld, 'passed a held barrier')),
      ]);
    });
  }

  private doubleBarrier(): Promise<void> {
    const count = this.clients.length;
    return this.repeat(() => {
      let entering = 0;
      let leaving = 0;
      return this.each(async (client) => {
        await this.pause();
        entering++;
        const participant = await client.doubleBarrier('phase', count).enter(LONG_LIVED);
        assert.equal(entering, count, 'entered the double barrier early');
        await this.pause();
        leaving++;
        await participant.leave();
        assert.equal(leaving, count, 'left the double barrier early');
      });
    });
  }

  /** In order, at most once, and lost only by a dequeue that reported an unknown outcome. */
  private async queue(kind: 'queue' | 'priorityQueue'): Promise<void> {
    const { signal } = this.stopped;
    const acknowledged: string[] = [];
    const delivered = new Set<string>();
    let mayBeLost = 0;
    const producers = this.each((client, at) =>
      this.repeat(async (round) => {
        const value = `${at}/${round}`;
        const sent =
          kind === 'queue'
            ? client.queue(kind).enqueue(value)
            : client.priorityQueue(kind).enqueue(value, 1);
        if ((await sent.catch(uncertain)) !== 'uncertain') acknowledged.push(value);
        await this.pause();
      }),
    );
    const consumers = this.each(async (client) => {
      for (let newest = 0; !signal.aborted; ) {
        const item = await client[kind](kind)
          .dequeue({ signal })
          .catch((error) => (error === signal.reason ? undefined : uncertain(error)));
        if (item === 'uncertain') mayBeLost++;
        if (typeof item !== 'object') continue;
        assert.ok(!delivered.has(item.text), `${kind}: ${item} was delivered twice`);
        assert.ok(item.modRevision > newest, `${kind}: ${item} is out of order`);
        delivered.add(item.text);
        newest = item.modRevision;
      }
    });
    await Promise.all([producers, consumers]);
    assert.ok(delivered.size > 0, `${kind}: nothing was delivered`);
    for (const { text } of (await this.clients[0].kv.list({ prefix: `${kind}/` }, PATIENT)).kvs)
      delivered.add(text);
    const lost = acknowledged.filter((value) => !delivered.has(value));
    assert.ok(lost.length <= mayBeLost, `${kind}: lost ${lost}`);
  }

  private async cache(): Promise<void> {
    const [{ kv }, reader] = this.clients;
    const keys = { prefix: 'cached/' };
    const opened = reader.cache(keys, PATIENT);
    await this.repeat(async (round) => {
      const cache = await opened;
      const key = `cached/${round % 4}`;
      const written = await (round % 3 ? kv.put(key, `${round}`) : kv.delete(key)).catch(uncertain);
      await cache.sync(PATIENT);
      assert.ok(written === 'uncertain' || cache.revision >= written.revision, 'stale after sync');
      const copy = cache.list();
      const stored = await kv.list(keys, { revision: cache.revision }).catch(uncertain);
      if (stored !== 'uncertain') assert.deepEqual(copy, stored.kvs);
    });
  }

  /** The entry returns after each revocation of its lease. */
  private service(): Promise<void> {
    const [owner, other] = this.clients;
    const opened = Promise.all([
      owner.service('api').register('a:1', LONG_LIVED),
      other.cache('api/a:1', PATIENT),
    ]);
    let revoked = 0n;
    return this.repeat(async () => {
      const [{ key, signal }, cache] = await opened;
      while ((cache.get(key)?.lease ?? revoked) === revoked) {
        signal.throwIfAborted();
        await this.pause();
      }
      const lease = cache.get(key)?.lease ?? assert.fail();
      const outcome = await other
        .revokeLease(lease)
        .catch((error) => error.reason === 'leaseNotFound' || uncertain(error));
      if (outcome !== 'uncertain') revoked = lease;
    });
  }
}
