// What members that do not lead ask the leader about learners, on the peer port: POST
// /members/promote/<id in decimal>. The asking member tells the refusals apart by status and words,
// so they are those of Go's members. Source: etcd server/etcdserver/api/etcdhttp/peer.go.

import { utf8 } from '../../base/bytes.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { hex, type MemberId } from '../../base/units.js';
import { type MemberRecord, memberJson } from '../../cluster/member-record.js';
import type { HttpExchange, HttpHeader } from '../../rpc/http/http-exchange.js';
import type { Peer } from '../../rpc/server-call.js';
import { callerRefusal } from '../grpc/callers.js';
import { NO_SNIFF, plainError, TEXT_TYPE } from '../../rpc/http/plain-error.js';
import type { ClusterServer, MemberView } from '../server-views.js';

const PATH = '/members/promote/';
const JSON_TYPE: HttpHeader = ['Content-Type', 'application/json'];
const ID_END = 2n ** 64n;
/** A member's certificate does not name the user who asked it. */
const NOT_A_CLIENT: Peer = {
  address: { kind: 'unix', path: '' },
  certificate: undefined,
  secure: false,
};

/** Words of the membership table, which gRPC says differently. */
const WORDS = new Map<EtcdError, readonly [status: number, words: string]>([
  [Errors.memberNotFound, [404, 'membership: ID not found']],
  [Errors.memberNotLearner, [412, 'membership: can only promote a learner member']],
  [Errors.learnerNotReady, [412, Errors.learnerNotReady.message]],
]);

export function answerPromotion(
  server: ClusterServer,
  exchange: Pick<HttpExchange, 'method' | 'path' | 'header' | 'respond' | 'onClose'>,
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
  const metadata = (name: string): string | undefined =>
    name === 'token' ? exchange.header('authorization') : undefined;
  const caller = { path: '/etcdserverpb.Cluster/MemberPromote', metadata, peer: NOT_A_CLIENT };
  const refusal = callerRefusal(server, caller);
  if (refusal !== undefined) {
    refuse(server, exchange, refusal);
    return;
  }
  const promotion = server.administration.promote(id, (outcome) => {
    if (isEtcdError(outcome)) refuse(server, exchange, outcome);
    else if (outcome.kind === 'members') {
      exchange.respond(200, [JSON_TYPE, clusterHeader(server)], utf8(membersJson(outcome.members)));
    }
  });
  exchange.onClose(() => promotion.cancel());
}

/** All members, as GET /members gives them too. */
export function membersJson(members: readonly MemberRecord[]): string {
  return `[${members.map(memberJson).join(',')}]\n`;
}

export function clusterHeader(server: MemberView): HttpHeader {
  return ['X-Etcd-Cluster-Id', hex(server.clusterId)];
}

function refuse(
  server: ClusterServer,
  exchange: Pick<HttpExchange, 'respond'>,
  error: EtcdError,
): void {
  const [status, words] = WORDS.get(error) ?? [500, undefined];
  const headers = [clusterHeader(server)];
  if (words !== undefined) plainError(exchange, status, `${words}\n`, headers);
  else exchange.respond(500, [JSON_TYPE, ...headers], utf8('{"message":"Internal Server Error"}'));
}

function parseId(text: string): MemberId | undefined {
  const id = /^\d{1,20}$/.test(text) ? BigInt(text) : ID_END;
  return id < ID_END ? id : undefined;
}
