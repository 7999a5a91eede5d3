// What the space control concludes from a defragmentation, in a whole member on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startedMember } from '../../../test/harness/virtual/member-on-virtual-time.js';

const OPTIONS = { quotaBackendBytes: 1e6, autoReclaim: true };

/** Old history that fills the quota, and then live keys that share their pages with newer history. */
function memberWithHistory() {
  const first = startedMember();
  for (let i = 0; i < 60; i++) first.put('old', 'x'.repeat(20_000));
  first.put('old', '');
  const oldRevision = first.running().state.store.currentRevision;
  for (let i = 0; i < 700; i++) {
    first.put(`live${i}`, 'x'.repeat(700));
    first.put('rewritten', 'x'.repeat(700));
  }
  first.stop();
  const member = startedMember(OPTIONS, first);
  member.time.advance(5000);
  return { member, oldRevision };
}

test('a defragmentation that starts during a compaction is repeated, and no alarm is raised', () => {
  const { member, oldRevision } = memberWithHistory();
  const { store } = member.running().state;
  const count = (text) => member.lines.filter((line) => line.includes(text)).length;
  const before = count('finished defragmenting');
  const defragmentations = () => count('finished defragmenting') - before;

  // A reader holds the second compaction back, until the defragmentation no longer waits for it.
  const reader = store.pin(oldRevision);
  member.compact(oldRevision);
  member.compact(store.currentRevision);
  assert.deepEqual([defragmentations(), store.isCompacting], [0, true]);
  member.time.advance(61_000);
  assert.deepEqual([defragmentations(), store.isCompacting], [1, true]);

  // The compaction now leaves the pages of the new file half empty.
  reader.release();
  member.time.advance(500);
  assert.equal(member.put('new', 'value').kind, 'put');
  member.time.advance(60_000);
  assert.deepEqual([defragmentations(), count('raising alarm')], [2, 0]);
});
