// Which witnesses still count after a restore that keeps the member ID. examine.test.ts has the other states.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logEndOf, logReach } from './log-reach.js';

const OWN = { logOwner: 7, loggedIndex: 9 };
const UNOWNED = { logOwner: 0, loggedIndex: 0 };

test('the witnesses of the member before a restore do not count', () => {
  for (const [expected, stamps, savedIndex, changes] of [
    ['complete', [UNOWNED, OWN], 0],
    ['complete', [UNOWNED, OWN], 0, { term: 2, lastIndex: 4 }],
    ['complete', [undefined, OWN], 0],
    ['short', [undefined, OWN], 0, { term: 2 }],
    ['short', [{ ...OWN, loggedIndex: 3 }, OWN], 0],
    ['complete', [UNOWNED, UNOWNED], 9],
    ['short', [UNOWNED, UNOWNED], 9, { term: 2 }],
    ['short', [UNOWNED, UNOWNED], 9, { lastIndex: 4, consistentIndex: 4 }],
    ['short', [UNOWNED, UNOWNED], 9, { consistentIndex: 8 }],
    ['short', [UNOWNED, UNOWNED], 9, { snapshotIndex: 0, lastIndex: 0, consistentIndex: 0 }],
    ['short', [UNOWNED], 9],
    ['short', [{ ...OWN, loggedIndex: 3 }, UNOWNED], 9],
  ]) {
    const { term = 1, snapshotIndex = 3, lastIndex = 3, consistentIndex = 3 } = changes ?? {};
    const log = logEndOf({
      ...{ nodeId: 7n, lastIndex, snapshot: { index: snapshotIndex } },
      ...{ hardState: { term, commit: lastIndex }, end: { torn: false, dirty: false } },
    });
    const { state } = logReach(
      log,
      { stamps, savedIndex },
      { consistentIndex, isOnlyVoter: false },
    );
    assert.equal(state, expected, JSON.stringify([stamps, savedIndex, changes]));
  }
});
