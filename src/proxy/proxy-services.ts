// Registers the proxy's gRPC methods. A method without a handler of its own is forwarded by its record.

import { registerServerStream, registerUnary } from '../api/grpc/answers.js';
import { EMPTY_BYTES } from '../base/bytes.js';
import type { Registry } from '../base/metrics.js';
import type { Connection } from '../client/transport/connection.js';
import type { GrpcMethods } from '../rpc/server-call.js';
import { METHOD_TABLES } from '../wire/gen/methods.js';
import { AnswerCache } from './answer-cache.js';
import { CallerMetadata } from './caller-metadata.js';
import { Namespace } from '../api/methods/namespace.js';
import { type ClusterOptions, registerCluster } from './proxy-cluster.js';
import { ProxyKv } from './proxy-kv.js';
import { registerKeepAlive } from './proxy-lease.js';
import { ProxySasl } from './proxy-sasl.js';
import { ProxyWatch } from './proxy-watch.js';
import { Renewals } from './renewals.js';
import { Upstream } from './upstream.js';
import { WatchHub } from './watch-hub.js';

export interface ServiceOptions {
  readonly port: Connection;
  readonly registry: Registry;
  readonly endpointCount: () => number;
  /** Bytes of the prefix, one a character. */
  readonly namespace: string;
  readonly ordersReads: boolean;
  readonly cluster: ClusterOptions;
}

/** The member's health is not the proxy's. */
const { health: _, ...FORWARDED } = METHOD_TABLES;

export function registerServices(methods: GrpcMethods, options: ServiceOptions): ProxyWatch {
  const { port, registry, endpointCount, ordersReads, cluster } = options;
  const callers = new CallerMetadata();
  const namespace = new Namespace(options.namespace);
  const upstream = new Upstream({ port, callers, namespace });
  const kv = new ProxyKv(upstream, new AnswerCache(port.host.clock, registry), ordersReads);
  kv.register(methods);
  const newest = { revision: 0, bytes: EMPTY_BYTES };
  const hub = new WatchHub({ port, prefix: namespace.prefix, endpointCount, newest }, registry);
  const watch = new ProxyWatch({ timers: port.host.timers, hub, callers, namespace, newest });
  watch.register(methods);
  registerCluster(methods, upstream, cluster);
  registerKeepAlive(methods, new Renewals(port), callers);
  new ProxySasl(port, upstream).register(methods);
  for (const method of Object.values(FORWARDED).flatMap((table) => Object.values(table))) {
    const { path, kind } = method;
    if (methods.find(path) !== undefined) continue;
    if (kind === 'unary') {
      registerUnary(methods, path, kv.forwarder(method));
    } else if (kind === 'server-stream') {
      registerServerStream(methods, path, (call, request) => {
        upstream.forwardMany(call, path, request);
      });
    }
  }
  return watch;
}
