// The gateway from pages in a real browser: of an origin that `--cors` names, and of another one.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startServer } from '../../harness/built-server.js';
import { openBrowser, runInTab, skip } from '../../harness/browser/browser.js';
import { openClient } from '../../harness/open-client.js';
import { ROOT } from '../../harness/oracles.js';

/** Serves the page; its port. */
async function servePage(t: TestContext): Promise<number> {
  const page = readFileSync(join(ROOT, 'test/interop/clients/gateway-page.html'));
  const server = http.createServer((_request, response) => {
    response.setHeader('Content-Type', 'text/html').end(page);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

test('a page calls, watches, and is kept out where it is not named', { skip }, async (t) => {
  const port = await servePage(t);
  const { clientUrl } = await startServer(t, { flags: [`--cors=http://127.0.0.1:${port}`] });
  const browser = await openBrowser(t);
  const screenshot = process.env.SCREENSHOT;
  const query = `?server=${encodeURIComponent(clientUrl)}`;
  const allowed = await runInTab(browser, `http://127.0.0.1:${port}/${query}`, 'run()', screenshot);
  assert.deepEqual(allowed, {
    'put and get': 'first',
    'watch by fetch': 'second',
    'watch by WebSocket': 'third',
  });
  // The same page under another name is another origin.
  const refused = await runInTab(browser, `http://localhost:${port}/${query}`, 'run()');
  assert.deepEqual(refused, {
    'put and get': 'TypeError',
    'watch by fetch': 'TypeError',
    'watch by WebSocket': 'Error',
  });
  assert.equal((await openClient(t, { endpoints: clientUrl }).kv.get('page')).version, 3);
});
