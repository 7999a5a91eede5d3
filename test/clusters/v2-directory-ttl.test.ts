// A change of a v2 directory's TTL applies to all of its keys or to none.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../harness/built-server.js';
import { openClient } from '../harness/open-client.js';

const DIRECTORY = { key: '/_etcd/v2/d', rangeEnd: '/_etcd/v2/e' };

async function startWithKeys(t, count, flags = []) {
  const member = await startServer(t, { flags: ['--enable-v2', ...flags] });
  const put = async (target) =>
    (await fetch(`${member.clientUrl}/v2/keys/d${target}`, { method: 'PUT' })).json();
  await put('?dir=true&ttl=600');
  let next = 0;
  const writer = async () => {
    while (next < count) await put(`/${next++}?value=v`);
  };
  await Promise.all(Array.from({ length: 16 }, writer));
  const { rpc } = openClient(t, { endpoints: member.clientUrl, timeoutMs: 30_000 });
  const nodes = async () => (await rpc.kv.range(DIRECTORY)).kvs;
  return { member, rpc, nodes, setTtl: (ttl) => put(`?dir=true&prevExist=true&ttl=${ttl}`) };
}

const distinct = (nodes, field) => new Set(nodes.map((node) => node[field])).size;

test('all keys move in one revision, so that no kill can come between them', async (t) => {
  const { nodes, setTtl } = await startWithKeys(t, 1500);
  for (const ttl of ['6000', '', '300']) {
    assert.equal((await setTtl(ttl)).action, 'update');
    const moved = await nodes();
    assert.equal(moved.length, 1501);
    assert.deepEqual([distinct(moved, 'modRevision'), distinct(moved, 'lease')], [1, 1]);
  }
});

test('a change that does not fit is refused whole, and fits under a higher limit', async (t) => {
  const { member, rpc, nodes, setTtl } = await startWithKeys(t, 10, ['--max-txn-ops=8']);
  const before = await nodes();
  const { errorCode, cause } = await setTtl('6000');
  assert.equal(errorCode, 209);
  assert.match(cause, /more than 9 keys .* nothing was written.* --max-txn-ops/);
  assert.deepEqual(await nodes(), before);
  assert.equal((await rpc.lease.leaseLeases({})).leases.length, 1);
  assert.equal((await setTtl('600')).action, 'update');
  await member.stop();

  const { clientUrl } = await startServer(t, { dataDir: member.dataDir, flags: ['--enable-v2'] });
  const url = `${clientUrl}/v2/keys/d?dir=true&prevExist=true&ttl=6000`;
  assert.equal((await fetch(url, { method: 'PUT' })).status, 200);
});
