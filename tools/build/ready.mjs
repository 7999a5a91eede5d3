// Makes a fresh clone able to run: installs what package-lock.json names if that is missing, and
// builds if a source is newer than the last build.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { installMissing, ROOT } from './install.mjs';

function run(command, args) {
  const result = spawnSync(command, args, { cwd: ROOT, stdio: ['ignore', 2, 2] });
  if (result.status !== 0) process.exit(result.status ?? 1);
}

export function makeReady() {
  installMissing();
  run(process.execPath, [join(ROOT, 'tools', 'build.mjs'), '--quiet', '--progress', '--if-stale']);
}
