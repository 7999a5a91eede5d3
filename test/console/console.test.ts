// The web console in a real browser, on the built server: what somebody wants to know at night,
// what he changes then, and what others have put there to harm him.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { OUR_ETCD, startServer } from '../harness/built-server.js';
import { MemberProcess } from '../harness/member-process.js';
import { temporaryFolder } from '../harness/folders.js';
import { type Browser, openBrowser, skip } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask, base64, fillStore, put, remove } from '../harness/browser/demo-store.js';
import { installCertificates } from '../harness/browser/certificate-store.js';
import { requireTool } from '../harness/required-tools.js';
import { mutualTls } from './certificate-scene.js';
import { firstVisit } from './first-visit-scenes.js';
import { undo } from './undo-scene.js';
import { volume } from './volume-scenes.js';

type Scene = (t: TestContext, browser: Browser) => Promise<void>;

/** The browser complains of every request that the server refuses. */
const REFUSED = /status of 40[03]/;
const PHONE = { width: 390, height: 844 };
const COMPACTED = 'History before revision';

async function browsing(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t);
  await fillStore(clientUrl);
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#keys`);
  await page.read('.tree a', 'web-config');
  await page.type('.search', '/registry/dep');
  await page.read('.summary', '1 key under /registry/deployments/shop/');
  await page.click('.tree a', 'web');
  const value = await page.read('pre', 'kind: Deployment');
  assert.match(value, /^spec:\n {2}replicas: 3\n/m);
  assert.match(await page.read('.facts', 'kubectl-edit'), /Version\n\n?4/);

  await page.read('.history', 'There are no earlier changes');
  const [last, before] = await page.readAll('.timeline li');
  assert.match(last ?? '', /^replicas: 2 → 3, image: …1\.25\.0 → …1\.24\.0\s.*by kubectl-edit$/s);
  assert.match(before ?? '', /^image: …1\.24\.0 → …1\.25\.0.*by argocd-controller$/s);
  await page.click('.timeline a', '→ …1.25.0');
  assert.match(await page.read('.diff ins', 'image'), /^ +image: registry.*:1\.25\.0$/m);

  // A place is its address.
  const place = String(await page.evaluate('location.hash'));
  assert.equal(place, '#keys?in=/registry/dep&key=/registry/deployments/shop/web&change=20');
  const opened = await ConsolePage.open(browser, `${clientUrl}/console/${place}`, PHONE);
  await opened.read('.diff ins', 'image');
  const top = `document.querySelector('.open').getBoundingClientRect().top`;
  assert.ok(Number(await opened.evaluate(top)) < PHONE.height / 2, 'what was opened is seen');
  await opened.close();
  await page.go('#keys?in=/service/pg-main/&key=/service/pg-main/leader');
  await page.read('pre', 'pg-1');
  await page.read('.history', 'There are no earlier changes');
  assert.deepEqual(await page.readAll('.timeline .gist'), ['pg-1', 'was pg-0', 'pg-0']);

  // The store as it was while pg-0 was lost.
  await page.click('.timeline a', 'was pg-0');
  await page.click('.inside a', 'Browse keys at this revision');
  await page.read('.past', 'Viewing the keyspace at revision 41');
  await page.read('.panel', 'The key did not exist at this revision.');
  assert.deepEqual(await page.readAll('.key-actions button'), [], 'the past cannot be changed');
  await page.click('.past button', '‹');
  await page.read('pre', 'pg-0');
  await page.click('.past a', 'Back to latest');
  await page.read('pre', 'pg-1');

  // All that happens, as it happens.
  await page.go('#changes?in=/service/');
  await page.read('.event', 'max_connections: 200 → 300');
  await put(clientUrl, '/service/pg-main/failover', '{"leader":"pg-2"}');
  await page.read('.event.created', '/service/pg-main/failover');
  await page.click('button', 'Pause');
  await page.read('.badge', 'Not live');
  await put(clientUrl, '/service/pg-main/failover', 'none');
  await page.click('button', 'Resume');
  await page.click('button', 'By key');
  await page.read('.event', '/service/pg-main/failover × 2');
  await page.close();
}

async function changing(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t);
  const key = 'flags/search';
  for (const value of ['off', '10%', '50%']) await put(clientUrl, key, value);
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#keys?key=${key}`);
  const valueNow = async (): Promise<string> => {
    const { kvs } = (await ask(clientUrl, 'kv/range', { key: base64(key) })) as {
      kvs?: readonly { readonly value: string }[];
    };
    return kvs?.[0] === undefined ? 'no key' : atob(kvs[0].value);
  };

  await page.click('button', 'Edit');
  await page.type('textarea', '100%');
  await put(clientUrl, key, '0%');
  await page.read('.timeline', '50% → 0%');
  await page.click('button', 'Put');
  await page.read('.warning', 'Another client modified this key. Nothing was written');
  assert.equal(await valueNow(), '0%');
  assert.deepEqual(await page.readAll('.editor .diff > *'), ['0%\n', '100%\n']);
  await page.click('button', 'Put and overwrite');
  await page.read('.timeline', '0% → 100%');
  assert.equal(await valueNow(), '100%');

  await page.click('.panel button', 'Delete');
  await page.click('dialog button', 'Delete key');
  await page.read('.panel', 'Key not found.');
  await page.gone('dialog');
  assert.equal(await valueNow(), 'no key');
  await page.click('.timeline a', 'was 100%');
  await page.click('.inside button', 'Restore deleted value');
  await page.submit('Restore');
  await page.gone('dialog');
  await page.read('.value-view pre', '100%');
  await page.click('.timeline a', 'off → 10%');
  await page.click('.inside button', 'Restore this value');
  await page.submit('Restore');
  await page.read('.timeline', '100% → 10%');
  await page.gone('dialog');
  assert.equal(await valueNow(), '10%');

  await page.go('#keys?in=flags/');
  await page.click('button', 'New key');
  await page.type('.editor input', 'flags/new');
  await page.type('textarea', 'on');
  await page.click('button', 'Put new key');
  await page.read('.panel h2', 'flags/new');
  await page.close();
}

async function compaction(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t);
  for (const value of ['a', 'b', 'c', 'd']) await put(clientUrl, 'kept', value);
  await put(clientUrl, 'gone', 'x');
  await remove(clientUrl, 'gone');
  await put(clientUrl, 'gone', 'y');
  await put(clientUrl, 'other', '1');
  await ask(clientUrl, 'kv/compaction', { revision: 7, physical: true });
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#keys?key=kept`);
  await page.read('.history', `${COMPACTED} 7 has been compacted.`);
  const oldest = await page.read('.timeline li');
  assert.match(
    oldest,
    /version 4; the previous value is compacted. Compaction removed 3 older versions/,
  );
  await page.go('#keys?key=gone');
  await page.read('.panel pre', 'y');
  await page.read('.history', `${COMPACTED} 7 has been compacted.`);
  // Revision 7 was the deletion: that it happened is still known, not of what.
  assert.deepEqual(await page.readAll('.timeline .gist'), ['y', 'deleted']);
  await page.go('#keys?at=3');
  await page.read('.summary', 'This revision has been compacted');
  await page.close(REFUSED);
}

/** Key → what is seen of it. */
const HOSTILE: readonly (readonly [key: string | Uint8Array, shown: string])[] = [
  ['<img src=x onerror=alert(1)>', '<img src=x onerror=alert(1)>'],
  ['</script><script>alert(1)</script>', '</script><script>alert(1)</script>'],
  ['javascript:alert(1)', 'javascript:alert(1)'],
  ['a\x1b[2J\n', 'a\\x1b[2J\\x0a'],
  ['safe\u202egnp.exe', 'safe\\u{202e}gnp.exe'],
  [Buffer.from([0xff, 0, 0xfe]), '\\xff\\x00\\xfe'],
];

async function hostility(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t);
  for (const [key] of HOSTILE) await put(clientUrl, key, key);
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#keys`);
  for (const [key, shown] of HOSTILE) {
    await page.click('.tree a', shown.slice(shown.indexOf('/') + 1));
    assert.equal(await page.read('.panel h2', shown), shown);
    const isText = typeof key === 'string' && !key.includes('\x1b');
    await page.read('.panel pre', isText ? shown : '00000000 ');
    await page.read('.history', 'There are no earlier changes');
  }
  assert.equal(await page.evaluate('document.images.length + document.scripts.length'), 2);

  await put(clientUrl, 'empty', '');
  const line = `${'x'.repeat(99)}\n`;
  await put(clientUrl, 'large', line.repeat(10_400));
  await page.go('#keys?key=empty');
  await page.read('.panel', 'The value is empty.');
  await page.go('#keys?key=large');
  await page.click('.panel button', 'Show full value: 1.0 MB');
  assert.equal(await page.evaluate(`document.querySelector('pre').textContent.length`), 1_040_000);
  await page.close();
}

async function size(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl } = await startServer(t, { flags: ['--max-txn-ops=20000'] });
  const value = base64('1');
  for (let part = 0; part < 100_000; part += 20_000) {
    const success = Array.from({ length: 20_000 }, (_, i) => {
      const number = String(part + i).padStart(6, '0');
      const kind = (part + i) % 40;
      return { request_put: { key: base64(`/registry/kind-${kind}/ns/object-${number}`), value } };
    });
    await ask(clientUrl, 'kv/txn', { success });
  }
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#keys`);
  await page.read('.summary', '100,000 keys under /registry/');
  assert.equal((await page.readAll('.folder')).length, 40);
  assert.equal((await page.readAll('.folder'))[7], 'kind-15/2,500');
  await page.click('.folder', 'kind-15/');
  await page.read('.tree a', 'object-000015');
  const told = `performance.getEntriesByType('resource').filter(({ name }) => name.includes('/v3/'))
    .reduce((sum, { transferSize }) => sum + transferSize, 0)`;
  const toldBytes = Number(await page.evaluate(told));
  assert.ok(toldBytes < 200_000, `${toldBytes} bytes`);
  await page.close();
}

async function learner(t: TestContext, browser: Browser): Promise<void> {
  const voter = await startServer(t);
  const member = new MemberProcess({
    binary: OUR_ETCD,
    name: 'm2',
    dataDir: join(temporaryFolder(t, 'learner'), 'data'),
    discovery: [],
  });
  await member.choosePorts();
  await ask(voter.clientUrl, 'cluster/member/add', { peerURLs: [member.peerUrl], isLearner: true });
  member.spawn([
    `--initial-cluster=m1=${voter.peerUrl},m2=${member.peerUrl}`,
    '--initial-cluster-state=existing',
  ]);
  try {
    await member.untilLogged(/ready to serve client requests/, 60_000);
    const page = await ConsolePage.open(browser, `${member.clientUrl}/console/`);
    await page.read('tr', 'Learner');
    await voter.kill9();
    await page.read('.pulse', 'No quorum');
    // The page can request the voter's samples or hash while the voter is being killed.
    await page.close(/status of 503.*\/console\/(history|hash)\?/);
  } finally {
    await member.kill9();
  }
}

async function readReplica(t: TestContext, browser: Browser): Promise<void> {
  const voter = await startServer(t);
  const dataDir = join(temporaryFolder(t, 'replica'), 'data');
  const replica = new MemberProcess({ binary: OUR_ETCD, name: 'm2', dataDir, discovery: [] });
  try {
    await replica.start([`--join=${voter.clientUrl}`, '--read-replica']);
    const page = await ConsolePage.open(browser, `${voter.clientUrl}/console/#cluster`);
    await page.read('tr', 'Read replica');
    assert.doesNotMatch(await page.read('tr', 'Remove'), /Promote|Learner/);
    await page.close();
  } finally {
    await replica.kill9();
  }
}

const SCENES: Readonly<Record<string, Scene>> = {
  'what is in a key, what was there before, and everything then': browsing,
  'a change never goes over another one unseen': changing,
  'what has been compacted is said to be': compaction,
  'keys and values are only ever text': hostility,
  'a hundred thousand keys are not read': size,
  'a learner reports that the voters are gone': learner,
  'a read replica is labeled, and has no Promote button': readReplica,
  'a first visit': firstVisit,
  'large and lopsided stores': volume,
  'Undo restores deleted keys and overwrites nothing': undo,
};

test('the console', { skip }, async (t) => {
  const noStore = requireTool('pk12util');
  const browser = await openBrowser(t, noStore ? undefined : installCertificates);
  for (const [name, scene] of Object.entries(SCENES)) {
    await t.test(name, (own) => scene(own, browser));
  }
  await t.test('a password logs in with mutual TLS', { skip: noStore }, (own) =>
    mutualTls(own, browser),
  );
});
