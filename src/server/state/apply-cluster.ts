// Committed entries about the cluster itself: configuration changes, members' attributes, cluster
// version, downgrade, alarms.
//
// Checks happen here, on every member alike: a change that fails them is committed without effect
// (raft is told that nobody changes). Source: etcd server/etcdserver/server.go (applyConfChange),
// server/etcdserver/apply/apply.go.

import { fail } from '../../base/assert.js';
import { Errors } from '../../base/errors.js';
import type { LogFields, Logger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import { membershipChangeOf } from '../../cluster/conf-change.js';
import type { Membership, MembershipChange } from '../../cluster/membership.js';
import {
  compareVersions,
  minorOnly,
  minorText,
  parseVersion,
  SERVER_VERSION,
} from '../../base/version.js';
import { encodeConfState } from '../../storage/schema.js';
import { AlarmAction, AlarmType, type AlarmRequest } from '../../wire/gen/etcdserverpb.js';
import type {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
  DowngradeInfoSetRequest,
} from '../../wire/gen/membershippb.js';
import type { ConfChange, ConfState } from '../../wire/gen/raftpb.js';
import { type Applied, DONE, type Outcome } from './applied.js';
import { QUOTA_AUTHOR } from './alarms.js';
import type { State } from './state.js';

export function applyConfChange(options: {
  readonly state: State;
  readonly applyToRaft: (change: ConfChange) => ConfState;
  readonly change: ConfChange;
  readonly log: Logger;
}): Outcome {
  const { state, applyToRaft, change } = options;
  const wanted = membershipChangeOf(change);
  const refusal = wanted === undefined ? Errors.memberNotFound : state.membership.validate(wanted);
  const accepted = refusal === undefined ? change : { ...change, nodeId: 0n };
  const confState = applyToRaft(accepted);
  state.backend.put('meta', 'confState', encodeConfState(confState));
  if (refusal !== undefined || wanted === undefined) return refusal ?? Errors.memberNotFound;
  state.membership.apply(wanted);
  logChange(options.log, state, wanted);
  return { kind: 'members', members: state.membership.members() };
}

/** Who a member finds in its files. */
export function logMembers(log: Logger, membership: Membership): void {
  for (const { id, peerUrls, isLearner } of membership.members()) {
    log.info('recovered/added member from store', {
      ...idsOf(membership),
      'recovered-remote-peer-id': hex(id),
      'recovered-remote-peer-urls': peerUrls,
      'recovered-remote-peer-is-learner': isLearner,
    });
  }
  const version = membership.clusterVersion();
  if (version === undefined) return;
  log.info('set cluster version from store', { 'cluster-version': minorText(version) });
}

function idsOf({ clusterId, localId }: Membership): LogFields {
  return { 'cluster-id': hex(clusterId), 'local-member-id': hex(localId) };
}

function logChange(log: Logger, { membership }: State, change: MembershipChange): void {
  const ids = idsOf(membership);
  if (change.kind === 'add') {
    log.info('added member', {
      ...ids,
      'added-peer-id': hex(change.member.id),
      'added-peer-peer-urls': change.member.peerUrls,
      'added-peer-is-learner': change.member.isLearner,
    });
  } else if (change.kind === 'remove') {
    log.info('removed member', { ...ids, 'removed-remote-peer-id': hex(change.id) });
  } else if (change.kind === 'promote') {
    log.info('promote member', { ...ids, 'promoted-member-id': hex(change.id) });
  } else {
    log.info('updated member', {
      ...ids,
      'updated-remote-peer-id': hex(change.member.id),
      'updated-remote-peer-urls': change.member.peerUrls,
    });
  }
}

export function applyMemberAttributes(state: State, request: ClusterMemberAttrSetRequest): Applied {
  const attributes = request.memberAttributes;
  state.membership.setAttributes(request.memberId, {
    name: attributes?.name ?? '',
    clientUrls: attributes?.clientUrls ?? [],
  });
  return DONE;
}

/** A version that this program does not speak ends the member, as it ends etcd's. */
export function applyClusterVersion(
  state: State,
  request: ClusterVersionSetRequest,
  log: Logger,
): 'raised' | 'lowered' | 'ignored' {
  const version = parseVersion(request.ver);
  if (version === undefined) return 'ignored';
  if (compareVersions(minorOnly(SERVER_VERSION), version) < 0) {
    fail('invalid downgrade; server version is lower than determined cluster version');
  }
  const before = state.membership.clusterVersion();
  state.membership.setClusterVersion(version);
  const ids = idsOf(state.membership);
  if (before === undefined) {
    log.info('set initial cluster version', { ...ids, 'cluster-version': minorText(version) });
  } else {
    const change = { from: minorText(before), to: minorText(version) };
    log.info('updated cluster version', { ...ids, ...change });
  }
  return before !== undefined && compareVersions(version, before) < 0 ? 'lowered' : 'raised';
}

export function applyDowngradeInfo(state: State, request: DowngradeInfoSetRequest): Applied {
  state.membership.setDowngrade({ enabled: request.enabled, targetVersion: request.ver });
  return DONE;
}

/** An unknown action changes nothing and lists nothing (the real server dies of it). */
export function applyAlarm(state: State, request: AlarmRequest, author?: string): Outcome {
  const { alarms } = state;
  switch (request.action) {
    case AlarmAction.get:
      return { kind: 'alarm', alarms: alarms.list(request.alarm) };
    case AlarmAction.activate: {
      if (request.alarm === 0) return { kind: 'alarm', alarms: [] };
      const isNew = !alarms.has(request.memberId, request.alarm);
      const alarm = alarms.activate(request.memberId, request.alarm);
      if (request.alarm === AlarmType.nospace && author !== QUOTA_AUTHOR.username)
        alarms.automaticIds.delete(request.memberId);
      else if (isNew && author === QUOTA_AUTHOR.username) alarms.markAutomatic(request.memberId);
      return { kind: 'alarm', alarms: [alarm] };
    }
    case AlarmAction.deactivate: {
      const before = alarms.deactivate(request.memberId, request.alarm);
      return { kind: 'alarm', alarms: before === undefined ? [] : [before] };
    }
    default:
      return { kind: 'alarm', alarms: [] };
  }
}
