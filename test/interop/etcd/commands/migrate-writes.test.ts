// `migrate` on real processes: it keeps a write that races with its own, and `--once` keeps TTLs.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { put, txn } from '../../../../src/client/client.js';
import { Migration } from '../../../../src/transfer/migration.js';
import { Remote } from '../../../../src/transfer/remote.js';
import { startServer } from '../../../harness/built-server.js';
import { EtcdctlProcess } from '../../../harness/etcdctl-process.js';
import { until } from '../../../harness/eventually.js';
import { GO_ETCD, skip as noGo } from '../../../harness/go-etcd.js';
import { openClient } from '../../../harness/open-client.js';
import { OUR_ETCD } from '../../../harness/oracles.js';

async function start(t, binary) {
  const members = await Promise.all([startServer(t), startServer(t, { binary })]);
  const [from, to] = members.map(({ clientUrl }) => openClient(t, { endpoints: clientUrl }));
  const ctl = (command, flags) => {
    const line = `${command} ${members[1].clientUrl} ${flags}`;
    const running = new EtcdctlProcess(members[0].clientUrl, line);
    t.after(() => running.child.kill('SIGKILL'));
    return running;
  };
  return { from, to, ctl, migrate: (flags) => ctl('migrate', flags) };
}

/** Follows in this process, so that `race.before` can run just before a transaction is sent. */
function follow(from, to, race) {
  const options = { timeoutMs: 30_000, retryMs: 0, nowMs: Date.now, sleep: async () => {} };
  const destination = new Remote('destination', to, options);
  destination.txn = async (request) => {
    await race.before?.();
    return to.rpc.kv.txn(request);
  };
  const migration = new Migration({
    source: new Remote('source', from, options),
    destination,
    prefix: 'a/',
    destinationPrefix: 'a/',
    operationsMax: 128,
    stateKey: '',
    writer: 'w',
    warn() {},
    report() {},
  });
  return { migration, ended: migration.run().catch((error) => error) };
}

/** One revision that puts `a/ROW/COLUMN`. */
function writeSquare(client, side, value) {
  const row = (_, i) =>
    txn({ then: Array.from({ length: side }, (_, j) => put(`a/${i}/${j}`, value)) });
  return client.kv.txn({ then: Array.from({ length: side }, row) });
}

for (const [name, binary, skip] of [
  ['etcd-ts', OUR_ETCD, false],
  ['Go etcd', GO_ETCD, noGo],
]) {
  test(`a busy key at the destination is never overwritten on ${name}`, { skip }, async (t) => {
    const { from, to, migrate } = await start(t, binary);
    for (let round = 0; round < 3; round++) {
      const key = `${round}/busy`;
      await from.kv.put(key, 'first');
      const running = migrate(`--prefix=${round}/`);
      await until(async () => (await to.kv.get(key)) !== undefined);
      let isBusy = true;
      const writing = (async () => {
        while (isBusy) await from.kv.put(key, 'source');
      })();
      await until(async () => (await to.kv.get(key)).text === 'source');
      await to.kv.put(key, 'destination');
      await running.fails(/another client has written 1 destination keys/).finally(() => {
        isBusy = false;
      });
      await writing;
      assert.equal((await to.kv.get(key)).text, 'destination');
      await migrate(`--prefix=${round}/ --once --resync`).output();
    }
  });

  test(`a revision of 3,969 changes is one transaction or none on ${name}`, { skip }, async (t) => {
    const { from, to } = await start(t, binary);
    const race = {};
    const { migration, ended } = follow(from, to, race);
    const count = async (text) =>
      (await to.kv.list({ prefix: 'a/' })).kvs.filter((kv) => kv.text === text).length;
    await until(async () => migration.phase === 'following');
    for (const value of ['created', 'updated']) {
      await writeSquare(from, 63, value);
      await until(async () => (await count(value)) === 63 * 63);
      const { kvs } = await to.kv.list({ prefix: 'a/' });
      assert.equal(new Set(kvs.map(({ modRevision }) => modRevision)).size, 1);
    }
    const raced = new Promise((resolve) => {
      race.before = () => to.kv.put('a/40/7', 'destination').then(resolve);
    });
    await from.kv.delete({ prefix: 'a/' });
    await raced;
    await until(async () => migration.phase !== 'following');
    assert.deepEqual([await count('destination'), await count('updated')], [1, 63 * 63 - 1]);
    assert.equal((await ended).kind, 'conflict');
  });

  test(`--once keeps the remaining TTLs and shared leases on ${name}`, { skip }, async (t) => {
    const { from, to, migrate } = await start(t, binary);
    const [shared, short] = [await from.grantLease(600), await from.grantLease(8)];
    for (const key of ['a/1', 'a/4']) await from.kv.put(key, 'v', { lease: shared });
    await from.kv.put('a/2', 'v');
    await from.kv.put('a/3', 'v', { lease: short });
    const leases = async () => (await to.kv.list({ prefix: 'a/' })).kvs.map(({ lease }) => lease);
    assert.match(await migrate('--prefix=a/ --once').output(), /verified 4 keys/);
    const [first, none, other, second] = await leases();
    assert.deepEqual([first > 0n, none, other === first, second], [true, 0n, false, first]);
    // A remaining TTL is in whole seconds, so the copy can expire first.
    for (const { kv } of [to, from]) await until(async () => (await kv.get('a/3')) === undefined);
    const ttlOf = async (client, id) => (await client.rpc.lease.leaseTimeToLive({ id })).ttl;
    const ttl = await ttlOf(to, first);
    assert.ok(Math.abs(ttl - (await ttlOf(from, shared.id))) <= 2);
    assert.match(await migrate('--prefix=a/ --once').output(), /\(0 written, 0 deleted\)/);
    for await (const _ of from.keepAliveResponses(shared.id)) break;
    assert.match(await migrate('--prefix=a/ --once').output(), /\(2 written, 0 deleted\)/);
    assert.ok((await ttlOf(to, (await leases())[0])) > ttl);
  });
}

test('a key whose name would be empty at the destination stops the copy', async (t) => {
  const { from, to, ctl, migrate } = await start(t, OUR_ETCD);
  const flags = '--prefix=a --no-dest-prefix';
  await from.kv.put('a1', 'v');
  const running = migrate(flags);
  await until(async () => (await to.kv.get('1')) !== undefined);
  await from.kv.put('a', 'v');
  for (const refused of [running, migrate(`${flags} --once`), ctl('make-mirror', flags)])
    await refused.fails(/cannot copy the source key "a".*delete that key/);
  await from.kv.delete('a');
  await from.kv.put('a2', 'v');
  migrate(flags);
  await until(async () => (await to.kv.get('2')) !== undefined);
});
