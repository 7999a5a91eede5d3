// Clients that make much of little: a few bytes that have the server look at a hundred thousand
// streams, or requests that stay in memory after they were taken back.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcFields, type RawHttp2 } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { Arena } from '../../base/arena.js';
import { HTTP2_HEADERS_OF_SERVER_BYTES_MAX } from '../../base/limits.js';
import { ErrorCode, FrameType } from './frames.js';
import { MessageGrants, MessageReader } from '../grpc-message.js';
import { Output, SlabPool } from './output.js';
import { StreamSender } from './sending.js';
import { Http2Stream, NO_EVENTS, type StreamOwner } from './streams.js';

const SIT = '/test.Test/Sit';
const WINDOWS = { sendWindow: 1000, receiveWindowBytes: 1000 };

function newOwner(sender?: StreamSender): StreamOwner {
  return {
    wake: (stream) => sender?.wake(stream),
    countQueued: (bytes) => sender?.countQueued(bytes),
    sendWindowUpdate: () => undefined,
    resetStream: () => undefined,
  };
}

function worldOfSitters(): RpcWorld {
  const world = new RpcWorld();
  world.methods.stream(SIT, () => undefined);
  return world;
}

function openStreams(world: RpcWorld, raw: RawHttp2, count: number): void {
  const block = raw.block(grpcFields(SIT));
  for (let i = 0; i < count; i++) {
    raw.frame(FrameType.headers, 4, 1 + 2 * i, block);
    if (i % 1000 === 0) world.settle();
  }
  world.settle();
}

test('SETTINGS that move the windows of many streams count as many frames', () => {
  const world = worldOfSitters();
  const raw = world.raw().open();
  openStreams(world, raw, 20_000);
  let moves = 0;
  for (; moves < 1000 && raw.goAway() === undefined; moves++) {
    raw.settings([4, 65_536 + (moves % 2)]);
    world.settle();
  }
  assert.equal(raw.goAway()?.debug, 'too_many_idle_frames');
  assert.ok(moves > 100, 'a client may find out how fast its line is');
});

/** Streams that have something to send, on a connection without room for it. */
class Crowd {
  readonly sender = new StreamSender(
    { onLocalEnd: () => undefined, onProgress: () => undefined, onHeadersRefused: () => undefined },
    undefined,
  );
  readonly streams: Http2Stream[] = [];
  /** How often one of them was looked at. */
  looks = 0;
  private readonly output = new Output(new SlabPool());

  constructor(count: number) {
    const { sender } = this;
    sender.connectionWindow = 0;
    const owner = newOwner(sender);
    const get = (): undefined => void this.looks++;
    for (let i = 0; i < count; i++) {
      const stream = new Http2Stream(1 + 2 * i, owner, NO_EVENTS, WINDOWS);
      Object.defineProperty(stream, 'headersToSend', { get, set: () => undefined });
      stream.sendData(new Uint8Array(10));
      this.streams.push(stream);
    }
  }

  produce(): number {
    this.sender.produce(this.output);
    return this.output.take().chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  }
}

test('a connection that is opened byte by byte has few streams looked at', () => {
  const crowd = new Crowd(1000);
  crowd.produce();
  assert.equal(crowd.looks, 1000);
  assert.equal(crowd.sender.hasOutput(), false);
  for (let i = 0; i < 100; i++) {
    crowd.sender.connectionWindow++;
    assert.ok(crowd.sender.hasOutput());
    assert.equal(crowd.produce(), 10, 'a frame of one byte');
  }
  assert.equal(crowd.looks, 1100);
  crowd.sender.connectionWindow += 100_000;
  while (crowd.sender.hasOutput()) crowd.produce();
  assert.equal(crowd.sender.queuedBytes, 0, 'all is sent in the end');
});

test('streams that were reset before their turn are let go of', () => {
  const crowd = new Crowd(1000);
  for (const stream of crowd.streams) {
    stream.markClosed();
    crowd.sender.forget(stream);
  }
  assert.equal(crowd.sender.hasOutput(), false);
});

test('headers of open requests are bounded over all connections', () => {
  const world = worldOfSitters();
  const fields = [...grpcFields(SIT), 'x', 'y'.repeat(15_000)];
  const [greedy, modest] = [world.raw().open(), world.raw().open()];
  const others = HTTP2_HEADERS_OF_SERVER_BYTES_MAX - 3_000_000;
  world.grpc.headersTotal.bytes += others;
  for (let i = 0; i < 300; i++) greedy.headers(1 + 2 * i, fields);
  for (let i = 0; i < 10; i++) modest.headers(1 + 2 * i, fields);
  world.settle();
  const refused = greedy.of(FrameType.rstStream).length;
  assert.ok(refused > 50 && refused < 150, `${refused} refused`);
  assert.equal(greedy.resetCode(599), ErrorCode.refusedStream);
  assert.deepEqual(modest.of(FrameType.rstStream), [], 'who keeps little has room');
  for (const raw of [greedy, modest]) raw.connection.reset();
  world.settle();
  assert.equal(world.grpc.headersTotal.bytes, others);
});

test('large messages that were begun and never sent end at once', () => {
  const stream = new Http2Stream(1, newOwner(), NO_EVENTS, WINDOWS);
  const refuse = (): never => assert.fail('nothing is refused');
  const sink = { onMessage: refuse, onTooLarge: refuse, onOverfull: refuse };
  const grants = new MessageGrants();
  const arena = new Arena();
  const begun = Array.from({ length: 400_000 }, () => {
    const reader = new MessageReader(stream, grants, arena, sink, 2_000_000);
    // A megabyte is announced.
    reader.receive(Uint8Array.of(0, 0, 16, 0, 0), 0, 5);
    return reader;
  });
  stream.markClosed();
  // Each would be looked for among all others, or given its megabyte: that takes half a minute.
  for (const reader of begun.splice(200_000).reverse()) reader.stop();
  for (const reader of begun) reader.stop();
  const place = grants.ask(new MessageReader(stream, grants, arena, sink, 1), 2 ** 30);
  assert.equal(place, undefined, 'all is free');
});
