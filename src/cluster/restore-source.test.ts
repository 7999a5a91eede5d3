// How much of a revision the recoveries have added.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  raiseIn,
  recoverySourceOf,
  storeRecoverySource,
  unraisedRevision,
} from './restore-source.js';

test('successive recoveries keep the count of writes', () => {
  let value: Uint8Array;
  const store = {
    get: () => value,
    put: (_bucket, _key, bytes) => {
      value = bytes;
    },
  };
  const recover = (revision, startRevision) => {
    storeRecoverySource(store, { clusterId: 'c1', term: 2, index: 9, revision, startRevision });
    return unraisedRevision(recoverySourceOf(store));
  };
  assert.equal(recover(10, 1000), 10);
  assert.equal(recover(1003, 2000), 13);
  // Without a write since, the newest record is from before the raise, or was compacted.
  assert.equal(recover(1002, 3000), 13);
  assert.equal(recover(3000, 4000), 13);
  assert.equal(recover(4005, 5000), 18);
  assert.equal(raiseIn(7, recoverySourceOf(store)), 0);
});
