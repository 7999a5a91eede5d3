// Large requests wait with their clients, under HTTP/2's flow control, while the server has no memory for them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { grpcFields } from '../../../test/doubles/raw-http2.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import { VirtualTime } from '../../../test/doubles/virtual-time.js';
import { SEED } from '../../../test/harness/run-settings.js';
import { createPrng } from '../../host/prng.js';
import { FrameType } from '../../wire/http2/frames.js';
import { Flows, RequestBudget } from '../request-budget.js';
import { RequestIntake } from './request-intake.js';

const MIB = 1_048_576;
const BUDGET_BYTES = 32 * MIB;
/** A quarter of half of the budget. */
const SHARE_BYTES = 4 * MIB;
const WAIT = '/test.Test/Wait';
const ECHO = '/test.Test/Echo';

class World extends RpcWorld {
  held = [];
  codes = [];

  constructor() {
    super({ grpc: { requestsBytesMax: BUDGET_BYTES } });
    this.methods.unary(WAIT, (call, request) => this.held.push({ call, request }));
  }

  connected() {
    const channel = this.channel();
    channel.connect();
    this.settle();
    return channel;
  }

  send(channel, count, sizeBytes, path = WAIT) {
    const request = new Uint8Array(sizeBytes);
    const done = ({ code }) => this.codes.push(code);
    const calls = Array.from({ length: count }, () => channel.unary(path, request, {}, done));
    this.settle();
    return calls;
  }

  heldBytes() {
    return this.held.reduce((sum, { request }) => sum + request.length, 0);
  }

  respond(count = this.held.length) {
    for (const { call } of this.held.splice(0, count)) call.respond(new Uint8Array());
    this.settle();
  }

  /** Begins a request of 1 MiB, and never sends the rest. */
  stall(raw, id) {
    raw.headers(id, grpcFields(WAIT)).frame(FrameType.data, 0, id, '\0\0\x10\0\0');
    this.settle();
  }
}

/** The initial windows that the server has announced after its first SETTINGS. */
function windowsOf(raw) {
  const frames = raw.of(FrameType.settings).filter(({ payload }) => payload.length === 6);
  return frames.map(({ payload }) => Buffer.from(payload).readUInt32BE(2));
}

for (const [count, sizeBytes] of [
  [600, 70_000],
  [600, 60_000],
  [5000, 8000],
  [100, MIB],
]) {
  test(`${count} requests of ${sizeBytes} bytes are served within a budget of 32 MiB`, () => {
    const world = new World();
    world.send(world.connected(), count, sizeBytes);
    while (world.held.length > 0) {
      assert.ok(world.heldBytes() < 3 * SHARE_BYTES, `${world.heldBytes()} bytes`);
      world.respond();
    }
    assert.deepEqual(world.codes, Array(count).fill(0));
    assert.equal(world.grpc.requests.bytes, 0);
  });
}

test('small calls and streams of the same connection continue meanwhile', () => {
  const world = new World();
  const channel = world.connected();
  const echoed = [];
  const events = { onMessage: ({ length }) => echoed.push(length), onStatus: assert.fail };
  const before = channel.stream('/test.Test/Chat', {}, events);
  world.send(channel, 100, MIB);
  const after = channel.stream('/test.Test/Chat', {}, events);
  for (const stream of [before, after])
    for (let i = 0; i < 100; i++) stream.send(new Uint8Array(2000));
  world.send(channel, 1, 1024, ECHO);
  assert.deepEqual([echoed.length, world.codes, world.heldBytes()], [200, [0], SHARE_BYTES]);
});

test('large requests of another method do not wait for the backlog of their connection', () => {
  const world = new World();
  const channel = world.connected();
  world.send(channel, 100, MIB);
  for (const sizeBytes of [2000, 200_000]) world.send(channel, 1, sizeBytes, ECHO);
  assert.deepEqual([world.codes, world.heldBytes()], [[0, 0], SHARE_BYTES]);
});

test('smaller requests of the same method pass the backlog, one large response later', () => {
  const world = new World();
  const channel = world.connected();
  world.send(channel, 100, MIB);
  for (const sizeBytes of [2000, 200_000]) world.send(channel, 1, sizeBytes);
  world.respond(2);
  const sizes = world.held.map(({ request }) => request.length).filter((size) => size < MIB);
  assert.deepEqual(sizes, [2000, 200_000]);
});

test('a connection that exceeds its share still has one request of each size class', () => {
  const world = new World();
  const channel = world.connected();
  world.send(channel, 100, MIB);
  world.send(world.connected(), 100, MIB);
  for (const sizeBytes of [2000, 2001, 200_000, 200_001]) world.send(channel, 1, sizeBytes);
  const smaller = () => world.held.filter(({ request }) => request.length < MIB);
  const sizes = () => smaller().map(({ request }) => request.length);
  assert.deepEqual(sizes(), [2000, 200_000]);
  for (const { call } of smaller()) call.respond(new Uint8Array());
  world.settle();
  assert.deepEqual(sizes().slice(2), [2001, 200_001]);
});

test('the first request of a size class waits for free memory', () => {
  const world = new World();
  const channels = Array.from({ length: 16 }, () => world.connected());
  for (const channel of channels) world.send(channel, 1, MIB);
  world.send(channels[15], 1, 200_000);
  assert.equal(world.held.length, 16);
  world.respond(1);
  assert.equal(world.held.at(-1).request.length, 200_000);
});

test('another connection gets its share, and they take turns', () => {
  const world = new World();
  world.send(world.connected(), 100, MIB);
  world.send(world.connected(), 100, MIB - 1);
  const counts = () =>
    [MIB, MIB - 1].map(
      (size) => world.held.filter(({ request }) => request.length === size).length,
    );
  assert.deepEqual(counts(), [4, 3]);
  world.respond();
  assert.deepEqual(counts().sort(), [3, 4]);
});

test('a connection has narrow windows from when it exceeds its share until it holds little', () => {
  const world = new World();
  const raw = world.raw().open();
  const request = 'v'.repeat(16_000);
  let id = 1;
  for (; windowsOf(raw).length === 0; id += 2) {
    raw.call(id, WAIT, request);
    world.settle();
  }
  assert.equal(world.held.length, 263);
  world.respond(180);
  assert.deepEqual(windowsOf(raw), [1029]);
  world.respond(10);
  assert.deepEqual(windowsOf(raw), [1029, 65_535]);
});

test('clients that stop in the middle of their requests delay the others by two seconds', () => {
  const world = new World();
  for (let i = 0; i < 16; i++) world.stall(world.raw().open(), 1);
  world.send(world.connected(), 1, MIB);
  world.time.advance(999);
  assert.equal(world.held.length, 0);
  world.time.advance(1001);
  assert.equal(world.held.length, 1);
});

test('the beginnings of requests that wait are charged to the budget', () => {
  const world = new World();
  for (let i = 0; i < 600; i++) world.send(world.connected(), 1, 100_000);
  assert.ok(world.codes.length > 200 && world.codes.length < 300, `${world.codes.length} fail`);
  while (world.held.length > 0) world.respond();
  assert.deepEqual([world.codes.length, world.grpc.requests.bytes], [600, 0]);
});

test('requests that have arrived keep their memory for as long as they wait', () => {
  const world = new World();
  for (let i = 0; i < 17; i++) world.send(world.connected(), 1, MIB);
  world.time.advance(60_000);
  assert.equal(world.held.length, 16);
  world.respond(1);
  assert.equal(world.held.length, 16);
});

test('whatever is sent, canceled and answered, every other call completes', () => {
  const prng = createPrng(SEED);
  const sizes = [10, 1024, 1025, 20_000, 65_530, 65_531, 300_000, 2_000_000];
  for (let round = 0; round < 4; round++) {
    const world = new World();
    const channels = [world.connected(), world.connected()];
    const echoed = [];
    const events = { onMessage: ({ length }) => echoed.push(length), onStatus: assert.fail };
    const stream = channels[0].stream('/test.Test/Chat', {}, events);
    const calls = [];
    const sent = [];
    for (let step = 0; step < 60; step++) {
      const choice = prng.below(5);
      const sizeBytes = sizes[prng.below(sizes.length)];
      if (choice < 2) calls.push(...world.send(channels[choice], prng.below(6), sizeBytes));
      else if (choice === 2) world.respond(prng.below(20));
      else if (choice === 3) calls.splice(prng.below(calls.length + 1), 1)[0]?.cancel();
      else {
        sent.push(sizeBytes);
        stream.send(new Uint8Array(sizeBytes));
      }
    }
    world.settle();
    while (world.held.length > 0) world.respond();
    assert.ok(world.codes.filter((code) => code === 0).length >= calls.length, `round ${round}`);
    assert.deepEqual(echoed, sent);
    assert.equal(world.grpc.requests.bytes, 0);
    world.send(channels[0], 10, MIB);
    assert.equal(world.heldBytes(), SHARE_BYTES, 'nothing is left charged');
  }
});

/** Connections that each may hold one request of 100 bytes, without a network. */
function intakeOf(requestsCount) {
  const time = new VirtualTime();
  const server = new RequestIntake(time, 100 * requestsCount);
  const events = [];
  const connect = (name) => {
    const flows = new Flows(new RequestBudget(MIB), () => events.push(`${name} ${flows.isNarrow}`));
    const intakeOfMethod = (method) => ({
      begin: (sizeBytes = 100) =>
        server.begin(flows.of(method), sizeBytes, () => events.push(name)),
      onArrived: (sizeBytes, begun) => server.onArrived(flows.of(method), sizeBytes, begun),
      end: (request) => server.end(request),
    });
    const intake = intakeOfMethod(WAIT);
    return { flows: { of: intakeOfMethod }, intake, begin: intake.begin };
  };
  const drain = (ms = 0) => {
    time.advance(ms);
    return events.splice(0).join();
  };
  return { time, server, connect, drain };
}

test('a request alone is invited whatever its size, and a small one does not overtake', () => {
  const { connect, drain, server } = intakeOf(10);
  const { intake, begin } = connect('a');
  const huge = begin(5000);
  assert.equal(huge.state, 'invited');
  intake.end(huge);
  const requests = [200, 700, 1].map(begin);
  assert.deepEqual(
    requests.map(({ state }) => state),
    ['invited', 'waiting', 'waiting'],
  );
  assert.equal(drain(), 'a true');
  intake.end(requests[1]);
  assert.deepEqual([drain(), server.waiting.size], ['a', 0]);
  intake.end(requests[2]);
  intake.end(requests[0]);
  assert.equal(drain(), 'a false');
});

test('a request that leaves while it waits frees nothing, and ends the narrow windows', () => {
  const { connect, drain, server } = intakeOf(1);
  const [a, b, c] = ['a', 'b', 'c'].map(connect);
  a.intake.onArrived(100, undefined);
  a.intake.onArrived(100, undefined);
  const waiting = b.begin();
  assert.equal(drain(), 'a true,b true');
  b.intake.end(waiting);
  assert.deepEqual([drain(), server.waiting.size], ['b false', 0]);
  assert.equal(c.begin().state, 'waiting');
});

test('the windows are narrow for as long as any method needs that', () => {
  const { connect, drain } = intakeOf(1);
  const { flows } = connect('a');
  flows.of(WAIT).begin(100);
  const [first, second] = [WAIT, ECHO].map((method) => flows.of(method).begin(100));
  drain();
  flows.of(ECHO).end(second);
  assert.deepEqual([first.state, drain()], ['waiting', 'a true']);
});

test('a connection that was invited for a run waits behind the others', () => {
  const { connect, drain } = intakeOf(1);
  const [a, b] = ['a', 'b'].map(connect);
  const [first, second] = [a, a, a, b].map(({ begin }) => begin(65_536));
  drain();
  a.intake.end(first);
  assert.equal(drain(), 'a');
  a.intake.end(second);
  assert.equal(drain(), 'b');
});

test('invitations lapse after a whole second without an arrival, each time', () => {
  const { connect, drain, time, server } = intakeOf(2);
  const [a, b, c] = ['a', 'b', 'c'].map(connect);
  for (let round = 0; round < 2; round++) {
    const [arriving, stalled, waiting] = [a.begin(), b.begin(), c.begin()];
    drain(500);
    const arrived = a.intake.onArrived(100, arriving);
    const other = connect('d');
    other.intake.end(other.begin());
    drain(1499);
    assert.equal(waiting.state, 'waiting');
    drain(1);
    assert.equal(waiting.state, 'invited');
    drain(3000);
    for (const [{ intake }, request] of [
      [a, arrived],
      [b, stalled],
      [c, waiting],
    ])
      intake.end(request);
  }
  c.begin(5000);
  a.begin();
  server.close();
  assert.equal(
    time.runUntil(() => false),
    false,
    'no timer is left',
  );
});
