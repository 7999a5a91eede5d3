// Test cases for the Access page, logins and limited users.

import assert from 'node:assert/strict';
import { base64 } from '../harness/browser/demo-store.js';
import { type Cases, MARKUP, NETWORK_ERRORS, openTab, PASSWORD } from './stage.js';

const [USERS, ROLES, TENANTS] = ['Users', 'Roles', 'Tenants'].map((name) => `[aria-label=${name}]`);

export const ACCESS_CASES: Cases = {
  async 'users and roles are managed, and their names stay text'({ page, client, hasAuth }) {
    const [user, role] = [`user ${MARKUP}`, `role ${MARKUP}`];
    const finish = async (verb: string, fields = {}): Promise<void> => {
      await page.submit(verb, fields);
      await page.gone('dialog');
    };
    await page.go('#access');
    await page.click('button', 'Add user');
    await page.submit('Add user', { name: user, password: 'a', repeated: 'b' });
    await page.read('dialog .complaint', 'The passwords do not match.');
    await finish('Add user', { repeated: 'a' });
    await page.click('button', 'Add role');
    await finish('Add role', { name: role });
    for (const fields of [
      { scope: 'all' },
      { type: 'READWRITE', key: '/p/' },
      { scope: 'key', key: 'k' },
      { type: 'WRITE', scope: 'range', key: 'm', end: 'x' },
    ]) {
      await page.clickInRow(ROLES, role, 'Grant permission');
      await finish('Grant permission', fields);
    }
    await page.click('[aria-label="Revoke read all keys"]');
    await finish('Revoke permission');
    assert.deepEqual((await client.call('auth/role/get', { role })).perm, [
      { permType: 'READWRITE', key: base64('/p/'), range_end: base64('/p0') },
      { key: base64('k') },
      { permType: 'WRITE', key: base64('m'), range_end: base64('x') },
    ]);
    await page.clickInRow(USERS, user, 'Grant role');
    await page.read('dialog', 'The root role gives full access');
    assert.equal(await page.find('dialog select').inputValue(), '');
    await finish('Grant role', { role });
    await page.read(`${USERS} .chip`, role);
    assert.equal(await page.evaluate('document.images.length'), 1);
    await page.clickInRow(USERS, user, 'Revoke');
    await finish('Revoke role');
    assert.equal((await client.call('auth/user/get', { name: user })).roles, undefined);
    await page.clickInRow(USERS, user, 'Change password');
    await finish('Change password', { password: 'b', repeated: 'b' });
    await page.clickInRow(USERS, user, 'Delete');
    await finish('Delete user');
    await page.clickInRow(ROLES, role, 'Delete');
    await finish('Delete role');
    await page.gone('tr', MARKUP);
    assert.deepEqual((await client.call('auth/user/list')).users, ['guest', 'root', 'web']);
    assert.deepEqual(
      (await client.call('auth/role/list')).roles,
      hasAuth ? ['app', 'root'] : ['app'],
    );
  },

  async 'tenants are managed, with their usage'(stage) {
    const { page, client, url, hasAuth } = stage;
    await page.go('#access');
    await page.click('button', 'Add tenant');
    await page.submit('Add tenant', { name: 'shop', max_keys: '10', max_bytes: '64' });
    await page.read('.notice', 'Tenant added.');
    await page.read(TENANTS, '0 B of 64 MB');
    await page.clickInRow(TENANTS, 'shop', 'Add user');
    await page.submit('Add user', { user: 'guest' });
    await page.read('.notice', 'User added');
    if (hasAuth) {
      const tab = await openTab(stage, `${url}/console/`, 'guest');
      await tab.read('.summary', '0 keys');
      await tab.click('button', 'New key');
      await tab.type('[name=key]', 'cart');
      await tab.click('button', 'Put new key');
      await tab.read('.tree a', 'cart');
      await tab.gone('.editor');
      await tab.close(NETWORK_ERRORS);
    }
    await page.clickInRow(TENANTS, 'shop', 'Limits');
    await page.submit('Update limits', { max_keys: '20', max_bytes: '' });
    assert.doesNotMatch(await page.read(TENANTS, `${hasAuth ? 1 : 0} of 20`), /MB/);
    await page.clickInRow(TENANTS, 'shop', 'Remove');
    await page.submit('Remove user');
    await page.gone(TENANTS, 'guest');
    await page.clickInRow(TENANTS, 'shop', 'Add user');
    await page.click('dialog [name=read_only]');
    await page.submit('Add user', { user: 'guest' });
    await page.read(TENANTS, 'guest (read-only)');
    await page.clickInRow(TENANTS, 'shop', 'Delete');
    await page.submit('Delete tenant', { confirmation: 'shop' });
    await page.read(TENANTS, 'No tenants.');
    await page.click('.notice button', 'Undo');
    await page.read('dialog', 'etcdctl tenant add-user --read-only shop guest');
    await page.click('dialog button', 'Close');
    assert.equal((await client.call('tenant/list')).tenants, undefined);
  },
};

export const LOGIN_CASES: Cases = {
  async 'a limited user lands on permitted keys and sees permitted actions'(stage) {
    const page = await openTab(stage, `${stage.url}/console/`, 'unknown');
    await page.read('.login .complaint', 'Invalid user name or password.');
    await page.assertAccessible();
    await page.logIn('web', PASSWORD);
    await page.read('.summary', '2 readable keys');
    assert.deepEqual(await page.readAll('.folder'), ['app/1', 'own/1']);
    await page.go('#keys?in=/app/&key=/app/color');
    await page.read('.history', 'There are no earlier changes');
    assert.deepEqual(await page.readAll('.list-head button, .key-actions button'), [
      'Search',
      'Export',
      'Duplicate prefix',
      'Duplicate',
    ]);
    await page.go('#keys?key=/locks/deploy');
    await page.read('.panel .complaint', 'Permission denied.');
    await page.go('#changes');
    await page.read('.event', '/app/color');
    await page.go('#space?in=/');
    await page.read('.treemap');
    assert.deepEqual((await page.readAll('.treemap b')).sort(), ['app/', 'own/']);
    for (const [place, text] of [
      ['#cluster', 'Follower'],
      ['#leases', 'You may not list'],
      ['#access', 'read keys with prefix /app/'],
    ]) {
      await page.go(place);
      await page.read('main', text);
      assert.deepEqual(await page.readAll('main button'), []);
    }

    // A password change ends the session. The edit survives the new login.
    await page.go('#keys?key=/own/color');
    await page.click('button', 'Edit');
    await page.type('textarea', 'red');
    await stage.page.go('#access');
    await stage.page.clickInRow(USERS, 'web', 'Change password');
    await stage.page.submit('Change password', { password: 'new', repeated: 'new' });
    await page.read('.login', 'Your session has expired.');
    await page.logIn('web', 'new');
    await page.click('button', 'Put');
    await page.read('.timeline', 'blue → red');
    await page.gone('.editor');

    await page.click('button', 'Log out');
    await page.read('.login');
    assert.equal(await page.evaluate('sessionStorage.length'), 0);
    await page.logIn('guest', PASSWORD);
    await page.read('.empty', 'Your roles have no read permission.');
    assert.deepEqual(await page.readAll('.tree a, .timeline li'), []);
    await page.close(NETWORK_ERRORS);
  },
};
