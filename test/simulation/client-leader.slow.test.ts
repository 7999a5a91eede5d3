// `election.runWhileLeader`, and observers that see vacancies.

import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { scenario, times } from './client-scenario.js';

/** Each run lasts until the test ends it. */
function candidate(client) {
  const stopping = new AbortController();
  const state = { runs: [], retries: [], stop: () => stopping.abort() };
  const done = client
    .election('e')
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
  const warn = mock.method(process, 'emitWarning', () => {});
  let runs = 0;
  const work = (leadership) =>
    runs++ === 0 ? leadership.resign() : client.kv.put('k', 'v', { lease: 42n });
  const done = client.election('e').runWhileLeader('value', work);
  await cluster.until(() => runs === 4);
  client.close();
  await done;
  const messages = warn.mock.calls.map((call) => call.arguments[0]);
  warn.mock.restore();
  assert.equal(messages.length, 1);
  assert.match(messages[0], /runWhileLeader.*requested lease not found/);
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
