// `node dist/test/console/screenshots.js FOLDER` saves every page of the console with an empty, a
// healthy, a degraded and a leaderless cluster. The pictures in docs/ come from it, through `optipng`.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../../src/client/web/web.js';
import { base64 } from '../harness/browser/demo-store.js';
import { PASSWORD, populate, startStage, VIEWS } from './stage.js';
import { openClient } from '../harness/open-client.js';
import { openBrowser } from '../harness/browser/browser.js';

const [folder = 'screenshots', loadSeconds = '60'] = process.argv.slice(2);
const DESK = { width: 1280, height: 1120 };
const PHONE = { width: 375, height: 1120 };
const KINDS = { pods: 900, events: 500, secrets: 420, configmaps: 260, replicasets: 150 };
const NAMESPACES = ['checkout', 'kube-system', 'monitoring', 'search', 'ingress', 'batch'];
/** Runs in the page. The backup is in a temporary directory, whose path the manual must not show. */
const REPLACE_BACKUP_URL = String.raw`(() => {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text; (text = texts.nextNode()); )
    text.data = text.data.replace(/file:\S+\/backup\b/g, 'file:///var/backups/etcd');
})()`;

test('screenshots', async (t) => {
  mkdirSync(folder, { recursive: true });
  const stage = await startStage(t, await openBrowser(t), true);
  const { page, client, cluster } = stage;
  const save = async (name: string): Promise<void> => {
    await sleep(700);
    await page.gone('main', 'Loading…');
    await page.evaluate(`seen('.notice button')?.click()`);
    await page.evaluate(REPLACE_BACKUP_URL);
    await page.tab.screenshot({ path: join(folder, `${name}.png`) });
  };
  const saveAll = async (state: string): Promise<void> => {
    for (const place of Object.keys(VIEWS)) {
      const [name] = place.split('?');
      await page.go(`#${state === 'empty' ? name : place}`);
      await save(`${state}-${name}`);
    }
  };
  await page.show(DESK);
  await saveAll('empty');
  // The Access page must load again to see the new user root.
  await page.go('#overview');
  await populate(stage);
  await page.show({ ...DESK, height: 780 });
  await page.go('#keys?in=/registry/&key=/registry/deployments/shop/web&change=20');
  await page.read('.diff ins');
  await page.evaluate(`seen('.history').scrollIntoView()`);
  await save('history');
  await page.show(DESK);
  for (const [kind, size] of Object.entries(KINDS)) {
    for (const [rank, namespace] of [...NAMESPACES, NAMESPACES[size % 4]].entries()) {
      const value = base64(
        'x'.repeat(Math.round((100 * size) / (rank < NAMESPACES.length ? rank + 2 : 3))),
      );
      const success = Array.from({ length: 25 }, (_, i) => ({
        request_put: { key: base64(`/registry/${kind}/${namespace}/app-${i}`), value },
      }));
      await client.call('kv/txn', { success });
    }
  }
  await client.call('tenant/add', { name: 'shop', max_keys: 1000, max_bytes: 2 ** 26 });
  await client.call('tenant/user/add', { name: 'shop', user: 'guest' });
  const others = [1, 2].map((i) => new Client({ endpoints: cluster.member(i).clientUrl }));
  for (const other of others) await other.login('root', PASSWORD);
  const account = { user: 'root', password: PASSWORD };
  const watcher = openClient(t, { endpoints: cluster.member(1).clientUrl, account });
  const watches = watcher.rpc.watch.watch();
  for (const kind of [...Object.keys(KINDS), 'leases'])
    watches.send({ createRequest: { key: `/registry/${kind}/`, rangeEnd: `/registry/${kind}0` } });
  await page.go('#traffic');
  for (let second = 0; second < Number(loadSeconds); second++) {
    for (let i = 0; i < 6 + 5 * Math.sin(second / 6); i++) {
      await client.kv.put(`/registry/leases/nodes/worker-${i}`, 'busy '.repeat(200));
      for (const key of ['/app/color', '/own/color']) await client.kv.get(key);
      await others[i % 3 === 0 ? 0 : 1].kv.get('/app/color');
    }
    if (second > 0.8 * Number(loadSeconds))
      await others[1].kv.list({ prefix: '/registry/secrets/batch/' });
    await sleep(1000);
  }
  await save('live-traffic');
  await saveAll('healthy');
  watcher.close();
  await page.show({ ...DESK, isDark: true });
  await saveAll('dark');
  await page.show(PHONE);
  await saveAll('phone');
  await page.show({ ...PHONE, isDark: true });
  await saveAll('phone-dark');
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

  await page.go('#changes?in=/registry/pods/');
  await save('large-changes');
  await page.go('#leases?key=deploy');
  await save('lease-search');
  await page.go('#keys?in=flags/');
  await page.click('button', 'Delete prefix');
  await page.submit('Preview');
  await page.submit('Delete keys', { confirmation: 'flags/' });
  await page.read('.notice', 'Undo');
  await page.show({ ...PHONE, height: 667 });
  await page.tab.screenshot({ path: join(folder, 'phone-undo.png') });
  await client.kv.put('flags/new-checkout', 'on');
  await page.click('.notice button', 'Undo');
  await page.read('dialog', 'Skipped');
  await save('phone-undo-skipped');
  await page.show(DESK);
  await page.go('#overview');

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
