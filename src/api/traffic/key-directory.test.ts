// Which keys are summed together.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { directoryOf } from './key-directory.js';

const TENANT = '__tenants/t/0123456789abcdef/';

for (const [key, directory] of [
  ['plain', ''],
  ['/app/a/b', '/app'],
  ['/registry/pods/default/web.1', '/registry/pods'],
  ['/registry/pods/', '/registry/pods'],
  ['/registry/pods', '/registry/pods'],
  ['/registry/services/endpoints/default/web', '/registry/services/endpoints'],
  ['/registry/cilium.io/ciliumnodes/a', '/registry/cilium.io/ciliumnodes'],
  ['/kubernetes.io/leases/a/b', '/kubernetes.io/leases'],
  [`${TENANT}/registry/pods/a`, `${TENANT}/registry/pods`],
]) {
  test(`${key} counts for "${directory}"`, () => assert.equal(directoryOf(key), directory));
}
