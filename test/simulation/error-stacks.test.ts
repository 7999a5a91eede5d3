// The stack trace of an EtcdError shows the function that awaits the call.

import assert from 'node:assert/strict';
import { scenario } from './client-scenario.js';

scenario('errors show their caller', 1, async (_, client) => {
  await client.lock('held');
  await client.kv.compact((await client.kv.put('bad/head', 'x')).revision);
  const messages = await client.topic('t').subscribe();
  const soon = { timeoutMs: 50 };
  const calls = [
    () => client.kv.put('k', '', { lease: 1n }),
    () => client.kv.get('k', { revision: 1 }),
    () => client.kv.scan({ prefix: '' }, { revision: 99 }).next(),
    () => client.kv.increment('bad/head'),
    () => client.rpc.lease.leaseRevoke({ id: 1n }),
    () => client.users.get('nobody'),
    () => client.lock('held', soon),
    () => client.queue('q').dequeue(soon),
    () => client.topic('bad').publish(''),
    () => client.watch('k', { fromRevision: 1 })[Symbol.asyncIterator]().next(),
    () => client.close() ?? client.watch('k').begun,
    () => client.cache('k'),
    () => client.openSession(),
    () => client.stm((stm) => stm.get('k')),
    () => client.election('e').observe().next(),
    () => messages.next(),
  ];
  async function application(call) {
    await call();
  }
  const without = [];
  for (const call of calls) {
    const error = await application(call).catch((thrown) => thrown);
    assert.equal(error?.name, 'EtcdError', String(call));
    if (!error.stack.includes('application')) without.push(`${call}: ${error.stack}`);
  }
  assert.deepEqual(without, []);
});
