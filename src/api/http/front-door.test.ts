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
