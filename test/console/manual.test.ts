// The manual in a real browser: reading and searching it, and reaching it during an incident.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Browser, openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { startCluster } from '../harness/cluster-processes.js';
import { eventually } from '../harness/eventually.js';
import { OUR_ETCD } from '../harness/oracles.js';
import { REPORT_TITLES } from './report-titles.js';
import { NETWORK_ERRORS, PASSWORD } from './stage.js';

const PROCEDURE = 'Recover from quorum loss';
const DESK = { width: 1280, height: 900 };
const PANE = `document.querySelector('.manual-text')`;
const REQUESTED = `performance.getEntriesByType('resource').map(({ name }) => name)
  .filter((name) => name.includes('/console/manual'))`;
const UNTRUSTED_PAGE = `# Console

<script>alert(1)</script>

<img src=x onerror=alert(2)>

[link](javascript:alert(3)) ![remote](https://images.invalid/a.png) <b onclick=alert(4)>bold</b>

<!-- hidden -->
`;

/** The section with this heading is at the top of the text. */
async function assertShows(page: ConsolePage, heading: string): Promise<void> {
  const box = await page.find('.manual article :is(h2, h3, h4)', heading).boundingBox();
  const pane = await page.find('.manual-text').boundingBox();
  const offset = box.y - pane.y;
  assert.ok(offset >= 0 && offset < 80, `"${heading}" is ${offset} pixels below the top`);
}

async function withoutQuorum(t: TestContext, browser: Browser): Promise<void> {
  const binaries = [OUR_ETCD, OUR_ETCD, OUR_ETCD];
  const cluster = await startCluster(t, { binaries });
  const survivor = cluster.member(0);
  await cluster.member(1).kill9();
  await cluster.member(2).kill9();
  const page = await ConsolePage.open(browser, `${survivor.clientUrl}/console/`);

  await t.test('a finding of doctor leads to its procedure in one click', async () => {
    const finding = page.find('.finding', 'No quorum: 1 of 3 voters up');
    await finding.waitFor();
    assert.deepEqual(await page.evaluate(REQUESTED), []);
    await page.assertAccessible();
    await finding.getByRole('link', { name: PROCEDURE }).click();
    await assertShows(page, PROCEDURE);
    assert.match(await page.read('.manual section:focus'), /etcdutl recover --in-place DATA_DIR/);
    assert.equal(await page.read('.pulse'), 'No quorum');
  });

  await t.test('the open manual outlasts its member', async () => {
    await survivor.kill9();
    await page.read('.pulse', 'Unreachable');
    await page.go('#overview');
    await page.click('.incident a', PROCEDURE);
    await assertShows(page, PROCEDURE);
    await page.click('.manual article a', 'Recovery in detail');
    await page.read('.manual article > p', 'docs/internals/RESTORE.md');
  });
  await page.close(NETWORK_ERRORS);

  await t.test('a member that restarts without a quorum serves it', async () => {
    survivor.spawn();
    const url = `${survivor.clientUrl}/console/`;
    await eventually(async () => assert.equal((await fetch(url)).status, 200));
    const restarted = await ConsolePage.open(browser, `${url}#manual`);
    await restarted.read('.manual h2', 'etcd-ts manual');
    await restarted.close(NETWORK_ERRORS);
  });
}

async function withoutLogin(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  await ask(clientUrl, 'auth/user/add', { name: 'root', password: PASSWORD });
  await ask(clientUrl, 'auth/user/grant', { user: 'root', role: 'root' });
  await ask(clientUrl, 'auth/enable', {});
  const page = await ConsolePage.open(browser, `${clientUrl}/console/`);
  await page.read('.login');
  await page.click('.top a', 'Manual');
  await page.read('.manual h2', 'etcd-ts manual');
  await page.gone('.login');
  await page.click('.top a', 'Log in');
  await page.logIn('root', PASSWORD);
  await page.read('.tile');
  await page.close(NETWORK_ERRORS);
}

async function reading(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t);
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#manual`);

  await t.test('links lead to sections, and Back returns to the same line', async () => {
    await page.click('.manual summary', 'Operating');
    await page.click('.manual nav a', 'Recover from a disaster');
    await assertShows(page, 'Disaster recovery');
    await page.read('.cluster-label', 'm1');
    assert.match(await page.tab.title(), /^m1 \(.*\) · Disaster recovery, etcd-ts$/);
    assert.doesNotMatch(await page.read('.manual article'), /systemctl kill --signal KILL/);
    await page.evaluate(`${PANE}.scrollTop = 123`);
    await page.click('.manual td a', 'Undo the delete');
    await assertShows(page, 'Undo a mistake');
    await page.tab.goBack();
    await page.read('.manual h2', 'Disaster recovery');
    assert.equal(await page.evaluate(`${PANE}.scrollTop`), 123);
    // The second click does not change the URL.
    for (let click = 0; click < 2; click++) {
      await page.evaluate(`${PANE}.scrollTop = 0`);
      await page.click('.manual nav a', 'Replace a member');
      await page.read('.manual section:focus', 'Replace a member');
      await assertShows(page, 'Replace a member');
    }
    await page.tab.reload();
    await assertShows(page, 'Replace a member');
  });

  await t.test('it is accessible in both themes, and fits a phone', async () => {
    await page.assertAccessible();
    await page.show({ width: 375, height: 667, isDark: true });
    await page.read('[aria-label="Use the light theme"]');
    await page.click('.manual button', 'Contents');
    await page.read('.manual nav a', 'All pages');
    await page.assertAccessible();
    const overflowing = `[...document.querySelectorAll('html, main, nav, .manual-text')]
      .filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.tagName)`;
    assert.deepEqual(await page.evaluate(overflowing), []);
    await page.show(DESK);
  });

  await t.test('images load, and links out of docs/ have their files', async () => {
    await page.go('#manual?path=docs/operating/CONSOLE.md&section=leases');
    await page.evaluate('Promise.all([...document.images].map((image) => image.decode()))');
    assert.ok(await page.find('.manual img').evaluate((image) => image.naturalWidth > 0));
    await assertShows(page, 'Leases');
    await page.click('.top a', 'Manual');
    await page.click('.manual article a', 'architecture');
    await page.read('.manual h2', 'Architecture');
    await page.go('#manual?path=proto');
    await page.click('.manual article a', 'raftpb.proto');
    await page.read('.manual pre [data-token=keyword]', 'message');
  });

  await t.test('the keyboard searches, and opens a result', async () => {
    await page.tab.keyboard.press('/');
    await page.tab.keyboard.type('recover from quorum loss');
    await page.read('.manual-results li:first-child', 'DISASTER_RECOVERY.md');
    await page.read('.manual-results mark', 'quorum');
    await page.assertAccessible();
    await page.tab.keyboard.press('Enter');
    await page.read('.manual section:focus', PROCEDURE);
    await assertShows(page, PROCEDURE);
    await page.tab.goBack();
    await page.read('.manual-results li', PROCEDURE);
  });

  await t.test('the titles of public reports find their sections', async (own) => {
    const missed = [];
    for (const [wanted, titles] of Object.entries(REPORT_TITLES)) {
      for (const title of Object.values(titles)) {
        await page.go('#manual');
        await page.gone('.manual-results');
        await page.tab.fill('.search', title);
        await page.read('.manual-results li');
        const links = page.tab.locator('.manual-results li:nth-child(-n + 3) a');
        const found = (await links.evaluateAll((all) => all.map(({ hash }) => hash)))
          .map((hash) => new URLSearchParams(hash.split('?')[1]))
          .map((place) => `${place.get('path')}#${place.get('section')}`);
        if (!found.includes(wanted)) missed.push(title);
      }
    }
    own.diagnostic(`${missed.length} of 40 missed`);
    assert.ok(missed.length <= 8, missed.join('\n'));
  });

  await t.test('no line ends with the dashes of a flag', async () => {
    await page.go('#manual?path=docs/reference/OPTIONS.md');
    await page.read('.manual td code', '--quota-backend-bytes');
    await page.show({ width: 375, height: 667 });
    const lineCounts = await page.find('.manual article').evaluate((article) => {
      const counts = new Set();
      const texts = document.createTreeWalker(article, NodeFilter.SHOW_TEXT);
      while (texts.nextNode()) {
        for (const { index } of texts.currentNode.data.matchAll(/--\w/g)) {
          const range = new Range();
          range.setStart(texts.currentNode, index);
          range.setEnd(texts.currentNode, index + 3);
          counts.add(new Set([...range.getClientRects()].map(({ top }) => top)).size);
        }
      }
      return [...counts];
    });
    await page.show(DESK);
    assert.deepEqual(lineCounts, [1]);
  });

  await t.test('a result in a long table leads to its row', async () => {
    await page.type('.search', '--quota-backend-bytes');
    await page.click('.manual-results li:has-text("OPTIONS.md") a');
    const row = await page.find('tr[data-found]', '--quota-backend-bytes').boundingBox();
    assert.ok(row.y > 0 && row.y + row.height < DESK.height, `the row is at ${row.y}`);
  });

  await t.test('an unknown page or section is reported', async () => {
    await page.go('#manual?path=docs/README.md&section=nothing');
    await page.read('.manual .warning', 'no section “nothing”');
    await page.go('#manual?path=docs/DISASTER_RECOVERY.md');
    await page.click('.manual .empty a', 'Search for');
    await page.read('.manual-results li', 'docs/operating/DISASTER_RECOVERY.md');
  });

  await t.test('a failed load can be repeated, and HTML in a page is text', async () => {
    const responses = [
      { status: 503, body: 'try later' },
      { json: { texts: { 'a.md': UNTRUSTED_PAGE }, images: {} } },
    ];
    await page.tab.route('**/manual.json', (route) => route.fulfill(responses.shift()));
    await page.go('#manual?path=a.md');
    await page.tab.reload();
    await page.read('.empty', 'HTTP 503: try later');
    await page.click('.empty button', 'Try again');
    const text = await page.read('.manual article');
    assert.match(text, /<script>alert\(1\)<\/script>.*<img src=x.*remote <b onclick/s);
    assert.doesNotMatch(text, /hidden/);
    const active = '.manual article :is(script, img, b, a:not([href^="#manual"]))';
    assert.equal(await page.tab.locator(active).count(), 0);
  });
  await page.close(/status of 503.*manual\.json/);
}

test('the manual in the console', { skip }, async (t) => {
  const browser = await openBrowser(t);
  await t.test('without a quorum', (own) => withoutQuorum(own, browser));
  await t.test('without a login', (own) => withoutLogin(own, browser));
  await t.test('reading', (own) => reading(own, browser));
});
