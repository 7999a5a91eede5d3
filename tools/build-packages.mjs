// Packs the two npm packages: etcd-ts, and etcd-ts-client with only the client libraries.
//
//   node tools/build-packages.mjs FOLDER
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { reachableDeclarations } from './build/declarations.mjs';
import { MANIFEST, ROOT } from './build/install.mjs';
import { librariesIn, sbomText } from './build/sbom.mjs';

const { version, license, type, engines, main, types, typesVersions, exports } = MANIFEST;
const CLIENT = {
  name: 'etcd-ts-client',
  description: 'The etcd v3 client of etcd-ts, for Node.js, browsers and edge runtimes.',
  ...{ version, license, type, engines, main, types },
  // The release workflow sets it, for npm's provenance check.
  repository: MANIFEST.repository,
  typesVersions: { '*': { client: typesVersions['*'].client, web: typesVersions['*'].web } },
  exports: Object.fromEntries(
    ['.', './client', './web', './messages/*', './package.json'].map((name) => [
      name,
      exports[name],
    ]),
  ),
};
const output = resolve(process.argv[2]);

function npm(command, folder) {
  // npm is a batch file on Windows, which needs a shell. The environment spares us its quoting.
  const env = { ...process.env, npm_config_pack_destination: output };
  const options = { cwd: folder, env, shell: true, encoding: 'utf8', stdio: ['ignore', 'pipe', 2] };
  const { status, stdout } = spawnSync(`npm ${command} --loglevel=warn`, options);
  if (status !== 0) throw new Error(`npm ${command} failed in ${folder}:\n${stdout}`);
}

async function pack(stage) {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-package-'));
  try {
    await stage(folder);
    npm('pack', folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The scripts need the sources and tools of a clone, so the package has none. */
function stageServer(folder) {
  const { scripts: _scripts, devDependencies: _devDependencies, ...manifest } = MANIFEST;
  // Packing applies the exclusions.
  for (const path of manifest.files.filter((entry) => !entry.startsWith('!')))
    cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

function targetsOf(entry) {
  return typeof entry === 'string' ? [entry] : Object.values(entry).flatMap(targetsOf);
}

async function stageClient(folder) {
  const targets = [...new Set(targetsOf(CLIENT.exports))].filter((path) => !path.includes('*'));
  const bundles = targets.filter((path) => /\.[cm]js$/.test(path));
  const entries = targets.filter((path) => /\.d\.m?ts$/.test(path));
  const declarations = [...reachableDeclarations(ROOT, entries), 'dist/types/package.json'];
  for (const path of [...bundles, ...declarations, 'LICENSE'])
    cpSync(join(ROOT, path), join(folder, path));
  cpSync(join(ROOT, 'packaging', 'client-readme.md'), join(folder, 'README.md'));
  const shipped = bundles.map((path) => basename(path));
  // It imports esbuild, which a fresh clone has only after `npm run prepare`.
  const { assertShipped, importsOf } = await import('./build/bundle-imports.mjs');
  for (const bundle of bundles)
    assertShipped(await importsOf(join(folder, bundle)), {
      bundle,
      artefact: CLIENT.name,
      shipped,
    });
  const libraries = librariesIn(shipped);
  writeFileSync(join(folder, 'dist', 'bin', 'sbom.cdx.json'), sbomText(CLIENT, libraries));
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(CLIENT, undefined, 2)}\n`);
}

mkdirSync(output, { recursive: true });
// It builds the bundles and the declarations of both packages.
npm('run prepare', ROOT);
await pack(stageServer);
await pack(stageClient);
