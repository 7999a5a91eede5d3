// docs/reference/METRICS.md is what the code declares.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { metricsDocument } from './metrics-document.js';

test('docs/reference/METRICS.md is what `npm run gen` would write', () => {
  const path = join(
    dirname(fileURLToPath(import.meta.url)),
    '..',
    '..',
    'docs',
    'reference',
    'METRICS.md',
  );
  assert.equal(readFileSync(path, 'utf8'), metricsDocument());
});
