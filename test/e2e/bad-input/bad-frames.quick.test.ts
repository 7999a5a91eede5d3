// HTTP/2 that breaks the rules, byte by byte, on the client port: the connection or the stream ends
// with the code of RFC 9113, nobody else notices, and the same process answers a put after each.
//
// A row is what follows the preface and SETTINGS. Where the RFC lets a server choose between a
// stream error and a connection error, the row says what ours does, as grpc-go's.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertServes, startServer } from '../../harness/built-server.js';
import { assertDocumented } from '../../harness/documented.js';
import { framed } from '../../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../../harness/member-process.js';
import {
  ACK,
  END_HEADERS,
  END_STREAM,
  type Field,
  FrameType,
  frame,
  HELLO,
  headerBlock,
  PADDED,
  PREFACE,
  PRIORITY,
  RawConnection,
  REQUEST,
  requestHeaders,
  settings,
  u32,
} from '../../harness/protocols/raw-http2.js';

const ErrorCode = {
  protocol: 1,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  compression: 9,
  calm: 11,
} as const;

interface Row {
  readonly name: string;
  /** Without `bare`, preface and SETTINGS go before. */
  readonly bytes: readonly Uint8Array[];
  readonly bare?: boolean;
  /** GOAWAY with this code, then the connection closes. */
  readonly goAway?: number;
  /** RST_STREAM of stream 1 with this code; the connection goes on. */
  readonly reset?: number;
  /** Which stream, if not 1. */
  readonly stream?: number;
  /** Closed without a word. */
  readonly closed?: boolean;
}

const { data, headers, priority, reset, pushPromise, ping, goAway, windowUpdate, continuation } =
  FrameType;
const OPEN = requestHeaders(1);
const ENDED = requestHeaders(1, { ends: true });
const WINDOW_MAX = 0x7fff_ffff;

function withField(...extra: readonly Field[]): Uint8Array[] {
  return [requestHeaders(1, { fields: [...REQUEST, ...extra] })];
}

function block(...bytes: number[]): Uint8Array[] {
  return [frame(headers, END_HEADERS, 1, Buffer.from(bytes))];
}

const FRAMING: readonly Row[] = [
  {
    name: 'first frame is not SETTINGS',
    bare: true,
    bytes: [PREFACE, frame(ping, 0, 0, 'pingping')],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'frame larger than announced',
    bytes: [frame(data, 0, 1, Buffer.alloc(16_385))],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'frame of 16 MiB announced, nothing sent',
    bytes: [Buffer.from([0xff, 0xff, 0xff, 0, 0, 0, 0, 0, 1])],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'SETTINGS of 5 bytes',
    bytes: [frame(FrameType.settings, 0, 0, '12345')],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'SETTINGS on a stream',
    bytes: [frame(FrameType.settings, 0, 1)],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'SETTINGS ack with a payload',
    bytes: [frame(FrameType.settings, ACK, 0, '123456')],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'SETTINGS with a window of 2^31',
    bytes: [settings(4, 0x8000_0000)],
    goAway: ErrorCode.flowControl,
  },
  { name: 'SETTINGS with push 2', bytes: [settings(2, 2)], goAway: ErrorCode.protocol },
  {
    name: 'SETTINGS with frames of 100 bytes',
    bytes: [settings(5, 100)],
    goAway: ErrorCode.protocol,
  },
  { name: 'PING of 7 bytes', bytes: [frame(ping, 0, 0, '1234567')], goAway: ErrorCode.frameSize },
  { name: 'PING on a stream', bytes: [frame(ping, 0, 1, '12345678')], goAway: ErrorCode.protocol },
  {
    name: 'GOAWAY of 7 bytes',
    bytes: [frame(goAway, 0, 0, '1234567')],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'GOAWAY on a stream',
    bytes: [frame(goAway, 0, 1, u32(0, 0))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'PRIORITY of 4 bytes',
    bytes: [frame(priority, 0, 1, u32(0))],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'PRIORITY on stream 0',
    bytes: [frame(priority, 0, 0, '12345')],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'RST_STREAM of 3 bytes',
    bytes: [OPEN, frame(reset, 0, 1, '123')],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'RST_STREAM on stream 0',
    bytes: [frame(reset, 0, 0, u32(8))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'RST_STREAM on an idle stream',
    bytes: [frame(reset, 0, 9, u32(8))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'PUSH_PROMISE of a client',
    bytes: [OPEN, frame(pushPromise, END_HEADERS, 1, u32(2))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'WINDOW_UPDATE of 3 bytes',
    bytes: [frame(windowUpdate, 0, 0, '123')],
    goAway: ErrorCode.frameSize,
  },
  {
    name: 'WINDOW_UPDATE of 0 for the connection',
    bytes: [frame(windowUpdate, 0, 0, u32(0))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'WINDOW_UPDATE of 0 for a stream',
    bytes: [OPEN, frame(windowUpdate, 0, 1, u32(0))],
    reset: ErrorCode.protocol,
  },
  {
    name: 'window of the connection over 2^31',
    bytes: [frame(windowUpdate, 0, 0, u32(WINDOW_MAX))],
    goAway: ErrorCode.flowControl,
  },
  {
    name: 'window of a stream over 2^31',
    bytes: [OPEN, frame(windowUpdate, 0, 1, u32(WINDOW_MAX))],
    reset: ErrorCode.flowControl,
  },
  {
    name: 'window of a stream over 2^31 by SETTINGS',
    bytes: [OPEN, frame(windowUpdate, 0, 1, u32(WINDOW_MAX - 65_535)), settings(4, 65_536)],
    goAway: ErrorCode.flowControl,
  },
  {
    name: 'WINDOW_UPDATE on an idle stream',
    bytes: [frame(windowUpdate, 0, 9, u32(1))],
    goAway: ErrorCode.protocol,
  },
  { name: 'DATA on stream 0', bytes: [frame(data, 0, 0, 'x')], goAway: ErrorCode.protocol },
  { name: 'DATA on an idle stream', bytes: [frame(data, 0, 1, 'x')], goAway: ErrorCode.protocol },
  {
    name: 'DATA with more padding than bytes',
    bytes: [OPEN, frame(data, PADDED, 1, Buffer.from([9, 1]))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'DATA beyond the window of a stream',
    bytes: overrun(),
    reset: ErrorCode.flowControl,
    stream: 21,
  },
  { name: 'HEADERS on stream 0', bytes: [requestHeaders(0)], goAway: ErrorCode.protocol },
  { name: 'HEADERS on an even stream', bytes: [requestHeaders(2)], goAway: ErrorCode.protocol },
  {
    name: 'HEADERS of a stream number that was passed',
    bytes: [requestHeaders(5), requestHeaders(3)],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'HEADERS with more padding than bytes',
    bytes: [frame(headers, END_HEADERS | PADDED, 1, Buffer.from([200, 0]))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'HEADERS with half a priority',
    bytes: [frame(headers, END_HEADERS | PRIORITY, 1, Buffer.from([0, 0]))],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'second HEADERS without the end of the stream',
    bytes: [OPEN, requestHeaders(1)],
    reset: ErrorCode.protocol,
  },
  {
    name: 'CONTINUATION out of nowhere',
    bytes: [frame(continuation, END_HEADERS, 1, 'x')],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'another frame inside a header block',
    bytes: [frame(headers, 0, 1, headerBlock(REQUEST)), frame(ping, 0, 0, '12345678')],
    goAway: ErrorCode.protocol,
  },
  {
    name: 'CONTINUATION of another stream',
    bytes: [frame(headers, 0, 1, headerBlock(REQUEST)), frame(continuation, END_HEADERS, 3)],
    goAway: ErrorCode.protocol,
  },
];

const HEADER_RULES: readonly Row[] = [
  {
    name: 'HPACK: index that no table has',
    bytes: block(0xff, 0xff, 0x01),
    goAway: ErrorCode.compression,
  },
  { name: 'HPACK: index 0', bytes: block(0x80), goAway: ErrorCode.compression },
  {
    name: 'HPACK: block that ends inside a text',
    bytes: block(0, 10, 0x61),
    goAway: ErrorCode.compression,
  },
  {
    name: 'HPACK: number without end',
    bytes: block(0x7f, ...new Array<number>(20).fill(0xff)),
    goAway: ErrorCode.compression,
  },
  {
    name: 'HPACK: table larger than allowed',
    bytes: block(0x3f, 0xff, 0xff, 0x7f),
    goAway: ErrorCode.compression,
  },
  {
    name: 'HPACK: Huffman padding of zeros',
    bytes: block(0, 0x81, 0x00, 0),
    goAway: ErrorCode.compression,
  },
  { name: 'header name in capitals', bytes: withField(['Upper', 'x']), reset: ErrorCode.protocol },
  { name: 'header name that is empty', bytes: withField(['', 'x']), reset: ErrorCode.protocol },
  {
    name: 'header value with a line break',
    bytes: withField(['x', 'a\r\nb']),
    reset: ErrorCode.protocol,
  },
  {
    name: 'header value with a zero byte',
    bytes: withField(['x', 'a\0b']),
    reset: ErrorCode.protocol,
  },
  {
    name: 'header `connection`',
    bytes: withField(['connection', 'close']),
    reset: ErrorCode.protocol,
  },
  {
    name: 'pseudo-header behind a header',
    bytes: withField([':path', '/a']),
    reset: ErrorCode.protocol,
  },
  {
    name: 'pseudo-header that nobody knows',
    bytes: [requestHeaders(1, { fields: [[':nope', 'x'], ...REQUEST] })],
    reset: ErrorCode.protocol,
  },
  {
    name: 'pseudo-header twice',
    bytes: [requestHeaders(1, { fields: [[':path', '/a'], ...REQUEST] })],
    reset: ErrorCode.protocol,
  },
  {
    name: 'pseudo-header of a response',
    bytes: [requestHeaders(1, { fields: [[':status', '200'], ...REQUEST] })],
    reset: ErrorCode.protocol,
  },
];

/**
 * Large messages are granted window one by one, 16 MiB at a time. Ten streams take what there is;
 * the eleventh sends a byte more than the 65,535 that every stream begins with.
 */
function overrun(): Uint8Array[] {
  const announced = framed(Buffer.alloc(1), 0, 2_000_000);
  const chunks: Uint8Array[] = [];
  for (let streamId = 1; streamId < 21; streamId += 2) {
    chunks.push(requestHeaders(streamId), frame(data, 0, streamId, announced));
  }
  const first = framed(Buffer.alloc(16_379), 0, 2_000_000);
  const rest = [1, 2, 3].map(() => frame(data, 0, 21, Buffer.alloc(16_384)));
  return [...chunks, requestHeaders(21), frame(data, 0, 21, first), ...rest];
}

async function assertRow(server: MemberProcess, row: Row): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  const hello = row.bare === true ? [] : [HELLO];
  await connection.send(...hello, ...row.bytes);
  if (row.goAway !== undefined) {
    await connection.until(() => connection.goAwayCode !== undefined, `${row.name}: GOAWAY`);
    assert.equal(connection.goAwayCode, row.goAway, `${row.name}: ${connection.goAwayWords}`);
    await connection.untilClosed(row.name);
  } else if (row.reset !== undefined) {
    const id = row.stream ?? 1;
    await connection.until(() => connection.resetCode(id) !== undefined, `${row.name}: RST_STREAM`);
    assert.equal(connection.resetCode(id), row.reset, row.name);
    await assertAlive(connection, row.name);
  } else {
    await connection.untilClosed(row.name);
    assert.equal(connection.receivedBytes, 0, `${row.name}: ${connection.summary()}`);
  }
  connection.close();
}

/** A later stream of the same connection gets an answer. */
async function assertAlive(connection: RawConnection, name: string): Promise<void> {
  await connection.send(
    requestHeaders(101),
    frame(data, END_STREAM, 101, framed(Buffer.from([0x0a, 1, 0x61]))),
  );
  const isAnswered = (): boolean =>
    connection.of(headers).some((one) => one.streamId === 101 && (one.flags & END_STREAM) !== 0);
  await connection.until(isAnswered, `${name}: an answer on stream 101`);
  assert.equal(connection.goAwayCode, undefined, name);
}

test('frames that break the rules of HTTP/2', async (t) => {
  const server = await startServer(t);
  for (const row of [...FRAMING, ...HEADER_RULES, ...FIRST_BYTES]) {
    await assertRow(server, row);
    await assertServes(server, row.name);
  }
  await t.test('frames that must be ignored are', () => ignoredFrames(server));
  await t.test('no host', () => noHost(server));
  await t.test('a client that closes its side', () => halfClosed(server));
});

const FIRST_BYTES: readonly Row[] = [
  {
    name: 'a preface with a wrong end',
    bare: true,
    bytes: [Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\r')],
    closed: true,
  },
  {
    name: 'a line that is no request',
    bare: true,
    bytes: [Buffer.from('hello etcd\r\n')],
    closed: true,
  },
  {
    name: 'a TLS hello',
    bare: true,
    bytes: [Buffer.from([22, 3, 1, 2, 0, 1, 0, 1, 252, 3, 3])],
    closed: true,
  },
  { name: 'zeros', bare: true, bytes: [Buffer.alloc(5000)], closed: true },
  {
    name: '5000 bytes without a line end',
    bare: true,
    bytes: [Buffer.alloc(5000, 0x41)],
    closed: true,
  },
];

async function ignoredFrames(server: MemberProcess): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  await connection.send(
    HELLO,
    frame(0x42, 0xff, 0, 'unknown type'),
    settings(0x1234, 7),
    frame(priority, 0, 7, Buffer.from([0, 0, 0, 7, 1])),
    frame(ping, 0, 0, 'pingping'),
  );
  const isPonged = (): boolean =>
    connection.of(ping).some((one) => one.flags === ACK && one.payload.toString() === 'pingping');
  await connection.until(isPonged, 'an answer to PING');
  await assertAlive(connection, 'ignored frames');
  // A closed stream may still get frames that were under way.
  await connection.send(frame(windowUpdate, 0, 101, u32(1)), frame(reset, 0, 101, u32(8)));
  await connection.send(ENDED.subarray(0, 0), requestHeaders(103), frame(reset, 0, 103, u32(8)));
  await connection.send(frame(data, END_STREAM, 103, 'late'), frame(ping, 0, 0, 'pingpong'));
  const isPongedAgain = (): boolean =>
    connection.of(ping).some((one) => one.payload.toString() === 'pingpong');
  await connection.until(isPongedAgain, 'an answer to the second PING');
  connection.close();
  await assertServes(server, 'ignored frames');
}

async function noHost(server: MemberProcess): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  const fields = REQUEST.filter(([name]) => name !== ':authority');
  await connection.send(HELLO, requestHeaders(1, { fields }));
  await connection.until(() => connection.of(headers).length > 0, 'trailers');
  const answer = connection.of(headers)[0];
  assert.equal((answer?.flags ?? 0) & END_STREAM, END_STREAM, 'trailers-only');
  connection.close();
  await assertServes(server, 'no host');
}

/** The end of a client's side ends its HTTP/2 connection, whatever it still waits for. */
async function halfClosed(server: MemberProcess): Promise<void> {
  const connection = await RawConnection.open(server.clientPort);
  await connection.send(HELLO, OPEN);
  connection.half();
  await connection.untilClosed('half-closed');
  await assertServes(server, 'half-closed');
}

test('the cases are counted in test/e2e/BAD_INPUT.md', () => {
  assertDocumented(import.meta.url, FRAMING, HEADER_RULES, FIRST_BYTES);
});
