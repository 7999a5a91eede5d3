// The console with mutual TLS and authentication, in a browser whose certificate has a common name.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { type Browser, runInTab } from '../harness/browser/browser.js';
import { ConsolePage } from '../harness/browser/console-page.js';
import { ask, base64, put } from '../harness/browser/demo-store.js';
import { caPem, clientKeyPem, clientPem } from '../harness/certificates.js';
import { startSecurely } from '../harness/secure-server.js';
import { NETWORK_ERRORS, PASSWORD } from './stage.js';

async function post(url: string, body: object, headers = {}): Promise<string> {
  const options = { method: 'POST', headers, ca: caPem, cert: clientPem, key: clientKeyPem };
  const request = https.request(url, { ...options, agent: false }).end(JSON.stringify(body));
  const [response] = await once(request, 'response');
  return `${response.statusCode} ${await text(response)}`;
}

export async function mutualTls(t: TestContext, browser: Browser): Promise<void> {
  const { member, url } = await startSecurely(t, (folder) => [
    `--trusted-ca-file=${folder}/ca.pem`,
    '--client-cert-auth',
    '--bcrypt-cost=4',
  ]);
  await put(member.clientUrl, 'color', 'blue');
  // Over gRPC, the certificate alone has the root role.
  for (const name of ['root', 'test-client']) {
    await ask(member.clientUrl, 'auth/user/add', { name, password: PASSWORD });
    await ask(member.clientUrl, 'auth/user/grant', { user: name, role: 'root' });
  }
  await ask(member.clientUrl, 'auth/enable', {});

  const page = await ConsolePage.open(browser, `${url}/console/#keys?key=color`);
  await page.logIn('root', PASSWORD);
  await page.read('.panel .badge', 'Live');
  await page.click('button', 'Edit');
  await page.type('textarea', 'red');
  await page.click('button', 'Put');
  await page.read('.timeline', 'blue → red');
  await page.click('a', 'Cluster');
  await page.read('td', 'Server certificate expires 2126-10-28');

  const login = { name: 'root', password: PASSWORD };
  assert.match(await post(`${url}/v3/auth/authenticate`, login), /^400 CommonName of client/);
  const key = base64('color');
  for (const [route, request] of Object.entries({
    'kv/range': { key },
    'kv/put': { key },
    'lock/lock': { name: key },
    'auth/user/list': {},
  })) {
    assert.match(await post(`${url}/console/v3/${route}`, request), /user name is empty/, route);
  }
  for (const [headers, refusal] of [
    [{ 'sec-fetch-site': 'same-site' }, /^403.*cross-site/],
    [{ origin: 'http://localhost:1' }, /^403.*cross-site/],
    [{ origin: 'null' }, /^403.*not in --cors/],
  ]) {
    const response = await post(`${url}/console/v3/auth/authenticate`, login, headers);
    assert.match(response, refusal);
  }
  // The member under another name is another origin, and the browser sends the certificate.
  const openSocket = `new Promise((resolve) => Object.assign(
    new WebSocket('${url.replace('https', 'wss')}/console/v3/watch'),
    { onopen: () => resolve('open'), onerror: () => resolve('refused') }))`;
  assert.equal(await page.evaluate(openSocket), 'open');
  const otherOrigin = `${url.replace('127.0.0.1', 'localhost')}/version`;
  assert.equal(await runInTab(browser, otherOrigin, openSocket), 'refused');
  await page.close(NETWORK_ERRORS);
}
