// The console compares the members' hashes, and its commands repair the cluster.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBrowser, skip } from '../../../harness/browser/browser.js';
import { ConsolePage } from '../../../harness/browser/console-page.js';
import { realSite } from '../../sites/real/real-site.js';
import { runOn } from '../cluster.js';

test('the console names a damaged member without an alarm', { skip }, async (t) => {
  await runOn(await realSite(['current']), { voters: 3 }, async (cluster) => {
    const [a, b] = cluster.hosts;
    await cluster.damage(b);
    const page = await ConsolePage.open(await openBrowser(t), `${a.clientUrl}/console/`);
    await page.read('.divergence h3', 'differs from the majority (m1, m3)');
    await page.read('.pulse', 'Data inconsistent');
    await page.assertAccessible();
    const commands = (await page.read('.divergence code')).split('\n');
    assert.equal(commands[0], 'systemctl stop etcd  # on member m2');
    await cluster.follow({ commands });
    await cluster.assertRecovered();
    await page.read('.pulse', 'Healthy');
    await page.close(/"source":"network"/);
  });
});
