// Which reads run on the main thread, on a clock that only the reads advance.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CachedReads } from './cached-reads.js';

test('a slow disk blocks the event loop for a twentieth of the time', async () => {
  let nowMs = 0;
  const reads = new CachedReads(() => nowMs);
  const countBlocking = async (sizeBytes, costMs) => {
    let blocking = 0;
    for (let i = 0; i < 100; i++) {
      await new Promise((complete) => {
        const readNow = () => {
          blocking++;
          nowMs += costMs;
        };
        const readInPool = () => {
          nowMs += costMs;
          complete();
        };
        reads.start(sizeBytes, { readNow, complete, readInPool });
      });
    }
    return blocking;
  };
  assert.equal(await countBlocking(8192, 10), 5);
  assert.equal(await countBlocking(8192, 0.01), 100);
  assert.equal(await countBlocking(1_000_000, 0.01), 0);
});
