// Evidence from Raft that a cluster continues the history in which a mark was taken.
//
// Within one history the term and the index never go back, and one log entry adds at most one
// revision. A restore restarts the term and the index but keeps or raises the revision, so it breaks
// these relations until the new cluster has logged enough entries that write no key.

import { hex } from '../base/units.js';
import { EtcdError } from '../client/client.js';
import { prefixRange } from '../client/calls/keys.js';
import { isTemporary } from '../client/calls/transient.js';
import type { Remote } from './remote.js';

interface LogPoint {
  readonly term: number;
  readonly index: number;
  readonly revision: number;
}

/** `term` and `index` had been reached, and the revision at `index` was at most `revision`. */
export interface RaftMark extends LogPoint {
  /** Member IDs in hexadecimal. */
  readonly voters: readonly string[];
}

/** A cluster under load cannot be read at one instant, so a sample has a bound for each side. */
export interface RaftSample {
  /** To compare with later samples. */
  readonly mark: RaftMark;
  /** To compare with earlier marks: `revision` was reached at `index` or before. */
  readonly reached: LogPoint;
}

/** Every cluster that was never restored continues this mark. */
export const BOOTSTRAP_MARK: RaftMark = { term: 0, index: 0, revision: 1, voters: [] };

const ATTEMPTS_MAX = 8;

/** Returns undefined if the cluster denies this user its status or its member list. */
export async function sampleRaft(remote: Remote, prefix: string): Promise<RaftSample | undefined> {
  try {
    return await sample(remote, prefixRange(prefix).key);
  } catch (error) {
    if (!(error instanceof EtcdError) || isTemporary(error)) throw error;
    return undefined;
  }
}

/** Describes the relation that the sample breaks, if any. */
export function discontinuityOf(mark: RaftMark, { reached }: RaftSample): string | undefined {
  if (reached.term < mark.term)
    return `its Raft term went back from ${mark.term} to ${reached.term}`;
  if (reached.index < mark.index)
    return `its Raft index went back from ${mark.index} to ${reached.index}`;
  const revisions = reached.revision - mark.revision;
  const entries = reached.index - mark.index;
  if (revisions > entries) return `its revision grew by ${revisions} in ${entries} Raft entries`;
  return undefined;
}

/** --force-new-cluster keeps the log of one member, which may have been behind, and drops the others. */
export function mayBeForced(mark: RaftMark, { mark: { voters } }: RaftSample): boolean {
  return mark.voters.length > 1 && mark.voters.filter((id) => voters.includes(id)).length <= 1;
}

/** Whether nothing suggests another history. A status that has become unreadable does. */
export function continuesMark(mark: RaftMark | undefined, sample: RaftSample | undefined): boolean {
  if (mark === undefined) return true;
  return (
    sample !== undefined &&
    discontinuityOf(mark, sample) === undefined &&
    !mayBeForced(mark, sample)
  );
}

export function isRaftMark({ term, index, revision, voters }: RaftMark): boolean {
  return [term, index, revision].every(Number.isSafeInteger) && Array.isArray(voters);
}

async function sample(remote: Remote, key: string): Promise<RaftSample | undefined> {
  const { maintenance, cluster } = remote.client.rpc;
  const read = async () => (await remote.range({ key, countOnly: true })).header;
  // Status is local to a member, which may lag. A member that has served a linearizable read does not.
  const current = new Set<bigint | undefined>();
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    for (let i = 0; i < attempt; i++) current.add((await read()).memberId);
    const status = await remote.retry((limit) => maintenance.status({}, limit));
    // Go etcd 3.3 has no applied index.
    if (status.header === undefined || status.raftAppliedIndex === 0) return undefined;
    if (!current.has(status.header.memberId)) continue;
    const { members } = await remote.retry((limit) =>
      cluster.memberList({ linearizable: true }, limit),
    );
    const after = await read();
    return {
      mark: {
        term: Math.min(status.raftTerm, after.raftTerm),
        index: status.raftAppliedIndex,
        revision: Math.max(status.header.revision, after.revision),
        voters: members.filter(({ isLearner }) => !isLearner).map(({ id }) => hex(id)),
      },
      reached: {
        term: Math.max(status.raftTerm, after.raftTerm),
        index: Math.max(status.raftIndex, status.raftAppliedIndex),
        revision: status.header.revision,
      },
    };
  }
  return undefined;
}
