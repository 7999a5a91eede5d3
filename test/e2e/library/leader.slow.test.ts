// `runWhileLeader` on embedded servers, as in an application's tests.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { until } from '../../harness/eventually.js';
import { startEtcd } from './built-library.js';

const LIMIT = { timeout: Number(process.env.CELL_TIMEOUT_MS ?? 120_000) };

test('leaders and standbys resolve when their server stops', LIMIT, async (t) => {
  const etcd = await startEtcd();
  t.after(() => etcd.kill());
  const { client } = etcd;
  const run = (name, work) => client.election(name).runWhileLeader('value', work);
  const wait = ({ signal }) => once(signal, 'abort');
  const write = async () => {
    for (;;) await client.kv.put('k', 'v');
  };
  const outcomes = Promise.allSettled([run('a', wait), run('a', wait), run('b', write)]);
  await until(async () => (await client.kv.count({ prefix: '' })) === 4);
  await etcd.stop();
  assert.deepEqual(await outcomes, Array(3).fill({ status: 'fulfilled', value: undefined }));
});

test('a run that outlives its server delays none on the next server', LIMIT, async (t) => {
  const ends = [];
  const calls = [];
  for (const count of [1, 2]) {
    const etcd = await startEtcd();
    t.after(() => etcd.kill());
    const work = () => new Promise((end) => ends.push(end));
    calls.push(etcd.client.election('e').runWhileLeader('value', work));
    await until(async () => ends.length === count);
    await etcd.stop();
  }
  for (const end of ends) end();
  await Promise.all(calls);
});
