// The console's cluster actions when something is wrong: a name in use, a frozen member, a full database.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask, put } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { startCluster } from '../harness/cluster-processes.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { NETWORK_ERRORS, PATIENT_ELECTIONS } from './stage.js';

test('a name in use is refused, and a start command is shown again', { skip }, async (t) => {
  const { clientUrl, name } = await startServer(t);
  const page = await ConsolePage.open(await openBrowser(t), `${clientUrl}/console/#cluster`);
  await page.click('button', 'Add member');
  await page.submit('Add member', { name: `${name} `, urls: 'http://127.0.0.1:1' });
  await page.read('dialog .complaint', 'has this name');
  assert.equal((await ask(clientUrl, 'cluster/member/list', {})).members.length, 1);

  await page.submit('Add member', { name: 'second' });
  const command = await page.read('dialog code', '--name second');
  await page.click('dialog button', 'Close');
  await page.tab.reload();
  await page.clickInRow('', 'Not started', 'Start command');
  await page.submit('Show command', { name });
  await page.read('dialog .complaint', 'has this name');
  await page.submit('Show command', { name: 'second' });
  const words = (text) => text.split(/[\s,']+/).sort();
  assert.deepEqual(words(await page.read('dialog code', '--name')), words(command));
  await page.close(NETWORK_ERRORS);
});

test('a move to a frozen member fails, and the page follows a new leader', { skip }, async (t) => {
  const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
  const cluster = await startCluster(t, { binaries, flags: PATIENT_ELECTIONS });
  const [a, b, c] = cluster.members;
  await cluster.lead('b');
  const page = await ConsolePage.open(await openBrowser(t), `${a.clientUrl}/console/#cluster`);
  await page.read('.page h2', 'b is the leader');
  await page.clickInRow('', c.peerUrl, 'Move leader');
  process.kill(c.pid, 'SIGSTOP');
  await page.submit('Move leader');
  await page.read('dialog .complaint', 'c has not become the leader within 8 s');
  await page.click('dialog button', 'Cancel');
  process.kill(c.pid, 'SIGCONT');

  await page.read('.pulse', 'Healthy');
  await page.go('#keys?in=/');
  await page.read('.badge', 'Live');
  await cluster.lead('b');
  await b.kill9();
  await page.read('.pulse', 'Degraded');
  await put(c.clientUrl, '/after-election', 'value');
  await page.read('.tree a', 'after-election');
  await page.close(NETWORK_ERRORS);
});

test('the steps for a database full of current keys end the alarm', { skip }, async (t) => {
  const { clientUrl } = await startServer(t, { flags: ['--quota-backend-bytes=4000000'] });
  const fill = async () => {
    for (let i = 0; i < 100; i++) await put(clientUrl, `/logs/${i}`, 'x'.repeat(100_000));
  };
  await assert.rejects(fill, /database space exceeded/);
  const page = await ConsolePage.open(await openBrowser(t), `${clientUrl}/console/#overview`);
  const text = await page.read('.alarm', 'Current keys fill the database');
  assert.doesNotMatch(text, /quota-backend-bytes/);
  assert.deepEqual(await page.readAll('.alarm .actions button'), []);
  await page.assertAccessible();
  await page.click('.alarm a', 'Space');
  await page.read('[aria-label="Largest keys"]', '/logs/');

  await page.go('#overview');
  await page.click('.alarm a', 'Keys');
  await page.click('button', 'Delete prefix');
  await page.submit('Preview', { prefix: '/logs/' });
  await page.submit('Delete', { confirmation: '/logs/' });
  await page.read('.notice', 'Deleted');
  await page.go('#cluster');
  await page.read('.alarm', 'Old revisions fill');
  for (const verb of ['Compact', 'Defragment', 'Disarm alarm']) {
    await page.click('button', verb);
    await page.submit(verb);
    await page.gone('dialog');
  }
  await page.read('.pulse', 'Healthy');
  await put(clientUrl, '/works', 'again');
  await page.close(NETWORK_ERRORS);
});
