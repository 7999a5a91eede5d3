// The references of etcdctl and etcdutl match their command tables.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { commandPages } from './commands-page.js';
import { ROOT } from './differential/root.js';

for (const [path, text] of Object.entries(commandPages())) {
  test(`${path} is what \`npm run gen\` would write`, () => {
    assert.equal(readFileSync(join(ROOT, path), 'utf8'), text);
  });
}
