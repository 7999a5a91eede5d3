// Job queues: order, retries, fencing and shutdown, also while members and workers fail.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { missing, put } from '../../../src/client/client.js';
import { ClientCluster, MEMBER_FAULTS } from '../../../src/sim/client-cluster.js';
import { countFrom, SEED } from '../../harness/run-settings.js';
import { scenario, times } from '../client-scenario.js';
import { newMachine } from './machines.js';

/** After this job a worker has its lease for finished IDs, so the next `ack()` is sent at once. */
const WARM_UP = 'warm-up';
const EMPTY = { waiting: 0, active: 0, delayed: 0, dead: 0 };

/** Returns a function that stops the worker. */
function startWorker(cluster, queue, handler, options = {}): () => Promise<void> {
  const stop = new AbortController();
  const ended = queue.work(handler, { onError: () => undefined, ...options, signal: stop.signal });
  cluster.spawn(() => ended);
  return () => {
    stop.abort();
    return ended;
  };
}

async function drained(cluster, queue): Promise<void> {
  for (;;) {
    const { waiting, active, delayed } = await queue.counts({ timeoutMs: 60_000 });
    if (waiting + active + delayed === 0) return;
    await cluster.sleep(200);
  }
}

scenario(
  'jobs run in order, and an ID is taken for five minutes more',
  1,
  async (cluster, client) => {
    const queue = client.within('空/').jobQueue('q');
    const ids = ['a/b', '%é😀', 'a/b', ...Array.from({ length: 100 }, (_, i) => `${100 - i}`)];
    assert.deepEqual(await times(ids.length, (i) => queue.enqueue({ i }, { id: ids[i] })), ids);
    assert.deepEqual(await queue.counts(), { ...EMPTY, waiting: 102 });
    const seen = [];
    const stop = startWorker(cluster, queue, ({ id, data }) => seen.push([id, data.i]));
    await drained(cluster, queue);
    await cluster.sleep(299_000);
    await queue.enqueue({ i: 0 }, { id: 'a/b' });
    await drained(cluster, queue);
    assert.deepEqual(
      seen,
      ids.map((id, i) => [id, i]).filter(([, i]) => i !== 2),
    );
    await stop();
    await cluster.sleep(305_000);
    const { kvs } = await client.kv.list({ prefix: '' });
    assert.deepEqual(
      kvs.map(({ key }) => key),
      ['空/q/_state/epoch'],
    );
  },
  700_000,
);

scenario(
  'a job is retried after a delay, and then becomes a dead letter',
  1,
  async (cluster, client) => {
    const queue = client.jobQueue('q');
    const [runs, errors] = [[], []];
    const handler = ({ id, attempt }) => {
      if (id === 'a') runs.push([attempt, Math.round(cluster.nowMs / 1000 - startSeconds)]);
      throw new RangeError(`attempt ${attempt}`);
    };
    const onError = (error, job) => errors.push(`${job.id} ${error.message}`);
    const stop = startWorker(cluster, queue, handler, { onError });
    const startSeconds = cluster.nowMs / 1000;
    for (const id of ['a', 'b']) await queue.enqueue([id], { id });
    await cluster.sleep(500);
    assert.deepEqual(await queue.counts(), { ...EMPTY, delayed: 2 });
    await drained(cluster, queue);
    await stop();
    assert.deepEqual(
      runs,
      [0, 1, 3, 7, 15].map((seconds, i) => [i + 1, seconds]),
    );
    assert.equal(errors.length, 10);
    const dead = [];
    for await (const letter of queue.deadLetters()) dead.push(letter);
    assert.deepEqual(
      dead,
      ['a', 'b'].map((id) => ({ id, data: [id], error: 'RangeError: attempt 5' })),
    );
    assert.deepEqual([await queue.retry('a'), await queue.discard('a')], [true, false]);
    assert.deepEqual([await queue.discard('b'), await queue.retry('b')], [true, false]);
    await queue.enqueue('anew', { id: 'b' });
    const seen = [];
    startWorker(cluster, queue, ({ data, attempt }) => seen.push([data, attempt]));
    await drained(cluster, queue);
    assert.deepEqual(seen, [
      [['a'], 1],
      ['anew', 1],
    ]);
  },
);

scenario(
  'concurrency also counts a handler that continues after ack()',
  1,
  async (cluster, client) => {
    const queue = client.jobQueue('q');
    await times(20, (i) => queue.enqueue(i));
    let [running, runningMax, done] = [0, 0, 0];
    const handler = async ({ ack }) => {
      runningMax = Math.max(runningMax, ++running);
      await ack();
      await assert.rejects(ack(), /only once/);
      await cluster.sleep(1000);
      running--;
      done++;
    };
    startWorker(cluster, queue, handler, { concurrency: 3 });
    await cluster.until(() => done === 20);
    assert.equal(runningMax, 3);
  },
);

scenario('a false condition of ack() fails the attempt', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  await client.kv.put('taken', 'before');
  await queue.enqueue('taken');
  await queue.enqueue('free');
  const reasons = [];
  const handler = ({ data, ack }) => ack({ if: [missing(data)], then: [put(data, 'after')] });
  startWorker(cluster, queue, handler, { attempts: 1, onError: (e) => reasons.push(e.reason) });
  await drained(cluster, queue);
  assert.deepEqual(reasons, ['conflict']);
  assert.deepEqual(await queue.counts(), { ...EMPTY, dead: 1 });
  assert.equal(`${await client.kv.get('taken')} ${await client.kv.get('free')}`, 'before after');
});

scenario('the acknowledgement of a stale worker has no effect', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  for (const data of [WARM_UP, 'x']) await queue.enqueue(data);
  const runs = [];
  const handler = (job) =>
    job.data === WARM_UP || new Promise((finish) => runs.push({ job, finish }));
  const stale = newMachine(cluster, 'stale');
  startWorker(cluster, stale.client.jobQueue('q'), handler);
  await cluster.until(() => runs.length === 1);
  const [{ lease }] = (await client.kv.list({ prefix: 'q/_state/workers/' })).kvs;
  // The worker sends its acknowledgement after the revocation, of which it is not notified.
  for (const { name } of cluster.members) cluster.network.cut(name, 'stale');
  await client.revokeLease(lease);
  const refused = assert.rejects(runs[0].job.ack({ then: [put('result', 'stale')] }), {
    reason: 'lockLost',
  });
  await cluster.sleep(500);
  cluster.network.heal();
  await refused;
  startWorker(cluster, queue, handler);
  await cluster.until(() => runs.length === 2);
  assert.ok(runs[0].job.signal.aborted);
  assert.ok(runs[1].job.token > runs[0].job.token);
  assert.equal(runs[1].job.attempt, 1);
  runs[0].finish();
  await cluster.sleep(500);
  assert.deepEqual(await queue.counts(), { ...EMPTY, active: 1 });
  assert.equal(await client.kv.get('result'), undefined);
});

scenario(
  'ack() and enqueue() succeed once if their responses are lost',
  1,
  async (cluster, client) => {
    const queue = client.jobQueue('q');
    const loseResponses = () => {
      cluster.network.cut(cluster.members[0].name, 'client');
      void cluster.sleep(3000).then(() => cluster.network.heal());
    };
    const outcomes = [];
    startWorker(cluster, cluster.newClient('other').jobQueue('q'), () => outcomes.push('ran'));
    await cluster.sleep(500);
    loseResponses();
    await queue.enqueue('x');
    const own = client.jobQueue('own');
    for (const data of [WARM_UP, 'y']) await own.enqueue(data);
    startWorker(cluster, own, async (job) => {
      if (job.data === WARM_UP) return;
      loseResponses();
      outcomes.push(
        await job.ack({ then: [put('result', '')] }).then(() => 'acknowledged', String),
      );
    });
    await cluster.sleep(15_000);
    assert.deepEqual(outcomes, ['ran', 'acknowledged']);
    assert.equal((await client.kv.get('result')).version, 1);
  },
);

scenario('a job that crashes ten workers becomes a dead letter', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  await queue.enqueue('poison');
  let crashes = 0;
  for (let i = 0; i < 11; i++) {
    const { client: own, host, sleep } = newMachine(cluster, `w${i}`);
    const handler = () => {
      crashes++;
      host.crash();
      return sleep(1);
    };
    startWorker(cluster, own.jobQueue('q'), handler, { ttlSeconds: 3 });
  }
  await drained(cluster, queue);
  assert.equal(crashes, 10);
  assert.match((await queue.deadLetters().next()).value.error, /sessions of 10 workers ended/);
});

scenario('the neighbours of a job that crashes its workers finish', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  for (const id of ['a', 'b', 'poison', 'c', 'd']) await queue.enqueue(id, { id });
  const finished = [];
  let [starts, crashes] = [0, 0];
  while ((await queue.counts()).dead === 0 || finished.length < 4) {
    const { client: own, host, sleep } = newMachine(cluster, `w${starts++}`);
    const handler = async ({ id }) => {
      await sleep(id === 'poison' ? 100 : 300);
      if (id !== 'poison') return finished.push(id);
      crashes++;
      host.crash();
      return sleep(1);
    };
    startWorker(cluster, own.jobQueue('q'), handler, { ttlSeconds: 3, concurrency: 5 });
    await cluster.sleep(10_000);
    assert.ok(starts <= 11, `only ${finished} have finished`);
  }
  assert.equal(crashes, 10);
  await drained(cluster, queue);
  assert.deepEqual(await queue.counts(), { ...EMPTY, dead: 1 });
  assert.equal((await queue.deadLetters().next()).value.id, 'poison');
});

scenario('a job that ran alone is finished before the next starts', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  for (const id of ['healthy', 'poison']) await queue.enqueue(id, { id });
  for (const kv of (await client.kv.list({ prefix: 'q/_state/waiting/' })).kvs)
    await client.kv.put(kv.key, JSON.stringify({ ...kv.json(), losses: 9 }));
  const { client: own, host, sleep } = newMachine(cluster, 'w');
  const handler = ({ id }) => {
    if (id === 'healthy') return undefined;
    host.crash();
    return sleep(1);
  };
  startWorker(cluster, own.jobQueue('q'), handler, { ttlSeconds: 3, concurrency: 5 });
  await cluster.sleep(1000);
  startWorker(cluster, queue, Boolean);
  await drained(cluster, queue);
  assert.deepEqual(await queue.counts(), { ...EMPTY, dead: 1 });
});

scenario('a job outlasts any number of workers that never start it', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  await queue.enqueue('blocker');
  let unblock: (value?: unknown) => void;
  const runs = [];
  const handler = ({ data }) =>
    data === 'blocker'
      ? new Promise((resolve) => {
          unblock = resolve;
        })
      : runs.push(data);
  startWorker(cluster, queue, handler);
  await cluster.until(() => unblock !== undefined);
  for (let i = 0; i < 12; i++) {
    const { client: own, host } = newMachine(cluster, `w${i}`);
    startWorker(cluster, own.jobQueue('q'), assert.fail, { ttlSeconds: 60 });
    await cluster.sleep(2000);
    host.crash();
  }
  await queue.enqueue('innocent');
  await cluster.sleep(90_000);
  unblock();
  await drained(cluster, queue);
  assert.deepEqual(runs, ['innocent']);
});

scenario(
  'a stop finishes the running jobs, and is brief without a quorum',
  3,
  async (cluster, client) => {
    const queue = client.jobQueue('q');
    await times(6, (i) => queue.enqueue(i));
    let started = 0;
    const handler = async ({ signal }) => {
      started++;
      await cluster.sleep(500);
      signal.throwIfAborted();
    };
    const first = startWorker(cluster, queue, handler, { concurrency: 2 });
    await cluster.until(() => started === 2);
    await first();
    assert.deepEqual(await queue.counts(), { ...EMPTY, waiting: 4 });
    const second = startWorker(cluster, queue, handler);
    await cluster.until(() => started === 3);
    for (const member of cluster.members.slice(1)) member.running.crash();
    const startMs = cluster.nowMs;
    await second();
    await client[Symbol.asyncDispose]();
    assert.ok(cluster.nowMs - startMs < 7000, `${cluster.nowMs - startMs} ms`);
  },
);

scenario('a stop does not wait for an ack() without a quorum', 3, async (cluster, client) => {
  const queue = client.jobQueue('q');
  await queue.enqueue('x');
  let outcome: Promise<string>;
  const stop = startWorker(cluster, queue, ({ ack }) => {
    for (const member of cluster.members.slice(1)) member.running.crash();
    outcome = ack().catch(({ reason }) => reason);
    return outcome;
  });
  await cluster.until(() => outcome !== undefined);
  const startMs = cluster.nowMs;
  await stop();
  await client[Symbol.asyncDispose]();
  assert.ok(cluster.nowMs - startMs < 7000, `${cluster.nowMs - startMs} ms`);
  assert.equal(await outcome, 'deadlineExceeded');
});

scenario(
  'a backlog that grows beside a busy worker survives a compaction',
  1,
  async (cluster, client) => {
    const queue = client.jobQueue('q');
    const seen = [];
    const errors = [];
    let resume: () => void;
    const paused = new Promise<void>((resolve) => {
      resume = resolve;
    });
    const handler = ({ data }) => seen.push(data) === 1 && paused;
    startWorker(cluster, queue, handler, { onError: (error) => errors.push(error) });
    await cluster.sleep(500);
    await times(4500, (i) => queue.enqueue(i));
    await client.kv.compact((await client.kv.put('other', '')).revision);
    resume();
    await drained(cluster, queue);
    assert.deepEqual(
      seen,
      Array.from({ length: 4500 }, (_, i) => i),
    );
    assert.deepEqual(errors, []);
  },
);

scenario('a claim that the dispatcher sends twice starts one run', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  const runs = [];
  const handler = ({ data }) => new Promise(() => runs.push(data));
  const { client: dispatcher } = newMachine(cluster, 'dispatcher');
  await queue.enqueue('first');
  startWorker(cluster, dispatcher.jobQueue('q'), handler);
  await cluster.until(() => runs.length === 1);
  startWorker(cluster, queue, handler, { concurrency: 2 });
  await cluster.sleep(500);
  const { caller } = dispatcher;
  const unary = caller.unary.bind(caller);
  let sentCount = 0;
  caller.unary = (...args) => {
    if (sentCount++ === 0) cluster.network.cut(cluster.members[0].name, 'dispatcher');
    return unary(...args);
  };
  await queue.enqueue('second');
  await cluster.sleep(2500);
  assert.ok(sentCount > 1);
  cluster.network.heal();
  await cluster.sleep(5000);
  assert.deepEqual(runs, ['first', 'second']);
});

scenario('the return of a stale handler does not finish its job', 1, async (cluster, client) => {
  for (const data of [WARM_UP, 'x']) await client.jobQueue('q').enqueue(data);
  const finishers = [];
  const handler = ({ data }) => data === WARM_UP || new Promise((finish) => finishers.push(finish));
  startWorker(cluster, cluster.newClient('stale').jobQueue('q'), handler);
  await cluster.until(() => finishers.length === 1);
  await cluster.sleep(100);
  cluster.network.cut(cluster.members[0].name, 'stale');
  await client.revokeLease((await client.kv.list({ prefix: 'q/_state/workers/' })).kvs[0].lease);
  finishers[0]();
  await cluster.sleep(500);
  assert.deepEqual(await client.jobQueue('q').counts(), { ...EMPTY, active: 1 });
  cluster.network.heal();
  await cluster.until(() => finishers.length === 2);
});

for (const isAlone of [false, true]) {
  const title = isAlone ? 'a sole worker keeps them in order' : 'another worker takes them';
  scenario(`prefetched jobs behind a slow one: ${title}`, 1, async (cluster, client) => {
    const queue = client.jobQueue('q');
    await times(600, (i) => queue.enqueue(i));
    const seen = [];
    const handler = ({ data }) => seen.push(data) === 200 && cluster.sleep(10_000);
    startWorker(cluster, queue, handler);
    await cluster.until(() => seen.length === 200);
    await cluster.sleep(100);
    assert.ok((await queue.counts()).active > 100);
    if (!isAlone) startWorker(cluster, cluster.newClient('other').jobQueue('q'), handler);
    await cluster.sleep(2000);
    assert.equal(seen.length, isAlone ? 200 : 600);
    await drained(cluster, queue);
    if (!isAlone) seen.sort((a, b) => a - b);
    assert.deepEqual(
      seen,
      Array.from({ length: 600 }, (_, i) => i),
    );
  });
}

scenario('a stop returns the prefetched jobs to their places', 1, async (cluster, client) => {
  const queue = client.jobQueue('q');
  await times(600, (i) => queue.enqueue(i, { id: `${600 - i}` }));
  const seen = [];
  await new Promise((resolve) => {
    const stop = startWorker(
      cluster,
      queue,
      ({ data }) => seen.push(data) === 200 && resolve(stop()),
    );
  });
  assert.equal(seen.length, 200);
  startWorker(cluster, queue, ({ data }) => seen.push(data));
  await drained(cluster, queue);
  assert.deepEqual(
    seen,
    Array.from({ length: 600 }, (_, i) => i),
  );
});

scenario(
  'handlers that block the event loop do not cost the session',
  1,
  async (cluster, client) => {
    await times(300, (i) => client.jobQueue('q').enqueue(i));
    const { client: own, host } = newMachine(cluster, 'worker');
    const seen = [];
    const handler = ({ data }) => seen.push(data) > 200 && host.bill(100_000);
    startWorker(cluster, own.jobQueue('q'), handler, { ttlSeconds: 3 });
    await drained(cluster, client.jobQueue('q'));
    assert.equal(seen.length, 300);
  },
);

scenario(
  'a handler that outlives its session keeps only its own slot',
  1,
  async (cluster, client) => {
    const queue = client.jobQueue('q');
    await queue.enqueue('x');
    const finishers = [];
    startWorker(cluster, queue, () => new Promise((finish) => finishers.push(finish)), {
      concurrency: 2,
    });
    await cluster.until(() => finishers.length === 1);
    await client.revokeLease((await client.kv.list({ prefix: 'q/_state/workers/' })).kvs[0].lease);
    await queue.enqueue('y');
    await cluster.sleep(3000);
    assert.deepEqual([finishers.length, (await queue.counts()).waiting], [2, 1]);
    finishers[0]();
    await cluster.until(() => finishers.length === 3);
  },
);

scenario('closing the client ends a worker, and aborts its jobs', 1, async (cluster, client) => {
  await client.jobQueue('q').enqueue(1);
  let signal: AbortSignal;
  const ended = client.jobQueue('q').work((job) => {
    signal = job.signal;
    return new Promise((resolve) => signal.addEventListener('abort', resolve));
  });
  await cluster.until(() => signal !== undefined);
  client.close();
  // Without events of the client, only this wait lets its promises run.
  for (let i = 0; i < 10; i++) await cluster.sleep(1);
  await ended;
  assert.ok(signal.aborted);
});

scenario('bad input fails only its own call', 1, async (_, client) => {
  const queue = client.jobQueue('q');
  for (const data of [undefined, { a: new Map() }, [1n], new Uint8Array(1), [Buffer.of(1)]])
    await assert.rejects(queue.enqueue(data), /data must be JSON data/);
  await assert.rejects(queue.enqueue(1, { id: 'x'.repeat(513) }), /at most 512 characters/);
  await assert.rejects(queue.work(Boolean, { concurrency: 0 }), /concurrency must be a positive/);
  const sizes = [1, 1_600_000, 1, 900_000, 900_000];
  const results = await Promise.allSettled(sizes.map((size) => queue.enqueue('x'.repeat(size))));
  assert.deepEqual(
    results.map(({ reason }) => reason?.reason),
    [undefined, 'requestTooLarge', undefined, undefined, undefined],
  );
  const options = { retryDelayMs: () => Number.NaN, onError: () => undefined };
  await assert.rejects(queue.work(assert.fail, options), /result of options.retryDelayMs/);
});

test('batches shrink to a low --max-txn-ops', () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { txnOpsMax: 8 };
  return cluster.run(async () => {
    await cluster.start(1);
    const client = cluster.newClient('client');
    await assert.rejects(
      client.kv.txn({ then: Array.from({ length: 9 }, (_, i) => put(`${i}`, '')) }),
      { reason: 'tooManyOps' },
    );
    const queue = client.jobQueue('q');
    await times(100, (i) => queue.enqueue(i));
    const seen = [];
    startWorker(cluster, queue, ({ data }) => seen.push(data), { concurrency: 50 });
    await drained(cluster, queue);
    assert.deepEqual(
      seen,
      Array.from({ length: 100 }, (_, i) => i),
    );
  });
});

/** Each job writes its own key with its acknowledgement, so the key's version counts the successes. */
async function runUnderFaults(cluster: ClientCluster, memberFault: string): Promise<void> {
  await cluster.start(3);
  const { random } = cluster.newHost('faults');
  const quick = new Set();
  const machines = ['a', 'b', 'c', 'd'].map((name) => newMachine(cluster, name));
  for (const { client, sleep } of machines) {
    const handler = async (job) => {
      if (job.data === 'quick') return void quick.add(job.id);
      await sleep(random.below(600));
      if (job.data % 7 === 0 && job.attempt === 1) throw new Error('once');
      await job.ack({ then: [put(`done/${job.data}`, job.id)] });
    };
    startWorker(cluster, client.jobQueue('q'), handler, { concurrency: 3, ttlSeconds: 4 });
    await cluster.sleep(100);
  }
  const client = cluster.newClient('producer');
  const queue = client.jobQueue('q');
  cluster.spawn(async () => {
    await cluster.sleep(500 + random.below(1000));
    if (memberFault === 'crashed') cluster.leader().running.crash();
    else cluster.inject(cluster.leader(), memberFault, 4000);
    await cluster.sleep(random.below(6000));
    // The first worker is the dispatcher.
    machines[0].host.bill(8_000_000);
    await cluster.sleep(random.below(6000));
    machines[1].host.crash();
  });
  await times(120, async (i) => {
    await cluster.sleep(i * 120);
    await times(6, (at) => queue.enqueue(at === 0 ? i : 'quick'));
  });
  await drained(cluster, queue);
  assert.equal(quick.size, 600);
  const { kvs } = await client.kv.list({ prefix: 'done/' });
  assert.deepEqual(
    kvs.map(({ version }) => version),
    Array(120).fill(1),
  );
  assert.deepEqual(await queue.counts(), EMPTY);
}

for (const fault of [...MEMBER_FAULTS, 'crashed']) {
  test(`each job counts once while workers fail: leader ${fault}`, async () => {
    for (let i = 0; i < countFrom('JOB_SEEDS', 1, { deep: 10 }); i++) {
      const cluster = new ClientCluster(SEED + i);
      await cluster.run(() => runUnderFaults(cluster, fault));
    }
  });
}
