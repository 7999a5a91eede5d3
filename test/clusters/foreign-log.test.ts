// The first member of a cluster that grew with --join loses its disk. With its usual flags it
// bootstraps again, under the same member ID and cluster ID.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { World } from '../harness/advice-world.js';

test('a member that bootstrapped again stops when the leader reaches it', async (t) => {
  const world = await World.start(t, 1, ['--strict-reconfig-check=false']);
  const [first] = world.members;
  const peers = [await world.join('b'), await world.join('c')];
  await world.put('before', 'the loss');
  await first.kill9();
  for (const { pid } of peers) process.kill(pid, 'SIGSTOP');
  rmSync(first.dataDir, { recursive: true });
  await first.start();
  await world.clientOf(first).kv.put('written', 'alone');
  for (const { pid } of peers) process.kill(pid, 'SIGCONT');

  assert.equal((await first.ended(30_000)).code, 1);
  assert.match(first.logText, /belongs to another history.*--join-replace/);
  await world.operator.finds(/Member a .* is unreachable/);
  for (const { pid } of peers) process.kill(pid, 'SIGSTOP');
  first.spawn();
  assert.equal((await first.ended(30_000)).code, 1, 'the refusal needs no leader');
  assert.match(first.logText, /in an earlier run: .* another history.*--join-replace/);
  for (const { pid } of peers) process.kill(pid, 'SIGCONT');

  await world.operator.follow({
    commands: [
      'mv DATA_DIR DATA_DIR.old  # on member a',
      `etcd FLAGS --join ${peers[0].clientUrl} --join-replace  # on member a`,
    ],
  });
  await world.assertRecovered();
});

test('if its only peer cannot lead, it continues, and doctor reports that peer', async (t) => {
  const world = await World.start(t, 1);
  const { operator, members } = world;
  const [first] = members;
  const second = await world.join('b');
  await first.kill9();
  rmSync(first.dataDir, { recursive: true });
  await first.start();
  await operator.finds(
    /critical consistency: .* another history/,
    `--endpoints=${first.clientUrl}`,
  );
  const both = await operator.finds(/critical consistency: .* different histories/);
  assert.equal(both.commands, undefined);
  assert.match(JSON.stringify(both.findings), /That includes newer data: b at revision/);

  await first.stop();
  await operator.follow(await operator.finds(/recovery: Member b has revision 3 /));
  await world.assertRecovered([second]);
});
