// Packages of Python that a program in interop/<folder> needs, as its requirements.txt pins them:
// installed once under interop/bin, beside the other binaries, and nowhere else on the machine.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../harness/oracles.js';
import { installedPackages } from './installed-packages.js';

/** The folder for PYTHONPATH; undefined where there is no pip. */
export function findPythonPackages(folder: string): string | undefined {
  const pip = ['-m', 'pip', '--disable-pip-version-check'];
  const version = spawnSync('python3', [...pip, '--version'], { encoding: 'utf8' });
  if (version.status !== 0) return undefined;
  const requirements = join(ROOT, 'interop', folder, 'requirements.txt');
  // Compiled packages fit one version of Python, which pip names.
  const key = `${readFileSync(requirements, 'utf8')}${version.stdout}`;
  const install = ['python3', ...pip, 'install', '--quiet', '--requirement', requirements];
  return installedPackages({
    folder,
    key,
    commandFor: (target) => [...install, '--target', target],
  });
}
