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
  await t.test('a lease is found by any part of a key, within limits', () =>
    leaseSearch(clientUrl, store, timeToLiveRequests),
  );
});
