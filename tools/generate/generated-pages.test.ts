// The generated pages of the manual match the code that they describe.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../test/harness/oracles.js';
import { generatedPages } from './generated-pages.js';

// api-page.slow.test.ts checks API.md, which is slow to generate.
for (const [path, text] of Object.entries(generatedPages())) {
  test(`${path} is what \`npm run gen\` would write`, () => {
    assert.equal(readFileSync(join(ROOT, path), 'utf8'), text);
  });
}
