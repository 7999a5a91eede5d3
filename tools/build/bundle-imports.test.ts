// The build's check that a bundle loads only what ships with it.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryFolder } from '../../test/harness/folders.js';
import { ROOT } from '../../test/harness/oracles.js';

const load = (name) => import(pathToFileURL(join(ROOT, 'tools/build', name)).href);

test('each form of import counts, except those of built-in modules', async (t) => {
  const { importsOf } = await load('bundle-imports.mjs');
  const path = join(temporaryFolder(t, 'imports'), 'bundle.cjs');
  const code = `require('fs'); require('node:tls'); require('./beside.cjs');
    exports.late = () => import('late'); try { require('optional'); } catch {}`;
  writeFileSync(path, code);
  assert.deepEqual((await importsOf(path)).sort(), ['./beside.cjs', 'late', 'optional']);
});

for (const path of ['jose', './jose.mjs']) {
  test(`the build fails if a bundle loads ${path}, which does not ship`, async (t) => {
    const { buildBundle } = await load('build-bundles.mjs');
    const setup = ({ onResolve }) =>
      onResolve({ filter: /assert\.js$/ }, () => ({ path, external: true }));
    const options = {
      folder: temporaryFolder(t, 'bundle'),
      testPlugins: [{ name: 'external', setup }],
    };
    await assert.rejects(buildBundle('raft.cjs', options), {
      message: new RegExp(`^raft.cjs loads ${path}, which would be missing from dist/bin`),
    });
  });
}
