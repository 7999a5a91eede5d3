// The options that src/embed/flag-options.ts omits are declared in etcd-options.ts.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { FLAGS } from '../../src/embed/flag-names.js';
import { BY_HAND } from './embed-options.js';

const SOURCES = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..', 'src', 'embed');

test('what is told by hand is there, and is a flag', () => {
  const text = readFileSync(join(SOURCES, 'etcd-options.ts'), 'utf8');
  for (const name of BY_HAND) {
    assert.ok(FLAGS.has(name) && text.includes(`readonly ${name}?:`), name);
  }
});
