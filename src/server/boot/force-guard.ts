// Finds what stands against --force-new-cluster. The flag removes every other member, so it must not act
// again because it was left in a unit file, nor on two members.
//
// It is needless beside `member/forced`, which shows that the previous start had it too, and beside a
// quorum that is proven to continue this member's history. Beside any other quorum it is unsafe. A member
// that gives way stores a verdict, because it would act when a supervisor restarts it while the other is down.

import { latin1 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hex } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { isAtStoredAddress } from '../../cluster/own-peer-urls.js';
import { type Disk, DiskError } from '../../host/host.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { History } from '../../storage/bolt/history-stamp.js';
import { type DataDirPaths, entryPath } from '../../storage/datadir.js';
import { writeMarkerFile } from '../../storage/small-file.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import { askMember, type Question } from '../consensus/ask-member.js';
import type { Finding } from '../examination/findings.js';
import { continues } from '../origin/comparison.js';
import { revisionsText } from '../origin/messages.js';
import { clusterOf, type PeerReport } from '../origin/peer-report.js';
import type { BootstrapPorts } from './join.js';
import { ELECTIONS_AWAITED, searchQuorum } from './quorum-search.js';
import { JOIN_ADVICE } from '../../client/admin/doctor/wording.js';

const MARKER_TEXT =
  'The last start had --force-new-cluster, so the next one ignores that flag. To force a new cluster again, delete this file.\n';

export interface ForcedMember {
  readonly paths: DataDirPaths;
  readonly replay: Pick<WalReplay, 'clusterId' | 'nodeId' | 'lastTerm' | 'lastIndex'>;
  readonly history: History;
  readonly revision: number;
  readonly members: readonly MemberRecord[];
}

/** Calls `done` once, later. Without a finding, the flag acts. Throws DiskError. */
export function examineForce(
  ports: BootstrapPorts,
  forced: ForcedMember,
  done: (finding: Finding | undefined) => void,
): Question {
  const { paths, replay, members, revision } = forced;
  const { timers, disk } = ports.host;
  const file = entryPath(paths, 'forced');
  const others = members.filter(({ id }) => id !== replay.nodeId);
  const stored = members.find(({ id }) => id === replay.nodeId)?.peerUrls ?? [];
  // A copy on another machine must not join the cluster that it was taken from, and cannot harm it.
  const isInPlace = isAtStoredAddress(ports.member, stored);
  const unsafe = (evidence: string): Finding => ({ kind: 'unsafe-force', file, evidence });
  const needless = (evidence: string): Finding => ({ kind: 'needless-force', file, evidence });
  const choice = (theirs: number | undefined, how: string): string =>
    `Each side may have writes that the other lacks: ${revisionsText(revision, theirs)}. To give up those of this member, ${how}. To keep them, stop the others first`;
  const giveWay = (cause: string, theirs: number | undefined): Finding => {
    const how = `remove the flag and ${JOIN_ADVICE}`;
    const reason = `--force-new-cluster would split the cluster${cause}. ${choice(theirs, how)}`;
    return unsafe(storeVerdict(disk, paths, reason).message);
  };
  let pending: Question;
  const unlessCopy = (
    found: Finding,
    ifCopy: Finding | undefined,
    urls: readonly string[],
  ): void => {
    pending = locate(ports, replay.clusterId, urls, (place) => {
      const doubt = `This process is not reachable at ${urls.join()}, so it may run on a copy; a copy needs its own --initial-advertise-peer-urls`;
      if (place === 'here') done(found);
      else
        done(place === 'elsewhere' || !isInPlace ? ifCopy : unsafe(`${found.evidence}. ${doubt}`));
    });
  };
  const besideQuorum = ({ members: running, standing }: PeerReport): void => {
    const listed = running.find(({ id }) => id === replay.nodeId);
    const names = running.map(({ id, name }) => name || hex(id)).join(', ');
    if (listed === undefined) {
      const cause = `, which continues without this member on ${names}`;
      done(isInPlace ? giveWay(cause, standing?.revision) : undefined);
    } else if (standing !== undefined && continues(standing.history, forced.history)) {
      const evidence = `--force-new-cluster is set, but the other members are running and have a quorum. Remove the flag. To continue without them, stop them, delete ${file} and start with the flag again`;
      unlessCopy(needless(evidence), undefined, listed.peerUrls);
    } else {
      const evidence = `--force-new-cluster would split the cluster: the other members have a quorum, but are not known to continue this member's history. ${choice(standing?.revision, 'remove the flag')}`;
      unlessCopy(unsafe(evidence), undefined, listed.peerUrls);
    }
  };

  if (others.length === 0) pending = timers.after(0, () => done(undefined));
  else if (disk.stat(file) === undefined) {
    pending = searchQuorum(ports, { ...replay, others, isInPlace, revision }, (result) => {
      if (result === undefined) done(undefined);
      else if ('members' in result) besideQuorum(result);
      else {
        const { name, id } = result.rival;
        done(
          giveWay(`: member ${name || hex(id)} is starting with that flag too`, result.revision),
        );
      }
    });
  } else {
    const moved = isInPlace
      ? ''
      : ` The peer URL is no longer ${stored.join()}, so this may be a copy.`;
    const evidence = `--force-new-cluster is still set from an earlier start, and would remove the other members.${moved} Remove the flag. Only if the other members are lost for good, delete ${file} and start with the flag again`;
    pending = timers.after(0, () =>
      isInPlace ? unlessCopy(needless(evidence), unsafe(evidence), stored) : done(unsafe(evidence)),
    );
  }
  return { cancel: () => pending.cancel() };
}

/** Who responds at the stored peer URLs? Flags cannot show it if they have a wildcard address or a name. */
function locate(
  ports: BootstrapPorts,
  clusterId: bigint,
  urls: readonly string[],
  done: (place: 'here' | 'elsewhere' | undefined) => void,
): Question {
  const { host, member, announce } = ports;
  if (announce === undefined)
    return host.timers.after(0, () => done(isAtStoredAddress(member, urls) ? 'here' : undefined));
  const text = `the member is starting (${host.random.u32()})\n`;
  announce(text, true);
  const placeOf = (answer: PeerAnswer): 'here' | 'elsewhere' | undefined => {
    if (latin1(answer.body) === text) return 'here';
    return clusterOf(answer)?.clusterId === clusterId ? 'elsewhere' : undefined;
  };
  const asking = { ...ports, timeoutMs: ELECTIONS_AWAITED * member.electionTimeoutMs };
  return askMember(asking, { urls, path: '/members' }, placeOf, (place) => done(place));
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
