// Which committed entries and records contradict a donor's history.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../base/crc32c.js';
import { MemoryStableLog } from '../../raft/raft.js';
import { entryConflict, recordConflict } from './history-check.js';

const DATA = Buffer.from('data');
const CRC = crc32c(0, DATA);

/** Compacted at entry 5 of term 2. Entry 6 is empty, and entries 7 and 8 have term 3. */
function donorLog() {
  const log = new MemoryStableLog({});
  const terms = [1, 1, 1, 2, 2, 2, 3, 3];
  log.append(terms.map((term, i) => ({ index: i + 1, term, data: i === 5 ? undefined : DATA })));
  log.compact(5);
  return log;
}

test('an entry is compared by term and checksum, or by position once it is compacted', () => {
  for (const [expected, mark, applied = 8] of [
    [undefined, [8, 3, CRC]],
    [undefined, [7, 3, -1]],
    [undefined, [6, 2, 0]],
    ['entry 7 differs', [7, 3, CRC + 1]],
    ['entry 7 differs', [7, 3, 0]],
    ['entry 6 differs', [6, 2, CRC]],
    ['entry 7 differs', [7, 2, CRC]],
    ['entry 7 differs', [7, 4, -1]],
    [undefined, [5, 2, 1]],
    ['entry 5 differs', [5, 1, CRC]],
    ['entry 5 differs', [5, 3, CRC]],
    [undefined, [4, 1, 1]],
    [undefined, [4, 2, 1]],
    ['entry 4 differs', [4, 3, CRC]],
    ['this member has committed entry 8, and the cluster only 7', [8, 3, CRC], 7],
    ['later', [9, 3, CRC], 9],
  ]) {
    const result = entryConflict(donorLog(), applied, mark);
    assert.equal(result?.conflict ?? result, expected, mark.join());
  }
});

test('an entry that must be read back from the WAL is compared later', () => {
  const log = Object.assign(donorLog(), { entries: () => 'not-now' });
  assert.equal(entryConflict(log, 8, [7, 3, CRC]), 'later');
  assert.equal(entryConflict(log, 8, [7, 3, -1]), undefined);
});

test('a record must be equal, or missing because of a compaction', () => {
  const stored = ['3.0 false', '7.1 false', '8.0 true'];
  const getRevision = (main, sub, isTombstone = false) =>
    stored.includes(`${main}.${sub} ${isTombstone}`) ? DATA : undefined;
  const state = { backend: { getRevision }, store: { compactRevision: 5 } };
  for (const [agrees, ...mark] of [
    [true, 7, 1, CRC],
    [true, 8, 0, CRC],
    [true, 5, 0, CRC],
    [false, 6, 0, CRC],
    [false, 7, 0, CRC],
    [false, 7, 1, CRC + 1],
    [false, 8, 0, CRC + 1],
    [false, 3, 0, CRC + 1],
  ]) {
    const expected = agrees ? undefined : { conflict: `revision ${mark[0]} differs` };
    assert.deepEqual(recordConflict(state, mark), expected, mark.join());
  }
});
