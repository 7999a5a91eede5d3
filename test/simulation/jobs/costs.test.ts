// What a job costs its workers in requests, keys and watch messages, with many jobs and many workers.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientCluster } from '../../../src/sim/client-cluster.js';
import { countFrom } from '../../harness/run-settings.js';
import { times } from '../client-scenario.js';

const BACKLOG = countFrom('JOB_BACKLOG', 10_000, { deep: 100_000 });

/** `covered` is the keys in the ranges, which Go etcd visits whatever the limit. */
function meter(client, cost): void {
  const { caller } = client;
  const { connection } = caller;
  const [unary, stream] = [caller.unary.bind(caller), connection.stream.bind(connection)];
  const add = ({ kvs = [], count = 0, responses = [] }) => {
    cost.read += kvs.length;
    cost.covered += count;
    for (const each of responses) add(each.responseRange ?? each.responseTxn ?? {});
  };
  caller.unary = async (...args) => {
    cost.requests++;
    const response = await unary(...args);
    add(response);
    return response;
  };
  connection.stream = (path, options, events) => {
    if (!path.endsWith('/Watch')) return stream(path, options, events);
    cost.requests++;
    const onMessage = (message) => {
      cost.messages++;
      events.onMessage(message);
    };
    return stream(path, options, { ...events, onMessage });
  };
}

/** Starts the workers, and measures the jobs after the first `skipped` ones. */
async function costPerJob({ workers, concurrency, backlog, skipped, measured, isTrickle, jobMs }) {
  const cluster = new ClientCluster(1);
  const cost = { requests: 0, read: 0, covered: 0, messages: 0 };
  let [done, before, after] = [0, { ...cost }, undefined];
  const handler = ({ data }) => {
    if (workers === 1 && data !== done) cluster.fail(new Error(`job ${data} is out of order`));
    if (++done === skipped) before = { ...cost };
    if (done === skipped + measured) after = { ...cost };
    return jobMs && cluster.sleep(jobMs);
  };
  await cluster.run(async () => {
    await cluster.start(1);
    const queue = cluster.newClient('producer').jobQueue('q');
    for (let i = 0; i < backlog; i += 1000) await times(1000, (at) => queue.enqueue(i + at));
    for (let i = 0; i < workers; i++) {
      const client = cluster.newClient(`w${i}`);
      meter(client, cost);
      cluster.spawn(() => client.jobQueue('q').work(handler, { concurrency }));
    }
    if (isTrickle) await cluster.sleep(1000);
    for (let i = 0; after === undefined; i++) {
      if (isTrickle) await queue.enqueue(i);
      await cluster.sleep(20);
    }
  });
  return Object.fromEntries(
    Object.keys(cost).map((name) => [name, (after[name] - before[name]) / measured]),
  );
}

test('a job costs the same with a long backlog as with 1,000 jobs', async () => {
  const load = { workers: 1, concurrency: 50 };
  // One job at a time, because the number of batches varies with the timing.
  const serial = { workers: 1, concurrency: 1, jobMs: 30, skipped: 0, measured: 1000 };
  const short = await costPerJob({ ...serial, backlog: 1000 });
  const first = await costPerJob({ ...serial, backlog: BACKLOG });
  for (const name of ['requests', 'read', 'messages'])
    assert.ok(first[name] <= short[name] * 1.01, `${name}: ${first[name]} and ${short[name]}`);
  const later = await costPerJob({ ...load, backlog: BACKLOG, skipped: 500, measured: 3000 });
  assert.ok(later.read < 2.1 && later.requests < 0.2, JSON.stringify(later));
  assert.ok(later.covered < 4, JSON.stringify(later));
});

for (const isTrickle of [false, true]) {
  test(`50 ${isTrickle ? 'idle' : 'busy'} workers need no more requests per job than one`, async () => {
    // Jobs of this length are not prefetched.
    const busy = { backlog: 1000, skipped: 400, jobMs: 30 };
    const jobs = isTrickle ? { backlog: 0, skipped: 60 } : busy;
    const load = { ...jobs, concurrency: 1, measured: 200, isTrickle };
    const one = await costPerJob({ ...load, workers: 1 });
    const fifty = await costPerJob({ ...load, workers: 50 });
    for (const name in one)
      assert.ok(fifty[name] <= one[name] * 1.1, `${name}: ${fifty[name]} and ${one[name]}`);
  });
}

test('short jobs share their requests, also among 50 workers', async () => {
  const load = { workers: 50, concurrency: 1, backlog: 5000, skipped: 0, measured: 5000 };
  const { requests, read } = await costPerJob(load);
  assert.ok(requests < 0.5 && read < 2.1, `${requests} requests and ${read} keys`);
});
