// Operator mistakes with --join that would silently cost a vote or split the data.

import assert from 'node:assert/strict';
import { scenario } from './client-scenario.js';

scenario('a read replica does not replace a voter', 3, async (cluster, client) => {
  await cluster.destroy(cluster.members[2]);
  const readReplica = { lagMsMax: 5000, batchIntervalMs: 5 };
  const member = cluster.join('m3', { replaces: true }, { name: 'replica', readReplica });
  let exit = '';
  member.onExit = (message) => {
    exit = message;
  };
  await cluster.until(() => exit !== '' || member.running.isServing);
  assert.match(exit, /refusing to replace .*"m3".*: it is a voter/);
  const members = await client.members.list({ timeoutMs: 30_000 });
  assert.equal(members.filter(({ isLearner }) => !isLearner).length, 3);
});

scenario('--join warns on the data of a single-member cluster', 1, async (cluster, client) => {
  let warnings = 0;
  cluster.onLog = (message) => {
    if (message.startsWith('ignoring --join')) warnings++;
  };
  const [original] = await client.members.list();
  const { running, endpoint } = cluster.join('a');
  await cluster.until(() => running.isServing);
  await cluster.sleep(6000);
  cluster.members[0].onExit = () => undefined;
  await cluster.newClient('admin', { endpoints: endpoint }).members.remove(original);
  assert.equal(warnings, 0);
  running.stop();
  await cluster.until(() => !running.isRunning);
  running.start();
  await cluster.until(() => running.isServing);
  assert.equal(warnings, 1);
});
