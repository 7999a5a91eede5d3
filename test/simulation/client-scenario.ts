// Runs a test script with the client library against a simulated cluster, on virtual time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/log.js';
import { Registry } from '../../src/base/metrics.js';
import type { Client } from '../../src/client/client.js';
import { parseEndpoint } from '../../src/client/calls/endpoint.js';
import { GrpcProxy } from '../../src/proxy/grpc-proxy.js';
import { ClientCluster } from '../../src/sim/client-cluster.js';

const LIMIT_MS = 150_000;

export function scenario(
  name: string,
  voters: number,
  script: (cluster: ClientCluster, client: Client) => Promise<void>,
  limitMs = LIMIT_MS,
): void {
  test(name, () => {
    const cluster = new ClientCluster(1);
    return cluster.run(async () => {
      await cluster.start(voters);
      await script(cluster, await connected(cluster, cluster.newClient('client')));
    }, limitMs);
  });
}

/** Waits until the client has connected to all its endpoints, so that calls spread over them. */
export async function connected(cluster: ClientCluster, client: Client): Promise<Client> {
  await client.kv.get('any');
  await cluster.sleep(200);
  return client;
}

export function times<Result>(
  count: number,
  run: (i: number) => Promise<Result>,
): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, i) => run(i)));
}

/** A gRPC proxy in front of all members, at proxy:2379. */
export async function startProxy(cluster: ClientCluster, namespace = ''): Promise<GrpcProxy> {
  const proxy = new GrpcProxy({
    host: cluster.newHost('proxy'),
    log: silentLogger,
    registry: new Registry(),
    address: { kind: 'tcp', host: 'proxy', port: 2379 },
    tls: undefined,
    pages: undefined,
    own: undefined,
    resolver: undefined,
    namespace,
    ordersReads: false,
    syncIntervalMs: 0,
    access: {
      endpoints: cluster.members.map(
        ({ endpoint }) => parseEndpoint(endpoint, undefined) ?? assert.fail(),
      ),
      connectTimeoutMs: 5000,
      keepalive: undefined,
      receiveBytesMax: 100_000_000,
    },
    endpointOf: () => undefined,
    server: {
      concurrentStreamsMax: 1000,
      keepalive: { minTimeMs: 5000, intervalMs: 7_200_000, timeoutMs: 20_000 },
    },
    process: { commandLine: [], memory: () => ({}), openProfiler: undefined },
  });
  assert.equal(await new Promise((resolve) => proxy.open(resolve)), undefined);
  return proxy;
}

export async function proxyClient(
  cluster: ClientCluster,
  options = {},
  namespace = '',
): Promise<Client> {
  await startProxy(cluster, namespace);
  return connected(
    cluster,
    cluster.newClient('proxy client', { endpoints: 'proxy:2379', ...options }),
  );
}
