// The JSON gateway: gRPC's methods for whoever has only HTTP, each at a path of its own below /v3/
// (`rest` in the descriptions of the services).
//
// A call goes to the same methods as those over gRPC, past the same checks and counters, only
// without a socket: `rpc/local-call.ts`. Any other path or method is answered here, in the words of
// grpc-gateway and, for paths that are only spelled oddly, of Go's router.
// Source: etcd server/embed/serve.go (registerGateway), as seen on the wire of etcd 3.7.

import { Code, type StatusCode } from '../../base/errors.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { isSameOrigin } from '../../rpc/http/same-origin.js';
import { wantsWebSocket } from '../../rpc/http/websocket-connection.js';
import type { MethodDescription } from '../../wire/description.js';
import { METHODS } from '../../wire/gen/services.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { auditRequest, callerOf, type UserPorts } from '../grpc/user-request.js';
import { GatewayCall, type GatewayCallPorts } from './call.js';
import { CatchUpClient } from './catch-up-client.js';
import type { GatewayClient } from './client.js';
import { parseCallHead } from './metadata.js';
import { PlainClient } from './plain-client.js';
import { SocketClient, socketToken } from './socket-client.js';
import type { MemberView } from '../server-views.js';

/** By path. */
export const GATEWAY_METHODS: ReadonlyMap<string, MethodDescription> = new Map(
  METHODS.flatMap((method) =>
    [...method.rest, ...method.extensionRest].map((path) => [path, method] as const),
  ),
);

const CERTIFICATE_WORDS =
  'CommonName of client sending a request against gateway will be ignored and not used as expected';

/** Routes of an earlier etcd that clients still use. */
const OLD_PREFIX = '/v3beta/';

/** The same methods for the web console, which may come with any client certificate. */
export const CONSOLE_PREFIX = '/console/v3/';
const CROSS_SITE =
  'the console refuses cross-site requests with a client certificate; a proxy must forward the Host header';

/** Everything below /v3/. */
export function addGateway(routes: HttpRoutes, ports: GatewayCallPorts & UserPorts): Gateway {
  const gateway = new Gateway(ports);
  for (const prefix of ['/v3/', OLD_PREFIX]) {
    routes.below(prefix, (exchange) => gateway.answer(exchange));
  }
  return gateway;
}

class Gateway {
  private readonly server: MemberView;
  private readonly ports: GatewayCallPorts & UserPorts;

  constructor(ports: GatewayCallPorts & UserPorts) {
    this.server = ports.server;
    this.ports = ports;
  }

  answer(exchange: HttpExchange): void {
    if (this.isMisled(exchange)) {
      this.audit(exchange, { code: Code.invalidArgument, message: CERTIFICATE_WORDS });
      plainError(exchange, 400, `${CERTIFICATE_WORDS}\n`);
    } else this.serve(exchange);
  }

  /**
   * As below /v3/, only a token identifies the caller. The certificate opens the connection, and a
   * browser presents it for any site, so another site must not reach the login through it.
   */
  answerConsole(exchange: HttpExchange, socket: SocketClient): void {
    if (this.isMisled(exchange) && !isSameOrigin(exchange))
      this.refuse(exchange, new PlainClient(exchange, false), Code.permissionDenied, CROSS_SITE);
    else this.serve(exchange, socket);
  }

  private serve(exchange: HttpExchange, socket?: SocketClient): void {
    const plainPath = plainPathOf(exchange);
    const method = GATEWAY_METHODS.get(plainPath);
    if (plainPath === '/v3/watch/catchup' && exchange.method === 'POST') {
      const client = new CatchUpClient(exchange, this.server.host.timers);
      this.begin(exchange, GATEWAY_METHODS.get('/v3/watch'), client);
    } else if (wantsWebSocket(exchange)) {
      const client = socket ?? new SocketClient();
      const isOpen = client.accept(exchange, this.server.host);
      if (isOpen) this.begin(exchange, method, client, socketToken(exchange));
      else
        this.audit(exchange, {
          code: Code.invalidArgument,
          message: 'invalid WebSocket handshake',
        });
    } else {
      const client = new PlainClient(exchange, method?.serverStreaming === true);
      if (method === undefined || exchange.method === 'POST') this.begin(exchange, method, client);
      else this.refuse(exchange, client, Code.unimplemented, 'Method Not Allowed');
    }
  }

  /** Who comes with a certificate believes to be known by it, which here nobody is. */
  private isMisled(exchange: HttpExchange): boolean {
    const { certificate } = exchange.peer;
    const { options, state } = this.server;
    if (certificate === undefined || certificate.commonName === '') return false;
    return options.clientCertAuth && state.auth.isEnabled;
  }

  private begin(
    exchange: HttpExchange,
    method: MethodDescription | undefined,
    client: GatewayClient,
    token?: string,
  ): void {
    if (method === undefined) {
      this.refuse(exchange, client, Code.notFound, 'Not Found');
      return;
    }
    const head = parseCallHead(exchange, token);
    if (typeof head === 'string') {
      this.refuse(exchange, client, Code.invalidArgument, head);
      return;
    }
    const { peer, host: authority } = exchange;
    const onRejected = (status: GrpcStatus): void => this.audit(exchange, status);
    const isAbandoned = (): boolean => exchange.isHalfClosed === true;
    const options = { peer, authority, ...head, onRejected, isAbandoned };
    new GatewayCall(this.ports, method, client, options);
  }

  private refuse(
    exchange: HttpExchange,
    client: GatewayClient,
    code: StatusCode,
    message: string,
  ): void {
    this.audit(exchange, { code, message });
    client.refuse({ code, message }, false);
  }

  private audit(exchange: HttpExchange, status: GrpcStatus): void {
    const path = GATEWAY_METHODS.get(plainPathOf(exchange))?.path ?? '/v3/';
    const token =
      exchange.header('grpc-metadata-token') ??
      (wantsWebSocket(exchange) ? socketToken(exchange) : undefined) ??
      exchange.header('authorization');
    auditRequest(this.ports, callerOf(exchange, token), { path, status });
  }
}

function plainPathOf({ path }: HttpExchange): string {
  const prefix = [OLD_PREFIX, CONSOLE_PREFIX].find((one) => path.startsWith(one));
  return prefix === undefined ? path : `/v3/${path.slice(prefix.length)}`;
}
