// The same page on the gateway of the real etcd, which a proxy puts behind it: whatever it shows,
// it shows there, too, except when revisions were written.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startCluster } from '../harness/cluster-processes.js';
import { OUR_ETCD, ROOT } from '../harness/oracles.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { fillStore, put } from '../harness/browser/demo-store.js';
import { PATIENT_ELECTIONS } from './stage.js';
import { startServer } from '../harness/built-server.js';
import { GO_ETCD, skip as noGo } from '../harness/go-etcd.js';
import { openBrowser, skip } from '../harness/browser/browser.js';

const TYPES: Readonly<Record<string, string>> = {
  html: 'text/html',
  js: 'text/javascript',
  css: 'text/css',
  svg: 'image/svg+xml',
};

/** Our files, and behind them everything that another server answers; the address. */
async function serveBefore(t: TestContext, port: number): Promise<string> {
  const server = http.createServer((request, response) => {
    const { url = '', method, headers } = request;
    const [, name] = /^\/console\/([\w.-]*)$/.exec(url) ?? [];
    const type = TYPES[name === '' ? 'html' : (name?.split('.')[1] ?? '')];
    if (name !== undefined && type !== undefined) {
      const file = join(ROOT, 'dist', 'bin', 'console', name === '' ? 'index.html' : name);
      response.setHeader('Content-Type', type).end(readFileSync(file));
      return;
    }
    const behind = http.request({ port, path: url, method, headers }, (answer) => {
      response.writeHead(answer.statusCode ?? 500, answer.headers);
      answer.pipe(response);
    });
    // The member is killed with the page's last poll in flight.
    behind.on('error', () => response.destroy());
    request.pipe(behind);
  });
  server.on('upgrade', (request, socket, head) => {
    const lines = request.rawHeaders.map((text, i) => text + (i % 2 === 0 ? ': ' : '\r\n'));
    const behind = net.connect(port, '127.0.0.1');
    behind.write(`GET ${request.url} HTTP/1.1\r\n${lines.join('')}\r\n`);
    behind.write(head);
    behind.pipe(socket).pipe(behind);
    for (const one of [behind, socket]) one.on('error', () => undefined);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/console/#keys`;
}

test('the console on the real etcd', { skip: skip || noGo }, async (t) => {
  const member = await startServer(t, { binary: GO_ETCD });
  await fillStore(member.clientUrl);
  const page = await ConsolePage.open(
    await openBrowser(t),
    await serveBefore(t, member.clientPort),
  );
  await page.click('.tree a', 'rate-limits.yaml');
  await page.read('.history', 'There are no earlier changes');
  assert.equal((await page.readAll('.timeline .gist'))[0], 'requests_per_second: 200 → 350');
  await page.click('.panel button', 'Edit');
  await page.type('textarea', 'none');
  await page.click('button', 'Put');
  await page.read('.value-view pre', 'none');
  await page.go('#changes?in=/service/');
  await page.read('.event', 'max_connections: 200 → 300');
  await put(member.clientUrl, '/service/new', 'x');
  await page.read('.event.created', '/service/new');
  // Without a digest, the page narrows its watch to the newest revisions.
  await page.go('#leases');
  for (let i = 0; i < 5; i++) await put(member.clientUrl, '/large', String(i).repeat(1_048_576));
  await page.go('#changes');
  await page.read('footer', 'Older changes are not loaded');
  assert.deepEqual(await page.readAll('.event .gist'), ['1.0 MB → 1.0 MB']);
  await page.go('#cluster');
  await page.read('.page h2', 'm1 is the leader of a single-member cluster');
  await page.click('button', 'Defragment');
  await page.submit('Defragment');
  await page.read('.notice', 'Defragmented: m1.');
  // It has none of the console's own routes.
  await page.close(/\/console\/(times|session|cluster|changes|defragment)/);
});

test('a Go etcd peer is reported and administered', {
  skip: skip || noGo,
}, async (t) => {
  const cluster = await startCluster(t, {
    binaries: [OUR_ETCD, GO_ETCD],
    flags: PATIENT_ELECTIONS,
  });
  const page = await ConsolePage.open(
    await openBrowser(t),
    `${cluster.member(0).clientUrl}/console/#cluster`,
  );
  await page.read('.pulse', 'Healthy');
  await page.clickInRow('', cluster.member(1).peerUrl, 'Defragment');
  await page.submit('Defragment');
  await page.read('.notice', 'Defragmented: b.');
  await cluster.member(1).untilLogged(/finished defragment/, 30_000);
  for (let move = 0; move < 2; move++) {
    const next = (await page.read('.page h2', 'is the leader')).startsWith('Member a') ? 'b' : 'a';
    await page.gone('td[colspan]');
    await page.click('button', 'Move leader');
    await page.submit('Move leader');
    await page.read('.notice', `Moved the leadership to ${next}.`);
    await page.read('.page h2', `${next} is the leader`);
  }
  await page.close(/status of 501/);
});
