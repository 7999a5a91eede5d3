// Undo after a delete, with keys that were written since, leases that ended, a compaction and a restore.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { Client } from '../../src/client/web/web.js';
import type { Browser } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { base64 } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';
import { NETWORK_ERRORS } from './stage.js';

export async function undo(t: TestContext, browser: Browser): Promise<void> {
  const server = await startServer(t, { flags: ['--max-txn-ops=50'] });
  const { clientUrl } = server;
  const client = new Client({ endpoints: clientUrl, timeoutMs: 60_000 });
  t.after(() => client.close());
  const textOf = async (key: string) => (await client.kv.get(key))?.text;
  const compact = async (): Promise<void> => {
    const { revision } = await client.kv.put('other', '');
    await client.call('kv/compaction', { revision });
  };
  await Promise.all(Array.from({ length: 150 }, (_, i) => client.kv.put(`/u/${i}`, `old ${i}`)));
  for (const [ID, name] of [
    [1, 'alive'],
    [2, 'ended'],
  ] as const) {
    await client.call('lease/grant', { ID, TTL: 600 });
    await client.call('kv/put', { key: base64(`/u/${name}`), lease: ID });
  }
  const page = await ConsolePage.open(browser, `${clientUrl}/console/#keys?in=/u/&key=/u/0`);
  const deleteKey = async (): Promise<void> => {
    await page.click('.panel button', 'Delete');
    await page.submit('Delete key');
    await page.read('.notice', 'Deleted /u/0.');
    // Until then the panel has the deleted version, which looks the same as a restored one.
    await page.read('.panel', 'Key not found.');
  };
  const deletePrefix = async (count: number): Promise<void> => {
    await page.click('button', 'Delete prefix');
    await page.submit('Preview');
    await page.submit('Delete keys', { confirmation: '/u/' });
    await page.read('.notice', `Deleted ${count} keys`);
  };

  await deleteKey();
  await compact();
  await page.click('.notice button', 'Undo');
  await page.read('.notice', 'Restored /u/0.');
  assert.equal(await textOf('/u/0'), 'old 0');

  await page.read('.value-view', 'old 0');
  await deleteKey();
  await client.kv.put('/u/0', 'newer');
  await page.click('.notice button', 'Undo');
  await page.read('dialog', 'Skipped 1 key that was written after the delete');
  await page.click('dialog button', 'Close');
  assert.equal(await textOf('/u/0'), 'newer');

  await deletePrefix(152);
  await client.kv.put('/u/77', 'newer');
  await client.kv.put('/u/added', 'newer');
  await client.call('lease/revoke', { ID: 2 });
  await page.click('.notice button', 'Undo');
  assert.match(
    await page.read('dialog[aria-label="Restored 150 of 152 keys"]'),
    /1 key that was written after.*\/u\/77.*1 key whose lease expired.*\/u\/ended/s,
  );
  await page.click('dialog button', 'Close');
  assert.deepEqual(
    await Promise.all(['77', 'added', '99', 'ended'].map((n) => textOf(`/u/${n}`))),
    ['newer', 'newer', 'old 99', undefined],
  );
  assert.equal((await client.kv.get('/u/alive'))?.lease, 1n);

  await deletePrefix(152);
  await compact();
  await page.click('.notice button', 'Undo');
  await page.read('dialog .complaint', 'has been compacted. Restored 0 of 152 keys.');
  await page.click('dialog button', 'Cancel');

  // A new history at the same address, in which the key has a lower revision.
  await client.kv.put('/u/0', 'lost');
  await client.kv.put('/u/1', 'lost');
  await page.go('keys?in=/u/&key=/u/0');
  await page.read('.value-view', 'lost');
  await deleteKey();
  await server.kill9();
  rmSync(server.dataDir, { recursive: true });
  // The notice disappears by itself, so the page waits for it from the start.
  await Promise.all([
    page.read('.notice', 'The cluster was restored or replaced'),
    server.start().then(() => client.kv.put('/u/1', 'restored')),
  ]);
  await page.gone('.notice button', 'Undo');
  await page.read('main', 'restored');
  await page.gone('main', 'lost');
  await page.close(NETWORK_ERRORS);
}
