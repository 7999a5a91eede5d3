// How `doctor` shows --avoid-leadership.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leadership } from './failover-checks.js';
import { Metrics } from './metrics-text.js';

const member = (name, flag, isLearner = false) => ({
  id: name,
  name,
  isLearner,
  metrics: new Metrics(`etcd_server_avoids_leadership ${flag}\n`),
});
const notes = (...members) =>
  leadership({ members }).map(({ severity, message }) => `${severity}: ${message}`);

test('each member with the flag gets a note on its effect', () => {
  assert.deepEqual(notes(member('a', 0), { id: 'b', name: 'b' }), []);
  assert.match(notes(member('a', 0), member('b', 1)).join(), /^info: .*b.* It leads only while/);
  assert.match(notes(member('a', 1), member('b', 0, true)).join(), /So does every voter/);
  assert.match(notes(member('a', 0), member('b', 1, true)).join(), /no effect on a learner/);
});
