// Loads the bundles of a standalone executable, which has them as assets
// (tools/release/build-executables.mjs). Unlike its script, an asset costs nothing until it is read.
const { basename, dirname } = require('node:path');
const { getRawAsset } = require('node:sea');
const { compileFunction } = require('node:vm');

const PARAMETERS = ['require', 'module', 'exports', '__filename', '__dirname'];
const loaded = new Map();

/** It appears in stack traces and in the `caller` field of the log. */
function assetPath(name) {
  return `etcd-ts/bin/${basename(name)}`;
}

function readAsset(name) {
  return Buffer.from(getRawAsset(basename(name)));
}

/** The `require` of a bundle. */
function requireAsset(name) {
  const builtin = process.getBuiltinModule(name);
  if (builtin !== undefined) return builtin;
  if (!loaded.has(name)) {
    const record = { exports: {} };
    const run = compileFunction(String(readAsset(name)), PARAMETERS, { filename: assetPath(name) });
    run(requireAsset, record, record.exports, process.execPath, dirname(process.execPath));
    loaded.set(name, record.exports);
  }
  return loaded.get(name);
}

module.exports = { assetPath, readAsset, requireAsset };
