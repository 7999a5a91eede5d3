// Clients that do too much of what is allowed: floods of connections, resets, pings, settings,
// header blocks, half-sent requests. The one connection that floods is ended (GOAWAY
// ENHANCE_YOUR_CALM where HTTP/2 has a word for it), the others and the server go on, and its
// memory stays bounded. Answers that nobody reads: unread-answers.test.ts.

import assert from 'node:assert/strict';
import net from 'node:net';
import { test } from 'node:test';
import { assertServes, residentBytes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import type { MemberProcess } from '../../harness/member-process.js';
import {
  END_HEADERS,
  FrameType,
  frame,
  HELLO,
  headerBlock,
  PREFACE,
  RawConnection,
  REQUEST,
  requestHeaders,
  settings,
  u32,
} from '../../harness/protocols/raw-http2.js';

const CALM = 11;
/** What a flood may leave behind in a process that takes 60 MB idle; a leak would be far above. */
const GROWTH_BYTES_MAX = 160 * 1024 * 1024;

interface Flood {
  readonly name: string;
  readonly run: (server: MemberProcess) => Promise<void>;
}

async function expectCalm(
  server: MemberProcess,
  chunks: Iterable<Uint8Array>,
  words: RegExp,
): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  await connection.send(HELLO);
  for (const chunk of chunks) {
    if (connection.isClosed || connection.goAwayCode !== undefined) break;
    await connection.send(chunk);
  }
  await connection.until(() => connection.goAwayCode !== undefined, 'GOAWAY');
  assert.equal(connection.goAwayCode, CALM, connection.goAwayWords);
  assert.match(connection.goAwayWords, words);
  await connection.untilClosed('after GOAWAY');
  const logged = `"closed a connection","remote-addr":"127.0.0.1:\\d+","reason":"${connection.goAwayWords}"`;
  await server.untilLogged(new RegExp(logged), 30_000);
}

function* times(count: number, chunk: (i: number) => Uint8Array): Iterable<Uint8Array> {
  const PER_WRITE = 500;
  for (let i = 0; i < count; i += PER_WRITE) {
    const parts: Uint8Array[] = [];
    for (let j = i; j < Math.min(count, i + PER_WRITE); j += 1) parts.push(chunk(j));
    yield Buffer.concat(parts);
  }
}

const CONNECTIONS = 10_000;

/** Each connection ends before the next of its lane begins; ten lanes. */
async function garbageConnections(server: MemberProcess): Promise<void> {
  const LANES = 10;
  let seed = 1;
  const garbage = (): Buffer => {
    const bytes = Buffer.alloc(64);
    for (let i = 0; i < bytes.length; i += 1) {
      seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
      bytes[i] = seed >>> 24;
    }
    // A line end lets the server tell at once that this is nothing it speaks.
    bytes[63] = 10;
    return bytes;
  };
  const one = (): Promise<void> =>
    new Promise((resolve) => {
      const socket = net.connect({ host: '127.0.0.1', port: server.clientPort });
      socket.on('error', () => undefined);
      socket.on('close', () => resolve());
      socket.on('connect', () => socket.write(garbage()));
    });
  const lane = async (): Promise<void> => {
    for (let i = 0; i < CONNECTIONS / LANES; i += 1) await one();
  };
  await Promise.all(Array.from({ length: LANES }, lane));
}

/** Beginnings of requests that never go on, held open while others are served. */
async function halfSentRequests(server: MemberProcess): Promise<void> {
  const beginnings: readonly Uint8Array[] = [
    Buffer.alloc(0),
    Buffer.from('P'),
    PREFACE.subarray(0, 20),
    Buffer.concat([HELLO, requestHeaders(1).subarray(0, 20)]),
    Buffer.concat([HELLO, frame(FrameType.headers, 0, 1, headerBlock(REQUEST))]),
    Buffer.concat([HELLO, requestHeaders(1), frame(FrameType.data, 0, 1, Buffer.from([0, 0]))]),
    Buffer.from('GET /health HTTP/1.1\r\nHost: a\r\nX-Slow: '),
    Buffer.from('POST /health HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nhalf'),
  ];
  const open: RawConnection[] = [];
  for (let i = 0; i < 400; i += 1) {
    const connection = await RawConnection.open(server.clientPort);
    await connection.send(beginnings[i % beginnings.length] ?? Buffer.alloc(0));
    open.push(connection);
  }
  await assertServes(server, 'while 400 half-sent requests are open');
  for (const connection of open) connection.close();
}

/** One entry in the table of 4,000 bytes, named again and again: 60 MB out of 16 kB. */
async function headerBomb(server: MemberProcess): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  const value = Buffer.alloc(4000, 0x62);
  // Literal with incremental indexing: name `x`, value of 4,000 bytes, length in HPACK's varint.
  const entry = Buffer.concat([Buffer.from([0x40, 1, 0x78, 0x7f, 0xa1, 0x1e]), value]);
  const again = Buffer.alloc(15_000, 0x80 | 62);
  await connection.send(
    HELLO,
    frame(FrameType.headers, END_HEADERS, 1, Buffer.concat([headerBlock(REQUEST), entry])),
    frame(FrameType.headers, END_HEADERS, 3, Buffer.concat([headerBlock(REQUEST), again])),
  );
  const isEnded = (): boolean =>
    connection.resetCode(3) !== undefined || connection.goAwayCode !== undefined;
  await connection.until(isEnded, 'an end of the stream or the connection');
  connection.close();
}

/** A header block in CONTINUATION frames that never end: 20 MB, if nobody ends them. */
async function endlessHeaders(server: MemberProcess): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  await connection.send(HELLO, frame(FrameType.headers, 0, 1, headerBlock(REQUEST)));
  const piece = frame(FrameType.continuation, 0, 1, Buffer.alloc(16_384));
  for (let i = 0; i < 1300 && connection.goAwayCode === undefined; i += 1) {
    if (connection.isClosed) break;
    await connection.send(piece);
  }
  await connection.until(() => connection.goAwayCode !== undefined, 'GOAWAY');
  assert.match(connection.goAwayWords, /header block too large/);
  await connection.untilClosed('after GOAWAY');
}

/** Streams that are opened and left: more than a client that means well would have. */
async function idleStreams(server: MemberProcess): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  await connection.send(HELLO);
  for (const chunk of times(20_000, (i) => requestHeaders(1 + 2 * i))) await connection.send(chunk);
  await assertServes(server, 'while 20,000 streams are open');
  assertBounded(server, 'while 20,000 streams are open');
  connection.close();
}

const FLOODS: readonly Flood[] = [
  { name: '10,000 connections of garbage', run: garbageConnections },
  { name: '400 half-sent requests', run: halfSentRequests },
  {
    name: 'rapid reset',
    run: (server) =>
      expectCalm(
        server,
        times(60_000, (i) =>
          Buffer.concat([requestHeaders(1 + 2 * i), frame(FrameType.reset, 0, 1 + 2 * i, u32(8))]),
        ),
        /too_many_resets/,
      ),
  },
  {
    name: 'resets that the client provokes',
    run: (server) =>
      expectCalm(
        server,
        times(60_000, (i) =>
          Buffer.concat([
            requestHeaders(1 + 2 * i),
            frame(FrameType.windowUpdate, 0, 1 + 2 * i, u32(0)),
          ]),
        ),
        /too_many_resets/,
      ),
  },
  {
    name: 'pings',
    run: (server) =>
      expectCalm(
        server,
        times(50, () => frame(FrameType.ping, 0, 0, '12345678')),
        /too_many_pings/,
      ),
  },
  {
    name: 'settings',
    run: (server) =>
      expectCalm(
        server,
        times(40_000, () => settings(1, 4096)),
        /too_many_idle_frames/,
      ),
  },
  {
    name: 'empty data',
    run: (server) =>
      expectCalm(
        server,
        [requestHeaders(1), ...times(40_000, () => frame(FrameType.data, 0, 1))],
        /too_many_idle_frames/,
      ),
  },
  { name: 'a header block without end', run: endlessHeaders },
  { name: 'a header list out of one table entry', run: headerBomb },
  { name: '20,000 idle streams', run: idleStreams },
];

let baselineBytes = 0;

function assertBounded(server: MemberProcess, after: string): void {
  const grownBytes = residentBytes(server.pid ?? 0) - baselineBytes;
  assert.ok(
    grownBytes < GROWTH_BYTES_MAX,
    `${after}: resident memory grew by ${Math.round(grownBytes / 1e6)} MB`,
  );
}

test('floods end the connection that floods, and nothing else', async (t) => {
  const server = await startServer(t);
  await assertServes(server, 'start');
  baselineBytes = residentBytes(server.pid ?? 0);
  for (const flood of FLOODS) {
    await t.test(flood.name, async () => {
      await flood.run(server);
      await assertServes(server, flood.name);
      assertBounded(server, flood.name);
    });
  }
});

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, FLOODS);
});
