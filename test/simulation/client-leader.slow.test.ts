// `election.runWhileLeader`, and observers that see vacancies.

import assert from 'node:assert/strict';
import { Code } from '../../src/base/errors.js';
import { EtcdError } from '../../src/client/client.js';
import { scenario, startProxy, times } from './client-scenario.js';

/** Each run lasts until the test ends it. */
function candidate(client, name = 'e') {
  const stopping = new AbortController();
  const state = { runs: [], retries: [], stop: () => stopping.abort() };
  const done = client
    .election(name)
    .runWhileLeader(
      'value',
      (leadership) => new Promise((end, fail) => state.runs.push({ leadership, end, fail })),
      {
        signal: stopping.signal,
        ttlSeconds: 30,
        onRetry: ({ reason }) => state.retries.push(reason),
      },
    );
  return { ...state, done };
}

scenario(
  'a stop aborts the run, and keeps the leadership until it has ended',
  1,
  async (cluster, client) => {
    const leaders = client.election('e').observe({ vacancies: true });
    await cluster.sleep(100);
    const { runs, stop, done, retries } = candidate(client);
    await cluster.sleep(200);
    const standby = candidate(client);
    await cluster.sleep(200);
    standby.stop();
    await standby.done;
    stop();
    assert.equal(runs[0].leadership.signal.aborted, true);
    await cluster.sleep(40_000);
    assert.ok((await client.kv.txn({ if: [runs[0].leadership.isHeld] })).succeeded);
    runs[0].fail(new Error('aborted, in the words of some library'));
    await done;
    assert.deepEqual([await client.listLeases(), standby.runs, retries], [[], [], []]);
    assert.deepEqual(await times(3, async () => (await leaders.next()).value?.text), [
      undefined,
      'value',
      undefined,
    ]);
  },
);

scenario(
  'it campaigns again after a return, a resignation, a loss and an outage',
  1,
  async (cluster, client) => {
    const { runs, retries, done } = candidate(client);
    for (const interrupt of [
      () => undefined,
      (leadership) => leadership.resign(),
      ({ key }) => client.kv.delete(key),
      () => {
        cluster.cutOff('client', 60_000);
        return cluster.sleep(31_000);
      },
    ]) {
      await cluster.until(() => runs.length === 1);
      const { leadership, end } = runs.pop();
      await interrupt(leadership);
      await cluster.sleep(2000);
      end();
      await cluster.sleep(500);
      assert.deepEqual([leadership.signal.aborted, runs.length], [true, 0]);
    }
    await cluster.until(() => runs.length === 1);
    assert.deepEqual(
      [...new Set(retries)],
      ['released', 'lockLost', 'leaseNotFound', 'deadlineExceeded'],
    );
    client.close();
    runs[0].end();
    await done;
  },
);

scenario('it rejects with an error of the work, or a permanent one', 1, async (cluster, client) => {
  const run = (work) => client.election('e').runWhileLeader('value', work);
  await assert.rejects(
    run(() => JSON.parse('{')),
    SyntaxError,
  );
  await assert.rejects(
    run(() => client.kv.compact(1e9)),
    { reason: 'futureRev' },
  );
  assert.deepEqual(await client.listLeases(), []);
  await cluster.enableAuth(client);
  await assert.rejects(run(assert.fail), { reason: 'userEmpty' });
});

scenario('without onRetry, it warns of a repeated error', 1, async (cluster, client) => {
  let runs = 0;
  const work = (leadership) =>
    runs++ === 0 ? leadership.resign() : client.kv.put('k', 'v', { lease: 42n });
  const done = client.election('e').runWhileLeader('value', work);
  const warnings = await warningsOf(() => cluster.until(() => runs === 4));
  client.close();
  await done;
  assert.match(warnings, /^.*runWhileLeader.*requested lease not found$/);
});

scenario('runs of two clients of one process do not overlap', 1, async (cluster, other) => {
  const host = cluster.newHost('process');
  const first = candidate(cluster.newClient('a', { host }));
  await cluster.sleep(500);
  const second = candidate(cluster.newClient('b', { host }));
  await other.kv.delete(first.runs[0].leadership.key);
  const unrelated = candidate(cluster.newClient('c', { host }).within('other/'));
  await cluster.sleep(5000);
  assert.deepEqual([second.runs.length, unrelated.runs.length], [0, 1]);
  first.runs[0].end();
  await cluster.sleep(100);
  assert.equal(second.runs.length, 1);

  await cluster.start(1);
  const elsewhere = candidate(
    cluster.newClient('d', { host, endpoints: cluster.members[1].endpoint }),
  );
  await cluster.sleep(2000);
  assert.equal(elsewhere.runs.length, 1, 'the same name in another cluster');
});

async function warningsOf(action) {
  const { emitWarning } = process;
  const messages = [];
  process.emitWarning = (message) => messages.push(message);
  await action().finally(() => Object.assign(process, { emitWarning }));
  return messages.join('\n');
}

async function compact(client) {
  await times(5, () => client.kv.put('k', 'v'));
  await client.kv.compact((await client.kv.put('k', 'v')).revision);
}

for (const history of ['whole', 'compacted']) {
  scenario(`a reload leaves the lead to others: ${history} history`, 1, async (cluster, other) => {
    const host = cluster.newHost('process');
    const [old, early, late, closed] = await times(4, () => cluster.newClient('own', { host }));
    const first = candidate(old, history);
    await cluster.sleep(500);
    const reloaded = [candidate(early, history)];
    await cluster.sleep(500);
    if (history === 'compacted') await compact(other);
    old.close();
    const warnings = await warningsOf(() => cluster.sleep(4000));
    reloaded.push(candidate(late, history));
    const abandoned = candidate(closed, history);
    await cluster.sleep(500);
    assert.equal(await other.kv.count({ prefix: history }), 2);
    closed.close();
    await abandoned.done;
    const standby = candidate(other, history);
    await cluster.sleep(30_000);
    assert.equal(standby.runs.length, 1);
    assert.match(warnings, /still running 3 s after its signal aborted/);
    standby.stop();
    standby.runs[0].end();
    await cluster.sleep(3000);
    assert.equal(reloaded.flatMap(({ runs }) => runs).length, 0);
    first.runs[0].end();
    await cluster.sleep(500);
    assert.equal(reloaded.flatMap(({ runs }) => runs).length, 1);
  });

  scenario(
    `a run delays none in another namespace: ${history} history`,
    1,
    async (cluster, other) => {
      await startProxy(cluster, 'namespace/');
      const host = cluster.newHost('process');
      const first = candidate(cluster.newClient('own', { host, endpoints: 'proxy:2379' }));
      await cluster.until(() => first.runs.length === 1);
      if (history === 'compacted') await compact(other);
      const client = cluster.newClient('own', { host });
      const candidates = [candidate(client), candidate(client, 'other')];
      await cluster.sleep(500);
      for (const { runs } of candidates) assert.equal(runs.length, 1);
    },
  );

  scenario(`a run delays none on another cluster: ${history} history`, 1, async (cluster) => {
    const host = cluster.newHost('process');
    const old = cluster.newClient('own', { host });
    const first = candidate(old);
    await cluster.until(() => first.runs.length === 1);
    old.close();
    await cluster.start(1);
    const client = cluster.newClient('own', { host, endpoints: cluster.members[1].endpoint });
    if (history === 'compacted') await compact(client);
    const { runs } = candidate(client);
    await cluster.sleep(500);
    assert.equal(runs.length, 1);
  });
}

scenario('it warns of a function that returns while it leads', 1, async (cluster, client) => {
  const warningsFor = (name, work) =>
    warningsOf(async () => {
      const stopping = new AbortController();
      const done = client.election(name).runWhileLeader('v', work, { signal: stopping.signal });
      await cluster.sleep(1500);
      stopping.abort();
      await done;
      await cluster.sleep(5000);
    });
  assert.match(await warningsFor('timer', () => {}), /"timer".* returned while it was the leader/);
  assert.equal(await warningsFor('resigns', (leadership) => leadership.resign()), '');
  assert.equal(await warningsFor('stopped', () => cluster.sleep(2000)), '');
});

scenario("it rejects with another client's error", 1, async (cluster, client) => {
  const other = cluster.newClient('other');
  other.close();
  const done = client.election('e').runWhileLeader('value', () => other.kv.get('k'));
  await assert.rejects(done, { reason: 'closed' });
});

scenario('the code and reason of an error decide about a retry', 1, async (_cluster, client) => {
  const isRetried = (code, reason) => {
    const error = new EtcdError({ code: Code[code], reason, message: 'any text' });
    const stopping = new AbortController();
    const options = { signal: stopping.signal, onRetry: () => stopping.abort() };
    return client
      .election('e')
      .runWhileLeader('value', () => Promise.reject(error), options)
      .then(
        () => stopping.signal.aborted || assert.fail('it resolved'),
        (thrown) => assert.equal(thrown, error),
      );
  };
  const retried = [];
  for (const code of Object.keys(Code)) if (await isRetried(code)) retried.push(code);
  assert.deepEqual(retried, [
    'ok',
    'canceled',
    'deadlineExceeded',
    'aborted',
    'internal',
    'unavailable',
  ]);
  for (const [code, reason] of [
    ['unknown', 'lockLost'],
    ['resourceExhausted', 'noSpace'],
    ['aborted', 'conflict'],
    ['outOfRange', 'compacted'],
    ['dataLoss', 'restored'],
    ['unauthenticated', 'accountFailed'],
  ])
    assert.ok(await isRetried(code, reason), reason);
  for (const reason of ['closed', 'stopped', 'sessionClosed'])
    assert.ok(!(await isRetried('canceled', reason)), reason);
});
