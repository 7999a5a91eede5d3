// A checkout with the defaults of Git for Windows.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { run } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

test('with core.autocrlf, only the batch file has CRLF, and no other file changes', (t) => {
  const clone = temporaryFolder(t, 'checkout');
  const git = (...args) => run('git', args, clone);
  git('init', '--quiet');
  git(`--work-tree=${ROOT}`, 'add', '--all');
  git('-c', 'core.autocrlf=true', 'checkout-index', '--all');
  const names = git('ls-files', '-z').split('\0').filter(Boolean);
  const isChanged = (name) =>
    name !== 'exec.cmd' && !readFileSync(join(clone, name)).equals(readFileSync(join(ROOT, name)));
  assert.deepEqual(names.filter(isChanged), []);
  assert.deepEqual(git('ls-files', '--eol').match(/(?<=w\/crlf.*\t).*/g), ['exec.cmd']);
});
