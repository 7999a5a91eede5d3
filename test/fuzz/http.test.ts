// Foreign bytes at HTTP/1, as server and as client, and at the client of HTTP/2: nothing may throw,
// nothing may hang, and other connections are served as if nothing had happened. The server of
// HTTP/2 has layers/http2.test.ts.
//
// Bytes are sessions that mean something, with single bytes changed, pieces cut out, doubled or
// moved: purely random bytes would not get past the first frame. SEED=n repeats a run, HTTP_RUNS=n
// makes it longer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, fromLatin1, latin1 } from '../../src/base/bytes.js';
import type { Connection } from '../../src/host/host.js';
import { createPrng } from '../../src/host/prng.js';
import { HttpClient } from '../../src/rpc/http/http-client.js';
import { FrameType } from '../../src/wire/http2/frames.js';
import { HpackEncoder } from '../../src/wire/http2/hpack.js';
import { grpcMessage } from '../doubles/raw-http2.js';
import { RpcWorld } from '../doubles/rpc-world.js';
import { frame } from '../harness/protocols/raw-http2.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const RUNS = countFrom('HTTP_RUNS', 2000);
const ECHO = '/test.Test/Echo';
const random = createPrng(SEED);

/** One in `chances`. */
function oneIn(chances: number): boolean {
  return random.below(chances) === 0;
}

function mutate(bytes: Uint8Array): Uint8Array {
  let mutant: Uint8Array = bytes.slice();
  for (let times = 1 + random.below(4); times > 0; times--) {
    const at = random.below(mutant.length + 1);
    const length = random.below(20);
    const kind = random.below(5);
    if (kind < 2 && at < mutant.length)
      mutant[at] = oneIn(2) ? random.below(256) : 1 << random.below(8);
    else if (kind === 2)
      mutant = concatBytes([mutant.subarray(0, at), mutant.subarray(at + length)]);
    else if (kind === 3)
      mutant = concatBytes([mutant.subarray(0, at + length), mutant.subarray(at)]);
    else mutant = mutant.subarray(0, at);
  }
  return mutant;
}

/** Throws bytes at a connection, torn into pieces; what comes back is dropped. */
function pelt(connection: Connection, bytes: Uint8Array): void {
  connection.start({
    onData: () => undefined,
    onEnd: () => connection.end(),
    onDrain: () => undefined,
    onClose: () => undefined,
  });
  for (let at = 0; at < bytes.length; ) {
    const end = at + 1 + random.below(oneIn(2) ? 20 : 2000);
    connection.write([bytes.slice(at, end)]);
    at = end;
  }
}

function assertServes(world: RpcWorld, run: number): void {
  const raw = world.raw().open().call(1, ECHO, 'fine');
  world.settle();
  assert.equal(latin1(raw.dataOf(1)), '\0\0\0\0\x04fine', `seed ${SEED} run ${run}`);
  raw.connection.reset();
  world.settle();
}

test(`HTTP/2 client (seed ${SEED})`, () => {
  for (let run = 0; run < RUNS / 4; run++) {
    const world = new RpcWorld();
    const { time, network } = world;
    const encoder = new HpackEncoder();
    const block = (fields: string[]) => encoder.encode({ fields, isShared: true }).slice();
    const good = [
      frame(FrameType.settings, 0, 0, new Uint8Array([0, 3, 0, 0, 0, 100])),
      frame(FrameType.settings, 1, 0, new Uint8Array(0)),
      frame(FrameType.headers, 4, 1, block([':status', '200', 'content-type', 'application/grpc'])),
      frame(FrameType.data, 0, 1, grpcMessage('answer')),
      frame(FrameType.headers, 5, 1, block(['grpc-status', '0', 'grpc-message', ''])),
      frame(FrameType.goAway, 0, 0, new Uint8Array(8)),
    ];
    const address = { kind: 'tcp', host: '10.1.1.1', port: 1 } as const;
    network.listen(
      address,
      (connection) =>
        pelt(connection, concatBytes(good.map((each) => (oneIn(3) ? mutate(each) : each)))),
      () => undefined,
    );
    const channel = world.channel({ address });
    let statuses = 0;
    for (let i = 0; i < 3; i++) {
      channel.unary(ECHO, fromLatin1('x'), { timeoutMs: 1000 }, () => statuses++);
    }
    time.advance(3000);
    assert.equal(statuses, 3, `seed ${SEED} run ${run}: each call ends once`);
    channel.close();
    time.settle();
  }
});

const HTTP1 = [
  'GET /a?b HTTP/1.1\r\nHost: x\r\nAccept: */*\r\n\r\n',
  'POST /b HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nhello',
  'POST /c HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n',
  'PUT /d HTTP/1.0\r\nConnection: keep-alive\r\nExpect: 100-continue\r\n\r\n',
];

test(`HTTP/1 server (seed ${SEED})`, () => {
  const world = new RpcWorld({
    handle: (exchange) =>
      exchange.readBody(1000, () => exchange.respond(200, [], fromLatin1('answer'))),
  });
  for (let run = 0; run < RUNS; run++) {
    let text = '';
    for (let i = 1 + random.below(4); i > 0; i--) text += HTTP1[random.below(HTTP1.length)];
    const connection = world.connect();
    pelt(connection, mutate(fromLatin1(text)));
    world.settle();
    if (run % 50 === 0) assertServes(world, run);
    connection.reset();
    world.settle();
    assert.equal(world.http.connectionsCount(), 0, `seed ${SEED} run ${run}`);
  }
});

test(`HTTP/1 client (seed ${SEED})`, () => {
  const world = new RpcWorld();
  const { time, network } = world;
  const answers = [
    'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello',
    'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n',
    'HTTP/1.0 200 OK\r\n\r\nuntil the end',
  ];
  const address = { kind: 'tcp', host: '10.1.1.2', port: 1 } as const;
  network.listen(
    address,
    (connection) => pelt(connection, mutate(fromLatin1(answers[random.below(3)] ?? ''))),
    () => undefined,
  );
  const client = new HttpClient({
    network,
    clock: time,
    timers: time,
    connectTimeoutMs: 1000,
    idleConnectionsMax: 2,
  });
  let done = 0;
  for (let run = 0; run < RUNS; run++) {
    const request = { address, method: 'GET', target: '/', headers: [] };
    client.request(request, { timeoutMs: 1000, bodyBytesMax: 1000 }, () => done++);
    time.advance(1001);
    assert.equal(done, run + 1, `seed ${SEED} run ${run}`);
  }
  client.close();
});
