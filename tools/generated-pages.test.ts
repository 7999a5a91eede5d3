// The generated pages of the manual match the code that they describe.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { benchmarkPages } from '../bench/record/pages.js';
import { ROOT } from '../test/harness/oracles.js';
import { commandPages } from './commands-page.js';
import { compatibilityPage } from './compatibility-page.js';
import { dataDirectoryPage } from './storage/data-directory-page.js';
import { metricsDocument } from './metrics-document.js';
import { optionsPage } from './options-page.js';

// api-page.test.ts checks API.md, which is slow to generate.
const PAGES = {
  ...benchmarkPages(),
  ...commandPages(),
  'docs/reference/COMPATIBILITY.md': compatibilityPage(),
  'docs/reference/DATA_DIRECTORY.md': dataDirectoryPage(),
  'docs/reference/METRICS.md': metricsDocument(),
  'docs/reference/OPTIONS.md': optionsPage(),
};

for (const [path, text] of Object.entries(PAGES)) {
  test(`${path} is what \`npm run gen\` would write`, () => {
    assert.equal(readFileSync(join(ROOT, path), 'utf8'), text);
  });
}
