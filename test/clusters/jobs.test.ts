// A job queue and a schedule on three real members, of etcd-ts and of Go etcd, while the leader and
// a worker's process are killed.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, put } from '../../src/client/client.js';
import { startCluster } from '../harness/cluster-processes.js';
import { findOracles, OUR_ETCD, ROOT, skipWithout } from '../harness/oracles.js';

const JOBS = 1500;
const oracles = findOracles();
const SERVERS = [
  { name: 'etcd-ts', binary: OUR_ETCD, skip: false },
  { name: 'Go etcd', binary: oracles?.etcd, skip: skipWithout(oracles) },
];

/** Takes a job and a tick, prints the tick's ID, and finishes neither. */
const DOOMED = `
  import { Client } from 'etcd-ts';
  const client = new Client({ endpoints: process.argv[1] }).within('app/');
  const options = { ttlSeconds: 5, onError() {} };
  const hang = (tick) => new Promise(() => console.log(tick.id));
  const tick = () => client.schedule('s').run(hang, { everyMs: 200, ...options });
  await client.jobQueue('q').work(tick, options);
`;

for (const { name, binary, skip } of SERVERS) {
  test(`jobs and ticks outlast kills on ${name}`, { skip, timeout: 180_000 }, async (t) => {
    const cluster = await startCluster(t, { binaries: [binary, binary, binary] });
    const client = new Client({ endpoints: cluster.endpoints, timeoutMs: 60_000 });
    t.after(() => client.close());
    const app = client.within('app/');
    const queue = app.jobQueue('q');
    await queue.enqueue(0);
    const args = ['--input-type=module', '--eval', DOOMED, cluster.endpoints];
    const doomed = spawn(process.execPath, args, {
      cwd: ROOT,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    t.after(() => doomed.kill('SIGKILL'));
    const [lostTick] = String(await once(doomed.stdout, 'data')).split('\n');

    const stop = new AbortController();
    const options = { signal: stop.signal, onError: () => undefined };
    const [ticks, seen] = [[], new Set()];
    const handler = async ({ data, ack }) => {
      if (data % 10 === 0) await ack({ then: [put(`done/${data}`, '')] });
      seen.add(data);
    };
    const loops = [
      queue.work(handler, { concurrency: 20, ...options }),
      app.schedule('s').run(({ id }) => ticks.push(id), { everyMs: 200, ...options }),
    ];
    const enqueue = (from) => Array.from({ length: JOBS / 3 }, (_, i) => queue.enqueue(from + i));
    await Promise.all(enqueue(1));
    const leader = await cluster.leader();
    doomed.kill('SIGKILL');
    await Promise.all([...enqueue(1 + JOBS / 3), leader.kill9(), ...enqueue(1 + (2 * JOBS) / 3)]);
    while (seen.size <= JOBS || ticks.length < 2 || (await queue.counts()).active > 0)
      await sleep(50);
    stop.abort();
    await Promise.all(loops);

    assert.deepEqual(await queue.counts(), { waiting: 0, active: 0, delayed: 0, dead: 0 });
    const { kvs } = await app.kv.list({ prefix: 'done/' });
    assert.deepEqual(
      kvs.map(({ version }) => version),
      Array(JOBS / 10 + 1).fill(1),
    );
    assert.equal(ticks[0], lostTick);
  });
}
