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
function answerTo(options: HttpOptions, request: string): string {
  const door = new FrontDoor(options, silentLogger);
  const world = new RpcWorld({
    handle: (exchange) => {
      if (door.letsIn(exchange)) exchange.respond(204, [], new Uint8Array(0));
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

test('without lists everybody is let in, and may read', () => {
  const request = 'GET / HTTP/1.1\r\nHost: x\r\nOrigin: http://y';
  assert.equal(answerTo({}, request), '204 *');
  const all = { corsOrigins: ['http://a.example:80', '*'], hostWhitelist: ['*'] };
  assert.equal(answerTo(all, request), '204 *');
});

test('a browser that asks whether it may ask', () => {
  const request = 'OPTIONS /v3/kv/put HTTP/1.1\r\nHost: known.example\r\nOrigin: http://a.example';
  assert.equal(answerTo(OPTIONS, request), '200 http://a.example');
});

test('a request of an unlisted origin is refused before it runs', () => {
  const corsOrigins = ['https://ui.example', 'http://localhost:*', 'http://[::1]:*'];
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
      assert.equal(answerTo({ corsOrigins }, request), answer, request);
      assert.equal(answerTo({}, request), '204 *', request);
    }
  }
});
