// Builds etcd, etcdctl and etcdutl as Node single executable applications. Each is a copy of a Node
// binary with the launcher and everything it loads injected. The bundles must be built first.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { build } from 'esbuild';
import { BUNDLE_SETTINGS, bundledLibraries } from '../build/build-bundles.mjs';
import { MANUAL_PACK } from '../build/build-manual.mjs';
import { assertShipped, importsIn, importsOf } from '../build/bundle-imports.mjs';
import { MANIFEST, ROOT } from '../build/install.mjs';
import { licenseTexts, sbomText } from '../build/sbom.mjs';

const BUNDLES = join(ROOT, 'dist', 'bin');
const POSTJECT = join(ROOT, 'node_modules', 'postject', 'dist', 'cli.js');
/** The marker in a Node binary that postject flips to enable the injected script. */
const FUSE = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';

/**
 * Returns the names of the files that it wrote to `output`. `node` is a path and a version. `embedded`
 * is the path of that version for the target's architecture; it is not run.
 */
export async function buildExecutables(node, output, embedded = node.path) {
  if (!readFileSync(embedded).includes(FUSE))
    throw new Error(`${embedded} cannot build executables; use a Node binary from nodejs.org`);
  const scratch = mkdtempSync(join(output, '.build-'));
  const names = [];
  try {
    for (const program of ['etcd', 'etcdctl', 'etcdutl']) {
      const name = await buildExecutable(node.path, embedded, program, scratch);
      // Unlike a write, a rename can replace an executable that is running.
      renameSync(join(scratch, name), join(output, name));
      names.push(name);
    }
  } finally {
    rmSync(scratch, { recursive: true });
  }
  const libraries = [...bundledLibraries(), nodeLibrary(node)];
  const own = { name: MANIFEST.name, text: readFileSync(join(ROOT, 'LICENSE'), 'utf8') };
  writeFileSync(join(output, 'LICENSES.txt'), licenseTexts([own, ...libraries]));
  writeFileSync(join(output, 'sbom.cdx.json'), sbomText(MANIFEST, libraries));
  return [...names, 'LICENSES.txt', 'sbom.cdx.json'];
}

/** Makes a launcher load its bundles from the assets. */
const FROM_ASSETS = {
  name: 'from-assets',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /\/dist\/bin\// }, ({ path }) => ({ path, namespace: 'asset' }));
    onLoad({ filter: /^/, namespace: 'asset' }, ({ path }) => ({
      contents: `require('./standalone.js').requireAsset('${path}');`,
      resolveDir: join(ROOT, 'bin'),
    }));
  },
};

/** The program's bundle, and each module that it loads on demand with all that this needs. By name. */
async function buildAssets(program, scratch) {
  const bundle = join(BUNDLES, `${program}.cjs`);
  const modules = new Set(await importsOf(bundle));
  const assets = { [basename(bundle)]: bundle };
  if (program === 'etcd') {
    modules.add('./etcd-proxy.mjs');
    assets[MANUAL_PACK] = join(BUNDLES, MANUAL_PACK);
  }
  for (const path of modules) {
    const outfile = join(scratch, `${basename(path)}.asset`);
    const { metafile } = await build({
      ...BUNDLE_SETTINGS,
      stdin: { contents: `module.exports = require('${path}');`, resolveDir: BUNDLES },
      outfile,
      supported: { 'dynamic-import': false },
      metafile: true,
    });
    const artefact = `the executable ${program}`;
    assertShipped(importsIn(metafile), { bundle: basename(path), artefact, shipped: [] });
    assets[basename(path)] = outfile;
  }
  return assets;
}

async function buildBlob(node, name, scratch) {
  // The relative path appears in stack traces.
  const main = `etcd-ts/bin/${name}`;
  await build({
    ...BUNDLE_SETTINGS,
    entryPoints: [join(ROOT, 'bin', name)],
    outfile: join(scratch, main),
    define: { IS_STANDALONE: 'true' },
    plugins: [FROM_ASSETS],
  });
  const config = {
    main,
    output: 'sea.blob',
    disableExperimentalSEAWarning: true,
    // See bin/etcd. A V8 flag also makes Node reject the code cache of its own modules.
    execArgv: name === 'etcdctl' ? [] : ['--max-semi-space-size=16'],
    assets: await buildAssets(name, scratch),
  };
  writeFileSync(join(scratch, 'sea.json'), JSON.stringify(config));
  const args = ['--experimental-sea-config', 'sea.json'];
  execFileSync(node, args, { cwd: scratch, stdio: 'pipe' });
  return join(scratch, config.output);
}

async function buildExecutable(node, embedded, name, scratch) {
  const fileName = process.platform === 'win32' ? `${name}.exe` : name;
  const path = join(scratch, fileName);
  const blob = await buildBlob(node, name, scratch);
  copyFileSync(embedded, path);
  chmodSync(path, 0o755);
  if (process.platform === 'darwin') execFileSync('codesign', ['--remove-signature', path]);
  const args = [
    path,
    'NODE_SEA_BLOB',
    blob,
    '--sentinel-fuse',
    FUSE,
    '--macho-segment-name',
    'NODE_SEA',
  ];
  // Its output is shown only on failure, because it warns about the note sections of every binary.
  execFileSync(process.execPath, [POSTJECT, ...args], { stdio: 'pipe', encoding: 'utf8' });
  if (process.platform === 'darwin') execFileSync('codesign', ['--sign', '-', path]);
  return fileName;
}

function nodeLibrary({ path, version }) {
  const license = ['LICENSE', '../LICENSE', '../share/doc/nodejs/copyright']
    .map((name) => join(dirname(path), name))
    .find(existsSync);
  const text = license
    ? readFileSync(license, 'utf8')
    : `https://github.com/nodejs/node/blob/v${version}/LICENSE\n`;
  return { name: 'node', version, license: 'MIT', text, purl: `pkg:generic/node@${version}` };
}
