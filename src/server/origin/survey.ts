// Asks the peers that send no history: Go etcd, earlier releases, and members that are still starting.
//
// It runs only until this member has had a leader, and after a restore until every restored member has served. A
// member publishes its client URLs through Raft before it serves, and a restore clears them. So a member
// list shows who has served since that list's cluster began.

import { assert } from '../../base/assert.js';
import { isEtcdError } from '../../base/errors.js';
import type { Logger } from '../../base/log.js';
import { hex, type MemberId } from '../../base/units.js';
import type { MemberRecord } from '../../cluster/member-record.js';
import type { MemberOptions } from '../../config/member-options.js';
import type { Host } from '../../host/host.js';
import type { AskPeer } from '../../peer/ports.js';
import type { Question } from '../consensus/ask-member.js';
import { askHash, type PeerHash } from '../maintenance/peer-hashes.js';
import type { ReadAnswer } from '../requests/read.js';
import type { State } from '../state/state.js';
import { hasHadLeader, type Standing } from './comparison.js';
import { MAYBE_UNRESTORED, UNCOMPARED, UNCOMPARED_HINT } from './messages.js';
import { askReport, LOADING, type PeerReport } from './peer-report.js';

/** A peer hashes its whole database before it responds. */
const HASH_TIMEOUT_MS = 600_000;
/** So it gets this many times as long to rest. */
const REST_FACTOR = 4;
const PAUSE_MS = 100;

export interface SurveyPorts {
  readonly host: Host;
  readonly log: Logger;
  readonly options: MemberOptions;
  readonly askPeer: AskPeer;
  readonly state: () => State;
  readonly read: (answer: ReadAnswer) => void;
  readonly isConnected: (id: MemberId) => boolean;
  readonly own: () => Standing;
  readonly lead: () => MemberId;
  /** Undefined until the peer has connected. */
  readonly standingOf: (id: MemberId) => Standing | 'none' | undefined;
  readonly onDifferent: (id: MemberId, reason: string, revision?: number) => void;
}

export class Survey {
  private readonly ports: SurveyPorts;
  private readonly startUs: number;
  private readonly questions = new Map<MemberId, Question>();
  /** Each peer's latest response. */
  private readonly reports = new Map<MemberId, PeerReport | string | undefined>();
  /** `provisional`: its revision may come from later writes, which shows once this member has applied them. */
  private readonly accepted = new Map<MemberId, 'same' | 'provisional'>();
  /** 0 unless this member's history begins with a restore. */
  private readonly restoredRevision: number;
  private confirmation: Question | undefined;
  private isOver = false;

  constructor(ports: SurveyPorts) {
    this.ports = ports;
    this.startUs = ports.host.clock.monotonicUs();
    this.restoredRevision = ports.state().backend.history().origin?.revision ?? 0;
  }

  /** HOT: bench/load. Whether the peer is not known to have the restored data. */
  blocks(id: MemberId): boolean {
    if (this.restoredRevision === 0 || this.accepted.has(id)) return false;
    const { state, own, lead, standingOf } = this.ports;
    const { membership } = state();
    const theirs = standingOf(id);
    if (typeof theirs === 'object' && (theirs.history.origin || theirs.commit.index === 0))
      return false;
    const member = membership.member(id);
    if (member !== undefined && member.clientUrls.length > 0) return false;
    const standing = own();
    // A member that was added after the restore has no name yet, and gets its data from a leader.
    if (member !== undefined) return member.name !== '' || !hasHadLeader(standing);
    // The old cluster may have had more members, but a leader may also have been added meanwhile.
    const isSuspect = !hasHadLeader(standing) || (lead() !== 0n && lead() !== id);
    return isSuspect && membership.removedIds().length === 0;
  }

  /** Whether a peer has served, or is loading its data. `orUnknown`: or has not responded yet. */
  awaitsPeer(orUnknown: boolean): boolean {
    const { host, options, isConnected, standingOf } = this.ports;
    const isEarly = host.clock.monotonicUs() - this.startUs < options.electionTimeoutMs * 1000;
    return this.others().some(({ id, isLearner }) => {
      const report = this.reports.get(id);
      if (!this.needsReport(id)) return false;
      if (typeof report === 'object') return hasAnyServed(report.members);
      const isUnknown = !isLearner && (!isConnected(id) || standingOf(id) === 'none');
      return report === LOADING || (orUnknown && isEarly && isUnknown);
    });
  }

  tick(): void {
    if (this.isOver) return;
    const others = this.others();
    if (hasHadLeader(this.ports.own()) && !others.some(({ id }) => this.blocks(id))) return;
    for (const peer of others) {
      const isAsked = this.restoredRevision > 0 || this.needsReport(peer.id);
      if (isAsked && !this.questions.has(peer.id)) this.ask(peer);
    }
  }

  /** Calls `done`, possibly at once, with a provisional peer that has other data after the same entries. */
  confirm(done: (different?: MemberId) => void, attempt = 0): void {
    const { host, read } = this.ports;
    const peers = this.others().filter(({ id }) => this.accepted.get(id) === 'provisional');
    const peer = peers.at(attempt % peers.length);
    if (peer === undefined) {
      done();
      return;
    }
    const again = (): void => {
      if (this.isOver) return;
      this.confirmation = host.timers.after(PAUSE_MS, () => this.confirm(done, attempt + 1));
    };
    const compare = (theirs: PeerHash): void =>
      this.compareHash(theirs, (result) => {
        if (result === 'unknown') again();
        else done(result === 'same' ? undefined : peer.id);
      });
    this.confirmation = this.hash(peer, (theirs) => {
      if (typeof theirs === 'string') again();
      else read((error) => (error || this.isOver ? again() : compare(theirs)));
    });
  }

  stop(): void {
    this.isOver = true;
    this.confirmation?.cancel();
    for (const question of this.questions.values()) question.cancel();
  }

  private others(): MemberRecord[] {
    const { membership } = this.ports.state();
    return membership.members().filter(({ id }) => id !== membership.localId);
  }

  private needsReport(id: MemberId): boolean {
    const { standingOf, isConnected } = this.ports;
    return standingOf(id) === 'none' || !isConnected(id);
  }

  private ask(peer: MemberRecord): void {
    const { host, options, log } = this.ports;
    const { id } = peer;
    const startUs = host.clock.monotonicUs();
    const rest = (): void => {
      const tookMs = (host.clock.monotonicUs() - startUs) / 1000;
      const leastMs = hasHadLeader(this.ports.own()) ? options.electionTimeoutMs / 2 : PAUSE_MS;
      const pauseMs = Math.min(leastMs + REST_FACTOR * tookMs, 2 * options.electionTimeoutMs);
      this.questions.set(
        id,
        host.timers.after(pauseMs, () => this.questions.delete(id)),
      );
    };
    const asking = { ...this.ports, timeoutMs: options.electionTimeoutMs };
    const question = askReport(asking, peer.peerUrls, (report) => {
      const isFirst = !this.reports.has(id);
      this.reports.set(id, report);
      if (typeof report === 'object') this.examine(peer, report, rest);
      else {
        if (isFirst && this.blocks(id))
          log.warn(UNCOMPARED, { 'remote-peer-id': hex(id), hint: UNCOMPARED_HINT });
        rest();
      }
    });
    this.questions.set(id, question);
  }

  private examine(peer: MemberRecord, report: PeerReport, done: () => void): void {
    const { clusterId, members, standing } = report;
    const { own, state, onDifferent, isConnected } = this.ports;
    const hasServed = (id: MemberId): boolean =>
      members.some((one) => one.id === id && one.clientUrls.length > 0);
    if (clusterId !== state().membership.clusterId) {
      // A restore may change the cluster ID. After a bootstrap, only the flags can be wrong.
      if (this.restoredRevision === 0) this.reports.delete(peer.id);
      else
        onDifferent(peer.id, `its peer URL leads to cluster ${hex(clusterId)}`, standing?.revision);
      done();
    } else if (!this.blocks(peer.id)) {
      // A peer of this history vouches for those that have served with it.
      if (isConnected(peer.id) && this.accepted.get(peer.id) !== 'provisional')
        for (const { id } of members)
          if (hasServed(id) && this.blocks(id)) this.accepted.set(id, 'same');
      done();
    } else if (standing?.history.origin !== undefined) done();
    else if (hasServed(hasHadLeader(own()) ? peer.id : state().membership.localId)) {
      onDifferent(peer.id, MAYBE_UNRESTORED, standing?.revision);
      done();
    } else {
      const question = this.hash(peer, (theirs) => {
        if (typeof theirs === 'string') done();
        else this.compareRestored(peer.id, theirs, hasAnyServed(members), done);
      });
      this.questions.set(peer.id, question);
    }
  }

  private compareRestored(id: MemberId, theirs: PeerHash, hasLed: boolean, done: () => void): void {
    assert(this.restoredRevision > 0, 'only a restored member admits a peer by its data');
    const revision = theirs.currentRevision;
    const end = (difference?: string, state: 'same' | 'provisional' = 'same'): void => {
      if (difference === undefined) this.accepted.set(id, state);
      else this.ports.onDifferent(id, difference, revision);
      done();
    };
    // Go etcd looks the same whether it joins without data, or has bootstrapped without a restore.
    if (revision <= 1) end();
    else if (hasLed && revision > this.restoredRevision) end(undefined, 'provisional');
    else if (revision !== this.restoredRevision)
      end(`they were restored at revisions ${revision} and ${this.restoredRevision}`);
    else {
      // Separate snapshots of equal data may be compacted differently.
      const reason = `they were restored with other keys at revision ${revision}`;
      this.compareHash(theirs, (result) => end(result === 'different' ? reason : undefined));
    }
  }

  private hash(member: MemberRecord, done: (hash: PeerHash | string) => void): Question {
    const { clusterId } = this.ports.state().membership;
    const question = { ...this.ports, clusterId, timeoutMs: HASH_TIMEOUT_MS };
    return askHash(question, { member, revision: 0 }, done);
  }

  private compareHash(
    theirs: PeerHash,
    done: (result: 'same' | 'different' | 'unknown') => void,
  ): void {
    const { store } = this.ports.state();
    if (store.currentRevision < theirs.currentRevision) {
      done('different');
      return;
    }
    // At the revision of a compaction, HashKV returns the hash from before that compaction.
    const isCurrent = store.currentRevision === theirs.currentRevision;
    store.hashKv(isCurrent ? 0 : theirs.currentRevision, (own) => {
      if (this.isOver) return;
      if (isEtcdError(own) || own.compactRevision !== theirs.compactRevision) done('unknown');
      else done(own.hash === theirs.hash || store.keysCount === 0 ? 'same' : 'different');
    });
  }
}

function hasAnyServed(members: readonly MemberRecord[]): boolean {
  return members.some(({ clientUrls }) => clientUrls.length > 0);
}
