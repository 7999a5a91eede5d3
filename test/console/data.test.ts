// The console's data layer on a real member, without a browser: Undo's guard and the lease search.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Store } from '../../src/console/data/store.js';
import { ask, base64, put } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';

const { signal } = new AbortController();

async function putAll(url: string, keys: readonly string[], firstLease = 0): Promise<void> {
  const success = keys.map((key, i) => ({
    request_put: { key: base64(key), lease: firstLease && firstLease + i },
  }));
  await ask(url, 'kv/txn', { success });
}

async function undoInAnotherHistory(url: string, store: Store): Promise<void> {
  const { Restoration } = await import('../../src/console/data/undo.js');
  const undo = (revision: number): Promise<boolean> =>
    new Restoration(store, signal).restorePrefix('/u/', revision, () => undefined);
  const read = () => store.range({ from: '/u/', end: '/u0' });

  // The tab deleted /u/ at revision 3 of a lost history. Here, that revision is another write.
  await put(url, '/u/a', 'revision 2');
  await assert.rejects(undo(2), /future revision/);
  await put(url, '/u/b', 'revision 3');
  await ask(url, 'kv/deleterange', { key: base64('/u/'), range_end: base64('/u0') });
  const isRestored = await undo(2);
  assert.deepEqual(await read(), { keyValues: [], count: 0, revision: 4 });
  assert.equal(isRestored, false);

  assert.equal(await undo(3), true);
  const values = (await read()).keyValues.map(({ value }) => Buffer.from(value).toString());
  assert.deepEqual(values, ['revision 2', 'revision 3']);
}

async function leasePolls(url: string, store: Store, requests: () => number): Promise<void> {
  const { LeaseList } = await import('../../src/console/data/lease-list.js');
  const list = new LeaseList(store);
  const ids = Array.from({ length: 25 }, (_, i) => 0xabc000 + i);
  for (const ID of ids) await ask(url, 'lease/grant', { ID, TTL: 600 });
  const poll = async () => {
    const before = requests();
    const query = { filter: 'abc0', limit: 50, searchedMax: 0, isQuick: true, isPoll: true };
    const { leases, unread } = await list.find(query, signal);
    return { read: leases.length, unread: unread.length, requests: requests() - before };
  };
  assert.deepEqual(await poll(), { read: 10, unread: 15, requests: 10 });
  assert.deepEqual(await poll(), { read: 20, unread: 5, requests: 20 });
  assert.deepEqual(await poll(), { read: 25, unread: 0, requests: 15 });
  assert.deepEqual(await poll(), { read: 25, unread: 0, requests: 10 });
  for (const ID of ids) await ask(url, 'lease/revoke', { ID });
}

async function leaseSearch(url: string, store: Store, requests: () => number): Promise<void> {
  const { LeaseList } = await import('../../src/console/data/lease-list.js');
  const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
  const find = async (filter: string, { isQuick = false, searchedMax = 25 } = {}) => {
    const before = requests();
    const query = { filter, limit: 50, searchedMax, isQuick };
    const { leases, unsearched } = await new LeaseList(store).find(query, signal);
    const ids = leases.map(({ id }) => Number(id) - 1000);
    return { ids, unsearched, timeToLiveRequests: requests() - before };
  };
  const direct = (ids: number[], unsearched = 0) => ({
    ids,
    unsearched,
    timeToLiveRequests: ids.length,
  });
  await Promise.all(numbers(30).map((i) => ask(url, 'lease/grant', { ID: 1000 + i, TTL: 600 })));
  const workers = numbers(30).map((i) => `/nodes/Worker-${i}/up`);
  await putAll(url, workers, 1000);

  assert.deepEqual(await find('/nodes/Worker-29/up'), direct([29]));
  assert.deepEqual(await find('worker-2'), direct([2, ...numbers(30).slice(20)]));
  assert.deepEqual(await find('9/UP'), direct([9, 19, 29]));
  assert.deepEqual(await find('nowhere'), direct([]));

  // Keys without a lease use up a limit before the key that has one. The leases are searched then.
  const scattered = numbers(51).flatMap((i) => [`/a/${i}/worker-7/`, `/a/${i}/x`]);
  await putAll(url, scattered);
  await put(url, '/a/worker-8/', 'x'.repeat(1_048_576));
  for (const i of [7, 8])
    assert.deepEqual(await find(`worker-${i}/`), {
      ids: [i],
      unsearched: 5,
      timeToLiveRequests: 26,
    });

  // There are too many keys to list them.
  await putAll(
    url,
    numbers(600).map((i) => `/b/${i}`),
  );
  assert.deepEqual(await find('/nodes/Worker-29/up', { isQuick: true }), direct([29], 29));
  assert.deepEqual(await find('worker-29'), { ids: [], unsearched: 5, timeToLiveRequests: 25 });
  assert.deepEqual((await find('worker-29', { isQuick: true, searchedMax: 50 })).ids, [29]);
}

async function dominantForLimitedUser(url: string, root: Store): Promise<void> {
  const { KeySet } = await import('../../src/console/data/key-set.js');
  const { KeyTree } = await import('../../src/console/data/key-tree.js');
  const { Store, rangeOfPrefix } = await import('../../src/console/data/store.js');
  for (const [prefix, length] of Object.entries({ '/p/': 300, '/q/': 60, '/r/': 10 }))
    await putAll(
      url,
      Array.from({ length }, (_, i) => `${prefix}${i}`),
    );
  const openFolders = async (...readable: string[]): Promise<string[]> => {
    const store = new Store(root.gateway);
    store.readable = new KeySet(readable.map(rangeOfPrefix));
    const tree = new KeyTree(store, '', undefined);
    await tree.load(signal);
    return tree.rows().flatMap((row) => (row.kind === 'folder' && row.isOpen ? [row.prefix] : []));
  };
  assert.deepEqual(await openFolders('/p/', '/q/', '/r/'), ['/p/']);
  assert.deepEqual(await openFolders('/q/', '/r/'), ['/q/']);
}

async function hiddenRenewals({ gateway }: Store): Promise<void> {
  const { ChangeLog } = await import('../../src/console/data/change-log.js');
  const log = new ChangeLog(gateway, { from: 'k' }, 1, true);
  const version = { key: 'k', value: new Uint8Array(), lease: '1' };
  let revision = 0;
  const add = (count: number, isRenewal: (revision: number) => boolean): void => {
    for (let i = 0; i < count; i++) {
      const previous = isRenewal(++revision) ? version : undefined;
      log.add([{ kind: 'changed', key: 'k', revision, current: version, previous }]);
    }
    log.takeIn();
    assert.equal(log.moments.length + log.hiddenCount, revision - log.knownFrom + 1);
  };
  add(1, () => false);
  for (let i = 0; i < 4; i++) add(500, () => true);
  assert.deepEqual([log.moments.length, log.hiddenCount], [1, 2000]);
  // The list loses its oldest rows, and then all of them in a burst.
  for (let i = 0; i < 5; i++) add(500, (one) => one % 2 === 0);
  assert.equal(log.moments.length, 1000);
  add(1200, () => true);
  assert.equal(log.moments.length, 0);
}

test("the console's data layer", async (t) => {
  const { clientUrl } = await startServer(t, { flags: ['--max-txn-ops=600'] });
  // The gateway module takes the member's address from the page when it loads.
  Object.assign(globalThis, { document: { baseURI: `${clientUrl}/console/` } });
  const { Gateway } = await import('../../src/console/data/gateway.js');
  const { Store } = await import('../../src/console/data/store.js');
  const store = new Store(new Gateway());
  const { mock } = t.mock.method(store.gateway.client, 'once');
  const timeToLiveRequests = (): number =>
    mock.calls.filter(({ arguments: [{ path }] }) => path.endsWith('/LeaseTimeToLive')).length;

  await t.test('Undo of a prefix delete writes nothing from another history', () =>
    undoInAnotherHistory(clientUrl, store),
  );
  await t.test('a poll reads at most ten new leases and ten others', () =>
    leasePolls(clientUrl, store, timeToLiveRequests),
  );
  await t.test('a lease is found by any part of a key, within limits', () =>
    leaseSearch(clientUrl, store, timeToLiveRequests),
  );
  await t.test('the dominant prefix is that of the readable keys', () =>
    dominantForLimitedUser(clientUrl, store),
  );
  await t.test('hidden renewals displace no change, and their count follows the list', () =>
    hiddenRenewals(store),
  );
});
