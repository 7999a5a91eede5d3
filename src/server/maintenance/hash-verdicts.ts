// Who differs from whom: etcd's three judgements over the hashes of members, without asking
// anybody.
//
// A difference counts only where both hashes were made with the same compact revision: before, one
// side may simply have compacted already. And it counts only where some key lives at the revision:
// else the sum of a real etcd depends on how far its compaction is, and that of both servers on
// whether one was made at just that revision. etcd closes the cluster then, though all is well.
// Source: etcd server/etcdserver/corrupt.go.

import type { MemberId, Revision } from '../../base/units.js';
import type { HashKvResult } from '../../mvcc/hash.js';
import type { PeerAnswered, PeerHash } from './peer-hashes.js';

/** The member ID of an alarm when no majority shows which member differs. */
export const WHOLE_CLUSTER: MemberId = 0n;

type Holder = Pick<PeerAnswered, 'id' | 'isLearner'>;

/** Of this member, at its newest revision. */
export interface OwnHash extends HashKvResult {
  /** Some key lives there. */
  readonly isAnyLive: boolean;
}

/** At a start: whether another member holds something else. */
export function differsFromPeers(own: OwnHash, peers: readonly PeerAnswered[]): boolean {
  return peers.some(({ answer }) => typeof answer !== 'string' && isOther(own, answer));
}

function isOther(own: OwnHash, peer: PeerHash): boolean {
  return own.isAnyLive && peer.compactRevision === own.compactRevision && peer.hash !== own.hash;
}

/**
 * The leader compares itself with what it was (`before`, `after`: hashes of the newest revision,
 * around the questions), and the others with itself. undefined: all is well. One is accused at a
 * time: a member that differs from the majority, which may be the leader.
 */
export function accusedByLeader(
  leader: {
    readonly id: MemberId;
    readonly before: OwnHash;
    readonly after: OwnHash;
  },
  peers: readonly PeerAnswered[],
): MemberId | undefined {
  const { id, before, after } = leader;
  const isSamePlace =
    after.hashRevision === before.hashRevision && after.compactRevision === before.compactRevision;
  if (isSamePlace && after.hash !== before.hash) return id;
  const isAhead = (peer: PeerHash): boolean =>
    peer.currentRevision > after.currentRevision || peer.compactRevision > after.compactRevision;
  const where = (test: (peer: PeerHash) => boolean): PeerAnswered[] =>
    peers.filter(({ answer }) => typeof answer !== 'string' && test(answer));
  const differing = where((peer) => isAhead(peer) || isOther(before, peer));
  if (differing.length === 0) return undefined;
  const sharing = ({ hash, compactRevision }: PeerHash | OwnHash): PeerAnswered[] =>
    where((peer) => peer.compactRevision === compactRevision && peer.hash === hash);
  const agreeing = sharing(before).filter((peer) => !differing.includes(peer));
  if (isMajority([{ id }, ...agreeing], peers)) return differing[0].id;
  const isOutvoted = differing.some(({ answer }) => {
    const group = typeof answer === 'string' ? [] : sharing(answer);
    return isMajority(
      group.filter((peer) => differing.includes(peer)),
      peers,
    );
  });
  return isOutvoted ? id : WHOLE_CLUSTER;
}

/** A learner may have copied the leader's damage, so only voters count. One copy proves nothing. */
function isMajority(group: readonly Holder[], peers: readonly PeerAnswered[]): boolean {
  const votersOf = (all: readonly Holder[]): number => all.filter((one) => !one.isLearner).length;
  return group.length > 1 && 2 * votersOf(group) > votersOf(peers) + 1;
}

/** What came out of comparing the hashes that one compaction has left on all members. */
export type CompactionVerdict =
  /** 'some': not all could be asked, so an older compaction may say more. */
  | { readonly kind: 'equal'; readonly among: 'all' | 'some' }
  /**
   * None accused: there is no majority, it may be anybody. 'some': who has not told yet may settle
   * it.
   */
  | {
      readonly kind: 'different';
      readonly accused: readonly MemberId[];
      readonly among: 'all' | 'some';
    };

export function judgeCompaction(
  leader: {
    readonly id: MemberId;
    readonly hash: number;
    readonly compactRevision: Revision;
  },
  peers: readonly PeerAnswered[],
): CompactionVerdict {
  const holders = new Map<number, Holder[]>([[leader.hash, [leader]]]);
  let checked = 0;
  for (const peer of peers) {
    const { answer } = peer;
    if (typeof answer === 'string' || answer.compactRevision !== leader.compactRevision) continue;
    checked++;
    const known = holders.get(answer.hash);
    if (known === undefined) holders.set(answer.hash, [peer]);
    else known.push(peer);
  }
  const among = checked === peers.length ? 'all' : 'some';
  if (holders.size === 1) return { kind: 'equal', among };
  const groups = [...holders.values()];
  const majority = groups.find((group) => isMajority(group, peers));
  const others = majority === undefined ? [] : groups.filter((group) => group !== majority).flat();
  const accused = others.map(({ id }) => id);
  return { kind: 'different', accused, among };
}
