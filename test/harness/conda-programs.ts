// Programs of others that only conda-forge builds: taken from the machine if it has them, else
// installed once under interop/bin, beside the other binaries, where there is micromamba.

import { spawnSync } from 'node:child_process';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, ROOT } from './oracles.js';
import { requireTool, findTool } from './required-tools.js';

const INSTALL_TIMEOUT_MS = 600_000;

/** Path of the program; undefined (with one line) where it is not to be had. */
export function findCondaProgram(name: string, spec: string): string | undefined {
  return findTool(name) ?? findCondaRelease(name, spec);
}

/** Ignores the machine's own program, for a test that depends on the version. */
export function findCondaRelease(name: string, spec: string): string | undefined {
  const folder = join(ROOT, 'interop', 'bin', `conda-${spec.replace('=', '-')}`);
  const program = join(folder, 'bin', name);
  return existsSync(program) ? program : buildAlone(() => installed(name, spec, folder));
}

function installed(name: string, spec: string, folder: string): string | undefined {
  const program = join(folder, 'bin', name);
  // Another test file may have installed it while this one waited for the lock.
  if (existsSync(program)) return program;
  const fresh = `${folder}.${process.pid}`;
  const args = ['create', '-y', '-q', '-p', fresh, '-c', 'conda-forge', spec];
  const options = { encoding: 'utf8', timeout: INSTALL_TIMEOUT_MS } as const;
  const { status, error, stderr } = spawnSync('micromamba', args, options);
  if (status === 0) renameSync(fresh, folder);
  rmSync(fresh, { recursive: true, force: true });
  if (existsSync(program)) return program;
  const why = (error?.message ?? stderr).trim().split('\n').at(-1);
  console.log(`skipped: ${requireTool(`${name} from conda-forge (${why})`, false)}`);
  return undefined;
}
