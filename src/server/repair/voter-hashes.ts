// Requires that the other voters have the same data, before a damaged member copies it.
//
// Otherwise the copy could turn a wrong value into the majority's. A replacement receives its data from
// whichever member leads, so every voter that responds must agree, and they must be a majority of the others.

import { type ClusterId, hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Host } from '../../host/host.js';
import type { Asking, Question } from '../consensus/ask-member.js';
import { askHash, type PeerHash } from '../maintenance/peer-hashes.js';

/** A voter hashes its whole database before it responds. */
const TIMEOUT_MS = 600_000;
/** A voter that has taken this many times as long as a quorum, and a request timeout, counts as down. */
const PATIENCE = 3;

export interface VoterHash {
  readonly member: MemberRecord;
  /** A string says why there is none. */
  readonly hash: PeerHash | string;
}

export interface Disagreement {
  /** False if the voters could not be compared. */
  readonly isMismatch: boolean;
  readonly reason: string;
}

export interface Voters {
  readonly clusterId: ClusterId;
  readonly others: readonly MemberRecord[];
  readonly quorum: number;
}

export interface HashPorts extends Asking {
  readonly host: Pick<Host, 'clock' | 'timers'>;
}

/** Calls `done` once, later. There must be another voter. */
export function compareVoters(
  ports: HashPorts,
  voters: Voters,
  done: (disagreement: Disagreement | undefined) => void,
): Question {
  const judge = (hashes: readonly VoterHash[]): void => done(disagreementOf(hashes, voters.quorum));
  // Revision 0 is each voter's own. A number that is also that of a compaction returns an older hash.
  let pending = askAll(ports, voters, 0, (first) => {
    const revisions = first.flatMap(({ hash }) =>
      typeof hash === 'string' ? [] : hash.currentRevision,
    );
    const responding = first.flatMap(({ member, hash }) =>
      typeof hash === 'string' ? [] : member,
    );
    if (new Set(revisions).size <= 1 || responding.length < voters.quorum) judge(first);
    else pending = askAll(ports, { ...voters, others: responding }, Math.min(...revisions), judge);
  });
  return { cancel: () => pending.cancel() };
}

/** The hashes are of one revision. Those of different compactions cannot be compared. */
function disagreementOf(all: readonly VoterHash[], quorum: number): Disagreement | undefined {
  const nameOf = ({ member }: Pick<VoterHash, 'member'>): string => member.name || hex(member.id);
  const known = all.flatMap(({ member, hash }) =>
    typeof hash === 'string' ? [] : { member, ...hash },
  );
  const silent = all.filter(({ hash }) => typeof hash === 'string');
  const [first] = known;
  if (known.length < quorum) {
    const reasons = silent.map((one) => `${nameOf(one)}: ${one.hash}`).join(', ');
    return {
      isMismatch: false,
      reason: `too few voters returned a hash of their data (${reasons})`,
    };
  }
  const compacted = Math.max(...known.map(({ compactRevision }) => compactRevision));
  if (known.some(({ compactRevision }) => compactRevision !== compacted))
    return {
      isMismatch: false,
      reason: `the hashes of the other voters are of different compactions; if that persists, run "etcdctl compact ${compacted}", which takes effect even if it reports that the revision has been compacted`,
    };
  const other = known.find(({ hash }) => hash !== first.hash);
  return (
    other && {
      isMismatch: true,
      reason: `the voters ${nameOf(first)} and ${nameOf(other)} have different data, and a copy of the wrong one would outvote the other; replace no member before you know which is right (see "Members have different data" in docs/operating/DISASTER_RECOVERY.md)`,
    }
  );
}

function askAll(
  ports: HashPorts,
  { clusterId, others, quorum }: Voters,
  revision: number,
  done: (hashes: readonly VoterHash[]) => void,
): Question {
  const { clock, timers } = ports.host;
  const startUs = clock.monotonicUs();
  const hashes = new Map<MemberRecord, PeerHash | string>();
  const cancel = (): void => {
    for (const question of questions) question.cancel();
  };
  const finish = (): void => {
    cancel();
    done(others.map((member) => ({ member, hash: hashes.get(member) ?? 'no response' })));
  };
  const asking = { ...ports, clusterId, timeoutMs: TIMEOUT_MS };
  const questions: Question[] = others.map((member) =>
    askHash(asking, { member, revision }, (hash) => {
      const tookMs = (clock.monotonicUs() - startUs) / 1000;
      hashes.set(member, hash);
      if (hashes.size === others.length) finish();
      else if ([...hashes.values()].filter((one) => typeof one !== 'string').length === quorum)
        questions.push(timers.after(ports.timeoutMs + PATIENCE * tookMs, finish));
    }),
  );
  return { cancel };
}
