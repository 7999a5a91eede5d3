// Keeps a recovered member from starting beside the cluster that it succeeds, or beside another recovery.
// Once it serves, it stops each old member that reaches it (peer/raft-handler.ts). A member that was
// restored alone lists no predecessors: it asks the members of its snapshot and of its --initial-cluster,
// and stops none. Both also ask the members that dial them, which no list may have.

import { utf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { PEER_REDIAL_MS } from '../../base/limits.js';
import { SECOND_CLUSTER_SECTION } from '../../base/operator-advice.js';
import { storedMembers } from '../../cluster/membership.js';
import { clusterUrlsOf, hasAddress, storedPredecessors } from '../../cluster/predecessors.js';
import { raiseIn, recoverySourceOf, restoreSourceUrls } from '../../cluster/restore-source.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import type { Question } from '../consensus/ask-member.js';
import { isJustRestored } from '../examination/database-match.js';
import { keptDirectories, type SwapRecord } from '../examination/swap-record.js';
import type { Opened } from '../state/open-database.js';
import type { BootstrapPorts } from './join.js';
import { searchQuorum } from './quorum-search.js';
import type { Claim } from './second-cluster-rule.js';
import { movedUrls } from '../../cluster/own-peer-urls.js';

/** Go etcd redials as often. */
const DIALS_AWAITED_MS = 5 * PEER_REDIAL_MS;

/** What lone-restore-watch.ts continues with. */
export type LoneRestore = Claim & { readonly otherUrls: readonly string[] };

export interface RecoveredMember {
  readonly paths: DataDirPaths;
  readonly replay: Pick<WalReplay, 'nodeId' | 'lastTerm' | 'lastIndex'>;
  readonly opened: Opened;
  readonly swap: SwapRecord | undefined;
}

/** Returns undefined if there is nothing to check. Otherwise it calls `done` once, later. */
export function guardFirstStart(
  ports: BootstrapPorts,
  { paths, replay, opened, swap }: RecoveredMember,
  done: (refusal: string | undefined, loneRestore?: LoneRestore) => void,
): Question | undefined {
  const { host, member, dialingUrls = [] } = ports;
  // Its first election writes an entry of a later term.
  if (replay.lastTerm > 1 || !member.checksRestore) return undefined;
  const { backend } = opened;
  const members = storedMembers(backend);
  const stored = members.flatMap(({ peerUrls }) => peerUrls);
  const movedTo = movedUrls(member, stored);
  // In place, the URL comes from the directory, which may be a copy or have moved to another machine.
  if (swap?.recovery !== undefined && movedTo !== undefined) {
    const kept = keptDirectories(host.disk, paths, swap.movesTo).join();
    // As an additional source, the old data would undo a restore.
    const source =
      swap.recovery.usedOldData && kept
        ? ` --data-dir ${paths.dataDir}, and with ${kept} in place of this directory as a source`
        : '';
    const reason = `this member was recovered with another peer URL, ${stored.join()}. Run etcdutl recover again with --initial-advertise-peer-urls ${movedTo.join()}${source}. ${SECOND_CLUSTER_SECTION}`;
    return host.timers.after(0, () => done(reason));
  }
  const predecessors = storedPredecessors(backend);
  const oldUrls = clusterUrlsOf(predecessors);
  const isSuccessor = oldUrls.some((url) => hasAddress(stored, url));
  if (!isSuccessor && !(isJustRestored(opened) && members.length === 1)) return undefined;
  const urls = movedTo ?? stored;
  const isOwn = (url: string): boolean => hasAddress(isSuccessor ? stored : urls, url);
  const initialUrls = [...member.initialCluster.values()].flat();
  const lists = isSuccessor ? [oldUrls] : [restoreSourceUrls(backend), initialUrls];
  // No list has the peer URL of a clone.
  const listed = lists.filter((list) => list.some(isOwn)).flat();
  const otherUrls = listed.filter((url) => !isOwn(url));
  const source = recoverySourceOf(backend);
  const revision = opened.records.index.newestMain;
  const raisedBy = raiseIn(revision, source);
  const restored = { term: 1, index: replay.lastIndex, revision, raisedBy, clusterId: '' };
  const position = source?.startRevision === replay.lastIndex ? source : restored;
  // Restores with the default flags all have one member ID, so each would take the others for itself.
  const id = BigInt(crc32c(0, utf8([replay.nodeId, urls].join())));
  const kind = isSuccessor ? 'recovered' : 'restored';
  const isMoved = movedTo !== undefined;
  const oldIds = predecessors.map((one) => one.id);
  const own: LoneRestore = { kind, id, position, urls, isMoved, otherUrls, oldIds };
  let pending: Question = host.timers.after(DIALS_AWAITED_MS, () => {
    const asked = new Set([...otherUrls, ...dialingUrls]);
    const others = [...asked].map((url) => ({ id: 0n, peerUrls: [url] }));
    pending = searchQuorum({ ...ports, paths }, own, others, (outcome, refusal) =>
      done(refusal, outcome || isSuccessor ? undefined : { ...own, kind: 'serving' }),
    );
  });
  return { cancel: () => pending.cancel() };
}
