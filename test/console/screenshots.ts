// `node dist/test/console/screenshots.js FOLDER` saves every page of the console with an empty, a
// healthy, a degraded and a leaderless cluster. The pictures in docs/ come from it.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openBrowser } from '../harness/browser/console-page.js';
import { populate, startStage, VIEWS } from './stage.js';

const [folder = 'screenshots', loadSeconds = '60'] = process.argv.slice(2);
const DESK = { width: 1280, height: 900 };

test('screenshots', async (t) => {
  mkdirSync(folder, { recursive: true });
  const stage = await startStage(t, openBrowser(t), true);
  const { page, client, cluster } = stage;
  const save = async (name: string): Promise<void> => {
    await sleep(700);
    await page.gone('main', 'Loading…');
    await page.evaluate(`seen('.notice button')?.click()`);
    await page.screenshot(join(folder, `${name}.png`));
  };
  const saveAll = async (state: string): Promise<void> => {
    for (const place of Object.keys(VIEWS)) {
      const [name] = place.split('?');
      await page.go(`#${state === 'empty' ? name : place.replace('space', 'space?in=/registry/')}`);
      await save(`${state}-${name}`);
    }
  };
  await saveAll('empty');
  await populate(stage);
  await client.call('tenant/add', { name: 'shop', max_keys: 1000, max_bytes: 2 ** 26 });
  await client.call('tenant/user/add', { name: 'shop', user: 'guest' });
  for (let second = 0; second < Number(loadSeconds); second++) {
    for (let i = 0; i < 6 + 5 * Math.sin(second / 6); i++) {
      await client.kv.put(`jobs/worker-${i}`, 'busy '.repeat(200));
      for (const key of ['/app/color', '/own/color']) await client.kv.get(key);
    }
    await sleep(1000);
  }
  await saveAll('healthy');
  await page.show({ ...DESK, isDark: true });
  await saveAll('dark');
  await page.show({ width: 390, height: 844 });
  await saveAll('phone');
  await page.show(DESK);

  await page.go('#keys?key=/registry/deployments/shop/web');
  await save('kubernetes');
  await page.go('#keys?in=/service/&key=/service/pg-main/config');
  await page.click('button', 'Roll back');
  await page.submit('Preview', { revision: '38' });
  await page.click('.preview button', 'config');
  await save('rollback');
  await page.click('dialog button', 'Cancel');
  await page.click('button', 'Search');
  await page.type('.finder input', 'pg-1');
  await page.click('[name=values]');
  await page.click('button', 'Find');
  await page.click('button', 'Edit');
  await page.type('textarea', '{\n  "ttl": 60,\n  "mode": "sync"\n}');
  await save('editor');
  await page.go('#overview');
  await page.submit('Discard');

  await cluster.member(2).stop();
  await page.read('.incident', 'is unreachable');
  await saveAll('degraded');
  await cluster.member(1).kill9();
  await page.read('.pulse', 'No quorum');
  await saveAll('no-quorum');
  await page.click('button', 'Log out');
  await page.submit('Log out');
  await save('no-quorum-login');
});
