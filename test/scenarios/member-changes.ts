// Changes of a cluster on virtual time, as the scenarios say them.

import assert from 'node:assert/strict';
import { isEtcdError } from '../../src/base/errors.js';
import type { MemberId } from '../../src/base/units.js';
import type { MemberRecord } from '../../src/cluster/member-record.js';
import type { Outcome } from '../../src/server/state/applied.js';
import {
  ClusterOnVirtualTime,
  startedCluster,
  urlOf,
} from '../harness/virtual/cluster-on-virtual-time.js';
import type { MemberOnVirtualTime } from '../harness/virtual/member-on-virtual-time.js';

/** Voters must have answered for 5 s before they are counted on. */
const HEALTHY_MS = 5100;

/** A cluster that may be changed. */
export function healthyCluster(...names: readonly string[]): ClusterOnVirtualTime {
  const cluster = startedCluster(names);
  cluster.time.advance(HEALTHY_MS);
  return cluster;
}

export function add(member: MemberOnVirtualTime, name: string, isLearner = false): Outcome {
  const { members } = member.running().administration;
  const record = members.newMember([urlOf(name)], isLearner) ?? assert.fail('a good URL');
  return member.awaited((_server, answer) => members.add(record, answer));
}

export function remove(member: MemberOnVirtualTime, id: MemberId): Outcome {
  return member.awaited((server, answer) => server.administration.members.remove(id, answer));
}

export function promote(member: MemberOnVirtualTime, id: MemberId): Outcome {
  return member.awaited((server, answer) => server.administration.promote(id, answer));
}

/** Of a change that was made. */
export function membersOf(outcome: Outcome): readonly MemberRecord[] {
  if (isEtcdError(outcome)) assert.fail(outcome.message);
  return outcome.kind === 'members' ? outcome.members : assert.fail(outcome.kind);
}

/** Adds a member, starts it, and waits until all know that it runs. */
export function join(
  cluster: ClusterOnVirtualTime,
  name: string,
  isLearner: boolean,
): MemberOnVirtualTime {
  const leader = cluster.leader();
  const members = membersOf(add(leader, name, isLearner));
  const names = new Map([...cluster.members.keys(), name].map((one) => [urlOf(one), one]));
  const initialCluster = new Map(
    members.map(({ peerUrls }) => [names.get(peerUrls[0] ?? '') ?? '', peerUrls]),
  );
  const joining = cluster.add(name, { initialCluster, initialClusterState: 'existing' });
  joining.start();
  assert.equal(joining.refusal, undefined);
  const { localId } = joining.running();
  leader.runUntil(() => leader.running().state.membership.member(localId)?.name === name);
  return joining;
}
