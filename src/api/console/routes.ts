// The console's JSON routes, and their counterparts on the peer port.
//
// Defragment and MoveLeader act on the member that receives them. The browser may reach only one
// member, so that member relays them with the caller's token, and the recipient authorizes again.

import type { Identity } from '../../auth/identity.js';
import { EMPTY_BYTES } from '../../base/bytes.js';
import { Code, Errors, etcdError } from '../../base/errors.js';
import { CONSOLE_HASH_TIMEOUT_MS, CONSOLE_RELAY_TIMEOUT_MS } from '../../base/limits.js';
import { hex, type MemberId } from '../../base/units.js';
import type { HttpExchange } from '../../rpc/http/http-exchange.js';
import type { HttpRoutes } from '../../rpc/http/http-routes.js';
import { plainError } from '../../rpc/http/plain-error.js';
import { askHash } from '../../server/maintenance/peer-hashes.js';
import { encodeMoveLeaderRequest } from '../../wire/gen/etcdserverpb.js';
import type { GrpcStatus } from '../../wire/grpc.js';
import {
  authenticate,
  callMaintenance,
  type ConsolePorts,
  sendJson,
  sendStatus,
  sessionOf,
  tokenHeaders,
} from './caller.js';
import { MetricHistory } from './metric-history.js';
import {
  jsonOf,
  localStatus,
  PEER_STATUS_PATH,
  PeerReport,
  recipientHeader,
} from './peer-report.js';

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

export function addConsoleRoutes(routes: HttpRoutes, ports: ConsolePorts): void {
  const { server } = ports;
  const history = new MetricHistory(server);
  const report = new PeerReport(server, history);
  const add = (
    method: string,
    name: string,
    run: (exchange: HttpExchange, identity: Identity) => void,
  ): void =>
    routes.any(`/console/${name}`, (exchange) => {
      if (!acceptMethod(exchange, method)) return;
      if (isCrossSite(exchange)) sendStatus(exchange, CROSS_SITE);
      else authenticate(ports, exchange, (identity) => run(exchange, identity));
    });
  add('GET', 'session', (exchange, identity) => sendJson(exchange, sessionOf(server, identity)));
  add('GET', 'cluster', (exchange) => report.get((message) => sendJson(exchange, message)));
  add('GET', 'history', (exchange) => {
    const afterMs = /^(?:after=(\d+))?$/.exec(exchange.query);
    if (afterMs === null) {
      sendStatus(exchange, etcdError(Code.invalidArgument, 'the query must be after=MILLISECONDS'));
      return;
    }
    const samples = history.samples.filter(({ timeMs }) => timeMs > Number(afterMs[1] ?? 0));
    sendJson(exchange, { samples });
  });
  add('GET', 'hash', (exchange, identity) => {
    const error = server.state.auth.rootRefusal(identity);
    if (error !== undefined) sendStatus(exchange, error);
    else sendHash(ports, exchange);
  });
  for (const action of ACTIONS) {
    add('POST', action, (exchange, identity) => {
      const error = server.state.auth.rootRefusal(identity);
      if (error !== undefined) sendStatus(exchange, error);
      else withMember(ports, exchange, (id) => relay(ports, exchange, action, id));
    });
  }
}

export function addConsolePeerRoutes(routes: HttpRoutes, ports: ConsolePorts): void {
  const { server } = ports;
  const add = (method: string, path: string, run: (exchange: HttpExchange) => void): void =>
    routes.any(path, (exchange) => {
      const [name, value] = recipientHeader(server, server.localId);
      if (exchange.header(name) !== value) sendStatus(exchange, WRONG_RECIPIENT);
      else if (acceptMethod(exchange, method)) run(exchange);
    });
  add('GET', PEER_STATUS_PATH, (exchange) => sendJson(exchange, localStatus(server)));
  for (const action of ACTIONS) {
    add('POST', `/members/console/${action}`, (exchange) =>
      withMember(ports, exchange, (id) => perform(ports, exchange, action, id)),
    );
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
  exchange: HttpExchange,
  run: (id: MemberId) => void,
): void {
  const digits = /^member=(\d{1,20})$/.exec(exchange.query)?.[1];
  if (digits === undefined) sendStatus(exchange, NO_MEMBER);
  else if (server.state.membership.member(BigInt(digits))) run(BigInt(digits));
  else sendStatus(exchange, Errors.memberNotFound);
}

/** The peer port also serves the hashes of learners and Go etcd members. */
function sendHash({ server }: ConsolePorts, exchange: HttpExchange): void {
  const [, id, digits] = /^member=(\d{1,20})&revision=(\d{1,15})$/.exec(exchange.query) ?? [];
  const member = id === undefined ? undefined : server.state.membership.member(BigInt(id));
  if (member === undefined) {
    sendStatus(exchange, id === undefined ? NO_HASH_QUERY : Errors.memberNotFound);
    return;
  }
  const { askPeer, log, clusterId } = server;
  const question = { askPeer, log, clusterId, timeoutMs: CONSOLE_HASH_TIMEOUT_MS };
  const pending = askHash(question, { member, revision: Number(digits) }, (result) => {
    if (typeof result !== 'string') sendJson(exchange, result);
    else sendStatus(exchange, { code: Code.unavailable, message: result });
  });
  exchange.onClose(() => pending.cancel());
}

function perform(
  { grpc }: ConsolePorts,
  exchange: HttpExchange,
  action: Action,
  id: MemberId,
): void {
  const call =
    action === 'defragment'
      ? { method: 'Defragment', request: EMPTY_BYTES }
      : { method: 'MoveLeader', request: encodeMoveLeaderRequest({ targetId: id }) };
  callMaintenance(grpc, exchange, call, (status) => sendStatus(exchange, status));
}

function relay(ports: ConsolePorts, exchange: HttpExchange, action: Action, id: MemberId): void {
  const { server } = ports;
  const recipient = server.state.membership.member(action === 'defragment' ? id : server.lead);
  if (recipient === undefined) sendStatus(exchange, Errors.noLeader);
  else if (recipient.id === server.localId) perform(ports, exchange, action, id);
  else {
    const request = {
      url: recipient.peerUrls[0] ?? '',
      method: 'POST' as const,
      path: `/members/console/${action}?member=${id}`,
      headers: [recipientHeader(server, recipient.id), ...tokenHeaders(exchange)],
      body: EMPTY_BYTES,
      timeoutMs: CONSOLE_RELAY_TIMEOUT_MS,
    };
    const pending = server.askPeer(request, (response, reason) => {
      const status = response && jsonOf<GrpcStatus>(response);
      const code = response?.status === 404 ? Code.unimplemented : Code.unavailable;
      const cause = reason ?? `HTTP status ${response?.status}`;
      const message = `cannot relay ${action} to member ${hex(recipient.id)}: ${cause}`;
      sendStatus(exchange, typeof status?.code === 'number' ? status : { code, message });
    });
    exchange.onClose(() => pending.cancel());
  }
}
