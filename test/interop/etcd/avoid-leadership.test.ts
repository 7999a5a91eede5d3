// --avoid-leadership on the built server, beside Go etcd.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { foundersIn } from '../../harness/cluster-processes.js';
import { eventually } from '../../harness/eventually.js';
import { temporaryFolder } from '../../harness/folders.js';
import { findOracles, OUR_ETCD, ROOT } from '../../harness/oracles.js';
import { outputOf } from '../../harness/program-output.js';
import { requireTool } from '../../harness/required-tools.js';

const go = findOracles()?.etcd;
const skip = requireTool('Go etcd', go !== undefined);

test('a member hands over to Go etcd, unless an operator has chosen it', { skip }, async (t) => {
  const cluster = await foundersIn(temporaryFolder(t, 'avoid'), { binaries: [OUR_ETCD, go, go] });
  t.after(() => cluster.kill9());
  await cluster.start([], [['--avoid-leadership']]);
  const [far] = cluster.members;
  const untilGoLeads = () =>
    eventually(async () => assert.notEqual((await cluster.leader()).name, far.name), 30);
  await untilGoLeads();
  const doctor = [join(ROOT, 'bin/etcdctl'), 'doctor', `--endpoints=${far.clientUrl}`];
  assert.match(outputOf(process.execPath, doctor), /has --avoid-leadership\. It leads only/);

  const giver = await cluster.leader();
  await cluster.lead(far.name);
  await pause(2500);
  assert.equal((await cluster.leader()).name, far.name);
  // To the member, this is a leader that handed over because it stops.
  await giver.kill9();
  await untilGoLeads();
  assert.match(far.logText, /leadership-avoided/);
});
