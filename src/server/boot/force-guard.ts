// Finds what stands against --force-new-cluster. The flag removes every other member, so it must not act
// again because it was left in a unit file, nor on two members.
//
// It is needless beside `member/forced`, which shows that the previous start had it too, and beside a
// quorum that is proven to continue this member's history. Otherwise second-cluster-rule.ts decides.
//
// Pacemaker forces one of two voters at each loss of its peer, and fences that peer itself. So with at most
// two voters, --restore-check=false lets the flag act at every start, as in Go etcd.

import type { Logger } from '../../base/log.js';
import { SECOND_CLUSTER_SECTION } from '../../base/operator-advice.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { movedUrls } from '../../cluster/own-peer-urls.js';
import { type Disk, DiskError } from '../../host/host.js';
import type { History } from '../../storage/bolt/history-stamp.js';
import { type DataDirPaths, entryPath } from '../../storage/datadir.js';
import { writeMarkerFile } from '../../storage/small-file.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import type { Question } from '../consensus/ask-member.js';
import type { BootstrapPorts } from './join.js';
import { findResponder, searchQuorum } from './quorum-search.js';

const MARKER_TEXT =
  'The last start had --force-new-cluster, so the next one ignores that flag. To force a new cluster again, delete this file.\n';

export interface ForcedMember {
  readonly paths: DataDirPaths;
  readonly replay: Pick<WalReplay, 'clusterId' | 'nodeId' | 'lastTerm' | 'lastIndex'>;
  readonly history: History;
  readonly revision: number;
  /** After the whole log. */
  readonly members: readonly MemberRecord[];
  /** After the entries that are known to be committed. */
  readonly committedMembers: readonly MemberRecord[];
}

/** Calls `done` once, later. A string is a refusal, and a boolean says whether the flag acts. Throws DiskError. */
export function examineForce(
  ports: BootstrapPorts,
  forced: ForcedMember,
  done: (result: string | boolean) => void,
): Question {
  if (!ports.member.checksRestore && votersOf(forced).size <= 2)
    return ports.host.timers.after(0, () => done(true));
  const { paths, replay, members, revision, history } = forced;
  const { nodeId, clusterId, lastTerm: term, lastIndex: index } = replay;
  const file = entryPath(paths, 'forced');
  const others = members.filter(({ id }) => id !== nodeId);
  const stored = members.find(({ id }) => id === nodeId)?.peerUrls ?? [];
  const ignore = (cause: string): void => {
    const reason = `${cause}. Remove the flag. To continue without the other members, stop them, delete ${file} and start with the flag again`;
    ports.log.warn('ignoring --force-new-cluster', { reason });
    done(false);
  };

  if (others.length > 0 && ports.host.disk.stat(file) !== undefined) {
    const cause = '--force-new-cluster is still set from an earlier start';
    return findResponder(ports, stored, clusterId, (responder) => {
      const step = responder
        ? `Another process serves at ${stored.join()}, so this is a copy: delete ${file} and start again`
        : `This process is not reachable at ${stored.join()}. Unless it is a copy, remove the flag`;
      if (responder === 'self') ignore(cause);
      else done(`${cause}. ${step}. ${SECOND_CLUSTER_SECTION}`);
    });
  }

  const position = { term, index, revision, clusterId: hex(clusterId) };
  const isMoved = movedUrls(ports.member, stored) !== undefined;
  const own = { kind: 'forced', id: nodeId, position, urls: stored, isMoved, history } as const;
  return searchQuorum({ ...ports, paths }, own, others, (outcome, refusal) => {
    if (outcome !== 'member') done(refusal ?? true);
    else ignore('--force-new-cluster is set, but the other members are running and have a quorum');
  });
}

/**
 * Whether this data may lack acknowledged writes. That of the only voter may be a copy, unless the
 * previous start was forced too. A cluster manager forces the one of two voters with the higher revision.
 */
export function mayLackWrites(
  forced: ForcedMember,
  { checksRestore, wasForced }: { readonly checksRestore: boolean; readonly wasForced: boolean },
): boolean {
  const voters = votersOf(forced);
  if (!voters.has(forced.replay.nodeId)) return true;
  return checksRestore ? voters.size > 1 || !wasForced : voters.size > 2;
}

/** A voter counts until its removal is committed. */
function votersOf({ members, committedMembers }: ForcedMember): Set<MemberId> {
  const voters = [...members, ...committedMembers].filter(({ isLearner }) => !isLearner);
  return new Set(voters.map(({ id }) => id));
}

/** Call it once the flag has had its effect. A member that cannot record it still starts. */
export function recordForceFlag(
  disk: Disk,
  log: Logger,
  paths: DataDirPaths,
  isSet: boolean,
): void {
  const path = entryPath(paths, 'forced');
  try {
    if (isSet === (disk.stat(path) !== undefined)) return;
    if (isSet) writeMarkerFile(disk, path, MARKER_TEXT);
    else disk.removeNow(path);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    log.error('failed to record whether --force-new-cluster is set', {
      error: error.message,
      hint: isSet ? 'Remove the flag now: the next start may act on it again' : `Delete ${path}`,
    });
  }
}
