// Starts a program from V8 bytecode that its first run saved, which is faster than parsing it.
// Node's own compile cache needs Node 22.
//
// Bytecode is executable, so there is a cache only in a folder that the operator or the platform gives to
// this program. Containers can share /dev/shm, /tmp and a user ID. Files of other users are ignored.
// A file appears by rename after fsync, so concurrent starts and power loss leave no partial one.
// V8 compares only the length of the source and does not check the bytecode, so a file is:
//
//   CRC-32 of the source and the bytecode | the bytecode
//
// If anything fails, the program starts from its source.
const fs = require('node:fs');
const { dirname, join } = require('node:path');
const { Script } = require('node:vm');
const { crc32 } = require('node:zlib');

/** Older files are deleted. They belong to other versions of Node or other installations. */
const FILES_MAX = 16;
/** Commands that scripts and probes run often. Each has a cache of its own functions. */
const OWN_CACHE = ['put', 'get', 'del', 'txn', 'lease', 'member', 'endpoint'];
const CHECKSUM_BYTES = 4;
const standalone = typeof IS_STANDALONE === 'undefined' ? undefined : require('./standalone.js');
const createRequire = (path) => standalone?.requireAsset ?? module.constructor.createRequire(path);
const uid = process.geteuid?.();

function standardParent(name) {
  const { CACHE_DIRECTORY, LOCALAPPDATA, XDG_RUNTIME_DIR } = process.env;
  if (uid === undefined) return LOCALAPPDATA;
  // systemd sets it, to a list.
  if (name === 'etcd' && CACHE_DIRECTORY) return CACHE_DIRECTORY.split(':')[0];
  // A login session has it. Container runtimes do not set it.
  return XDG_RUNTIME_DIR;
}

function cacheFolder(name) {
  const parent = process.env.NODE_COMPILE_CACHE || standardParent(name);
  return parent && join(parent, `etcd-ts-cache-${uid ?? 'user'}`);
}

/** V8 accepts bytecode only from the same version with the same flags. */
function cacheName(name, bundle) {
  const options = [...process.execArgv, process.env.NODE_OPTIONS].join(' ');
  const key = [bundle, process.execPath, options.match(/--(?!require|import)\S+/g)].join();
  let hash = 0;
  for (let at = 0; at < key.length; at++) hash = (hash * 31 + key.charCodeAt(at)) >>> 0;
  return `${name}-${process.version}-${hash.toString(16)}`;
}

function isPrivate(stats) {
  return uid === undefined || (stats.uid === uid && (stats.mode & 0o077) === 0);
}

/** Reads the bundle into the body of a function. Joining strings would copy it once more. */
function readSource(bundle) {
  const [head, tail] = ['(function (require, __filename, __dirname) {', '\n})'];
  if (standalone)
    return Buffer.concat([Buffer.from(head), standalone.readAsset(bundle), Buffer.from(tail)]);
  const file = fs.openSync(bundle);
  try {
    const { size } = fs.fstatSync(file);
    const source = Buffer.allocUnsafe(head.length + size + tail.length);
    if (fs.readSync(file, source, head.length, size) < size) throw new Error('short read');
    source.write(head);
    source.write(tail, head.length + size);
    return source;
  } finally {
    fs.closeSync(file);
  }
}

/** The build keeps these bundles ASCII, which decodes fastest as Latin-1. */
function compile(bundle, source, cachedData) {
  return new Script(source.toString('latin1'), { filename: bundle, cachedData });
}

function checksumOf(source, bytecode) {
  return crc32(bytecode, crc32(source));
}

/** Returns undefined if the file is missing or unusable. */
function readCache(path, bundle, source) {
  if (!fs.existsSync(path)) return undefined;
  const file = fs.openSync(path);
  let cache;
  try {
    if (!isPrivate(fs.fstatSync(file))) return undefined;
    cache = fs.readFileSync(file);
  } finally {
    fs.closeSync(file);
  }
  const bytecode = cache.subarray(CHECKSUM_BYTES);
  if (bytecode.length === 0 || cache.readUInt32LE() !== checksumOf(source, bytecode))
    return undefined;
  const script = compile(bundle, source, bytecode);
  // Compiling the same source again would reuse this script, so the next run writes the file.
  if (script.cachedDataRejected) fs.unlinkSync(path);
  return script;
}

/** Saves the functions that have been called when `when` chooses. Compiling all would take 40 MiB. */
function compileAndSave(path, bundle, source, when) {
  const script = compile(bundle, source);
  when(() => {
    try {
      writeCache(path, source, script);
    } catch {
      // The next run starts from the source again.
    }
  });
  return script;
}

/** A command that changes V8's flags saves before that, because V8 would reject a later cache. */
function afterSuccess(save) {
  const onExit = (status) => status === 0 && save();
  process.once('exit', onExit);
  process.once('beforeV8Tuning', () => {
    process.off('exit', onExit);
    save();
  });
}

function writeCache(path, source, script) {
  const temporary = `${path}.${Math.random().toString(36).slice(2)}`;
  // Opened first, so that a read-only file system does not cost a serialization at each start.
  const file = fs.openSync(temporary, 'wx', 0o600);
  try {
    const bytecode = script.createCachedData();
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(checksumOf(source, bytecode));
    for (const part of [checksum, bytecode]) fs.writeFileSync(file, part);
    fs.fsyncSync(file);
    fs.renameSync(temporary, path);
    removeOldest(dirname(path));
  } finally {
    fs.closeSync(file);
    fs.rmSync(temporary, { force: true });
  }
}

function removeOldest(folder) {
  const changedMs = (path) => fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const paths = fs.readdirSync(folder).map((name) => join(folder, name));
  paths.sort((a, b) => changedMs(b) - changedMs(a));
  for (const path of paths.slice(FILES_MAX)) fs.rmSync(path, { force: true });
}

function cachedScript(name, bundle) {
  try {
    const folder = cacheFolder(name);
    if (!folder) return compile(bundle, readSource(bundle));
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    if (!isPrivate(fs.lstatSync(folder))) return undefined;
    const command = name === 'etcdctl' && process.argv.find((arg) => OWN_CACHE.includes(arg));
    const path = join(folder, cacheName(command ? `${name}-${command}` : name, bundle));
    const source = readSource(bundle);
    const cached = readCache(path, bundle, source);
    if (cached !== undefined) return cached;
    // A server saves once its modules have loaded, which is before it changes V8's flags.
    return compileAndSave(path, bundle, source, name === 'etcd' ? queueMicrotask : afterSuccess);
  } catch {
    return undefined;
  }
}

/** Built-in modules that take milliseconds to load, and that most commands never use. */
const RARELY_USED = new Set([
  'node:child_process',
  'node:crypto',
  'node:dns',
  'node:fs/promises',
  'node:module',
  'node:os',
  'node:tls',
  'node:worker_threads',
]);

/** A bundle reads an import from its module object at each use, so loading can wait until then. */
function lazyRequire(bundle) {
  const load = (name) => process.getBuiltinModule(name) ?? createRequire(bundle)(name);
  const deferred = (name) =>
    new Proxy({}, { get: (_, key) => load(name)[key], ownKeys: () => Object.keys(load(name)) });
  return (name) => (RARELY_USED.has(name) ? deferred(name) : load(name));
}

/** Returns false if the caller must load the program itself. */
function runCached(name) {
  const { bun, deno } = process.versions;
  if (bun || deno) return false;
  // Node 21 and 22.0 to 22.2 lack this function, and most of them zlib.crc32.
  if (process.getBuiltinModule === undefined) return false;
  if (process.env.NODE_DISABLE_COMPILE_CACHE) return false;
  const file = `${name}.cjs`;
  const bundle = standalone?.assetPath(file) ?? join(__dirname, '..', 'dist', 'bin', file);
  // Node applies a source map, which only a clone has, only to the modules that it loads itself.
  const wantsMap = process.sourceMapsEnabled || process.env.NODE_V8_COVERAGE;
  if (wantsMap && fs.existsSync(`${bundle}.map`)) return false;
  const main = cachedScript(name, bundle)?.runInThisContext();
  const load = name === 'etcdctl' ? lazyRequire(bundle) : createRequire(bundle);
  const filename = standalone ? process.execPath : bundle;
  main?.(load, filename, dirname(filename));
  return main !== undefined;
}

module.exports = { runCached };
