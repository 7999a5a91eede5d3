// Finds out which members are etcd-ts, for the requests that would damage a Go etcd member and for --auto-reclaim.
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
const TIMEOUT_MS = 1000;

export interface ImplementationsPorts {
  readonly log: Logger;
  readonly askPeer: AskPeer;
  readonly membership: () => Membership;
  readonly activeSinceUs: (id: MemberId) => number | undefined;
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
    const verdict = this.verdictOf(id);
    const isDue = verdict === undefined && this.waiting.length === 0;
    if (isDue && this.ports.activeSinceUs(id) !== undefined) this.check(() => undefined);
    return verdict === false;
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
    const parse = ({ status, body }: PeerAnswer): boolean | undefined =>
      status === 404 ? false : fromUtf8(body) === implementationText(id) || undefined;
    const asking = { log, askPeer, timeoutMs: TIMEOUT_MS };
    askMember(asking, { urls, path: IMPLEMENTATION_PATH }, parse, (isEtcdTs) => {
      if (isEtcdTs === undefined) this.verdicts.delete(id);
      else this.verdicts.set(id, { isEtcdTs, activeSinceUs });
      done();
    });
  }
}
