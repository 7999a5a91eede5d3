// The console compares the members' hashes, and its commands repair the cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { World } from '../harness/advice-world.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { NETWORK_ERRORS } from './stage.js';
import { openBrowser, skip } from '../harness/browser/browser.js';

test('the console names a damaged member without an alarm', { skip }, async (t) => {
  const world = await World.start(t, 3);
  await world.damage(world.members[1]);
  const page = await ConsolePage.open(
    await openBrowser(t),
    `${world.members[0].clientUrl}/console/`,
  );
  await page.read('.divergence h3', 'differs from the majority (a, c)');
  await page.read('.pulse', 'Data inconsistent');
  await page.assertAccessible();
  const commands = (await page.read('.divergence code')).split('\n');
  assert.equal(commands[0], 'systemctl stop etcd  # on member b');
  await world.operator.follow({ commands });
  await world.assertRecovered();
  await page.read('.pulse', 'Healthy');
  await page.close(NETWORK_ERRORS);
});
