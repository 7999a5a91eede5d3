// The command lines of findings. A line that must run on a member's host ends in a comment that
// names the member. test/drill/operator/doctor.ts runs them as printed.

import { type MemberFacts, stalledParts } from './facts.js';
import { shellWord } from './wording.js';

export const PLACEHOLDERS =
  'DATA_DIR is the data directory, and FLAGS are the usual flags without --initial-cluster…, --discovery…, --join… and --read-replica';
export const JOIN_CREDENTIALS = '--join may need --join-user and TLS flags';

export function onHostOf({ id, name }: MemberFacts, command: string): string {
  return `${command}  # on member ${/^[\w.-]+$/.test(name) ? name : id}`;
}

export function startCommand(member: MemberFacts): string {
  return onHostOf(member, 'systemctl start etcd');
}

/** For a member that was added but has no name yet. Without these flags it would form its own cluster. */
export function firstStartCommand(
  member: MemberFacts,
  all: readonly MemberFacts[],
): string | undefined {
  if (member.name !== '' || !member.peerUrls?.length) return undefined;
  const cluster = initialClusterOf(
    all.map((one) => (one === member ? { ...one, name: 'NAME' } : one)),
  );
  return onHostOf(
    member,
    `etcd FLAGS --initial-cluster ${cluster} --initial-cluster-state existing`,
  );
}

export function stopCommand(member: MemberFacts): string {
  return onHostOf(member, 'systemctl stop etcd');
}

export function moveAsideCommand(member: MemberFacts): string {
  return onHostOf(member, `mv DATA_DIR ${movedDirectory(member)}`);
}

export function movedDirectory({ id }: MemberFacts): string {
  return `DATA_DIR.${id}`;
}

/** The client URLs of these members, as one word. A client uses TLS for all of its endpoints or for none. */
export function urlsOf(members: readonly MemberFacts[]): string {
  const all = members.flatMap(({ endpoint }) => endpoint ?? []);
  const hasTls = all.some((url) => url.startsWith('https:'));
  const usable = all.filter((url) => !hasTls || !url.startsWith('http:'));
  return shellWord(usable.join() || 'ENDPOINTS');
}

export function peerUrlsOf({ peerUrls }: MemberFacts): readonly string[] {
  return peerUrls?.length ? peerUrls : ['PEER_URL'];
}

function initialClusterOf(members: readonly MemberFacts[]): string {
  const entries = members.flatMap((member) =>
    peerUrlsOf(member).map((url) => `${member.name || member.id}=${url}`),
  );
  return shellWord(entries.join());
}

/** Adds stopped and removed members again, without their data, to a cluster of `remaining`. */
export function rejoinCommands(
  members: readonly MemberFacts[],
  remaining: readonly MemberFacts[],
  urls: string,
): string[] {
  return members.flatMap((member, at) => {
    const { isEtcdTs, isLearner, isReadReplica } = member;
    const start = (flags: string): string => onHostOf(member, `etcd FLAGS ${flags}`);
    if (isReadReplica || (isEtcdTs && !isLearner)) {
      const role = isReadReplica ? ' --read-replica' : '';
      return [moveAsideCommand(member), start(`--join ${urls}${role}`)];
    }
    const name = member.name || 'NAME';
    const identity = `${shellWord(name)} --peer-urls ${shellWord(peerUrlsOf(member).join())}`;
    const cluster = initialClusterOf([...remaining, ...members.slice(0, at), { ...member, name }]);
    return [
      moveAsideCommand(member),
      // etcd adds a member only after its voters have been connected for 5 s.
      'sleep 5',
      `etcdctl member add ${identity}${isLearner ? ' --learner' : ''} --endpoints ${urls}`,
      start(`--initial-cluster ${cluster} --initial-cluster-state existing`),
    ];
  });
}

/** All are stopped first, so that none of them can lead and send its data to a new member. */
export function replaceCommands(
  members: readonly MemberFacts[],
  remaining: readonly MemberFacts[],
  listed: readonly MemberFacts[],
): string[] {
  const urls = urlsOf(servingVoters(remaining));
  return [
    ...members.map(stopCommand),
    ...listed.map(({ id }) => `etcdctl member remove ${id} --endpoints ${urls}`),
    ...rejoinCommands(members, remaining, urls),
  ];
}

/** A learner does not serve Defragment, so its file is rewritten while it is stopped. */
export function defragCommands(member: MemberFacts): string[] {
  if (servesClients(member))
    return [`etcdctl defrag --endpoints ${urlsOf([member])} --command-timeout 10m`];
  const defrag = onHostOf(member, 'etcdutl defrag --data-dir DATA_DIR');
  return [stopCommand(member), defrag, startCommand(member)];
}

function servesClients({ isUp, endpoint, isLearner, isReadReplica }: MemberFacts): boolean {
  return isUp && endpoint !== undefined && (!isLearner || isReadReplica === true);
}

/** The voters that can take an administrative request. */
export function servingVoters(members: readonly MemberFacts[]): MemberFacts[] {
  return members.filter(
    (one) =>
      servesClients(one) &&
      !one.isLearner &&
      one.status?.hasLeader !== false &&
      stalledParts(one).length === 0,
  );
}

export function disarmCommand(members: readonly MemberFacts[]): string {
  return `etcdctl alarm disarm --endpoints ${urlsOf(servingVoters(members))}`;
}
