// A sample of the sweep in test/sweep: a member dies at some disk operations of an installation.

import { test } from 'node:test';
import { sweepInstallation } from '../harness/crashes/installation-sweep.js';

test('a crash while a snapshot is put into place loses nothing', () => {
  sweepInstallation({ seed: 1, isStop: (way) => way % 8 === 0 });
});
