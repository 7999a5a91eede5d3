// A console session lasts on every member, although each expires simple tokens separately and forgets them
// in a restart.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask, base64, put } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { startCluster } from '../harness/cluster-processes.js';
import { temporaryFolder } from '../harness/folders.js';
import { GO_ETCD, skip as noGo } from '../harness/go-etcd.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { NETWORK_ERRORS, PASSWORD, PATIENT_ELECTIONS } from './stage.js';

const TTL_SECONDS = 8;
const FLAGS = [...PATIENT_ELECTIONS, '--bcrypt-cost=4'];
const SHORT_TOKENS = [...FLAGS, `--auth-token-ttl=${TTL_SECONDS}`];
const THREE = [OUR_ETCD, OUR_ETCD, OUR_ETCD];

async function logIn(t, { clientUrl }, place = '') {
  await ask(clientUrl, 'auth/user/add', { name: 'root', password: PASSWORD });
  await ask(clientUrl, 'auth/user/grant', { user: 'root', role: 'root' });
  await ask(clientUrl, 'auth/enable', {});
  const page = await ConsolePage.open(await openBrowser(t), `${clientUrl}/console/${place}`);
  await page.logIn('root', PASSWORD);
  await page.read('.user');
  return page;
}

async function rangeWith(token, { clientUrl }) {
  const response = await fetch(`${clientUrl}/v3/kv/range`, {
    method: 'POST',
    headers: { authorization: token },
    body: JSON.stringify({ key: base64('a'), serializable: true }),
  });
  return `${response.status} ${await response.text()}`;
}

function tokenOf(page) {
  return page.evaluate('JSON.parse(Object.values(sessionStorage)[0]).token');
}

async function defragment(page, member) {
  await page.go('#cluster');
  await page.clickInRow('', member.peerUrl, 'Defragment');
  await page.submit('Defragment');
  await page.read('.notice', `Defragmented: ${member.name}.`);
}

async function moveLeader(page, member) {
  await page.go('#cluster');
  if ((await page.read('.page h2', 'is the leader')).startsWith(`Member ${member.name} `)) return;
  await page.clickInRow('', member.peerUrl, 'Move leader');
  await page.submit('Move leader');
  await page.read('.page h2', `${member.name} is the leader`);
}

async function readTraffic(page, names) {
  await page.go('#traffic?by=members');
  for (const name of names) await page.read(`[aria-label=Load] td:text-is("${name}")`);
}

test('a session acts on all members', { skip }, async (t) => {
  const cluster = await startCluster(t, { binaries: THREE, flags: SHORT_TOKENS });
  const [a, b, c] = cluster.members;
  const page = await logIn(t, a, '#keys');

  await t.test('after the token lifetime on another page', async () => {
    await sleep(1000 * (TTL_SECONDS + 3));
    for (const member of [b, c]) assert.match(await rangeWith(await tokenOf(page), member), /^200/);
    await readTraffic(page, ['a', 'b', 'c']);
    await defragment(page, c);
    await moveLeader(page, a);
  });

  await t.test('after restarts of the others, also when they lead', async () => {
    await page.go('#traffic?by=members');
    for (const member of [b, c]) {
      await member.stop();
      await page.read('.warning', `No report from member ${member.name}`);
      await member.start();
      await page.gone('.warning');
      assert.match(await rangeWith(await tokenOf(page), member), /invalid auth token/);
    }
    await readTraffic(page, ['a', 'b', 'c']);
    await defragment(page, b);
    await moveLeader(page, b);
    await moveLeader(page, c);
  });

  await t.test('it promotes through a leader that has forgotten the token', async () => {
    const d = await cluster.joining('d');
    await page.click('button', 'Add member');
    // A member is added only five seconds after the others have connected.
    await sleep(5000);
    await page.submit('Add member', { name: 'd', urls: d.peerUrl });
    await page.read('dialog code', '--name d');
    await page.click('dialog button', 'Close');
    d.spawn();
    await d.untilLogged(/ready to serve client requests/, 60_000);
    await page.read('tr:has(.badge:text-is("Learner"))', 'no lag');
    await page.clickInRow('', d.peerUrl, 'Promote');
    await page.submit('Promote');
    await page.read('.notice', 'Promoted d.');
  });

  await t.test('without a quorum, the snapshot stays within reach', async () => {
    await page.go('#traffic');
    await Promise.all([b.kill9(), c.kill9()]);
    await page.read('.pulse', 'No quorum');
    await page.go('#overview');
    await page.click('button', 'Download snapshot');
    await page.download('Download');
    await page.read('.notice', 'Downloaded');
  });
  await page.close(NETWORK_ERRORS);
});

test('a Go etcd member keeps the login, and its refusal ends no session', {
  skip: skip || noGo,
}, async (t) => {
  const binaries = [OUR_ETCD, OUR_ETCD, GO_ETCD];
  const cluster = await startCluster(t, { binaries, flags: SHORT_TOKENS });
  const go = cluster.member(2);
  const page = await logIn(t, cluster.member(0), '#keys');
  await sleep(1000 * (TTL_SECONDS + 3));
  await defragment(page, go);

  await page.clickInRow('', go.peerUrl, 'Defragment');
  await go.stop();
  await go.start();
  await page.submit('Defragment');
  await page.read('dialog .complaint', 'c does not know this login');
  await page.click('dialog button', 'Cancel');
  await readTraffic(page, ['a', 'b']);
  await page.close(NETWORK_ERRORS);
});

test('a JWT acts on all members, until the password changes', { skip }, async (t) => {
  const secret = join(temporaryFolder(t, 'jwt'), 'secret');
  writeFileSync(secret, 's'.repeat(64));
  const flags = [...FLAGS, `--auth-token=jwt,sign-method=HS256,priv-key=${secret},ttl=1h`];
  const cluster = await startCluster(t, { binaries: THREE, flags });
  const page = await logIn(t, cluster.member(0));
  await readTraffic(page, ['a', 'b', 'c']);
  await defragment(page, cluster.member(1));
  await page.go('#access');
  await page.clickInRow('[aria-label=Users]', 'root', 'Change password');
  await page.submit('Change password', { password: 'new', repeated: 'new' });
  await page.logIn('root', 'new');
  await defragment(page, cluster.member(2));
  await page.close(NETWORK_ERRORS);
});

test('Log out leaves nothing in the page, and the token expires', { skip }, async (t) => {
  const member = await startServer(t, { flags: SHORT_TOKENS });
  await put(member.clientUrl, '/payroll/salary', 'confidential');
  const page = await logIn(t, member, '#keys?in=/payroll/&key=/payroll/salary');
  await page.read('.value-view', 'confidential');
  const token = await tokenOf(page);
  await page.click('button', 'Log out');
  await page.read('.login');
  const remains =
    'location.href + document.documentElement.outerHTML + JSON.stringify(sessionStorage)';
  assert.doesNotMatch(await page.evaluate(remains), /payroll|confidential|root/);
  await sleep(1000 * (TTL_SECONDS + 2));
  assert.match(await rangeWith(token, member), /invalid auth token/);
  await page.close(NETWORK_ERRORS);
});
