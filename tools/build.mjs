// Builds everything that runs: each TypeScript file becomes one JavaScript file under dist/ (same
// tree), and the programs named in PROGRAMS become single-file bundles under dist/bin/, so that they
// start without loading a hundred modules, with the files of the web console beside them. Types are
// checked elsewhere (`npm run types`).
//
//   node tools/build.mjs [--quiet] [--if-stale] [--anew] [PATH…]   PATHs: only these, no bundles
//
// Files stand for themselves, so only those are built that changed since their last build; --anew
// builds all.
//
// Plain JavaScript because it must run before anything is built.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildConsole, consoleSources } from './build-console.mjs';
import { installMissing } from './install.mjs';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..');
const SOURCE_FOLDERS = ['src', 'tools', 'test', 'bench'];
const STAMP = join(ROOT, 'dist', '.built');
/** What decides about every file; the lockfile stands for esbuild itself. */
const RECIPE = ['tools/build.mjs', 'package-lock.json', 'tsconfig.json'];

/**
 * Bundle → entry file, the libraries among them; made once the entry exists. What runs for a moment
 * only is CommonJS: Node starts it 25 ms sooner than modules. Libraries are, too: so both `import`
 * and `require` get them, also from test runners that know nothing else.
 */
const PROGRAMS = {
  'etcd.mjs': 'src/cli/etcd/etcd.ts',
  'etcd-proxy.mjs': 'src/cli/proxy/etcd-proxy.ts',
  'etcdctl.cjs': 'src/cli/etcdctl/etcdctl.ts',
  'etcdutl.cjs': 'src/cli/etcdutl/etcdutl.ts',
  'client.cjs': 'src/client/client.ts',
  'embed.cjs': 'src/embed/etcd.ts',
  'password-worker.js': 'src/host/node/password-worker.ts',
  'yaml-text.js': 'src/cli/etcd/yaml-text.ts',
};
/**
 * Programs that carry a package of others in them, and its licence. They are built from its ES
 * modules: CommonJS inside of a module cannot load what belongs to Node.
 */
const SELF_CONTAINED = { 'password-worker.js': 'bcryptjs', 'yaml-text.js': 'yaml' };

/**
 * The embedded server hands out the client library: that must be the one that a program imports, or
 * its errors would be of another class.
 */
const CLIENT_APART = {
  name: 'client-apart',
  setup({ onResolve }) {
    onResolve({ filter: /\/client\/client\.js$/ }, () => ({
      path: './client.cjs',
      external: true,
    }));
  },
};
/** CommonJS has no address of its own module, beside which the threads of the server lie. */
const MODULE_URL = {
  define: { 'import.meta.url': 'moduleUrl' },
  banner: { js: "const moduleUrl = require('node:url').pathToFileURL(__filename).href;" },
};

function sourceFiles(folder) {
  if (!existsSync(folder)) return [];
  if (statSync(folder).isFile()) return [folder];
  return readdirSync(folder, { recursive: true })
    .filter((name) => name.endsWith('.ts') && !name.endsWith('.d.ts'))
    .map((name) => join(folder, name));
}

function changedMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

function isStale() {
  const builtMs = changedMs(STAMP);
  const inputs = [
    ...SOURCE_FOLDERS.flatMap((folder) => sourceFiles(join(ROOT, folder))),
    ...consoleSources(ROOT),
    join(ROOT, 'package.json'),
  ];
  return inputs.some((path) => changedMs(path) >= builtMs);
}

/** Whether `path` changed since it was built. */
function isChanged(path) {
  const built = join(ROOT, 'dist', relative(ROOT, path).replace(/\.ts$/, '.js'));
  return changedMs(path) >= changedMs(built);
}

function licenceOf(name) {
  return readFileSync(join(ROOT, 'node_modules', name, 'LICENSE'), 'utf8');
}

/** What was built from files that are gone: a test among them would still be run. */
function removeOrphans() {
  for (const folder of SOURCE_FOLDERS) {
    const built = join(ROOT, 'dist', folder);
    for (const name of readdirSync(built, { recursive: true })) {
      if (!/\.js(\.map)?$/.test(name)) continue;
      const source = join(ROOT, folder, name.replace(/\.js(\.map)?$/, '.ts'));
      if (!existsSync(source)) rmSync(join(built, name));
    }
  }
}

const args = process.argv.slice(2);
const quiet = args.includes('--quiet');
const paths = args.filter((arg) => !arg.startsWith('--'));
if (args.includes('--if-stale') && !isStale()) process.exit(0);

installMissing();
const { build } = await import('esbuild');
const startedMs = Date.now();
const whole = paths.length === 0;
const folders = whole ? SOURCE_FOLDERS : paths;
const sources = folders.flatMap((folder) => sourceFiles(join(ROOT, folder)));
const isAnew =
  args.includes('--anew') || RECIPE.some((name) => changedMs(join(ROOT, name)) >= changedMs(STAMP));
const entryPoints = isAnew ? sources : sources.filter(isChanged);
const settings = {
  platform: 'node',
  target: 'node20',
  format: 'esm',
  sourcemap: 'linked',
  logLevel: 'error',
};

mkdirSync(join(ROOT, 'dist'), { recursive: true });
await build({ ...settings, entryPoints, outdir: join(ROOT, 'dist'), outbase: ROOT });
const mayChangePrograms = entryPoints.some((path) => path.startsWith(join(ROOT, 'src')));
for (const [name, entry] of Object.entries(whole ? PROGRAMS : {})) {
  if (!existsSync(join(ROOT, entry))) continue;
  const isBuilt = existsSync(join(ROOT, 'dist', 'bin', name));
  if (isBuilt && !mayChangePrograms) continue;
  await build({
    ...settings,
    entryPoints: [join(ROOT, entry)],
    outfile: join(ROOT, 'dist', 'bin', name),
    format: name.endsWith('.cjs') ? 'cjs' : 'esm',
    bundle: true,
    packages: 'external',
    external: ['node:*'],
    legalComments: 'none',
    ...(name === 'embed.cjs' && { ...MODULE_URL, plugins: [CLIENT_APART] }),
    ...(name in SELF_CONTAINED && {
      packages: 'bundle',
      platform: 'neutral',
      external: ['node:*', 'crypto'],
      banner: { js: `/*\n${licenceOf(SELF_CONTAINED[name])}*/` },
    }),
  });
}
if (whole) {
  await buildConsole(ROOT, build);
  removeOrphans();
}
if (whole) writeFileSync(STAMP, '');
if (!quiet) console.log(`built ${entryPoints.length} files in ${Date.now() - startedMs} ms`);
