// Every gRPC method of the proxy, and who serves it.

import { registerServerStream, registerUnary } from '../api/grpc/answers.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import type { Registry } from '../base/metrics.js';
import { authMethods, electionMethods, leaseMethods, lockMethods, maintenanceMethods, tenantMethods } from '../wire/gen/methods.js';
import type { CallPort } from '../client/calls/call-port.js';
import type { GrpcMethods } from '../rpc/server-call.js';
import { AnswerCache } from './answer-cache.js';
import { CallerMetadata } from './caller-metadata.js';
import { Namespace } from '../api/grpc/namespace.js';
import { type ClusterOptions, registerCluster } from './proxy-cluster.js';
import { ProxyKv } from './proxy-kv.js';
import { registerKeepAlive } from './proxy-lease.js';
import { ProxyWatch } from './proxy-watch.js';
import { Renewals } from './renewals.js';
import { Upstream } from './upstream.js';
import { WatchHub } from './watch-hub.js';

export interface ServiceOptions {
  readonly port: CallPort;
  readonly registry: Registry;
  readonly endpointCount: () => number;
  /** Bytes of the prefix, one a character. */
  readonly namespace: string;
  readonly ordersReads: boolean;
  readonly cluster: ClusterOptions;
}

/** Served as they are. */
const PASSED_ON = [
  leaseMethods,
  maintenanceMethods,
  authMethods,
  electionMethods,
  lockMethods,
  tenantMethods,
];

export function registerServices(methods: GrpcMethods, options: ServiceOptions): void {
  const { port, registry, endpointCount, ordersReads, cluster } = options;
  const callers = new CallerMetadata();
  const namespace = new Namespace(options.namespace);
  const upstream = new Upstream({ port, callers, namespace });
  new ProxyKv(upstream, new AnswerCache(port.host.clock, registry), ordersReads).register(methods);
  const newest = { revision: 0, bytes: EMPTY_BYTES };
  const hub = new WatchHub({ port, prefix: namespace.prefix, endpointCount, newest }, registry);
  new ProxyWatch({ hub, callers, namespace, newest }).register(methods);
  registerCluster(methods, upstream, cluster);
  for (const method of PASSED_ON.flatMap((table) => Object.values(table))) {
    const { path, kind } = method;
    if (kind === 'unary') {
      registerUnary(methods, path, (call, request) => upstream.forward(call, method, request));
    } else if (kind === 'server-stream') {
      registerServerStream(methods, path, (call, request) => {
        upstream.forwardMany(call, path, request);
      });
    }
  }
  registerKeepAlive(methods, new Renewals(port), callers);
}
