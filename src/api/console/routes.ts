// The console's JSON routes, and their counterparts on the peer port.
//
// Defragment and MoveLeader act on the member that receives them. The browser may reach only one
// member, so that member relays them with the caller's token, and the recipient authorizes again.

import type { Identity } from '../../auth/identity.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code, Errors, etcdError } from '../../base/errors.js';
import { hex, type MemberId } from '../../base/units.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { askHash } from '../../server/maintenance/peer-hashes.js';
import { encodeMoveLeaderRequest } from '../../wire/gen/etcdserverpb.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import { UserRequest } from '../grpc/user-request.js';
import {
  authorize,
  callMaintenance,
  type ConsolePorts,
  respondJson,
  respondStatus,
  sendJson,
  sendStatus,
  sessionOf,
} from './caller.js';
import { sendChanges } from './changes.js';
import { PEER_HISTORY_PATH, sendHistory, sendHistoryToPeer } from './history-route.js';
import type { MetricHistory } from './metric-history.js';
import {
  jsonOf,
  localStatus,
  PEER_STATUS_PATH,
  PeerReport,
  recipientHeader,
} from './peer-report.js';
import { reportWithoutTenants } from './tenant-redaction.js';
import { PEER_TICKET_PATH, PEER_TRAFFIC_PATH, type TrafficRoute } from './traffic-route.js';

/** How long a member waits for a defragmentation that it has relayed. */
const CONSOLE_RELAY_TIMEOUT_MS = 3_600_000;
/** For a member to hash its whole database. */
const CONSOLE_HASH_TIMEOUT_MS = 120_000;

const ACTIONS = ['defragment', 'move-leader'] as const;
type Action = (typeof ACTIONS)[number];

const CROSS_SITE = etcdError(
  Code.permissionDenied,
  'the console refuses cross-site requests; a POST needs the header X-Etcd-Console',
);
const WRONG_RECIPIENT = etcdError(Code.failedPrecondition, 'the request is for another member');
const NO_MEMBER = etcdError(Code.invalidArgument, 'the query must be member=ID, in decimal');
const NO_HASH_QUERY = etcdError(
  Code.invalidArgument,
  'the query must be member=ID&revision=NUMBER, in decimal',
);

export function addConsoleRoutes(
  routes: HttpRoutes,
  ports: ConsolePorts,
  history: MetricHistory,
  traffic: TrafficRoute,
): void {
  const { server } = ports;
  const report = new PeerReport(server, history);
  const add = (
    method: string,
    name: string,
    need: 'user' | 'root',
    run: (request: UserRequest, identity: Identity) => void,
  ): void =>
    routes.any(`/console/${name}`, (exchange) => {
      if (!acceptMethod(exchange, method)) return;
      const request = new UserRequest(ports, exchange, `/console/${name}`);
      if (isCrossSite(exchange)) sendStatus(request, CROSS_SITE);
      else authorize(request, need, (identity) => run(request, identity));
    });
  add('GET', 'session', 'user', (request, identity) =>
    sendJson(request, {
      ...sessionOf(server, identity),
      ...(ports.isStarting?.() && { isStarting: true }),
    }),
  );
  add('GET', 'cluster', 'user', (request, identity) => {
    const isRoot = !ports.isStarting?.() && server.state.auth.rootRefusal(identity) === undefined;
    report.get((message) => sendJson(request, isRoot ? message : reportWithoutTenants(message)));
  });
  add('GET', 'history', 'user', (request) => sendHistory(server, history, request));
  add('POST', 'changes', 'user', (request) => sendChanges(ports, request));
  add('GET', 'traffic', 'root', (request) => traffic.send(request));
  add('GET', 'hash', 'root', (request) => sendHash(ports, request));
  for (const action of ACTIONS) {
    add('POST', action, 'root', (request) =>
      withMember(ports, request, (id) => relay(ports, request, action, id)),
    );
  }
}

export function addConsolePeerRoutes(
  routes: HttpRoutes,
  ports: ConsolePorts,
  history: MetricHistory,
  traffic: TrafficRoute,
): void {
  const { server } = ports;
  const add = (method: string, path: string, run: (exchange: HttpExchange) => void): void =>
    routes.any(path, (exchange) => {
      const [name, value] = recipientHeader(server, server.localId);
      if (exchange.header(name) !== value) respondStatus(exchange, WRONG_RECIPIENT);
      else if (acceptMethod(exchange, method)) run(exchange);
    });
  add('GET', PEER_STATUS_PATH, (exchange) => respondJson(exchange, localStatus(server)));
  add('GET', PEER_HISTORY_PATH, (exchange) => sendHistoryToPeer(history, exchange));
  add('GET', PEER_TICKET_PATH, (exchange) => traffic.redeem(exchange));
  add('GET', PEER_TRAFFIC_PATH, (exchange) => {
    const request = new UserRequest(ports, exchange, PEER_TRAFFIC_PATH);
    authorize(request, 'root', () => traffic.sendToPeer(request));
  });
  for (const action of ACTIONS) {
    const path = `/members/console/${action}`;
    add('POST', path, (exchange) => {
      const request = new UserRequest(ports, exchange, path);
      authorize(request, 'root', () =>
        withMember(ports, request, (id) => perform(ports, request, action, id)),
      );
    });
  }
}

function acceptMethod(exchange: HttpExchange, method: string): boolean {
  if (exchange.method === method) return true;
  plainError(exchange, 405, 'Method Not Allowed\n', [['Allow', method]]);
  return false;
}

/** Browsers omit Sec-Fetch-Site over plain HTTP, but CORS never lets another site add our header. */
function isCrossSite(exchange: HttpExchange): boolean {
  if (/-site$/.test(exchange.header('sec-fetch-site') ?? '')) return true;
  return exchange.method === 'POST' && exchange.header('x-etcd-console') === undefined;
}

function withMember(
  { server }: ConsolePorts,
  request: UserRequest,
  run: (id: MemberId) => void,
): void {
  const digits = /^member=(\d{1,20})$/.exec(request.exchange.query)?.[1];
  if (digits !== undefined) request.memberId = BigInt(digits);
  if (digits === undefined) sendStatus(request, NO_MEMBER);
  else if (server.state.membership.member(BigInt(digits))) run(BigInt(digits));
  else sendStatus(request, Errors.memberNotFound);
}

/** The peer port also serves the hashes of learners and Go etcd members. */
function sendHash({ server }: ConsolePorts, request: UserRequest): void {
  const [, id, digits] =
    /^member=(\d{1,20})&revision=(\d{1,15})$/.exec(request.exchange.query) ?? [];
  const member = id === undefined ? undefined : server.state.membership.member(BigInt(id));
  if (member === undefined) {
    sendStatus(request, id === undefined ? NO_HASH_QUERY : Errors.memberNotFound);
    return;
  }
  const { askPeer, log, clusterId } = server;
  const question = { askPeer, log, clusterId, timeoutMs: CONSOLE_HASH_TIMEOUT_MS };
  const pending = askHash(question, { member, revision: Number(digits) }, (result) => {
    if (typeof result !== 'string') sendJson(request, result);
    else sendStatus(request, { code: Code.unavailable, message: result });
  });
  request.onClose(() => pending.cancel());
}

function perform({ grpc }: ConsolePorts, request: UserRequest, action: Action, id: MemberId): void {
  const call =
    action === 'defragment'
      ? { method: 'Defragment', message: EMPTY_BYTES }
      : { method: 'MoveLeader', message: encodeMoveLeaderRequest({ targetId: id }) };
  callMaintenance(grpc, request, call);
}

function relay(ports: ConsolePorts, request: UserRequest, action: Action, id: MemberId): void {
  const { server } = ports;
  const recipient = server.state.membership.member(action === 'defragment' ? id : server.lead);
  if (recipient === undefined) sendStatus(request, Errors.noLeader);
  else if (recipient.id === server.localId) perform(ports, request, action, id);
  else {
    const token = request.exchange.header('authorization');
    const headers = [recipientHeader(server, recipient.id)];
    if (token !== undefined) headers.push(['authorization', token]);
    const relayed = {
      url: recipient.peerUrls[0] ?? '',
      method: 'POST' as const,
      path: `/members/console/${action}?member=${id}`,
      headers,
      body: EMPTY_BYTES,
      timeoutMs: CONSOLE_RELAY_TIMEOUT_MS,
    };
    const pending = server.askPeer(relayed, (response, reason) => {
      const status = response && jsonOf<GrpcStatus>(response);
      const code = response?.status === 404 ? Code.unimplemented : Code.unavailable;
      const cause = reason ?? `HTTP status ${response?.status}`;
      const message = `cannot relay ${action} to member ${hex(recipient.id)}: ${cause}`;
      sendStatus(request, typeof status?.code === 'number' ? status : { code, message });
    });
    request.onClose(() => pending.cancel());
  }
}
