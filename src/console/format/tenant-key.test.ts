// How root sees the stored keys of a tenant.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keyLabelText } from './tenant-key.js';

const DATA = '__tenants/shop/6a9f000000000001/';

test("a tenant's name replaces its prefix", () => {
  assert.equal(keyLabelText(`${DATA}keys//a\n`), 'tenant shop: /a\\x0a');
  assert.equal(keyLabelText(`${DATA}leases/7`), 'tenant shop: (lease owner)');
  assert.equal(keyLabelText(DATA), 'tenant shop');
});

test('the name appears only in the part that has the ID', () => {
  assert.equal(keyLabelText(`${DATA}keys/a/`, '__tenants/shop/'.length), 'tenant shop: a/');
  assert.equal(keyLabelText(`${DATA}keys/a/`, DATA.length), 'keys/a/');
});

test('other keys stay as they are', () => {
  for (const key of ['__tenants/shop/', `${DATA}other`, `/${DATA}keys/a`])
    assert.equal(keyLabelText(key), key);
});
