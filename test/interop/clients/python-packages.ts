// Packages of Python that a program in interop/<folder> needs, as its requirements.txt pins them:
// installed once under interop/bin, beside the other binaries, and nowhere else on the machine.

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, ROOT } from '../../harness/oracles.js';

const INSTALL_TIMEOUT_MS = 300_000;

/** The folder for PYTHONPATH; undefined where there is no pip. */
export function findPythonPackages(folder: string): string | undefined {
  const pip = ['-m', 'pip', '--disable-pip-version-check'];
  const version = spawnSync('python3', [...pip, '--version'], { encoding: 'utf8' });
  if (version.status !== 0) return undefined;
  const requirements = join(ROOT, 'interop', folder, 'requirements.txt');
  const packages = join(ROOT, 'interop', 'bin', folder);
  // Compiled packages fit one version of Python, which pip names.
  const key = `${readFileSync(requirements, 'utf8')}${version.stdout}`;
  const keyPath = `${packages}.key`;
  const isCurrent = (): boolean => existsSync(keyPath) && readFileSync(keyPath, 'utf8') === key;
  if (isCurrent()) return packages;

  buildAlone(() => {
    if (isCurrent()) return;
    const fresh = `${packages}.new`;
    for (const old of [fresh, packages]) rmSync(old, { recursive: true, force: true });
    const args = [...pip, 'install', '--quiet', '--target', fresh, '--requirement', requirements];
    const result = spawnSync('python3', args, { encoding: 'utf8', timeout: INSTALL_TIMEOUT_MS });
    if (result.status !== 0) throw new Error(`pip install: ${result.error ?? ''}${result.stderr}`);
    renameSync(fresh, packages);
    writeFileSync(keyPath, key);
  });
  return packages;
}
