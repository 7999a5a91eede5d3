// Decides from a peer's report whether it began with the same data as this restored member. No I/O.
//
// A member publishes its client URLs through Raft before it serves, and a restore clears them. So a list
// with the client URLs of a member shows that this member has served since that list's cluster began.

import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { PeerHash } from '../maintenance/peer-hashes.js';
import { ACCEPTED, isUnused, noncesOf, type Origin, PROVISIONAL } from './origin-file.js';
import type { PeerReport } from './peer-report.js';

export type Comparison =
  /** `state` is recorded in the origin file. */
  | { readonly kind: 'same'; readonly state: string; readonly nonces?: Record<string, string> }
  | { readonly kind: 'different'; readonly reason: string }
  /** It has served with this member: before the restore, or since, while this member was down. */
  | { readonly kind: 'has-served' }
  /** It has served with another restore of this member from the same snapshot. */
  | { readonly kind: 'earlier-restore' }
  /** The two know different restores of one member, so they may continue the snapshot differently. */
  | { readonly kind: 'needs-log' }
  | { readonly kind: 'needs-hash' };

export interface ComparedMembers {
  readonly origin: Origin;
  readonly localId: MemberId;
  readonly peerId: MemberId;
}

export const NOT_RESTORED = 'it has the data from before this restore';

export function compareOrigins(
  pair: ComparedMembers,
  report: PeerReport,
  hash?: PeerHash,
): Comparison {
  const { origin, localId, peerId } = pair;
  const { members } = report;
  if (report.origin !== undefined) return compareRestored(pair, report.origin, members);
  if (report.hasLog === false) return { kind: 'same', state: ACCEPTED };
  const lists = (id: MemberId): boolean => members.some((member) => member.id === id);
  const hasLed = hasAnyServed(members);
  const knowsThis = hasServed(members, localId) || !lists(localId);
  if (hasLed && (!lists(peerId) || (hasServed(members, peerId) && knowsThis)))
    return isUnused(origin) ? different(NOT_RESTORED) : { kind: 'has-served' };
  if (hash === undefined) return { kind: 'needs-hash' };
  const revision = hash.currentRevision;
  // Go etcd looks the same whether it joins without data, or has bootstrapped without a restore.
  if (revision <= 1 && report.hasLog === undefined) return { kind: 'same', state: ACCEPTED };
  if (hasLed && revision > origin.revision) return { kind: 'same', state: PROVISIONAL };
  if (revision !== origin.revision) return otherRevision(origin, revision);
  const isComparable = origin.hash !== undefined && hash.compactRevision === origin.compactRevision;
  return isComparable && hash.hash !== origin.hash
    ? otherData(origin)
    : { kind: 'same', state: ACCEPTED };
}

export function hasServed(members: readonly MemberRecord[], id: MemberId): boolean {
  return members.some((member) => member.id === id && member.clientUrls.length > 0);
}

export function hasAnyServed(members: readonly MemberRecord[]): boolean {
  return members.some(({ clientUrls }) => clientUrls.length > 0);
}

function compareRestored(
  { origin, localId, peerId }: ComparedMembers,
  theirs: Origin,
  members: readonly MemberRecord[],
): Comparison {
  if (theirs.revision !== origin.revision) return otherRevision(origin, theirs.revision);
  if (theirs.digest !== origin.digest) return otherData(origin);
  const { [hex(localId)]: seen, ...nonces } = noncesOf(theirs);
  const hasMetAnother = seen !== undefined && seen !== origin.nonce;
  const isEarlier = hasServed(members, localId)
    ? hasMetAnother || (seen === undefined && isUnused(origin))
    : hasMetAnother && !members.some(({ id }) => id === localId);
  if (isEarlier) return { kind: 'earlier-restore' };
  // A member that accepted both would let two leaders write different entries of one term.
  const hasLed = hasAnyServed(members);
  const known = noncesOf(origin);
  const conflicts = Object.entries({ ...nonces, [hex(peerId)]: theirs.nonce }).some(
    ([id, nonce]) => (known[id] ?? nonce) !== nonce,
  );
  if (conflicts && (hasLed || origin.inherited !== undefined)) return { kind: 'needs-log' };
  return { kind: 'same', state: theirs.nonce, ...(hasLed && { nonces }) };
}

function otherRevision(origin: Origin, revision: number): Comparison {
  const empty = revision <= 1 ? 'it has no keys: ' : '';
  return different(
    `${empty}it began at revision ${revision}, and this member at ${origin.revision}`,
  );
}

function otherData({ revision }: Origin): Comparison {
  return different(`it has other keys, leases, users or alarms at revision ${revision}`);
}

function different(reason: string): Comparison {
  return { kind: 'different', reason };
}
