// The console beside running applications: it takes neither their leases nor their rate limit, and
// shows their services and locks as they are. The cases share one member and one tab.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { openClient } from '../harness/open-client.js';
import { limitUser, numbered, putEntries } from './member-store.js';
import { NETWORK_ERRORS } from './stage.js';

const IDLE_REQUESTS_PER_SECOND_MAX = 5;
const endpoint = (address) => JSON.stringify({ Op: 0, Addr: address, Metadata: null });

/** The paths that a tab requests while `work` runs. A new WebSocket counts too. */
async function requestsDuring({ tab }, work) {
  const paths = [];
  const add = (request) => paths.push(new URL(request.url()).pathname.replace('/console/', ''));
  tab.on('request', add).on('websocket', add);
  await work();
  tab.off('request', add).off('websocket', add);
  return paths;
}

/** Playwright keeps every tab visible. */
function setHidden(page, isHidden) {
  return page.evaluate(`void (
    Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true }),
    document.dispatchEvent(new Event('visibilitychange')))`);
}

/** Starts `write` at this rate until the returned function is called. */
function startWriter(perSecond, write) {
  const writes = [];
  const timer = setInterval(() => writes.push(write(writes.length)), 1000 / perSecond);
  return () => {
    clearInterval(timer);
    return Promise.all(writes);
  };
}

async function logInAs(page, user) {
  await page.click('.user');
  await page.logIn(user, user);
  await page.read('.user', user);
}

async function preview(page, verb, source, destination) {
  await page.go(`#keys?in=${source}`);
  await page.click('.list-head button', `${verb} prefix`);
  await page.submit('Preview', { destination });
  await page.read('.preview');
}

const CASES = {
  async 'a duplicate joins no lease, and a rename warns of it'({ page, root, app }) {
    const { id } = await app.rpc.lease.leaseGrant({ ttl: 600 });
    await app.kv.put('/app/leader', 'a', { lease: id });
    await app.kv.put('/app/color', '');
    await preview(page, 'Duplicate', '/app/', '/backup/app/');
    await page.read('dialog .warning', 'A duplicate gets no lease');
    await page.submit('Duplicate');
    await page.read('dialog h2', 'Duplicated 1 key');
    await page.read('.preview tr', 'has a lease');
    await page.click('dialog button', 'Close');
    await preview(page, 'Duplicate', '/app/', '/backup/all/');
    await page.click('dialog [name=leased]');
    await page.submit('Duplicate');
    await page.read('.notice', 'Duplicated 2 keys');
    const { keys } = await root.rpc.lease.leaseTimeToLive({ id, keys: true });
    assert.equal(keys.length, 1);

    await preview(page, 'Rename', '/app/', '/moved/');
    await page.read('dialog .warning', 'its renewals are denied');
    await page.click('dialog button', 'Cancel');
    // Like a renewal, this needs write permission for all keys of the lease.
    await app.rpc.lease.leaseRevoke({ id });
  },

  async 'a setting with an address merges no services'({ page, root }) {
    await root.kv.put('/app/redis', '{"addr":"redis:6379"}');
    for (const name of ['api', 'web']) await root.kv.put(`/app/${name}/1`, endpoint(`${name}:80`));
    await page.go('#services?in=/app');
    await page.read('.services', '2 services, 2 instances');
    assert.deepEqual(await page.readAll('.services tbody th'), ['/app/api', '/app/web']);
    // This one cannot be told from an instance.
    await root.kv.put('/app/cache', '{"Addr":"cache:11211"}');
    await page.go('#services?in=/app/');
    await page.read('.services', '3 services');
    assert.deepEqual(await page.readAll('.services tbody th'), ['/app', '/app/api', '/app/web']);
  },

  async 'only endpoints count as instances'({ page, root }) {
    await root.kv.put('/mixed/0043-main', endpoint('main:80'));
    assert.equal((await root.service('/mixed').list()).length, 1);
    await page.go('#services?in=/mixed');
    assert.equal(await page.read('.services .badge'), '1 instance');
    await page.click('.services a', '/mixed');
    await page.read('.instances');
    assert.deepEqual(await page.readAll('.instances td'), ['main:80', '0043-main', 'No lease']);
  },

  async "root sees a tenant's name and its locks, and no lock on its other leases"({ page, shop }) {
    for (let i = 0; i < 2; i++) await shop.rpc.lease.leaseGrant({ ttl: 600 });
    await page.go('#leases?key=__tenants/shop/');
    assert.doesNotMatch(await page.read('.leases', 'tenant shop'), /__tenants|Holder|Waiter/);
    const lock = await shop.lock('/jobs');
    await page.tab.reload();
    assert.match(await page.read('.leases li', '/jobs/'), /^tenant shop \/jobs\/\w+ Holder$/);
    assert.deepEqual(await page.readAll('.leases .badge'), ['Holder']);
    await lock.release();
    const registration = await shop.service('/cart').register('10.0.0.1:80');
    await page.go('#services?in=__tenants/shop/');
    assert.equal(await page.read('.services tbody th'), 'tenant shop /cart');
    await page.assertAccessible();
    await registration.close();
  },

  async "a search shows a tenant's name, and still finds a stored key"({ page, shop }) {
    await shop.kv.put('/color', 'teal');
    await page.go('#keys?in=__tenants/');
    await page.click('button', 'Search');
    await page.click('[name=values]');
    for (const [text, marks] of [
      ['col', ['col']],
      ['teal', ['teal']],
      ['keys//col', []],
    ]) {
      await page.type('.finder input', text);
      await page.click('button', 'Find');
      await page.read('output', '1 match');
      assert.match(await page.read('.matches a'), /^tenant shop \/color(\s+teal)?$/);
      assert.deepEqual(await page.readAll('.matches mark'), marks);
    }
    await shop.kv.delete('/color');
  },

  async 'a poll lists all new leases, although it reads only some'({ page, root }) {
    await page.go('#leases?key=abc0');
    await page.read('.empty', 'No lease matches');
    const ids = Array.from({ length: 40 }, (_, i) => BigInt(0xabc000 + i));
    await Promise.all(ids.map((id) => root.rpc.lease.leaseGrant({ id, ttl: 600 })));
    await page.read('main h2', '40 of');
    assert.equal((await page.readAll('.leases tbody tr')).length, 40);
    assert.match(await page.read('.leases tbody tr', 'abc000'), /left of 10 min/);
    assert.match(await page.read('.leases tbody tr', 'abc027'), /^abc027\s+Loading…\s*$/);
    await page.assertAccessible();
    await Promise.all(ids.map((id) => root.rpc.lease.leaseRevoke({ id })));
  },

  async 'Revoke shows the keys that the lease has now'({ page, root }) {
    const { id } = await root.rpc.lease.leaseGrant({ id: 0xdef000n, ttl: 600 });
    await page.go('#leases?key=def000');
    await page.read('.leases tbody tr', 'def000');
    await setHidden(page, true);
    try {
      await root.kv.put('/late/def000', '', { lease: id });
      await page.clickInRow('.leases', 'def000', 'Revoke');
      assert.match(await page.read('dialog', 'This deletes'), /1 attached key.*def000 Holder/s);
      await page.click('dialog button', 'Cancel');
      await root.rpc.lease.leaseRevoke({ id });
      await page.clickInRow('.leases', 'def000', 'Revoke');
      await page.read('.notice', 'Lease def000 has expired or was revoked');
    } finally {
      await setHidden(page, false);
    }
  },

  async 'a rename takes about one more request per conflict'({ page, root }) {
    await preview(page, 'Rename', '/busy/', '/calm/');
    let writes = 0;
    // Every fourth key changes between its read and its rename, in the first three batches.
    await page.tab.route('**/kv/txn', async (route) => {
      const nested = route.request().postDataJSON().success;
      const keys = nested.flatMap(
        (one) => (one.request_txn ?? one.requestTxn)?.compare[0].key ?? [],
      );
      if (keys.length > 20 && writes++ < 3) {
        for (const key of keys.filter((_, i) => i % 4 === 0)) await root.kv.put(atob(key), 'new');
      }
      await route.continue();
    });
    const paths = await requestsDuring(page, async () => {
      await page.submit('Rename');
      await page.read('.notice', 'Renamed 300 keys');
    });
    await page.tab.unrouteAll();
    const { kvs } = await root.kv.list({ prefix: '/calm/' });
    assert.equal(kvs.filter(({ text }) => text === 'new').length, 8 + 16 + 16);
    assert.ok(paths.filter((path) => path.startsWith('v3/')).length < 40, paths.join(' '));
  },

  async "a tenant's rename fits its quota, or names it"({ page, shop }) {
    for (let i = 0; i < 7; i++) await shop.kv.put(`/a/${i}`, '');
    await logInAs(page, 'shop');
    await preview(page, 'Rename', '/a/', '/b/');
    await page.submit('Rename');
    await page.read('.notice', 'Renamed 7 keys');
    await preview(page, 'Duplicate', '/b/', '/c/');
    await page.submit('Duplicate');
    await page.read('dialog .complaint', 'Duplicated 0 of 7 keys: tenant shop exceeded its quota');
    await page.click('dialog button', 'Cancel');

    for (let i = 0; i < 3; i++) await shop.kv.put(`/other/${i}`, '');
    await preview(page, 'Rename', '/b/', '/c/');
    await page.submit('Rename');
    assert.match(await page.read('dialog .complaint'), /max-keys\): 10 of 10 .* Delete other keys/);
    await shop.kv.delete('/other/0');
    await page.submit('Preview');
    await page.submit('Rename');
    await page.read('.notice', 'Renamed 7 keys');
  },

  async 'an idle tab sends few requests, and a hidden one none'({ browser, url, root }) {
    const places = {
      'services?key=/fleet/': '.instances .bar',
      services: '.services tbody tr',
      leases: '.leases tbody tr',
      'keys?in=/fleet/&key=/fleet/0000': '.facts',
      'changes?in=/fleet/': '.event',
      overview: '.chart canvas',
      traffic: '.chart canvas',
      space: '.treemap a',
      cluster: 'tbody tr',
      access: '.chip',
    };
    const pages = [];
    for (const [place, selector] of Object.entries(places)) {
      const page = await ConsolePage.open(browser, `${url}/console/#${place}`);
      await page.logIn('root', 'root');
      await page.read(selector);
      pages.push(page);
    }
    const measure = (ms) => Promise.all(pages.map((page) => requestsDuring(page, () => sleep(ms))));
    const stop = startWriter(13, (n) => root.kv.put(`/fleet/state-${n % 20}`, String(n)));
    try {
      await sleep(1000);
      const startMs = performance.now();
      const visible = await measure(6000);
      const requestsMax = (IDLE_REQUESTS_PER_SECOND_MAX * (performance.now() - startMs)) / 1000;
      for (const paths of visible) assert.ok(paths.length <= requestsMax, paths.join(' '));
      for (const page of pages) await setHidden(page, true);
      await sleep(500);
      assert.deepEqual((await measure(3000)).flat(), []);
    } finally {
      await stop();
    }
    await root.kv.put('/fleet/-new', endpoint('new:80'));
    for (const page of pages) await setHidden(page, false);
    await pages[0].read('.instances', 'new:80');
    await pages[3].read('.tree', '-new');
    for (const page of pages) await page.close(NETWORK_ERRORS);
  },

  async 'a hidden tab keeps its login'({ page }) {
    await page.tab.clock.install();
    await page.tab.reload();
    await page.read('.user');
    await setHidden(page, true);
    await sleep(500);
    const paths = await requestsDuring(page, async () => {
      await Promise.all([page.tab.waitForResponse('**/session'), page.tab.clock.runFor(45_000)]);
      await sleep(300);
    });
    assert.deepEqual(paths, ['session']);
  },
};

test('the console beside applications', { skip }, async (t) => {
  const browser = await openBrowser(t);
  const { clientUrl: url } = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  await putEntries(
    url,
    numbered(80, (n) => [`/mixed/${n}`, 'plain']),
  );
  await putEntries(
    url,
    numbered(300, (n) => [`/busy/${n}`, 'old']),
  );
  for (const [i, entry] of Object.entries(
    numbered(50, (n) => [`/fleet/${n}`, endpoint(n)]),
  ).entries()) {
    await ask(url, 'lease/grant', { ID: i + 1, TTL: 600 });
    await putEntries(url, Object.fromEntries([entry]), { lease: i + 1 });
  }
  await ask(url, 'tenant/add', { name: 'shop', max_keys: 10 });
  await ask(url, 'auth/user/add', { name: 'shop', password: 'shop' });
  await ask(url, 'tenant/user/add', { name: 'shop', user: 'shop' });
  await limitUser(url, 'app', '/app/');
  const [root, app, shop] = ['root', 'app', 'shop'].map((user) =>
    openClient(t, { endpoints: url, account: { user, password: user } }),
  );
  const page = await ConsolePage.open(browser, `${url}/console/#keys`);
  await page.logIn('root', 'root');
  await page.read('.user', 'root');
  for (const [name, check] of Object.entries(CASES))
    await t.test(name, () => check({ browser, page, url, root, app, shop }));
  await page.close(NETWORK_ERRORS);
});
