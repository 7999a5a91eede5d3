// The switch page lists exactly the variables that etcd-ts reads and Go etcd ignores.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { variableOf } from '../../src/cli/etcd/environment.js';
import { OPTIONS } from '../../src/config/options.js';
import { ROOT } from '../harness/oracles.js';

test('the switch page lists the variables of the added flags', () => {
  const page = readFileSync(join(ROOT, 'docs/internals/SWITCHING.md'), 'utf8');
  const [, section] = /## Variables that Go etcd ignores(.*?)^#/ms.exec(page);
  const patterns = section.match(/ETCD_[\w*]+/g).map((name) => name.replace('*', '.+'));
  const listed = new RegExp(`^(${patterns.join('|')})$`);
  assert.deepEqual(
    OPTIONS.filter(({ name }) => listed.test(variableOf(name))).map(({ name }) => name),
    OPTIONS.filter(({ isExtension }) => isExtension).map(({ name }) => name),
  );
});
