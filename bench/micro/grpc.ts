// CPU of one small unary call in the gRPC server, without and with sockets.
//
//   wire     bytes in → frames, HPACK, call, handler, answer → bytes out; 100 connections, each
//   with
//            10 calls a turn, the kernel left out. Goal: 1.5 µs.
//   sockets  the same over loopback TCP, client (our channel) and server in one process, so the
//            figure holds both sides.
//
//   npm run bench -- micro/grpc [--calls N]

import { concatBytes, fromLatin1 } from '../../src/base/bytes.js';
import { createBorder } from '../../src/host/node/border.js';
import type { Connection, ConnectionEvents } from '../../src/host/host.js';
import { createNodeTimers, nodeClock } from '../../src/host/node/node-clock.js';
import { nodeCompression } from '../../src/host/node/node-compression.js';
import { createNodeNetwork } from '../../src/host/node/node-network.js';
import { TurnQueue } from '../../src/host/turn-queue.js';
import { ChannelShared, GrpcChannel } from '../../src/rpc/grpc/grpc-channel.js';
import { GrpcServer } from '../../src/rpc/grpc/grpc-server.js';
import { listenPort, type Port } from '../../src/rpc/port-sharing.js';
import { GrpcMethods } from '../../src/rpc/server-call.js';
import { FrameType, writeFrameHeader, writeU32 } from '../../src/wire/http2/frames.js';
import { HpackEncoder } from '../../src/wire/http2/hpack.js';

const CONNECTIONS = 100;
const STREAMS = 10;
const PATH = '/etcdserverpb.KV/Range';
const ADDRESS = { kind: 'tcp', host: '127.0.0.1', port: 0 } as const;
const REQUEST = new Uint8Array([0, 0, 0, 0, 12, 10, 10, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
const ANSWER = new Uint8Array(100).fill(7);
const CALLS_DEFAULT = 1_000_000;

function methods(): GrpcMethods {
  const all = new GrpcMethods();
  all.unary(PATH, (call) => call.respond(ANSWER));
  return all;
}

function serverOn(timers: { after: never; endOfTurn: never } | object): GrpcServer {
  return new GrpcServer({
    clock: nodeClock,
    timers: timers as ReturnType<typeof createNodeTimers>,
    compression: nodeCompression,
    methods: methods(),
    receiveBytesMax: 2_097_152,
    concurrentStreamsMax: 4_294_967_295,
    keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
  });
}

/** Swallows what is written. */
class Sink implements Connection {
  readonly local = ADDRESS;
  readonly remote = ADDRESS;
  readonly alpn = undefined;
  readonly peerCertificate = undefined;
  events: ConnectionEvents | undefined = undefined;
  sentBytes = 0;
  start(events: ConnectionEvents): void {
    this.events = events;
  }
  write(chunks: readonly Uint8Array[], done?: () => void): boolean {
    for (let i = 0; i < chunks.length; i++) this.sentBytes += chunks[i]?.length ?? 0;
    done?.();
    return true;
  }
  bufferedBytes(): number {
    return 0;
  }
  pause(): void {}
  resume(): void {}
  end(): void {}
  reset(): void {}
  upgradeTls(): Connection {
    return this;
  }
}

/** What a client sends in one turn: a call on each of `STREAMS` streams from `firstId` on. */
class RequestBytes {
  private readonly block: Uint8Array;
  readonly first: Uint8Array;

  constructor() {
    const encoder = new HpackEncoder();
    const fields = [
      ':method',
      'POST',
      ':scheme',
      'http',
      ':path',
      PATH,
      ':authority',
      '127.0.0.1:2379',
      'content-type',
      'application/grpc',
      'user-agent',
      'grpc-go/1.83.2',
      'te',
      'trailers',
    ];
    const headers = { fields, isShared: true };
    const firstBlock = encoder.encode(headers).slice();
    this.block = encoder.encode(headers).slice();
    this.first = concatBytes([
      frame(FrameType.settings, 0, 0, new Uint8Array(0)),
      frame(FrameType.windowUpdate, 0, 0, new Uint8Array([0x7f, 0xf0, 0, 0])),
      frame(FrameType.headers, 4, 1, firstBlock),
      frame(FrameType.data, 1, 1, REQUEST),
    ]);
  }

  turn(): { bytes: Uint8Array; idsAt: number[] } {
    const parts: Uint8Array[] = [];
    const idsAt: number[] = [];
    let at = 0;
    for (let i = 0; i < STREAMS; i++) {
      idsAt.push(at + 5, at + 9 + this.block.length + 5);
      parts.push(frame(FrameType.headers, 4, 1, this.block), frame(FrameType.data, 1, 1, REQUEST));
      at += 18 + this.block.length + REQUEST.length;
    }
    // As in life: our windows are opened again for what was answered.
    parts.push(frame(FrameType.windowUpdate, 0, 0, new Uint8Array([0, 0, 4, 26])));
    return { bytes: concatBytes(parts), idsAt };
  }
}

function frame(type: number, flags: number, streamId: number, payload: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(9 + payload.length);
  writeFrameHeader(bytes, 0, payload.length, type, flags, streamId);
  bytes.set(payload, 9);
  return bytes;
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

function report(what: string, calls: number, us: number): void {
  console.log(`${what.padEnd(10)} ${((us * 1000) / calls).toFixed(0).padStart(7)} ns CPU per call`);
}

function benchWire(calls: number): void {
  const turnEnd = new TurnQueue();
  const timers = {
    // A flush that has used up its time slice continues on a timer without delay.
    after: (delayMs: number, run: () => void) => {
      if (delayMs === 0) turnEnd.add(run);
      return { cancel: () => undefined };
    },
    endOfTurn: (run: () => void) => turnEnd.add(run),
  };
  const server = serverOn(timers);
  const requests = new RequestBytes();
  const sinks: Sink[] = [];
  const peer = { address: ADDRESS, certificate: undefined, secure: false };
  for (let i = 0; i < CONNECTIONS; i++) {
    const sink = new Sink();
    server.accept(sink, peer, requests.first);
    sinks.push(sink);
  }
  turnEnd.drain();
  const { bytes, idsAt } = requests.turn();
  let nextId = 3;
  const round = () => {
    for (let i = 0; i < idsAt.length; i++) writeU32(bytes, idsAt[i] ?? 0, nextId + (i >> 1) * 2);
    nextId += 2 * STREAMS;
    for (const sink of sinks) sink.events?.onData(bytes);
    turnEnd.drain();
  };
  for (let i = 0; i < 300; i++) round();
  for (const sink of sinks) sink.sentBytes = 0;
  const rounds = Math.ceil(calls / (CONNECTIONS * STREAMS));
  const startUs = cpuUs();
  for (let i = 0; i < rounds; i++) round();
  const usedUs = cpuUs() - startUs;
  const perCall = Math.min(...sinks.map(({ sentBytes }) => sentBytes)) / (rounds * STREAMS);
  if (perCall < ANSWER.length) throw new Error(`responses are missing: ${perCall} bytes per call`);
  report('wire', rounds * CONNECTIONS * STREAMS, usedUs);
  console.log(`           ${perCall} bytes per answer`);
}

async function benchSockets(calls: number): Promise<void> {
  const border = createBorder((error) => {
    throw error;
  });
  const timers = createNodeTimers(border);
  const network = createNodeNetwork(border);
  const grpc = serverOn(timers);
  const options = {
    network,
    clock: nodeClock,
    timers,
    grpc,
    http: undefined,
    plain: true,
    connectionsMax: 1000,
  };
  const port = await new Promise<Port>((resolve, reject) => {
    listenPort(options, ADDRESS, (error, made) =>
      made === undefined ? reject(error) : resolve(made),
    );
  });
  const shared = new ChannelShared({ clock: nodeClock, timers });
  const channels: GrpcChannel[] = [];
  for (let i = 0; i < CONNECTIONS; i++) {
    channels.push(
      new GrpcChannel({
        network,
        clock: nodeClock,
        timers,
        compression: nodeCompression,
        address: port.address,
        authority: 'localhost',
        connectTimeoutMs: 5000,
        receiveBytesMax: 1_000_000,
        shared,
      }),
    );
  }
  await runCalls(channels, calls / 10);
  const startUs = cpuUs();
  await runCalls(channels, calls);
  report('sockets', calls, cpuUs() - startUs);
  for (const channel of channels) channel.close();
  grpc.close();
  network.close();
  timers.close();
}

function runCalls(channels: readonly GrpcChannel[], calls: number): Promise<void> {
  const request = fromLatin1('\x0a\x0akey-000001');
  return new Promise((resolve) => {
    let left = calls;
    let running = 0;
    const next = (channel: GrpcChannel): void => {
      if (left <= 0) {
        if (running === 0) resolve();
        return;
      }
      left--;
      running++;
      channel.unary(PATH, request, {}, () => {
        running--;
        next(channel);
      });
    };
    for (const channel of channels) for (let i = 0; i < STREAMS; i++) next(channel);
  });
}

const at = process.argv.indexOf('--calls');
const calls = at < 0 ? CALLS_DEFAULT : Number(process.argv[at + 1]);
benchWire(calls);
await benchSockets(Math.ceil(calls / 5));
