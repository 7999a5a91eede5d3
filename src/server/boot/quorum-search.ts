// Asks the other members, before --force-new-cluster acts, whether they have a quorum or the same flag.
// The first start after a recovery asks in the same way.
//
// A member announces the flag before it asks, and acts only after a round in which no other one did. So of
// members that can reach each other, at most one acts. The one with the older log gives way.

import { fromUtf8 } from '../../base/bytes.js';
import { hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { askMember, type Question } from '../consensus/ask-member.js';
import { askReport, LOADING, type PeerReport } from '../origin/peer-report.js';
import type { BootstrapPorts } from './join.js';

/** Enough for the others to replace this member as their leader. */
export const ELECTIONS_AWAITED = 3;
/** The only linearizable read on the peer port of Go etcd. */
export const LINEARIZABLE_PATH = '/downgrade/enabled';
const RETRY_MS = 100;

type Peer = Pick<MemberRecord, 'id' | 'name' | 'peerUrls'>;

interface Search extends Pick<WalReplay, 'nodeId' | 'lastTerm' | 'lastIndex'> {
  /** Undefined after a recovery: any cluster counts, and a rival announces its new member ID. */
  readonly clusterId: bigint | undefined;
  readonly others: readonly Peer[];
  /** False for a copy, which competes with no member. */
  readonly isInPlace: boolean;
  readonly revision: number;
}

export type SearchResult =
  | PeerReport
  | { readonly rival: Peer; readonly revision: number }
  | undefined;

/** Calls `done` once, later: with the report of a quorum, with a member that goes first, or with neither. */
export function searchQuorum(
  ports: BootstrapPorts,
  { clusterId, nodeId, lastTerm, lastIndex, others, isInPlace, revision }: Search,
  done: (result: SearchResult) => void,
): Question {
  const { host, member, announce } = ports;
  const asking = { ...ports, timeoutMs: ELECTIONS_AWAITED * member.electionTimeoutMs };
  const prefix = `the member is forcing a new cluster ${hex(clusterId ?? 0n)} at `;
  const idText = clusterId === undefined ? `/${nodeId}` : '';
  const announcement = `${prefix}${lastTerm}/${lastIndex}/${revision}${idText}\n`;
  const startUs = host.clock.monotonicUs();
  const elections = (): number =>
    (host.clock.monotonicUs() - startUs) / 1000 / member.electionTimeoutMs;
  let questions: Question[] = [];
  const cancel = (): void => {
    for (const question of questions) question.cancel();
  };
  const end: typeof done = (result) => {
    cancel();
    done(result);
  };
  const ifFirst = (rival: Peer, text: string): SearchResult => {
    const [term, index, theirs, id] = text.slice(prefix.length).split('/').map(Number);
    const byId = id === undefined ? Number(nodeId - rival.id) : Number(nodeId) - id;
    const order = term - lastTerm || index - lastIndex || byId;
    return order > 0 ? { rival, revision: theirs } : undefined;
  };

  const round = (): void => {
    let open = others.length;
    let isSettled = true;
    let found: SearchResult;
    const answered = (isStarting: boolean): void => {
      isSettled &&= !isStarting;
      if (--open > 0) return;
      // Members that start together take a moment to open their ports.
      if (found !== undefined || (isSettled && elections() >= 1)) end(found);
      else questions = [host.timers.after(RETRY_MS, round)];
    };
    const onResponse = (peer: Peer, response: PeerAnswer | undefined): void => {
      const text = response?.status === 503 ? fromUtf8(response.body) : undefined;
      const isSelf = clusterId === undefined && text === announcement;
      const isRival = isInPlace && !isSelf && text?.startsWith(prefix) === true;
      if (isRival) found ??= ifFirst(peer, text);
      if (response?.status === 200) {
        const reported = (report: PeerReport | string | undefined): void => {
          const isOwn =
            typeof report === 'object' && report.clusterId === (clusterId ?? report.clusterId);
          if (isOwn) found = report;
          // Without a standing it proves nothing, so the other members may still respond.
          if (isOwn && report.standing) end(report);
          else answered(false);
        };
        questions.push(askReport(asking, peer.peerUrls, reported));
      } else if (text === undefined) answered(false);
      else answered(isRival || text === LOADING || elections() < ELECTIONS_AWAITED);
    };
    questions = others.map((peer) =>
      askMember(
        asking,
        { urls: peer.peerUrls, path: LINEARIZABLE_PATH },
        (response) => ([200, 503].includes(response.status) ? response : undefined),
        (response) => onResponse(peer, response),
      ),
    );
  };
  announce?.(announcement, true);
  questions = [host.timers.after(0, round)];
  return { cancel };
}
