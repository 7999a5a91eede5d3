// The files of the console as the server gives them out: few, small, and with headers that let
// nothing else run; where the gateway is closed there are none.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../harness/built-server.js';
import { put } from '../harness/browser/demo-store.js';

const FILES = ['', 'console.js', 'console.css', 'icon.svg'];
/** As transferred, with gzip. */
const BYTES_MAX = { firstLoad: 168_000, onDemand: 36_000 };
const BROWSER_ACCEPT = 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8';
const NOT_FOUND = '404 null 404 page not found\n';

/** The status, the Location header and the body. */
async function rootResponse(url: string, accept: string, method = 'GET'): Promise<string> {
  const response = await fetch(`${url}/`, { method, headers: { accept }, redirect: 'manual' });
  return `${response.status} ${response.headers.get('location')} ${await response.text()}`;
}

test('the files of the console', async (t) => {
  const { clientUrl } = await startServer(t);
  const sizes = { firstLoad: 0, onDemand: 0 };
  const firstLoad = new Set(FILES);
  const chunks = new Set(['console.js']);
  for (const chunk of chunks) {
    const script = await (await fetch(`${clientUrl}/console/${chunk}`)).text();
    // The manual is loaded only on request.
    for (const [, name] of script.matchAll(/"\.\/(?!manual)([\w-]+\.js)"/g)) chunks.add(name);
    if (!firstLoad.has(chunk)) continue;
    for (const [, name] of script.matchAll(/(?:from|import)"\.\/([\w-]+\.js)"/g))
      firstLoad.add(name);
  }
  assert.ok([...chunks].some((name) => name.startsWith('syntax')));
  for (const name of new Set([...FILES, ...chunks])) {
    const answer = await fetch(`${clientUrl}/console/${name}`);
    assert.equal(answer.headers.get('content-encoding'), 'gzip');
    const part = firstLoad.has(name) ? 'firstLoad' : 'onDemand';
    sizes[part] += Number(answer.headers.get('content-length') ?? Number.NaN);
    const plain = await fetch(answer.url, { headers: { 'accept-encoding': 'identity' } });
    assert.equal(plain.headers.get('content-encoding'), null);
    assert.equal(await answer.text(), await plain.text());
    assert.equal(answer.status, 200);
    const policy = answer.headers.get('content-security-policy') ?? '';
    assert.match(policy, /^default-src 'none'; script-src 'self'; style-src 'self'; /);
    assert.ok(policy.includes(`connect-src 'self' ${clientUrl};`) && !policy.includes('unsafe'));
    assert.equal(answer.headers.get('x-frame-options'), 'DENY');
    assert.equal(answer.headers.get('x-content-type-options'), 'nosniff');
    assert.equal(answer.headers.get('referrer-policy'), 'no-referrer');
    const headers = { 'if-none-match': answer.headers.get('etag') ?? '' };
    const again = await fetch(`${clientUrl}/console/${name}`, { headers });
    assert.deepEqual([again.status, await again.text()], [304, '']);
  }
  t.diagnostic(JSON.stringify(sizes));
  for (const [part, bytes] of Object.entries(sizes))
    assert.ok(bytes < BYTES_MAX[part], `${part}: ${bytes} bytes`);

  const statusOf = async (path: string, method = 'GET'): Promise<number> =>
    (await fetch(`${clientUrl}${path}`, { method, redirect: 'manual' })).status;
  assert.equal(await statusOf('/console'), 307);
  assert.equal(await statusOf('/console/', 'HEAD'), 200);
  assert.equal(await statusOf('/console/', 'POST'), 405);
  for (const path of [
    '/',
    '/console/main.ts',
    '/console/%2e%2e/etcd.cjs',
    '/console/constructor',
  ]) {
    assert.equal(await statusOf(path), 404, path);
  }

  for (const accept of [BROWSER_ACCEPT, 'application/json, TEXT/HTML; q=0.5'])
    assert.equal(await rootResponse(clientUrl, accept), '307 console/ ', accept);
  for (const accept of ['*/*', 'text/*', 'application/json', 'text/html;q=0, */*'])
    assert.equal(await rootResponse(clientUrl, accept), NOT_FOUND, accept);
  assert.equal(await rootResponse(clientUrl, BROWSER_ACCEPT, 'POST'), NOT_FOUND);
  assert.equal(await rootResponse(`${clientUrl}/other`, BROWSER_ACCEPT), NOT_FOUND);
});

test('times of revisions', async (t) => {
  const { clientUrl } = await startServer(t);
  const startMs = Date.now();
  await put(clientUrl, 'a', '1');
  for (;;) {
    const answer = await fetch(`${clientUrl}/console/times`);
    const { oldest, times } = (await answer.json()) as {
      readonly oldest: number;
      readonly times: readonly (readonly [revision: number, wallMs: number])[];
    };
    assert.equal(oldest, 1);
    const [revision, wallMs = 0] = times.at(-1) ?? [];
    if (revision !== 2) continue;
    assert.ok(wallMs >= startMs - 1000 && wallMs <= Date.now());
    return;
  }
});

test('no console without the gateway', async (t) => {
  const { clientUrl } = await startServer(t, { flags: ['--enable-grpc-gateway=false'] });
  for (const name of [...FILES, 'manual.json', 'times', 'session', 'cluster', 'history']) {
    assert.equal((await fetch(`${clientUrl}/console/${name}`)).status, 404);
  }
  assert.equal(await rootResponse(clientUrl, BROWSER_ACCEPT), NOT_FOUND);
});
