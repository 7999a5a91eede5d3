// HTTP/1 that is broken or asks for what is not there, on the client and the peer port: the status
// of Go's net/http (or a connection closed without a word where etcd's port sharing sees no HTTP),
// and the server goes on. Where ours is stricter than net/http (folded lines, a length beside
// chunks) it is because leniency there is a way to smuggle requests.

import assert from 'node:assert/strict';
import net from 'node:net';
import { test } from 'node:test';
import { assertServes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import type { MemberProcess } from '../../harness/member-process.js';
import { PREFACE } from '../../harness/protocols/raw-http2.js';
import { exchange } from '../../harness/protocols/peer-requests.js';

interface Row {
  readonly name: string;
  /** latin1. */
  readonly request: string;
  /** Of the first answer; undefined: closed without one. */
  readonly status: number | undefined;
}

const CLOSE = 'Connection: close\r\n';

/** GET /version with these header lines. */
function withLines(lines: string): string {
  return `GET /version HTTP/1.1\r\nHost: a\r\n${CLOSE}${lines}\r\n`;
}

function posted(lines: string, body = ''): string {
  return `POST /version HTTP/1.1\r\nHost: a\r\n${CLOSE}${lines}\r\n${body}`;
}

const ROWS: readonly Row[] = [
  { name: 'unknown path', request: `GET /nope HTTP/1.1\r\nHost: a\r\n${CLOSE}\r\n`, status: 404 },
  { name: 'wrong method', request: posted('Content-Length: 0\r\n'), status: 405 },
  { name: 'no host', request: 'GET /version HTTP/1.1\r\n\r\n', status: 400 },
  { name: 'two hosts', request: withLines('Host: b\r\n'), status: 400 },
  {
    name: 'method with a character that is none',
    request: 'G@T / HTTP/1.1\r\nHost: a\r\n\r\n',
    status: 400,
  },
  {
    name: 'control character in the path',
    request: `GET //a\rSet-Cookie:a HTTP/1.1\r\nHost: a\r\n${CLOSE}\r\n`,
    status: 400,
  },
  { name: 'blank before the colon', request: withLines('X : a\r\n'), status: 400 },
  { name: 'line without a colon', request: withLines('nonsense\r\n'), status: 400 },
  { name: 'line without a name', request: withLines(': a\r\n'), status: 400 },
  { name: 'folded line', request: withLines('X: a\r\n b\r\n'), status: 400 },
  { name: 'control character in a value', request: withLines('X: a\u0001b\r\n'), status: 400 },
  {
    name: 'two lengths',
    request: posted('Content-Length: 1\r\nContent-Length: 2\r\n', 'xx'),
    status: 400,
  },
  { name: 'negative length', request: posted('Content-Length: -1\r\n'), status: 400 },
  { name: 'length that is no number', request: posted('Content-Length: 0x10\r\n'), status: 400 },
  {
    name: 'length beside chunks',
    request: posted('Content-Length: 3\r\nTransfer-Encoding: chunked\r\n', '0\r\n\r\n'),
    status: 400,
  },
  {
    name: 'chunks in HTTP/1.0',
    request: 'POST /version HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
    status: 400,
  },
  {
    name: 'vertical tab before `chunked`',
    request: posted('Transfer-Encoding: \vchunked\r\n', '0\r\n\r\n'),
    status: 400,
  },
  {
    name: 'unknown transfer encoding',
    request: posted('Transfer-Encoding: gzip\r\n'),
    status: 501,
  },
  {
    name: 'head over 64 KiB',
    request: withLines(`X: ${'a'.repeat(65_536)}\r\n`),
    status: 431,
  },
  { name: '2,000 header lines', request: withLines('X: a\r\n'.repeat(2_000)), status: 431 },
  {
    name: 'HTTP/2.0 in a request line',
    request: 'GET / HTTP/2.0\r\nHost: a\r\n\r\n',
    status: undefined,
  },
  {
    name: 'request line over 4096 bytes',
    request: `GET /${'a'.repeat(5_000)} HTTP/1.1\r\n\r\n`,
    status: undefined,
  },
  { name: 'no HTTP at all', request: '\r\n\r\n\r\n', status: undefined },
];

function statusOf(answer: string): number | undefined {
  const found = /^HTTP\/1\.1 (\d{3}) /.exec(answer)?.[1];
  return found === undefined ? undefined : Number(found);
}

test('HTTP/1 that is broken, on both ports', async (t) => {
  const server = await startServer(t);
  for (const port of [server.clientPort, server.peerPort]) {
    for (const row of ROWS) {
      const answer = await exchange(port, row.request);
      assert.equal(statusOf(answer), row.status, `${row.name}: ${answer.slice(0, 200)}`);
      if (row.status === undefined) assert.equal(answer, '', row.name);
      await assertServes(server, row.name);
    }
  }
  // A broken body behind a good head: the answer to the head, or none; then the end.
  await exchange(server.clientPort, posted('Transfer-Encoding: chunked\r\n', 'zz\r\nnothing'));
  await assertServes(server, 'a chunk size that is none');
  const chunked = 'POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n';
  const body = 'e;x\n{"key":"YQ=="}\r\n0\r\n\r\n';
  assert.equal(await exchange(server.clientPort, chunked + body), '');
  await assertServes(server, 'a chunk size that ends with a bare LF');
  // gRPC has no place on the peer port.
  assert.equal(await exchange(server.peerPort, PREFACE.toString('latin1')), '');
  await assertServes(server, 'HTTP/2 on the peer port');
});

test('requests sent ahead of their answers are answered in order', async (t) => {
  const server = await startServer(t);
  const ahead = 'GET /version HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(200);
  const answer = await exchange(server.clientPort, `${ahead}${withLines('')}`);
  assert.equal(answer.match(/HTTP\/1\.1 200 OK/g)?.length, 201);
  await assertServes(server, '200 requests sent ahead');
});

/** How many pages of metrics the server has made. */
async function pagesMade(server: MemberProcess): Promise<number> {
  const page = await (await fetch(`${server.clientUrl}/metrics`)).text();
  return Number(/^promhttp_metric_handler_requests_total\{code="200"\} (\d+)/m.exec(page)?.[1]);
}

test('answers that nobody reads are not made', async (t) => {
  const server = await startServer(t);
  const socket = net.connect({ host: '127.0.0.1', port: server.clientPort });
  socket.on('error', () => undefined);
  socket.pause();
  socket.write('GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(2000));
  let made = 0;
  for (;;) {
    const now = await pagesMade(server);
    // Each look is a page, too; and some of the others are made in any case.
    if (now === made + 1 && now > 10) break;
    made = now;
  }
  socket.destroy();
  // The system takes some megabytes of them off the server's hands.
  assert.ok(made < 1000, `${made} pages were made`);
  await assertServes(server, '2,000 pages of metrics that nobody reads');
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, ROWS);
});
