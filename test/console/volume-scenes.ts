// The console on stores that are large or lopsided: what it downloads, and what it shows first.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import type { Browser } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask, base64, put } from '../harness/browser/demo-store.js';
import { startServer } from '../harness/built-server.js';

const MB = 1_000_000;

/** Forwards a port. `take` returns the bytes that the browser was sent since its last call. */
async function meter(t: TestContext, port: number): Promise<{ url: string; take(): number }> {
  let bytes = 0;
  const server = net.createServer((socket) => {
    const member = net.connect(port, '127.0.0.1');
    member.on('data', (chunk) => {
      bytes += chunk.length;
    });
    member.pipe(socket).pipe(member);
    socket.on('error', () => member.destroy());
    member.on('error', () => socket.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  const take = (): number => {
    const taken = bytes;
    bytes = 0;
    return taken;
  };
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, take };
}

/** The cases share a member and a tab. */
export async function volume(t: TestContext, browser: Browser): Promise<void> {
  const { clientUrl, clientPort } = await startServer(t);
  const { url, take } = await meter(t, clientPort);
  const page = await ConsolePage.open(browser, `${url}/console/#cluster`);
  await t.test('Space opens where the keys branch, with two levels', () =>
    lopsidedSpace(page, clientUrl),
  );
  await t.test('a lease is found by its key', () => manyLeases(page, clientUrl));
  await t.test('past and live changes are bounded in bytes', () =>
    largeHistory(page, clientUrl, take),
  );
  await page.close();
}

async function largeHistory(
  page: ConsolePage,
  clientUrl: string,
  take: () => number,
): Promise<void> {
  await page.go('#cluster');
  const value = base64('x'.repeat(2000));
  for (let batch = 0; batch < 120; batch++) {
    const success = Array.from({ length: 100 }, (_, i) => ({
      request_put: { key: base64(`/import/${batch}/${i}`), value },
    }));
    await ask(clientUrl, 'kv/txn', { success });
  }
  const assertBelow = (bytesMax: number, what: string): void => {
    const bytes = take();
    assert.ok(bytes < bytesMax, `${what}: ${bytes} bytes`);
  };
  take();
  await page.go('#changes');
  await page.read('.event', '/import/119/0');
  assertBelow(2 * MB, 'an import');
  await page.read('.events p', 'and 80 more keys in the same transaction');
  const footer = await page.read('footer', 'Older changes are not loaded');
  const newest = Number(await page.read('.event span'));
  const oldest = Number(/since revision (\d+)/.exec(footer)?.[1]);
  await page.click('button', 'Load older');
  await page.read('.event', `/import/${119 - (newest - oldest) - 1}/0`);
  assertBelow(2 * MB, 'the next page');

  // With the previous values, this revision is 33 MB of JSON.
  const range = { key: base64('/import/'), range_end: base64('/import0') };
  // Throttled lasts two seconds, so the page waits for it from before the delete.
  await page.evaluate(`void (window.throttled = until(() => seen('.badge', 'Throttled')))`);
  await ask(clientUrl, 'kv/deleterange', range);
  await page.evaluate('void (await window.throttled)');
  await page.read('.events p', 'and 11,980 more keys in the same transaction');
  await page.read('.badge', 'Live');
  assertBelow(8 * MB, 'a live deletion');

  await page.go('#cluster');
  for (let i = 0; i < 6; i++) await put(clientUrl, 'large', String(i).repeat(1_048_576));
  take();
  await page.go('#keys?in=other&key=large');
  await page.read('.history', 'There are no earlier changes');
  assert.equal((await page.readAll('.timeline .gist'))[0], '1.0 MB → 1.0 MB');
  assertBelow(4 * MB, 'the history of a large value');
}

async function lopsidedSpace(page: ConsolePage, clientUrl: string): Promise<void> {
  // kube-apiserver keeps this one key outside its prefix.
  await put(clientUrl, 'compact_rev_key', '1');
  for (const path of ['pods/shop', 'pods/blog', 'secrets/shop'])
    await put(clientUrl, `/registry/${path}/one`, 'x'.repeat(10_000));
  await page.go('#space');
  await page.read('.treemap a');
  assert.deepEqual(await page.readAll('.treemap b'), ['pods/', 'secrets/']);
  assert.deepEqual(
    await page.evaluate(`[...document.querySelectorAll('.treemap .cell')].map(({ hash }) => hash)`),
    ['pods/blog', 'pods/shop', 'secrets/shop'].map((path) => `#space?in=/registry/${path}/`),
  );
  await page.read('.page p', '16 B');
  await page.click('.breadcrumbs a', 'All keys');
  await page.read('[aria-label=Prefixes]', '(keys at this level)');
}

async function manyLeases(page: ConsolePage, clientUrl: string): Promise<void> {
  await Promise.all(
    Array.from({ length: 60 }, async (_, i) => {
      const id = String(0x1000 + i);
      await ask(clientUrl, 'lease/grant', { TTL: 600, ID: id });
      await put(clientUrl, `/nodes/Worker-${i}`, 'up', id);
    }),
  );
  for (let i = 0; i < 9; i++) await put(clientUrl, `/a/${i}`, '', String(0x1000 + 58));
  await page.go('#leases');
  await page.read('h2', '60 leases');
  for (const [filter, id, key] of [
    ['/nodes/Worker-59', '103b', '/nodes/Worker-59'],
    ['worker-58', '103a', '/nodes/Worker-58'],
    ['1039', '1039', '/nodes/Worker-57'],
  ]) {
    await page.type('.search', filter);
    await page.read('tbody tr:only-child', key);
    assert.deepEqual(await page.readAll('tbody code'), [id]);
  }
  await page.go('#keys?key=/nodes/Worker-56');
  await page.click('.facts a', '1038');
  await page.read('.leases tbody tr:only-child', '/nodes/Worker-56');
}
