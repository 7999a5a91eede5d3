// A cache with `parse` applies a transaction as a whole, and can start during an outage.
// biome-ignore-all lint/suspicious/noThenProperty: the name of a transaction's branch

import assert from 'node:assert/strict';
import { del, put } from '../../../src/client/client.js';
import { scenario } from '../client-scenario.js';
import { OUTAGES, warningsOf } from './outage.js';

const ALL = { prefix: '' };
const parse = (text) => (text.endsWith('x') ? assert.fail('invalid') : text);
const OPTIONS = { format: 'text', parse, onInvalid() {} };
const shown = (cache) =>
  cache
    .list()
    .map(({ key, value }) => `${key}=${value}`)
    .join(' ');

/** `a=1 -b` is one transaction that puts `a` and deletes `b`. */
async function write(client, ...transactions) {
  const operationOf = (word) => (word[0] === '-' ? del(word.slice(1)) : put(...word.split('=')));
  for (const text of transactions) await client.kv.txn({ then: text.split(' ').map(operationOf) });
}

/** Each step has transactions and the values after them. Each story starts from `a=0 b=0 c=0`. */
const STORIES = {
  'an invalid value holds back its transaction, and no other': [
    [['a=1 b=1x', 'c=1'], 'a=0 b=0 c=1'],
    [['b=1'], 'a=1 b=1 c=1'],
  ],
  'deletions and new keys are held back': [
    [['-a b=1x d=1'], 'a=0 b=0 c=0'],
    [['-b'], 'c=0 d=1'],
  ],
  'a later write of a held key is held back': [
    [['a=1 b=1x', 'a=2'], 'a=0 b=0 c=0'],
    [['a=3 c=3'], 'a=0 b=0 c=0'],
    [['b=3'], 'a=3 b=3 c=3'],
  ],
  'a second invalid value keeps the hold': [
    [['a=1 b=1x', 'b=2x'], 'a=0 b=0 c=0'],
    [['b=3 c=3x'], 'a=0 b=0 c=0'],
    [['c=4'], 'a=1 b=3 c=4'],
  ],
  'two held transactions are released separately': [
    [['a=1 b=1x', 'c=1 d=1x'], 'a=0 b=0 c=0'],
    [['d=2'], 'a=0 b=0 c=1 d=2'],
  ],
  'a transaction joins two held ones': [
    [['a=1 b=1x', 'c=1 d=1x'], 'a=0 b=0 c=0'],
    [['a=2 c=2', 'd=2'], 'a=0 b=0 c=0'],
    [['b=2'], 'a=2 b=2 c=2 d=2'],
  ],
};

/** Each makes the cache learn of the writes in another way. */
const DELIVERIES = {
  live: (_cluster, _writer, writes) => writes(),
  'after a reconnect': (cluster, _writer, writes) => disconnected(cluster, writes),
  'after a compaction': (cluster, writer, writes) =>
    disconnected(cluster, async () => {
      await writes();
      await writer.kv.put('~', '');
      await writer.kv.delete('~');
      const { revision } = await writer.kv.list('~');
      await cluster.newClient('compactor').rpc.kv.compact({ revision });
    }),
};

async function disconnected(cluster, work) {
  const [{ name }] = cluster.members;
  cluster.network.cut(name, 'client');
  await cluster.sleep(20_000);
  await work();
  cluster.network.mend(name, 'client');
}

for (const [delivery, deliver] of Object.entries(DELIVERIES))
  for (const [story, steps] of Object.entries(STORIES))
    scenario(`${story}, ${delivery}`, 1, async (cluster, client) => {
      const writer = cluster.newClient('writer').within('app/');
      await write(writer, 'a=0 b=0 c=0');
      const cache = await client.within('app/').cache(ALL, OPTIONS);
      const mirror = new Map([...cache].map(({ key, value }) => [key, value]));
      const seen = new Set();
      cache.onChange(({ key, value, previous }) => {
        assert.equal(previous, mirror.get(key));
        mirror.set(key, value);
        seen.add(shown(cache));
      });
      for (const [transactions, expected] of steps) {
        await deliver(cluster, writer, () => write(writer, ...transactions));
        await cache.sync({ timeoutMs: 60_000 });
        assert.equal(shown(cache), expected);
        for (const key of 'abcd') assert.equal(cache.get(key), mirror.get(key));
        seen.delete(expected);
        assert.deepEqual([...seen], []);
      }
    });

scenario('a reload shows no half of a valid transaction', 1, async (cluster, client) => {
  const writer = cluster.newClient('writer');
  await write(writer, 'a=0 b=0 c=0');
  const cache = await client.cache(ALL, OPTIONS);
  await DELIVERIES['after a compaction'](cluster, writer, () =>
    write(writer, 'a=1 b=1', 'b=2 c=2x'),
  );
  await cache.sync({ timeoutMs: 60_000 });
  assert.equal(shown(cache), 'a=0 b=0 c=0');
});

scenario('the first load holds back a transaction too', 1, async (_cluster, client) => {
  await write(client, 'c=0', 'a=0 b=0 c=0', 'a=1 b=1x', 'c=1');
  const cache = await client.cache(ALL, OPTIONS);
  assert.equal(shown(cache), 'c=1');
  await write(client, 'b=1');
  await cache.sync();
  assert.equal(shown(cache), 'a=1 b=1 c=1');
});

scenario('waitForValid waits until no value is invalid', 1, async (cluster, client) => {
  await write(client, 'a=1 b=1x', 'c=1x');
  const options = { ...OPTIONS, waitForValid: true };
  await assert.rejects(client.cache(ALL, { ...options, timeoutMs: 500 }), {
    reason: 'deadlineExceeded',
    hint: /invalid values: "b", "c"/,
  });
  const opening = client.cache(ALL, options).then(shown);
  await cluster.sleep(30_000);
  await write(client, 'b=1', '-c');
  assert.equal(await opening, 'a=1 b=1');

  await write(client, 'd=1x');
  const closed = assert.rejects(client.cache(ALL, options), { reason: 'closed' });
  await cluster.sleep(500);
  client.close();
  await closed;
});

scenario('a fallback supplies the last valid values', 1, async (_cluster, client) => {
  await write(client, 'a=0 b=0 c=0 d=0', '-d');
  const first = await client.cache(ALL, OPTIONS);
  await write(client, 'a=1 b=1x', 'c=1');
  await first.sync();
  await write(client, 'e=1');
  const fallback = first.snapshot();
  const second = await client.cache(ALL, { ...OPTIONS, fallback, waitForValid: true });
  assert.equal(shown(second), 'a=0 b=0 c=1 e=1');
  await write(client, 'b=1', '-c');
  await second.sync();
  assert.equal(shown(second), 'a=1 b=1 e=1');
  assert.equal(shown(await client.cache(ALL, { ...OPTIONS, fallback })), 'a=1 b=1 e=1');
});

for (const [outage, begin] of Object.entries(OUTAGES)) {
  scenario(`a cache can wait with ${outage}`, 3, async (cluster, client) => {
    await write(client, 'a=0');
    const end = begin(cluster);
    const late = cluster.newClient('late');
    const opening = Promise.all([
      late.cache(ALL, { ...OPTIONS, waitForValid: true }),
      late.cache(ALL, { timeoutMs: Infinity }),
    ]);
    await assert.rejects(late.cache(ALL, OPTIONS), { name: 'EtcdError' });
    await warningsOf(() => cluster.sleep(30_000));
    end();
    assert.deepEqual(
      (await opening).map(({ size }) => size),
      [1, 1],
    );
  });

  scenario(`a cache starts from its fallback with ${outage}`, 3, async (cluster, client) => {
    const binary = Uint8Array.of(0xff, 0, 0xc3);
    const options = { format: 'bytes', parse: (bytes) => bytes.join() };
    await client.within('app/').kv.put(binary, binary);
    const fallback = (await client.within('app/').cache(ALL, options)).snapshot();
    await client.within('app/').kv.put(binary, Uint8Array.of(1));
    const end = begin(cluster);
    const startMs = cluster.nowMs;
    const late = cluster.newClient('late').within('app/');
    const cache = await late.cache(ALL, { ...options, fallback });
    assert.ok(cluster.nowMs - startMs <= 3100);
    assert.deepEqual([cache.get(binary), cache.revision], ['255,0,195', 0]);
    await assert.rejects(cache.sync(), { reason: 'deadlineExceeded' });
    const changed = new Promise((resolve) => cache.onChange(resolve));
    end();
    assert.equal((await changed).value, '1');
  });
}

scenario('an unusable fallback is ignored with a warning', 1, async (_cluster, client) => {
  await write(client, 'a=0y b=0');
  const good = (await client.cache(ALL, OPTIONS)).snapshot();
  await write(client, 'a=1x');
  const stricter = (text) => (text.endsWith('y') ? assert.fail() : parse(text));
  for (const [keys, options, cause, expected] of [
    [ALL, { fallback: good.slice(0, -5) }, /not a result of snapshot/, 'b=0'],
    ['b', { fallback: good }, /"a" is outside the cached range/, 'b=0'],
    [ALL, { fallback: good, parse: stricter }, /value of "a" is invalid/, 'b=0'],
  ]) {
    const open = async () =>
      assert.equal(shown(await client.cache(keys, { ...OPTIONS, ...options })), expected);
    assert.match(await warningsOf(open), cause);
  }
  await assert.rejects(client.cache(ALL, { fallback: good }), /options.parse must be a function/);
});

scenario('a fallback hides neither a denial nor an abort', 1, async (cluster, client) => {
  const fallback = (await client.cache(ALL, OPTIONS)).snapshot();
  const signal = AbortSignal.abort(new Error('aborted'));
  await assert.rejects(client.cache(ALL, { ...OPTIONS, fallback, signal }), /aborted/);
  await cluster.enableAuth(client);
  await assert.rejects(client.cache(ALL, { ...OPTIONS, fallback }), { reason: 'userEmpty' });
});
