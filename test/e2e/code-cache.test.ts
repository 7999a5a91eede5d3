// The programs start from their bytecode cache, and never from one of other source code.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../interop/folders.js';
import { ROOT } from '../interop/oracles.js';

const LOADER = join(ROOT, 'bin', 'code-cache.js');
const { bundlePath, cachePath } = createRequire(LOADER)(LOADER);
const node = (...args) => execFileSync(process.execPath, args, { encoding: 'utf8' });

test('V8 accepts the cache that the build wrote', () => {
  const script = `const { bundlePath, cachePath, compile } = require(process.argv[1]);
    const [source, cache] = [bundlePath, cachePath].map((path) => fs.readFileSync(path('etcdctl')));
    String(compile('etcdctl', source, cache.subarray(source.length)).cachedDataRejected);`;
  assert.equal(node('-p', script, LOADER), 'false\n');
});

test('a stale or truncated cache is ignored', (t) => {
  const folder = temporaryFolder(t, 'code-cache');
  const [bin, bundle, cache] = [join(ROOT, 'bin'), bundlePath('etcdctl'), cachePath('etcdctl')].map(
    (path) => {
      const copy = join(folder, path.slice(ROOT.length));
      cpSync(path, copy, { recursive: true });
      return copy;
    },
  );
  const source = readFileSync(bundle, 'utf8');
  writeFileSync(bundle, source.replaceAll('API version', 'API VERSION'));
  assert.match(node(join(bin, 'etcdctl'), 'version'), /API VERSION/);
  writeFileSync(bundle, source);
  truncateSync(cache, statSync(cache).size - 100_000);
  assert.match(node(join(bin, 'etcdctl'), 'version'), /API version/);
});
