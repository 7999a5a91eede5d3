// The built server under bytes that were once a conversation: HTTP/2 with calls of every method,
// and HTTP/1, with bits flipped, pieces cut, doubled and moved, in one connection after the other.
// The same process answers a put after every hundred, and its memory stays bounded. Inputs by the
// hundred thousand, without sockets: layers/.
//
// SEED repeats a run, SERVER_BYTES_ROUNDS lengthens it.

import assert from 'node:assert/strict';
import net from 'node:net';
import { test } from 'node:test';
import {
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newCompactionRequest,
  newCompare,
  newDeleteRangeRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { assertServes, residentBytes, startServer } from '../harness/built-server.js';
import { framed } from '../harness/protocols/grpc-call.js';
import type { MemberProcess } from '../harness/member-process.js';
import {
  END_HEADERS,
  END_STREAM,
  FrameType,
  frame,
  HELLO,
  headerBlock,
  REQUEST,
  requestHeaders,
  settings,
  u32,
} from '../harness/protocols/raw-http2.js';
import { countFrom, SEED } from '../harness/run-settings.js';

const ROUNDS = countFrom('SERVER_BYTES_ROUNDS', 1000, { deep: 3_000 });
const LANES = 8;
const CHECK_EVERY = 100;
/** A connection that says nothing for so long has been answered, or waits for more. */
const QUIET_MS = 15;
const GROWTH_BYTES_MAX = 300 * 1024 * 1024;

/** Numbers in [0, limit), the same for the same seed. */
class Dice {
  private state: number;

  constructor(seed: number) {
    this.state = seed >>> 0;
  }

  below(limit: number): number {
    this.state = (Math.imul(this.state ^ (this.state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return Math.floor((this.state / 2 ** 32) * limit);
  }

  pick<Item>(items: readonly Item[]): Item {
    const item = items[this.below(items.length)];
    assert.ok(item !== undefined, 'nothing to pick from');
    return item;
  }
}

const MESSAGES: readonly (readonly [string, Uint8Array])[] = [
  ['KV/Put', encodePutRequest(newPutRequest({ key: 'fuzz', value: Buffer.alloc(300, 1) }))],
  ['KV/Range', encodeRangeRequest(newRangeRequest({ key: 'a', rangeEnd: '\0', limit: 10 }))],
  ['KV/RangeStream', encodeRangeRequest(newRangeRequest({ key: 'a', rangeEnd: '\0' }))],
  [
    'KV/DeleteRange',
    encodeDeleteRangeRequest(newDeleteRangeRequest({ key: 'fuzz', prevKv: true })),
  ],
  ['KV/Compact', encodeCompactionRequest(newCompactionRequest({ revision: 1 }))],
  [
    'KV/Txn',
    encodeTxnRequest(
      newTxnRequest({
        compare: [newCompare({ key: 'fuzz', version: 1 })],
        success: [newRequestOp({ requestPut: newPutRequest({ key: 'fuzz' }) })],
        failure: [newRequestOp({ requestRange: newRangeRequest({ key: 'fuzz' }) })],
      }),
    ),
  ],
  ['Cluster/MemberList', new Uint8Array(0)],
  ['Maintenance/Status', new Uint8Array(0)],
  ['Maintenance/HashKV', new Uint8Array(0)],
  ['Maintenance/Alarm', new Uint8Array(0)],
];

/** What a client might say in one connection. */
function http2Conversation(dice: Dice): Buffer {
  const parts: Uint8Array[] = [HELLO];
  const calls = 1 + dice.below(4);
  for (let i = 0; i < calls; i += 1) {
    const streamId = 1 + 2 * i;
    const [method, message] = dice.pick(MESSAGES);
    const fields = REQUEST.map(([name, value]): [string, string] =>
      name === ':path' ? [name, `/etcdserverpb.${method}`] : [name, value],
    );
    if (dice.below(4) === 0) fields.push(['grpc-timeout', '1S'], ['x-bin', 'AAEC']);
    if (dice.below(4) === 0) {
      const block = headerBlock(fields);
      const cut = dice.below(block.length);
      parts.push(frame(FrameType.headers, 0, streamId, block.subarray(0, cut)));
      parts.push(frame(FrameType.continuation, END_HEADERS, streamId, block.subarray(cut)));
    } else parts.push(requestHeaders(streamId, { fields }));
    parts.push(frame(FrameType.data, END_STREAM, streamId, framed(message)));
    if (dice.below(3) === 0) parts.push(frame(FrameType.ping, 0, 0, '12345678'));
    if (dice.below(3) === 0) parts.push(settings(4, dice.below(100_000)));
    if (dice.below(3) === 0) parts.push(frame(FrameType.windowUpdate, 0, 0, u32(1000)));
    if (dice.below(5) === 0) parts.push(frame(FrameType.reset, 0, streamId, u32(8)));
  }
  return Buffer.concat(parts);
}

function http1Conversation(dice: Dice): Buffer {
  const body = 'x'.repeat(dice.below(50));
  const requests = [
    'GET /version HTTP/1.1\r\nHost: a\r\n\r\n',
    'GET /health?serializable=true&exclude=NOSPACE HTTP/1.1\r\nHost: a\r\nX: y\r\n\r\n',
    `POST /version HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    'POST /v HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\nT: u\r\n\r\n',
  ];
  return Buffer.from(dice.pick(requests) + dice.pick(requests), 'latin1');
}

/** A few faults: flipped bits, bytes set to odd values, pieces cut out, doubled or put elsewhere. */
function broken(dice: Dice, bytes: Buffer): Buffer {
  let result = Buffer.from(bytes);
  // The first bytes are the preface: broken now and then only, or nothing behind would be read.
  const from = dice.below(10) === 0 ? 0 : Math.min(24, result.length - 1);
  const faults = 1 + dice.below(4);
  for (let i = 0; i < faults && result.length > from + 1; i += 1) {
    const at = from + dice.below(result.length - from);
    const length = 1 + dice.below(Math.min(40, result.length - at));
    const piece = result.subarray(at, at + length);
    const before = result.subarray(0, at);
    const kind = dice.below(5);
    if (kind === 0) result[at] = (result[at] ?? 0) ^ (1 << dice.below(8));
    else if (kind === 1) result[at] = dice.pick([0, 1, 0x7f, 0x80, 0xff]);
    else if (kind === 2) result = Buffer.concat([before, result.subarray(at + length)]);
    else if (kind === 3)
      result = Buffer.concat([before, piece, piece, result.subarray(at + length)]);
    else result = Buffer.concat([before, result.subarray(at + length), piece]);
  }
  return result;
}

/** Sends, reads what comes until it is quiet or closed, and leaves in one way or the other. */
function converse(server: MemberProcess, bytes: Buffer, dice: Dice): Promise<void> {
  const cut = dice.below(3) === 0 ? dice.below(bytes.length) : bytes.length;
  const leavesBySending = dice.below(2) === 0;
  return new Promise((resolve) => {
    const socket = net.connect({ host: '127.0.0.1', port: server.clientPort });
    let timer: NodeJS.Timeout | undefined;
    const restart = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => (leavesBySending ? socket.end() : socket.destroy()), QUIET_MS);
    };
    socket.on('data', restart);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      clearTimeout(timer);
      resolve();
    });
    socket.setTimeout(10 * QUIET_MS, () => socket.destroy());
    socket.on('connect', () => {
      socket.write(bytes.subarray(0, cut));
      if (cut < bytes.length) setImmediate(() => socket.write(bytes.subarray(cut)));
      restart();
    });
  });
}

async function inLanes(count: number, run: (round: number) => Promise<void>): Promise<void> {
  let next = 0;
  const lane = async (): Promise<void> => {
    for (let round = next++; round < count; round = next++) await run(round);
  };
  await Promise.all(Array.from({ length: LANES }, lane));
}

test('broken conversations', async (t) => {
  const server = await startServer(t);
  await assertServes(server, 'start');
  const before = residentBytes(server.pid ?? 0);
  await inLanes(ROUNDS, async (round) => {
    const dice = new Dice(SEED * 100_003 + round);
    const isHttp1 = dice.below(5) === 0;
    const whole = isHttp1 ? http1Conversation(dice) : http2Conversation(dice);
    await converse(server, broken(dice, whole), dice);
    if (round % CHECK_EVERY === 0) await assertServes(server, `seed ${SEED}, round ${round}`);
  });
  await assertServes(server, `seed ${SEED}, all rounds`);
  const grown = residentBytes(server.pid ?? 0) - before;
  assert.ok(grown < GROWTH_BYTES_MAX, `seed ${SEED}: memory grew by ${grown} bytes`);
  console.log(`seed ${SEED}: ran ${ROUNDS} of ${ROUNDS} broken conversations`);
});
