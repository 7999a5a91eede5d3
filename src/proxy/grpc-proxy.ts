// `etcd grpc-proxy`: to clients a member like any other, to the cluster one client in the place of
// thousands.
//
//   client → GrpcServer → a service of this room → Upstream → the client library → member
//
// Watches, renewals of leases and serializable reads of all clients are joined; whatever else there
// is goes on as it came. Nothing is kept here that a member does not have: a proxy may die at any
// time, and its clients go on at the next.
// Source: etcd server/etcdmain/grpc_proxy.go, server/proxy/grpcproxy.

import { addProfiles, type ProcessView } from '../api/http/debug-pages.js';
import { EndlessStreams } from '../api/grpc/endless-streams.js';
import { recordOf } from '../api/methods/records.js';
import {
  CLIENT_TIMEOUT_MS,
  CONNECTIONS_RESERVED,
  METRICS_CONNECTIONS_MAX,
  PROXY_REQUEST_BYTES_MAX,
  PROXY_STOP_MS,
} from '../base/limits.js';
import type { Logger } from '../base/log.js';
import type { Registry } from '../base/metrics.js';
import type { AccessOptions } from '../client/transport/access.js';
import { Caller } from '../client/calls/calls.js';
import { Connection } from '../client/transport/connection.js';
import type { Endpoint } from '../client/calls/endpoint.js';
import type { Address, Host, NetworkError } from '../host/host.js';
import { bindError } from '../rpc/bind-error.js';
import { CallMetrics } from '../rpc/grpc/call-metrics.js';
import { disconnectLog } from '../rpc/disconnect-log.js';
import { GrpcServer, type GrpcServerOptions } from '../rpc/grpc/grpc-server.js';
import { HttpRoutes } from '../rpc/http/http-routes.js';
import { mayBeRebound } from '../rpc/http/browser-request.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import { plainError } from '../rpc/http/plain-error.js';
import { HttpServer } from '../rpc/http/http-server.js';
import { listenPort, type Port, type PortTls } from '../rpc/port-sharing.js';
import { GrpcMethods } from '../rpc/server-call.js';
import { EndpointSync } from './endpoint-sync.js';
import { sendFinalProgress } from './final-progress.js';
import { type Advertised, registryOf } from './proxy-cluster.js';
import { addProxyPages } from './proxy-pages.js';
import { registerServices } from './proxy-services.js';
import type { ProxyWatch } from './proxy-watch.js';
import { Registration } from './registration.js';
import { descriptorBudget } from '../rpc/descriptor-budget.js';

export interface GrpcProxyOptions {
  readonly host: Host;
  readonly log: Logger;
  readonly registry: Registry;
  readonly address: Address;
  /** Of that address; undefined: none. */
  readonly tls: PortTls | undefined;
  /** One more port for the pages. */
  readonly pages: { readonly address: Address; readonly tls: PortTls | undefined } | undefined;
  /** To the cluster. */
  readonly access: Omit<AccessOptions, 'host' | 'account'>;
  readonly endpointOf: (url: string) => Endpoint | undefined;
  /** 0: endpoints stay as they are. */
  readonly syncIntervalMs: number;
  readonly own: Advertised | undefined;
  readonly resolver: { readonly prefix: string; readonly ttlSeconds: number } | undefined;
  readonly namespace: string;
  readonly ordersReads: boolean;
  readonly server: Pick<GrpcServerOptions, 'concurrentStreamsMax' | 'keepalive'>;
  readonly process: ProcessView;
}

const UNKNOWN_HOST =
  'without TLS, the proxy serves a browser only as localhost, by an IP address or by the name in --advertise-client-url\n';
const HEADER_TIMEOUT_MS = 300_000;

export class GrpcProxy {
  private watch: ProxyWatch | undefined;
  private readonly options: GrpcProxyOptions;
  private readonly connection: Connection;
  private readonly sync: EndpointSync;
  private readonly grpc: GrpcServer;
  private readonly http: HttpServer;
  /** Of the other port, which shows no profiles. */
  private readonly pages: HttpServer;
  private readonly ports: Port[] = [];
  private readonly endless = new EndlessStreams();
  private registration: Registration | undefined = undefined;

  constructor(options: GrpcProxyOptions) {
    const { host, log, access, endpointOf, syncIntervalMs: intervalMs } = options;
    this.options = options;
    this.connection = new Connection({ ...access, host, account: undefined });
    const { connection } = this;
    const { endpoints } = access;
    this.sync = new EndpointSync({ connection, log, endpoints, intervalMs, endpointOf });
    this.grpc = this.createGrpc();
    const [routes, others] = [new HttpRoutes(), new HttpRoutes()];
    addProxyPages([routes, others], {
      ...{ host, port: connection, grpc: this.grpc, registry: options.registry },
      endpoints: () => this.sync.endpoints,
    });
    addProfiles(routes, host, options.process);
    this.http = this.createHttp(routes);
    this.pages = this.createHttp(others);
  }

  private createGrpc(): GrpcServer {
    const { host, registry, resolver, own, namespace, ordersReads, server } = this.options;
    const { clock, timers, compression } = host;
    const methods = new GrpcMethods();
    const calls = new CallMetrics(registry, { clock, methods, areTimed: false });
    this.watch = registerServices(methods, {
      ...{ port: this.connection, registry, namespace, ordersReads },
      endpointCount: () => this.sync.endpoints.length,
      cluster: { own, registry: resolver && registryOf(resolver.prefix) },
    });
    // Those of locks and elections are listed with their first call, as a member's are.
    calls.list((path) => recordOf(path)?.access !== 'calls');
    return new GrpcServer({
      ...{ clock, timers, compression, methods, observer: calls, ...server },
      onDisconnect: disconnectLog(this.options.log, clock),
      receiveBytesMax: requestBytesMax(this.options.access.sendBytesMax),
      intercept: (call, kind) => {
        if (kind === 'stream') this.endless.add(call);
        return undefined;
      },
    });
  }

  private createHttp(routes: HttpRoutes): HttpServer {
    const { clock, timers } = this.options.host;
    const { own } = this.options;
    const advertisedHosts = own ? [own.url.replace(/^\w+:\/\/|:\d+$/g, '').toLowerCase()] : [];
    const handle = (exchange: HttpExchange): void => {
      if (mayBeRebound(exchange, advertisedHosts)) plainError(exchange, 421, UNKNOWN_HOST);
      else routes.answer(exchange);
    };
    return new HttpServer({ clock, timers, handle, headerTimeoutMs: HEADER_TIMEOUT_MS });
  }

  /** Opens all ports; then the other proxies are told, if there are others. */
  open(done: (error: NetworkError | undefined) => void): void {
    const { address, tls, pages, host } = this.options;
    const connectionsMax = Math.max(1, host.limits.openFilesMax() - CONNECTIONS_RESERVED);
    const { grpc, http } = this;
    this.openPort({ address, tls, grpc, http, connectionsMax }, (error) => {
      if (error !== undefined || pages === undefined) return this.finishOpening(error, done);
      const others = { grpc: undefined, http: this.pages, connectionsMax: METRICS_CONNECTIONS_MAX };
      this.openPort({ ...pages, ...others }, (problem) => this.finishOpening(problem, done));
    });
  }

  private openPort(
    place: {
      readonly address: Address;
      readonly tls: PortTls | undefined;
      readonly grpc: GrpcServer | undefined;
      readonly http: HttpServer;
      readonly connectionsMax: number;
    },
    done: (error: NetworkError | undefined) => void,
  ): void {
    const { network, clock, timers } = this.options.host;
    const { address, tls, ...rest } = place;
    const kind = place.grpc === undefined ? 'metrics' : 'client';
    const isAffordable = descriptorBudget(this.options.host, this.options.log, kind);
    const options = {
      network,
      clock,
      timers,
      plain: tls === undefined,
      tls,
      isAffordable,
      ...rest,
    };
    listenPort(
      { ...options, onDisconnect: this.grpc.options.onDisconnect },
      address,
      (error, port) => {
        if (port !== undefined) this.ports.push(port);
        done(error && bindError(error, address));
      },
    );
  }

  private finishOpening(
    error: NetworkError | undefined,
    done: (error: NetworkError | undefined) => void,
  ): void {
    const { resolver, own, log } = this.options;
    if (error === undefined && resolver !== undefined && own !== undefined) {
      const caller = new Caller(this.connection, CLIENT_TIMEOUT_MS);
      const { prefix, ttlSeconds } = resolver;
      const registry = registryOf(prefix);
      this.registration = new Registration({ caller, log, registry, own, ttlSeconds });
    }
    done(error);
  }

  /** Streams end, calls may finish for a while, and nobody finds this proxy any more. */
  stop(done: () => void): void {
    sendFinalProgress(this.connection, this.watch?.runningWatches() ?? [], () => this.close(done));
  }

  private close(done: () => void): void {
    let open = 4;
    const one = (): void => {
      open -= 1;
      if (open > 0) return;
      this.connection.close();
      done();
    };
    for (const port of this.ports) port.close();
    this.sync.stop();
    this.grpc.stop(PROXY_STOP_MS, one);
    this.endless.abort();
    this.http.stop(PROXY_STOP_MS, one);
    this.pages.stop(PROXY_STOP_MS, one);
    if (this.registration === undefined) one();
    else void this.registration.end().then(one);
  }
}

/** The proxy accepts what it may forward. Without a limit for that, its memory still needs one. */
function requestBytesMax(sendBytesMax = 0): number {
  return Math.max(PROXY_REQUEST_BYTES_MAX, Number.isFinite(sendBytesMax) ? sendBytesMax : 0);
}
