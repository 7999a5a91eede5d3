// Candidates that use `election.runWhileLeader`, for the session simulation. Some runs are deposed and
// ignore their signal for a while. Runs of one process must never overlap, those of two processes only
// after a deposition, and every vacancy must be filled.

import type { Client, Leadership } from '../client/client.js';
import { LockChecker } from './checkers/session-checker.js';
import type { ClientCluster } from './client-cluster.js';
import { demand } from './violation.js';

export const ELECTION = 'leader';
const RUN_MS_MAX = 4000;

export class LeaderWorkload {
  readonly checker: LockChecker;
  private readonly cluster: ClientCluster;
  private readonly stopping = new AbortController();
  private readonly working = new Set<Client>();

  constructor(cluster: ClientCluster) {
    this.cluster = cluster;
    this.checker = new LockChecker(cluster.nowMs);
  }

  /** Each client is a process of its own. */
  async campaign(client: Client, ttlSeconds: number): Promise<void> {
    const { signal } = this.stopping;
    await client
      .election(ELECTION)
      .runWhileLeader(
        'value',
        (leadership) => this.work(client, leadership).catch((error) => this.cluster.fail(error)),
        { signal, ttlSeconds },
      );
    demand(signal.aborted, 'leader stuck: a candidate gave up before it was stopped');
  }

  stop(): void {
    this.checker.blockedUntil(Number.POSITIVE_INFINITY);
    this.stopping.abort();
  }

  private async work(client: Client, { key, revision, signal }: Leadership): Promise<void> {
    const { cluster } = this;
    const prng = cluster.world.streams.workload;
    const runMs = prng.between(1, RUN_MS_MAX);
    const isDeposed = prng.chance(1, 3);
    const exclusive = new AbortController();
    cluster.trace(`leading as ${key}${isDeposed ? ', to be deposed' : ''}`);
    demand(
      !this.working.has(client),
      'two runs: a leader started before the last run of its process ended',
    );
    this.checker.acquired({ revision, signal: exclusive.signal }, cluster.nowMs + runMs);
    this.working.add(client);
    if (isDeposed) {
      exclusive.abort();
      // If the deletion fails, the run just ends as the leader.
      client.kv.delete(key).catch(() => undefined);
    }
    await cluster.sleep(runMs);
    const isLost = signal.aborted && signal.reason !== this.stopping.signal.reason;
    demand(isDeposed || !isLost, `session lost: ${signal.reason}`);
    exclusive.abort();
    this.working.delete(client);
  }
}
