// A member, the gRPC proxy in front of it, and clients of the proxy, on virtual time and a network
// in memory.

import assert from 'node:assert/strict';
import { silentLogger } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import { callWith } from '../../src/client/calls/call-port.js';
import { Connection } from '../../src/client/transport/connection.js';
import { type Endpoint, parseEndpoint } from '../../src/client/calls/endpoint.js';
import type { UnaryMethod } from '../../src/wire/method.js';
import { GrpcProxy, type GrpcProxyOptions } from '../../src/proxy/grpc-proxy.js';
import type { CallOptions, ClientStream, GrpcStatus } from '../../src/rpc/grpc/grpc-channel.js';
import {
  decodeWatchResponse,
  encodeWatchRequest,
  newWatchCancelRequest,
  newWatchCreateRequest,
  newWatchProgressRequest,
  newWatchRequest,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../src/wire/gen/etcdserverpb.js';
import { ClientAndMember, figureOn } from '../harness/virtual/client-and-member.js';

const PROXY_PORT = 23_790;

function endpoint(port: number): Endpoint {
  return parseEndpoint(`127.0.0.1:${port}`, undefined) ?? assert.fail();
}

export class ProxyAndMember {
  readonly world = new ClientAndMember();
  readonly registry = new Registry();
  readonly proxy: GrpcProxy;

  constructor(options: Partial<GrpcProxyOptions> = {}) {
    this.proxy = new GrpcProxy({
      ...{ host: this.world.host, log: silentLogger, registry: this.registry },
      address: { kind: 'tcp', host: '127.0.0.1', port: PROXY_PORT },
      ...{ tls: undefined, pages: undefined, own: undefined, resolver: undefined },
      ...{ namespace: '', ordersReads: false, syncIntervalMs: 0 },
      access: {
        ...{ endpoints: [endpoint(2379)], connectTimeoutMs: 1000, keepalive: undefined },
        receiveBytesMax: 100_000_000,
      },
      endpointOf: () => undefined,
      server: {
        concurrentStreamsMax: 2 ** 32 - 1,
        keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
      },
      process: { commandLine: [], memory: () => ({}), openProfiler: undefined },
      ...options,
    });
    let isOpen = false;
    this.proxy.open((error) => {
      assert.equal(error, undefined);
      isOpen = true;
    });
    this.world.runUntil(() => isOpen);
  }

  /** A client of the proxy, with a connection of its own. */
  client(): Connection {
    return new Connection({
      ...{ host: this.world.host, endpoints: [endpoint(PROXY_PORT)], connectTimeoutMs: 1000 },
      ...{ receiveBytesMax: 100_000_000, keepalive: undefined, account: undefined },
    });
  }

  figure(name: string): number {
    return figureOn(this.registry.page(), name);
  }

  /** Watches that the member has, whoever takes part in them. */
  watchers(): number {
    return this.world.figure('etcd_debugging_mvcc_watcher_total');
  }

  /** The answer, or the words of the refusal. */
  ask<Q, A>(
    client: Connection,
    method: UnaryMethod<Q, A>,
    request: Partial<Q>,
    options: CallOptions = {},
  ): A | string {
    const answers: (A | string)[] = [];
    const bytes = method.encode(method.create(request));
    callWith(client, method, bytes, options, method.decode, (status, answer) => {
      answers.push(answer ?? status.message);
    });
    this.world.runUntil(() => answers.length > 0);
    return answers[0] ?? assert.fail();
  }
}

/** One watch as its client sees it. */
export interface SeenWatch {
  readonly request: Partial<WatchCreateRequest>;
  /** Of the header that came with `created`; undefined: not yet. */
  begun: number | undefined;
  readonly revisions: number[];
  /** Messages that were not the last part of one. */
  fragments: number;
  canceled: WatchResponse | undefined;
}

/** A stream of watches, whose client may stop to read. */
export class WatchStream {
  readonly watches = new Map<bigint, SeenWatch>();
  readonly progress: number[] = [];
  status: GrpcStatus | undefined;
  private readonly asked: SeenWatch[] = [];
  private readonly stream: ClientStream;

  constructor(client: Connection, options: CallOptions = {}) {
    this.stream = client.stream('/etcdserverpb.Watch/Watch', options, {
      onMessage: (message) => this.take(decodeWatchResponse(message)),
      onStatus: (status) => {
        this.status = status;
      },
    });
  }

  watch(request: Partial<WatchCreateRequest>): SeenWatch {
    const seen: SeenWatch = {
      request,
      begun: undefined,
      revisions: [],
      fragments: 0,
      canceled: undefined,
    };
    this.asked.push(seen);
    const createRequest = newWatchCreateRequest(request);
    this.stream.send(encodeWatchRequest(newWatchRequest({ createRequest })));
    return seen;
  }

  cancel(id: bigint): void {
    const cancelRequest = newWatchCancelRequest({ watchId: id });
    this.stream.send(encodeWatchRequest(newWatchRequest({ cancelRequest })));
  }

  askProgress(): void {
    const progressRequest = newWatchProgressRequest();
    this.stream.send(encodeWatchRequest(newWatchRequest({ progressRequest })));
  }

  pause(): void {
    this.stream.pause();
  }

  resume(): void {
    this.stream.resume();
  }

  close(): void {
    this.stream.cancel();
  }

  private take(response: WatchResponse): void {
    const { watchId, created, canceled, header, events, fragment } = response;
    if (created) {
      const seen = this.asked.shift() ?? assert.fail('created, but not asked for');
      seen.begun = header?.revision ?? 0;
      if (canceled) seen.canceled = response;
      else this.watches.set(watchId, seen);
      return;
    }
    if (watchId === -1n) {
      this.progress.push(header?.revision ?? 0);
      return;
    }
    const seen = this.watches.get(watchId) ?? assert.fail(`no watch ${watchId}`);
    if (canceled) seen.canceled = response;
    if (fragment) seen.fragments += 1;
    for (const { kv } of events) seen.revisions.push(kv?.modRevision ?? 0);
  }
}
