// Builds everything that runs: each TypeScript file becomes one JavaScript file under dist/ (same
// tree), and the programs and libraries are bundled under dist/bin/ (build-bundles.mjs). Types are
// checked elsewhere (`npm run types`).
//
//   node tools/build.mjs [--quiet] [--progress] [--if-stale] [--anew] [--bundles | PATH…]
//
// --bundles builds only what the package ships. PATHs build only these files, and no bundles.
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
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { buildConsole, consoleSources } from './build/build-console.mjs';
import { buildManual, isManualStale } from './build/build-manual.mjs';
import { installMissing, ROOT, SOURCE_FOLDERS } from './build/install.mjs';

const STAMP = join(ROOT, 'dist', '.built');
const BUNDLES_STAMP = join(ROOT, 'dist', '.bundled');
/** What decides about every file; the lockfile stands for esbuild itself. */
const RECIPE = [
  'tools/build.mjs',
  'tools/build/build-console.mjs',
  'tools/build/build-manual.mjs',
  'tools/build/manual-sources.mjs',
  'tools/build/web-buffer.mjs',
  'tools/build/web-messages.mjs',
  'tools/build/build-bundles.mjs',
  'tools/build/bundle-imports.mjs',
  'tools/build/builtin-modules.mjs',
  'tools/build/sbom.mjs',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];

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

function isOlder(stamp, paths) {
  const builtMs = changedMs(stamp);
  return paths.some((path) => changedMs(path) >= builtMs);
}

const recipeFiles = () => RECIPE.map((name) => join(ROOT, name));
const bundleInputs = () => [...sourceFiles(join(ROOT, 'src')), ...consoleSources(ROOT)];

function isStale(onlyBundles) {
  if (isOlder(BUNDLES_STAMP, [...recipeFiles(), ...bundleInputs()])) return true;
  if (isManualStale()) return true;
  if (onlyBundles) return false;
  const sources = SOURCE_FOLDERS.flatMap((folder) => sourceFiles(join(ROOT, folder)));
  return isOlder(STAMP, [...recipeFiles(), ...sources]);
}

/** Whether `path` changed since it was built. */
function isChanged(path) {
  const built = join(ROOT, 'dist', relative(ROOT, path).replace(/\.ts$/, '.js'));
  return changedMs(path) >= changedMs(built);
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

/**
 * A clone's bundles name their source maps. A package has no maps, so its bundles must not: an
 * application's bundler would warn. Each file is replaced whole, because a program may be starting.
 */
function linkSourceMaps(isLinked) {
  const folder = join(ROOT, 'dist', 'bin');
  for (const map of readdirSync(folder).filter((name) => name.endsWith('.map'))) {
    const path = join(folder, map.slice(0, -'.map'.length));
    const link = `//# sourceMappingURL=${map}\n`;
    const code = readFileSync(path, 'latin1');
    if (code.endsWith(link) === isLinked) continue;
    const temporary = join(ROOT, 'dist', `.linking-${process.pid}`);
    writeFileSync(temporary, isLinked ? code + link : code.slice(0, -link.length), 'latin1');
    renameSync(temporary, path);
  }
}

const args = process.argv.slice(2);
const quiet = args.includes('--quiet');
const paths = args.filter((arg) => !arg.startsWith('--'));
const onlyBundles = args.includes('--bundles');
if (args.includes('--if-stale') && !isStale(onlyBundles)) {
  if (onlyBundles) linkSourceMaps(false);
  process.exit(0);
}

installMissing();
if (args.includes('--progress')) console.error('Building etcd-ts.');
const { build } = await import('esbuild');
const startedMs = Date.now();
const whole = paths.length === 0 && !onlyBundles;
const folders = whole ? SOURCE_FOLDERS : paths;
const sources = folders.flatMap((folder) => sourceFiles(join(ROOT, folder)));
const empty = paths.find((path) => sourceFiles(join(ROOT, path)).length === 0);
if (empty !== undefined) throw new Error(`${empty} has no TypeScript file`);
const isAnew = (stamp) => args.includes('--anew') || isOlder(stamp, recipeFiles());
const entryPoints = isAnew(STAMP) ? sources : sources.filter(isChanged);
const settings = {
  platform: 'node',
  target: 'node20',
  format: 'esm',
  sourcemap: 'linked',
  // Every test process parses the maps of all its modules.
  sourcesContent: false,
  logLevel: 'error',
};

mkdirSync(join(ROOT, 'dist'), { recursive: true });
await build({ ...settings, entryPoints, outdir: join(ROOT, 'dist'), outbase: ROOT }).catch(
  (error) => {
    // esbuild has printed errors in the sources, with their lines.
    if (error.errors?.length > 0) process.exit(1);
    throw error;
  },
);
if (whole || onlyBundles) {
  const { buildBundles } = await import('./build/build-bundles.mjs');
  const hasChanges = isAnew(BUNDLES_STAMP) || isOlder(BUNDLES_STAMP, bundleInputs());
  await buildConsole(ROOT, build, isAnew(BUNDLES_STAMP));
  if (isManualStale()) buildManual();
  await buildBundles({ onlyMissing: !hasChanges });
  linkSourceMaps(whole);
  if (hasChanges) writeFileSync(BUNDLES_STAMP, '');
}
if (whole) {
  removeOrphans();
  writeFileSync(STAMP, '');
}
if (!quiet) console.log(`built ${entryPoints.length} files in ${Date.now() - startedMs} ms`);
