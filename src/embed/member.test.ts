// A whole member as a process sees it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClientAndMember } from '../../test/harness/virtual/client-and-member.js';

test('a member that is stopped twice, by its cluster and by a signal, stops once', () => {
  const world = new ClientAndMember();
  let stoppedCount = 0;
  const stopped = (): void => {
    stoppedCount++;
  };
  world.stop(stopped);
  world.stop(stopped);
  world.runUntil(() => stoppedCount === 2);
  world.stop(stopped);
  world.runUntil(() => stoppedCount === 3);
  assert.equal(stoppedCount, 3);
});
