// Writes the types that come with the package, dist/types: of each library what its users can see.
//
// The compiler declares every module that a library is built from, and the embedded server is built
// from nearly all; what no signature leads to is left out. Two packages may be made at once: each
// file takes its place whole.
//
// Plain JavaScript, like the build that it belongs to.
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { reachableDeclarations } from './declarations.mjs';
import { installMissing, MANIFEST, ROOT } from './install.mjs';

const TYPES = join(ROOT, 'dist', 'types');
const DECLARED = join(ROOT, 'dist', `declared-${process.pid}`);
const API = join(ROOT, 'tools', 'api');
const COMPILER = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
/** What the declarations need, whatever the consumer's `target`, and without @types/node. */
const LIBRARIES = '/// <reference lib="es2022" />\n/// <reference lib="esnext.disposable" />\n';

const changedMs = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const inputs = [join(ROOT, 'dist', '.bundled'), ...readdirSync(API).map((name) => join(API, name))];
if (inputs.every((path) => changedMs(join(TYPES, 'package.json')) > changedMs(path)))
  process.exit(0);

installMissing();
// `npm run types` checks them; an installation from git need not wait for that.
const compilation = ['-p', 'tsconfig.package.json', '--noCheck', '--outDir', DECLARED];
const { status } = spawnSync(process.execPath, [COMPILER, ...compilation], {
  cwd: ROOT,
  stdio: 'inherit',
});
if (status !== 0) {
  rmSync(DECLARED, { recursive: true, force: true });
  process.exit(1);
}

/** Below TYPES and DECLARED alike. */
const entries = Object.values(MANIFEST.exports)
  .flatMap(({ types }) => types ?? [])
  // The message types are reachable from the client's.
  .filter((path) => !path.includes('*'))
  .map((path) => relative(TYPES, join(ROOT, path)));
for (const name of new Set(entries)) {
  const path = join(DECLARED, name);
  writeFileSync(path, LIBRARIES + readFileSync(path, 'utf8'));
}
const seen = reachableDeclarations(DECLARED, entries);
// An installation from git builds no tools, so this one is built here.
const { build } = await import('esbuild');
const outfile = join(DECLARED, 'shipped-comments.mjs');
const bundling = { bundle: true, packages: 'external', platform: 'node', format: 'esm' };
await build({ ...bundling, entryPoints: [join(API, 'shipped-comments.ts')], outfile });
const { rewordDeclarations } = await import(pathToFileURL(outfile).href);
const declared = (name) => join(DECLARED, name);
rewordDeclarations(entries.map(declared), seen.map(declared));
// The libraries are CommonJS, in a package of modules.
writeFileSync(join(DECLARED, 'package.json'), '{ "type": "commonjs" }\n');
// Browsers load `etcd-ts/web` as an ES module, which needs a declaration of that kind.
const WEB_MODULE = join('src', 'client', 'web', 'web.d.mts');
writeFileSync(join(DECLARED, WEB_MODULE), "export * from './web.js';\n");
const files = [...seen, WEB_MODULE, 'package.json'];
for (const name of files) {
  mkdirSync(dirname(join(TYPES, name)), { recursive: true });
  renameSync(join(DECLARED, name), join(TYPES, name));
}
rmSync(DECLARED, { recursive: true });
for (const name of readdirSync(TYPES, { recursive: true })) {
  if (/\.(ts|json)$/.test(name) && !files.includes(name))
    rmSync(join(TYPES, name), { force: true });
}
