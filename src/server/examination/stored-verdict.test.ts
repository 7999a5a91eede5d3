// What must be readable again before a verdict of damage is lifted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepairWorld } from '../../../test/doubles/repair-world.js';
import { flipBit, PATHS, segmentPath } from '../../../test/doubles/salvage-world.js';
import { RecordEncoder } from '../../storage/wal/wal-record.js';
import { rereadDatabase, rereadLog } from './stored-verdict.js';

const MIB = 1_048_576;

test('the database is scrubbed from its second block to its end', () => {
  const events = [];
  const scrub = (buffer, position, done) => {
    events.push(position);
    done(buffer.subarray(0, 4096 + 2 * MIB + 1 - position));
  };
  rereadDatabase({ scrub }, () => events.push('done'));
  assert.deepEqual(events, [4096, 4096 + MIB, 4096 + 2 * MIB, 'done']);
});

/** Three segments, which start at the indexes 0, 10 and 20. */
function isIntact(detailOf, { damaged, snapshotIndex = 10 } = {}) {
  const world = new RepairWorld();
  const replay = { directory: PATHS.walDir, segments: [], snapshot: { index: snapshotIndex } };
  let crc = 0;
  for (const sequence of [0, 1, 2]) {
    const index = 10 * sequence;
    const encoder = new RecordEncoder({ crc, capacityBytes: 1024 });
    encoder.crcHead();
    encoder.entry({ type: 0, term: 1, index: index + 1, data: Buffer.from('value') });
    crc = encoder.crc;
    const bytes = Buffer.from(encoder.bytes.subarray(0, encoder.end));
    if (sequence === damaged) flipBit(bytes, bytes.indexOf('value'));
    world.write(segmentPath(sequence, index), bytes);
    replay.segments.push({ name: segmentPath(sequence, index).split('/').at(-1), index });
    replay.end = { positionBytes: bytes.length };
  }
  const results = [];
  rereadLog(world.disk, replay, detailOf(replay.end.positionBytes), (one) => results.push(one));
  world.drain();
  assert.equal(results.length, 1);
  return results[0];
}

const at = (segment, position) =>
  `${segmentPath(segment, 10 * segment)} is corrupt at position ${position}`;

test('the place that the verdict names must have a record', () => {
  for (const [detailOf, expected] of [
    [(end) => at(2, end - 1), true],
    [(end) => at(2, end), false],
    [(end) => at(0, end), true],
    [() => `cannot read ${segmentPath(2, 20)}`, true],
    [() => at(3, 0), false],
    [() => 'no file', false],
  ])
    assert.equal(isIntact(detailOf), expected, detailOf(100));
});

test('every segment from the snapshot on must be intact', () => {
  for (const [state, expected] of [
    [{ damaged: 0 }, true],
    [{ damaged: 0, snapshotIndex: 9 }, false],
    [{ damaged: 1 }, false],
    [{ damaged: 2 }, false],
  ])
    assert.equal(
      isIntact(() => at(2, 0), state),
      expected,
      JSON.stringify(state),
    );
});
