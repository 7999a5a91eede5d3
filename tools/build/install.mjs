// Installs the packages that package.json lists and node_modules lacks: all of them in a fresh
// clone, or the ones that a pull has added.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
export const SOURCE_FOLDERS = ['src', 'tools', 'test', 'bench'];
export const MANIFEST = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

/** An outer npm, such as `npm install -g --omit=dev`, passes its flags down in the environment. */
const OVERRIDES = [
  '--global=false',
  '--location=project',
  '--include=dev',
  '--include=optional',
  '--package-lock',
  '--dry-run=false',
];

export function installMissing() {
  const names = Object.keys(MANIFEST.devDependencies);
  if (names.every((name) => existsSync(join(ROOT, 'node_modules', name)))) return;
  console.error('Installing the development dependencies; this can take a minute.');
  const command = existsSync(join(ROOT, 'node_modules')) ? 'install --no-save' : 'ci';
  const flags = ['--ignore-scripts', '--no-audit', '--no-fund', ...OVERRIDES].join(' ');
  // npm is a batch file on Windows, which needs a shell. Stdout is reserved for the caller.
  const options = { cwd: ROOT, shell: true, stdio: ['ignore', 2, 2] };
  const { status } = spawnSync(`npm ${command} ${flags}`, options);
  if (status !== 0) process.exit(status ?? 1);
}
