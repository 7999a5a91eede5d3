// A reader can follow a page without its hidden blocks: they define nothing that a visible command uses.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../harness/oracles.js';
import { type Block, blocksOf } from './blocks.js';
import { MANUAL, ROOT_PAGES, prerequisitesOf } from './pages.js';

const PAGES = [...ROOT_PAGES, ...MANUAL];
/** Every shell has them. */
const STANDARD = ['$HOME', '$PATH', '$PWD'];
const ASSIGNMENT = /(?:^|[\s;(])([A-Za-z_]\w*)(?:\[[^\]]*\])?\+?=/g;
const LOOP = /\b(?:for|read(?: -\w+)*) ([A-Za-z_]\w*)/g;
const FUNCTION = /([\w-]+) *\(\) *[{(]|\b(?:function|alias) ([\w-]+)/g;
const VARIABLE = /\$\{?[#!]?([A-Za-z_]\w*)/g;
const COMMAND = /(?:^|[;|&({!]|\b(?:do|then|else|if|until|while) ) *([\w-]+)/gm;
/** They change what later commands do, although those name nothing. */
const SHELL_STATE = /(?:^|[;&]) *(?:export|unset|cd|source|\.) .*/gm;

function shellBlocksOf(page: string): (Block & { readonly place: string })[] {
  return blocksOf(readFileSync(join(ROOT, page), 'utf8'))
    .filter(({ language, way }) => language === 'sh' && way !== 'file' && way !== 'words')
    .map((block) => ({
      ...block,
      text: block.text.replace(/(^|\s)#.*/g, ''),
      place: `${page}:${block.line}`,
    }));
}

function namesIn(text: string, pattern: RegExp, prefix = ''): string[] {
  return [...text.matchAll(pattern)].map((match) => prefix + (match[1] ?? match[2]));
}

/** Variables have a leading `$`; functions and aliases have none. */
function definitionsIn(text: string): string[] {
  const variables = [ASSIGNMENT, LOOP].flatMap((pattern) => namesIn(text, pattern, '$'));
  return [...variables, ...namesIn(text, FUNCTION)];
}

/** The names that visible blocks use although the reader has not defined them, or a hidden block has since. */
function unknownNamesOf(page: string): string[] {
  const known = new Set(STANDARD);
  const hidden = new Set<string>();
  const unknown: string[] = [];
  for (const { text, isHidden, place } of [...prerequisitesOf(page), page].flatMap(shellBlocksOf)) {
    for (const name of definitionsIn(text)) {
      (isHidden ? hidden : known).add(name);
      (isHidden ? known : hidden).delete(name);
    }
    if (isHidden) continue;
    const variables = namesIn(text, VARIABLE, '$').filter((name) => !known.has(name));
    const functions = namesIn(text, COMMAND).filter((name) => hidden.has(name));
    unknown.push(...[...variables, ...functions].map((name) => `${place}: ${name}`));
  }
  return unknown;
}

const hiddenBlocks = PAGES.flatMap(shellBlocksOf).filter(({ isHidden }) => isHidden);

test('visible commands use only variables and functions that visible commands define', () => {
  assert.deepEqual([...new Set(PAGES.flatMap(unknownNamesOf))], []);
});

test("hidden blocks do not change the reader's environment or directory", () => {
  const changes = hiddenBlocks.flatMap(({ text, place }) =>
    (text.match(SHELL_STATE) ?? []).map((command) => `${place}: ${command}`),
  );
  assert.deepEqual(changes, []);
});

test('hidden blocks start no member', () => {
  const starts = hiddenBlocks.filter(({ text }) => /(^|\s)(bin\/etcd|npm start)\s/.test(text));
  assert.deepEqual(
    starts.map(({ place }) => place),
    [],
  );
});
