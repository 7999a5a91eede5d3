// Whole HTTP/2 connections of broken frames at the gRPC server: nothing throws, no answer is larger
// than its input allows, and after the connection nothing of it is left: no session, no output.
//
// Inputs are conversations of good frames (calls, streams, pings, settings, windows, resets) that
// come in another order, doubled or not at all, with wounds in some payloads and lengths repaired,
// or in the bytes of the whole, where they break the framing itself.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes } from '../../../src/base/bytes.js';
import { nodeCompression } from '../../../src/host/node/node-compression.js';
import type { Prng } from '../../../src/host/prng.js';
import { VirtualTime } from '../../doubles/virtual-time.js';
import { GrpcServer } from '../../../src/rpc/grpc/grpc-server.js';
import { GrpcMethods } from '../../../src/rpc/server-call.js';
import { FrameType } from '../../../src/wire/http2/frames.js';
import { HpackEncoder } from '../../../src/wire/http2/hpack.js';
import { grpcFields, grpcMessage } from '../../doubles/raw-http2.js';
import { fuzz, pick, shuffle, wound } from '../../harness/inputs/inputs.js';
import { Socket } from './socket.js';
import { frame, u32 } from '../../harness/protocols/raw-http2.js';
import { SEED } from '../../harness/run-settings.js';

const ECHO = '/test.Test/Echo';
const CHAT = '/test.Test/Chat';
/** A refused request of ten bytes is answered with headers, words and a reset. */
const ANSWER_BYTES_MAX = 4096;
const ANSWER_BYTES_PER_BYTE = 64;

const SETTINGS = [
  new Uint8Array(0),
  new Uint8Array([0, 4, 0, 0, 0, 7]),
  new Uint8Array([0, 1, 0, 0, 0, 0, 0, 5, 0, 0, 0x40, 0]),
];

function call(frames: Uint8Array[], id: number, block: Uint8Array, random: Prng): void {
  const half = random.below(block.length);
  if (random.chance(1, 5)) {
    const first = frame(FrameType.headers, 0, id, block.subarray(0, half));
    frames.push(concatBytes([first, frame(FrameType.continuation, 4, id, block.subarray(half))]));
  } else frames.push(frame(FrameType.headers, 4, id, block));
  const message = grpcMessage('m'.repeat(random.below(random.chance(1, 10) ? 9000 : 30)));
  frames.push(frame(FrameType.data, random.below(2), id, message));
}

function conversation(random: Prng): Uint8Array[] {
  const encoder = new HpackEncoder();
  const frames: Uint8Array[] = [];
  const calls = 1 + random.below(3);
  for (let id = 1; id < 1 + 2 * calls; id += 2) {
    const fields = grpcFields(pick([ECHO, CHAT, '/test.Test/None'], random));
    // Static fields only: a block that is left out must not break the table of the next.
    call(frames, id, encoder.encode({ fields, isShared: false }).slice(), random);
    const stream = pick([0, id], random);
    const more = random.below(8);
    if (more === 0) frames.push(frame(FrameType.windowUpdate, 0, stream, u32(1000)));
    else if (more === 1) frames.push(frame(FrameType.rstStream, 0, id, u32(8)));
    else if (more === 2) frames.push(frame(FrameType.ping, random.below(2), 0, u32(1, 2)));
    else if (more === 3) frames.push(frame(FrameType.settings, 0, 0, pick(SETTINGS, random)));
    else if (more === 4) frames.push(frame(FrameType.priority, 0, id, new Uint8Array(5)));
    else if (more === 5) frames.push(frame(FrameType.goAway, 0, 0, u32(0, 0)));
    else if (more === 6) frames.push(frame(random.below(256), 0, stream, u32(1)));
  }
  return frames;
}

/** The payload wounded, the length right again. */
function woundPayload(good: Uint8Array, random: Prng): Uint8Array {
  const payload = wound(good.subarray(9), random);
  const streamId = (good[8] as number) + 256 * (good[7] as number);
  return frame(good[3] as number, good[4] as number, streamId, payload);
}

function broken(random: Prng): Uint8Array {
  const frames = conversation(random);
  const kind = random.below(4);
  if (kind > 0) shuffle(frames, random);
  if (kind > 1) {
    const at = random.below(Math.max(1, frames.length));
    const victim = frames[at];
    if (victim !== undefined) frames[at] = woundPayload(victim, random);
  }
  const bytes = concatBytes(frames);
  return kind === 0 ? wound(bytes, random) : bytes;
}

test(`HTTP/2: whole connections (SEED=${SEED})`, () => {
  const time = new VirtualTime();
  const methods = new GrpcMethods();
  methods.unary(ECHO, (each, request) => each.respond(request));
  methods.stream(CHAT, (each) =>
    each.receive({
      onMessage: (message) => each.send(message),
      onHalfClose: () => each.finish(0, ''),
    }),
  );
  const server = new GrpcServer({
    clock: time,
    timers: time,
    compression: nodeCompression,
    methods,
    receiveBytesMax: 2_097_152,
    concurrentStreamsMax: 100,
    keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
  });
  const hello = frame(FrameType.settings, 0, 0, new Uint8Array(0));
  fuzz('HTTP/2', 'are taken to their end', (random) => {
    const bytes = broken(random);
    const [client, served] = Socket.pair();
    const peer = { address: client.remote, certificate: undefined, secure: false };
    server.accept(served, peer, hello);
    const cut = random.below(bytes.length + 1);
    client.write([bytes.subarray(0, cut)]);
    time.settle();
    client.write([bytes.subarray(cut)]);
    time.settle();
    const allowed = ANSWER_BYTES_MAX + ANSWER_BYTES_PER_BYTE * bytes.length;
    assert.ok(served.writtenBytes <= allowed, `${served.writtenBytes} for ${bytes.length} bytes`);
    const isTaken = !served.hasEnded;
    client.reset();
    // Beyond the second in which an ended connection may read its GOAWAY.
    if (random.chance(1, 500)) time.advance(2000);
    assert.equal(server.connectionsCount(), 0);
    assert.equal(server.outputTotal.bytes, 0);
    return isTaken;
  });
});
