// The console's JSON routes, and their counterparts on the peer port.

import type { Identity } from '../../auth/identity.js';
import { Code, Errors, etcdError } from '../../base/errors.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { askHash } from '../../server/maintenance/peer-hashes.js';
import { UserRequest } from '../grpc/user-request.js';
import {
  authorize,
  type ConsolePorts,
  respondJson,
  respondStatus,
  sendJson,
  sendStatus,
  sessionOf,
} from './caller.js';
import { sendChanges } from './changes.js';
import { PEER_HISTORY_PATH, sendHistory, sendHistoryToPeer } from './history-route.js';
import { MEMBER_ACTIONS, MemberActions, peerPathOf } from './member-actions.js';
import { MetricHistory } from './metric-history.js';
import { localStatus, PEER_STATUS_PATH, PeerReport, recipientHeader } from './peer-report.js';
import { PEER_TICKET_PATH, Relay, UNCONFIRMED } from './relay.js';
import { reportWithoutTenants } from './tenant-redaction.js';
import { PEER_RENEWAL_PATH, TokenRenewal } from './token-renewal.js';
import { PEER_TRAFFIC_PATH, TrafficRoute } from './traffic-route.js';

/** What the routes of both ports share. */
interface Handlers {
  readonly history: MetricHistory;
  readonly relay: Relay;
  readonly renewal: TokenRenewal;
  readonly traffic: TrafficRoute;
  readonly actions: MemberActions;
}

/** For a member to hash its whole database. */
const CONSOLE_HASH_TIMEOUT_MS = 120_000;

const CROSS_SITE = etcdError(
  Code.permissionDenied,
  'the console refuses cross-site requests; a POST needs the header X-Etcd-Console',
);
const WRONG_RECIPIENT = etcdError(Code.failedPrecondition, 'the request is for another member');
const NO_HASH_QUERY = etcdError(
  Code.invalidArgument,
  'the query must be member=ID&revision=NUMBER, in decimal',
);

export function addConsoleRoutes(
  { client, peer }: Record<'client' | 'peer', HttpRoutes>,
  ports: ConsolePorts,
): void {
  const relay = new Relay(ports);
  const handlers = {
    history: new MetricHistory(ports.server),
    relay,
    renewal: new TokenRenewal(ports.server),
    traffic: new TrafficRoute(ports, relay),
    actions: new MemberActions(ports, relay),
  };
  addClientRoutes(client, ports, handlers);
  addPeerRoutes(peer, ports, handlers);
}

function addClientRoutes(
  routes: HttpRoutes,
  ports: ConsolePorts,
  { history, renewal, traffic, actions }: Handlers,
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
  add('GET', 'session', 'user', (request, identity) => {
    renewal.spread(request.exchange);
    sendJson(request, {
      ...sessionOf(server, identity),
      ...(ports.isStarting?.() && { isStarting: true }),
    });
  });
  add('GET', 'cluster', 'user', (request, identity) => {
    const isRoot = !ports.isStarting?.() && server.state.auth.rootRefusal(identity) === undefined;
    report.get((message) => sendJson(request, isRoot ? message : reportWithoutTenants(message)));
  });
  add('GET', 'history', 'user', (request) => sendHistory(server, history, request));
  add('POST', 'changes', 'user', (request) => sendChanges(ports, request));
  add('GET', 'traffic', 'root', (request, identity) => traffic.send(request, identity));
  add('GET', 'hash', 'root', (request) => sendHash(ports, request));
  for (const action of MEMBER_ACTIONS) {
    add('POST', action.name, 'root', (request, identity) =>
      actions.start(action, request, identity),
    );
  }
}

function addPeerRoutes(
  routes: HttpRoutes,
  ports: ConsolePorts,
  { history, relay, renewal, traffic, actions }: Handlers,
): void {
  const { server } = ports;
  const add = (method: string, path: string, run: (exchange: HttpExchange) => void): void =>
    routes.any(path, (exchange) => {
      const [name, value] = recipientHeader(server, server.localId);
      if (exchange.header(name) !== value) respondStatus(exchange, WRONG_RECIPIENT);
      else if (acceptMethod(exchange, method)) run(exchange);
    });
  const addRelayed = (
    method: string,
    path: string,
    run: (request: UserRequest, isConfirmed: boolean) => void,
  ): void =>
    add(method, path, (exchange) => {
      const request = new UserRequest(ports, exchange, path);
      relay.confirm(request, (isConfirmed) =>
        authorize(request, 'root', () => run(request, isConfirmed)),
      );
    });
  add('GET', PEER_STATUS_PATH, (exchange) => respondJson(exchange, localStatus(server)));
  add('GET', PEER_HISTORY_PATH, (exchange) => sendHistoryToPeer(history, exchange));
  add('GET', PEER_TICKET_PATH, (exchange) => relay.redeem(exchange));
  add('GET', PEER_RENEWAL_PATH, (exchange) => renewal.renew(exchange));
  addRelayed('GET', PEER_TRAFFIC_PATH, (request, isConfirmed) => {
    if (isConfirmed) traffic.sendToPeer(request);
    else sendStatus(request, UNCONFIRMED);
  });
  for (const action of MEMBER_ACTIONS)
    addRelayed('POST', peerPathOf(action), (request) => actions.perform(action, request));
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
