// The API reference matches the types of the entry points, and the comments of the shipped types.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { API_PAGE, apiPage } from './api-page.js';
import { ROOT } from '../differential/root.js';

test('docs/reference/API.md is what `npm run gen` would write', () => {
  assert.equal(readFileSync(API_PAGE, 'utf8'), apiPage());
});

test("the page has neither the compiler's internal names nor the terms of older comments", () => {
  const unclear =
    /__@|\b__\d|\bHOT:|\b(?:told|tells?|nobody|whoever|under way|goes on|stands? on)\b/i;
  const lines = readFileSync(API_PAGE, 'utf8').split('\n');
  assert.deepEqual(
    lines.filter((line) => unclear.test(line)),
    [],
    'reword these in tools/api/wording.yaml',
  );
});

test('the shipped types have the descriptions of the page, and no other comments', () => {
  execFileSync(process.execPath, [join(ROOT, 'tools', 'build', 'package-types.mjs')]);
  const folder = join(ROOT, 'dist', 'types');
  const types = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.d.ts'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n');
  assert.match(types, /\/\*\* The idle time before a ping, .* \*\/\s+readonly keepalive\?/);
  assert.match(types, /\/\*\* A transaction operation that writes a key\. \*\/\s+export .* put\b/);
  const page = readFileSync(API_PAGE, 'utf8')
    .replace(/\[([^\]]+)\]\(\w+\.md\)/g, '$1')
    .replace(/\s+(\/\/ )?/g, ' ');
  const comments = [...types.matchAll(/\/\*\*\s(.*?)\s\*\//gs)].map(([, text]) => text);
  assert.deepEqual(
    comments.filter((text) => !page.includes(text)),
    [],
  );
});
