// Turns what the parts of continuous backup know into its metrics and its failure warning.

import type { BackupError } from '../host/object-store.js';
import type { BackupMetrics } from '../server/metrics/backup-metrics.js';
import type { Restorable } from './archive-check.js';
import type { HeldTimeline } from './other-timelines.js';
import type { BackedUpMember, BackupTarget } from './target.js';
import type { Position } from './timeline-writer.js';
import { TokenExpiry } from './token-expiry.js';

const WARNING_INTERVAL_MS = 30_000;

export interface BackupStatus {
  readonly isActive: boolean;
  readonly position: Position | undefined;
  /** For how long the member may have missed changes. */
  readonly lostMs: number;
  readonly isDamaged: boolean;
  readonly isRejected: boolean;
  readonly isAuditFailing: boolean;
  readonly restorable: Restorable | undefined;
  readonly held: readonly HeldTimeline[];
}

export class BackupHealth {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly metrics: BackupMetrics;
  private readonly token: TokenExpiry | undefined;
  private damagedSinceMs: number | undefined;
  /** Monotonic. */
  private behindSinceMs: number | undefined;
  private warningDueMs = 0;
  /** What the labeled series show. */
  private shown: { timelineId?: string | undefined; held?: readonly HeldTimeline[] } = {};

  constructor(member: BackedUpMember, target: BackupTarget, metrics: BackupMetrics) {
    this.member = member;
    this.target = target;
    this.metrics = metrics;
    const { tokenValidity } = target.store;
    this.token = tokenValidity && new TokenExpiry(tokenValidity, member.log, metrics);
  }

  update(status: BackupStatus): void {
    const { isActive, isDamaged, restorable } = status;
    const behindMs = Math.max(this.waitedMs(status.position), status.lostMs);
    const { metrics } = this;
    const { buffer, clock } = this.target;
    const nowMs = clock.wallMs();
    const point = restorable?.point;
    if (isDamaged) metrics.lastLoss.of('objects').value = nowMs / 1000;
    this.damagedSinceMs = isDamaged ? (this.damagedSinceMs ?? point?.timeMs ?? nowMs) : undefined;
    metrics.lag.value = Math.max(behindMs, nowMs - (this.damagedSinceMs ?? nowMs)) / 1000;
    metrics.active.value = Number(isActive);
    metrics.damaged.value = Number(isDamaged);
    metrics.rejected.value = Number(status.isRejected);
    metrics.auditFailing.value = Number(status.isAuditFailing);
    // Only the uploader confirms that it has missed nothing.
    const isCurrent = isActive && behindMs === 0 && point?.index === buffer.pointIndex;
    metrics.restorableTime.value = (isCurrent ? nowMs : (point?.timeMs ?? 0)) / 1000;
    metrics.restorableRevision.value = point?.revision ?? 0;
    metrics.restorableIndex.value = point?.index ?? 0;
    metrics.verified.value = Number(restorable?.isVerified ?? false);
    this.updateSeries(restorable?.timelineId, status.held);
    this.token?.check(nowMs);
  }

  /** The changes since that time are still missing. */
  onBase(timeMs: number): void {
    const { clock } = this.target;
    this.behindSinceMs = clock.monotonicMs() - Math.max(0, clock.wallMs() - timeMs);
  }

  onProgress(baseMs: number | undefined, isComplete: boolean): void {
    this.behindSinceMs = undefined;
    if (baseMs !== undefined) this.metrics.lastBase.value = baseMs / 1000;
    if (isComplete) this.metrics.lastSuccess.value = this.target.clock.wallMs() / 1000;
  }

  onLostTimeline(timeline: string): void {
    this.metrics.lastLoss.of('timeline').value = this.target.clock.wallMs() / 1000;
    this.member.log.warn(
      'the backup timeline of this member has disappeared from --backup-url, with all its restore points; check that the target is mounted and that nothing else deletes from it',
      { timeline },
    );
  }

  onFailure({ message }: BackupError): void {
    const nowMs = this.target.clock.monotonicMs();
    this.metrics.failures.value += 1;
    if (nowMs < this.warningDueMs) return;
    this.warningDueMs = nowMs + WARNING_INTERVAL_MS;
    this.member.log.warn('backup failed; retrying', {
      error: message,
      'lag-seconds': this.metrics.lag.value,
    });
  }

  /** For how long changes have waited for their upload. */
  private waitedMs(position: Position | undefined): number {
    const { buffer, clock } = this.target;
    const nowMs = clock.monotonicMs();
    if (position?.baseMs === undefined || position.tip.index < buffer.firstIndex)
      this.behindSinceMs ??= nowMs;
    else if (position.tip.index < buffer.pointIndex && this.behindSinceMs === undefined) {
      const waitedMs = clock.wallMs() - (buffer.timeAfter(position.tip.index) ?? clock.wallMs());
      this.behindSinceMs = nowMs - Math.max(0, waitedMs);
    }
    return nowMs - (this.behindSinceMs ?? nowMs);
  }

  private updateSeries(timelineId: string | undefined, held: readonly HeldTimeline[]): void {
    if (timelineId === this.shown.timelineId && held === this.shown.held) return;
    this.shown = { timelineId, held };
    const { metrics } = this;
    const { url } = this.target.options;
    metrics.restorableInfo.clear();
    metrics.held.clear();
    if (timelineId !== undefined) metrics.restorableInfo.of(timelineId, url).value = 1;
    for (const { reason, timeline, tip } of held)
      metrics.held.of(reason, timeline.id, url).value = tip.revision;
  }
}
