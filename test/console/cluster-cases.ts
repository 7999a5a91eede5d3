// Test cases for the Overview and Cluster pages. The last one stops members.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASE } from '../../src/base/version.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import {
  type Cases,
  hexOf,
  NETWORK_ERRORS,
  PATIENT_ELECTIONS,
  type Stage,
  VIEWS,
} from './stage.js';
import { eventually } from '../harness/eventually.js';
import { newMember } from '../harness/built-server.js';

async function moveLeaderTo({ page, cluster, ids, client }: Stage, index: number): Promise<void> {
  const { name } = cluster.member(index);
  await page.go('#cluster');
  if ((await client.call('maintenance/status')).leader !== ids[index]) {
    await page.clickInRow('', hexOf(ids[index]), 'Move leader');
    await page.submit('Move leader');
    await page.read('.notice', `Moved the leadership to ${name}.`);
  }
  await page.read('.page h2', `${name} is the leader`);
}

async function downloadSnapshot({ page }: Stage): Promise<void> {
  await page.click('button', 'Download snapshot');
  const download = await page.download('Download');
  const name = /etcd-\S+\.db/.exec(await page.read('.notice', 'Downloaded'))?.[0];
  assert.equal(download.suggestedFilename(), name);
  const file = readFileSync(await download.path());
  assert.deepEqual(createHash('sha256').update(file.subarray(0, -32)).digest(), file.subarray(-32));
  assert.ok(file.includes('/locks/deploy'));
}

export const CLUSTER_CASES: Cases = {
  async 'Overview is the first page, with health, findings, backup lag and charts'({
    page,
    hasAuth,
  }) {
    await page.go('');
    await page.read('.pulse', 'Healthy');
    await page.read('.page h2', 'all 3 members reachable');
    assert.deepEqual(await page.readAll('tbody th'), ['a', 'b', 'c']);
    await page.click('summary', 'passed');
    await page.read('.finding', '3 of 3 voters up');
    await page.read('.tile', hasAuth ? ' ago' : 'No backup');
  },

  async 'charts show every member, with CPU, memory and a choice of range'({ page }) {
    await page.go('#overview');
    await page.read('.chart canvas');
    for (const title of ['Watchers', 'Bytes per second'])
      await page.read(`.chart[aria-label="${title}"] .legend b:text-matches("[0-9]")`);
    for (const [title, value] of [
      ['Database size', '[\\d.]+ [kM]B'],
      ['Memory', '[\\d.]+ MB'],
      ['CPU', '[\\d.]+%'],
      ['Leader changes', '[1-9]'],
    ]) {
      // A member that responds late has no samples until the next poll.
      await eventually(async () => {
        const legends = await page.readAll(`[aria-label="${title}"] .legend`);
        assert.match(legends.join(), new RegExp(`^a ${value},b ${value},c ${value}$`));
      });
    }
    for (const range of ['24 h', '5 min']) {
      await page.click('[aria-label="Time range"] button', range);
      await page.read(`.plot[aria-label="CPU, last ${range}"] canvas`);
    }
  },

  async 'Traffic names a key, as text, and includes every member'({ page, client }) {
    const key = '/traffic/<b>hot</b>';
    for (let i = 0; i < 3; i++) await client.kv.get(key.padEnd(1e6, 'x'));
    await page.go('#traffic');
    await page.click('.choice button', 'keys');
    await page.click('.choice button', 'bytes');
    await page.click('.choice button', '5m');
    await page.read('.traffic td', key);
    assert.equal(await page.evaluate('location.hash'), '#traffic?by=keys&sort=bytes&window=5m');
    await page.read('[aria-label=Load] tbody tr:first-child .bar i[style*="100%"]');
    await page.read('[aria-label=Load] td:has(svg polyline[points])');
    await page.read('.plot[aria-label="Bytes per second, last 5 min"] canvas');
    await page.click('[aria-label=Load] a', key);
    assert.match(await page.evaluate('location.hash'), /^#keys\?in=\/traffic\/%3cb%3ehot/);
    await page.tab.goBack();
    await page.read('.choice button[aria-pressed=true]', 'bytes');
    await page.click('.choice button', 'members');
    await page.read('[aria-label=Load] th', 'Member');
    await page.read('[aria-label=Load] tr:nth-child(3) td', 'c');
  },

  async 'Leases tells the holder of a lock from its waiters'({ page, client }) {
    const ids = [0xc, 0xa, 0xb];
    for (const ID of ids) {
      await client.call('lease/grant', { ID, TTL: 600 });
      await client.call('kv/put', { key: btoa(`/queue/${ID.toString(16)}`), lease: ID });
    }
    await page.go('#leases?key=/queue/');
    await page.read('.leases .badge', 'Holder');
    assert.deepEqual(await page.readAll('.leases .badge'), [
      'Waiter 1 of 2',
      'Waiter 2 of 2',
      'Holder, 2 waiting',
    ]);
    for (const ID of ids) await client.call('lease/revoke', { ID });
  },

  async 'Cluster shows the etcd-ts release'({ page }) {
    await page.go('#cluster');
    await page.read('td small', `etcd-ts ${RELEASE}`);
  },

  async 'every page is accessible, in one theme per run'({ page, hasAuth }) {
    if (hasAuth) {
      await page.click('.theme');
      await page.tab.reload();
    }
    await page.read(`[data-theme=${hasAuth ? 'dark' : 'light'}]`);
    for (const [place, selector] of Object.entries(VIEWS)) {
      await page.go(`#${place}`);
      await page.read(selector);
      await page.assertAccessible();
    }
  },

  async 'a full database is compacted, defragmented on all members and disarmed'(stage) {
    const { page, client, ids, cluster } = stage;
    for (const memberID of ids.slice(1))
      await client.call('maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID });
    await page.go('#cluster');
    await page.read('.pulse', 'Database full');
    await page.read('.alarm', 'The database of b, c is full');
    await page.read('.alarm', 'below their quotas');
    assert.deepEqual(await page.readAll('.alarm .actions button'), ['Defragment', 'Disarm alarm']);
    await page.click('button', 'Compact');
    await page.submit('Compact');
    await page.read('.notice', 'Compacted revision');
    await assert.rejects(client.kv.get('a', { revision: 2 }), { reason: 'compacted' });
    await page.evaluate(
      `until(() => seen('h2', 'all 3')).then(() => seen('.alarm button', 'Defragment').click())`,
    );
    await page.submit('Defragment');
    await page.read('.notice', 'Defragmented');
    for (const member of cluster.members) await member.untilLogged(/finished defragment/, 30_000);
    await page.click('.alarm button', 'Disarm alarm');
    await page.submit('Disarm alarm');
    await page.read('.pulse', 'Healthy');
    await page.gone('dialog');
    await downloadSnapshot(stage);
  },

  async 'the leadership moves, also between two other members'(stage) {
    for (const index of [1, 2, 0]) await moveLeaderTo(stage, index);
  },

  async 'a member is added, promoted and removed'({ page, folder }, t) {
    const name = '<i>d';
    const member = newMember(t, {
      name,
      dataDir: join(folder, 'd'),
      discovery: [],
      flags: PATIENT_ELECTIONS,
    });
    await member.choosePorts();
    await page.go('#cluster');
    await page.click('button', 'Add member');
    await page.submit('Add member', { name, urls: 'no URL' });
    await page.read('dialog .complaint', 'URLs are invalid');
    await page.submit('Add member', { urls: member.peerUrl });
    const command = await page.read('dialog code', `--name '${name}'`);
    await page.click('dialog button', 'Close');
    await page.read('tr', 'Not started');
    member.spawn([
      `--initial-cluster=${/--initial-cluster '(.*)'/.exec(command)?.[1]}`,
      '--initial-cluster-state=existing',
    ]);
    await member.untilLogged(/ready to serve client requests/, 60_000);
    await page.clickInRow('', name, 'Promote');
    await page.submit('Promote');
    await page.read('.notice', `Promoted ${name}.`);
    await page.gone('tr', 'Learner');
    await page.clickInRow('', name, 'Remove');
    await page.submit('Remove member', { confirmation: name });
    await page.read('.page h2', 'all 3 members reachable');
    await member.ended(60_000);
  },

  async 'one member down is Degraded, two are No quorum, and it recovers'(stage) {
    const { page, cluster, ids, hasAuth, browser, url } = stage;
    await moveLeaderTo(stage, 0);
    await page.go('#overview');
    await cluster.member(2).kill9();
    await page.read('.pulse', 'Degraded');
    const incident = await page.read('.incident', 'Member c is unreachable');
    assert.match(
      incident,
      new RegExp(`ID ${hexOf(ids[2])} · Last contact \\d+ s ago.*Next step`, 's'),
    );
    await page.read('.finding', 'systemctl start etcd  # on member c');
    await page.assertAccessible();
    await page.go('#cluster');
    await page.clickInRow('', hexOf(ids[1]), 'Remove');
    await page.read('dialog .warning', 'would lose quorum. Restart or remove c first.');
    await page.click('dialog button', 'Cancel');
    await page.go('#overview');

    // A frozen member accepts connections and never responds.
    const pid = cluster.member(1).pid ?? assert.fail();
    process.kill(pid, 'SIGSTOP');
    await page.read('.pulse', 'No quorum');
    await page.tab.reload();
    assert.match(
      await page.read('.incident', 'reaches 1 of 3 voters'),
      // Only the stage with authentication has a backup.
      hasAuth
        ? /Restart the members.*Member a has revision \d+.*etcdutl recover --in-place DATA_DIR file:/s
        : /Restart the members.*Member a has revision \d+.*If there is a backup.*etcdutl recover --in-place DATA_DIR/s,
    );
    assert.equal(
      await page.read('.incident .steps li:last-child code'),
      'systemctl start etcd  # on member a',
    );
    assert.deepEqual(await page.readAll('tbody code'), ids.map(hexOf));
    await page.read('.chart canvas');
    await page.assertAccessible();
    await downloadSnapshot(stage);
    await page.go('#keys?key=/app/color');
    await page.read('.banner', 'Stale data');
    await page.read('.value-view', 'blue');
    await page.read('.tree [aria-current]', 'blue');
    assert.deepEqual(await page.readAll('.list-head button, .key-actions button'), [
      'Search',
      'Export',
    ]);
    if (hasAuth) {
      await page.click('button', 'Log out');
      await page.read('dialog', 'You cannot log in again');
      await page.click('dialog button', 'Cancel');
      const loggedOut = await ConsolePage.open(browser, `${url}/console/`);
      assert.match(
        await loggedOut.read('.incident', `${hexOf(ids[2])}: unreachable`),
        /^No quorum.*Restart the members/s,
      );
      await loggedOut.close(NETWORK_ERRORS);
    }

    process.kill(pid, 'SIGCONT');
    await page.read('.panel button', 'Edit');
    await page.gone('.banner');
    await page.read('.pulse', 'Degraded');
    if (!hasAuth) return;
    await page.go('#access');
    await page.click('button', 'Disable authentication');
    await page.submit('Disable', { confirmation: 'disable' });
    await page.read('h2', 'Authentication is disabled');
  },
};

const LONG_PREFIX = `/long/${'prefix'.repeat(10)}/`;
const LONG_KEY = `${LONG_PREFIX}${'name'.repeat(20)}`;
const LONG_KEY_VIEWS = {
  [`keys?key=${LONG_KEY}`]: '.value-view',
  'changes?in=/long/': '.event',
  'space?in=/long/': '[aria-label="Largest keys"] a',
  [`leases?key=${LONG_KEY}`]: '.leases a',
  'keys?in=/long/': '.tree .folder',
};

/** Controls outside the screen, containers that scroll sideways, and keys that are cut off. */
const CLIPPED = `[
  ...[...document.querySelectorAll('button, .button, nav a, input')]
    .filter((one) => one.getBoundingClientRect().right > innerWidth),
  ...[...document.querySelectorAll('html, main, nav, dialog, .table, .panel, .key, .folder')]
    .filter((one) => one.scrollWidth > one.clientWidth),
  ...[...document.querySelectorAll('.panel h2')]
    .filter((one) => one.scrollHeight > one.clientHeight),
].map((one) => one.tagName + ' ' + one.innerText.slice(0, 20))`;

/** With authentication, the header and the pages have the most buttons. */
export const PHONE_CASES: Cases = {
  async 'every page fits a phone, with all its actions and whole keys'({ page, client }, t) {
    for (const key of [LONG_KEY, `${LONG_KEY}s/a`, `${LONG_KEY}s/b`])
      await client.kv.put(key, 'value', { ttlSeconds: 3600 });
    await page.show({ width: 375, height: 667 });
    t.after(() => page.show({ width: 1280, height: 900 }));
    const clipped = {};
    const check = async (name: string, selector: string): Promise<void> => {
      await page.read(selector);
      const found = await page.evaluate(CLIPPED);
      if (String(found) !== '') Object.assign(clipped, { [name]: found });
    };
    for (const [place, selector] of Object.entries({ ...VIEWS, ...LONG_KEY_VIEWS })) {
      await page.go(`#${place}`);
      await check(place, selector);
    }
    await page.click('button', 'Delete prefix');
    await page.submit('Preview', { prefix: LONG_PREFIX });
    await check('Delete prefix', '.preview');
    await page.click('dialog button', 'Cancel');
    assert.deepEqual(clipped, {});
  },
};
