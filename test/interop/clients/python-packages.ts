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

/** Unpacks the source package that interop/<folder>/source.txt pins, and returns its folder. */
export function unpackPythonSource(folder: string): string {
  const pin = join(ROOT, 'interop', folder, 'source.txt');
  const download = 'python3 -m pip download --quiet --no-deps --requirement "$0" --dest "$1"';
  const unpack = 'tar -xzf "$1"/*.tar.gz -C "$1" --strip-components=1 --no-same-owner';
  return installedPackages({
    folder: `${folder}-source`,
    key: readFileSync(pin, 'utf8'),
    commandFor: (target) => ['sh', '-c', `${download} && ${unpack}`, pin, target],
  });
}
