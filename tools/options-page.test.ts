// docs/reference/OPTIONS.md is what the option table says.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { optionsPage } from './options-page.js';

test('docs/reference/OPTIONS.md is what `npm run gen` would write', () => {
  const path = join(
    dirname(fileURLToPath(import.meta.url)),
    '..',
    '..',
    'docs',
    'reference',
    'OPTIONS.md',
  );
  assert.equal(readFileSync(path, 'utf8'), optionsPage());
});
