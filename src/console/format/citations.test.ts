// The forms in which messages cite the manual.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { citationsIn, splitCitations } from './citations.js';

const PAGE = 'docs/operating/BACKUP.md';

test('a path, an anchor and a heading are citations', () => {
  const message = `See ${PAGE}, ${PAGE}#encryption. It logs "x"; follow "Save a snapshot" in ${PAGE}.`;
  assert.deepEqual(
    citationsIn(message).map(({ path, section, label }) => [path, section, label]),
    [
      [PAGE, undefined, 'BACKUP.md'],
      [PAGE, 'encryption', 'BACKUP.md'],
      [PAGE, 'Save a snapshot', 'Save a snapshot'],
    ],
  );
  const texts = splitCitations(message).map((part) => part.text ?? part);
  assert.equal(texts.join(''), message);
});

test('a URL and a longer path are no citations', () => {
  for (const message of [`https://example.com/${PAGE}`, `/srv/my-${PAGE}`, `${PAGE}x`, 'docs/'])
    assert.deepEqual(splitCitations(message), [message]);
});
