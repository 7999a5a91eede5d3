// Do all members hold the same? Three checks, each behind a flag of its own, as in etcd:
//
//   initial      before a member joins the others again: it does not start if they differ
//                (feature gate InitialCorruptCheck)
//   periodic     the leader hashes everything, and asks the others (`--corrupt-check-time`)
//   compactions  the leader compares the hashes that compactions have left: next to free (feature
//                gate CompactHashCheck, `--compact-hash-check-time`)
//
// Who differs gets the alarm CORRUPT, which closes the cluster for writes until people have looked.
// Source: etcd server/etcdserver/{corrupt,server}.go.

import { CORRUPTION_PATIENCE } from '../../base/limits.js';
import { hex, type MemberId, type Revision } from '../../base/units.js';
import { requestTimeoutMs } from '../../config/member-options.js';
import type { TimerHandle } from '../../host/host.js';
import type { AskPeer } from '../../peer/ports.js';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import {
  accusedByLeader,
  type CompactionVerdict,
  differsFromPeers,
  judgeCompaction,
  type OwnHash,
  WHOLE_CLUSTER,
} from './hash-verdicts.js';
import type { MaintainedMember } from './maintained-member.js';
import { askHashes, type PeerAnswered } from './peer-hashes.js';

export class CorruptionChecks {
  private readonly member: MaintainedMember;
  private readonly askPeer: AskPeer;
  private readonly timers = new Set<TimerHandle>();
  private isStopped = false;
  /** Compactions up to here were found equal on all members. */
  private checkedRevision: Revision = 0;
  /** Of this compaction members differed, and too few had told to say which. */
  private unclearRevision: Revision = 0;

  constructor(member: MaintainedMember, askPeer: AskPeer) {
    this.member = member;
    this.askPeer = askPeer;
  }

  start(): void {
    const { options, log, localId } = this.member;
    const periodMs = options.corruptCheckMs;
    if (periodMs > 0) {
      const interval = `${periodMs / 1000}s`;
      log.info('enabled corruption checking', { 'local-member-id': hex(localId), interval });
      this.repeat(periodMs, (done) => this.checkAll(done));
    }
    if (options.featureGates.CompactHashCheck)
      this.repeat(options.compactHashCheckMs, (done) => this.checkCompactions(done));
  }

  stop(): void {
    this.isStopped = true;
    for (const timer of this.timers) timer.cancel();
  }

  /** Before the member joins: `done` with what keeps it from that. */
  checkInitially(done: (complaint: string | undefined) => void): void {
    const { log, localId } = this.member;
    const local = { 'local-member-id': hex(localId) };
    log.info('starting initial corruption check', local);
    this.hash((own, tookMs) => {
      this.ask(own.hashRevision, tookMs, (peers) => {
        if (differsFromPeers(own, peers)) {
          const complaint = `${hex(localId)} found data inconsistency with peers`;
          log.error('checkInitialHashKV failed', { error: complaint });
          done(complaint);
          return;
        }
        log.info('initial corruption checking passed; no corruption', local);
        done(undefined);
      });
    });
  }

  /** One pass after the other, on the leader only. */
  private repeat(periodMs: number, pass: (done: () => void) => void): void {
    const timer = this.member.host.timers.after(periodMs, () => {
      this.timers.delete(timer);
      const next = (): void => {
        if (!this.isStopped) this.repeat(periodMs, pass);
      };
      if (this.member.isLeader()) pass(next);
      else next();
    });
    this.timers.add(timer);
  }

  // ---------------------------------------------------------------------------------- the checks

  private checkAll(done: () => void): void {
    const { log, localId: id } = this.member;
    this.hash((before, tookMs) => {
      this.ask(before.hashRevision, tookMs, (peers) => {
        this.member.read((refusal) => {
          if (refusal !== undefined) {
            log.warn('failed to check hash KV', { error: refusal.message });
            done();
            return;
          }
          this.hash((after) => {
            const accused = accusedByLeader({ id, before, after }, peers);
            if (accused !== undefined) this.accuse(accused, before.hashRevision);
            const checked = peers.filter(({ answer }) => typeof answer !== 'string').length;
            log.info('finished peer corruption check', { 'number-of-peers-checked': checked });
            done();
          });
        });
      });
    });
  }

  /** The newest first: an older one only if not all members could tell of it. */
  private checkCompactions(done: () => void): void {
    const { log, localId: id, state } = this.member;
    const hashes = [...state.store.storedHashes()]
      .filter(({ revision, isAnyLive }) => isAnyLive && revision > this.checkedRevision)
      .reverse();
    /** Every minute without a compaction would be a line that says nothing. */
    const end = (checked: number): void => {
      const fields = { 'number-of-hashes-checked': checked };
      if (hashes.length > 0) log.info('finished compaction hash check', fields);
      done();
    };
    const next = (position: number): void => {
      const stored = hashes[position];
      if (stored === undefined) {
        end(position);
        return;
      }
      this.ask(stored.revision, 0, (peers) => {
        if (peers.length === 0) {
          end(position);
          return;
        }
        const verdict = judgeCompaction({ id, ...stored }, peers);
        if (verdict.kind === 'different') {
          this.accuseAfter(verdict, stored.revision);
          end(position + 1);
        } else if (verdict.among === 'some') next(position + 1);
        else {
          this.checkedRevision = Math.max(this.checkedRevision, stored.revision);
          log.info('successfully checked hash on whole cluster', {
            'number-of-peers-checked': peers.length,
            revision: stored.revision,
            compactRevision: stored.compactRevision,
          });
          end(position + 1);
        }
      });
    };
    next(0);
  }

  /**
   * Where nobody can be named because a member has not told yet, the next pass decides: it may only
   * be late with its compaction. Then the alarm is for the whole cluster, as etcd's is at once.
   */
  private accuseAfter(
    { accused, among }: Extract<CompactionVerdict, { kind: 'different' }>,
    revision: Revision,
  ): void {
    for (const id of accused) this.accuse(id, revision);
    if (accused.length > 0) return;
    if (among === 'all' || this.unclearRevision === revision) this.accuse(WHOLE_CLUSTER, revision);
    else this.member.log.warn('compaction hashes differ; waiting for all members', { revision });
    this.unclearRevision = revision;
  }

  // ------------------------------------------------------------------------------ what they need

  private hash(done: (hash: OwnHash, tookMs: number) => void): void {
    const { clock } = this.member.host;
    const { store } = this.member.state;
    const startUs = clock.monotonicUs();
    const isAnyLive = store.keysCount > 0;
    store.hashNewest((result) => {
      const tookMs = (clock.monotonicUs() - startUs) / 1000;
      if (!this.isStopped) done({ ...result, isAnyLive }, tookMs);
    });
  }

  /** `tookMs`: this member needed so long for it. */
  private ask(
    revision: Revision,
    tookMs: number,
    done: (peers: readonly PeerAnswered[]) => void,
  ): void {
    const { log, clusterId, options, state } = this.member;
    const timeoutMs = requestTimeoutMs(options) + CORRUPTION_PATIENCE * tookMs;
    const question = { askPeer: this.askPeer, log, clusterId, timeoutMs };
    askHashes(question, { membership: state.membership, revision }, (peers) => {
      if (!this.isStopped) done(peers);
    });
  }

  private accuse(memberId: MemberId, revision: Revision): void {
    this.member.log.error('found hash mismatch', { 'member-id': hex(memberId), revision });
    const alarm = { action: AlarmAction.activate, memberId, alarm: AlarmType.corrupt };
    this.member.write(
      { kind: RequestKind.alarm, bytes: encodeAlarmRequest(alarm) },
      () => undefined,
    );
  }
}
