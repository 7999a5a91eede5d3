// Decides whether --force-new-cluster takes effect. The flag removes every other member, so it must not
// act again because it was left in a unit file.
//
// There are two kinds of evidence. `member/forced` exists if the previous start had the flag too, which
// needs no peer. Peers that serve a linearizable read show that the quorum is not lost, also if Go etcd
// or an earlier release made that start.

import { latin1 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { isAtStoredAddress } from '../../cluster/own-peer-urls.js';
import { type Disk, DiskError } from '../../host/host.js';
import type { PeerAnswer } from '../../peer/ports.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { replaceSmallFile } from '../../storage/small-file.js';
import { askMember, type Question } from '../consensus/ask-member.js';
import type { BootstrapPorts } from './join.js';
import { clusterOf } from './other-members.js';

/** Enough for the others to replace this member as their leader. */
const ELECTIONS_AWAITED = 3;
const RETRY_MS = 100;
const PEER_STATES: Readonly<Record<number, PeerState>> = { 200: 'has quorum', 503: 'starting' };
const MARKER_TEXT =
  'The last start had --force-new-cluster, so the next one ignores that flag. To force a new cluster again, delete this file.\n';

type PeerState = 'has quorum' | 'starting';

export type ForceDecision =
  | { readonly kind: 'force' }
  | { readonly kind: 'ignore' | 'refuse'; readonly reason: string };

export interface ForcePorts extends BootstrapPorts {
  /** Sets the body of the 503 that the peer port responds with during boot. */
  readonly announce?: (text: string) => void;
}

export interface ForcedMember {
  readonly paths: DataDirPaths;
  readonly clusterId: bigint;
  readonly localId: MemberId;
  readonly members: readonly MemberRecord[];
}

/** `done` may run in this call. Throws DiskError. */
export function decideForce(
  ports: ForcePorts,
  forced: ForcedMember,
  done: (decision: ForceDecision) => void,
): Question {
  const { paths, localId, members } = forced;
  const marker = markerPath(paths);
  const others = members.filter(({ id }) => id !== localId);
  const stored = members.find(({ id }) => id === localId)?.peerUrls ?? [];
  // A copy on another machine must not join the cluster that it was taken from, and cannot harm it.
  const isInPlace = isAtStoredAddress(ports.member, stored);
  const remedy = `Remove the flag. Only if the other members are lost for good, delete ${marker} and start with the flag again`;
  const questions: Question[] = [];
  const ignoreInPlace = (reason: string, ifCopy: ForceDecision, urls = stored): void => {
    const located = locate(ports, forced.clusterId, urls, (place) => {
      if (place === 'here') done({ kind: 'ignore', reason });
      else if (place === 'elsewhere' || !isInPlace) done(ifCopy);
      else {
        const doubt = `This process is not reachable at ${urls.join()}, so it may run on a copy; a copy needs its own --initial-advertise-peer-urls`;
        done({ kind: 'refuse', reason: `${reason}. ${doubt}` });
      }
    });
    if (located) questions.push(located);
  };
  if (others.length === 0) done({ kind: 'force' });
  else if (ports.host.disk.stat(marker) !== undefined) {
    const moved = isInPlace
      ? ''
      : ` The peer URL is no longer ${stored.join()}, so this may be a copy.`;
    const reason = `--force-new-cluster is still set from an earlier start, and would remove the other members.${moved} ${remedy}`;
    if (isInPlace) ignoreInPlace(reason, { kind: 'refuse', reason });
    else done({ kind: 'refuse', reason });
  } else {
    const search = findQuorum(ports, forced.clusterId, others, (running) => {
      const listed = running?.find(({ id }) => id === localId);
      if (running === undefined || (listed === undefined && !isInPlace)) done({ kind: 'force' });
      else if (listed !== undefined) {
        const reason = `--force-new-cluster is set, but the other members are running and have a quorum. Remove the flag. To continue without them, stop them, delete ${marker} and start with the flag again`;
        ignoreInPlace(reason, { kind: 'force' }, listed.peerUrls);
      } else {
        const names = running.map(({ id, name }) => name || hex(id)).join(', ');
        const reason = `--force-new-cluster would split the cluster, which continues without this member on ${names}. Remove the flag, move ${paths.dataDir} aside and start with --join. If this member has the right data, stop the others first`;
        done({ kind: 'refuse', reason });
      }
    });
    questions.push(search);
  }
  return {
    cancel: () => {
      for (const question of questions) question.cancel();
    },
  };
}

/** Who responds at the stored peer URLs? Flags cannot show it if they have a wildcard address or a name. */
function locate(
  ports: ForcePorts,
  clusterId: bigint,
  urls: readonly string[],
  done: (place: 'here' | 'elsewhere' | undefined) => void,
): Question | undefined {
  if (ports.announce === undefined) {
    done(isAtStoredAddress(ports.member, urls) ? 'here' : undefined);
    return undefined;
  }
  const text = `the member is starting (${ports.host.random.u32()})\n`;
  ports.announce(text);
  const placeOf = (answer: PeerAnswer): 'here' | 'elsewhere' | undefined => {
    if (latin1(answer.body) === text) return 'here';
    return clusterOf(answer)?.clusterId === clusterId ? 'elsewhere' : undefined;
  };
  const asking = { ...ports, timeoutMs: ELECTIONS_AWAITED * ports.member.electionTimeoutMs };
  return askMember(asking, { urls, path: '/members' }, placeOf, (place) => done(place));
}

/** Call it once the flag has had its effect. A member that cannot record it still starts. */
export function recordForceFlag(
  disk: Disk,
  log: Logger,
  paths: DataDirPaths,
  isSet: boolean,
): void {
  const path = markerPath(paths);
  try {
    if (isSet === (disk.stat(path) !== undefined)) return;
    if (isSet) writeMarker(disk, paths);
    else disk.removeNow(path);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    log.error('failed to record whether --force-new-cluster is set', {
      error: error.message,
      hint: isSet ? 'Remove the flag now: the next start may act on it again' : `Delete ${path}`,
    });
  }
}

function writeMarker(disk: Disk, paths: DataDirPaths): void {
  try {
    replaceSmallFile(disk, markerPath(paths), MARKER_TEXT);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    // Only its existence counts, and an empty file needs no block of a full volume.
    disk.open(markerPath(paths), { mode: 'create' }).close();
    disk.syncDirectoryNow(paths.memberDir);
  }
}

function markerPath({ memberDir }: DataDirPaths): string {
  return `${memberDir}/forced`;
}

/** Calls `done` once, later, with the members that the first peer with a quorum lists. */
function findQuorum(
  ports: BootstrapPorts,
  clusterId: bigint,
  others: readonly MemberRecord[],
  done: (members: readonly MemberRecord[] | undefined) => void,
): Question {
  const asking = { ...ports, timeoutMs: ELECTIONS_AWAITED * ports.member.electionTimeoutMs };
  const questions: Question[] = [];
  const cancel = (): void => {
    for (const question of questions) question.cancel();
  };
  const { clock, timers } = ports.host;
  const endUs = clock.monotonicUs() + asking.timeoutMs * 1000;
  let open = others.length;
  const answered = (members: readonly MemberRecord[] | undefined): void => {
    if (members === undefined && --open > 0) return;
    cancel();
    done(members);
  };
  const stateOf = ({ status }: PeerAnswer): PeerState | undefined => PEER_STATES[status];
  for (const { peerUrls: urls } of others) {
    const list = (): number =>
      questions.push(
        askMember(asking, { urls, path: '/members' }, clusterOf, (cluster) =>
          answered(cluster?.clusterId === clusterId ? cluster.members : undefined),
        ),
      );
    const read = (): number =>
      questions.push(
        // The only linearizable read on the peer port of Go etcd.
        askMember(asking, { urls, path: '/downgrade/enabled' }, stateOf, (state) => {
          if (state === 'has quorum') list();
          else if (state === 'starting' && clock.monotonicUs() < endUs)
            questions.push(timers.after(RETRY_MS, read));
          else answered(undefined);
        }),
      );
    read();
  }
  return { cancel };
}
