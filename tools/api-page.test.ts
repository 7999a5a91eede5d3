// The API reference matches the types of the entry points.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { API_PAGE, apiPage } from './api-page.js';

test('docs/reference/API.md is what `npm run gen` would write', () => {
  assert.equal(readFileSync(API_PAGE, 'utf8'), apiPage());
});
