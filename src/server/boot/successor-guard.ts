// Keeps a recovered member from starting beside the cluster that it succeeds, or beside another recovery.
// Once it serves, it stops each old member that reaches it (peer/raft-handler.ts). A member that was
// restored alone lists no predecessors: it asks the members of its snapshot and of its --initial-cluster,
// and stops none. Both also ask the members that dial them, which no list may have.
//
// A refusal stores a verdict, because a supervisor's restarts would otherwise succeed as soon as the others lack a leader.

import { utf8 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { PEER_REDIAL_MS } from '../../base/limits.js';
import { storedMembers } from '../../cluster/membership.js';
import {
  clusterUrlsOf,
  hasAddress,
  storedPredecessors,
  succeededAt,
} from '../../cluster/predecessors.js';
import { restoreSourceUrls } from '../../cluster/restore-source.js';
import type { Backend } from '../../storage/backend/backend.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import type { WalReplay } from '../../storage/wal/wal-replay.js';
import type { Question } from '../consensus/ask-member.js';
import type { BootstrapPorts } from './join.js';
import { type SearchResult, searchQuorum } from './quorum-search.js';
import { type RecoveredData, refusalText } from './second-cluster-messages.js';
import { isAtStoredAddress, peerUrlMismatch } from '../../cluster/own-peer-urls.js';

/** Go etcd redials as often. */
const DIALS_AWAITED_MS = 5 * PEER_REDIAL_MS;

/** What lone-restore-watch.ts continues with. */
export interface LoneRestore extends RecoveredData {
  readonly storedUrls: readonly string[];
  /** Of the other members. */
  readonly listedUrls: readonly string[];
}

export interface RecoveredMember extends Pick<RecoveredData, 'keyRevision'> {
  readonly paths: DataDirPaths;
  readonly replay: Pick<WalReplay, 'nodeId' | 'lastTerm' | 'lastIndex'>;
  readonly backend: Backend;
  /** `recover --in-place` has written the directory. */
  readonly isInPlace: boolean;
  /** The database has not changed since a restore or a recovery. */
  readonly isRestored: boolean;
}

/** Returns undefined if there is nothing to check. Otherwise it calls `done` once, later. */
export function guardFirstStart(
  ports: BootstrapPorts,
  { paths, replay, backend, isInPlace, isRestored, keyRevision }: RecoveredMember,
  done: (refusal: string | undefined, loneRestore?: LoneRestore) => void,
): Question | undefined {
  const { host, member, dialingUrls = [] } = ports;
  // Its first election writes an entry of a later term.
  if (replay.lastTerm > 1 || !member.checksRestore) return undefined;
  const members = storedMembers(backend);
  const ownUrls = members.flatMap(({ peerUrls }) => peerUrls);
  const configured = isAtStoredAddress(member, ownUrls)
    ? undefined
    : peerUrlMismatch(member, ownUrls)?.configured;
  // In place, the URL comes from the directory, which may be a copy or have moved to another machine.
  if (isInPlace && configured !== undefined) {
    const reason = `this member was recovered with another peer URL, ${ownUrls.join()}. If it has moved or is a copy, run etcdutl recover again with --initial-advertise-peer-urls ${configured.join()}. If both URLs reach it, pass --restore-check=false once`;
    return host.timers.after(0, () => done(reason));
  }
  const oldUrls = clusterUrlsOf(succeededAt(ownUrls, storedPredecessors(backend)));
  const isSuccessor = oldUrls.length > 0;
  if (!isSuccessor && !(isRestored && members.length === 1)) return undefined;
  const listed = isSuccessor
    ? othersIn(oldUrls, ownUrls)
    : [restoreSourceUrls(backend), [...member.initialCluster.values()].flat()].flatMap((urls) =>
        othersIn(urls, configured ?? ownUrls),
      );
  // Restores with the default flags all have one member ID, so each would take the others for itself.
  const nodeId = isSuccessor
    ? replay.nodeId
    : BigInt(crc32c(0, utf8(member.advertisePeerUrls.join())));
  const search = { ...replay, nodeId, clusterId: undefined, isInPlace: true, revision: 0 };
  const restore = {
    storedUrls: ownUrls,
    configuredUrls: configured,
    listedUrls: listed,
    keyRevision,
  };
  const onResult = (found: SearchResult): void => {
    if (found === undefined) done(undefined, isSuccessor ? undefined : restore);
    else done(storeVerdict(host.disk, paths, refusalText(found, restore)).message);
  };
  let pending: Question = host.timers.after(DIALS_AWAITED_MS, () => {
    const urls = new Set([...listed, ...dialingUrls]);
    const others = [...urls].map((url) => ({ id: 0n, name: url, peerUrls: [url] }));
    if (others.length === 0) onResult(undefined);
    else pending = searchQuorum(ports, { ...search, others }, onResult);
  });
  return { cancel: () => pending.cancel() };
}

/** None for a clone, whose peer URL is not among `urls`. */
function othersIn(urls: readonly string[], ownUrls: readonly string[]): string[] {
  const others = urls.filter((url) => !hasAddress(ownUrls, url));
  return others.length < urls.length ? others : [];
}
