// Relative links in the manual point to files and headings that exist, and its tables are whole.

import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../harness/oracles.js';
import { MANUAL, pagesIn } from './pages.js';

const PAGES = [
  ...MANUAL,
  ...['.', 'bench', 'test', 'test/e2e'].flatMap((folder) => pagesIn(folder)),
].map((name) => join(ROOT, name));

function proseOf(page: string): string {
  return readFileSync(page, 'utf8').replace(/^```[\s\S]*?^```$/gm, '');
}

function anchorsOf(page: string): string[] {
  return [...proseOf(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

function resolves(page: string, link: string): boolean {
  const [file, anchor] = link.split('#');
  const target = file ? join(dirname(page), file) : page;
  return existsSync(target) && (anchor === undefined || anchorsOf(target).includes(anchor));
}

test('relative links resolve', () => {
  const broken = PAGES.flatMap((page) =>
    [...proseOf(page).matchAll(/\]\(([^\s:)]+)\)/g)]
      .filter(([, link = '']) => !resolves(page, link))
      .map(([, link]) => `${relative(ROOT, page)}: ${link}`),
  );
  assert.deepEqual(broken, []);
});

test('every row of a table has as many cells as the row above', () => {
  const barsIn = (line: string): number => line.match(/(?<!\\)\|/g)?.length ?? 0;
  const broken = MANUAL.flatMap((name) =>
    proseOf(join(ROOT, name))
      .split('\n')
      .filter((line, at, lines) => {
        const above = lines[at - 1] ?? '';
        return /^ *\|/.test(above) && line !== '' && barsIn(line) !== barsIn(above);
      })
      .map((line) => `${name}: ${line}`),
  );
  assert.deepEqual(broken, []);
});

test('the index links to every page of the manual', () => {
  const index = readFileSync(join(ROOT, 'docs', 'README.md'), 'utf8');
  const missing = MANUAL.filter((name) => !index.includes(`](${relative('docs', name)})`));
  assert.deepEqual(missing, [join('docs', 'README.md')]);
});
