// The scenes of the watch bench: what many watchers and leases cost a server, and how long its
// event loop stands still meanwhile. Each runs on a server of its own and gives its figures by
// name; what is wanted of them stands in watch.ts.

import assert from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import type { Host } from '../../src/host/host.js';
import { type CallOptions, ChannelShared, GrpcChannel } from '../../src/rpc/grpc/grpc-channel.js';
import {
  decodeRangeStreamResponse,
  encodeLeaseGrantRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  newPutRequest,
  newRangeRequest,
  newRequestOp,
  newTxnRequest,
} from '../../src/wire/gen/etcdserverpb.js';
import { pause } from '../load/rows.js';
import type { ServerProcess } from '../load/server-process.js';
import { WatchClients } from '../load/watch-client.js';

export type Figures = Record<string, number>;
export type Scene = (server: ServerProcess, host: Host, token?: string) => Promise<Figures>;

const MIB = 1_048_576;
const VALUE = new Uint8Array(100).fill(0x76);
const PUT = '/etcdserverpb.KV/Put';
const WAIT_MAX_MS = 180_000;
/** Requests that are always open where as much as possible is written. */
const OPEN_REQUESTS = 8;

async function until(isDone: () => boolean): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MAX_MS;
  while (!isDone()) {
    assert.ok(performance.now() < deadlineMs, 'what was asked for came in time');
    await pause(1);
  }
}

function now(): number {
  return performance.now() / 1000;
}

/** Single calls, beside the streams. */
class Caller {
  readonly channel: GrpcChannel;
  private readonly options: CallOptions;

  constructor(server: ServerProcess, host: Host, token?: string) {
    this.options = token === undefined ? {} : { metadata: [['token', token]] };
    this.channel = new GrpcChannel({
      ...host,
      shared: new ChannelShared(host),
      address: { kind: 'tcp', host: '127.0.0.1', port: server.clientPort },
      authority: 'bench',
      connectTimeoutMs: 10_000,
      receiveBytesMax: 1024 * MIB,
    });
  }

  call(path: string, request: Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      this.channel.unary(path, request, this.options, (status) => {
        if (status.code === 0) resolve();
        else reject(new Error(`${path}: ${status.message}`));
      });
    });
  }

  /** `count` calls, `open` of them at a time. */
  async callAll(
    count: number,
    open: number,
    make: (i: number) => { readonly path: string; readonly request: Uint8Array },
  ): Promise<void> {
    let next = 0;
    const work = async (): Promise<void> => {
      while (next < count) {
        const { path, request } = make(next++);
        await this.call(path, request);
      }
    };
    await Promise.all(Array.from({ length: open }, work));
  }
}

/** The longest turn of our server's loop since the last call; etcd has no such loop. */
async function standstill(server: ServerProcess): Promise<Figures> {
  const longest = await server.takeLongest();
  return longest === undefined
    ? {}
    : { 'max iteration CPU, ms': longest.turnMs, 'max event-loop delay, ms': longest.loopDelayMs };
}

function longestOf(all: readonly Figures[]): Figures {
  const longest: Figures = {};
  for (const figures of all) {
    for (const [name, value] of Object.entries(figures)) {
      longest[name] = Math.max(longest[name] ?? 0, value);
    }
  }
  return longest;
}

// ------------------------------------------------------------------------------------- fan-out

/** One event at a time to all of many streams, ten on each connection. */
export function fanOut(streams: number, rounds: number): Scene {
  return async (server, host, token) => {
    const clients = new WatchClients(host, token);
    const sockets = await clients.connectAll(server.clientPort, streams / 10);
    for (const socket of sockets) {
      for (let i = 0; i < 10; i++) clients.watch(socket, [{ key: 'fan' }]);
    }
    await until(() => clients.created === streams);
    const caller = new Caller(server, host, token);
    const request = encodePutRequest(newPutRequest({ key: 'fan', value: VALUE }));
    const putOnce = async (): Promise<number> => {
      const goal = clients.events + streams;
      const startMs = performance.now();
      const put = caller.call(PUT, request);
      await until(() => clients.events === goal);
      const tookMs = performance.now() - startMs;
      // The events can arrive first, and closing the channel would then fail the put.
      await put;
      return tookMs;
    };
    for (let i = 0; i < rounds / 10; i++) await putOnce();
    await standstill(server);
    const cpuMs = server.cpuMs();
    const tookMs: number[] = [];
    for (let i = 0; i < rounds; i++) tookMs.push(await putOnce());
    const usedMs = server.cpuMs() - cpuMs;
    tookMs.sort((a, b) => a - b);
    clients.close();
    caller.channel.close();
    return {
      'delivery to all, p50, ms': tookMs[rounds >> 1] as number,
      'CPU per event, µs': (usedMs * 1000) / (rounds * streams),
      ...(await standstill(server)),
    };
  };
}

/** Writers that do not wait, and a hundred streams that see everything. */
export const flow: Scene = async (server, host) => {
  const [streams, puts, warmUp] = [100, 10_000, 1000];
  const clients = new WatchClients(host);
  for (const socket of await clients.connectAll(server.clientPort, 10)) {
    for (let i = 0; i < 10; i++) clients.watch(socket, [{ key: 'flow', rangeEnd: 'flox' }]);
  }
  await until(() => clients.created === streams);
  const caller = new Caller(server, host);
  const request = encodePutRequest(newPutRequest({ key: 'flow', value: VALUE }));
  const put = { path: PUT, request };
  await caller.callAll(warmUp, 50, () => put);
  await until(() => clients.events === streams * warmUp);
  await standstill(server);
  const cpuMs = server.cpuMs();
  const start = now();
  await caller.callAll(puts, 50, () => put);
  await until(() => clients.events === streams * (warmUp + puts));
  const figures = {
    'events/s': (streams * puts) / (now() - start),
    'CPU per event, µs': ((server.cpuMs() - cpuMs) * 1000) / (streams * puts),
    ...(await standstill(server)),
  };
  clients.close();
  caller.channel.close();
  return figures;
};

// ---------------------------------------------------------------------------------------- idle

/** The first ones fill the young generation and grow the heap; the second ones are counted. */
export const idle: Scene = async (server, host) => {
  const [count, streams] = [100_000, 100];
  const clients = new WatchClients(host);
  const sockets = await clients.connectAll(server.clientPort, 10);
  const watch = async (name: string): Promise<number> => {
    const start = now();
    const goal = clients.created + count;
    for (let stream = 0; stream < streams; stream++) {
      const requests = Array.from({ length: count / streams }, (_, i) => ({
        key: `registry/${name}/namespace-${stream}/name-${i}`,
      }));
      const socket = sockets[stream % 10];
      if (socket !== undefined) clients.watch(socket, requests);
    }
    await until(() => clients.created === goal);
    return now() - start;
  };
  await standstill(server);
  await watch('pods');
  const before = server.residentBytes();
  const seconds = await watch('leases');
  const bytes = (server.residentBytes() - before) / count;
  const created = await standstill(server);
  clients.close();
  await pause(1000);
  return {
    'memory per watcher, B': bytes,
    'creation per watcher, µs': (seconds * 1e6) / count,
    ...longestOf([created, await standstill(server)]),
  };
};

// -------------------------------------------------------------------------------------- leases

/** 100,000 leases, of which 20,000 end at about the same time; each has a key that tells when. */
export const leases: Scene = async (server, host) => {
  const [count, due, ttlSeconds] = [100_000, 20_000, 8];
  const caller = new Caller(server, host);
  await standstill(server);
  const grant = (id: number, ttl: number): { path: string; request: Uint8Array } => ({
    path: '/etcdserverpb.Lease/LeaseGrant',
    request: encodeLeaseGrantRequest({ id: BigInt(id), ttl }),
  });
  await caller.callAll(count - due, 500, (i) => grant(due + 1 + i, 3600));
  await caller.callAll(due, 500, (i) => ({
    path: PUT,
    request: encodePutRequest(newPutRequest({ key: `lease-${i}`, value: VALUE })),
  }));
  const clients = new WatchClients(host);
  const grantedAt = new Float64Array(due);
  await caller.callAll(due, 500, (i) => {
    grantedAt[i] = now();
    return grant(i + 1, ttlSeconds);
  });
  const firstEnd = now() + ttlSeconds;
  await caller.callAll(due, 500, (i) => ({
    path: PUT,
    request: encodePutRequest(
      newPutRequest({ key: `lease-${i}`, value: VALUE, lease: BigInt(i + 1) }),
    ),
  }));
  let early = 0;
  const socket = await clients.connect(server.clientPort);
  const stream = clients.watch(socket, [{ key: 'lease-', rangeEnd: 'lease.' }]);
  stream.onEvent = (keyNumber) => {
    if (now() < (grantedAt[keyNumber] as number) + ttlSeconds) early++;
  };
  await until(() => clients.events === due);
  const seconds = now() - firstEnd;
  clients.close();
  caller.channel.close();
  return {
    'revoked early': early,
    'time to revoke all, s': seconds,
    ...(await standstill(server)),
  };
};

// ------------------------------------------------------------------------------------- stalled

const KEYS = 1_000_000;
const KEYS_PER_TXN = 100;
const KEYS_PER_WATCHER = 1000;
/** What the server may send to a client that does not read: less than a watcher has to get. */
const STALLED_WINDOW_BYTES = 16_384;

function keyOf(number: number): string {
  return `big-${String(number).padStart(6, '0')}`;
}

/** All keys once: a hundred of each thousand, then the next hundred of each, so everybody lags. */
async function putAll(caller: Caller): Promise<void> {
  const success = Array.from({ length: KEYS_PER_TXN }, (_, i) =>
    newRequestOp({ requestPut: newPutRequest({ key: keyOf(i), value: VALUE }) }),
  );
  const template = Buffer.from(encodeTxnRequest(newTxnRequest({ success })));
  const places = Array.from({ length: KEYS_PER_TXN }, (_, i) => template.indexOf(keyOf(i)));
  const groups = KEYS / KEYS_PER_WATCHER;
  await caller.callAll(KEYS / KEYS_PER_TXN, OPEN_REQUESTS, (txn) => {
    const request = Buffer.from(template);
    const first = (txn % groups) * KEYS_PER_WATCHER + Math.floor(txn / groups) * KEYS_PER_TXN;
    for (let i = 0; i < KEYS_PER_TXN; i++) {
      request.write(keyOf(first + i), places[i] as number, 'latin1');
    }
    return { path: '/etcdserverpb.KV/Txn', request };
  });
}

/**
 * 990 watchers with a thousand keys each and 10 with all keys do not read while every key is
 * changed; then all read on.
 */
export const stalled: Scene = async (server, host) => {
  const [watchers, ofAll] = [1000, 10];
  const caller = new Caller(server, host);
  await putAll(caller);
  const clients = new WatchClients(host);
  const sockets = await clients.connectAll(server.clientPort, watchers, STALLED_WINDOW_BYTES);
  const streams = sockets.map((socket, i) => {
    const isOfAll = i >= watchers - ofAll;
    const key = isOfAll ? 'big-' : keyOf(i * KEYS_PER_WATCHER);
    const rangeEnd = isOfAll ? 'big.' : keyOf((i + 1) * KEYS_PER_WATCHER);
    return clients.watch(socket, [{ key, rangeEnd }]);
  });
  await until(() => clients.created === watchers);
  for (const stream of streams) stream.hold();
  await pause(2000);
  await standstill(server);
  const before = server.residentBytes();
  server.forgetPeak();
  await putAll(caller);
  const grown = (server.peakBytes() - before) / MIB;
  const written = await standstill(server);
  const start = now();
  for (const stream of streams) stream.readOn();
  const total = (watchers - ofAll) * KEYS_PER_WATCHER + ofAll * KEYS;
  await until(() => clients.events >= total);
  const seconds = now() - start;
  await pause(200);
  for (const [i, { events }] of streams.entries()) {
    assert.equal(events, i >= watchers - ofAll ? KEYS : KEYS_PER_WATCHER, 'each event once');
  }
  const read = await standstill(server);
  clients.close();
  caller.channel.close();
  return { 'RSS growth, MiB': grown, 'catch-up time, s': seconds, ...longestOf([written, read]) };
};

// -------------------------------------------------------------------------------- range stream

/** A million keys to one client. */
export const rangeStream: Scene = async (server, host) => {
  const caller = new Caller(server, host);
  await putAll(caller);
  await pause(2000);
  await standstill(server);
  const before = server.residentBytes();
  server.forgetPeak();
  const start = now();
  // Only the last message is decoded: reading all would take this process longer than the server.
  let last: Uint8Array = new Uint8Array(0);
  const request = encodeRangeRequest(newRangeRequest({ key: 'big-', rangeEnd: 'big.' }));
  await new Promise<void>((resolve, reject) => {
    const events = {
      onMessage: (bytes: Uint8Array) => {
        last = bytes;
      },
      onStatus: (status: { readonly code: number; readonly message: string }) => {
        if (status.code === 0) resolve();
        else reject(new Error(status.message));
      },
    };
    const call = caller.channel.stream('/etcdserverpb.KV/RangeStream', {}, events);
    call.send(request);
    call.halfClose();
  });
  const seconds = now() - start;
  assert.equal(decodeRangeStreamResponse(last).rangeResponse?.count, KEYS);
  const figures = {
    'scan time, s': seconds,
    'RSS growth, MiB': Math.max(0, server.peakBytes() - before) / MIB,
  };
  caller.channel.close();
  return { ...figures, ...(await standstill(server)) };
};
