// How committed entries are handed out to be applied.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RaftLog } from './log.js';
import { MemoryStableLog } from './stable-log.js';

test('committed entries are handed out once', () => {
  const options = { committedFrom: 'log', applyingBytesMax: Infinity };
  const log = new RaftLog(
    new MemoryStableLog({ entriesBytesMax: Infinity }),
    options,
    () => undefined,
  );
  log.append([1, 2, 3].map((index) => ({ term: 1, index })));
  log.acceptApplying(log.nextCommitted());
  assert.equal(log.applying, 0);

  log.commitTo(3);
  log.acceptApplying(log.nextCommitted());
  assert.equal(log.applying, 3);
  assert.deepEqual(log.nextCommitted(), []);
});
