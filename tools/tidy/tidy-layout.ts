// Checks the layout for tidy.ts: folders stay small, and test code is shared only through the harness.

import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

const FILES_MAX = 40;
const SHARED = /^test\/(harness|doubles)\//;

/** Unit tests do not count in src/ and tools/; elsewhere every file does. */
export function crowdedFolders(root: string): string[] {
  const counts = new Map<string, number>();
  for (const top of ['src', 'tools', 'test', 'bench', 'docs']) {
    if (!existsSync(join(root, top))) continue;
    for (const entry of readdirSync(join(root, top), { recursive: true })) {
      const path = join(top, String(entry));
      if (!/\.\w+$/.test(path) || /^(src|tools)\/.*\.test\.ts$/.test(path)) continue;
      counts.set(dirname(path), (counts.get(dirname(path)) ?? 0) + 1);
    }
  }
  return [...counts]
    .filter(([, count]) => count > FILES_MAX)
    .map(([folder, count]) => `${folder}: ${count} files, more than ${FILES_MAX}`);
}

/** A suite is a folder of test/. Only its own files may import from it. */
export function suiteImports(path: string, imports: readonly string[]): string[] {
  return imports
    .filter((target) => {
      const suite = /^test\/[^/]+\//.exec(target)?.[0];
      if (suite === undefined || path.startsWith(suite)) return false;
      return path.startsWith('bench/') ? !target.startsWith('test/harness/') : !SHARED.test(target);
    })
    .map((target) => `${path}: imports ${target}: shared test code belongs in test/harness`);
}
