// Array.map passes an index in place of the options. The released client methods ignore it.

import assert from 'node:assert/strict';
import { scenario } from './client-scenario.js';

scenario('bound client methods work as Array.map callbacks', 1, async (_cluster, client) => {
  const mapped = (target, method: string, item: unknown) =>
    [item].map(target[method].bind(target))[0];
  const first = async (items) => {
    for await (const item of items) return item;
  };
  const event = first(mapped(client, 'watch', 'k'));
  await (await mapped(client, 'lock', 'mutex')).unlock();
  await mapped(client.kv, 'txn', {});
  await mapped(client, 'stm', (stm) => stm.put('k', 'v'));
  assert.ok(await event);
  assert.equal((await first(mapped(client.kv, 'scan', 'k')))[0].text, 'v');
  assert.equal((await mapped(client.rpc.kv, 'range', { key: 'k' })).count, 1);
  assert.ok(await first(mapped(client.rpc.kv, 'rangeStream', { key: 'k' })));
  assert.ok(await first(mapped(client, 'watchResponses', { key: 'k', startRevision: 1 })));
  assert.deepEqual([(await mapped(client, 'grantLease', 60)).id], await client.listLeases());
  const election = client.election('e');
  await mapped(await election.campaign(await client.openSession(), 'old'), 'proclaim', 'new');
  assert.equal((await election.leader())?.text, 'new');
  await assert.rejects(client.lock('mutex', 5), /options/);
});
