// etcdserverpb.Cluster: who the members are, and changes of that.
//
// Responses of this service never carry a revision. Source: etcd
// server/etcdserver/api/v3rpc/member.go.

import { fail } from '../../base/assert.js';
import { Errors, isEtcdError } from '../../base/errors.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { ServerCall } from '../../rpc/server-call.js';
import type { Answer } from '../../server/state/applied.js';
import {
  encodeMemberAddResponse,
  encodeMemberListResponse,
  type Member,
  type MemberAddRequest,
  type MemberListRequest,
  type MemberPromoteRequest,
  type MemberRemoveRequest,
  type MemberUpdateRequest,
  newMember,
  newMemberAddResponse,
  newMemberListResponse,
} from '../../wire/gen/etcdserverpb.js';
import { answer, endWithCall } from './answers.js';
import { callerRefusal } from './callers.js';
import type { Handlers } from './handlers.js';
import { withHeader } from './headers.js';
import type { ClusterServer } from '../server-views.js';

export function clusterHandlers(server: ClusterServer): Handlers<'Cluster'> {
  return {
    'Cluster.MemberList': (call, request) => memberList(server, call, request),
    'Cluster.MemberAdd': (call, request) => memberAdd(server, call, request),
    'Cluster.MemberRemove': (call, request) => memberRemove(server, call, request),
    'Cluster.MemberUpdate': (call, request) => memberUpdate(server, call, request),
    'Cluster.MemberPromote': (call, request) => memberPromote(server, call, request),
  };
}

function memberList(server: ClusterServer, call: ServerCall, request: MemberListRequest): void {
  const list = (): void => {
    const refusal = callerRefusal(server, call);
    if (refusal === undefined) answerMembers(server, call, server.state.membership.members());
    else call.fail(refusal);
  };
  if (!request.linearizable) {
    list();
    return;
  }
  server.read((refusal) => {
    if (refusal === undefined) list();
    else call.fail(refusal);
  });
}

function memberAdd(
  server: ClusterServer,
  call: ServerCall,
  { peerUrls, isLearner }: MemberAddRequest,
): void {
  const member = server.administration.members.newMember(peerUrls, isLearner);
  const refusal = member === undefined ? Errors.memberBadURLs : callerRefusal(server, call);
  if (member === undefined || refusal !== undefined) {
    call.fail(refusal ?? Errors.memberBadURLs);
    return;
  }
  const change = server.administration.members.add(
    member,
    orRefusal(call, (members) => {
      const response = newMemberAddResponse({
        member: memberMessage(member),
        members: members.map(memberMessage),
      });
      answer(call, withHeader(server.header(0), encodeMemberAddResponse(response)));
    }),
  );
  endWithCall(call, change);
}

function memberRemove(server: ClusterServer, call: ServerCall, { id }: MemberRemoveRequest): void {
  endWithCall(call, server.administration.members.remove(id, withMembers(server, call)));
}

function memberUpdate(
  server: ClusterServer,
  call: ServerCall,
  { id, peerUrls }: MemberUpdateRequest,
): void {
  endWithCall(call, server.administration.members.update(id, peerUrls, withMembers(server, call)));
}

function memberPromote(
  server: ClusterServer,
  call: ServerCall,
  { id }: MemberPromoteRequest,
): void {
  const token = call.metadata('token') ?? call.metadata('authorization');
  endWithCall(call, server.administration.promote(id, withMembers(server, call), token));
}

function withMembers(server: ClusterServer, call: ServerCall): Answer {
  return orRefusal(call, (members) => answerMembers(server, call, members));
}

function orRefusal(call: ServerCall, tell: (members: readonly MemberRecord[]) => void): Answer {
  return (outcome) => {
    if (isEtcdError(outcome)) call.fail(outcome);
    else if (outcome.kind === 'members') tell(outcome.members);
    else fail('a membership change must return the member list');
  };
}

/** The other responses of the service have the same fields in the same places. */
function answerMembers(
  server: ClusterServer,
  call: ServerCall,
  members: readonly MemberRecord[],
): void {
  const response = newMemberListResponse({ members: members.map(memberMessage) });
  answer(call, withHeader(server.header(0), encodeMemberListResponse(response)));
}

function memberMessage(member: MemberRecord): Member {
  return newMember({
    id: member.id,
    name: member.name,
    peerUrls: [...member.peerUrls],
    clientUrls: [...member.clientUrls],
    isLearner: member.isLearner,
  });
}
