// What the pages of other web sites can do to a member with default settings, in Chromium.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { test } from 'node:test';
import { startEtcd } from '../../src/embed/etcd.js';
import { openBrowser, skip, withTimeout } from '../harness/browser/browser.js';
import { OUR_ETCD, startServer } from '../harness/built-server.js';
import { freePort } from '../harness/member-process.js';
import { openClient } from '../harness/open-client.js';
import { startProxy } from '../harness/proxy-process.js';

async function servePage(t) {
  const server = http.createServer((_request, response) => response.end('a page'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return server.address().port;
}

/** Runs in the page. The writes need no preflight, so only the member can stop them. */
async function useMember(url) {
  const outcome = (request) =>
    request.then(
      (response) => response.status,
      () => 'hidden',
    );
  const body = JSON.stringify({ key: btoa('gateway'), value: btoa('v') });
  const form = new URLSearchParams({ value: 'v' });
  await outcome(fetch(`${url}/v3/kv/put`, { method: 'POST', mode: 'no-cors', body }));
  await outcome(fetch(`${url}/v2/keys/queue`, { method: 'POST', mode: 'no-cors', body: form }));
  const socket = new WebSocket(`${url.replace('http', 'ws')}/v3/watch`);
  return {
    socket: await new Promise((resolve) => {
      socket.onopen = socket.onerror = ({ type }) => resolve(type);
    }),
    range: await outcome(fetch(`${url}/v3/kv/range`, { method: 'POST', body })),
    v2: await outcome(fetch(`${url}/v2/keys/`)),
    metrics: await outcome(fetch(`${url}/metrics`)),
  };
}

const SERVED = { socket: 'open', range: 200, v2: 200, metrics: 200 };
const HIDDEN = { socket: 'error', range: 'hidden', v2: 'hidden', metrics: 'hidden' };
const MISDIRECTED = { socket: 'error', range: 421, v2: 421, metrics: 421 };

async function visit(browser, pageUrl, memberUrl) {
  const page = await browser.newPage();
  await page.goto(pageUrl);
  const outcomes = await withTimeout(page.evaluate(useMember, memberUrl));
  await page.close();
  return outcomes;
}

async function load(browser, url) {
  const response = await (await browser.newPage()).goto(url);
  return `${response.status()} ${await response.text()}`;
}

const named = (url, name) => url.replace(/\/\/[^:]+/, `//${name}`);

async function revisionOf(t, endpoints) {
  return (await openClient(t, { endpoints }).rpc.kv.range({ key: 'k' })).header.revision;
}

test('only loopback origins and those of --cors reach the keys', { skip }, async (t) => {
  const [port, browser] = await Promise.all([servePage(t), openBrowser(t)]);
  const { clientUrl } = await startServer(t, { flags: ['--enable-v2'] });
  await using embedded = await startEtcd({ enableV2: true });
  for (const url of [clientUrl, embedded.endpoints[0]]) {
    assert.deepEqual(await visit(browser, `http://other.test:${port}`, url), HIDDEN);
    assert.equal(await revisionOf(t, url), 1);
    assert.deepEqual(await visit(browser, `http://localhost:${port}`, url), SERVED);
    assert.equal(await revisionOf(t, url), 3);
  }
  const open = await startServer(t, { flags: ['--enable-v2', '--cors=http://other.test:*'] });
  assert.deepEqual(await visit(browser, `http://other.test:${port}`, open.clientUrl), SERVED);
});

test('a page whose name resolves to the member is refused on each port', { skip }, async (t) => {
  const browser = await openBrowser(t);
  for (const cors of [[], ['--cors=https://app.example'], ['--cors=*']]) {
    const metricsUrl = `http://127.0.0.1:${await freePort()}`;
    const flags = ['--enable-v2', ...cors, `--listen-metrics-urls=${metricsUrl}`];
    const { clientUrl, peerUrl } = await startServer(t, { flags });
    const rebound = named(clientUrl, 'other.test');
    assert.deepEqual(await visit(browser, rebound, rebound), MISDIRECTED);
    assert.equal(await revisionOf(t, clientUrl), 1);
    assert.match(await load(browser, `${named(metricsUrl, 'other.test')}/metrics`), /^421 /);
    assert.match(await load(browser, `${metricsUrl}/metrics`), /^200 /);
    for (const url of [peerUrl, named(peerUrl, 'other.test')])
      assert.match(await load(browser, `${url}/members`), /^403 this is the peer port/);
    assert.equal((await fetch(`${peerUrl}/members`)).status, 200);
    const request = http.get(`${clientUrl}/v2/keys/`, { headers: { host: 'other.test' } });
    const [response] = await once(request, 'response');
    assert.equal(response.resume().statusCode, 200);
  }
});

test('the console works under another name in each way that the member offers', {
  skip,
}, async (t) => {
  const browser = await openBrowser(t);
  const consoleOf = ({ clientUrl }) => load(browser, `${named(clientUrl, 'etcd.test')}/console/`);
  const plain = await startServer(t, { flags: ['--bcrypt-cost=4'] });
  const [advice] = /--host-whitelist=\S+/.exec(await consoleOf(plain));
  for (const flag of [advice, '--advertise-client-urls=http://etcd.test:2379']) {
    const member = await startServer(t, { flags: ['--enable-v2', flag] });
    const url = named(member.clientUrl, 'etcd.test');
    assert.match(await consoleOf(member), /^200 /);
    assert.deepEqual(await visit(browser, `${url}/version`, url), SERVED);
    assert.equal((await fetch(`${member.clientUrl}/health`)).status, 200);
  }
  const { auth } = openClient(t, { endpoints: plain.clientUrl }).rpc;
  await auth.userAdd({ name: 'root', password: 'p' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable();
  assert.match(await consoleOf(plain), /^200 /);
});

test("the gRPC proxy does not show a member's metrics under another name", { skip }, async (t) => {
  const [browser, { clientUrl }] = await Promise.all([openBrowser(t), startServer(t)]);
  const flags = ['--advertise-client-url=proxy.test:23790'];
  const proxy = await startProxy(t, OUR_ETCD, {
    kind: 'grpc-proxy',
    endpoints: [clientUrl],
    flags,
  });
  const url = `http://${proxy.address}/metrics`;
  assert.match(await load(browser, named(url, 'other.test')), /^421 /);
  for (const name of ['proxy.test', 'localhost'])
    assert.match(await load(browser, named(url, name)), /^200 /);
});
