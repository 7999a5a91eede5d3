// Finds the directories that a path with unexpanded shell syntax may stand for. Nothing is executed.

import { readdirSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { SHELL_EXPANSION } from '../../base/stray-characters.js';

/** No path contains it. */
const UNKNOWN = '\0';

/** A variable that is not set, or a command, stands for any text within one name. */
export function expansionsOf(
  path: string,
  environment: Readonly<Record<string, string | undefined>>,
): string[] {
  const pattern = path
    .replace(/^~(?=\/)/, '$HOME')
    .replace(SHELL_EXPANSION, (text, braced, bare) => environment[braced ?? bare ?? ''] || text)
    .replace(SHELL_EXPANSION, UNKNOWN);
  if (!pattern.includes(UNKNOWN)) return [pattern];
  let paths = [isAbsolute(pattern) ? '/' : '.'];
  for (const name of pattern.split('/'))
    paths = paths.flatMap((parent) => matchesIn(parent, name).map((one) => join(parent, one)));
  return paths;
}

function matchesIn(parent: string, name: string): string[] {
  const first = name.indexOf(UNKNOWN);
  if (first < 0) return [name];
  const [prefix, suffix] = [name.slice(0, first), name.slice(name.lastIndexOf(UNKNOWN) + 1)];
  try {
    return readdirSync(parent).filter((one) => one.startsWith(prefix) && one.endsWith(suffix));
  } catch {
    return [];
  }
}
