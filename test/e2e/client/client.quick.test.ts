// The client library on the built server, over real sockets: every kind of call once, and how
// programs see errors.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../../src/client/client.js';
import { newWatchCreateRequest } from '../../../src/wire/gen/etcdserverpb.js';
import { startServer } from '../../harness/built-server.js';
import { clientOf } from '../../harness/open-client.js';

test('calls of all kinds, and their errors', async (t) => {
  const server = await startServer(t);
  const client = clientOf(t, server);
  const { kv, watch, lease, cluster, maintenance } = client.rpc;

  await t.test('unary', async () => {
    const put = await kv.put({ key: 'a', value: Buffer.from('1') });
    assert.equal(put.header?.revision, 2);
    const { kvs } = await kv.range({ key: 'a' });
    assert.equal(Buffer.from(kvs[0]?.value ?? []).toString(), '1');
    assert.equal((await cluster.memberList()).members.length, 1);
    assert.match((await maintenance.status()).version, /^3\./);
  });

  await t.test('an error has etcd’s words, code and name', async () => {
    await assert.rejects(kv.put({ key: 'a', lease: 99n }), (error) => {
      assert.ok(error instanceof EtcdError);
      assert.equal(error.message, 'etcdserver: requested lease not found');
      assert.deepEqual(
        [error.code, error.codeName, error.reason],
        [5, 'NotFound', 'leaseNotFound'],
      );
      return true;
    });
  });

  await t.test('a watch stream', async () => {
    const stream = watch.watch();
    stream.send({ createRequest: newWatchCreateRequest({ key: 'w' }) });
    assert.equal((await stream.next()).value?.created, true);
    await kv.put({ key: 'w', value: Buffer.from('x') });
    assert.equal((await stream.next()).value?.events[0]?.kv?.key, 'w');
    stream.cancel();
    assert.equal((await stream.next()).done, true);
  });

  await t.test('a lease that is kept alive', async () => {
    const { id } = await lease.leaseGrant({ ttl: 60 });
    const stream = lease.leaseKeepAlive();
    for (let i = 0; i < 3; i++) {
      stream.send({ id });
      assert.equal((await stream.next()).value?.ttl, 60);
    }
    stream.halfClose();
    assert.equal((await stream.next()).done, true);
  });

  await t.test('an aborted call is rejected with the reason of its signal', async () => {
    const abort = new AbortController();
    const call = kv.range({ key: 'a' }, { signal: abort.signal });
    abort.abort(new Error('enough'));
    await assert.rejects(call, /enough/);
  });
});
