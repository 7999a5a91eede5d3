// Mutated HTTP/1 streams: the reader never throws, reports the same however the bytes are split,
// and accepts no header that could smuggle a second message.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1, latin1 } from '../../../src/base/bytes.js';
import { Http1Reader } from '../../../src/wire/http1.js';
import { fuzz, pick, wound } from '../../harness/inputs/inputs.js';
import { SEED } from '../../harness/run-settings.js';

const START_LINES = {
  request: ['GET /health?a=%20 HTTP/1.1', 'POST http://h/v3/kv/put HTTP/1.1', 'OPTIONS * HTTP/1.0'],
  response: ['HTTP/1.1 200 OK', 'HTTP/1.0 404 Not Found', 'HTTP/1.1 204 ', 'HTTP/1.1 100 Continue'],
};
const BODIES = [
  '\r\n',
  'Content-Length: 0\r\n\r\n',
  'Content-Length: 11\r\n\r\n{"key":"a"}',
  'content-length: 2\nContent-Length: 2\n\nab',
  'Transfer-Encoding: chunked\r\n\r\n3;x=y\r\nabc\r\nA\r\n0123456789\r\n0\r\nTrailer: 1\r\n\r\n',
  'Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n',
];

function read(kind, bytes, nextSize) {
  const result = { messages: [], problem: undefined };
  const reader = new Http1Reader(kind, {
    onHead: (head) => {
      result.messages.push({ head, body: '', isComplete: false });
      return true;
    },
    onBody: (piece, start, end) => {
      result.messages.at(-1).body += latin1(piece, start, end);
    },
    onMessageEnd: () => {
      result.messages.at(-1).isComplete = true;
    },
    onProblem: (status) => {
      result.problem = status;
    },
  });
  for (let at = 0; at < bytes.length && result.problem === undefined; ) {
    const used = reader.receive(bytes.slice(at, at + nextSize()), 0);
    assert.ok(used > 0 || result.problem !== undefined, 'the reader makes progress');
    at += used;
  }
  return result;
}

test(`HTTP/1 requests and responses (SEED=${SEED})`, () => {
  fuzz('HTTP/1', 'have a valid head', (random) => {
    const kind = pick(['request', 'response'], random);
    const message = () =>
      `${pick(START_LINES[kind], random)}\r\nHost: h\r\n${pick(BODIES, random)}`;
    const bytes = wound(fromLatin1(message() + message()), random, fromLatin1(message()));
    const shown = JSON.stringify(latin1(bytes));
    const whole = read(kind, bytes, () => bytes.length);
    assert.equal(
      JSON.stringify(read(kind, bytes, () => 1 + random.below(24))),
      JSON.stringify(whole),
      shown,
    );
    for (const { head, body, isComplete } of whole.messages) {
      assert.doesNotMatch(
        [head.method, head.target, ...head.headers.fields].join(),
        /[\r\n\0]/,
        shown,
      );
      if (kind === 'response' || !isComplete) continue;
      for (const length of head.headers.getAll('content-length')) {
        assert.deepEqual(
          [Number(length), head.headers.get('transfer-encoding')],
          [body.length, undefined],
          shown,
        );
      }
    }
    return whole.messages.length > 0;
  });
});
