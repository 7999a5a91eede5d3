// The order of a pass's phases, and in which of them keys may be written.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertMayWriteKeys, assertTransition } from './migration-state.js';

test('no phase that writes keys is reached without a claim', () => {
  for (const from of ['connecting', 'comparing', 'verifying'])
    for (const to of ['copying', 'following'])
      assert.throws(() => assertTransition({ kind: from }, { kind: to }), /cannot go from/);
  for (const kind of ['connecting', 'comparing', 'claiming', 'verifying'])
    assert.throws(() => assertMayWriteKeys({ kind }), /only after a comparison/);
});
