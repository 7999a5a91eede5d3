// Continues the check of successor-guard.ts for a member that was restored alone, because the operator may
// start the other machines later. A recovered member needs none: it stops the old members.
//
// Its requests name this member, so another lone restore finds it and does not start. If the old members
// form a quorum, both clusters acknowledge writes, and this member stops, as the only voter does in origin/.
// It does not stop for a cluster that lacks the restored data, which would leave the clients with none.

import { PEER_REDIAL_MS } from '../../base/limits.js';
import type { ClusterId } from '../../base/units.js';
import { hasAddress } from '../../cluster/predecessors.js';
import type { TimerHandle } from '../../host/host.js';
import type { DataDirPaths } from '../../storage/datadir.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import { askMember, type Question } from '../consensus/ask-member.js';
import { askHash, HASH_TIMEOUT_MS } from '../maintenance/peer-hashes.js';
import { askReport, type PeerReport } from '../origin/peer-report.js';
import type { BootstrapPorts } from './join.js';
import { ELECTIONS_AWAITED, LINEARIZABLE_PATH } from './quorum-search.js';
import { emptyClusterText, splitText } from './second-cluster-messages.js';
import type { LoneRestore } from './successor-guard.js';

/** Twice within the wait of a member that starts. */
const INTERVAL_MS = 2 * PEER_REDIAL_MS;
/** Later, an old machine that boots by accident must not stop the member that the clients use. */
const DURATION_MS = 3_600_000;
/** A failed hash is logged, and may have been costly for the peer. */
const HASH_RETRY_MS = 5000;

interface WatchPorts extends BootstrapPorts {
  readonly paths: DataDirPaths;
  readonly clusterId: ClusterId;
  readonly memberCount: () => number;
  readonly onFatal: (error: Error) => void;
}

export function watchLoneRestore(ports: WatchPorts, restore: LoneRestore): Question {
  const { host, member, dialingUrls = [] } = ports;
  const asking = { ...ports, timeoutMs: ELECTIONS_AWAITED * member.electionTimeoutMs };
  const ownUrls = restore.configuredUrls ?? restore.storedUrls;
  const headers = [['X-Peerurls', ownUrls.join()]] as const;
  const pending = new Map<string, Question>();
  let timer: TimerHandle;

  const cancel = (): void => {
    for (const each of [timer, deadline, ...pending.values()]) each.cancel();
  };
  /** A single member may be another lone restore, which has the same default URL. */
  const isOldCluster = ({ clusterId, members }: PeerReport): boolean =>
    clusterId !== ports.clusterId &&
    members.length > 1 &&
    members.some(({ peerUrls }) => peerUrls.some((url) => hasAddress(ownUrls, url)));
  const decide = (report: PeerReport, hasData: boolean): void => {
    cancel();
    if (hasData) ports.onFatal(storeVerdict(host.disk, ports.paths, splitText(report, restore)));
    else ports.log.error(emptyClusterText(report, restore));
  };
  const pause = (url: string): Question =>
    host.timers.after(HASH_RETRY_MS, () => pending.delete(url));
  /** The peer port of Go etcd reveals a revision only through a hash. */
  const askRevision = (url: string, report: PeerReport): Question => {
    const question = { ...ports, clusterId: report.clusterId, timeoutMs: HASH_TIMEOUT_MS };
    const request = { member: { id: 0n, peerUrls: [url] }, revision: restore.keyRevision };
    return askHash(question, request, (hash) => {
      if (typeof hash === 'object' || hash.includes('has been compacted')) decide(report, true);
      else if (hash.includes('future revision')) decide(report, false);
      else pending.set(url, pause(url));
    });
  };
  const ask = (url: string): Question => {
    const onReport = (report: PeerReport | string | undefined): void => {
      pending.delete(url);
      if (typeof report !== 'object' || !isOldCluster(report)) return;
      if (report.standing) decide(report, report.standing.revision >= restore.keyRevision);
      else pending.set(url, askRevision(url, report));
    };
    return askMember(
      asking,
      { urls: [url], path: LINEARIZABLE_PATH, headers },
      ({ status }) => status,
      (status) => {
        if (status === 200) pending.set(url, askReport(asking, [url], onReport));
        else pending.delete(url);
      },
    );
  };
  const round = (): void => {
    if (ports.memberCount() > 1) {
      cancel();
      return;
    }
    for (const url of [...restore.listedUrls, ...dialingUrls]) {
      if (!pending.has(url)) pending.set(url, ask(url));
    }
    timer = host.timers.after(INTERVAL_MS, round);
  };

  const deadline = host.timers.after(DURATION_MS, cancel);
  timer = host.timers.after(0, round);
  return { cancel };
}
