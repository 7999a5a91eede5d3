// Writes the bytecode caches that bin/code-cache.js reads. V8 accepts a cache only under the flags
// that it was made with, so this runs in a process of its own.
//
//   node [V8 FLAGS] tools/write-code-cache.mjs PROGRAM
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { bundlePath, cachePath, compile } from '../bin/code-cache.js';

const [name] = process.argv.slice(2);
const source = readFileSync(bundlePath(name));
// Without this, the cache would hold only top-level code.
setFlagsFromString('--no-lazy');
const script = compile(name, source);
setFlagsFromString('--lazy');
const temporary = `${cachePath(name)}.${process.pid}`;
writeFileSync(temporary, Buffer.concat([source, script.createCachedData()]));
renameSync(temporary, cachePath(name));
