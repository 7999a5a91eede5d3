// The HTTP/1 server as a client sees it that writes plain text, on virtual time: framing, bodies,
// requests sent ahead, timeouts, clients that go away.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { fromLatin1, latin1 } from '../../base/bytes.js';
import type { Connection, ConnectionEvents } from '../../host/host.js';
import type { HttpExchange } from './http-exchange.js';

/** A client that writes text and keeps what comes back. */
class Text implements ConnectionEvents {
  readonly connection: Connection;
  received = '';
  ended = false;
  closed = false;

  constructor(connection: Connection) {
    this.connection = connection;
    connection.start(this);
  }

  write(text: string): this {
    this.connection.write([fromLatin1(text)]);
    return this;
  }

  onData(bytes: Uint8Array): void {
    this.received += latin1(bytes);
  }

  onEnd(): void {
    this.ended = true;
  }

  onDrain(): void {}

  onClose(): void {
    this.closed = true;
  }
}

interface World {
  readonly world: RpcWorld;
  client(): Text;
}

function worldOf(handle: (exchange: HttpExchange) => void): World {
  const world = new RpcWorld({ handle });
  return { world, client: () => new Text(world.connect()) };
}

const DATE = 'Date: Mon, 01 Jan 2024 00:00:00 GMT\r\n';

function hello(exchange: HttpExchange): void {
  exchange.respond(200, [['Content-Type', 'text/plain']], fromLatin1(`hi ${exchange.path}`));
}

test('an answer, its framing, and the next one on the same connection', () => {
  const { world, client } = worldOf(hello);
  const text = client().write('GET /a?b HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  const head = `HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\n${DATE}Content-Length: 5\r\n\r\n`;
  assert.equal(text.received, `${head}hi /a`);
  text.write('GET /b HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  assert.equal(text.received, `${head}hi /a${head}hi /b`);
  assert.equal(text.ended, false);
});

test('a request that arrives with the end of a skipped body gets its response', () => {
  const { world, client } = worldOf(hello);
  const text = client().write('POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nbo');
  world.settle();
  text.write('dyGET /b HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  assert.match(text.received, /hi \/a.*hi \/b$/s);
});

for (const [fields, closes] of [
  ['Content-Length: 262144', false],
  ['Content-Length: 262145', true],
  ['Transfer-Encoding: chunked', true],
  ['Content-Length: 4\r\nExpect: 100-continue', true],
]) {
  test(`a response before the body says whether the connection closes: ${JSON.stringify(fields)}`, () => {
    const { world, client } = worldOf(hello);
    const text = client().write(`POST /a HTTP/1.1\r\nHost: x\r\n${fields}\r\n\r\n`);
    world.settle();
    assert.deepEqual([text.received.includes('Connection: close'), text.ended], [closes, closes]);
  });
}

test('a body that nobody reads does not hold up the next request', () => {
  const { world, client } = worldOf(hello);
  const text = client();
  for (const path of ['/a', '/b']) {
    text.write(`POST ${path} HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nbody`);
    world.settle();
    assert.ok(text.received.endsWith(`hi ${path}`));
  }
});

test('requests sent ahead are answered in order', () => {
  const waiting: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => waiting.push(exchange));
  const text = client();
  for (let i = 0; i < 50; i++) text.write(`GET /${i} HTTP/1.1\r\nHost: x\r\n\r\n`);
  world.settle();
  assert.equal(waiting.length, 1, 'one at a time');
  for (let i = 0; i < 50; i++) {
    const exchange = waiting[i];
    assert.equal(exchange?.path, `/${i}`);
    hello(exchange);
    world.settle();
  }
  assert.equal(text.received.match(/hi \/\d+/g)?.length, 50);
});

test('who does not read his answers gets no more of them made', () => {
  let answered = 0;
  const { world, client } = worldOf((exchange) => {
    answered += 1;
    exchange.respond(200, [], new Uint8Array(100_000).fill(0x61));
  });
  const text = client();
  text.connection.pause();
  const request = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n';
  text.write(request.repeat(50));
  world.settle();
  assert.equal(answered, 3, 'more than 256 KiB wait');
  for (let i = 0; i < 50; i++) {
    text.write(request);
    world.settle();
  }
  assert.equal(answered, 3, 'whether he asks ahead or one by one');
  text.connection.resume();
  world.settle();
  assert.equal(answered, 100);
  assert.equal(text.received.match(/200 OK/g)?.length, 100);
  text.write(request);
  world.settle();
  assert.equal(answered, 101);
});

test('HEAD has the length and no body; 204 has neither', () => {
  const { world, client } = worldOf((exchange) => {
    if (exchange.path === '/none') exchange.respond(204, [], new Uint8Array(0));
    else hello(exchange);
  });
  const text = client();
  text.write('HEAD /a HTTP/1.1\r\nHost: x\r\n\r\nGET /none HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  const [first, second, rest] = text.received.split('\r\n\r\n');
  assert.match(first ?? '', /Content-Length: 5$/);
  assert.equal(second, `HTTP/1.1 204 No Content\r\n${DATE.trimEnd()}`);
  assert.equal(rest, '');
});

test('HTTP/1.0, with and without keep-alive', () => {
  const { world, client } = worldOf(hello);
  const plain = client().write('GET /a HTTP/1.0\r\n\r\n');
  const kept = client().write('GET /a HTTP/1.0\r\nConnection: keep-alive\r\n\r\n');
  world.settle();
  assert.match(plain.received, /^HTTP\/1\.0 200 OK\r\n/);
  assert.ok(plain.ended);
  assert.match(kept.received, /Connection: keep-alive/);
  assert.equal(kept.ended, false);
});

test('Connection: close is honoured', () => {
  const { world, client } = worldOf(hello);
  const text = client().write('GET /a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n');
  world.settle();
  assert.match(text.received, /Connection: close\r\n/);
  assert.ok(text.ended);
});

test('bodies: whole, too large, cut off', () => {
  const bodies: string[] = [];
  const { world, client } = worldOf((exchange) => {
    exchange.readBody(10, (body) => {
      bodies.push(typeof body === 'string' ? body : latin1(body));
      exchange.respond(200, [], new Uint8Array(0));
    });
  });
  const post = 'POST / HTTP/1.1\r\nHost: x\r\n';
  client().write(`${post}Content-Length: 5\r\n\r\nab`).write('cde');
  client().write(`${post}Transfer-Encoding: chunked\r\n\r\n3\r\nxyz\r\n0\r\n\r\n`);
  client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  const large = client().write(`${post}Content-Length: 11\r\n\r\n${'z'.repeat(11)}`);
  world.settle();
  assert.deepEqual(bodies, ['abcde', 'xyz', '', 'too-large']);
  large.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  assert.equal(bodies.length, 5, 'the connection is good for more');
  const gone = client().write(`${post}Content-Length: 5\r\n\r\nab`);
  world.settle();
  gone.connection.reset();
  world.settle();
  assert.equal(bodies[5], 'aborted');
});

test('a body waits until somebody wants it', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const text = client().write('POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n');
  for (let i = 0; i < 10; i++) text.write('x'.repeat(100_000));
  world.settle();
  assert.ok(text.connection.bufferedBytes() >= 800_000, 'it waits in the socket');
  let size = 0;
  let ends = 0;
  const exchange = exchanges[0];
  exchange?.receive({
    onData(bytes) {
      size += bytes.length;
      if (size === 300_000) exchange.pause();
    },
    onEnd: () => ends++,
    onAbort: () => assert.fail('not aborted'),
  });
  assert.equal(size, 0, 'not before the call returns');
  world.settle();
  assert.equal(size, 300_000);
  exchange?.resume();
  world.settle();
  assert.equal(size, 1_000_000);
  assert.equal(ends, 1);
});

test('a body that waits lies in one piece, however it came', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const head = 'POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n';
  client().write(`${head}${'1\r\na\r\n'.repeat(1000)}0\r\n\r\n`);
  world.settle();
  const told: (number | string)[] = [];
  exchanges[0]?.receive({
    onData: (bytes) => told.push(bytes.length),
    onEnd: () => told.push('end'),
    onAbort: () => assert.fail('not aborted'),
  });
  world.settle();
  assert.deepEqual(told, [1000, 'end']);
});

test('100 Continue is sent when the body is wanted', () => {
  const { world, client } = worldOf((exchange) => {
    if (exchange.path === '/no') exchange.respond(417, [], new Uint8Array(0));
    else exchange.readBody(100, () => hello(exchange));
  });
  const head = 'HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n';
  const wanted = client().write(`POST /yes ${head}`);
  const refused = client().write(`POST /no ${head}`);
  world.settle();
  assert.equal(wanted.received, 'HTTP/1.1 100 Continue\r\n\r\n');
  assert.match(refused.received, /^HTTP\/1.1 417 /);
  assert.ok(refused.ended, 'nobody knows what would come next');
  wanted.write('ok');
  world.settle();
  assert.match(wanted.received, /hi \/yes$/);
});

test('an answer in pieces', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const text = client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  const old = client().write('GET / HTTP/1.0\r\n\r\n');
  const sized = client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  exchanges.forEach((exchange, at) => {
    exchange.start(200, at === 2 ? [['Content-Length', '5']] : []);
    exchange.write(fromLatin1('one'));
  });
  world.settle();
  assert.match(text.received, /Transfer-Encoding: chunked\r\n\r\n3\r\none\r\n$/);
  assert.match(old.received, /\r\n\r\none$/);
  for (const exchange of exchanges) {
    exchange.write(fromLatin1('22'));
    exchange.end();
    assert.ok(exchange.isOver());
  }
  world.settle();
  assert.match(text.received, /2\r\n22\r\n0\r\n\r\n$/);
  assert.match(old.received, /\r\n\r\none22$/);
  assert.match(sized.received, /\r\n\r\none22$/);
  assert.deepEqual([text.ended, old.ended, sized.ended], [false, true, false]);
});

test('a client that goes away in the midst of an answer', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const texts = [0, 1].map(() => client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n'));
  world.settle();
  const heard: number[] = [];
  exchanges.forEach((exchange, at) => {
    exchange.onClose(() => heard.push(at));
    exchange.start(200, []);
  });
  texts[0]?.connection.reset();
  texts[1]?.connection.end();
  world.settle();
  assert.deepEqual(heard.sort(), [0, 1]);
  assert.ok(exchanges.every((exchange) => exchange.isOver()));
  assert.equal(world.http.connectionsCount(), 0);
});

test('a client that closes its side has its answer soon, or is gone', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const texts = [0, 1, 2].map(() => client().write('GET /a HTTP/1.1\r\nHost: x\r\n\r\n'));
  world.settle();
  const lost: number[] = [];
  exchanges.forEach((exchange, at) => exchange.onClose(() => lost.push(at)));
  for (const text of texts) text.connection.end();
  world.settle();
  exchanges.slice(0, 1).forEach(hello);
  exchanges[1]?.start(200, []);
  world.time.advance(3000);
  assert.match(texts[0]?.received ?? '', /hi \/a$/);
  assert.deepEqual(lost, [2]);
  exchanges[1]?.end();
  world.time.advance(1);
  assert.match(texts[1]?.received ?? '', /\r\n0\r\n\r\n$/);
  assert.equal(world.http.connectionsCount(), 0);
});

test('a slow reader: write says so, and onDrain when it has read', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const text = client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  text.connection.pause();
  const [exchange] = exchanges;
  assert.ok(exchange !== undefined);
  let drains = 0;
  exchange.onDrain(() => drains++);
  exchange.start(200, []);
  let writes = 1;
  while (exchange.write(new Uint8Array(10_000))) writes++;
  assert.ok(writes < 100);
  world.settle();
  assert.equal(drains, 0);
  text.connection.resume();
  world.settle();
  assert.equal(drains, 1);
});

test('the last answer of a connection waits for a slow reader, but not for ever', () => {
  const { world, client } = worldOf((exchange) => exchange.respond(200, [], new Uint8Array(1e5)));
  const request = 'GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n';
  const [slow, never] = [client(), client()];
  for (const { connection } of [slow, never]) connection.pause();
  for (const text of [slow, never]) text.write(request);
  world.time.advance(5000);
  slow.connection.resume();
  world.settle();
  assert.ok(slow.ended && slow.received.length > 1e5);
  assert.equal(never.closed, false);
  world.time.advance(20_000);
  assert.ok(never.closed);
});

test('broken requests are answered and the connection closed', () => {
  const { world, client } = worldOf(hello);
  const rows = [
    ['', 'missing required Host header'],
    ['Host: a<b\r\n', 'malformed Host header'],
  ] as const;
  for (const [headers, complaint] of rows) {
    const text = client().write(`GET / HTTP/1.1\r\n${headers}\r\n`);
    world.settle();
    assert.equal(
      text.received,
      `HTTP/1.1 400 Bad Request: ${complaint}\r\nContent-Type: text/plain; charset=utf-8\r\n` +
        `Connection: close\r\n\r\n400 Bad Request: ${complaint}`,
    );
    assert.ok(text.ended);
  }
});

test('a body that breaks off in the midst of an answer', () => {
  const told: string[] = [];
  const { world, client } = worldOf((exchange) => {
    exchange.onClose(() => told.push('close'));
    exchange.receive({
      onData: () => exchange.start(200, []),
      onEnd: () => told.push('end'),
      onAbort: () => told.push('abort'),
    });
  });
  const chunked = 'POST / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n';
  const text = client().write(`${chunked}2\r\nok\r\n`);
  world.settle();
  text.write('nonsense\r\n');
  world.settle();
  assert.ok(text.ended);
  assert.deepEqual(told, ['abort', 'close']);
});

test('a head that does not come in time', () => {
  const { world, client } = worldOf(hello);
  const reasons: string[] = [];
  world.http.options.onDisconnect = (_address, reason) => reasons.push(reason);
  const slow = client().write('GET / HTTP/1.1\r\nHo');
  const kept = client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  world.time.advance(299_000);
  assert.equal(slow.ended || slow.closed, false);
  world.time.advance(3000);
  assert.ok(slow.closed);
  assert.equal(kept.ended || kept.closed, false, 'idle connections stay');
  assert.deepEqual(reasons, ['incomplete_request']);
});

test('a connection that is taken over, with what was read ahead', () => {
  const told: string[] = [];
  const { world, client } = worldOf((exchange) => {
    const { connection, firstBytes } = exchange.upgrade({
      onData: (bytes) => told.push(latin1(bytes)),
      onEnd: () => told.push('end'),
      onDrain: () => undefined,
      onClose: () => told.push('close'),
    });
    told.push(latin1(firstBytes));
    connection.write([fromLatin1('HTTP/1.1 101 Switching Protocols\r\n\r\nwelcome')]);
  });
  const text = client().write('GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\n\r\nfirst');
  world.settle();
  assert.match(text.received, /101 Switching Protocols\r\n\r\nwelcome$/);
  text.write('second');
  world.settle();
  assert.equal(world.http.connectionsCount(), 1, 'it counts as long as it is open');
  text.connection.reset();
  world.settle();
  assert.deepEqual(told, ['first', 'second', 'close']);
  assert.equal(world.http.connectionsCount(), 0);
});

test('a stop lets answers finish', () => {
  const exchanges: HttpExchange[] = [];
  const { world, client } = worldOf((exchange) => exchanges.push(exchange));
  const idle = client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  exchanges[0]?.respond(200, [], new Uint8Array(0));
  world.settle();
  const busy = client().write('GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  world.settle();
  let stopped = false;
  world.http.stop(5000, () => {
    stopped = true;
  });
  world.settle();
  assert.ok(idle.ended);
  assert.equal(stopped, false);
  exchanges[1]?.respond(200, [], fromLatin1('last'));
  world.settle();
  assert.match(busy.received, /Connection: close\r\n[^]*last$/);
  busy.connection.end();
  idle.connection.end();
  world.settle();
  assert.ok(stopped);
});
