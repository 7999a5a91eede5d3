// --initial-cluster-wait: a member without data bootstraps only on evidence that it has never run.
//
// Every other initial member must either wait in the same way, or run this cluster and list this
// member as unstarted, as a new member of Go etcd does. No response proves nothing, and neither does a
// plain 503: that peer may be loading the data of a cluster that relies on this member's earlier votes
// and acknowledgements.

import { FOUNDER_QUESTION_MS, JOIN_RETRY_MS } from '../../base/limits.js';
import { JOIN_ADVICE, RECOVERY_PAGE, SECOND_CLUSTER_SECTION } from '../../base/operator-advice.js';
import { hex } from '../../base/units.js';
import type { Founding } from '../../cluster/founding.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import { BOOTSTRAPPING } from '../../peer/ports.js';
import type { Question } from '../consensus/ask-member.js';
import { type BootstrapPorts, LOST_DATA_REMEDY } from './join.js';
import { askReport, type PeerReport } from '../origin/peer-report.js';

export const RESTORED_REMEDY = `if --data-dir is right, ${JOIN_ADVICE}. ${SECOND_CLUSTER_SECTION}`;
const WAIT_HINT = `This member has no data, and bootstraps when all initial members confirm that the cluster is new. If it has run before, check --data-dir and its mount; if its data is lost, see ${RECOVERY_PAGE}. If this is the first start of the cluster and that member cannot start, start each waiting member with --initial-cluster-wait=false`;
const WAIT_LOG_INTERVAL_US = 30_000_000;

interface Inquiry {
  readonly founding: Founding;
  readonly peer: MemberRecord;
  readonly ownUrls: readonly string[];
}

type Verdict =
  | { readonly kind: 'unstarted'; readonly isPeerRunning: boolean }
  | { readonly kind: 'unknown' | 'refused'; readonly reason: string; readonly remedy?: string };

/**
 * Calls `done` once, later, with the reason if the member must not bootstrap. Without a running
 * peer, all members lack data.
 */
export function awaitInitialMembers(
  ports: BootstrapPorts,
  founding: Founding,
  done: (error: string | undefined, hasRunningPeer?: boolean, remedy?: string) => void,
): Question {
  const { host, log, member } = ports;
  const asking = { ...ports, timeoutMs: FOUNDER_QUESTION_MS + member.electionTimeoutMs };
  const pending = new Map<string, Question>();
  let hasRunningPeer = false;
  const cancel = (): void => {
    for (const request of pending.values()) request.cancel();
  };

  const logged = new Map<string, { readonly reason: string; readonly atUs: number }>();
  const logWait = ({ name, peerUrls }: MemberRecord, reason: string): void => {
    const atUs = host.clock.monotonicUs();
    const last = logged.get(name);
    if (last?.reason === reason && atUs - last.atUs < WAIT_LOG_INTERVAL_US) return;
    logged.set(name, { reason, atUs });
    const fields = { name, 'peer-urls': peerUrls, reason, hint: WAIT_HINT };
    log.warn('waiting for an initial member', fields);
  };

  const ask = (peer: MemberRecord): void => {
    const { name } = peer;
    const request = askReport(asking, peer.peerUrls, (report, error) => {
      const verdict = verdictOf(report, error, {
        founding,
        peer,
        ownUrls: member.advertisePeerUrls,
      });
      if (verdict.kind === 'unstarted') {
        pending.delete(name);
        hasRunningPeer ||= verdict.isPeerRunning;
        if (pending.size === 0) done(undefined, hasRunningPeer);
      } else if (verdict.kind === 'refused') {
        cancel();
        done(verdict.reason, hasRunningPeer, verdict.remedy);
      } else {
        logWait(peer, verdict.reason);
        const retry = host.timers.after(JOIN_RETRY_MS, () => ask(peer));
        pending.set(name, retry);
      }
    });
    pending.set(name, request);
  };

  ports.announce?.(BOOTSTRAPPING, true);
  for (const peer of founding.members) if (peer.id !== founding.localId) ask(peer);
  return { cancel };
}

/**
 * A recovery gives the cluster new IDs, so it does not know the members of the old flags. Without a
 * restore, another ID may only mean that this peer has a wrong flag.
 */
export function restoredApartError(
  { clusterId, standing }: PeerReport,
  url: string,
  ownClusterId: bigint,
): string | undefined {
  if (clusterId === ownClusterId || !standing?.history.origin?.revision) return undefined;
  return `the initial member at ${url} runs the restored cluster ${hex(clusterId)}, and this member would bootstrap a second, empty one`;
}

function verdictOf(
  report: PeerReport | string | undefined,
  error: string,
  { founding, peer, ownUrls }: Inquiry,
): Verdict {
  if (report === BOOTSTRAPPING) return { kind: 'unstarted', isPeerRunning: false };
  if (typeof report !== 'object') return { kind: 'unknown', reason: error || 'status 503' };
  const apart = restoredApartError(report, peer.peerUrls.join(), founding.clusterId);
  if (apart !== undefined) return { kind: 'refused', reason: apart, remedy: RESTORED_REMEDY };
  const { clusterId, members } = report;
  // A new cluster may take over the URLs of another one, host by host.
  const hasOwnUrl = ({ peerUrls }: MemberRecord): boolean =>
    clusterId === founding.clusterId && peerUrls.some((url) => ownUrls.includes(url));
  const own = members.filter((one) => one.id === founding.localId || hasOwnUrl(one));
  const started = own.find(({ clientUrls }) => clientUrls.length > 0);
  if (started !== undefined) {
    const reason = `member ${hex(started.id)} has already been bootstrapped`;
    return { kind: 'refused', reason, remedy: LOST_DATA_REMEDY };
  }
  // If that peer has the wrong flag, the others continue as soon as it is corrected.
  if (clusterId !== founding.clusterId) {
    const reason = `it runs cluster ${hex(clusterId)}, but these flags would bootstrap cluster ${hex(founding.clusterId)}. To enter that cluster, stop this member and ${JOIN_ADVICE}. Otherwise give all members the same --initial-cluster and --initial-cluster-token`;
    return { kind: 'unknown', reason };
  }
  if (own.some(({ id }) => id === founding.localId))
    return { kind: 'unstarted', isPeerRunning: true };
  // A peer that has only just bootstrapped has not applied the initial membership yet.
  return {
    kind: 'unknown',
    reason: `it does not list this member; if it was removed, stop it and ${JOIN_ADVICE}`,
  };
}
