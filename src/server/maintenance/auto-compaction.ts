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
import { RevisionAges } from '../reclaim/revision-ages.js';
import type { MaintainedMember } from './maintained-member.js';
import type { RetentionFile } from './retention-file.js';

const HOUR_MS = 3_600_000;
const TICKS = 10;
const SAVED_NOTES = 100;
/** The notes are saved whenever the uptime has grown by this share, which a restart then loses. */
const SAVE_SHARE = 0.2;
const SAVE_MS_MIN = 200;
const SAVE_MS_MAX = 60_000;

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
  private readonly file: RetentionFile;
  private readonly retention: Retention;
  private readonly tickMs: number;
  private timer: TimerHandle | undefined;
  private isProposing = false;
  /** Of the last compaction that was made, or was made before. */
  private lastRevision: Revision = 0;

  // By time.
  private readonly ages: RevisionAges;
  private saveTimer: TimerHandle | undefined;
  private lastSuccessUs = Number.NEGATIVE_INFINITY;

  constructor(member: MaintainedMember, file: RetentionFile, retention: Retention) {
    this.member = member;
    this.file = file;
    this.retention = retention;
    const periodMs = retention.kind === 'periodic' ? retention.periodMs : 0;
    this.tickMs =
      retention.kind === 'periodic'
        ? Math.min(periodMs, HOUR_MS) / TICKS
        : AUTO_COMPACTION_REVISIONS_MS;
    this.ages = new RevisionAges(member.host.clock, periodMs + this.tickMs);
  }

  start(): void {
    const { retention, member } = this;
    if (retention.kind === 'periodic') {
      const saved = this.file.load().filter(({ id }) => id <= member.state.store.currentRevision);
      for (const { id, ageMs } of saved) this.ages.note({ revision: id, ageMs });
      this.saveLater(retention.periodMs, 0);
    }
    this.tickLater();
  }

  stop(): void {
    this.timer?.cancel();
    this.saveTimer?.cancel();
    this.file.close();
  }

  /** Discards what is older than the retention, whether or not the timer is due. */
  compactNow(): void {
    const { retention, member } = this;
    if (retention.kind === 'revision')
      this.compact(member.state.store.currentRevision - retention.revisions);
    else this.compact(this.ages.revisionAt(retention.periodMs));
  }

  private tickLater(): void {
    this.ages.note({ revision: this.member.state.store.currentRevision, ageMs: 0 });
    this.timer = this.member.host.timers.after(this.tickMs, () => {
      this.tick();
      this.tickLater();
    });
  }

  private saveLater(periodMs: number, uptimeMs: number): void {
    const delayMs = Math.min(SAVE_MS_MAX, Math.max(SAVE_MS_MIN, Math.ceil(SAVE_SHARE * uptimeMs)));
    this.saveTimer = this.member.host.timers.after(delayMs, () => {
      const ages = this.ages.list(periodMs / SAVED_NOTES);
      this.file.save(ages.map(({ revision, ageMs }) => ({ id: revision, ageMs })));
      // The next restart may come before the first tick.
      if (uptimeMs < this.tickMs) this.tick();
      this.saveLater(periodMs, uptimeMs + delayMs);
    });
  }

  private tick(): void {
    const { retention, member, ages } = this;
    if (retention.kind === 'revision') {
      this.compactNow();
      return;
    }
    const { periodMs } = retention;
    const sinceMs = (member.host.clock.monotonicUs() - this.lastSuccessUs) / 1000;
    if (sinceMs < Math.min(periodMs, HOUR_MS)) return;
    this.compact(ages.revisionAt(periodMs + this.tickMs) ?? ages.revisionAt(periodMs));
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
