// Members that are restarted one after the other, as for an upgrade, while clients write and read
// through all of them: what the clients notice of it. On the way it is judged that nothing
// acknowledged is lost, and that no read is old.

import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import { Client } from '../../src/client/client.js';
import type { ClusterProcesses } from '../../test/harness/cluster-processes.js';
import { FireClients } from '../../test/harness/fire-clients.js';
import type { Figures } from './figures-table.js';

/** Each knows all members, and has patience. */
const CLIENTS = { writers: 10, readers: 2, timeoutMs: 10_000, readTimeoutMs: 10_000 };
/** Acknowledged before the next member is stopped. */
const WRITES_BETWEEN = 200;

export interface RestartOptions {
  readonly count: number;
  /** No further member is stopped after this time: the real etcd takes up to 7 s to stop. */
  readonly timeMaxMs: number;
}

export async function restarts(
  cluster: ClusterProcesses,
  { count, timeMaxMs }: RestartOptions,
): Promise<Figures> {
  const urls = cluster.members.map(({ clientUrl }) => clientUrl);
  const clients = new FireClients(
    urls.map((_, at) => [...urls.slice(at), ...urls.slice(0, at)]),
    CLIENTS,
  );
  const silencesMs: number[] = [];
  const stopsMs: number[] = [];
  clients.begin();
  try {
    await clients.goOn(WRITES_BETWEEN);
    const endMs = performance.now() + timeMaxMs;
    for (let i = 0; i < count && performance.now() < endMs; i++) {
      const member = cluster.member(i % urls.length);
      clients.takeSilenceMs();
      const startMs = performance.now();
      await member.stop();
      stopsMs.push(performance.now() - startMs);
      member.spawn();
      await member.untilServing();
      await clients.goOn(WRITES_BETWEEN);
      silencesMs.push(clients.takeSilenceMs());
    }
  } finally {
    await clients.stop();
  }
  await assertKept(clients.acknowledged, urls);
  const failed = [...clients.refusals.values()].reduce((sum, times) => sum + times, 0);
  for (const [words, times] of clients.refusals) console.log(`${times} calls: ${words}`);
  const all = clients.acknowledged.size + clients.reads + failed;
  return {
    restarts: silencesMs.length,
    'failed calls, %': (100 * failed) / all,
    'write stall, median, ms': medianOf(silencesMs),
    'write stall, mean, ms': silencesMs.reduce((sum, ms) => sum + ms, 0) / silencesMs.length,
    'write stall, max, ms': Math.max(...silencesMs),
    'shutdown time, median, ms': medianOf(stopsMs),
    'writes verified': clients.acknowledged.size,
  };
}

/** Each once, at the revision that its client was told. */
async function assertKept(
  acknowledged: ReadonlyMap<string, number>,
  endpoints: readonly string[],
): Promise<void> {
  const client = new Client({ endpoints });
  let found = 0;
  try {
    for await (const batch of client.kv.scan({ prefix: 'w/' }, { keysOnly: true })) {
      for (const { key, modRevision, createRevision } of batch) {
        const revision = acknowledged.get(key);
        if (revision === undefined) continue;
        found++;
        assert.deepEqual([createRevision, modRevision], [revision, revision], key);
      }
    }
  } finally {
    client.close();
  }
  assert.equal(found, acknowledged.size, 'acknowledged writes that are there');
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}
