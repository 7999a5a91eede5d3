// The routes of the v2 API (--enable-v2): /v2/keys, and the member list for reading.

import { latin1, utf8 } from '../../base/bytes.js';
import { V2_FORM_SHARE } from '../../base/limits.js';
import { hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { GrpcServer } from '../../rpc/grpc/grpc-server.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpHandler, HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError, TEXT_TYPE } from '../../rpc/http/plain-error.js';
import { BodyBudget } from '../gateway/body-budget.js';
import type { StatusView } from '../server-views.js';
import { JSON_TYPE, jsonLine, V2Call, type V2Ports } from './v2-call.js';
import { V2Error } from './v2-errors.js';
import { read } from './v2-read.js';
import { parseForm, parseRequest, type V2Request } from './v2-request.js';
import { watch } from './v2-watch.js';
import { V2Write } from './v2-write.js';

const KEYS = '/v2/keys';
const EARLIER_WRITES = 'earlier writes to this key';

export function addV2(
  routes: HttpRoutes,
  { server, grpc }: { server: StatusView; grpc: GrpcServer },
): void {
  const keys = new Keys({
    server,
    grpc,
    budget: new BodyBudget(),
    tokens: new Map(),
    queues: new Map(),
  });
  const route = (path: string, methods: string, handle: HttpHandler): void => {
    const guarded: HttpHandler = (exchange) => {
      if (!methods.split(',').includes(exchange.method))
        return plainError(exchange, 405, 'Method Not Allowed\n', [['Allow', methods]]);
      exchange.addHeaders([['X-Etcd-Cluster-Id', hex(server.clusterId)]]);
      handle(exchange);
    };
    routes.any(path, guarded);
    routes.below(`${path}/`, guarded);
  };
  route(KEYS, 'HEAD,GET,PUT,POST,DELETE', (exchange) => keys.answer(exchange));
  route('/v2/members', 'GET', (exchange) => members(server, exchange));
  route('/v2/machines', 'GET,HEAD', (exchange) => {
    const urls = voters(server).flatMap(({ clientUrls }) => clientUrls);
    exchange.respond(200, [TEXT_TYPE], utf8(urls.sort().join(', ')));
  });
}

/** Clients connect to what is listed, and a learner would refuse their writes. */
function voters(server: StatusView): readonly MemberRecord[] {
  return server.state.membership.members().filter(({ isLearner }) => !isLearner);
}

function members(server: StatusView, exchange: HttpExchange): void {
  const respond = (status: number, message: object): void =>
    exchange.respond(status, [JSON_TYPE], jsonLine(message));
  const all = voters(server).map(({ id, name, peerUrls, clientUrls }) => ({
    id: hex(id),
    name,
    peerURLs: peerUrls,
    clientURLs: clientUrls,
  }));
  const rest = exchange.path.slice('/v2/members/'.length);
  const leader = all.find(({ id }) => id === hex(server.lead));
  if (rest === '') respond(200, { members: all });
  else if (rest !== 'leader') respond(404, { message: 'Not found' });
  else respond(leader ? 200 : 503, leader ?? { message: 'During election' });
}

class Keys {
  private readonly ports: V2Ports;

  constructor(ports: V2Ports) {
    this.ports = ports;
  }

  answer(exchange: HttpExchange): void {
    const call = new V2Call(this.ports, exchange);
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
        else this.ports.budget.hold(call, body.length);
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
        else this.serve(call, request, method === 'GET' || method === 'HEAD');
      },
      onAbort: () => {
        this.ports.budget.hold(call, 0);
        call.end();
      },
    });
  }

  private serve(call: V2Call, request: V2Request, isGet: boolean): void {
    const isWatch = request.flags.has('wait');
    if (call.failIfUncopied({ isRead: isGet && !isWatch })) return;
    if (isWatch) watch(call, request);
    else if (isGet) read(call, request);
    // Writes to one path wait for each other, instead of failing each other's comparisons.
    else call.inOrder(request.path, EARLIER_WRITES, () => new V2Write(call, request).start());
  }
}
