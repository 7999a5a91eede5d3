// Which comments of a declaration file are shipped. api-page.slow.test.ts checks the package's own files.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../test/harness/folders.js';
import { rewordDeclarations } from './shipped-comments.js';

test('public comments are reworded or kept, and the others are removed', (t) => {
  const path = join(temporaryFolder(t, 'comments'), 'entry.d.ts');
  const source = (
    internal: string,
    limit: string,
    key: string,
  ): string => `${internal}interface Base {
    /** Inherited. */
    keysOnly: boolean;
}
/** The options of \`list\`. The revision bounds are inclusive, and do not affect \`count\`. */
export interface ListOptions extends Base {
    /** ${limit} */
    limit: number;
}
${key}export type Key = string;
export {};
`;
  writeFileSync(path, source('/** Not exported. */\n', 'At most so many.', ''));
  rewordDeclarations([path], [path]);
  assert.equal(
    readFileSync(path, 'utf8'),
    source('', 'The maximum number of keys to return.', '/** A key. Text is sent as UTF-8. */\n'),
  );
});
