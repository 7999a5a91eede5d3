// `npm run release`: builds etcd, etcdctl and etcdutl as Node single executable applications. Each
// is a copy of the running Node binary with the launcher and everything it loads injected.
//
//   node tools/build-release.mjs [FOLDER]     default: dist/release
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { MANIFEST, ROOT } from './install.mjs';
import { makeReady } from './ready.mjs';

const POSTJECT = join(ROOT, 'node_modules', 'postject', 'dist', 'cli.js');
/** The marker in a Node binary that postject flips to enable the injected script. */
const FUSE = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';

if (!readFileSync(process.execPath).includes(FUSE)) {
  console.error(
    `release: ${process.execPath} does not support single executable applications; ` +
      'run this command with a Node binary from nodejs.org',
  );
  process.exit(1);
}

makeReady();
const { build } = await import('esbuild');
const { BUNDLE_SETTINGS, licenseOf, passwordWorkerLiteral } = await import('./build-bundles.mjs');

const [requested = join(ROOT, 'dist', 'release')] = process.argv.slice(2);
const output = resolve(process.env.INIT_CWD ?? '.', requested);

async function buildBlob(name, scratch) {
  // The relative path appears in stack traces and in the `caller` field of the log.
  const main = `etcd-ts/bin/${name}.cjs`;
  await build({
    ...BUNDLE_SETTINGS,
    entryPoints: [join(ROOT, 'bin', name)],
    outfile: join(scratch, main),
    define: { IS_STANDALONE: 'true', INLINED_PASSWORD_WORKER: await passwordWorkerLiteral() },
  });
  const config = {
    main,
    output: 'sea.blob',
    disableExperimentalSEAWarning: true,
    // See bin/etcd. Node 20 ignores this key.
    execArgv: ['--max-semi-space-size=16'],
  };
  writeFileSync(join(scratch, 'sea.json'), JSON.stringify(config));
  const args = ['--experimental-sea-config', 'sea.json'];
  execFileSync(process.execPath, args, { cwd: scratch, stdio: 'pipe' });
  return join(scratch, config.output);
}

async function buildExecutable(name, scratch) {
  const fileName = process.platform === 'win32' ? `${name}.exe` : name;
  const path = join(scratch, fileName);
  const blob = await buildBlob(name, scratch);
  copyFileSync(process.execPath, path);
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
  // Unlike a write, a rename can replace an executable that is running.
  renameSync(path, join(output, fileName));
  console.log(join(output, fileName));
}

function licenses() {
  const nodeLicense = ['LICENSE', '../LICENSE', '../share/doc/nodejs/copyright']
    .map((path) => join(dirname(process.execPath), path))
    .find(existsSync);
  const nodeText = nodeLicense
    ? readFileSync(nodeLicense, 'utf8')
    : `https://github.com/nodejs/node/blob/${process.version}/LICENSE\n`;
  return [
    `# etcd-ts\n\n${readFileSync(join(ROOT, 'LICENSE'), 'utf8')}`,
    readFileSync(join(ROOT, 'dist', 'bin', 'console', 'licenses.txt'), 'utf8'),
    ...Object.keys(MANIFEST.dependencies).map((name) => `# ${name}\n\n${licenseOf(name)}`),
    readFileSync(join(ROOT, 'dist', 'bin', 's3-driver.cjs.LICENSES.txt'), 'utf8'),
    `# Node.js\n\n${nodeText}`,
  ].join('\n');
}

mkdirSync(output, { recursive: true });
const scratch = mkdtempSync(join(output, '.build-'));
try {
  for (const name of ['etcd', 'etcdctl', 'etcdutl']) await buildExecutable(name, scratch);
  writeFileSync(join(output, 'LICENSES.txt'), licenses());
} finally {
  rmSync(scratch, { recursive: true });
}
