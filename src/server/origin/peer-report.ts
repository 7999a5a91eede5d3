// How a member reports its standing in a header: of each Raft connection, and of its member list.

import { fromUtf8 } from '../../base/bytes.js';
import type { RunningCluster } from '../../cluster/joining.js';
import { parseMembers } from '../../cluster/member-record.js';
import { parseRecoverySource, type RecoverySource } from '../../cluster/restore-source.js';
import { HISTORY_HEADER, type PeerAnswer } from '../../peer/ports.js';
import { historyText, parseHistory } from '../../storage/bolt/history-stamp.js';
import { type Asking, askMember, type Question } from '../consensus/ask-member.js';
import type { Standing } from './comparison.js';

/** The body of the 503 from a member that has a WAL, and does not know its history yet. */
export const LOADING = 'the member is starting: it is loading its data\n';
export const SOURCE_HEADER = 'x-etcd-recovered-from';
export const PREDECESSORS_HEADER = 'x-etcd-predecessors';

export interface PeerReport extends RunningCluster {
  /** Undefined for Go etcd. */
  readonly standing: Standing | undefined;
  readonly source?: RecoverySource | undefined;
  /** In hex. They cover every earlier recovery, and `source` only the latest. */
  readonly predecessorIds?: readonly string[] | undefined;
}

const STANDING = /^(leader|follower|leaderless) (\d{1,16}) (\d{1,16}) (\d{1,16}) (\S*)$/;

export function standingText({ history, commit, revision, role }: Standing): string {
  return `${role} ${revision} ${commit.index} ${commit.term} ${historyText(history)}`;
}

export function parseStanding(text = ''): Standing | undefined {
  const [, role, revision, index, term, stamp] = STANDING.exec(text) ?? [];
  if (role === undefined) return undefined;
  const commit = { index: Number(index), term: Number(term) };
  return { history: parseHistory(stamp), commit, revision: Number(revision), role } as Standing;
}

/** `done` receives the body of a 503, or undefined if no member responds. */
export function askReport(
  asking: Asking,
  urls: readonly string[],
  done: (report: PeerReport | string | undefined, reason: string) => void,
): Question {
  const parse = (response: PeerAnswer): PeerReport | string | undefined => {
    if (response.status === 503) return fromUtf8(response.body);
    const cluster = clusterOf(response);
    const standing = parseStanding(response.header(HISTORY_HEADER.toLowerCase()));
    const source = parseRecoverySource(response.header(SOURCE_HEADER));
    const predecessorIds = response.header(PREDECESSORS_HEADER)?.split(',');
    return cluster && { ...cluster, standing, ...(source && { source, predecessorIds }) };
  };
  const question = { urls, path: '/members', headers: [[HISTORY_HEADER, '?']] } as const;
  return askMember(asking, question, parse, done);
}

export function clusterOf(answer: PeerAnswer): RunningCluster | undefined {
  const id = answer.header('x-etcd-cluster-id') ?? '';
  const members = parseMembers(fromUtf8(answer.body));
  if (members === undefined || !/^[0-9a-f]{1,16}$/i.test(id)) return undefined;
  return { clusterId: BigInt(`0x${id}`), members };
}
