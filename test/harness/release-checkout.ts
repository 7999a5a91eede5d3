// A built checkout of the previous release, made once from the git history and cached in interop/bin.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, ROOT } from './oracles.js';
import { outputOf } from './program-output.js';

/** The release that the drill and the benchmarks compare this build with. */
export const PREVIOUS_RELEASE = { version: '1.1.0', commit: '0c4c6393' } as const;

/** The path of the checkout. Undefined if git lacks the commit, as in a shallow clone. */
export function previousRelease(): string | undefined {
  return checkoutOf(PREVIOUS_RELEASE.commit);
}

/** The same for any commit. */
export function checkoutOf(commit: string): string | undefined {
  const checkout = join(ROOT, 'interop', 'bin', `etcd-ts-${commit}`);
  if (existsSync(checkout)) return checkout;
  const lookup = spawnSync('git', ['-C', ROOT, 'cat-file', '-e', `${commit}^{commit}`]);
  if (lookup.status !== 0) return undefined;
  buildAlone(() => {
    if (!existsSync(checkout)) build(commit, checkout);
  });
  return checkout;
}

/** Builds under a temporary name, so that an interrupted build is never used. */
function build(commit: string, checkout: string): void {
  const staging = `${checkout}.new`;
  const archive = join(staging, 'source.tar');
  const modules = join(staging, 'node_modules');
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging);
  outputOf('git', ['-C', ROOT, 'archive', '--output', archive, commit]);
  outputOf('tar', ['-xf', archive, '-C', staging]);
  symlinkSync(join(ROOT, 'node_modules'), modules);
  outputOf('npm', ['run', 'build'], { cwd: staging });
  // At run time, Node finds the node_modules above interop/bin. Biome rejects a nested configuration.
  for (const path of [archive, modules, join(staging, 'biome.json')]) rmSync(path);
  renameSync(staging, checkout);
}
