// The console's search for services on a real member: what it finds, and how much it reads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServiceInstances } from '../../src/console/data/service-instances.js';
import { ServiceSearch } from '../../src/console/data/service-search.js';
import { ask, remove } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { deleteAllKeys, numbered, openStore, putEntries } from './member-store.js';

const { signal } = new AbortController();
const ENDPOINT = '{"Op":0,"Addr":"10.0.0.1:80","Metadata":null}';

test('services', async (t) => {
  const { clientUrl: url } = await startServer(t, { flags: ['--max-txn-ops=5000'] });
  const store = openStore(t, url);
  const put = (entries, options = {}) => putEntries(url, entries, { batchKeys: 5000, ...options });
  const start = async (prefix = '') => {
    const cost = { requests: 0, keys: 0, values: 0 };
    const ranges = async (wanted, view) => {
      assert.deepEqual(
        wanted.filter(({ from, end }) => from === end && end !== '\0'),
        [],
      );
      const pages = await store.ranges(wanted, view);
      cost.requests++;
      for (const { value } of pages.flatMap(({ keyValues }) => keyValues))
        cost[value.length > 0 ? 'values' : 'keys']++;
      return pages;
    };
    const search = new ServiceSearch({ ranges }, prefix);
    await search.refresh(signal);
    const reader = new ServiceInstances({ ranges });
    const count = async () => {
      await reader.refresh(search.services, prefix, signal);
      return reader.services.map(
        ({ prefix, instances, isPartial }) =>
          `${prefix} ${instances.length}${isPartial ? '+' : ''}`,
      );
    };
    return { search, cost, count, reader };
  };
  const onEmptyStore = (name, body) => deleteAllKeys(url).then(() => t.test(name, body));

  await onEmptyStore('a refresh reads only new values, and keeps an empty service', async () => {
    await put(numbered(5, (n) => [`config/${n}`, 'text']));
    await put({ 'web/1': ENDPOINT, 'web/canary/1': ENDPOINT, 'db/1': 'starting' });
    const { search, cost } = await start();
    assert.deepEqual([search.services, search.hasMore], [['web/'], false]);
    assert.deepEqual(cost, { requests: 3, keys: 9, values: 5 });
    await search.refresh(signal);
    assert.equal(cost.requests, 4, 'an unchanged store is not searched');
    await put({ 'db/1': ENDPOINT, 'web/1': ENDPOINT });
    await search.refresh(signal);
    assert.equal(cost.values, 6);
    await deleteAllKeys(url);
    await search.refresh(signal);
    assert.deepEqual(search.services, ['db/', 'web/']);
  });

  await onEmptyStore('large values end a pass, and the next one continues', async () => {
    await put(
      numbered(9, (n) => [`blob/${n}/a`, 'x'.repeat(262_144)]),
      { batchKeys: 3 },
    );
    await put({ 'web/1': ENDPOINT });
    const { search, cost } = await start();
    assert.deepEqual([cost.values, search.hasMore], [8, true]);
    await search.searchMore(signal);
    assert.deepEqual([search.services, search.hasMore], [['web/'], false]);
  });

  await onEmptyStore('thousands of instances are read once, and again after a change', async () => {
    await ask(url, 'lease/grant', { ID: 7, TTL: 600 });
    await put(
      numbered(3000, (n) => [`web/${n}`, ENDPOINT]),
      { lease: 7 },
    );
    const { search, cost, count, reader } = await start();
    assert.deepEqual([search.services, search.hasMore, cost.keys], [['web/'], false, 9]);
    assert.deepEqual(await count(), ['web/ 3000']);
    assert.equal(reader.services[0].instances[2999].lease, '7');
    assert.ok(cost.requests < 12, `${cost.requests} requests`);
    await put({ other: '' });
    const before = { ...cost };
    await count();
    assert.deepEqual(cost, { ...before, requests: before.requests + 1 });
    await put({ 'web/0007': 'draining' });
    assert.deepEqual(await count(), ['web/ 2999']);
    await remove(url, 'web/0008');
    assert.deepEqual(await count(), ['web/ 2998']);
    assert.deepEqual(await (await start('web/001')).count(), ['web/ 10']);
    await ask(url, 'lease/revoke', { ID: 7 });
    assert.deepEqual(await count(), ['web/ 0']);
  });

  await onEmptyStore('an instance belongs to the innermost service', async () => {
    const other = '{"addr":"x","weight":1}';
    await put({ 'web/1': ENDPOINT, 'web/2': other, 'web/canary/1': ENDPOINT, 'web/eu/3': other });
    await put({ 'web/unix:///run/web': '{"Addr":"unix:///run/web"}', 'web/text': 'plain' });
    assert.deepEqual(await (await start()).count(), ['web/ 4', 'web/canary/ 1']);
  });

  await onEmptyStore('a key that is named like an address is found between others', async () => {
    await put({ ...numbered(80, (n) => [`web/${n}`, '']), 'web/0043.example:80': ENDPOINT });
    assert.deepEqual(await (await start()).count(), ['web/ 1']);
  });

  await onEmptyStore('small services share requests', async () => {
    for (const id of 'abc') await put(numbered(200, (n) => [`s/${n}/${id}`, ENDPOINT]));
    const { cost, count } = await start();
    cost.requests = 0;
    assert.deepEqual(await count(), Object.keys(numbered(200, (n) => [`s/${n}/ 3`, ''])));
    assert.ok(cost.requests <= 6, `${cost.requests} requests`);
  });

  await onEmptyStore('a service among large values is read in part, and once', async () => {
    await put({ 'a/0': ENDPOINT, 'a/1/1': ENDPOINT, 'b/1': ENDPOINT });
    await put(
      numbered(60, (n) => [`a/blob-${n}`, 'x'.repeat(100_000)]),
      { batchKeys: 10 },
    );
    const { cost, count } = await start();
    cost.values = 0;
    assert.deepEqual(await count(), ['a/ 1+', 'a/1/ 1', 'b/ 1']);
    const { values } = cost;
    assert.ok(values < 30, `${values} values`);
    await put({ 'a/z': '' });
    await count();
    assert.equal(cost.values, values);
  });

  await onEmptyStore(
    'Search more reaches every service, and a refresh keeps its progress',
    async () => {
      await put(numbered(1200, (n) => [`s/${n}/1`, ENDPOINT]));
      const { search, cost } = await start();
      assert.ok(search.hasMore && cost.requests <= 209, `${cost.requests} requests`);
      await search.searchMore(signal);
      assert.deepEqual([search.services.length, search.hasMore], [1200, false]);
      await put(numbered(2500, (n) => [`t/${n}`, '']));
      await search.refresh(signal);
      assert.equal(search.hasMore, false);
    },
  );

  await onEmptyStore('long folders give way to a deeper range as they are read', async () => {
    for (const folder of 'bcdefghijklm') await put(numbered(500, (n) => [`${folder}/${n}`, '']));
    await put({ ...numbered(8, (n) => [`z/config/${n}`, '']), 'z/web/1': ENDPOINT });
    assert.deepEqual((await start()).search.services, ['z/web/']);
  });

  await onEmptyStore('shallow ranges are read before deep ones', async () => {
    await put(numbered(5000, (n) => [`a/${[...n].join('/')}`, '']));
    await put({ ...numbered(160, (n) => [`b${n}`, '']), 'bus/1': ENDPOINT });
    assert.deepEqual((await start()).search.services, ['bus/']);
  });

  await onEmptyStore('large folders of any shape do not hide services', async (own) => {
    await put(numbered(5000, (n) => [`/flat-${n}`, 'x']));
    await put(numbered(5000, (n) => [`/registry/kind-${n % 40}/ns-${n % 7}/${n}`, 'x']));
    await put(numbered(5000, (n) => [`/accounts/${n}/profile`, 'x']));
    const many = Object.keys(numbered(30, (n) => [`/services/app-${n}/`, '']));
    const services = ['/b/', ...many, '/team/eu/prod/api/', 'web/', '\xff\xff/'];
    for (const service of services) await put(numbered(20, (n) => [service + n, ENDPOINT]));
    const { search, cost } = await start();
    own.diagnostic(JSON.stringify(cost));
    assert.deepEqual([search.services, search.hasMore], [services, true]);
    assert.ok(cost.keys <= 2065, `${cost.keys} keys`);
    assert.deepEqual((await start('/serv')).search.services, many);
  });
});
