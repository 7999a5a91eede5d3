// The console's rename and copy on a real member, whose limits are below the console's batch size.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Rename } from '../../src/console/data/rename.js';
import { isNested, planRename } from '../../src/console/data/rename-plan.js';
import { rangeOfPrefix } from '../../src/console/data/store.js';
import { latin1Of } from '../../src/format/byte-text.js';
import { ask, remove } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { deleteAllKeys, limitUser, numbered, openStore, putEntries } from './member-store.js';

const TASK = { signal: new AbortController().signal, report: () => undefined };
const FLAGS = ['--max-txn-ops=20', '--max-request-bytes=20000', '--bcrypt-cost=4'];
const complete = (written) => ({ written, skipped: [], created: 0 });

test('rename and copy', async (t) => {
  const { clientUrl: url } = await startServer(t, { flags: FLAGS });
  const store = openStore(t, url);
  const { client } = store.gateway;
  const put = (entries, options = {}) => putEntries(url, entries, { batchKeys: 20, ...options });
  const plan = (source, destination, options = {}) =>
    planRename(store, { source, destination, isPrefix: true, isCopy: false, ...options }, TASK);
  const apply = async (planned, { task = TASK, ...choices } = {}) => {
    const result = await new Rename(store, await planned, task).apply({
      overwrites: false,
      ...choices,
    });
    return { ...result, skipped: result.skipped.map(({ key, reason }) => `${key}: ${reason}`) };
  };
  const assertKeys = async (expected) => {
    const { keyValues } = await store.range(rangeOfPrefix(''));
    const entries = keyValues.map(({ key, value }) => [key, latin1Of(value)]);
    assert.deepEqual(Object.fromEntries(entries), expected);
  };
  /** Runs `around` for each transaction that writes. Its argument sends that transaction. */
  const aroundWrites = (own, around) => {
    const once = client.once.bind(client);
    own.mock.method(client, 'once', (...call) =>
      call[1].success?.[0].requestTxn ? around(() => once(...call)) : once(...call),
    );
  };
  const onEmptyStore = (name, body) => deleteAllKeys(url).then(() => t.test(name, body));

  await onEmptyStore('a prefix may exceed the limits of a transaction', async () => {
    const small = (prefix) => numbered(100, (n) => [prefix + n, n]);
    const large = (prefix) => numbered(5, (n) => [`${prefix}large${n}`, n.repeat(3000)]);
    await put({ ...small('a/'), a: 'before', a0: 'after' });
    await put(large('a/'), { batchKeys: 1 });
    assert.deepEqual(await apply(plan('a/', 'b/')), complete(105));
    assert.deepEqual(await apply(plan('b/', 'c/', { isCopy: true })), complete(105));
    const both = { ...small('b/'), ...large('b/'), ...small('c/'), ...large('c/') };
    await assertKeys({ ...both, a: 'before', a0: 'after' });
  });

  await onEmptyStore('a small prefix takes one transaction', async () => {
    await put({ 'a/1': '', 'a/2': '' });
    await apply(plan('a/', 'b/'));
    const [one, two] = (await store.range(rangeOfPrefix('b/'))).keyValues;
    assert.equal(one.modRevision, two.modRevision);
  });

  await onEmptyStore('a key that fits no transaction stays', async () => {
    const value = 'x'.repeat(19_800);
    await put({ a: value });
    assert.deepEqual((await apply(plan('a', 'b'.repeat(200)))).skipped, ['a: too large']);
    await assertKeys({ a: value });
    await assert.rejects(plan('a', 'b'.repeat(600_000)), /larger than max|too large/);
  });

  await onEmptyStore('one key is renamed without the keys that it is a prefix of', async () => {
    await put({ a: '1', ab: '2' });
    const planned = await plan('a', 'ac', { isPrefix: false });
    assert.equal(isNested(planned), false);
    assert.deepEqual(await apply(planned), complete(1));
    await assertKeys({ ac: '1', ab: '2' });
  });

  await onEmptyStore('binary keys and values keep their bytes', async () => {
    await put({ '\xff': '\0\xfe', '\xff\0\x80': '', z: 'other' });
    assert.deepEqual(await apply(plan('\xff', '\xff\xff')), complete(2));
    await assertKeys({ '\xff\xff': '\0\xfe', '\xff\xff\0\x80': '', z: 'other' });
  });

  await onEmptyStore('the source and the destination may overlap', async () => {
    await put({ 'a/1': '1', 'a/m/2': '2', 'a/z': '3' });
    assert.deepEqual(await apply(plan('a/', 'a/m/')), complete(2));
    await assertKeys({ 'a/m/1': '1', 'a/m/2': '2', 'a/m/z': '3' });
    assert.deepEqual(await apply(plan('a/m/', 'a/')), complete(3));
    await assertKeys({ 'a/1': '1', 'a/2': '2', 'a/z': '3' });
    await put({ 'a/m/m/1': '', 'a/m/m/2': '' });
    await assert.rejects(plan('a/m/', 'a/'), /a\/m\/m\/1 would become a\/m\/1/);
    await assert.rejects(plan('a/', 'a/'), /same as the source/);
  });

  await onEmptyStore('a rename keeps the lease of the source, and a copy has none', async () => {
    await ask(url, 'lease/grant', { ID: 7, TTL: 600 });
    await put({ 'a/leased': '1', 'b/plain': 'old' }, { lease: 7 });
    await put({ 'a/plain': '2' });
    const planned = await plan('a/', 'b/');
    assert.deepEqual(
      planned.keys.map(({ isLeased }) => isLeased),
      [true, false],
    );
    await apply(planned, { overwrites: true, overwritesLeased: true });
    assert.equal((await store.get('b/leased')).lease, '7');
    const skipped = ['b/leased: has a lease'];
    assert.deepEqual(await apply(plan('b/', 'c/', { isCopy: true })), { ...complete(1), skipped });
    await apply(plan('b/', 'd/', { isCopy: true }), { copiesLeased: true });
    await ask(url, 'lease/revoke', { ID: 7 });
    await assertKeys({ 'b/plain': '2', 'c/plain': '2', 'd/leased': '1', 'd/plain': '2' });
  });

  await onEmptyStore('a key that gets a lease after the preview stays', async () => {
    await ask(url, 'lease/grant', { ID: 5, TTL: 600 });
    await put({ a: '' });
    const planned = await plan('a', 'b');
    await put({ a: '' }, { lease: 5 });
    assert.deepEqual((await apply(planned)).skipped, ['a: has a lease']);
  });

  await onEmptyStore('a key that keeps changing delays no other key', async (own) => {
    let requests = 0;
    await put(numbered(16, (n) => [`a/${n}`, '']));
    aroundWrites(own, (send) => put({ 'a/0003': String(++requests) }).then(send));
    const skipped = ['a/0003: source keeps changing'];
    assert.deepEqual(await apply(plan('a/', 'b/')), { ...complete(15), skipped });
    assert.equal(requests, 5);
  });

  await onEmptyStore('an existing key is not overwritten unasked', async () => {
    await put({ 'a/1': 'new', 'a/2': 'new', 'b/1': 'old' });
    const skipped = ['a/1: destination exists'];
    assert.deepEqual(await apply(plan('a/', 'b/')), { ...complete(1), skipped });
    await assertKeys({ 'a/1': 'new', 'b/1': 'old', 'b/2': 'new' });
  });

  for (const moment of ['after the preview', 'between the read and the write']) {
    await onEmptyStore(`no change ${moment} is lost`, async (own) => {
      await ask(url, 'lease/grant', { ID: 8, TTL: 600 });
      await put({ 'a/0': 'old' }, { lease: 8 });
      for (const key of ['a/1', 'a/2', 'a/3', 'a/4', 'a/5', 'a/6', 'b/4', 'b/5'])
        await put({ [key]: 'old' });
      const planned = await plan('a/', 'b/');
      const change = async () => {
        await ask(url, 'lease/revoke', { ID: 8 });
        await put({ 'a/1': 'new', 'b/3': 'new', 'b/4': 'new', 'a/7': 'new' });
        for (const key of ['a/2', 'b/5']) await remove(url, key);
      };
      let changed = moment === 'after the preview' ? change() : undefined;
      await changed;
      aroundWrites(own, (send) => {
        changed ??= change();
        return changed.then(send);
      });
      assert.deepEqual(await apply(planned, { overwrites: true }), {
        written: 2,
        skipped: [
          ...['a/0', 'a/2'].map((key) => `${key}: source deleted`),
          ...['a/3', 'a/4', 'a/5'].map((key) => `${key}: destination changed`),
        ],
        created: 1,
      });
      await assertKeys({
        ...{ 'a/3': 'old', 'a/4': 'old', 'a/5': 'old', 'a/7': 'new' },
        ...{ 'b/1': 'new', 'b/3': 'new', 'b/4': 'new', 'b/6': 'old' },
      });
    });
  }

  await onEmptyStore('a key that changes before every attempt stays', async (own) => {
    let count = 0;
    await put({ a: '' });
    aroundWrites(own, (send) => put({ a: String(++count) }).then(send));
    assert.deepEqual((await apply(plan('a', 'b'))).skipped, ['a: source keeps changing']);
    await assertKeys({ a: '5' });
  });

  await onEmptyStore('a key that is put again after its rename is reported', async (own) => {
    await put({ a: 'old' });
    aroundWrites(own, (send) => send().finally(() => put({ a: 'new' })));
    assert.deepEqual(await apply(plan('a', 'b')), { ...complete(1), created: 1 });
    await assertKeys({ a: 'new', b: 'old' });
  });

  await onEmptyStore('a canceled rename continues, also into its own prefix', async () => {
    await put(numbered(30, (n) => [`a/${n}`, n]));
    let runs = 0;
    for (; runs < 30 && (await plan('a/', 'a/b/')).keys.length > 0; runs++) {
      const canceled = new AbortController();
      const task = { signal: canceled.signal, report: () => canceled.abort() };
      await assert.rejects(apply(plan('a/', 'a/b/'), { task }), /abort|cancel/i);
      assert.equal((await store.range(rangeOfPrefix(''))).count, 30);
    }
    assert.ok(runs > 1);
    await assertKeys(numbered(30, (n) => [`a/b/${n}`, n]));
  });

  await onEmptyStore('a rename continues after a lost response', async (own) => {
    await ask(url, 'lease/grant', { ID: 6, TTL: 600 });
    await put(
      numbered(30, (n) => [`a/${n}`, n]),
      { lease: 6 },
    );
    aroundWrites(own, (send) => send().then(() => Promise.reject(new Error('lost'))));
    await assert.rejects(apply(plan('a/', 'b/')), /lost/);
    own.mock.restoreAll();
    assert.ok((await apply(plan('a/', 'b/'))).written < 30);
    await assertKeys(numbered(30, (n) => [`b/${n}`, n]));
  });

  await onEmptyStore(
    "a key stays if its lease also has keys outside the user's prefix",
    async () => {
      await ask(url, 'lease/grant', { ID: 9, TTL: 600 });
      await put({ 'own/a/1': '', other: '' }, { lease: 9 });
      await put({ 'own/a/2': '' });
      const forbidden = await plan('own/a/2', 'elsewhere');
      await limitUser(url, 'web', 'own/');
      await client.login('web', 'web');
      await assert.rejects(apply(forbidden), { reason: 'permissionDenied' });
      const skipped = ['own/a/1: lease not permitted'];
      assert.deepEqual(await apply(plan('own/a/', 'own/b/')), { ...complete(1), skipped });
    },
  );
});
