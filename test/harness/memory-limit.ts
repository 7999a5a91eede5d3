// A process under a memory limit of the kernel (cgroup v1 or v2): a launcher script that enters the
// group and becomes the server. Needs root and a writable cgroup file system; where that is missing
// the caller is told, and runs without a limit.

import { accessSync, constants, existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** Where a group for memory can be made, and the file that takes its limit. */
const PLACES = [
  { folder: '/sys/fs/cgroup/memory', limit: 'memory.limit_in_bytes' },
  { folder: '/sys/fs/cgroup', limit: 'memory.max' },
] as const;

/**
 * Path of a launcher that runs `binary` with at most `limitBytes`; undefined where that is not
 * allowed. The group goes with the test. With `child`, the process runs in that child of the group.
 */
export function limitedLauncher(
  t: Pick<TestContext, 'after'>,
  binary: string,
  options: { readonly limitBytes: number; readonly folder: string; readonly child?: string },
): string | undefined {
  const group = makeGroup(options.limitBytes);
  if (group === undefined) return undefined;
  // A group can be removed once its last process is gone.
  const own = join(group, options.child ?? '');
  mkdirSync(own, { recursive: true });
  t.after(() => {
    for (const path of new Set([own, group])) rmdirSync(path);
  });
  const launcher = join(options.folder, 'limited-etcd');
  const script = `#!/bin/sh\necho $$ > ${join(own, 'cgroup.procs')}\nexec '${binary}' "$@"\n`;
  writeFileSync(launcher, script, { mode: 0o755 });
  return launcher;
}

function makeGroup(limitBytes: number): string | undefined {
  for (const { folder, limit } of PLACES) {
    const group = join(folder, `etcd-big-${process.pid}`);
    try {
      mkdirSync(group);
    } catch {
      continue;
    }
    // Files appear by themselves; without a memory controller there is none for the limit.
    if (existsSync(join(group, limit)) && isWritable(join(group, limit))) {
      writeFileSync(join(group, limit), String(limitBytes));
      return group;
    }
    rmdirSync(group);
  }
  return undefined;
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
