// Where the runs of valid records in a segment start and end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordEncoder } from '../../storage/wal/wal-record.js';
import { findRuns } from './segment-runs.js';

/** A letter is a record: `c` has the checksum so far, and `e` is an entry. */
function segment(letters, damagedAt = []) {
  const encoder = new RecordEncoder({ crc: 7, capacityBytes: 1024 });
  for (const [i, letter] of [...letters].entries()) {
    const start = encoder.end;
    if (letter === 'c') encoder.crcHead();
    else encoder.entry({ type: 0, term: 1, index: i + 1, data: Uint8Array.of(1, 2, 3) });
    // The lowest bit of the stored checksum.
    if (damagedAt.includes(i)) encoder.bytes[start + 11] ^= 1;
  }
  return encoder.bytes.slice(0, encoder.end);
}

for (const [title, bytes, expected] of [
  ['an intact segment', segment('cee'), [[3], 0]],
  ['a first record that is not a checksum', segment('eee'), [[2], 0]],
  ['a wrong checksum that the next record corrects', segment('ceee', [2]), [[4], 1]],
  ['a wrong last checksum', segment('cee', [2]), [[2], 0]],
  ['a wrong checksum record after the first', segment('cec', [2]), [[2], 0]],
]) {
  test(`findRuns: ${title}`, () => {
    const { runs, recovered } = findRuns(bytes);
    assert.deepEqual([runs.map(({ records }) => records.length), recovered.length], expected);
  });
}

test('findRuns counts the used bytes of a file of any length', () => {
  for (const [bytes, expected] of [
    [[], 0],
    [[1, 0, 0, 0, 0, 0], 4],
    [[0, 0, 0, 0, 0, 1], 6],
    [[0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0], 8],
  ])
    assert.equal(findRuns(Uint8Array.from(bytes)).usedBytes, expected);
});
