// Collects the members' HashKV results at common revisions. The caller supplies the requests.
//
// Members that are up to date share one round. A member that lags gets a round of its own, so that
// it cannot hide a difference in the newer data of the others.

import type { HashFacts, HashRound, MemberFacts, MemberHash } from './facts.js';

export interface HashSource {
  /** Revision 0 means the member's current one. A string is the reason for a failure. */
  hash(member: MemberFacts, revision: number): Promise<MemberHash | string>;
  /** Waits about a second. */
  pause(): Promise<unknown>;
}

export async function collectHashes(
  members: readonly MemberFacts[],
  source: HashSource,
): Promise<HashFacts> {
  const errors = new Map<string, string>();
  const newest = Math.max(...members.map(({ earlierStatus }) => earlierStatus?.revision ?? 0));
  const targets = members.flatMap(({ status }) =>
    status ? Math.min(status.revision, newest) : [],
  );
  // A member without a status may still serve its hash to its peers.
  const hasReached = ({ isUp, status }: MemberFacts, revision: number): boolean =>
    status ? status.revision >= revision : isUp;
  const rounds: HashRound[] = [];
  for (const revision of [...new Set(targets)].sort((a, b) => b - a)) {
    const asked = members.filter((member) => hasReached(member, revision));
    if (revision > 0 && asked.length > 1) rounds.push(await confirmed(asked, revision));
  }
  return { rounds, errors };

  /** A running compaction can change a hash, so a difference counts only if it is repeatable. */
  async function confirmed(asked: readonly MemberFacts[], revision: number): Promise<HashRound> {
    const first = await ask(asked, revision);
    const distinct = new Set(
      [...first.values()].map((one) => `${one.compactRevision} ${one.hash}`),
    );
    if (distinct.size <= 1) return { revision, hashes: first };
    // Without a live key, the hash of Go etcd depends on how far its compaction has come.
    if (isEmpty(asked) && [...first.values()].every((one) => one.compactRevision > 0)) {
      for (const { id } of asked) errors.set(id, 'no key is left to compare');
      return { revision, hashes: new Map() };
    }
    await source.pause();
    const hashes = await ask(asked, revision);
    for (const [id, { hash, compactRevision }] of hashes) {
      const before = first.get(id);
      if (before?.compactRevision !== compactRevision || before.hash === hash) continue;
      hashes.delete(id);
      errors.set(id, 'its hash is changing');
    }
    return { revision, hashes };
  }

  async function ask(
    asked: readonly MemberFacts[],
    revision: number,
  ): Promise<Map<string, MemberHash>> {
    const results = await Promise.all(asked.map((member) => hashAt(source, member, revision)));
    const hashes = new Map<string, MemberHash>();
    for (const [at, result] of results.entries()) {
      if (typeof result === 'string') errors.set(asked[at].id, result);
      else hashes.set(asked[at].id, result);
    }
    return hashes;
  }
}

function isEmpty(members: readonly MemberFacts[]): boolean {
  return (['metrics', 'earlierMetrics'] as const).some((sample) => {
    const counts = members.flatMap(
      (one) => one[sample]?.value('etcd_debugging_mvcc_keys_total') ?? [],
    );
    return counts.length > 0 && counts.every((count) => count === 0);
  });
}

/** For a compacted revision, HashKV returns what the compaction stored. Revision 0 reads the data. */
async function hashAt(
  source: HashSource,
  member: MemberFacts,
  revision: number,
): Promise<MemberHash | string> {
  if ((member.status?.revision ?? revision) === revision) {
    const current = await source.hash(member, 0);
    if (typeof current === 'string' || current.currentRevision === revision) return current;
  }
  return source.hash(member, revision);
}
