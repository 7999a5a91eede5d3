// Only a real kernel and event loop show in which order a process sees its sockets after SIGCONT.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { foundersIn } from '../harness/cluster-processes.js';
import { temporaryFolder } from '../harness/folders.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { steadyRequests } from '../harness/protocols/steady-requests.js';

test('the requests that queue at a stopped follower succeed when it continues', async (t) => {
  const cluster = await foundersIn(temporaryFolder(t, 'pause'), {
    binaries: Array(3).fill(OUR_ETCD),
  });
  t.after(() => cluster.kill9());
  await cluster.start(['--election-timeout=3000']);
  const leader = await cluster.leader();
  const { pid, clientUrl } = cluster.members.find((member) => member !== leader);
  const stop = async () => {
    await pause(2000);
    process.kill(pid, 'SIGSTOP');
    await pause(6000);
    process.kill(pid, 'SIGCONT');
  };
  const outcomes = await steadyRequests(clientUrl, stop, '14S');
  const failed = outcomes.filter(({ isOk }) => !isOk).length;
  assert.equal(failed, 0, `${failed} of ${outcomes.length} requests failed`);
});
