// The server's own locks and elections: who waits, who gets it, and what becomes of those that leave,
// whose lease ends, or whose server stops.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client, EtcdError } from '../../../src/client/client.js';
import { startServer } from '../../harness/built-server.js';
import { clientOf } from '../../harness/open-client.js';

function text(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}

/** Resolves when so many keys stand in the line. */
async function untilInLine(client: Client, name: string, count: number): Promise<void> {
  const watch = client.watch({ prefix: name });
  await watch.begun;
  if ((await client.kv.count({ prefix: name })) === count) return watch.cancel();
  for await (const _batch of watch) {
    if ((await client.kv.count({ prefix: name })) === count) return;
  }
}

test('locks and elections of the server', async (t) => {
  const server = await startServer(t);
  const client = clientOf(t, server);
  const { lock, election } = client.rpc;
  const leases: bigint[] = [];
  for (let i = 0; i < 3; i++) leases.push((await client.grantLease(60)).id);
  const [a = 0n, b = 0n, c = 0n] = leases;

  await t.test('the next one gets the lock when the first lets go', async () => {
    const first = await lock.lock({ name: 'l', lease: a });
    assert.equal(first.key, `l/${a.toString(16)}`);
    const second = lock.lock({ name: 'l', lease: b });
    await untilInLine(client, 'l/', 2);
    const third = lock.lock({ name: 'l', lease: c });
    await untilInLine(client, 'l/', 3);
    await lock.unlock({ key: first.key });
    const { key, header } = await second;
    assert.ok((header?.revision ?? 0) > (first.header?.revision ?? 0));
    await client.kv.delete(key);
    await lock.unlock({ key: (await third).key });
    assert.equal(await client.kv.count({ prefix: 'l/' }), 0);
  });

  await t.test('who gives up leaves no key behind', async () => {
    const first = await lock.lock({ name: 'g', lease: a });
    const abort = new AbortController();
    const second = lock.lock({ name: 'g', lease: b }, { signal: abort.signal });
    await untilInLine(client, 'g/', 2);
    abort.abort(new Error('enough'));
    await assert.rejects(second, /enough/);
    await untilInLine(client, 'g/', 1);
    await assert.rejects(lock.lock({ name: 'g', lease: b }, { timeoutMs: 100 }), /deadline/);
    await untilInLine(client, 'g/', 1);
    await lock.unlock({ key: first.key });
  });

  await t.test('a lease that ends while it waits: refused, and at once', async () => {
    const first = await lock.lock({ name: 'x', lease: a });
    for (const wait of [
      (lease: bigint) => lock.lock({ name: 'x', lease }),
      (lease: bigint) => election.campaign({ name: 'x', lease }),
    ]) {
      const { id } = await client.grantLease(60);
      const waiting = wait(id);
      const refused = assert.rejects(waiting, { message: 'mutex: session is expired' });
      await untilInLine(client, 'x/', 2);
      await client.revokeLease(id);
      await refused;
    }
    await lock.unlock({ key: first.key });
  });

  await t.test('campaign, proclaim, observe, resign', async () => {
    const seen = election.observe({ name: 'e' });
    const { leader } = await election.campaign({ name: 'e', lease: a, value: Buffer.from('1') });
    const second = election.campaign({ name: 'e', lease: b, value: Buffer.from('b') });
    await untilInLine(client, 'e/', 2);
    assert.equal(text((await seen.next()).value?.kv?.value), '1');
    assert.ok(leader !== undefined);
    await election.proclaim({ leader: { ...leader, lease: 0n }, value: Buffer.from('2') });
    const told = (await seen.next()).value?.kv;
    assert.deepEqual([text(told?.value), told?.lease], ['2', a]);
    await election.resign({ leader });
    assert.equal((await second).leader?.lease, b);
    assert.equal(text((await seen.next()).value?.kv?.value), 'b');
    await assert.rejects(election.proclaim({ leader }), { message: 'election: not leader' });
    seen.cancel();
  });

  await t.test('a server that stops ends who waits', async () => {
    await lock.lock({ name: 's', lease: a });
    const waiting = lock.lock({ name: 's', lease: b });
    const ended = assert.rejects(waiting, (error) => error instanceof EtcdError);
    await untilInLine(client, 's/', 2);
    await Promise.all([ended, server.stop()]);
  });
});
