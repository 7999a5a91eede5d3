// test/e2e/BAD_INPUT.md lists every row of the tables of bad input; this holds it to that.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './oracles.js';

/** Each name stands in the first column of a table of the page. */
export function assertDocumented(names: readonly string[]): void {
  const page = readFileSync(join(ROOT, 'test', 'e2e', 'BAD_INPUT.md'), 'utf8');
  const missing = names.filter((name) => !page.includes(`\n| ${name.replaceAll('|', '\\|')} |`));
  assert.deepEqual(missing, [], 'rows that test/e2e/BAD_INPUT.md does not list');
}

export function namesOf(...tables: readonly (readonly { readonly name: string }[])[]): string[] {
  return tables.flat().map((row) => row.name);
}
