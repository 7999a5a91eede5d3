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
 * time.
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
  for (const { id: peer, answer } of peers) {
    if (typeof answer === 'string') continue;
    const isAhead =
      answer.currentRevision > after.currentRevision ||
      answer.compactRevision > after.compactRevision;
    if (isAhead || isOther(before, answer)) return peer;
  }
  return undefined;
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
  const holders = new Map<number, MemberId[]>([[leader.hash, [leader.id]]]);
  let checked = 0;
  for (const { id, answer } of peers) {
    if (typeof answer === 'string' || answer.compactRevision !== leader.compactRevision) continue;
    checked++;
    const known = holders.get(answer.hash);
    if (known === undefined) holders.set(answer.hash, [id]);
    else known.push(id);
  }
  const among = checked === peers.length ? 'all' : 'some';
  if (holders.size === 1) return { kind: 'equal', among };
  const quorum = Math.floor((peers.length + 1) / 2) + 1;
  const groups = [...holders.values()];
  const majority = groups.find((ids) => ids.length >= quorum);
  const accused = majority === undefined ? [] : groups.filter((ids) => ids !== majority).flat();
  return { kind: 'different', accused, among };
}
