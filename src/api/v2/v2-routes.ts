// The routes of the v2 API (--enable-v2): /v2/keys, and the member list for reading.

import { latin1 } from '../../base/bytes.js';
import { Code } from '../../base/errors.js';
import { V2_COPIED_KEY, V2_COPYING_KEY, V2_PREFIX } from '../../base/key-space.js';
import { hex } from '../../base/units.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpHandler, HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { isSameOrigin } from '../../rpc/http/same-origin.js';
import { V2Call, type V2Ports } from './v2-call.js';
import { RecentSlices } from './v2-json.js';
import { machines, members, selfStats } from './v2-members.js';
import { V2Error } from './v2-errors.js';
import { read } from './v2-read.js';
import { parseForm, parseRequest, type V2Request } from './v2-request.js';
import { watch } from './v2-watch.js';
import { V2Write } from './v2-write.js';

/** A form may be this many times as long as --max-request-bytes, because of its escapes. */
const V2_FORM_SHARE = 3;

const KEYS = '/v2/keys';
const EARLIER_WRITES = 'earlier writes to this key';
const CROSS_SITE =
  'the v2 API refuses cross-site requests with a client certificate; list the origin in --cors to allow it';
const RESERVED = 'this key is reserved for etcdctl copy-v2; use another name';

export function addV2(
  routes: HttpRoutes,
  shared: Pick<V2Ports, 'server' | 'grpc' | 'audit' | 'bodies' | 'output'>,
  isListedOrigin: (origin: string) => boolean,
): void {
  const { server } = shared;
  const ports: V2Ports = {
    ...shared,
    slices: new RecentSlices(),
    tokens: new Map(),
    logins: new Map(),
    queues: new Map(),
  };
  const route = (path: string, methods: string, handle: (call: V2Call) => void): void => {
    const allowed = methods.split(',');
    const guarded: HttpHandler = (exchange) => {
      const call = new V2Call(ports, exchange, path);
      if (!allowed.includes(exchange.method)) {
        call.audit({ code: Code.unimplemented, message: 'Method Not Allowed' });
        plainError(exchange, 405, 'Method Not Allowed\n', [['Allow', methods]]);
        return call.close();
      }
      exchange.addHeaders([['X-Etcd-Cluster-Id', hex(server.clusterId)]]);
      if (!borrowsCertificate(exchange) || isListedOrigin(exchange.header('origin') ?? ''))
        return handle(call);
      const reason = { code: Code.permissionDenied, message: CROSS_SITE };
      call.fail(new V2Error('forbidden', CROSS_SITE), reason);
    };
    routes.any(path, guarded);
    routes.below(`${path}/`, guarded);
  };
  // These need a login, as MemberList and Status do.
  const report = (path: string, methods: string, respond: HttpHandler): void =>
    route(path, methods, (call) =>
      call.logIn(() => {
        call.audit({ code: Code.ok, message: '' });
        respond(call.exchange);
        call.close();
      }),
    );
  const keys = new Keys(ports);
  const startMs = Math.floor(server.host.clock.wallUs() / 1000);
  route(KEYS, 'HEAD,GET,PUT,POST,DELETE', (call) => keys.answer(call));
  report('/v2/members', 'GET', (exchange) => members(server, exchange));
  report('/v2/machines', 'GET,HEAD', (exchange) => machines(server, exchange));
  report('/v2/stats/self', 'GET', (exchange) => selfStats(server, exchange, startMs));
  routes.below('/v2/', (exchange) => {
    const call = new V2Call(ports, exchange, '/v2/');
    call.audit({ code: Code.notFound, message: 'Not Found' });
    plainError(exchange, 404, '404 page not found\n');
    call.close();
  });
}

/** A browser presents its certificate for the requests of any site. `none` is a typed address. */
function borrowsCertificate(exchange: HttpExchange): boolean {
  if (exchange.peer.certificate === undefined) return false;
  return exchange.header('sec-fetch-site') !== 'none' && !isSameOrigin(exchange);
}

/** A write below a marker would create it as a directory. */
function isReserved(path: string): boolean {
  return [V2_COPYING_KEY, V2_COPIED_KEY].some((key) =>
    `${V2_PREFIX}${path}/`.startsWith(`${key}/`),
  );
}

class Keys {
  private readonly ports: V2Ports;

  constructor(ports: V2Ports) {
    this.ports = ports;
  }

  answer(call: V2Call): void {
    const { exchange } = call;
    const { method, path, query } = exchange;
    const hasForm =
      (method === 'PUT' || method === 'POST') &&
      /^application\/x-www-form-urlencoded\s*(;|$)/i.test(exchange.header('content-type') ?? '');
    const bytesMax = V2_FORM_SHARE * this.ports.server.options.requestBytesMax;
    let body = '';
    exchange.receive({
      onData: (bytes) => {
        if (call.isOver || !hasForm) return;
        body += latin1(bytes);
        if (body.length > bytesMax) call.fail(new V2Error('invalidForm', 'http: POST too large'));
        else this.ports.bodies.hold(call, body.length);
        if (call.isOver) body = '';
      },
      onEnd: () => {
        if (call.isOver) return;
        const fields = parseForm([body, query]);
        const request =
          fields instanceof V2Error
            ? fields
            : parseRequest(method, path.slice(KEYS.length), fields);
        body = '';
        if (request instanceof V2Error) call.fail(request);
        else call.logIn(() => this.serve(call, request, method === 'GET' || method === 'HEAD'));
      },
      onAbort: () => call.close(),
    });
  }

  private serve(call: V2Call, request: V2Request, isGet: boolean): void {
    const isWatch = request.flags.has('wait');
    if (call.failIfUncopied({ isRead: isGet && !isWatch })) return;
    if (isWatch) watch(call, request);
    else if (isGet) read(call, request);
    else if (isReserved(request.path)) call.fail(new V2Error('forbidden', RESERVED));
    // Writes to one path wait for each other, instead of failing each other's comparisons.
    else call.inOrder(request.path, EARLIER_WRITES, () => new V2Write(call, request).start());
  }
}
