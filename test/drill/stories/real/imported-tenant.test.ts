// Root imports the keys of a deleted tenant. The virtual site has no file streams.

import { test } from 'node:test';
import { realSite } from '../../sites/real/real-site.js';
import { play } from '../stage.js';
import { openShop, ROOT, restoreAsAdvised } from '../tenants.js';

test('an import writes no orphans', async () => {
  await play(await realSite(['current']), async (stage) => {
    const [a] = stage.hosts('a');
    await stage.start([a], '--bcrypt-cost=4');
    await openShop(a);
    for (const line of ['export shop.jsonl', 'tenant delete shop', 'tenant add shop'])
      await a.run(`${ROOT} ${line}`);
    await restoreAsAdvised(a, 'import shop.jsonl');
  });
});
