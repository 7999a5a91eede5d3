// Who is let in by the name that it uses, and which pages may read the answer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import { silentLogger } from '../../base/log.js';
import { FrontDoor, type HttpOptions } from './front-door.js';

const OPTIONS = {
  corsOrigins: ['http://a.example:80', 'http://b.example:8080', 'https://[::1]:443'],
  hostWhitelist: ['known.example', '::1'],
};

/** The status, and the page that may read the answer. */
function answerTo(options: HttpOptions, request: string, needsLogin = false): string {
  const door = new FrontDoor(options, silentLogger);
  const world = new RpcWorld({
    handle: (exchange) => {
      if (door.letsIn(exchange, needsLogin)) exchange.respond(204, [], new Uint8Array(0));
    },
  });
  let received = '';
  const connection = world.connect();
  connection.start({
    onData: (bytes) => {
      received += latin1(bytes);
    },
    onEnd: () => undefined,
    onDrain: () => undefined,
    onClose: () => undefined,
  });
  connection.write([fromLatin1(`${request}\r\n\r\n`)]);
  world.settle();
  const status = /^HTTP\/1.1 (\d+)/.exec(received)?.[1];
  const origin = /^Access-Control-Allow-Origin: (.*)\r$/m.exec(received)?.[1];
  return `${status} ${origin ?? 'no page'}`;
}

const ROWS: readonly (readonly [host: string, origin: string, answer: string])[] = [
  ['known.example', '', '204 no page'],
  ['known.example:2379', '', '204 no page'],
  ['[::1]:2379', '', '204 no page'],
  ['[::1]', '', '421 no page'],
  ['Known.example', '', '421 no page'],
  ['evil.example', 'http://a.example', '421 no page'],
  ['known.example', 'http://a.example', '204 http://a.example'],
  ['known.example', 'http://a.example:80', '204 http://a.example:80'],
  ['known.example', 'https://a.example', '204 no page'],
  ['known.example', 'https://[::1]', '204 https://[::1]'],
  ['known.example', 'http://b.example', '204 no page'],
  ['known.example', 'http://b.example:8080', '204 http://b.example:8080'],
];

test('names of this member and origins of pages', () => {
  for (const [host, origin, answer] of ROWS) {
    const request = `GET /version HTTP/1.1\r\nHost: ${host}\r\nOrigin: ${origin}`;
    assert.equal(answerTo(OPTIONS, request), answer, `${host} ${origin}`);
  }
});

test('wildcards admit every name and origin', () => {
  const request = 'GET / HTTP/1.1\r\nHost: x\r\nOrigin: http://y';
  const all = { corsOrigins: ['http://a.example:80', '*'], hostWhitelist: ['*'] };
  assert.equal(answerTo(all, request), '204 *');
});

test('by default, only loopback origins are admitted', () => {
  const answer = (origin) =>
    answerTo({}, `POST /v3/kv/put HTTP/1.1\r\nHost: 10.0.0.1:2379\r\nOrigin: ${origin}`);
  for (const host of ['localhost', 'app.localhost:5173', '127.0.0.2:3000', '[::1]:80'])
    for (const origin of [`http://${host}`, `https://${host}`])
      assert.equal(answer(origin), `204 ${origin}`);
  for (const host of [
    'localhost.example',
    'xlocalhost',
    '127.0.0.1.example',
    '10.0.0.1',
    '0.0.0.0',
  ])
    assert.equal(answer(`http://${host}`), '403 no page', host);
  assert.equal(answer('null'), '403 no page');
  assert.equal(answer('http://10.0.0.1:2379'), '204 no page');
});

test('without TLS and a login, a browser needs a name that no other site can have', () => {
  const options = { advertisedHosts: ['member.example'], corsOrigins: ['http://app.example'] };
  const status = (host, headers, needsLogin = false) =>
    answerTo(options, `GET /v2/keys HTTP/1.1\r\nHost: ${host}\r\n${headers}`, needsLogin).slice(
      0,
      3,
    );
  const upgrade = 'Connection: Upgrade\r\nUpgrade: websocket\r\nOrigin: http://other.example';
  const chrome = 'User-Agent: Mozilla/5.0 (X11; Linux x86_64) Chrome/156';
  const disguised = 'Accept-Language: *\r\nConnection: keep-alive\r\nUser-Agent: node';
  for (const headers of [
    chrome,
    disguised,
    'Origin: http://other.example',
    `${upgrade}\r\n${chrome}`,
  ]) {
    assert.equal(status('other.example', headers), '421', headers);
    assert.equal(status('other.example', headers, true), '204', headers);
  }
  for (const host of [
    'localhost:1',
    'a.localhost',
    '10.0.0.1:1',
    '[::1]',
    '[::1]:1',
    'Member.example:1',
  ])
    assert.equal(status(host, chrome), '204', host);
  for (const host of ['localhost.example', 'xlocalhost', '10.0.0.1.example', 'app.example'])
    assert.equal(status(host, chrome), '421', host);
  for (const headers of [
    'User-Agent: curl/8\r\nConnection: keep-alive',
    'User-Agent: Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.4.1',
    'User-Agent: Mozilla/4.0 (compatible; Win32; WinHttp.WinHttpRequest.5)',
    'User-Agent: Deno/2\r\nAccept-Language: *',
    `${disguised}\r\nSec-Fetch-Mode: cors`,
    upgrade,
    // Through a proxy that ends TLS, and from a listed origin.
    `${chrome}\r\nSec-Fetch-Site: same-origin`,
    `${chrome}\r\nOrigin: https://other.example`,
    `${chrome}\r\nOrigin: http://app.example`,
  ])
    assert.equal(status('other.example', headers), '204', headers);
});

test('a browser that asks whether it may ask', () => {
  const request = 'OPTIONS /v3/kv/put HTTP/1.1\r\nHost: known.example\r\nOrigin: http://a.example';
  assert.equal(answerTo(OPTIONS, request), '200 http://a.example');
});

test('a request of an unlisted origin is refused before it runs', () => {
  const corsOrigins = ['https://ui.example', 'http://localhost:*', 'http://[::1]:*', 'app://ui'];
  const requests = [
    'POST /v3/kv/put HTTP/1.1',
    'POST /console/v3/kv/put HTTP/1.1',
    'DELETE /v2/keys/a HTTP/1.1',
    'GET /v2/keys/a HTTP/1.1',
    'GET /v3/watch HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket',
  ];
  for (const [headers, answer] of [
    ['Origin: https://other.example', '403 no page'],
    ['Origin: null', '403 no page'],
    ['Origin: http://member:8080', '403 no page'],
    ['Origin: http://localhost.example:80', '403 no page'],
    ['Origin: https://ui.example:8443', '403 no page'],
    ['Origin: https://other.example\r\nSec-Fetch-Site: same-site', '403 no page'],
    ['Origin: https://other.example\r\nX-Forwarded-Host: proxy', '403 no page'],
    ['Origin: https://ui.example', '204 https://ui.example'],
    ['Origin: http://localhost', '204 http://localhost'],
    ['Origin: app://ui', '204 app://ui'],
    ['Origin: app://other', '403 no page'],
    ['Origin: http://[::1]:5173', '204 http://[::1]:5173'],
    ['User-Agent: curl', '204 no page'],
    ['Sec-Fetch-Site: none', '204 no page'],
    ['Origin: http://member:2379', '204 no page'],
    ['Origin: https://proxy\r\nSec-Fetch-Site: same-origin', '204 no page'],
    ['Origin: http://proxy\r\nX-Forwarded-Host: proxy, inner', '204 no page'],
    ['Origin: http://proxy\r\nX-Etcd-Console: 1', '204 no page'],
  ]) {
    for (const start of requests) {
      const request = `${start}\r\nHost: member:2379\r\n${headers}`;
      assert.equal(answerTo({ corsOrigins }, request, true), answer, request);
      assert.equal(answerTo({ corsOrigins: ['*'] }, request, true), '204 *', request);
    }
  }
});

test('a request that the member has responded to does not run, and a refusal is audited', () => {
  const outcome = (options, fields, headers) => {
    const refusals = [];
    const door = new FrontDoor(options, silentLogger, (_, { message }) => refusals.push(message));
    const exchange = {
      method: 'POST',
      path: '/v2/keys',
      host: 'other.example',
      peer: { secure: false },
      ...fields,
      header: (name) => headers[name],
      headerAll: () => [],
      addHeaders: () => undefined,
      respond: () => undefined,
    };
    return door.letsIn(exchange, false) ? 'runs' : (/--[\w-]+/.exec(refusals[0])?.[0] ?? 'ends');
  };
  const listed = { hostWhitelist: ['known.example'] };
  const secure = { peer: { secure: true } };
  const own = { origin: 'http://other.example' };
  assert.equal(outcome(listed, {}, {}), '--host-whitelist');
  assert.equal(outcome(listed, secure, {}), 'runs');
  assert.equal(outcome({}, {}, own), '--host-whitelist');
  assert.equal(outcome({}, secure, own), 'runs');
  for (const method of ['POST', 'HEAD'])
    assert.equal(outcome({}, { method, host: '10.0.0.1' }, own), '--cors');
  assert.equal(outcome({}, { method: 'OPTIONS', host: '10.0.0.1' }, own), 'ends');
});
