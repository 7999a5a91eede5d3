// Which entries become marks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AppliedHistory } from './applied-history.js';

/** An entry is its term, with a dot if it has no data. */
function marksAfter(entries, { from = 0, term = 0 } = {}) {
  const applied = new AppliedHistory({ terms: [] }, term);
  for (const [at, entry] of entries.split(' ').entries())
    applied.add(
      from + at + 1,
      Number.parseInt(entry, 10),
      new Uint8Array(entry.endsWith('.') ? 0 : 1),
    );
  const { origin, terms, last } = applied.value();
  return [origin?.revision, terms.map((mark) => `${mark.term}@${mark.index}`).join(), last?.index];
}

test('a term is marked by its first request, if the member has seen it begin', () => {
  assert.deepEqual(marksAfter('1 1'), [0, '', undefined]);
  assert.deepEqual(marksAfter('1 2. 2 2 3. 4. 4 4 5.'), [0, '2@3,4@7', 8]);
  assert.deepEqual(marksAfter('2 3. 3', { from: 10, term: 2 }), [undefined, '3@13', 13]);
  assert.deepEqual(marksAfter('2 3. 3', { from: 10 }), [undefined, '3@13', 13]);
});
