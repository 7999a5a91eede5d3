// Applications of the client library for the session simulation: they keep sessions, contend for
// one lock and one leadership, and write and watch one key. They use only the public API.

import { Code } from '../base/errors.js';
import { type Client, EtcdError, type Session } from '../client/client.js';
import type { Prng } from '../host/prng.js';
import { DeliveryChecker, LockChecker } from './checkers/session-checker.js';
import type { ClientCluster } from './client-cluster.js';
import { demand, Violation, violation } from './violation.js';
import { ELECTION, LeaderWorkload } from './leader-workload.js';

const LOCK = 'job';
const KEY = 'watched';
const CHECK_EACH_MS = 500;
/** The time for a late write to arrive and for its key to be swept. */
const SWEEP_MS_MAX = 10_000;

export class SessionWorkload {
  operations = 0;
  watched = 0;
  private readonly cluster: ClientCluster;
  private readonly lock: LockChecker;
  private readonly leaders: LeaderWorkload;
  private readonly prng: Prng;
  private readonly ttlSeconds: number;
  private readonly deliveries: DeliveryChecker[] = [];
  private readonly closed = new Set<Session>();
  private loops = 0;
  private isStopping = false;

  constructor(cluster: ClientCluster, ttlSeconds: number) {
    this.cluster = cluster;
    this.prng = cluster.world.streams.workload;
    this.ttlSeconds = ttlSeconds;
    this.lock = new LockChecker(cluster.nowMs);
    this.leaders = new LeaderWorkload(cluster);
  }

  async start(first: Client, second: Client): Promise<void> {
    for (const client of [first, second]) await this.watch(client);
    const shared = await this.openSession(first);
    this.repeat(() => this.contend(first, shared, false));
    this.repeat(() => this.contend(first, shared, this.prng.chance(1, 2)));
    this.repeat(async () => {
      const session = await this.openSession(second);
      await this.contend(second, session, this.prng.chance(1, 4));
      // Long enough to need renewals.
      await this.pause(1500 * this.ttlSeconds);
      await this.close(session);
    });
    for (const client of [first, first, second])
      this.repeat(() => this.leaders.campaign(client, this.ttlSeconds));
    this.repeat(() => this.write(second));
    this.cluster.spawn(async () => {
      for (;;) {
        await this.cluster.sleep(CHECK_EACH_MS);
        for (const each of [this.lock, this.leaders.checker, ...this.deliveries])
          each.checkProgress(this.cluster.nowMs);
      }
    });
  }

  /** Lets every waiter finish, and checks that no key is left in the wait queue. */
  async stop(client: Client): Promise<void> {
    const { cluster } = this;
    this.isStopping = true;
    this.leaders.stop();
    while (this.loops > 0 || this.deliveries.some((each) => !each.isComplete)) {
      await cluster.sleep(100);
    }
    const deadlineMs = cluster.nowMs + SWEEP_MS_MAX;
    while (
      (await client.kv.count({ prefix: LOCK })) + (await client.kv.count({ prefix: ELECTION })) >
      0
    ) {
      demand(cluster.nowMs < deadlineMs, 'lock stuck: a key without a contender is left');
      await cluster.sleep(CHECK_EACH_MS);
    }
  }

  /** Takes the lock and never releases it. Its signal must abort before another client gets it. */
  async abandonLock(client: Client, releaseMs: number): Promise<void> {
    const held = await client.lock(LOCK, { ttlSeconds: this.ttlSeconds });
    this.lock.acquired(held, this.cluster.nowMs + releaseMs);
  }

  private repeat(step: () => Promise<void>): void {
    this.loops++;
    this.cluster.spawn(async () => {
      while (!this.isStopping) {
        await step();
        this.operations++;
      }
      this.loops--;
    });
  }

  /** A random time, which ends early when the workload stops. */
  private async pause(longestMs: number): Promise<void> {
    for (
      let ms = this.prng.between(1, longestMs);
      ms > 0 && !this.isStopping;
      ms -= CHECK_EACH_MS
    ) {
      await this.cluster.sleep(Math.min(ms, CHECK_EACH_MS));
    }
  }

  /** Its loss fails the run. */
  async openSession(client: Client): Promise<Session> {
    const session = await client
      .openSession({ ttlSeconds: this.ttlSeconds })
      .catch((error: unknown) => violation(`session not opened: ${error}`));
    session.signal.addEventListener('abort', () => {
      if (this.closed.has(session)) return;
      this.cluster.fail(new Violation(`session lost: ${session.signal.reason}`));
    });
    return session;
  }

  private async close(session: Session): Promise<void> {
    this.closed.add(session);
    await session.close();
  }

  private async contend(client: Client, session: Session, isImpatient: boolean): Promise<void> {
    const { cluster, prng } = this;
    const options = isImpatient ? { timeoutMs: prng.between(1, 3000) } : {};
    const waiting = prng.chance(1, 2)
      ? client.lock(LOCK, { session, ...options })
      : client.election(LOCK).campaign(session, 'value', options);
    const held = await (isImpatient ? waiting.catch(tolerate(Code.deadlineExceeded)) : waiting);
    if (held === undefined) return;
    const holdMs = this.isStopping ? 1 : prng.between(1, 3000);
    cluster.trace(`acquired ${held.key} at revision ${held.revision}`);
    this.lock.acquired(held, cluster.nowMs + holdMs);
    await cluster.sleep(holdMs);
    demand(!held.signal.aborted, `lock lost: ${held.signal.reason}`);
    await ('unlock' in held ? held.unlock() : held.resign());
    cluster.trace(`released ${held.key}`);
  }

  private async watch(client: Client): Promise<void> {
    const checker = new DeliveryChecker();
    const watch = client.watch(KEY);
    await watch.begun;
    this.deliveries.push(checker);
    this.cluster.spawn(async () => {
      for await (const { events } of watch) {
        for (const { kv } of events) checker.received(kv.modRevision);
        this.watched += events.length;
      }
    });
  }

  private async write(client: Client): Promise<void> {
    await this.pause(4000);
    const put = await client.kv
      .put(KEY, String(this.operations), { timeoutMs: 2000 })
      .catch(tolerate(Code.deadlineExceeded, Code.unavailable));
    if (put === undefined) return;
    for (const each of this.deliveries) each.acknowledged(put.revision, this.cluster.nowMs);
  }
}

function tolerate(...codes: readonly number[]): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof EtcdError && codes.includes(error.code)) return undefined;
    throw error;
  };
}
