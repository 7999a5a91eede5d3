// Continues the check of successor-guard.ts for a member that was restored alone, because the operator may
// start the other machines later. A recovered member needs none: it stops the old members.
//
// Its requests name this member, so another lone restore finds it and does not start. If the old members
// form a quorum, both clusters acknowledge writes, and this member stops, as the only voter does in origin/.
// It does not stop for a cluster that lacks the restored data, which would leave the clients with none.

import { PEER_REDIAL_MS } from '../../base/limits.js';
import { hasAddress } from '../../cluster/predecessors.js';
import { unraisedRevision } from '../../cluster/restore-source.js';
import { storeVerdict } from '../../storage/verdict-file.js';
import type { Question } from '../consensus/ask-member.js';
import { askHash, HASH_TIMEOUT_MS } from '../maintenance/peer-hashes.js';
import type { PeerReport } from '../origin/peer-report.js';
import type { Booted, BootOptions } from './boot.js';
import { askQuorum, findResponder } from './quorum-search.js';
import { secondClusterText } from './second-cluster-messages.js';
import { decideBeside, type Outcome } from './second-cluster-rule.js';
import type { LoneRestore } from './successor-guard.js';

/** Twice within the wait of a member that starts. */
const INTERVAL_MS = 2 * PEER_REDIAL_MS;
/** Later, an old machine that boots by accident must not stop the member that the clients use. */
const DURATION_MS = 3_600_000;
/** A failed hash is logged, and may have been costly for the peer. */
const HASH_RETRY_MS = 5000;

interface WatchPorts extends BootOptions, Pick<Booted, 'paths' | 'clusterId'> {
  readonly memberCount: () => number;
}

export function watchLoneRestore(ports: WatchPorts, restore: LoneRestore): Question {
  const { host, dialingUrls = [] } = ports;
  const { urls: ownUrls, position } = restore;
  const pending = new Map<string, Question>();
  const endUs = host.clock.monotonicUs() + DURATION_MS * 1000;

  const cancel = (): void => {
    for (const each of [timer, ...pending.values()]) each.cancel();
  };
  /** A single member may be another lone restore, which has the same default URL. */
  const isOldCluster = ({ clusterId, members }: PeerReport): boolean =>
    clusterId !== ports.clusterId &&
    members.length > 1 &&
    members.some(({ peerUrls }) => peerUrls.some((url) => hasAddress(ownUrls, url)));
  const act = (report: PeerReport, outcome: Outcome): void => {
    cancel();
    const text = secondClusterText(restore, report, outcome);
    if (outcome === 'has-newer-data') ports.log.error(text);
    else if (outcome === 'gives-way')
      ports.onFatal(storeVerdict(host.disk, ports.paths, text, 'restored'));
  };
  /** The peer port of Go etcd reveals a revision only through a hash. */
  const askRevision = (url: string, report: PeerReport): Question => {
    const question = { ...ports, clusterId: report.clusterId, timeoutMs: HASH_TIMEOUT_MS };
    const request = { member: { id: 0n, peerUrls: [url] }, revision: unraisedRevision(position) };
    return askHash(question, request, (hash) => {
      if (typeof hash === 'object' || hash.includes('has been compacted')) act(report, 'gives-way');
      else if (hash.includes('future revision')) act(report, 'has-newer-data');
      else
        pending.set(
          url,
          host.timers.after(HASH_RETRY_MS, () => pending.delete(url)),
        );
    });
  };
  const decide = (url: string, report: PeerReport): Question =>
    findResponder(ports, ownUrls, report.clusterId, (responder) => {
      const outcome = decideBeside(restore, report, responder);
      if (outcome !== 'gives-way' || report.standing) act(report, outcome);
      else pending.set(url, askRevision(url, report));
    });
  const ask = (url: string): Question =>
    askQuorum(ports, [url], [['X-Peerurls', ownUrls.join()]], (report) => {
      if (typeof report === 'object' && isOldCluster(report)) pending.set(url, decide(url, report));
      else pending.delete(url);
    });
  const round = (): void => {
    if (ports.memberCount() > 1 || host.clock.monotonicUs() >= endUs) {
      cancel();
      return;
    }
    for (const url of [...restore.otherUrls, ...dialingUrls]) {
      if (!pending.has(url)) pending.set(url, ask(url));
    }
    timer = host.timers.after(INTERVAL_MS, round);
  };

  let timer = host.timers.after(0, round);
  return { cancel };
}
