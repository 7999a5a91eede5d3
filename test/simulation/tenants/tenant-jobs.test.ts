// A job queue in a tenant whose quota is used up for a while.

import assert from 'node:assert/strict';
import { scenario, times } from '../client-scenario.js';
import { admitted, setUp } from './tenant-scenario.js';

function startWorker(queue, handler) {
  const stop = new AbortController();
  const errors = [];
  const onError = ({ message }) => errors.push(message);
  const ended = queue.work(handler, { signal: stop.signal, onError });
  ended.catch(onError);
  return async () => {
    stop.abort();
    await ended;
    return errors.join('\n');
  };
}

scenario(
  'a worker continues once other keys no longer fill the quota',
  1,
  async (cluster, admin) => {
    const { a } = await setUp(cluster, admin, { maxKeys: 30 });
    const queue = a.jobQueue('q');
    await times(5, (i) => queue.enqueue(i));
    const done = [];
    const stop = startWorker(queue, async ({ data }) => {
      await cluster.sleep(1000);
      if (cluster.nowMs < freedMs) throw new Error('retry');
      done.push(data);
    });
    const freedMs = cluster.nowMs + 60_000;
    await cluster.sleep(500);
    await admitted(30, (i) => a.kv.put(`other/${i}`, ''));
    await cluster.sleep(59_500);
    await a.kv.delete({ prefix: 'other/' });
    await cluster.sleep(30_000);
    assert.match(await stop(), /exceeded its quota/);
    assert.deepEqual(done.sort(), [0, 1, 2, 3, 4]);
  },
  200_000,
);

scenario('a worker starts once root has raised a full quota', 1, async (cluster, admin) => {
  const { a, tenant } = await setUp(cluster, admin, { maxKeys: 10 });
  const queue = a.jobQueue('q');
  await times(5, (i) => queue.enqueue(i));
  const done = [];
  const stop = startWorker(queue, ({ data }) => done.push(data));
  await cluster.sleep(5000);
  assert.deepEqual(done, []);
  await tenant.tenantUpdate({ name: 'a', maxKeys: 20 });
  await cluster.sleep(5000);
  assert.match(await stop(), /exceeded its quota/);
  assert.deepEqual(done, [0, 1, 2, 3, 4]);
});
