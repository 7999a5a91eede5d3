// Every wait without a deadline also waits if the cluster is down from the start.

import assert from 'node:assert/strict';
import { scenario } from '../client-scenario.js';
import { OUTAGES, warningsOf } from './outage.js';

const WAITS = {
  lock: (client, options) => client.lock('lock', options),
  withLock: (client, options) => client.withLock('withLock', () => {}, options),
  readLock: (client, options) => client.readWriteLock('read').readLock(options),
  writeLock: (client, options) => client.readWriteLock('write').writeLock(options),
  semaphore: (client, options) => client.semaphore('semaphore', 2).acquire(options),
  barrier: (client, options) => client.barrier('barrier').wait(options),
  doubleBarrier: (client, options) => client.doubleBarrier('double', 1).enter(options),
  dequeue: (client, options) => client.queue('queue').dequeue(options),
  campaign: async (client, options) => {
    const session = await client.openSession({ timeoutMs: Infinity, ...options });
    await client.election('campaign').campaign(session, 'v', options);
  },
};

/** These take no `timeoutMs` for the whole wait. */
const STREAMS = {
  runWhileLeader(client) {
    const stopping = new AbortController();
    const options = { signal: stopping.signal, onRetry() {} };
    return client.election('loop').runWhileLeader('v', () => stopping.abort(), options);
  },
  observe: (client) => client.election('campaign').observe().next(),
};

for (const [outage, begin] of Object.entries(OUTAGES)) {
  scenario(
    `waits outlast a start with ${outage}`,
    3,
    async (cluster, client) => {
      await client.queue('queue').enqueue('item');
      const end = begin(cluster);
      const late = cluster.newClient('late');
      const outcomes = {};
      const waits = Object.entries({ ...WAITS, ...STREAMS }).map(async ([name, wait]) => {
        outcomes[name] = await wait(late).then(() => 'done', String);
      });
      const warnings = await warningsOf(() => cluster.sleep(900_000));
      assert.deepEqual(outcomes, {});
      end();
      await Promise.all(waits);
      assert.deepEqual(new Set(Object.values(outcomes)), new Set(['done']));
      if (outage === 'all members down')
        assert.match(warnings, /a lock is waiting for the cluster/);
    },
    1_000_000,
  );

  scenario(`a deadline, a signal and close end those waits with ${outage}`, 3, async (cluster) => {
    begin(cluster);
    const late = cluster.newClient('late');
    const stopping = new AbortController();
    const allReject = (options, expected) =>
      Promise.all(
        Object.values(WAITS).map((wait) => assert.rejects(wait(late, options), expected)),
      );
    const startMs = cluster.nowMs;
    await allReject({ timeoutMs: 15_000 }, { reason: 'deadlineExceeded' });
    assert.equal(Math.round((cluster.nowMs - startMs) / 1000), 15);
    const aborted = allReject({ signal: stopping.signal }, /stopping/);
    const closed = allReject({}, { reason: 'closed' });
    await warningsOf(() => cluster.sleep(15_000));
    stopping.abort(new Error('stopping'));
    await aborted;
    late.close();
    await closed;
  });
}
