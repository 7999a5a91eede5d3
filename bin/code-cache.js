// Starts a program from the V8 bytecode that the build saved next to its bundle, which is faster
// than parsing it. Only the Node version that ran the build has a cache.
const { readFileSync } = require('node:fs');
const { dirname, join } = require('node:path');
const { Script } = require('node:vm');

const bundlePath = (name) => join(__dirname, '..', 'dist', 'bin', `${name}.cjs`);
const cachePath = (name) => `${bundlePath(name)}.${process.version}-${process.arch}.cache`;

/** The build keeps these bundles ASCII, which decodes fastest as Latin-1. */
function compile(name, source, cachedData) {
  const wrapped = `(function (require, __filename, __dirname) {${source.toString('latin1')}\n})`;
  return new Script(wrapped, { filename: bundlePath(name), cachedData });
}

/** Returns false if the program has no usable cache. */
function runCached(name) {
  const { bun, deno } = process.versions;
  if (typeof IS_STANDALONE !== 'undefined' || bun || deno || process.sourceMapsEnabled)
    return false;
  let cache;
  let source;
  try {
    cache = readFileSync(cachePath(name));
    source = readFileSync(bundlePath(name));
  } catch {
    return false;
  }
  // V8 compares only the length of the source, so the cache starts with a copy of it.
  if (!source.equals(cache.subarray(0, source.length))) return false;
  const path = bundlePath(name);
  const main = compile(name, source, cache.subarray(source.length)).runInThisContext();
  main(module.constructor.createRequire(path), path, dirname(path));
  return true;
}

module.exports = { bundlePath, cachePath, compile, runCached };
