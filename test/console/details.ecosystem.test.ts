// Conflicts, filters and lists in the console, where a small mistake shows or writes the wrong thing.
// The cases share one member and one tab.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { eventually } from '../harness/eventually.js';
import { clientOf, openClient } from '../harness/open-client.js';
import { limitUser, numbered, putEntries } from './member-store.js';
import { NETWORK_ERRORS } from './stage.js';

const ENDPOINT = '{"Addr":"10.0.0.1:80"}';

async function edit(page, key, text) {
  await page.go(`#keys?in=${key}&key=${key}`);
  await page.click('.panel button', 'Edit');
  await page.type('textarea', text);
}

const CASES = {
  async 'a conflict waits for its own click'({ page, client }) {
    await client.kv.put('/edited', 'old');
    await edit(page, '/edited', 'mine');
    await client.kv.put('/edited', 'theirs');
    await page.tab.keyboard.press('Control+Enter');
    await page.read('.warning', 'the diff below');
    await page.tab.keyboard.press('Control+Enter');
    await page.find('button', 'Put and overwrite').dispatchEvent('click', { detail: 2 });
    await sleep(500);
    assert.equal((await client.kv.get('/edited')).text, 'theirs');
    await page.click('button', 'Put and overwrite');
    await page.read('.value-view', 'mine');
  },

  async 'a conflict with a large value cites no diff'({ page, client }) {
    await client.kv.put('/large', 'old');
    await edit(page, '/large', 'mine');
    await client.kv.put('/large', 'x'.repeat(300_000));
    await page.click('button', 'Put');
    await page.read('.warning', 'too large for a diff');
    await page.click('button', 'Put and overwrite');
    await page.gone('.editor');
  },

  async 'a put after the end of the lease says that the key would stay'({ page, client }) {
    await client.kv.put('/leased', 'old', { ttlSeconds: 600 });
    await edit(page, '/leased', 'mine');
    await client.rpc.lease.leaseRevoke({ id: (await client.kv.get('/leased')).lease });
    await page.click('button', 'Put');
    await page.read('.warning', 'never expires');
    await page.click('button', 'Put without a lease');
    await page.gone('.editor');
  },

  async 'a put whose response was lost is no conflict'({ page, client }) {
    await client.kv.put('/lost', 'old');
    await edit(page, '/lost', 'mine');
    await page.tab.route('**/kv/txn', async (route) => {
      await route.fetch();
      await route.abort();
    });
    await page.click('button', 'Put');
    await page.read('.editor .complaint');
    await page.tab.unrouteAll({ behavior: 'ignoreErrors' });
    await page.click('button', 'Put');
    await page.read('.value-view', 'mine');
  },

  async 'names with joiners are filtered, found and copied'({ page, client }) {
    await page.tab.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    for (const name of ['/fa/می\u200cخواهم', '/emoji/👩\u200d💻']) {
      await client.kv.put(`${name}/a`, 'found');
      await page.go('#keys');
      await page.find('.search').pressSequentially(`${name}/`);
      await page.read('.summary', '1 key under');
      assert.equal(await page.find('.search').inputValue(), `${name}/`);
      await page.click('.tree a', 'found');
      await page.click('button', 'Copy name');
      await page.read('button', 'Copied');
      assert.equal(await page.evaluate('navigator.clipboard.readText()'), `${name}/a`);

      await page.go('#keys');
      await page.click('button', 'Search');
      await page.type('.finder [name=text]', name);
      await page.click('button', 'Find');
      await page.read('.summary', '1 match');
      await page.click('button', 'Search');
    }
  },

  async 'Search drops a key that was deleted'({ page, client }) {
    await client.kv.put('/sought', '');
    await page.go('#keys?in=/s');
    await page.click('button', 'Search');
    await page.type('.finder [name=text]', 'sought');
    await page.click('button', 'Find');
    await page.click('.matches a', '/sought');
    await page.click('.panel button', 'Delete');
    await page.submit('Delete key');
    await page.read('.summary', '0 matches');
    await page.click('button', 'Search');
  },

  async 'a level of 15,000 folders opens one page'({ page, url, client }) {
    const folders = numbered(15_000, (n) => [`/users/u${n}/name`, '']);
    await putEntries(url, folders, { batchKeys: 5000 });
    await client.kv.put('/before/key', '');
    await page.go('#keys?in=/before/');
    await page.read('.tree a', 'key');
    let requests = 0;
    const count = (request) => {
      if (request.url().includes('/kv/')) requests++;
    };
    page.tab.on('request', count);
    await page.go('#keys?in=/users/');
    assert.deepEqual(await page.readAll('.tree a'), []);
    await page.read('.summary', '15,000 keys');
    page.tab.off('request', count);
    assert.equal((await page.readAll('.folder')).length, 200);
    assert.ok(requests <= 25, `${requests} requests`);
    await page.click('button', 'Show more');
    await eventually(async () => assert.equal((await page.readAll('.folder')).length, 400));
    await client.kv.delete({ prefix: '/users/' });
  },

  async 'Space names a key with much history'({ page, client }) {
    for (let i = 0; i < 20; i++) await client.kv.put('/space/status', 'x'.repeat(50_000));
    await client.kv.put('/space/status', 'ok');
    await client.kv.put('/space/other', 'x'.repeat(1000));
    await page.go('#space?in=/space/');
    await page.read('.treemap .cell', 'status');
    const row = await page.read('[aria-label="Largest keys"] tbody tr');
    assert.match(row, /^\/space\/status\s+15 B\s+1\.0 MB/);
  },

  async 'read-write locks and semaphores have holders and waiters'({ page, client }, t) {
    const stop = new AbortController();
    t.after(() => stop.abort());
    const lock = client.readWriteLock('/rw');
    const semaphore = client.semaphore('/slots', 2);
    const contenders = {
      '/rw/': ['readLock', 'readLock', 'writeLock', 'readLock'].map((one) => lock[one].bind(lock)),
      '/slots/': Array(3).fill(semaphore.acquire.bind(semaphore)),
    };
    const expected = {
      '/rw/': ['Holder, 2 waiting', 'Holder, 2 waiting', 'Waiter 1 of 2', 'Waiter 2 of 2'],
      '/slots/': ['Holder, 1 waiting', 'Holder, 1 waiting', 'Waiter 1 of 1'],
    };
    for (const [prefix, all] of Object.entries(contenders)) {
      for (const [i, acquire] of all.entries()) {
        acquire({ signal: stop.signal }).catch(() => undefined);
        await eventually(async () => assert.equal(await client.kv.count({ prefix }), i + 1));
      }
      await page.go(`#leases?key=${prefix}`);
      await eventually(async () => {
        const badges = await page.readAll(`.leases li:has-text("${prefix}") .badge`);
        assert.deepEqual(badges.sort(), expected[prefix]);
      });
    }
  },

  async 'a paused list of changes stays through a restart'({ page, client, member }) {
    await client.kv.put('/paused/before', '');
    await page.go('#changes?in=/paused/');
    await page.read('.event', 'before');
    await page.click('button', 'Pause');
    await client.kv.put('/paused/after', '');
    await member.stop();
    await page.read('.pulse', 'Unreachable');
    await member.start();
    await page.read('.pulse', 'Healthy');
    await sleep(1000);
    assert.equal((await page.readAll('.event')).length, 1);
    await page.click('button', 'Resume');
    await page.read('.event', 'after');
  },

  async 'names are trimmed or show their spaces, and limits are bounded'({ page, url }) {
    await ask(url, 'auth/user/add', { name: 'padded ', password: 'a' });
    await page.go('#access');
    await page.read('th', 'padded\\x20');
    await page.click('button', 'Add user');
    await page.submit('Add user', { name: 'typed ', password: 'a', repeated: 'a' });
    await page.gone('dialog');
    assert.deepEqual((await ask(url, 'auth/user/list', {})).users, ['padded ', 'typed']);
    await page.click('button', 'Add tenant');
    await page.submit('Add tenant', { name: 'shop', max_keys: '1e30' });
    await page.read('dialog [name=max_keys]:invalid');
    await page.click('dialog button', 'Cancel');
  },

  async 'services are found by a part of their name, or between other keys'({ page, url, client }) {
    await putEntries(url, { '/svc/checkout/a': ENDPOINT, '/svc/mail/a': ENDPOINT });
    await putEntries(url, { '/mix/a': '', '/mix/c': '', '/other/a': '', '/other/c': '' });
    await putEntries(url, { '/other/b': ENDPOINT });
    await client.kv.put('/mix/b', ENDPOINT, { ttlSeconds: 600 });
    await page.go('#services');
    await page.read('.services th', '/mix');
    await page.read('.quiet', 'Only a part of the keys was searched');
    for (const [filter, name] of [
      ['Check', '/svc/checkout'],
      ['/other/', '/other'],
    ]) {
      await page.type('.search', filter);
      await eventually(async () => assert.deepEqual(await page.readAll('tbody th'), [name]));
    }
  },

  async 'a service leaves the list with its permission'({ page, url }, t) {
    await limitUser(url, 'viewer', '/svc/mail/');
    const client = openClient(t, { endpoints: url, account: { user: 'root', password: 'root' } });
    const range = { key: '/svc/checkout/', rangeEnd: '/svc/checkout0' };
    await client.rpc.auth.roleGrantPermission({ name: 'viewer', perm: range });
    await page.logIn('viewer', 'viewer');
    await page.go('#services');
    await page.read('.services', '2 services');
    await client.rpc.auth.roleRevokePermission({ role: 'viewer', ...range });
    await page.read('.services', '1 service, 1 instance');
  },
};

test('details of the console', { skip }, async (t) => {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4', '--max-txn-ops=5000'] });
  const url = member.clientUrl;
  const client = clientOf(t, member);
  const page = await ConsolePage.open(await openBrowser(t), `${url}/console/`);
  for (const [name, run] of Object.entries(CASES))
    await t.test(name, (own) => run({ page, url, client, member }, own));
  await page.close(NETWORK_ERRORS);
});
