// Selects the source files, lines and tests of a mutation run. Paths are relative to the checkout.

import { execFileSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

export type LineRange = readonly [first: number, last: number];

const isTest = (path: string): boolean => path.endsWith('.test.ts');
const isSource = (path: string): boolean => /(?<!\.test|\.d)\.ts$/.test(path);

function filesAt(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path, { recursive: true }).map((name) => join(path, String(name)));
}

export function sourcesAt(paths: readonly string[]): string[] {
  return [...new Set(paths.flatMap(filesAt).filter(isSource))].sort();
}

/** The tests in the folders of `sources`, and those at `paths`. */
export function testsFor(sources: readonly string[], paths: readonly string[]): string[] {
  const folders = [...new Set(sources.map((source) => dirname(source)))];
  const beside = folders.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  return [...new Set([...beside, ...paths.flatMap(filesAt)].filter(isTest))].sort();
}

/** The lines of the working tree that differ from `commit`, including untracked files. */
export function changedLines(commit: string): Map<string, LineRange[]> {
  const git = (...args: string[]): string[] =>
    execFileSync('git', args, { encoding: 'utf8', maxBuffer: 2 ** 30 }).split('\n');
  const changed = new Map<string, LineRange[]>();
  let ranges: LineRange[] = [];
  for (const line of git('diff', '--unified=0', '--no-prefix', '--no-color', commit, '--')) {
    if (line.startsWith('+++ ')) {
      ranges = [];
      changed.set(line.slice('+++ '.length), ranges);
    }
    const [, first, count = '1'] = /^@@ \S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (first !== undefined && count !== '0')
      ranges.push([Number(first), Number(first) + Number(count) - 1]);
  }
  for (const path of git('ls-files', '--others', '--exclude-standard'))
    changed.set(path, [[1, Number.POSITIVE_INFINITY]]);
  return changed;
}
