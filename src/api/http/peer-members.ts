// What members that do not lead ask the leader about learners, on the peer port: POST
// /members/promote/<id in decimal>. The asking member tells the refusals apart by status and words,
// so they are those of Go's members. Source: etcd server/etcdserver/api/etcdhttp/peer.go.

import { utf8 } from '../../base/bytes.js';
import { Code, type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { hex, type MemberId } from '../../base/units.js';
import { membersJson } from '../../cluster/member-record.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import type { AuditLog } from '../grpc/audit/audit-log.js';
import { NO_SNIFF, plainError, TEXT_TYPE } from '../../rpc/http/plain-error.js';
import type { ClusterServer, MemberView } from '../server-views.js';
import { UserRequest } from '../grpc/user-request.js';

const PATH = '/members/promote/';
const JSON_TYPE: HttpHeader = ['Content-Type', 'application/json'];
const ID_END = 2n ** 64n;

/** Words of the membership table, which gRPC says differently. */
const WORDS = new Map<EtcdError, readonly [status: number, words: string]>([
  [Errors.memberNotFound, [404, 'membership: ID not found']],
  [Errors.memberNotLearner, [412, 'membership: can only promote a learner member']],
  [Errors.learnerNotReady, [412, Errors.learnerNotReady.message]],
]);

export function answerPromotion(
  server: ClusterServer,
  exchange: HttpExchange,
  audit?: AuditLog,
): void {
  const { path, method } = exchange;
  if (method !== 'POST') {
    const headers = [['Allow', 'POST'], TEXT_TYPE, NO_SNIFF] as const;
    exchange.respond(405, headers, utf8('Method Not Allowed\n'));
    return;
  }
  const text = path.slice(PATH.length);
  const id = parseId(text);
  if (id === undefined) {
    plainError(exchange, 404, `member ${text} not found in cluster\n`, [clusterHeader(server)]);
    return;
  }
  // The member that asks has looked at its caller; so do we, by the same token.
  const request = new UserRequest({ server, audit }, exchange, PATH);
  request.memberId = id;
  request.authorize('root', (caller) => {
    if (isEtcdError(caller)) refuse(server, request, caller);
    else promote(server, request, id);
  });
}

function promote(server: ClusterServer, request: UserRequest, id: MemberId): void {
  const promotion = server.administration.promote(id, (outcome) => {
    if (isEtcdError(outcome)) refuse(server, request, outcome);
    else if (outcome.kind === 'members') {
      const body = utf8(membersJson(outcome.members));
      request.record({ code: Code.ok, message: '' });
      request.exchange.respond(200, [JSON_TYPE, clusterHeader(server)], body);
    }
  });
  request.onClose(() => promotion.cancel());
}

export function clusterHeader(server: MemberView): HttpHeader {
  return ['X-Etcd-Cluster-Id', hex(server.clusterId)];
}

function refuse(server: ClusterServer, request: UserRequest, error: EtcdError): void {
  const { exchange } = request;
  request.record(error);
  const [status, words] = WORDS.get(error) ?? [500, undefined];
  const headers = [clusterHeader(server)];
  if (words !== undefined) plainError(exchange, status, `${words}\n`, headers);
  else exchange.respond(500, [JSON_TYPE, ...headers], utf8('{"message":"Internal Server Error"}'));
}

function parseId(text: string): MemberId | undefined {
  const id = /^\d{1,20}$/.test(text) ? BigInt(text) : ID_END;
  return id < ID_END ? id : undefined;
}
