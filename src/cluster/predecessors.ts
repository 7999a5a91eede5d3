// The members of the clusters that a recovered cluster comes from.
//
// A recovery lists them in `members_removed`, so every snapshot carries them to new members. Go etcd reads
// only the keys of that bucket. The value of a predecessor has all peer URLs of its cluster. A member at
// one of those is its successor. A recovery at any other address may be a clone, and lists none.

import { fromUtf8, utf8 } from '../base/bytes.js';
import { parseJson } from '../base/loose-json.js';
import { hex, type MemberId } from '../base/units.js';
import type { Backend } from '../storage/backend/backend.js';
import type { MemberRecord } from './member-record.js';
import { areAlike } from './url-match.js';

export interface Predecessor {
  readonly id: MemberId;
  readonly clusterUrls: readonly string[];
  /** The first marks of each history in which it may have had this ID, as `historyText`. Absent if unknown. */
  readonly histories?: readonly string[];
}

export function asPredecessors(members: readonly MemberRecord[]): Predecessor[] {
  const clusterUrls = members.flatMap(({ peerUrls }) => peerUrls);
  return members.map(({ id }) => ({ id, clusterUrls }));
}

/** Undefined for a member that was removed in the usual way. */
export function parsePredecessor(key: string, value: Uint8Array): Predecessor | undefined {
  const { clusterPeerURLs: urls, histories } = parseJson(fromUtf8(value));
  if (!Array.isArray(urls) || !/^[0-9a-f]{1,16}$/.test(key)) return undefined;
  const predecessor = { id: BigInt(`0x${key}`), clusterUrls: urls.map(String) };
  return Array.isArray(histories)
    ? { ...predecessor, histories: histories.map(String) }
    : predecessor;
}

export function storedPredecessors(store: Pick<Backend, 'scan'>): Predecessor[] {
  const all: Predecessor[] = [];
  store.scan('members_removed', '', undefined, (key, value) => {
    const predecessor = parsePredecessor(key, value);
    if (predecessor !== undefined) all.push(predecessor);
    return true;
  });
  return all;
}

/** An ID may occur several times. */
export function storePredecessors(store: Pick<Backend, 'put'>, all: readonly Predecessor[]): void {
  for (const id of new Set(all.map((one) => one.id))) {
    const same = all.filter((one) => one.id === id);
    const known = new Set(same.flatMap((one) => one.histories ?? []));
    const histories = known.size > 0 ? [...known] : undefined;
    const value = { clusterPeerURLs: clusterUrlsOf(same), histories };
    store.put('members_removed', hex(id), utf8(JSON.stringify(value)));
  }
}

export function clusterUrlsOf(all: readonly Predecessor[]): string[] {
  return [...new Set(all.flatMap(({ clusterUrls }) => clusterUrls))];
}

/** Those whose successor is the member at `peerUrls`. */
export function succeededAt(
  peerUrls: readonly string[],
  all: readonly Predecessor[],
): Predecessor[] {
  return all.filter(({ clusterUrls }) => clusterUrls.some((url) => hasAddress(peerUrls, url)));
}

/** With or without TLS. */
export function hasAddress(peerUrls: readonly string[], url: string): boolean {
  const plain = (text: string): string[] => [text.replace(/^https:/, 'http:')];
  return peerUrls.some((one) => areAlike(plain(one), plain(url)));
}
