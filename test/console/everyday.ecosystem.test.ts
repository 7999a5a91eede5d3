// Everyday jobs in Chromium. The cases share one member and one tab, and run in order.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../src/client/client.js';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { freePort } from '../harness/free-port.js';
import { IdentityProvider } from '../harness/identity-provider.js';
import { numbered, putEntries } from './member-store.js';
import { hexOf, MARKUP, NETWORK_ERRORS, PASSWORD } from './stage.js';

const CASES = {
  async 'the header, the title and a dialog identify the cluster'({ page, url, client }) {
    const id = hexOf((await ask(url, 'maintenance/status', {})).header.cluster_id);
    const { host } = new URL(url);
    const label = `Cluster production at ${host}\nID ${id}`;
    await client.kv.put('/flags/search', 'on');
    await page.go('#keys?key=/flags/search');
    assert.equal(await page.read('.top .cluster-label', id), label);
    assert.equal(await page.tab.title(), `production (${host}, ${id.slice(0, 8)}) · /flags/search`);
    await page.click('.panel button', 'Delete');
    assert.equal(await page.read('dialog .cluster-label'), label);
    await page.assertAccessible();
    await page.click('dialog button', 'Cancel');
  },

  async 'broken JSON and YAML get a warning, and can still be put'({ page, client }) {
    const isYamlLoaded = () =>
      page.evaluate(`performance.getEntries().some(({ name }) => name.includes('yaml-check'))`);
    await client.kv.put('/config/json', '{"a":1}');
    await client.kv.put('/config/shop', 'replicas: 3\nports: [80]\n');
    await page.go('#keys?key=/config/json');
    await page.click('button', 'Edit');
    await page.type('textarea', '{"a":');
    await page.read('.editor .complaint', 'not a valid JSON');
    await page.click('button', 'Put');
    await page.gone('.editor');
    assert.equal(await isYamlLoaded(), false);

    await page.go('#keys?key=/config/shop');
    await page.click('button', 'Edit');
    await page.type('textarea', 'replicas: 3\nports: [80]\nreplicas: 4\n');
    await page.read('.editor .complaint', 'not valid YAML at line 3: Map keys must be unique');
    assert.equal(await isYamlLoaded(), true);
    await page.assertAccessible();
    await page.type('textarea', 'replicas: 4\n');
    await page.gone('.editor .complaint');
    await page.type('textarea', 'ports: [80');
    await page.read('.editor .complaint', 'line 1');
    await page.click('button', 'Put');
    await page.gone('.editor');
    assert.equal((await client.kv.get('/config/shop')).text, 'ports: [80');
  },

  async 'broken YAML that replaces plain text gets a warning'({ page, client }) {
    await client.kv.put('/config/later', 'to be defined');
    await page.go('#keys?key=/config/later');
    await page.click('button', 'Edit');
    await page.type('textarea', 'replicas: 3\nports: [80');
    await page.read('.editor .complaint', 'not valid YAML at line 2');
    await page.click('button', 'Put');
    await page.gone('.editor');
  },

  async 'a prefix is renamed and a key is duplicated, after a preview'({ page, url, client }) {
    await putEntries(
      url,
      numbered(150, (n) => [`/old/item-${n}`, n]),
    );
    await client.kv.put(`/old/${MARKUP}`, 'leased', { ttlSeconds: 600 });
    await client.kv.put('/new/item-0007', 'kept');
    await page.go('#keys?in=/old/');
    await page.click('.list-head button', 'Rename prefix');
    await page.submit('Preview');
    await page.read('dialog .complaint', 'same as the source');
    await page.assertAccessible();
    await page.submit('Preview', { destination: '/new/' });
    await page.read('dialog h2', 'Rename 151 keys to /new/');
    await page.read('.preview', `/new/${MARKUP}`);
    await page.read('dialog .warning', 'keeps the lease of 1 key');
    await page.assertAccessible();

    await page.tab.route('**/kv/txn', (route) => route.abort());
    await page.submit('Rename');
    await page.read('dialog .complaint', 'Preview again to continue');
    await page.tab.unrouteAll();
    await page.submit('Preview');
    await page.read('.preview');
    await client.kv.put('/old/late', '');
    await page.submit('Rename');
    await page.read('dialog h2', 'Renamed 150 keys to /new/');
    await page.read('dialog .warning', 'Skipped 1 key. The source has 1 key');
    await page.assertAccessible();
    await page.click('dialog button', 'Close');
    assert.equal((await client.kv.get('/new/item-0007')).text, 'kept');

    // The editor cannot duplicate this value.
    await client.kv.put('/old/item-0007', '0007\r', { ttlSeconds: 600 });
    await page.go('#keys?key=/old/item-0007');
    await page.click('.panel button', 'Duplicate');
    await page.submit('Preview', { destination: '/new/item-0007' });
    await page.click('dialog [name=overwrite]');
    await page.submit('Duplicate');
    await page.read('.panel h2', '/new/item-0007');
    for (const key of ['/old/item-0007', '/new/item-0007'])
      assert.equal((await client.kv.get(key)).text, '0007\r');
    assert.equal((await client.kv.get('/new/item-0007')).lease, 0n);
    await page.click('[aria-label=Dismiss]');
  },

  async 'services show their instances and TTLs as they change'({ page, url, client }) {
    await page.go('#services');
    await page.read('.empty', 'No services found');
    const cart = client.service('/shop/cart');
    const first = await cart.register('10.0.1.4:8080', { metadata: { zone: 'eu-1a', weight: 10 } });
    const second = await cart.register('http://10.0.1.5:8080', {
      metadata: MARKUP,
      ttlSeconds: 30,
    });
    const mail = await client.service('mail').register('10.0.2.1:25');
    await putEntries(
      url,
      numbered(2000, (n) => [`workers/w-${n}`, `{"Addr":"w-${n}:9000"}`]),
    );
    await page.read('.services tr', 'zone: eu-1a');
    assert.match(await page.read('.services tr', 'mail'), /1 instance/);
    await mail.close();
    assert.match(await page.read('.services tr', 'mail0 instances'), /^mail\s+0 instances/);
    await page.read('.services tr', '2,000 instances');
    await page.assertAccessible();
    await page.click('.services a', '/shop/cart');
    assert.match(await page.read('.instances tr', 'left of 60 s'), /^10\.0\.1\.4:8080/);
    assert.deepEqual(await page.readAll('.instances th'), ['Address', 'Labels', 'Time to live']);
    assert.deepEqual(await page.readAll('.label'), ['zone: eu-1a', 'weight: 10', MARKUP]);
    await page.assertAccessible();
    await page.click('.service-title a');
    await page.click('.services a', 'workers');
    await page.read('.instances', '1–50 of 2,000');
    assert.deepEqual(await page.readAll('.instances th'), ['Address', 'Name', 'Time to live']);
    await page.click('button', 'Next');
    await page.read('.instances', 'w-0099:9000');
    await page.click('button', 'Previous');
    await page.read('.instances', 'w-0000:9000');
    await Promise.all([first.close(), second.close()]);
    // This instance must outlast the client's access, which ends with authentication.
    await client.kv.put('/shop/cart/3', '{"Addr":"10.0.1.6:8080"}', { ttlSeconds: 3600 });
  },

  async "a tenant's users show its name and their access"({ page, url }) {
    await ask(url, 'tenant/add', { name: 'shop' });
    for (const [user, route] of Object.entries({ reports: 'reader', checkout: 'user' })) {
      await ask(url, 'auth/user/add', { name: user, password: PASSWORD });
      await ask(url, `tenant/${route}/add`, { name: 'shop', user });
    }
    await page.go('#access');
    assert.match(await page.read('[aria-label=Users] tr', 'reports'), /shop, read-only/);
    assert.match(await page.read('[aria-label=Users] tr', 'checkout'), /shop, read-write/);
    assert.doesNotMatch(await page.read('main'), /__tenants/);
    await page.assertAccessible();
    await page.clickInRow('[aria-label=Users]', 'checkout', 'Revoke');
    await page.submit('Revoke role');
    await page.gone('.chip', 'shop, read-write');
    // Authentication cannot be disabled while a tenant has users.
    await ask(url, 'tenant/user/remove', { name: 'shop', user: 'reports' });
  },

  async 'Enable authentication keeps the password of a root that was added meanwhile'({
    page,
    url,
  }) {
    await page.click('button', 'Enable authentication');
    await ask(url, 'auth/user/add', { name: 'root', password: 'from a colleague' });
    await page.submit('Enable', { password: 'mine', repeated: 'mine', confirmation: 'enable' });
    await page.read('dialog .complaint', 'already exists');
    await page.click('dialog button', 'Cancel');
    await page.clickInRow('[aria-label=Users]', 'root', 'Delete');
    await page.submit('Delete user');
    await page.gone('[aria-label=Users] th', 'root');
  },

  async 'Enable authentication creates root, or completes an existing one'({ page, url }) {
    await page.click('button', 'Enable authentication');
    await page.submit('Enable', { confirmation: 'enable' });
    await page.read('dialog .complaint', 'Enter a password.');
    await page.assertAccessible();
    await page.tab.route('**/auth/enable', (route) => route.fulfill({ status: 400, body: 'down' }));
    await page.submit('Enable', { password: 'first', repeated: 'first' });
    await page.read('dialog .complaint', 'down');
    await page.tab.unrouteAll();
    await page.submit('Enable', { password: PASSWORD, repeated: PASSWORD });
    await page.read('.user', 'root');
    await page.click('button', 'Disable authentication');
    await page.submit('Disable', { confirmation: 'disable' });
    await page.read('h2', 'Authentication is disabled');
    await page.read('[aria-label=Users] th', 'root');

    await ask(url, 'auth/role/delete', { role: 'root' });
    await ask(url, 'tenant/reader/add', { name: 'shop', user: 'reports' });
    await page.click('button', 'Enable authentication');
    await page.submit('Enable', { confirmation: 'enable' });
    await page.logIn('root', PASSWORD);
    await page.click('.user', 'root');
    await page.logIn('reports', PASSWORD);
    await page.go('#access');
    await page.read('main', 'Your access');
    await page.read('td', 'shop, read-only');
    await page.click('.user');
  },

  async 'an ID token logs in a user who has one prefix'({ page, provider }) {
    const logIn = async (token) => {
      await page.type('[name=token]', token);
      await page.click('.login button', 'Log in');
    };
    await page.click('.login button', 'Token');
    await logIn(await provider.tokenFor('ada', { audience: 'other' }));
    await page.read('.login .complaint', 'rejected the token');
    assert.equal(await page.evaluate('sessionStorage.length'), 0);
    // A message stays until the next attempt ends, so consecutive ones must differ.
    await logIn('“token”');
    await page.read('.login .complaint', 'not a valid token');
    await logIn(await provider.tokenFor('newcomer'));
    await page.read('.login .complaint', 'its user may not exist');
    assert.equal(await page.evaluate('sessionStorage.length'), 0);
    await page.assertAccessible();
    await logIn(` Bearer ${await provider.tokenFor('ada')} `);
    await page.read('.user', 'ada');
    await page.tab.reload();
    await page.go('#services');
    await page.read('.services');
    assert.deepEqual(await page.readAll('.services tbody th'), ['/shop/cart']);
    await page.click('.services a');
    await page.read('.instances', 'left of 60 min');
    await page.go('#keys?in=/shop/');
    await page.read('.badge', 'Live');
    await page.click('button', 'Rename prefix');
    await page.submit('Preview', { destination: '/other/' });
    await page.read('dialog .complaint', 'read and write permission for all keys under /other/');
    await page.click('dialog button', 'Cancel');
    await page.click('.user');
    await page.read('[name=token]');
  },

  async 'a user duplicates from a prefix that is read-only'({ page, provider }) {
    await page.type('[name=token]', await provider.tokenFor('ada'));
    await page.click('.login button', 'Log in');
    await page.read('.user', 'ada');
    await page.go('#keys?in=/flags/&key=/flags/search');
    for (const [scope, destination] of [
      ['.panel', '/shop/search'],
      ['.list-head', '/shop/flags/'],
    ]) {
      await page.click(`${scope} button`, 'Duplicate');
      await page.submit('Preview', { destination });
      await page.submit('Duplicate');
      await page.read('body', `Duplicated 1 key to ${destination}.`);
    }
  },
};

test('everyday jobs in the console', { skip }, async (t) => {
  const provider = new IdentityProvider(await freePort());
  await provider.start();
  t.after(() => provider.stop());
  const flags = [`--oidc-issuer=${provider.issuer}`, '--oidc-audience=etcd', '--bcrypt-cost=4'];
  const { clientUrl: url } = await startServer(t, { name: 'production-1', flags });
  const perm = { permType: 'READWRITE', key: btoa('/shop/'), range_end: btoa('/shop0') };
  await ask(url, 'auth/role/add', { name: 'developer' });
  await ask(url, 'auth/role/grant', { name: 'developer', perm });
  const readable = { permType: 'READ', key: btoa('/flags/'), range_end: btoa('/flags0') };
  await ask(url, 'auth/role/grant', { name: 'developer', perm: readable });
  await ask(url, 'auth/user/add', { name: 'ada', options: { no_password: true } });
  await ask(url, 'auth/user/grant', { user: 'ada', role: 'developer' });
  const client = new Client({ endpoints: url });
  t.after(() => client.close());
  const page = await ConsolePage.open(await openBrowser(t), `${url}/console/#keys`);
  for (const [name, check] of Object.entries(CASES))
    await t.test(name, () => check({ page, url, client, provider }));
  await page.close(NETWORK_ERRORS);
});
