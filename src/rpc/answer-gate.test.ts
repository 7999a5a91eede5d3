// Calls that ask for room before they make an answer: who waits, who passes, and what wakes them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latin1 } from '../base/bytes.js';
import {
  ANSWERS_UNSENT_BYTES_MAX,
  LONG_READS_MAX,
  STREAMS_UNSENT_BYTES_MAX,
} from '../base/limits.js';
import type { RawHttp2 } from '../../test/doubles/raw-http2.js';
import { RpcWorld, type WorldOptions } from '../../test/doubles/rpc-world.js';
import type { ServerCall } from './server-call.js';

const READ = '/test.Test/Read';
const LONG = '/test.Test/Long';
const MB = 1_000_000;
/** Answers of a megabyte that are made for a client that takes none. */
const MADE = Math.ceil(ANSWERS_UNSENT_BYTES_MAX / MB);

class World extends RpcWorld {
  made = 0;
  readonly long: ServerCall[] = [];

  constructor(options: WorldOptions = {}) {
    super(options);
    // The request is the size of its answer in megabytes; 0: a small one.
    this.methods.unary(READ, (call, request) => this.read(call, request[0] === 0x30 ? 10 : MB));
    this.methods.unary(LONG, (call) => this.begin(call));
  }

  private read(call: ServerCall, sizeBytes: number): void {
    if (!call.hasRoom() && !call.hasRoom(sizeBytes)) {
      call.whenRoom(() => this.read(call, sizeBytes));
      return;
    }
    this.made++;
    call.respond(new Uint8Array(sizeBytes));
  }

  private begin(call: ServerCall): void {
    if (call.reserve('read')) this.long.push(call);
    else call.whenRoom(() => this.begin(call));
  }

  /** Calls on streams 1, 3, … of a client without any window but the first 64 KiB. */
  ask(raw: RawHttp2, count: number, more: readonly string[] = []): void {
    for (let i = 0; i < count; i++) raw.call(1 + 2 * i, READ, '1', more);
    this.settle();
  }
}

test('no more is made than the connection may hold; other connections go on', () => {
  const world = new World();
  const raw = world.raw().open();
  world.ask(raw, 100);
  assert.equal(world.made, MADE);
  world.raw().open().call(1, READ, '1');
  world.settle();
  assert.equal(world.made, MADE + 1);
});

test('small answers pass the large ones that wait', () => {
  const world = new World();
  const raw = world.raw().open([4, 100]);
  world.ask(raw, 10);
  raw.call(21, READ, '0');
  world.settle();
  assert.equal(raw.dataOf(21).length, 15);
});

test('a client that reads on gets all, in order', () => {
  const world = new World();
  const raw = world.raw().open([4, 0x7fff_ffff]);
  world.ask(raw, 100);
  for (let i = 1; i <= 100; i++) {
    raw.windowUpdate(0, MB + 5);
    world.settle();
    assert.ok(world.made <= MADE + i, 'room is made by reading alone');
  }
  assert.equal(world.made, 100);
  for (let i = 0; i < 100; i++) assert.equal(raw.field(1 + 2 * i, 'grpc-status'), '0');
});

test('a reset makes room; who waits can be cancelled, and meets its deadline', () => {
  const world = new World();
  const raw = world.raw().open();
  world.ask(raw, 10, ['grpc-timeout', '5S']);
  assert.equal(world.made, MADE);
  for (let i = MADE; i < 8; i++) raw.reset(1 + 2 * i, 8);
  world.settle();
  raw.reset(1, 8);
  world.settle();
  assert.equal(world.made, MADE + 1, 'the first that still waited');
  world.time.advance(6000);
  world.settle();
  assert.equal(raw.field(19, 'grpc-status'), '4');
  assert.equal(world.made, MADE + 1);
});

test('few long reads at once, and each end lets the next begin', () => {
  const world = new World();
  const raw = world.raw().open();
  for (let i = 0; i < 20; i++) raw.call(1 + 2 * i, LONG, '');
  world.settle();
  assert.equal(world.long.length, LONG_READS_MAX);
  raw.call(41, READ, '1');
  world.settle();
  assert.equal(world.made, 1, 'they hold up nobody else');
  world.long[0]?.respond(new Uint8Array(1));
  raw.reset(3, 8);
  world.settle();
  assert.equal(world.long.length, LONG_READS_MAX + 2);
});

test('streams that nobody reads keep little each once they are many; who reads goes on', () => {
  const world = new World();
  const sent: number[] = [];
  world.methods.stream('/test.Test/Watch', (call) => {
    const at = sent.push(0) - 1;
    const go = (): void => {
      for (let goesOn = true; goesOn; ) {
        goesOn = call.send(new Uint8Array(20_000));
        sent[at] = (sent[at] ?? 0) + 1;
      }
    };
    call.onDrain(go);
    go();
  });
  const raw = world.raw().open([4, 0]);
  for (let i = 0; i < 1000; i++) raw.call(1 + 2 * i, '/test.Test/Watch', '');
  world.settle();
  assert.deepEqual([sent[0], sent[999]], [4, 1]);
  assert.ok(world.grpc.outputTotal.bytes < STREAMS_UNSENT_BYTES_MAX + 1000 * 20_005);
  raw.windowUpdate(1999, 20_005);
  world.settle();
  assert.equal(sent[999], 2);
});

test('writes with small responses share a place', () => {
  const world = new World();
  const running = [];
  const write = (call, request) => {
    if (call.reserve('write', 1 / Number(latin1(request)))) running.push(call);
    else call.whenRoom(() => write(call, request));
  };
  world.methods.unary('/test.Test/Write', write);
  const raw = world.raw().open();
  for (let i = 0; i < 300; i++) raw.call(1 + 2 * i, '/test.Test/Write', i < 127 ? '1' : '64');
  world.settle();
  assert.equal(running.length, 127 + 64);
  for (const call of running.splice(-2)) call.respond(new Uint8Array());
  world.settle();
  assert.equal(running.length, 127 + 64);
});

test('connections that each leave one large answer unread share what the server may hold', () => {
  const world = new World({ grpc: { outputBytesMax: 10 * MB } });
  const silent = Array.from({ length: 20 }, () => world.raw().open().call(1, READ, '1'));
  world.settle();
  assert.equal(world.made, 11, 'the last one may pass the mark');
  const reader = world.raw().open([4, 0x7fff_ffff]);
  reader.windowUpdate(0, 100 * MB);
  reader.call(1, READ, '0').call(3, READ, '1').call(5, LONG, '');
  world.settle();
  assert.equal(reader.field(1, 'grpc-status'), '0', 'small answers pass');
  assert.equal(world.made, 12);
  assert.equal(world.long.length, 0);
  for (const one of silent.slice(0, 2)) one.reset(1, 8);
  world.settle();
  assert.equal(world.made, 14, 'room that others give back is used in turn');
});

test('who holds the room of others and takes nothing is cut; who reads on is not', () => {
  const world = new World({ grpc: { outputBytesMax: 10 * MB } });
  const holders = Array.from({ length: 11 }, () => world.raw().open().call(1, READ, '1'));
  world.settle();
  world.time.advance(60_000);
  assert.ok(!holders.some((one) => one.closed), 'nobody waits for it');
  const reader = world.raw().open([4, 0x7fff_ffff]);
  reader.windowUpdate(0, 100 * MB);
  reader.call(1, READ, '1');
  world.settle();
  assert.equal(reader.field(1, 'grpc-status'), undefined);
  const [first] = holders;
  for (let i = 0; i < 3; i++) {
    world.time.advance(4000);
    first?.windowUpdate(0, 10_000).windowUpdate(1, 10_000);
    world.settle();
  }
  assert.equal(reader.field(1, 'grpc-status'), '0');
  assert.deepEqual([first?.closed, holders[1]?.closed], [false, true]);
});
