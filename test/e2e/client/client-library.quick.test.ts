// What programs do with the client library, on the built server: keys, transactions, watches,
// sessions, locks and elections.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import {
  compare,
  del,
  EtcdError,
  exists,
  get,
  list,
  missing,
  put,
} from '../../../src/client/client.js';
import { OUR_ETCD } from '../../harness/built-server.js';
import { MemberProcess } from '../../harness/member-process.js';
import { clientOf } from '../../harness/open-client.js';

const folder = mkdtempSync(join(tmpdir(), 'client-library-'));
const server = new MemberProcess({ binary: OUR_ETCD, dataDir: join(folder, 'data') });
before(() => server.start());
after(async () => {
  await server.kill9();
  rmSync(folder, { recursive: true });
});

test('keys: text, bytes, ranges, and a scope of their own', async (t) => {
  const client = clientOf(t, server);
  const { kv } = client;
  const { revision } = await kv.put('grün/1', 'eins');
  assert.equal((await kv.put('grün/1', '{"a":1}', { previous: true })).previous?.text, 'eins');
  await kv.put(new Uint8Array([0xff, 0]), 'bytes');
  const found = await kv.get('grün/1');
  assert.deepEqual([found?.key, found?.version, found?.json()], ['grün/1', 2, { a: 1 }]);
  assert.equal((await kv.get('grün/1', { revision }))?.text, 'eins');
  assert.equal(await kv.get('nothing'), undefined);
  assert.deepEqual((await kv.get(new Uint8Array([0xff, 0])))?.keyBytes, new Uint8Array([0xff, 0]));

  for (let i = 0; i < 5; i++) await kv.put(`n/${i}`, `${9 - i}`);
  const two = await kv.list({ prefix: 'n/' }, { sortBy: 'value', limit: 2 });
  assert.deepEqual([two.kvs.map(({ key }) => key), two.count, two.more], [['n/4', 'n/3'], 5, true]);
  assert.equal(await kv.count({ from: 'n/1', to: 'n/3' }), 2);
  assert.equal(await kv.count({ from: 'n/3' }), 3, 'two numbers, and the key in bytes');

  const scope = client.within('n/');
  assert.deepEqual((await scope.kv.list({ prefix: '' })).kvs.map(({ key }) => key).length, 5);
  assert.equal((await scope.kv.list({ from: '3' })).kvs.at(-1)?.key, '4');
  assert.equal((await scope.kv.delete({ prefix: '' })).deleted, 5);
  assert.equal(await kv.count({ prefix: '' }), 2);
  await kv.delete({ prefix: '' });
});

test('a scan tells every key once, as of one revision', async (t) => {
  const { kv } = clientOf(t, server);
  for (let first = 0; first < 3000; first += 100) {
    const put = (i: number) => kv.put(`k${String(first + i).padStart(5, '0')}`, 'v');
    await Promise.all(Array.from({ length: 100 }, (_, i) => put(i)));
  }
  const keys: string[] = [];
  for await (const batch of kv.scan({ prefix: 'k' })) {
    if (keys.length === 0) await kv.delete({ prefix: 'k' });
    for (const { key } of batch) keys.push(key);
  }
  assert.equal(keys.length, 3000);
  assert.deepEqual(keys, [...new Set(keys)].sort());
});

test('transactions', async (t) => {
  const { kv } = clientOf(t, server);
  const steps = { if: [missing('a')], then: [put('a', '1')], else: [get('a'), list('a')] } as const;
  const made = await kv.txn(steps);
  assert.ok(made.succeeded);
  assert.equal(made.results[0].revision, made.revision);
  const again = await kv.txn(steps);
  assert.ok(!again.succeeded);
  assert.equal(again.results[0]?.text, '1');
  assert.equal(again.results[1].count, 1);
  const compared = await kv.txn({
    if: [exists('a'), compare('a', 'value', '=', '1'), compare('a', 'version', '<', 2)],
    then: [del('a', { previous: true })],
  });
  assert.ok(compared.succeeded);
  assert.equal(compared.results[0].previous[0]?.text, '1');
});

test('transactional functions among rivals: no change is lost, no sum is ever wrong', async (t) => {
  const clients = [clientOf(t, server), clientOf(t, server), clientOf(t, server)];
  const accounts = ['stm/0', 'stm/1', 'stm/2'];
  for (const account of accounts) await clients[0]?.kv.put(account, '100');
  const transfers = clients.flatMap((client, first) =>
    accounts.map(async (from, at) => {
      const to = accounts[(at + first + 1) % 3] ?? from;
      for (let i = 0; i < 10; i++) {
        await client.stm(async (stm) => {
          const balances = await Promise.all(accounts.map((account) => stm.get(account)));
          const sum = balances.reduce((total, kv) => total + Number(kv?.text), 0);
          assert.equal(sum, 300);
          stm.put(from, `${Number((await stm.get(from))?.text) - 1}`);
          stm.put(to, `${Number((await stm.get(to))?.text) + 1}`);
          stm.put('stm/count', `${Number((await stm.get('stm/count'))?.text ?? 0) + 1}`);
        });
      }
    }),
  );
  await Promise.all(transfers);
  const { kvs } = await clientOf(t, server).kv.list({ prefix: 'stm/' });
  assert.deepEqual(
    kvs.map(({ text }) => text),
    ['100', '100', '100', '90'],
  );
});

test('a watch: live, from the past, filtered, and compacted', async (t) => {
  const client = clientOf(t, server);
  const { kv } = client;
  const first = (await kv.put('w/1', 'a')).revision;
  const live = client.watch({ prefix: 'w/' }, { previous: true });
  assert.equal(await live.begun, first + 1);
  await kv.txn({ then: [put('w/1', 'b'), put('w/2', 'c')] });
  for await (const { revision, events } of live) {
    assert.equal(revision, first + 1);
    assert.deepEqual(
      events.map(({ type, kv: { key, text }, previous }) => [type, key, text, previous?.text]),
      [
        ['put', 'w/1', 'b', 'a'],
        ['put', 'w/2', 'c', undefined],
      ],
    );
    break;
  }
  await kv.delete('w/1');
  for await (const { events } of client.watch('w/1', { fromRevision: first, only: 'delete' })) {
    assert.deepEqual([events.length, events[0]?.type], [1, 'delete']);
    break;
  }
  await kv.compact(first + 2);
  await assert.rejects(
    client.watch('w/1', { fromRevision: first })[Symbol.asyncIterator]().next(),
    (error) => error instanceof EtcdError && error.reason === 'compacted',
  );
});

test('a watch ends with its signal, and with cancel', async (t) => {
  const client = clientOf(t, server);
  const abort = new AbortController();
  const aborted = client.watch('x', { signal: abort.signal });
  await aborted.begun;
  abort.abort(new Error('enough'));
  await assert.rejects(aborted[Symbol.asyncIterator]().next(), /enough/);
  const late = client.watch('x', { signal: abort.signal });
  await assert.rejects(late.begun, /enough/);
  await assert.rejects(late[Symbol.asyncIterator]().next(), /enough/);
  const canceled = client.watch('x');
  canceled.cancel();
  await assert.rejects(canceled.begun, { codeName: 'Canceled' });
  for await (const _batch of canceled) assert.fail('a cancelled watch tells something');
  const observed = client.election('nobody').observe({ signal: abort.signal });
  await assert.rejects(observed.next(), /enough/);
});

test('a session lives beyond its time to live, and ends with close', async (t) => {
  const client = clientOf(t, server);
  // The session survives a stall of either process for two thirds of its TTL.
  const session = await client.openSession({ ttlSeconds: 5 });
  await client.kv.put('mine', 'x', { lease: session });
  const watch = client.watch('mine');
  await watch.begun;
  const { ttlSeconds } = session;
  await new Promise((resolve) => setTimeout(resolve, (ttlSeconds + 1) * 1000));
  assert.ok(await client.kv.get('mine'), 'the lease was not kept alive');
  assert.equal(session.signal.aborted, false);
  await session.close();
  assert.equal(await client.kv.get('mine'), undefined);
  assert.equal((await client.lookUpLease(session)).leftSeconds, undefined);
});

test('a session whose lease is revoked says so', async (t) => {
  const client = clientOf(t, server);
  const session = await client.openSession({ ttlSeconds: 2 });
  const aborted = new Promise((resolve) => session.signal.addEventListener('abort', resolve));
  await client.revokeLease(session);
  await aborted;
  assert.equal(session.signal.reason.reason, 'leaseNotFound');
});

test('locks: one at a time, in order, fenced', async (t) => {
  const client = clientOf(t, server);
  const order: number[] = [];
  let holders = 0;
  const fences: number[] = [];
  await Promise.all(
    [0, 1, 2, 3, 4].map(async (i) => {
      const lock = await client.lock('l');
      assert.equal(++holders, 1);
      order.push(i);
      fences.push(lock.revision);
      const guarded = await client.kv.txn({ if: [lock.isHeld], then: [put('guarded', `${i}`)] });
      assert.ok(guarded.succeeded);
      holders--;
      await lock.unlock();
      const late = await client.kv.txn({ if: [lock.isHeld], then: [put('guarded', 'late')] });
      assert.ok(!late.succeeded, 'a fence that lets everybody through');
    }),
  );
  assert.equal(order.length, 5);
  assert.deepEqual(
    fences,
    [...fences].sort((a, b) => a - b),
  );
  assert.equal(await client.kv.count({ prefix: 'l/' }), 0);
});

test('whoever gives up leaves the line', async (t) => {
  const client = clientOf(t, server);
  const held = await client.lock('l');
  const signal = AbortSignal.timeout(50);
  await assert.rejects(client.lock('l', { signal }), { name: 'TimeoutError' });
  const next = client.lock('l');
  await held.unlock();
  await (await next).unlock();
  assert.equal(await client.kv.count({ prefix: 'l/' }), 0);
});

test('elections: campaign, proclaim, observe, resign', async (t) => {
  const client = clientOf(t, server);
  const election = client.election('e');
  const [a, b] = await Promise.all([client.openSession(), client.openSession()]);
  const seen = election.observe();
  const first = await election.campaign(a, 'a');
  assert.equal((await election.leader())?.text, 'a');
  const second = election.campaign(b, 'b');
  assert.equal((await seen.next()).value?.text, 'a');
  await first.proclaim('a2');
  assert.equal((await seen.next()).value?.text, 'a2');
  await first.resign();
  const leadership = await second;
  assert.ok(leadership.revision > first.revision);
  assert.equal((await seen.next()).value?.text, 'b');
  await assert.rejects(first.proclaim('late'), { message: 'election: not leader' });
  await a.close();
  await b.close();
  assert.equal(await election.leader(), undefined);
});
