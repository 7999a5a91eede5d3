// A client against a gRPC server on a network in memory and virtual time: which endpoints are used,
// what is sent again and what is not, deadlines, tokens, and that no call is left without an end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Code, Errors } from '../../base/errors.js';
import type { Address } from '../../host/host.js';
import { nodeCompression } from '../../host/node/node-compression.js';
import { createPrng } from '../../host/prng.js';
import type { GrpcStatus } from '../../rpc/grpc/grpc-channel.js';
import type { Keepalive } from '../../rpc/grpc/http2-socket.js';
import { Http2Connection } from '../../wire/http2/connection.js';
import { listenPort } from '../../rpc/port-sharing.js';
import type { GrpcMethods, ServerCall } from '../../rpc/server-call.js';
import { RpcWorld } from '../../../test/doubles/rpc-world.js';
import type { Account } from './account.js';
import { Connection } from './connection.js';
import { parseEndpoint } from '../calls/endpoint.js';

const READ = { path: '/test.Test/Read', isRepeatable: true };
const WRITE = { path: '/test.Test/Write', isRepeatable: false };
const REQUEST = new Uint8Array([1, 2, 3]);

interface Answer {
  readonly status: GrpcStatus;
  readonly message: Uint8Array;
  readonly atMs: number;
}

function textOf(address: Address): string {
  return address.kind === 'tcp' ? `${address.host}:${address.port}` : address.path;
}

class ClientWorld extends RpcWorld {
  readonly seen: string[] = [];
  readonly connection: Connection;
  /** Answers in order; then echoes. */
  readonly refusals: (typeof Errors)[keyof typeof Errors][] = [];

  constructor(
    options: {
      endpoints?: readonly string[];
      account?: Account;
      sendBytesMax?: number;
      keepalive?: Keepalive;
    } = {},
  ) {
    super();
    for (const { path } of [READ, WRITE]) this.methods.unary(path, this.answer);
    const texts = options.endpoints ?? [this.endpointText()];
    const { time, network } = this;
    this.connection = new Connection({
      host: {
        clock: time,
        timers: time,
        random: createPrng(1),
        network,
        compression: nodeCompression,
      },
      endpoints: texts.map((text) => parseEndpoint(text, undefined) ?? assert.fail(text)),
      connectTimeoutMs: 1000,
      receiveBytesMax: 1_000_000,
      sendBytesMax: options.sendBytesMax,
      keepalive: options.keepalive,
      account: options.account,
    });
  }

  endpointText(): string {
    return textOf(this.port.address);
  }

  /** Another door to the same server. */
  openSecondPort(): string {
    const { network, time, grpc, http } = this;
    const options = {
      network,
      clock: time,
      timers: time,
      grpc,
      http,
      plain: true,
      connectionsMax: 10,
    };
    const opened: string[] = [];
    listenPort(options, { kind: 'tcp', host: '127.0.0.1', port: 0 }, (_error, port) => {
      if (port !== undefined) opened.push(textOf(port.address));
    });
    time.settle();
    return opened[0] ?? assert.fail('no second port');
  }

  private readonly answer = (call: ServerCall, request: Uint8Array): void => {
    this.seen.push(call.path.slice(call.path.lastIndexOf('/') + 1));
    const refusal = this.refusals.shift();
    if (refusal === undefined) call.respond(request);
    else call.fail(refusal);
  };

  /** Calls and runs until the answer is there. */
  call(target: typeof READ, timeoutMs?: number): Answer {
    let answer: Answer | undefined;
    const startMs = this.time.monotonicUs() / 1000;
    const options = timeoutMs === undefined ? {} : { timeoutMs };
    this.connection.unary(target, REQUEST, options, (status, message) => {
      assert.equal(answer, undefined, 'answered twice');
      answer = { status, message, atMs: this.time.monotonicUs() / 1000 - startMs };
    });
    assert.equal(answer, undefined, 'answered before the call returned');
    for (let i = 0; i < 100_000 && answer === undefined; i++) this.time.advance(1);
    return answer ?? assert.fail('no answer');
  }
}

test('a call goes out and comes back', () => {
  const world = new ClientWorld();
  const { status, message } = world.call(READ);
  assert.equal(status.code, Code.ok);
  assert.deepEqual([...message], [...REQUEST]);
});

test('a connection that runs out of stream IDs is drained and replaced', (t) => {
  const world = new ClientWorld();
  const request = t.mock.method(Http2Connection.prototype, 'request');
  const events: string[] = [];
  const chat = () =>
    world.connection.stream(
      '/test.Test/Chat',
      {},
      {
        onMessage: () => events.push('echo'),
        onStatus: ({ message }) => events.push(message),
      },
    );
  const skipIds = (lastStreamId: number): void => {
    Object.assign(request.mock.calls.at(-1)?.this as object, { lastStreamId });
  };
  const old = chat();
  world.call(WRITE, 1000);
  skipIds(2 ** 31 - 7);
  for (let i = 0; i < 6; i++) assert.equal(world.call(WRITE, 1000).status.message, '');
  assert.equal(world.seen.length, 7);
  skipIds(2 ** 31 - 1);
  chat().send(REQUEST);
  old.send(REQUEST);
  world.time.advance(1000);
  assert.deepEqual(events, ['echo', 'echo']);
  assert.equal(new Set(request.mock.calls.map((call) => call.this)).size, 3);
});

test('a short keepalive interval does not get a slow call disconnected', () => {
  for (const intervalMs of [0, 2000]) {
    const world = new ClientWorld({ keepalive: { intervalMs, timeoutMs: 2000 } });
    const slow = { path: '/test.Test/Defragment', isRepeatable: false };
    world.methods.unary(slow.path, (call) => {
      world.time.after(50_000, () => call.respond(REQUEST));
    });
    assert.equal(world.call(slow).status.message, '');
  }
});

test('Unavailable: a read is repeated, a write is not', () => {
  const world = new ClientWorld();
  world.refusals.push(Errors.leaderChanged, Errors.timeout);
  assert.equal(world.call(READ).status.code, Code.ok);
  assert.deepEqual(world.seen, ['Read', 'Read', 'Read']);
  world.refusals.push(Errors.leaderChanged);
  assert.equal(world.call(WRITE).status.message, Errors.leaderChanged.message);
  assert.deepEqual(world.seen.slice(3), ['Write']);
});

test('other refusals are told at once', () => {
  const world = new ClientWorld();
  world.refusals.push(Errors.futureRev);
  assert.equal(world.call(READ).status.message, Errors.futureRev.message);
  assert.equal(world.seen.length, 1);
});

test('a request that is too large for us is not sent', () => {
  const world = new ClientWorld({ sendBytesMax: REQUEST.length - 1 });
  const { status } = world.call(READ);
  assert.equal(status.code, Code.resourceExhausted);
  const sizes = `${REQUEST.length} vs. ${REQUEST.length - 1}`;
  assert.equal(status.message, `trying to send message larger than max (${sizes})`);
  assert.deepEqual(world.seen, []);
});

test('a dead endpoint beside a living one costs nothing', () => {
  const live = new ClientWorld();
  live.connection.setEndpoints(
    ['127.0.0.1:1', live.endpointText()].map(
      (one) => parseEndpoint(one, undefined) ?? assert.fail(),
    ),
  );
  for (let i = 0; i < 4; i++) assert.equal(live.call(WRITE).status.code, Code.ok);
});

test('calls go to the endpoints in turn', () => {
  const world = new ClientWorld();
  const texts = [world.endpointText(), world.openSecondPort()];
  world.connection.setEndpoints(
    texts.map((text) => parseEndpoint(text, undefined) ?? assert.fail(text)),
  );
  const authorities: string[] = [];
  world.methods.unary(WRITE.path, (call, request) => {
    authorities.push(call.authority);
    call.respond(request);
  });
  for (let i = 0; i < 5; i++) assert.equal(world.call(WRITE).status.code, Code.ok);
  // The second connection is there when the first has taken a call or two.
  assert.deepEqual(authorities.slice(-2).sort(), texts.sort());
});

test('a server that stops finishes what it has; the next call waits for the one after it', () => {
  const world = new ClientWorld();
  const held: ServerCall[] = [];
  world.methods.unary(WRITE.path, (call) => void held.push(call));
  const codes: number[] = [];
  const write = (): void => {
    world.connection.unary(WRITE, REQUEST, {}, ({ code }) => void codes.push(code));
  };
  write();
  world.time.advance(100);
  world.grpc.stop(10_000, () => undefined);
  world.time.advance(100);
  write();
  world.time.advance(100);
  assert.deepEqual([held.length, codes], [1, []]);
  held[0]?.respond(REQUEST);
  world.time.advance(100);
  assert.deepEqual(codes, [Code.ok]);
});

test('whoever takes the connection and says nothing is left, and tried again', () => {
  const world = new ClientWorld();
  let taken = 0;
  const silent = { kind: 'tcp', host: '127.0.0.1', port: 7 } as const;
  const accept = (): void => void taken++;
  world.network.listen(silent, accept, () => undefined);
  world.connection.setEndpoints([parseEndpoint('127.0.0.1:7', undefined) ?? assert.fail()]);
  assert.equal(world.call(WRITE, 5000).status.message, 'context deadline exceeded');
  assert.ok(taken >= 3 && taken <= 6, `${taken} connections`);
  world.connection.setEndpoints([parseEndpoint(world.endpointText(), undefined) ?? assert.fail()]);
  assert.equal(world.call(WRITE, 5000).status.code, Code.ok);
});

test('endpoints that are taken out finish what they have', () => {
  const world = new ClientWorld();
  const held: ServerCall[] = [];
  world.methods.unary(WRITE.path, (call) => void held.push(call));
  const codes: number[] = [];
  for (let i = 0; i < 2; i++) {
    world.connection.unary(WRITE, REQUEST, {}, ({ code }) => void codes.push(code));
  }
  world.time.advance(100);
  world.connection.setEndpoints([
    parseEndpoint(world.openSecondPort(), undefined) ?? assert.fail(),
  ]);
  held[0]?.respond(REQUEST);
  world.time.advance(100);
  assert.deepEqual(codes, [Code.ok]);
  world.call(READ);
  world.connection.close();
  world.time.advance(100);
  assert.deepEqual([codes, world.grpc.connectionsCount()], [[Code.ok, Code.canceled], 0]);
});

test('a stream that its owner reopens leaves a removed endpoint once another is connected', () => {
  const world = new ClientWorld();
  const [first, second] = [world.endpointText(), world.openSecondPort()];
  world.methods.unary(WRITE.path, () => undefined);
  const ends: string[] = [];
  const open = (name: string, options) =>
    world.connection.stream(WRITE.path, options, {
      onMessage: () => undefined,
      onStatus: ({ code }) => void ends.push(`${name} ${code}`),
    });
  const use = (...texts: string[]): string[] => {
    world.connection.setEndpoints(texts.map((text) => parseEndpoint(text, undefined)));
    world.time.advance(1000);
    return ends.splice(0);
  };
  open('snapshot', {});
  open('watch', { tried: new Set() });
  assert.deepEqual([use(first), use(first, second)], [[], []]);
  assert.deepEqual(use(second, '127.0.0.1:1'), [`watch ${Code.unavailable}`]);
  open('renewal', { tried: new Set() });
  assert.deepEqual(use(second), []);
  assert.deepEqual(use('127.0.0.1:1'), []);
  assert.deepEqual(use(first), [`renewal ${Code.unavailable}`]);
});

test('a stream without a connection fails in time, if it was asked to', () => {
  const world = new ClientWorld({ endpoints: ['127.0.0.1:1'] });
  const ends: string[] = [];
  const events = {
    onMessage: () => undefined,
    onStatus: ({ message }: GrpcStatus) => void ends.push(message),
  };
  world.connection.stream('/test.Test/Chat', { readyTimeoutMs: 500 }, events);
  world.connection.stream('/test.Test/Chat', {}, events);
  world.time.advance(10_000);
  assert.deepEqual(ends, ['context deadline exceeded']);
});

test('nobody there: the call waits for its deadline, and ends then', () => {
  const world = new ClientWorld({ endpoints: ['127.0.0.1:1'] });
  const { status, atMs } = world.call(READ, 300);
  assert.equal(status.message, 'context deadline exceeded');
  assert.ok(atMs >= 300 && atMs < 400, `${atMs}`);
  assert.match(String(world.connection.errorOf(status).cause), /ECONNREFUSED/);
});

test('a closed client ends what waits, and everything later', () => {
  const world = new ClientWorld({ endpoints: ['127.0.0.1:1'] });
  const statuses: number[] = [];
  const note = (status: GrpcStatus): void => void statuses.push(status.code);
  world.connection.unary(READ, REQUEST, {}, note);
  world.settle();
  world.connection.close();
  world.connection.unary(READ, REQUEST, {}, note);
  world.settle();
  assert.deepEqual(statuses, [Code.canceled, Code.canceled]);
});

test('a cancelled call ends once, with Canceled', () => {
  const world = new ClientWorld();
  const codes: number[] = [];
  const call = world.connection.unary(READ, REQUEST, {}, ({ code }) => void codes.push(code));
  call.cancel();
  call.cancel();
  world.settle();
  assert.deepEqual(codes, [Code.canceled]);
});

test('a token is fetched once, sent with each call, and replaced when refused', () => {
  const world = new ClientWorld({ account: { user: 'root', password: 'secret' } });
  let logins = 0;
  const tokens: (string | undefined)[] = [];
  authenticateWith(world.methods, () => ++logins);
  world.methods.unary(READ.path, (call, request) => {
    const token = call.metadata('token');
    tokens.push(token);
    if (token === 'token1' && tokens.length > 2) call.fail(Errors.invalidAuthToken);
    else call.respond(request);
  });
  for (let i = 0; i < 3; i++) assert.equal(world.call(READ).status.code, Code.ok);
  assert.deepEqual(tokens, ['token1', 'token1', 'token1', 'token2']);
  assert.equal(logins, 2);
});

test('many calls with an old token: one new one serves all', () => {
  const world = new ClientWorld({ account: { user: 'root', password: 'secret' } });
  let logins = 0;
  authenticateWith(world.methods, () => ++logins);
  world.call(READ);
  const refused: ServerCall[] = [];
  world.methods.unary(READ.path, (call, request) => {
    if (call.metadata('token') === 'token1') refused.push(call);
    else call.respond(request);
  });
  const codes: number[] = [];
  for (let i = 0; i < 5; i++) {
    world.connection.unary(READ, REQUEST, {}, ({ code }) => void codes.push(code));
  }
  world.time.advance(100);
  for (const call of refused) {
    call.fail(Errors.invalidAuthToken);
    world.time.advance(100);
  }
  assert.deepEqual([codes, logins], [[0, 0, 0, 0, 0], 2]);
});

test('rights that change meanwhile: asked again, unless the token was given', () => {
  const results = [undefined, { token: 'given' }].map((account) => {
    const world = new ClientWorld({ account });
    let asked = 0;
    world.methods.unary(WRITE.path, (call, request) => {
      asked += 1;
      if (asked <= 3) call.fail(Errors.authOldRevision);
      else call.respond(request);
    });
    return [world.call(WRITE).status.code, asked];
  });
  assert.deepEqual(results, [
    [Code.ok, 4],
    [Code.invalidArgument, 1],
  ]);
});

test('a call waits for its deadline, not for a login that takes longer', () => {
  const world = new ClientWorld({ account: { user: 'root', password: 'secret' } });
  const logins: ServerCall[] = [];
  world.methods.unary('/etcdserverpb.Auth/Authenticate', (call) => void logins.push(call));
  const { status, atMs } = world.call(READ, 100);
  assert.deepEqual([status.code, atMs], [Code.deadlineExceeded, 100]);
  // The next one joins the same login.
  world.connection.unary(READ, REQUEST, {}, ({ code }) => void world.seen.push(`${code}`));
  world.time.advance(100);
  logins[0]?.respond(new Uint8Array([0x12, 1, 0x74]));
  world.time.advance(100);
  assert.deepEqual([world.seen, logins.length], [['Read', '0'], 1]);
});

test('a wrong password fails the call with etcd’s words', () => {
  const world = new ClientWorld({ account: { user: 'root', password: 'wrong' } });
  world.methods.unary('/etcdserverpb.Auth/Authenticate', (call) => call.fail(Errors.authFailed));
  assert.equal(world.call(READ).status.message, Errors.authFailed.message);
  assert.deepEqual(world.seen, []);
});

function authenticateWith(methods: GrpcMethods, next: () => number): void {
  methods.unary('/etcdserverpb.Auth/Authenticate', (call) => {
    const token = `token${next()}`;
    call.respond(new Uint8Array([0x12, token.length, ...Buffer.from(token)]));
  });
}
