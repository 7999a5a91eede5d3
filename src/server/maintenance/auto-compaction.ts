// Compactions that nobody asks for: the leader keeps the history of so much time, or of so many
// revisions (`--auto-compaction-mode`, `--auto-compaction-retention`).
//
// By time: every tenth of the period (of an hour, if that is shorter) the revision of the moment is
// noted. When the oldest one is as old as the period, it becomes the compact revision; then again
// each period, or each hour. By count: every five minutes. Every member keeps notes, so that a new
// leader goes on where the old one was. Source: etcd server/etcdserver/api/v3compactor.
//
// Unlike Go etcd, it keeps the notes across a restart, and does not wait for its timer when the
// database nears the quota.

import { fail } from '../../base/assert.js';
import { type EtcdError, Errors, isEtcdError } from '../../base/errors.js';
import { AUTO_COMPACTION_REVISIONS_MS } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import type { Retention } from '../../config/member-options.js';
import { encodeCompactionRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import { type HistoryAges, HOUR_MS } from './history-ages.js';
import type { MaintainedMember } from './maintained-member.js';

export function proposeCompaction(
  member: MaintainedMember,
  { revision, endsWithTerm }: { readonly revision: Revision; readonly endsWithTerm: boolean },
  done: (refusal: EtcdError | undefined) => void,
): void {
  const bytes = encodeCompactionRequest({ revision, physical: false });
  member.write({ kind: RequestKind.compaction, bytes, endsWithTerm }, (outcome) => {
    if (isEtcdError(outcome)) done(outcome);
    else if (outcome.kind === 'compaction') done(outcome.refusal);
    else fail('a compaction must return a compaction result');
  });
}

export class AutoCompaction {
  private readonly member: MaintainedMember;
  private readonly retention: Retention;
  private timer: TimerHandle | undefined;
  private isProposing = false;
  /** Of the last compaction that was made, or was made before. */
  private lastRevision: Revision = 0;

  // By time.
  private readonly ages: HistoryAges;
  private lastSuccessUs = Number.NEGATIVE_INFINITY;

  constructor(member: MaintainedMember, ages: HistoryAges, retention: Retention) {
    this.member = member;
    this.ages = ages;
    this.retention = retention;
  }

  start(): void {
    if (this.retention.kind === 'revision') this.countLater();
  }

  stop(): void {
    this.timer?.cancel();
  }

  /** Discards what is older than the retention, whether or not the timer is due. */
  compactNow(): void {
    const { retention, member } = this;
    if (retention.kind === 'revision')
      this.compact(member.state.store.currentRevision - retention.revisions);
    else this.compact(this.ages.revisionAt(retention.periodMs));
  }

  private countLater(): void {
    this.timer = this.member.host.timers.after(AUTO_COMPACTION_REVISIONS_MS, () => {
      this.compactNow();
      this.countLater();
    });
  }

  /** Call it with each tick of the ages. */
  tick(): void {
    const { retention, member, ages } = this;
    if (retention.kind === 'revision') return;
    const { periodMs } = retention;
    const sinceMs = (member.host.clock.monotonicUs() - this.lastSuccessUs) / 1000;
    if (sinceMs < Math.min(periodMs, HOUR_MS)) return;
    this.compact(ages.revisionAt(periodMs + ages.tickMs) ?? ages.revisionAt(periodMs));
  }

  private compact(revision: Revision = 0): void {
    const { member } = this;
    const { host, log } = member;
    if (revision <= this.lastRevision || this.isProposing || !member.isLeader()) return;
    this.isProposing = true;
    const startUs = host.clock.monotonicUs();
    const name = `auto ${this.retention.kind} compaction`;
    const fields = { revision, ...this.retention };
    log.info(`starting ${name}`, fields);
    proposeCompaction(member, { revision, endsWithTerm: false }, (refusal) => {
      if (refusal === undefined || refusal === Errors.compacted) {
        this.lastRevision = revision;
        this.lastSuccessUs = startUs;
        log.info(`completed ${name}`, fields);
      } else log.warn(`failed ${name}`, { ...fields, error: refusal.message });
      this.isProposing = false;
    });
  }
}
