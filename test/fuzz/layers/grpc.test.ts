// Broken gRPC messages to every method of a running member: framing, gzip, and the request inside.
// Each unary call is answered, at the latest by its deadline; the member goes on, and nothing of
// the calls is left behind.
//
// The member is the real one on virtual time and a disk in memory, so that what a broken request
// still means is logged, applied and stored. It is replaced now and then, since some inputs are
// good enough to raise an alarm that closes it for writes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { registerMethods } from '../../../src/api/services.js';
import { nodeCompression } from '../../../src/host/node/node-compression.js';
import type { Prng } from '../../../src/host/prng.js';
import { GrpcServer } from '../../../src/rpc/grpc/grpc-server.js';
import { GrpcMethods } from '../../../src/rpc/server-call.js';
import { SERVICES } from '../../../src/wire/gen/services.js';
import { FrameType } from '../../../src/wire/http2/frames.js';
import { messageValues } from '../../harness/inputs/protobuf-values.js';
import { grpcFields, RawHttp2 } from '../../doubles/raw-http2.js';
import { MemberOnVirtualTime } from '../../harness/virtual/member-on-virtual-time.js';
import { fuzz, joined, pick, wound } from '../../harness/inputs/inputs.js';
import { brokenMessage } from '../../harness/inputs/messages.js';
import { Socket } from './socket.js';
import { SEED } from '../../harness/run-settings.js';

const INPUTS_PER_MEMBER = 10_000;
const CALLS_PER_CONNECTION = 50;
const SAMPLES = 40;
/** Has no fields, and writes the whole database anew: one call in twenty goes through. */
const REWRITES_ALL = '/etcdserverpb.Maintenance/Defragment';
/** Statuses of a request that no method has seen: gRPC's own. */
const UNREAD =
  /unmarshal|unexpected EOF|^EOF$|decompress|payload format|larger than max|cardinality/;

interface Method {
  readonly path: string;
  readonly isUnary: boolean;
  readonly valid: readonly Uint8Array[];
}

class World {
  readonly member = new MemberOnVirtualTime();
  readonly methods = new GrpcMethods();
  readonly server: GrpcServer;
  private readonly streams: { stop(): void };
  raw: RawHttp2 | undefined;
  calls = 0;

  constructor() {
    this.member.start();
    const { time } = this.member;
    this.server = new GrpcServer({
      clock: time,
      timers: time,
      compression: nodeCompression,
      methods: this.methods,
      receiveBytesMax: 100_000,
      concurrentStreamsMax: 1000,
      keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
    });
    this.streams = registerMethods(this.methods, this.member.running());
  }

  connection(): RawHttp2 {
    if (this.raw !== undefined && this.calls % CALLS_PER_CONNECTION !== 0) return this.raw;
    this.closeConnection();
    const [client, served] = Socket.pair();
    const peer = { address: client.remote, certificate: undefined, secure: false };
    this.server.accept(served, peer, new Uint8Array(0));
    this.raw = new RawHttp2(client).settings([4, 1_000_000]);
    this.raw.windowUpdate(0, 1_000_000_000);
    return this.raw;
  }

  private closeConnection(): void {
    this.raw?.connection.reset();
    this.member.time.settle();
    assert.equal(this.server.connectionsCount(), 0);
    assert.equal(this.server.outputTotal.bytes, 0);
  }

  close(): void {
    this.closeConnection();
    this.streams.stop();
    this.member.abandon();
  }
}

/** Requests of all methods that the member serves. */
function methodsOf(world: World): Method[] {
  const all = SERVICES.flatMap((service) => service.methods);
  return all.flatMap(({ path, request }) => {
    const found = world.methods.find(path);
    if (found === undefined) return [];
    const values = fc.sample(messageValues(request), { numRuns: SAMPLES, seed: SEED });
    const valid = values.map((each) => request.encode(each));
    return [{ path, isUnary: found.kind === 'unary', valid }];
  });
}

function drawMethod(methods: readonly Method[], random: Prng): Method {
  const method = pick(methods, random);
  const isSpared = method.path === REWRITES_ALL && !random.chance(1, 20);
  return isSpared ? drawMethod(methods, random) : method;
}

function framed(message: Uint8Array, flag: number): Uint8Array {
  const { length } = message;
  return joined(new Uint8Array([flag, 0, length >>> 16, length >>> 8, length]), message);
}

/** Broken in the request, in what gzip made of it, or in the framing around. */
function body(valid: readonly Uint8Array[], random: Prng, isPacked: boolean): Uint8Array {
  const place = random.below(isPacked ? 3 : 5);
  const message = place > 1 ? brokenMessage(valid, valid, random) : pick(valid, random);
  const packed = isPacked ? nodeCompression.gzip(message) : message;
  const bytes = framed(place === 1 ? wound(packed, random) : packed, isPacked ? 1 : 0);
  return place === 0 ? wound(bytes, random) : bytes;
}

test(`gRPC: messages to a member (SEED=${SEED})`, () => {
  let world = new World();
  const methods = methodsOf(world);
  assert.ok(methods.length > 10, 'the member has its methods');
  fuzz('gRPC', 'reach their method', (random) => {
    if (world.calls === INPUTS_PER_MEMBER) {
      world.close();
      world = new World();
    }
    const method = drawMethod(methods, random);
    const isPacked = random.chance(1, 8);
    const raw = world.connection();
    const id = 1 + 2 * (world.calls++ % CALLS_PER_CONNECTION);
    const encoding = isPacked ? ['grpc-encoding', 'gzip'] : [];
    // A lock that another input holds is waited for.
    raw.headers(id, [...grpcFields(method.path), 'grpc-timeout', '100m', ...encoding]);
    raw.frame(FrameType.data, 1, id, body(method.valid, random, isPacked));
    const { member } = world;
    member.time.settle();
    const status = () => raw.field(id, 'grpc-status');
    if (method.isUnary) member.runUntil(() => status() !== undefined);
    assert.equal(member.fatal, undefined);
    const words = raw.field(id, 'grpc-message') ?? '';
    raw.frames.length = 0;
    return !UNREAD.test(words);
  });
  world.close();
});
