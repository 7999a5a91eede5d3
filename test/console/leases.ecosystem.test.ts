// The console's writes leave keys on their leases, and its Undo and Import survive failures.
// The cases share one member and one tab.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { clientOf, openClient } from '../harness/open-client.js';
import { limitUser } from './member-store.js';
import { NETWORK_ERRORS } from './stage.js';

async function previewImport(page, records) {
  const buffer = Buffer.from(records.map((record) => JSON.stringify(record)).join('\n'));
  await page.go('#keys');
  await page.click('button', 'Import');
  await page.find('[type=file]').setInputFiles({ name: 'keys', mimeType: 'text/plain', buffer });
  await page.submit('Preview');
}

/** The member applies the next write, but the page gets no response. */
async function loseResponse(page, act) {
  await page.tab.route('**/kv/txn', async (route) => {
    if (!/request_?delete/i.test(route.request().postData())) return route.continue();
    await route.fetch();
    await route.abort();
  });
  await act();
  await page.read('dialog .complaint');
  await page.tab.unrouteAll({ behavior: 'ignoreErrors' });
}

async function state({ kv }, key) {
  const found = await kv.get(key);
  return found && [found.text, found.lease];
}

const CASES = {
  async 'an import shows leases and TTLs, and leaves leased keys'({ page, client }) {
    const lease = await client.grantLease(600);
    await client.kv.put('/app/instance', 'up', { lease });
    await client.kv.put('/app/leader', 'b', { lease });
    const file = [
      { key: '/app/instance', value: 'up', ttl: 5 },
      { key: '/app/leader', value: 'a', ttl: 5 },
      { key: '/app/lock/694d8b3e5c6f1a07', value: '', ttl: 900, lease: '694d8b3e5c6f1a07' },
      { key: '/app/setting', value: 'good' },
      { key: '/app/temporary', value: '', ttl: 600 },
    ];
    await previewImport(page, file);
    await page.read('.preview tr', '/app/leader on a live lease');
    await page.read('.preview tr', '/app/temporary expires after 10 min');
    await page.submit('Import');
    await page.read('.notice', 'Imported 2 keys and skipped 1 key on a live lease.');
    assert.deepEqual(await state(client, '/app/instance'), ['up', lease.id]);
    assert.deepEqual(await state(client, '/app/leader'), ['b', lease.id]);

    await previewImport(page, [{ key: '/app/leader', value: 'a' }]);
    await page.click('dialog [name=leased]');
    await page.submit('Import');
    await page.read('.notice', 'Imported 1 key.');
    assert.deepEqual(await state(client, '/app/leader'), ['a', 0n]);
  },

  async 'an import stops at a key that got a lease after the preview'({ page, client }) {
    await previewImport(page, [{ key: '/late', value: 'file' }]);
    await page.read('.preview');
    await client.kv.put('/late', 'holder', { ttlSeconds: 600 });
    await page.submit('Import');
    await page.read('dialog .complaint', '/late got a lease after the preview');
    await page.click('dialog button', 'Cancel');
    assert.equal((await client.kv.get('/late')).text, 'holder');
  },

  async 'the preview of an import names an oversized value'({ page, client }) {
    const large = { key: '/size/large', value: 'x'.repeat(1_700_000) };
    await previewImport(page, [{ key: '/size/a', value: '' }, large]);
    await page.read('dialog .complaint', '/size/large has 1.7 MB');
    await page.click('dialog button', 'Cancel');
    assert.equal(await client.kv.count({ prefix: '/size/' }), 0);
  },

  async 'Rename and Duplicate overwrite a leased key only on request'({ page, client }) {
    for (const verb of ['Duplicate', 'Rename']) {
      const lease = await client.grantLease(600);
      await client.kv.put('/from/lock', 'copy');
      await client.kv.put('/to/lock', 'holder', { lease });
      for (const isChosen of [false, true]) {
        await page.go('#keys?in=/from/');
        await page.click('.list-head button', `${verb} prefix`);
        await page.submit('Preview', { destination: '/to/' });
        await page.read('.preview', 'exists with a lease');
        await page.click('dialog [name=overwrite]');
        if (isChosen) await page.click('dialog [name=leased-targets]');
        await page.submit(verb);
        if (isChosen) await page.gone('dialog');
        else {
          await page.read('.preview', 'destination has a lease');
          await page.click('dialog button', 'Close');
        }
        const expected = isChosen ? ['copy', 0n] : ['holder', lease.id];
        assert.deepEqual(await state(client, '/to/lock'), expected);
      }
    }
  },

  async 'a deleted value returns to its lease, or asks'({ page, client }) {
    const lease = await client.grantLease(600);
    await client.kv.put('/held', 'owner', { lease });
    await client.kv.delete('/held');
    await page.go('#keys?key=/held');
    await page.click('.timeline a', 'was owner');
    await page.click('button', 'Restore deleted value');
    await page.submit('Restore');
    await page.read('.notice', 'Restored /held.');
    assert.deepEqual(await state(client, '/held'), ['owner', lease.id]);

    await page.read('.value-view', 'owner');
    await client.revokeLease(lease);
    await page.read('.panel', 'Key not found.');
    await page.click('button', 'Restore deleted value');
    await page.submit('Restore');
    await page.read('dialog', 'never expires');
    await page.find('dialog [type=submit]').dispatchEvent('click', { detail: 2 });
    await page.tab.waitForTimeout(300);
    assert.equal(await state(client, '/held'), undefined);
    await page.submit('Restore without a lease');
    await page.gone('dialog');
    assert.deepEqual(await state(client, '/held'), ['owner', 0n]);
  },

  async 'Undo is not offered for the delete of another client'({ page, client }) {
    await client.kv.put('/released', '', { ttlSeconds: 600 });
    await page.go('#keys?key=/released');
    await page.click('.panel button', 'Duplicate');
    await page.read('.warning', 'this duplicate never expires');
    await page.click('.editor button', 'Cancel');
    await page.click('.panel button', 'Delete');
    await client.kv.delete('/released');
    await page.submit('Delete key');
    assert.doesNotMatch(await page.read('.notice', 'already deleted'), /Undo/);
  },

  async 'Undo is offered after a lost response, and after its own failure'({ page, client }) {
    for (const name of 'abc') await client.kv.put(`/gone/${name}`, name);
    await page.go('#keys?in=/gone/&key=/gone/a');
    await page.click('.panel button', 'Delete');
    await loseResponse(page, () => page.submit('Delete key'));
    await page.click('dialog button', 'Cancel');
    await page.tab.route('**/kv/txn', (route) => route.fulfill({ status: 400, body: 'refused' }));
    await page.click('.notice button', 'Undo');
    await page.read('dialog .complaint');
    await page.click('dialog button', 'Cancel');
    await page.tab.unrouteAll({ behavior: 'ignoreErrors' });
    await page.click('.notice button', 'Undo');
    await page.read('.notice', 'Restored /gone/a.');

    await page.click('button', 'Delete prefix');
    await page.submit('Preview');
    await page.read('.preview');
    for (let i = 0; i < 5; i++) await client.kv.put('/other', '');
    await loseResponse(page, () => page.submit('Delete keys', { confirmation: '/gone/' }));
    await client.kv.put('/gone/new', '');
    await page.click('dialog button', 'Cancel');
    await page.click('.notice button', 'Undo');
    await page.read('.notice', 'Restored 3 keys.');
    assert.equal(await client.kv.count({ prefix: '/gone/' }), 4);
  },

  async 'a tenant with 7 of 10 keys rolls back a rename'({ page, url }, t) {
    await ask(url, 'tenant/add', { name: 'shop', max_keys: 10 });
    await ask(url, 'auth/user/add', { name: 'shop', password: 'shop' });
    await ask(url, 'tenant/user/add', { name: 'shop', user: 'shop' });
    await limitUser(url, 'app', '/app/');
    const { kv } = openClient(t, { endpoints: url, account: { user: 'shop', password: 'shop' } });
    for (let i = 0; i < 7; i++) await kv.put(`a/${i}`, '');
    const { revision } = await kv.list({ prefix: '' });
    await page.logIn('shop', 'shop');
    await page.go('#keys?in=a/');
    await page.click('.list-head button', 'Rename prefix');
    await page.submit('Preview', { destination: 'b/' });
    await page.submit('Rename');
    await page.read('.notice', 'Renamed 7 keys');
    await page.click('button', 'Roll back');
    await page.submit('Preview', { prefix: '', revision: String(revision) });
    await page.submit('Roll back');
    await page.read('.notice', 'Rolled back 14 keys.');
    assert.deepEqual([await kv.count({ prefix: 'a/' }), await kv.count({ prefix: '' })], [7, 7]);
  },
};

test('leases and failures in the console', { skip }, async (t) => {
  const member = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  const url = member.clientUrl;
  const client = clientOf(t, member);
  const page = await ConsolePage.open(await openBrowser(t), `${url}/console/`);
  for (const [name, run] of Object.entries(CASES))
    await t.test(name, (own) => run({ page, url, client }, own));
  await page.close(NETWORK_ERRORS);
});
