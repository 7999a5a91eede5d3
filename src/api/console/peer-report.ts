// The state of all members as one member sees it. It needs no quorum: the membership and the alarms
// are local, and the peers are queried on their peer URLs, only while a console is open.

import { fromUtf8 } from '../../base/bytes.js';
import { CONSOLE_PEER_TIMEOUT_MS } from '../../base/limits.js';
import { hex, type MemberId } from '../../base/units.js';
import { SERVER_VERSION, versionText } from '../../base/version.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { PeerAnswer } from '../../peer/ports.js';
import { askMember } from '../../server/consensus/ask-member.js';
import type { ClusterReport, MemberReport, MemberStatus } from '../../wire/console-messages.js';
import { AlarmType } from '../../wire/gen/etcdserverpb.js';
import type { ConsoleServer } from '../server-views.js';
import type { MetricHistory } from './metric-history.js';

/** Bounds how often open consoles make a member query its peers. */
const CONSOLE_REPORT_CACHE_MS = 250;

export const PEER_STATUS_PATH = '/members/console/status';

type Probe = Pick<MemberReport, 'isReachable' | 'error' | 'status'>;

export function localStatus(server: ConsoleServer): MemberStatus {
  const { backend, membership, store } = server.state;
  return {
    id: String(server.localId),
    version: versionText(SERVER_VERSION),
    leader: String(server.lead),
    term: server.term,
    revision: store.currentRevision,
    raftIndex: server.committedIndex,
    appliedIndex: server.appliedIndex,
    dbSize: backend.sizeBytes(),
    dbSizeInUse: backend.sizeInUseBytes(),
    dbSizeQuota: server.quotaBytesShown,
    isReadReplica: server.replica !== undefined && membership.isLocalLearner(),
    memberIds: membership.members().map(({ id }) => String(id)),
    metrics: server.metrics.registry.diagnostic.page().replace(/^#.*\n/gm, ''),
  };
}

/** Addresses a request to one member. A browser cannot add this header to a cross-site request. */
export function recipientHeader(server: ConsoleServer, id: MemberId): [string, string] {
  return ['x-etcd-console-member', `${hex(server.clusterId)}/${hex(id)}`];
}

export class PeerReport {
  private readonly server: ConsoleServer;
  private readonly history: MetricHistory;
  private readonly waiting: ((report: ClusterReport) => void)[] = [];
  private readonly respondedUs = new Map<MemberId, number>();
  private cached: ClusterReport | undefined;

  constructor(server: ConsoleServer, history: MetricHistory) {
    this.server = server;
    this.history = history;
  }

  /** Any number of callers share one round of queries. */
  get(done: (report: ClusterReport) => void): void {
    if (this.cached !== undefined) done(this.cached);
    else if (this.waiting.push(done) === 1) this.collect();
  }

  private collect(): void {
    const { server } = this;
    const records = server.state.membership.members();
    const alarms = server.state.alarms.list(AlarmType.none).map(({ memberId, alarm }) => ({
      memberId: String(memberId),
      kind: ['NONE', 'NOSPACE', 'CORRUPT'][alarm] ?? String(alarm),
    }));
    const members: MemberReport[] = [];
    for (const record of records) {
      this.probe(record, (probe) => {
        if (members.push(this.describe(record, probe)) < records.length) return;
        const nowMs = Math.floor(server.host.clock.wallUs() / 1000);
        const ids = { localId: String(server.localId), clusterId: String(server.clusterId) };
        const report = { ...ids, nowMs, members, alarms };
        this.cached = report;
        server.host.timers.after(CONSOLE_REPORT_CACHE_MS, () => {
          this.cached = undefined;
        });
        for (const done of this.waiting.splice(0)) done(report);
      });
    }
  }

  private probe({ id, peerUrls }: MemberRecord, done: (probe: Probe) => void): void {
    const { server } = this;
    if (id === server.localId) {
      done({ isReachable: true, status: localStatus(server) });
      return;
    }
    askMember(
      { askPeer: server.askPeer, log: server.log, timeoutMs: CONSOLE_PEER_TIMEOUT_MS },
      { urls: peerUrls, path: PEER_STATUS_PATH, headers: [recipientHeader(server, id)] },
      (response) => this.parse(id, response),
      (probe, error) => done(probe ?? { isReachable: false, error }),
    );
  }

  private parse(id: MemberId, response: PeerAnswer): Probe | undefined {
    // Go etcd lacks the route, but so does any other web server: the Raft connection decides.
    if (response.status === 404) {
      return this.server.isConnectedTo(id) ? { isReachable: true } : undefined;
    }
    const status = jsonOf<MemberStatus>(response);
    return status?.id === String(id) ? { isReachable: true, status } : undefined;
  }

  private describe(record: MemberRecord, probe: Probe): MemberReport {
    const { id, name, peerUrls, clientUrls, isLearner } = record;
    const nowUs = this.server.host.clock.monotonicUs();
    if (probe.isReachable) this.respondedUs.set(id, nowUs);
    const contactUs = Math.max(
      this.respondedUs.get(id) ?? -1,
      this.history.lastContactUs(hex(id)) ?? -1,
    );
    const lastContactAgoMs = contactUs < 0 ? undefined : Math.round((nowUs - contactUs) / 1000);
    return { id: String(id), name, peerUrls, clientUrls, isLearner, lastContactAgoMs, ...probe };
  }
}

export function jsonOf<Message>({ body }: PeerAnswer): Message | undefined {
  try {
    return JSON.parse(fromUtf8(body)) ?? undefined;
  } catch {
    return undefined;
  }
}
