// Finds out which members are etcd-ts, for the requests that would damage a Go etcd member, and for
// --auto-reclaim, which also needs their quotas.
//
// A member can be replaced by another program only by a restart. So an answer holds while the peer
// connection lasts, and while the member is down.

import { fromUtf8 } from '../../base/bytes.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { AskPeer, PeerAnswer } from '../../peer/ports.js';
import { askMember } from '../consensus/ask-member.js';

/** On the peer port. Go etcd responds with 404. */
export const IMPLEMENTATION_PATH = '/members/implementation';
/** Of that response: the quota in bytes, negative without one. Release 1.0.0 does not send it. */
export const QUOTA_HEADER = 'X-Etcd-Ts-Quota-Bytes';
const TIMEOUT_MS = 1000;

export interface ImplementationsPorts {
  readonly log: Logger;
  readonly askPeer: AskPeer;
  readonly membership: () => Membership;
  readonly activeSinceUs: (id: MemberId) => number | undefined;
}

interface Report {
  readonly isEtcdTs: boolean;
  readonly quotaBytes: number | undefined;
}

interface Verdict {
  readonly isEtcdTs: boolean;
  /** Identifies the connection during which the member said so. */
  readonly activeSinceUs: number | undefined;
}

export function implementationText(id: MemberId): string {
  return `etcd-ts ${hex(id)}\n`;
}

export class Implementations {
  private readonly ports: ImplementationsPorts;
  private readonly verdicts = new Map<MemberId, Verdict>();
  /** Has each member that was asked while connected, or has responded. A failed request leaves the last report. */
  private readonly quotas = new Map<MemberId, number | undefined>();
  private waiting: ((areAllEtcdTs: boolean) => void)[] = [];

  constructor(ports: ImplementationsPorts) {
    this.ports = ports;
  }

  /** `done` is called at once if no member has to be asked. */
  check(done: (areAllEtcdTs: boolean) => void): void {
    if (this.waiting.push(done) > 1) return;
    const unknown = this.others().filter(({ id }) => this.verdictOf(id) === undefined);
    let pending = unknown.length + 1;
    const answered = (): void => {
      if (--pending > 0) return;
      const areAllEtcdTs = this.others().every(({ id }) => this.verdictOf(id) === true);
      for (const each of this.waiting.splice(0)) each(areAllEtcdTs);
    };
    for (const member of unknown) this.ask(member, answered);
    answered();
  }

  /** False until the member has responded. Asks a connected member that has not. */
  isGoEtcd(id: MemberId): boolean {
    this.refresh(id);
    return this.verdictOf(id) === false;
  }

  /**
   * The quota of each other voter: Infinity if it has none, 0 for release 1.0.0, and otherwise undefined if unknown.
   * Returns undefined while the first request to a connected voter is in flight.
   */
  voterQuotas(): (number | undefined)[] | undefined {
    const ids = this.others().flatMap(({ id, isLearner }) => (isLearner ? [] : id));
    for (const id of ids) this.refresh(id);
    const isPending = ids.some((id) => !this.quotas.has(id) && this.isConnected(id));
    return isPending ? undefined : ids.map((id) => this.quotas.get(id));
  }

  private refresh(id: MemberId): void {
    const isDue = this.verdictOf(id) === undefined && this.waiting.length === 0;
    if (isDue && this.isConnected(id)) this.check(() => undefined);
  }

  private isConnected(id: MemberId): boolean {
    return this.ports.activeSinceUs(id) !== undefined;
  }

  private others(): MemberRecord[] {
    const membership = this.ports.membership();
    return membership.members().filter(({ id }) => id !== membership.localId);
  }

  private verdictOf(id: MemberId): boolean | undefined {
    const verdict = this.verdicts.get(id);
    const sinceUs = this.ports.activeSinceUs(id);
    return sinceUs === undefined || sinceUs === verdict?.activeSinceUs
      ? verdict?.isEtcdTs
      : undefined;
  }

  private ask({ id, peerUrls: urls }: MemberRecord, done: () => void): void {
    const { log, askPeer } = this.ports;
    const activeSinceUs = this.ports.activeSinceUs(id);
    const parse = (answer: PeerAnswer): Report | undefined => reportOf(id, answer);
    const asking = { log, askPeer, timeoutMs: TIMEOUT_MS };
    askMember(asking, { urls, path: IMPLEMENTATION_PATH }, parse, (report) => {
      if (report === undefined) {
        this.verdicts.delete(id);
        if (activeSinceUs !== undefined) this.quotas.set(id, this.quotas.get(id));
      } else {
        this.verdicts.set(id, { isEtcdTs: report.isEtcdTs, activeSinceUs });
        this.quotas.set(id, report.quotaBytes);
      }
      done();
    });
  }
}

function reportOf(id: MemberId, answer: PeerAnswer): Report | undefined {
  if (answer.status === 404) return { isEtcdTs: false, quotaBytes: undefined };
  if (fromUtf8(answer.body) !== implementationText(id)) return undefined;
  const bytes = Number(answer.header(QUOTA_HEADER.toLowerCase()));
  return { isEtcdTs: true, quotaBytes: bytes < 0 ? Infinity : bytes || 0 };
}
