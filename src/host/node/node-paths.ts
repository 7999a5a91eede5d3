// Compares and inspects the paths that users give, by the rules of the platform and through symbolic links.

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, parse, relative, resolve, sep } from 'node:path';

/** The names that lead from `directory` down to `path`, or undefined if `path` is outside it. */
export function namesBelow(directory: string, path: string): string[] | undefined {
  const route = relative(realPath(resolve(directory)), realPath(resolve(path)));
  const names = route === '' ? [] : route.split(sep);
  // The route to another drive is absolute.
  return isAbsolute(route) || names[0] === '..' ? undefined : names;
}

/** A root keeps its separator: `D:` would be the working directory on that drive. */
export function withoutTrailingSeparators(path: string): string {
  const { root } = parse(path);
  return root + path.slice(root.length).replace(sep === '/' ? /\/+$/ : /[\\/]+$/, '');
}

export function isPresent(path: string): boolean {
  return existsSync(path);
}

/** Empty if the directory is missing or unreadable. */
export function entriesOf(directory: string | URL): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** Resolves the links in the part of an absolute path that exists. */
function realPath(path: string): string {
  if (dirname(path) === path) return path;
  try {
    return realpathSync(path);
  } catch {
    return join(realPath(dirname(path)), basename(path));
  }
}
