// Many requests of plain HTTP at once on a connection with HTTP/2, beside somebody who has one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RawHttp2 } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { concatBytes } from '../../base/bytes.js';
import { FRAME_HEADER_BYTES, FrameType, writeFrameHeader } from '../../wire/http2/frames.js';
import type { HttpExchange } from './http-exchange.js';

const GET = [':method', 'GET', ':scheme', 'https', ':path', '/a', ':authority', 'h'];

class Web {
  readonly seen: string[] = [];
  readonly world: RpcWorld;

  constructor(answerBytes: number) {
    const tls = {
      options: () => ({
        certificatePem: 'CN=server',
        keyPem: '',
        alpn: ['h2'],
        requireClientCertificate: false,
      }),
      judge: (_peer: unknown, done: (refusal: undefined) => void) => done(undefined),
      refused: () => undefined,
    };
    const handle = (exchange: HttpExchange): void => {
      this.seen.push(exchange.path);
      exchange.respond(200, [], new Uint8Array(answerBytes));
    };
    this.world = new RpcWorld({ port: { tls }, handle });
  }

  client(): RawHttp2 {
    const tls = { serverName: 'x', skipVerification: true, alpn: ['h2'] };
    const client = new RawHttp2(this.world.connect(tls)).open();
    this.world.settle();
    return client;
  }
}

test('each has a turn of its own, and others have theirs in between', () => {
  const web = new Web(10);
  const [many, one] = [web.client(), web.client()];
  // They come in one piece.
  const block = many.block(GET);
  const frames = Array.from({ length: 50 }, (_, i) => {
    const frame = new Uint8Array(FRAME_HEADER_BYTES + block.length);
    writeFrameHeader(frame, 0, block.length, FrameType.headers, 5, 1 + 2 * i);
    frame.set(block, FRAME_HEADER_BYTES);
    return frame;
  });
  many.bytes(concatBytes(frames));
  one.headers(1, [...GET.slice(0, 5), '/b', ...GET.slice(6)], { ends: true });
  web.world.settle();
  assert.equal(web.seen.length, 51);
  const place = web.seen.indexOf('/b');
  assert.ok(place < 50, `it came as number ${place}`);
});

test('who does not read his answers gets no more of them made; nor who is gone', () => {
  const web = new Web(100_000);
  const client = web.client();
  const CALLS = 100;
  for (let i = 0; i < CALLS; i++) client.headers(1 + 2 * i, GET, { ends: true });
  web.world.settle();
  const madeCount = web.seen.length;
  assert.ok(madeCount > 10 && madeCount < 50, `${madeCount} were made`);
  client.reset(2 * CALLS - 1, 8);
  client.windowUpdate(0, 2 ** 30);
  for (let i = 0; i < CALLS - 1; i++) client.windowUpdate(1 + 2 * i, 100_000);
  web.world.settle();
  assert.equal(web.seen.length, CALLS - 1);
  const bodies = client.frames.filter(({ type }) => type === 0).map(({ payload }) => payload);
  assert.equal(concatBytes(bodies).length, (CALLS - 1) * 100_000);
});
