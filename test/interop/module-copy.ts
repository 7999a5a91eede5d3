// A copy of a Go module with some files changed, from which its tests are built. Go keeps its module
// cache read-only and rejects overlays for it. The copy is in interop/bin, outside the repository.

import assert from 'node:assert/strict';
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, goEnvironment, ROOT } from '../harness/oracles.js';

interface ModuleChanges {
  readonly module: string;
  /** The folder below interop/ whose go.mod sets the module's version. */
  readonly pinnedIn: string;
  /** Given the folder of the unchanged module, returns the text of each file to write, by path. */
  changedFiles(original: string): Record<string, string>;
}

interface ModuleCopy {
  readonly folder: string;
  /** The flag with which `go`, run in `pinnedIn`, uses the copy. It changes with the content. */
  readonly modFile: string;
}

/** Downloads the module if necessary, and reuses an earlier copy with the same content. */
export function copyModule({ module, pinnedIn, changedFiles }: ModuleChanges): ModuleCopy {
  const cwd = join(ROOT, 'interop', pinnedIn);
  const where = { cwd, env: goEnvironment(pinnedIn) };
  const original: string = JSON.parse(run(where, 'go', 'mod', 'download', '-json', module)).Dir;
  const mod = readFileSync(join(cwd, 'go.mod'), 'utf8');
  const sums = readFileSync(join(cwd, 'go.sum'), 'utf8');
  const changed = changedFiles(original);
  const hash = createHash('sha256').update(JSON.stringify([mod, sums, changed]));
  const name = `${pinnedIn}-${hash.digest('hex').slice(0, 12)}`;
  const folder = join(ROOT, 'interop', 'bin', name);
  const files = {
    ...changed,
    'changed.mod': `${mod}\nreplace ${module} => ../bin/${name}\n`,
    'changed.sum': sums,
  };
  const write = (): void => {
    if (existsSync(folder)) return;
    const fresh = `${folder}.new`;
    rmSync(fresh, { recursive: true, force: true });
    run(where, 'sh', '-c', 'cp -R "$0" "$1" && chmod -R u+w "$1"', original, fresh);
    for (const [path, text] of Object.entries(files)) writeFileSync(join(fresh, path), text);
    renameSync(fresh, folder);
  };
  if (!existsSync(folder)) buildAlone(write);
  return { folder, modFile: `-modfile=../bin/${name}/changed.mod` };
}

function run(where: SpawnSyncOptions, command: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { ...where, encoding: 'utf8' });
  assert.equal(status, 0, `${command} ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout;
}
