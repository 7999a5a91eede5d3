// What `npm run release` refuses before it builds. The build for all platforms is a release step.

import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { temporaryFolder } from '../../harness/folders.js';
import { skipWithoutImages } from '../../harness/image.js';
import { run } from '../../harness/installed-package.js';
import { ROOT } from '../../harness/oracles.js';

test('--other-node must be the same Node for arm64', { skip: skipWithoutImages() }, (t) => {
  const folder = temporaryFolder(t, 'release');
  const release = (...flags: readonly string[]): string =>
    run(process.execPath, ['tools/release/build-release.mjs', ...flags, folder], ROOT);
  const other = `--other-node=${process.execPath}`;
  assert.throws(() => release(other), /--other-node needs --all-platforms/);
  assert.throws(() => release(other, '--all-platforms'), /is not Node 24\.\S+ for linux-arm64/);
  assert.deepEqual(readdirSync(folder), []);
});
