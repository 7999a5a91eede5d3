// docs/reference/COMPATIBILITY.md is what the inventory of etcd and the code say.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from './differential/root.js';
import { compatibilityPage } from './compatibility-page.js';

test('docs/reference/COMPATIBILITY.md is what `npm run gen` would write', () => {
  const page = readFileSync(join(ROOT, 'docs', 'reference', 'COMPATIBILITY.md'), 'utf8');
  assert.equal(page, compatibilityPage());
});
