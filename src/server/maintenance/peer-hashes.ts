// What the other members have at a revision: each is asked for its HashKV on the peer port (GET
// /members/hashkv, with JSON as body, as Go's members ask and answer).
// Source: etcd server/etcdserver/corrupt.go (getPeerHashKVs, HashByRev).

import { fromUtf8, utf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { type ClusterId, hex, type MemberId, type Revision } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { AskPeer, PeerAnswer } from '../../peer/ports.js';
import { askMember, type Question } from '../consensus/ask-member.js';

/** A peer hashes its whole database before it responds. */
export const HASH_TIMEOUT_MS = 600_000;

export interface PeerHash {
  readonly hash: number;
  readonly compactRevision: Revision;
  readonly currentRevision: Revision;
}

export interface PeerAnswered {
  readonly id: MemberId;
  readonly isLearner?: boolean;
  /** A text says why there is none. */
  readonly answer: PeerHash | string;
}

export interface HashQuestion {
  readonly askPeer: AskPeer;
  readonly log: Logger;
  readonly timeoutMs: number;
  readonly clusterId: ClusterId;
}

/** `done` once, later, with all others that have a URL; at once if there are none. */
export function askHashes(
  question: HashQuestion,
  { membership, revision }: { readonly membership: Membership; readonly revision: Revision },
  done: (peers: readonly PeerAnswered[]) => void,
): void {
  const others = membership
    .members()
    .filter(({ id, peerUrls }) => id !== membership.localId && peerUrls.length > 0);
  const peers: PeerAnswered[] = [];
  if (others.length === 0) done(peers);
  for (const member of others) {
    askHash(question, { member, revision }, (answer) => {
      peers.push({ id: member.id, isLearner: member.isLearner, answer });
      if (peers.length === others.length) done(peers);
    });
  }
}

/** A string says why the member returned no hash. */
export function askHash(
  question: HashQuestion,
  {
    member,
    revision,
  }: { readonly member: Pick<MemberRecord, 'id' | 'peerUrls'>; readonly revision: Revision },
  done: (answer: PeerHash | string) => void,
): Question {
  const headers = [
    ['Content-Type', 'application/json'],
    ['X-Etcd-Cluster-ID', hex(question.clusterId)],
  ] as const;
  const body = utf8(`{"revision":${revision}}`);
  // Who refuses says why; another URL of the same member would say the same.
  let refusal = 'no response';
  const parse = (answer: PeerAnswer): PeerHash | undefined => {
    if (answer.status !== 200) refusal = fromUtf8(answer.body).trim();
    return answer.status === 200 ? parseHash(fromUtf8(answer.body)) : undefined;
  };
  const request = { urls: member.peerUrls, path: '/members/hashkv', headers, body };
  return askMember(question, request, parse, (hash) => {
    if (hash === undefined) {
      question.log.warn('failed hash kv request', {
        'remote-peer-id': hex(member.id),
        'requested-revision': revision,
        error: refusal,
      });
    }
    done(hash ?? refusal);
  });
}

/** undefined: not the JSON of a hash. Go leaves out what is zero. */
export function parseHash(json: string): PeerHash | undefined {
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value !== 'object' || value === null) return undefined;
    const { header, hash = 0, compact_revision: compactRevision = 0 } = value as HashJson;
    const currentRevision = header?.revision ?? 0;
    const numbers = [hash, compactRevision, currentRevision];
    if (!numbers.every((one) => Number.isSafeInteger(one))) return undefined;
    return { hash, compactRevision, currentRevision };
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

interface HashJson {
  readonly header?: { readonly revision?: number };
  readonly hash?: number;
  readonly compact_revision?: number;
}
