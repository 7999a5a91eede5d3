// Every stop of a member that puts a snapshot into place, and every failure of its disk meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  sweepInstallation,
  sweepInstallationFaults,
} from '../harness/crashes/installation-sweep.js';

test('crashes at all disk operations of an installation', () => {
  sweepInstallation({ seed: 2, isStop: () => true });
});

for (const fault of ['EIO', 'ENOSPC'] as const) {
  test(`${fault} at the disk operations of an installation`, () => {
    const result = sweepInstallationFaults(fault, () => true);
    console.log(`${fault}: ${result.faults} operations failed, ${result.stopped} stops`);
    assert.ok(result.stopped > 0 && result.stopped < result.faults, 'both ends were seen');
  });
}
