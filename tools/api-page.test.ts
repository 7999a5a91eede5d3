// The API reference matches the types of the entry points.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { API_PAGE, apiPage } from './api-page.js';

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
