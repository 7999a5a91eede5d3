// Planning and applying the rollback of a prefix, against a simulated member.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyRollback, planRollback } from '../../src/client/admin/rollback.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';
import { scenario, times } from './client-scenario.js';

scenario('a rollback leaves concurrent changes and ended leases alone', 1, async (_, client) => {
  const { kv } = client;
  const [live, ended, ending] = await times(3, () => client.grantLease(600));
  for (const [name, lease] of Object.entries({ live, ended, ending }))
    await kv.put(`p/${name}`, 'old', { lease });
  for (const key of ['p/deleted', 'p/raced', 'p/same', 'p/updated']) await kv.put(key, 'old');
  const { revision } = await kv.put('q', 'old');
  await kv.delete({ from: 'p/', to: 'p/s' });
  await client.revokeLease(ended);
  for (const key of ['p/added', 'p/updated', 'p/z', 'q']) await kv.put(key, 'new');

  const plan = await planRollback(client, { prefix: 'p/' }, revision);
  assert.deepEqual(
    plan.changes.map(({ action, key }) => `${action} ${key}`),
    [
      'delete p/added',
      'create p/deleted',
      'create p/ending',
      'create p/live',
      'create p/raced',
      'update p/updated',
      'delete p/z',
    ],
  );
  assert.deepEqual([plan.expired.map(({ key }) => key), plan.unchanged], [['p/ended'], 1]);
  for (const key of ['p/raced', 'p/z']) await kv.put(key, 'concurrent');
  await client.revokeLease(ending);
  for (let attempt = 0; attempt < 2; attempt++) {
    const { applied, conflicts } = await applyRollback(client, plan, { leased: 'include' });
    assert.deepEqual(
      [applied, conflicts.map(({ key }) => key)],
      [4, ['p/ending', 'p/raced', 'p/z']],
    );
  }
  assert.equal(
    (await kv.list({ prefix: '' })).kvs.map(({ key, text }) => `${key}=${text}`).join(' '),
    'p/deleted=old p/live=old p/raced=concurrent p/same=old p/updated=old p/z=concurrent q=new',
  );
  assert.equal((await kv.get('p/live'))?.lease, live.id);
  await assert.rejects(planRollback(client, { prefix: 'p/' }, 0), /must be a positive integer/);
  await assert.rejects(planRollback(client, { prefix: 'p/' }, 1000), { reason: 'futureRev' });
});

scenario('a rollback changes keys on live leases only with consent', 1, async (_, client) => {
  const { kv } = client;
  const [former, holder] = await times(2, () => client.grantLease(600));
  await kv.put('p/lock/former', '', { lease: former });
  await kv.put('p/leader', 'old', { lease: holder });
  await kv.put('p/registered', 'old');
  const { revision } = await kv.put('p/plain', 'old');
  await kv.delete('p/lock/former');
  for (const key of ['p/lock/holder', 'p/leader', 'p/registered'])
    await kv.put(key, 'new', { lease: holder });
  await kv.put('p/plain', 'new');
  const contents = async () =>
    (await kv.list({ prefix: 'p/' })).kvs
      .map(({ key, text }) => `${key.slice(2)}=${text}`)
      .join(' ');
  const plan = await planRollback(client, { prefix: 'p/' }, revision);
  await assert.rejects(applyRollback(client, plan), /would change 4 keys on live leases/);
  assert.equal(await contents(), 'leader=new lock/holder=new plain=new registered=new');
  assert.equal((await applyRollback(client, plan, { leased: 'skip' })).applied, 1);
  assert.equal(await contents(), 'leader=new lock/holder=new plain=old registered=new');
  await applyRollback(client, plan, { leased: 'include' });
  assert.equal(await contents(), 'leader=old lock/former= plain=old registered=old');
});

test("a rollback of binary keys fits the server's transaction limits", () => {
  const cluster = new ClientCluster(1);
  cluster.memberOptions = { txnOpsMax: 20, requestBytesMax: 2000 };
  return cluster.run(async () => {
    await cluster.start(1);
    const client = cluster.newClient('client');
    const contents = async () =>
      (await client.kv.list({ prefix: '' })).kvs.map((kv) => [kv.keyBytes, kv.text]);
    await times(256, (i) => client.kv.put(Uint8Array.of(255, i), 'x'.repeat(i)));
    const before = await contents();
    await times(200, (i) => client.kv.delete(Uint8Array.of(255, (i * 7) % 256)));
    const plan = await planRollback(client, { prefix: Uint8Array.of(255) }, 257);
    assert.deepEqual(await applyRollback(client, plan), { applied: 200, conflicts: [] });
    assert.deepEqual(await contents(), before);
  });
});

scenario('each Kubernetes object is written in a revision of its own', 1, async (_, client) => {
  for (const [start, revisions] of [
    ['k8s\0', 20],
    ['k8s:enc:aescbc:v1:', 20],
    ['{"apiVersion":', 20],
    ['{"kind":', 20],
    ['\xd9\xd9\xf7', 20],
    ['{"other":"k8s:enc:"}', 1],
  ]) {
    const puts = await times(20, (i) => client.kv.put(`o/${i}`, Buffer.from(start, 'latin1')));
    const revision = Math.max(...puts.map((put) => put.revision));
    await client.kv.delete({ prefix: 'o/' });
    const written = new Set();
    for (const target of [revision, revision + 1]) {
      const plan = await planRollback(client, { prefix: 'o/' }, target);
      await applyRollback(client, plan, { onWrite: (each) => written.add(each) });
    }
    assert.equal(written.size, 2 * revisions, start);
  }
});
