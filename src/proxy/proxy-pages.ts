// Plain HTTP of the proxy: how it is, how the cluster behind it is, and the figures of both.
//
// `/health` asks a member for a key. `/proxy/health` does the same as a client of this proxy, and
// watches the key: so everything between a client and the cluster has its part in the answer. Who
// may not read the key has had an answer all the same.
// Source: etcd server/proxy/grpcproxy/{health,metrics}.go, server/etcdserver/api/etcdhttp.

import { metadataOf } from '../api/grpc/user-request.js';
import { MetricsPage } from '../api/http/metrics-page.js';
import { EMPTY_BYTES, utf8 } from '../base/bytes.js';
import { Code, Errors } from '../base/errors.js';
import type { Registry } from '../base/metrics.js';
import type { CallPort } from '../client/calls/call-port.js';
import type { Endpoint } from '../client/calls/endpoint.js';
import { kvMethods, watchMethods } from '../wire/gen/methods.js';
import type { Host } from '../host/host.js';
import type { GrpcStatus } from '../rpc/grpc/grpc-channel.js';
import type { GrpcServer } from '../rpc/grpc/grpc-server.js';
import { HttpClient } from '../rpc/http/http-client.js';
import type { HttpExchange } from '../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../rpc/http/http-routes.js';
import { callLocally } from '../rpc/grpc/local-call.js';
import { plainError, TEXT_TYPE } from '../rpc/http/plain-error.js';
import {
  encodeRangeRequest,
  encodeWatchRequest,
  newRangeRequest,
  newWatchCreateRequest,
  newWatchRequest,
} from '../wire/gen/etcdserverpb.js';

const KEY = 'a';
/** The probes have no token. A member authorizes a read after its quorum has confirmed it. */
const DENIALS = [Errors.permissionDenied.message, Errors.userEmpty.message];
const READ_MS = 1000;
const WATCH_MS = 3000;
const METRICS_MS = 5000;
const METRICS_BYTES_MAX = 16 * 1_048_576;

export interface PagePorts {
  readonly host: Host;
  readonly port: CallPort;
  readonly grpc: GrpcServer;
  readonly registry: Registry;
  /** Where members are just now. */
  readonly endpoints: () => readonly Endpoint[];
}

/** undefined: all is well. */
type Verdict = (complaint: string | undefined) => void;

export function addProxyPages(tables: readonly HttpRoutes[], ports: PagePorts): void {
  const own = new MetricsPage(ports.host, ports.registry);
  const { network, clock, timers } = ports.host;
  const http = new HttpClient({
    ...{ network, clock, timers, connectTimeoutMs: METRICS_MS, idleConnectionsMax: 1 },
  });
  for (const routes of tables) {
    routes.any('/metrics', (exchange) => answerMetrics(exchange, ports, http));
    routes.any('/proxy/metrics', (exchange) => own.answer(exchange));
    routes.get('/health', (exchange) => {
      readUpstream(ports, (complaint) => answerHealth(exchange, complaint));
    });
    routes.get('/proxy/health', (exchange) => {
      readHere(ports, (complaint) => {
        if (complaint !== undefined) answerHealth(exchange, complaint);
        else watchHere(ports, (missing) => answerHealth(exchange, missing));
      });
    });
  }
}

function answerHealth(exchange: HttpExchange, complaint: string | undefined): void {
  // In the key order of Go's struct (etcdhttp.Health).
  const output = JSON.stringify({
    health: String(complaint === undefined),
    reason: complaint ?? '',
  });
  if (complaint === undefined) exchange.respond(200, [TEXT_TYPE], utf8(output));
  else plainError(exchange, 503, `${output}\n`);
}

function judge({ code, message }: GrpcStatus): string | undefined {
  const isWell = code === Code.ok || DENIALS.includes(message);
  return isWell ? undefined : `GET ERROR:${message}`;
}

function readUpstream({ port }: PagePorts, verdict: Verdict): void {
  const request = encodeRangeRequest(newRangeRequest({ key: KEY }));
  const options = { timeoutMs: READ_MS };
  port.unary(kvMethods.range, request, options, (status) => verdict(judge(status)));
}

/** As a client of this proxy would call it. */
function localOptions(timeoutMs: number) {
  const address = { kind: 'unix', path: '' } as const;
  const peer = { address, certificate: undefined, secure: false };
  return { peer, authority: 'localhost', metadata: [], timeoutMs };
}

function readHere({ grpc }: PagePorts, verdict: Verdict): void {
  const call = callLocally(grpc, kvMethods.range.path, localOptions(READ_MS), {
    onMessage: () => undefined,
    onStatus: (status) => verdict(judge(status)),
  });
  call.send(encodeRangeRequest(newRangeRequest({ key: KEY })));
  call.halfClose();
}

function watchHere({ grpc }: PagePorts, verdict: Verdict): void {
  const call = callLocally(grpc, watchMethods.watch.path, localOptions(WATCH_MS), {
    onMessage: () => {
      call.cancel();
      verdict(undefined);
    },
    onStatus: () => verdict('WATCH TIMEOUT'),
  });
  const createRequest = newWatchCreateRequest({ key: KEY });
  call.send(encodeWatchRequest(newWatchRequest({ createRequest })));
}

/** Of one member or another: who wants those of all asks them. */
function answerMetrics(exchange: HttpExchange, ports: PagePorts, http: HttpClient): void {
  const endpoints = ports.endpoints();
  const endpoint = endpoints[ports.host.random.below(Math.max(1, endpoints.length))];
  const fail = (): void => plainError(exchange, 500, 'Internal server error\n');
  if (endpoint === undefined) return fail();
  const { address, tls, authority } = endpoint;
  http.request(
    {
      ...{ address, method: 'GET', target: '/metrics', body: EMPTY_BYTES },
      ...(tls === undefined ? {} : { tls: { ...tls, alpn: [] } }),
      // The caller's token counts, and the proxy's certificate does not.
      headers: [['Host', authority], ...metadataOf(exchange)],
    },
    { timeoutMs: METRICS_MS, bodyBytesMax: METRICS_BYTES_MAX },
    (_error, response) => {
      if (response === undefined) return fail();
      const type = ['Content-Type', 'text/plain; version=0.0.4'] as const;
      exchange.respond(200, [type], response.body);
    },
  );
}
