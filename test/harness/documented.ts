// Keeps the table of suites in test/e2e/BAD_INPUT.md in step with the suites.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT } from './oracles.js';

/** The page has a row for the test file at `moduleUrl`, with the number of cases in its tables. */
export function assertDocumented(moduleUrl: string, ...tables: (readonly unknown[])[]): void {
  const page = readFileSync(join(ROOT, 'test', 'e2e', 'BAD_INPUT.md'), 'utf8');
  const file = relative(join(ROOT, 'dist'), fileURLToPath(moduleUrl)).replace(/\.js$/, '.ts');
  const cells = `| \`${file}\` | ${tables.flat().length} |`;
  assert.ok(page.includes(cells), `test/e2e/BAD_INPUT.md needs a row with ${cells}`);
}
