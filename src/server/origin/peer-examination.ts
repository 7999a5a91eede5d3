// One attempt to find out whether a peer began with the same data as this restored member.

import { isEtcdError } from '../../base/errors.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { Membership } from '../../cluster/membership.js';
import type { Asking, Question } from '../consensus/ask-member.js';
import { askHash, type PeerHash } from '../maintenance/peer-hashes.js';
import type { ReadAnswer } from '../requests/read.js';
import type { State } from '../state/state.js';
import {
  type Comparison,
  compareOrigins,
  hasAnyServed,
  hasServed,
  NOT_RESTORED,
} from './comparison.js';
import {
  ACCEPTED,
  BLOCKED,
  hasProvisional,
  isUnused,
  type Origin,
  PROVISIONAL,
} from './origin-file.js';
import { askReport, type PeerReport } from './peer-report.js';

/** A peer hashes its whole database before it responds. */
const HASH_TIMEOUT_MS = 600_000;

export interface RunningMember {
  state(): State;
  read(answer: ReadAnswer): void;
}

export interface ExaminationPorts extends Asking {
  readonly origin: Origin;
  readonly membership: () => Membership;
  /** The peer URLs that a member has sent in a request. They may be newer than the restored ones. */
  readonly announcedUrls: (id: MemberId) => readonly string[];
  /** How long a member that may be down can delay the acceptance of another. */
  readonly surveyMs: number;
  /** Undefined during boot. */
  readonly running: () => RunningMember | undefined;
}

export type Result =
  | Extract<Comparison, { kind: 'same' | 'different' }>
  | { readonly kind: 'unknown'; readonly reason: string };

const SAME: Result = { kind: 'same', state: ACCEPTED };
const OTHER_RESTORE: Result = {
  kind: 'different',
  reason: 'it continues another restore of the same snapshot',
};
const POSTPONED: Result = { kind: 'unknown', reason: 'a member that has served is compared first' };
const OLDER: Result = { kind: 'different', reason: NOT_RESTORED };
const EARLIER_RESTORE: Result = {
  kind: 'different',
  reason: `${NOT_RESTORED}, since it continues an earlier restore of the same snapshot`,
};

export class PeerExamination {
  private readonly ports: ExaminationPorts;
  private readonly peerId: MemberId;
  private done: ((result: Result) => void) | undefined;
  private pending: Question | undefined;

  constructor(ports: ExaminationPorts, peerId: MemberId, done: (result: Result) => void) {
    this.ports = ports;
    this.peerId = peerId;
    this.done = done;
  }

  /** `done` may run in this call. */
  start(): void {
    const peer = this.locate(this.peerId);
    const isRemoved = this.ports.membership().isRemoved(this.peerId);
    if (peer !== undefined && !isRemoved && this.ports.origin.peers[hex(peer.id)] === PROVISIONAL)
      this.compareCurrent(peer);
    else if (this.isInOwnLog()) this.end(SAME);
    else if (peer === undefined) this.consultCluster();
    else this.compareReport(peer, undefined);
  }

  cancel(): void {
    this.done = undefined;
    this.pending?.cancel();
  }

  /** A member that was added after the restore is known only by the URLs that it has announced. */
  private locate(id: MemberId): MemberRecord | undefined {
    const member = this.ports.membership().member(id);
    const peerUrls = [...new Set([...this.ports.announcedUrls(id), ...(member?.peerUrls ?? [])])];
    if (peerUrls.length === 0) return undefined;
    return { id, name: '', clientUrls: [], isLearner: false, ...member, peerUrls };
  }

  /** A log that comes from a provisional peer proves nothing. */
  private isInOwnLog(): boolean {
    const membership = this.ports.membership();
    const isTrusted = !hasProvisional(this.ports.origin);
    return (
      membership.isRemoved(this.peerId) ||
      (isTrusted && hasServed(membership.members(), this.peerId))
    );
  }

  /** With a hash, the report is newer: if it shows no leader, no write preceded the hash. */
  private compareReport(peer: MemberRecord, hash: PeerHash | undefined): void {
    const { origin, membership } = this.ports;
    const pair = { origin, localId: membership().localId, peerId: peer.id };
    this.report(peer, (report) => {
      if (typeof report === 'string') {
        if (membership().member(peer.id) === undefined) this.consultCluster();
        else this.findWitness(() => this.end({ kind: 'unknown', reason: report }));
        return;
      }
      const result = compareOrigins(pair, report, hash);
      if (result.kind === 'needs-hash') this.hash(peer, (found) => this.compareReport(peer, found));
      else if (result.kind === 'has-served') this.consultCluster();
      else if (result.kind === 'earlier-restore') this.findWitness(() => this.end(EARLIER_RESTORE));
      else if (result.kind === 'needs-log') this.consultLog(report);
      else if (result.kind === 'same' && isUnused(origin) && !hasAnyServed(report.members))
        this.preferHistory(result);
      else this.end(result);
    });
  }

  /** Once this member has caught up, a peer without a history of its own can only follow it. */
  private consultLog({ members }: PeerReport): void {
    const own = this.ports.membership();
    const hasLed = hasAnyServed(members);
    if (hasLed && hasServed(own.members(), own.localId) && !hasServed(members, own.localId))
      this.end(OTHER_RESTORE);
    else this.catchUp(() => this.end(this.isInOwnLog() || !hasLed ? SAME : OTHER_RESTORE));
  }

  /**
   * Two members that have never served would begin anew, and drop what a third has acknowledged since the
   * restore. So such a member is accepted first.
   */
  private preferHistory(result: Result): void {
    const { origin, membership, surveyMs } = this.ports;
    const { localId } = membership();
    const others = membership()
      .members()
      .filter(({ id }) => id !== localId && id !== this.peerId);
    const next = (): void => {
      const other = others.pop();
      if (other === undefined) {
        // Another examination may have accepted a peer meanwhile.
        this.end(origin.inherited === undefined ? result : POSTPONED);
        return;
      }
      const answered = (report: PeerReport | string): void => {
        const pair = { origin, localId, peerId: other.id };
        const hasHistory =
          typeof report !== 'string' &&
          hasServed(report.members, this.peerId) &&
          compareOrigins(pair, report).kind === 'same';
        if (hasHistory) this.end(POSTPONED);
        else next();
      };
      this.report(other, answered, surveyMs);
    };
    next();
  }

  /** A peer that has served since the restore is in the log, which a linearizable read completes. */
  private consultCluster(): void {
    this.findWitness(() =>
      this.catchUp(({ membership }) => {
        const isAdded =
          membership.member(this.peerId) !== undefined &&
          this.ports.origin.peers[hex(this.peerId)] === undefined;
        this.end(isAdded || this.isInOwnLog() ? SAME : OLDER);
      }),
    );
  }

  /** The peer may be the leader, without which this member cannot catch up. */
  private findWitness(otherwise: () => void): void {
    const { origin, membership } = this.ports;
    const witnesses = membership()
      .members()
      .filter(({ id }) => ![BLOCKED, PROVISIONAL].includes(origin.peers[hex(id)] ?? BLOCKED));
    const next = (): void => {
      const witness = witnesses.pop();
      if (witness === undefined) otherwise();
      else {
        this.report(witness, (report) =>
          this.confirms(witness, report) ? this.end(SAME) : next(),
        );
      }
    };
    next();
  }

  /** The witness may have been given another data directory since it was accepted. */
  private confirms(witness: MemberRecord, report: PeerReport | string): boolean {
    if (typeof report === 'string') return false;
    const isUnchanged =
      (report.origin?.nonce ?? ACCEPTED) === this.ports.origin.peers[hex(witness.id)];
    return isUnchanged && hasServed(report.members, this.peerId);
  }

  /** After a linearizable read, this member must have everything that the peer had before. */
  private compareCurrent(peer: MemberRecord): void {
    const reason = 'it has other data after the same log entries';
    this.hash(peer, (theirs) =>
      this.catchUp(({ store }) => {
        if (store.currentRevision < theirs.currentRevision) {
          this.end({ kind: 'different', reason });
          return;
        }
        // At the revision of a compaction, HashKV returns the hash from before that compaction.
        const isCurrent = store.currentRevision === theirs.currentRevision;
        const work = store.hashKv(isCurrent ? 0 : theirs.currentRevision, (own) => {
          if (isEtcdError(own) || own.compactRevision !== theirs.compactRevision)
            this.end({ kind: 'unknown', reason: 'the hashes are of different compactions' });
          else if (own.hash === theirs.hash || store.keysCount === 0) this.end(SAME);
          else this.end({ kind: 'different', reason });
        });
        this.pending = work ?? this.pending;
      }),
    );
  }

  private report(
    peer: MemberRecord,
    done: (report: PeerReport | string) => void,
    timeoutMs = this.ports.timeoutMs,
  ): void {
    const clusterId = hex(this.ports.membership().clusterId);
    this.pending = askReport(
      { ...this.ports, timeoutMs },
      (this.locate(peer.id) ?? peer).peerUrls,
      (report) =>
        done(
          typeof report === 'string' || report.clusterId === clusterId
            ? report
            : `it belongs to cluster ${report.clusterId}, so it was not restored with the same --initial-cluster and --initial-cluster-token`,
        ),
    );
  }

  private hash(member: MemberRecord, next: (hash: PeerHash) => void): void {
    const { clusterId } = this.ports.membership();
    const question = { ...this.ports, clusterId, timeoutMs: HASH_TIMEOUT_MS };
    this.pending = askHash(question, { member, revision: 0 }, (hash) =>
      typeof hash === 'string' ? this.end({ kind: 'unknown', reason: hash }) : next(hash),
    );
  }

  private catchUp(next: (state: State) => void): void {
    const running = this.ports.running();
    const reason = 'it has served before, and no quorum confirms that this was after the restore';
    if (running === undefined) this.end({ kind: 'unknown', reason });
    else {
      running.read((error) => {
        if (error !== undefined) this.end({ kind: 'unknown', reason });
        else if (this.done !== undefined) next(running.state());
      });
    }
  }

  private end(result: Result): void {
    const { done } = this;
    this.done = undefined;
    done?.(result);
  }
}
