// Installs another language's packages once under interop/bin, and again when their pins change.

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildAlone, ROOT } from '../../harness/oracles.js';

const INSTALL_TIMEOUT_MS = 300_000;

interface Installation {
  readonly folder: string;
  /** Everything that determines the result. */
  readonly key: string;
  readonly commandFor: (target: string) => readonly string[];
}

/** Returns the path of the installed folder. */
export function installedPackages({ folder, key, commandFor }: Installation): string {
  const packages = join(ROOT, 'interop', 'bin', folder);
  const keyPath = `${packages}.key`;
  const isCurrent = (): boolean => existsSync(keyPath) && readFileSync(keyPath, 'utf8') === key;
  if (isCurrent()) return packages;

  buildAlone(() => {
    if (isCurrent()) return;
    const fresh = `${packages}.new`;
    for (const old of [keyPath, fresh, packages]) rmSync(old, { recursive: true, force: true });
    const [program, ...args] = commandFor(fresh);
    const options = { encoding: 'utf8', timeout: INSTALL_TIMEOUT_MS } as const;
    const { status, error, stdout, stderr } = spawnSync(program, args, options);
    if (status !== 0) throw new Error(`cannot install ${folder}: ${error ?? stdout + stderr}`);
    renameSync(fresh, packages);
    writeFileSync(keyPath, key);
  });
  return packages;
}
