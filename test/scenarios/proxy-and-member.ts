// A member, the gRPC proxy in front of it, and clients of the proxy, on virtual time and a
// simulated network.

import assert from 'node:assert/strict';
import { silentLogger } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import { Metrics } from '../../src/client/admin/doctor/metrics-text.js';
import { callWith } from '../../src/client/calls/call-port.js';
import { Connection } from '../../src/client/transport/connection.js';
import { type Endpoint, parseEndpoint } from '../../src/client/calls/endpoint.js';
import type { UnaryMethod } from '../../src/wire/method.js';
import { GrpcProxy, type GrpcProxyOptions } from '../../src/proxy/grpc-proxy.js';
import type { CallOptions, ClientStream, GrpcStatus } from '../../src/rpc/grpc/grpc-channel.js';
import type { ClientCluster } from '../../src/sim/client-cluster.js';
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
import { metricOf, until, withMember } from '../harness/virtual/single-member.js';

const PROXY_PORT = 23_790;

function endpoint(text: string): Endpoint {
  return parseEndpoint(text, undefined) ?? assert.fail();
}

/** Runs `script(proxied, cluster, direct)`, where `direct` is a client of the member. */
export function withProxy(script, options: Partial<GrpcProxyOptions> = {}): Promise<void> {
  return withMember(async (cluster, direct) => {
    const proxied = new ProxyAndMember(cluster, options);
    assert.equal(await new Promise((resolve) => proxied.proxy.open(resolve)), undefined);
    await script(proxied, cluster, direct);
  });
}

export class ProxyAndMember {
  readonly registry = new Registry();
  readonly proxy: GrpcProxy;
  private readonly cluster: ClientCluster;
  private readonly clientHost;

  constructor(cluster: ClientCluster, options: Partial<GrpcProxyOptions>) {
    this.cluster = cluster;
    this.clientHost = cluster.newHost('proxy clients');
    this.proxy = new GrpcProxy({
      ...{ host: cluster.newHost('proxy'), log: silentLogger, registry: this.registry },
      address: { kind: 'tcp', host: 'proxy', port: PROXY_PORT },
      ...{ tls: undefined, pages: undefined, own: undefined, resolver: undefined },
      ...{ namespace: '', ordersReads: false, syncIntervalMs: 0 },
      access: {
        ...{
          endpoints: [endpoint(cluster.members[0].endpoint)],
          connectTimeoutMs: 1000,
          keepalive: undefined,
        },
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
  }

  /** A client of the proxy, with a connection of its own. */
  client(): Connection {
    return new Connection({
      ...{
        host: this.clientHost,
        endpoints: [endpoint(`proxy:${PROXY_PORT}`)],
        connectTimeoutMs: 1000,
      },
      ...{ receiveBytesMax: 100_000_000, keepalive: undefined, account: undefined },
    });
  }

  figure(name: string): number {
    return new Metrics(this.registry.page()).value(name) ?? assert.fail(name);
  }

  /** Watches that the member has, whoever takes part in them. */
  watchers(): number {
    return metricOf(this.cluster, 'etcd_debugging_mvcc_watcher_total');
  }

  /** The answer, or the words of the refusal. */
  async ask<Q, A>(
    client: Connection,
    method: UnaryMethod<Q, A>,
    request: Partial<Q>,
    options: CallOptions = {},
  ): Promise<A | string> {
    const answers: (A | string)[] = [];
    const bytes = method.encode(method.create(request));
    callWith(client, method, bytes, options, method.decode, (status, answer) => {
      answers.push(answer ?? status.message);
    });
    await until(this.cluster, () => answers.length > 0);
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
