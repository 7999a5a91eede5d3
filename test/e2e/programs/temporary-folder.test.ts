// Removing a folder under a running server can fail, and a failed hook skips the one that kills it.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';

test('a temporary folder is removed after the other hooks of its test', async (t) => {
  delete process.env.KEEP_FOLDERS;
  let folder = '';
  await t.test('the folder exists in a later hook', (inner) => {
    folder = temporaryFolder(inner, 'hooks');
    inner.after(() => assert.ok(existsSync(folder)));
  });
  assert.equal(existsSync(folder), false);
});
