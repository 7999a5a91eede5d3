// Continuous backup of one member: schedules surveys, segments, base snapshots and retention.
//
// Surveys and segments run one at a time. A base and the retention after it run beside them, so
// that they do not widen the loss window. Nothing here delays the apply loop: if the change buffer
// overflows, the timeline ends, and a new one begins with a new base.

import { EMPTY_BYTES, utf8 } from '../../base/bytes.js';
import {
  BACKUP_FLUSH_MS,
  BACKUP_RETRY_MS,
  BACKUP_RETRY_MS_MAX,
  BACKUP_SEGMENT_BYTES,
  BACKUP_STOP_MS,
  BACKUP_SURVEY_MS,
} from '../../base/limits.js';
import { hex } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import { BackupError } from '../../host/object-store.js';
import {
  type Link,
  type Point,
  segmentName,
  type TimelineSettings,
  timelineId,
  timelineObjectName,
} from '../../storage/archive/names.js';
import { expireBefore } from '../../storage/archive/retention.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { BackupMetrics } from '../metrics/backup-metrics.js';
import { BaseUpload } from './base-upload.js';
import { ContactProbe } from './contact-probe.js';
import { type Findings, Survey } from './survey.js';
import { type BackedUpMember, type BackupTarget, catchUp, wallMs } from './target.js';
import { UploaderRole } from './uploader-role.js';

const TICK_MS = 100;
const WARNING_INTERVAL_MS = 30_000;

interface Position {
  readonly timelineId: string;
  tip: Link;
  /** When the newest base was taken. Without one, the timeline cannot be restored yet. */
  baseMs: number | undefined;
}

export class Backup {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly metrics: BackupMetrics;
  private readonly survey: Survey;
  private readonly role: UploaderRole;
  private readonly contact: ContactProbe;
  /** The earliest monotonic time for each activity. */
  private readonly dueMs = { retry: 0, survey: 0, flush: 0, base: 0, warning: 0 };
  private position: Position | undefined;
  private base: BaseUpload | undefined;
  private baseFailures = 0;
  private behindSinceMs: number | undefined;
  private isBusy = false;
  private isClosed = false;
  private ticker: TimerHandle | undefined;
  private stopping: { readonly index: number; readonly endMs: number; done(): void } | undefined;

  constructor(member: BackedUpMember, target: BackupTarget, metrics: BackupMetrics) {
    this.member = member;
    this.target = target;
    this.metrics = metrics;
    this.survey = new Survey(member, target);
    this.role = new UploaderRole(member);
    this.contact = new ContactProbe(member, (error) => {
      if (!this.isClosed) this.report(error);
    });
  }

  start(): void {
    this.ticker = this.member.host.timers.after(TICK_MS, () => this.start());
    this.step();
  }

  /** Uploads what has been applied, unless the target fails or is too slow. */
  stop(done: () => void): void {
    this.stopping = {
      index: this.target.buffer.pointIndex,
      endMs: this.nowMs + BACKUP_STOP_MS,
      done,
    };
    if (this.ticker === undefined || this.isClosed) this.close();
    else this.step();
  }

  close(): void {
    const { stopping } = this;
    this.stopping = undefined;
    this.isClosed = true;
    this.ticker?.cancel();
    this.base?.cancel('the member is stopping');
    this.target.store.close();
    stopping?.done();
  }

  private get nowMs(): number {
    return this.member.host.clock.monotonicUs() / 1000;
  }

  private get isPending(): boolean {
    return this.position === undefined || this.position.tip.index < this.target.buffer.pointIndex;
  }

  private step(): void {
    if (this.isClosed) return;
    const { buffer } = this.target;
    buffer.skipTo(this.member.appliedIndex);
    if (this.role.followLeadership(this.isPending)) this.dueMs.survey = 0;
    this.base?.protectQuota();
    const { position } = this;
    const tip = position && { timelineId: position.timelineId, index: position.tip.index };
    if (this.base?.completeAfter(tip)) this.dueMs.flush = 0;
    this.contact.step(this.nowMs, this.role.isActive);
    this.updateMetrics();
    if (this.mayStop()) this.close();
    else if (!this.isBusy && this.nowMs >= this.dueMs.retry) this.startWork();
  }

  private mayStop(): boolean {
    const { stopping, position, nowMs } = this;
    if (stopping === undefined) return false;
    if (!this.role.isActive || nowMs >= stopping.endMs || nowMs < this.dueMs.retry) return true;
    return position?.baseMs !== undefined && position.tip.index >= stopping.index;
  }

  private startWork(): void {
    const { position, nowMs, dueMs } = this;
    const { buffer } = this.target;
    const hasGap = position !== undefined && position.tip.index < buffer.firstIndex;
    if (buffer.pointIndex === 0) this.proposePoint();
    else if (nowMs >= dueMs.survey || (hasGap && this.role.isActive)) this.runSurvey();
    else if (position !== undefined && this.role.isActive) {
      const isLarge = buffer.bytesAfter(position.tip.index) >= BACKUP_SEGMENT_BYTES / 2;
      const isDue = isLarge || nowMs >= dueMs.flush || this.stopping !== undefined;
      if (this.isPending && isDue) this.uploadSegment(position);
      if (this.isBaseDue(position)) this.uploadBase(position);
    }
  }

  /** Occupies the lane of surveys and segments until the returned callback is called. */
  private task<Result>(next: (result: Result) => void): (result: Result | BackupError) => void {
    this.isBusy = true;
    return (result) => {
      this.isBusy = false;
      if (this.isClosed) return;
      if (result instanceof BackupError) {
        this.report(result);
        this.role.onFailure();
        this.dueMs.retry = this.nowMs + BACKUP_RETRY_MS;
        // A failed upload may have been stored.
        this.dueMs.survey = 0;
      } else next(result);
      this.step();
    };
  }

  /** An idle member has no point after a received snapshot. Listing the alarms logs one. */
  private proposePoint(): void {
    const done = this.task<undefined>(() => undefined);
    this.member.write({ kind: RequestKind.alarm, bytes: EMPTY_BYTES }, () => {
      this.dueMs.retry = this.nowMs + BACKUP_RETRY_MS;
      done(undefined);
    });
  }

  private runSurvey(): void {
    const before = this.position;
    const wasUploadingBase = this.base !== undefined;
    const surveyed = ({ match, nextNumber }: Findings): void => {
      this.dueMs.survey = this.nowMs + BACKUP_SURVEY_MS;
      this.position = undefined;
      if (match !== undefined) {
        const { id, bases } = match.timeline;
        // The listing may predate the end of that upload.
        const knownMs = wasUploadingBase && before?.timelineId === id ? before.baseMs : undefined;
        this.position = { timelineId: id, tip: match.tip, baseMs: knownMs ?? bases.at(-1)?.timeMs };
        if (match.hasOtherWriter || !this.isPending) this.onProgress(this.position);
      }
      this.role.onSurvey(this.isPending, match?.hasOtherWriter ?? false);
      // A base in flight finishes first, so that even a target that never keeps up receives bases.
      if (match !== undefined || !this.role.isActive || this.base !== undefined) return;
      catchUp(
        this.member,
        this.task(() => this.beginTimeline(nextNumber)),
      );
    };
    this.survey.run(this.task(surveyed));
  }

  private beginTimeline(number: number): void {
    const { member, target } = this;
    const tip = target.buffer.newestPoint();
    if (tip === undefined) return;
    const id = timelineId(number, hex(member.clusterId), target.nonce());
    const { heartbeatIntervalMs, electionTimeoutMs } = member.options;
    const settings: TimelineSettings = { heartbeatIntervalMs, electionTimeoutMs };
    const stored = this.task(() => {
      member.log.info('began backup timeline', { timeline: id, revision: tip.revision });
      this.position = { timelineId: id, tip, baseMs: undefined };
    });
    target.put(
      timelineObjectName(id, tip, target.nonce(), 'start'),
      utf8(JSON.stringify(settings)),
      stored,
    );
  }

  private uploadSegment(position: Position): void {
    const { target } = this;
    const { payload, end } = target.buffer.cut(position.tip.index, BACKUP_SEGMENT_BYTES);
    const segment = { ...end, parent: position.tip, writer: hex(this.member.localId) };
    if (end.index === target.buffer.pointIndex) this.dueMs.flush = this.nowMs + BACKUP_FLUSH_MS;
    const stored = this.task(() => {
      position.tip = end;
      this.onProgress(position);
    });
    target.put(segmentName(position.timelineId, segment, target.nonce()), payload, stored);
  }

  private isBaseDue({ baseMs }: Position): boolean {
    if (this.base !== undefined || this.nowMs < this.dueMs.base) return false;
    return (
      baseMs === undefined ||
      Math.abs(wallMs(this.member) - baseMs) >= this.target.options.snapshotIntervalMs
    );
  }

  private uploadBase({ timelineId: id }: Position): void {
    this.base = new BaseUpload(this.member, this.target, (result) => {
      if (this.isClosed) return;
      if (result instanceof BackupError) {
        this.report(result);
        const delayMs = BACKUP_RETRY_MS * 2 ** this.baseFailures++;
        this.dueMs.base = this.nowMs + Math.min(delayMs, BACKUP_RETRY_MS_MAX);
      } else this.onBase(id, result);
      // Also after a failure, which may be a full target.
      this.expire();
    });
    this.base.start(id);
  }

  private onBase(id: string, { revision, timeMs }: Point): void {
    this.member.log.info('uploaded base snapshot', { timeline: id, revision });
    this.baseFailures = 0;
    this.behindSinceMs = timeMs;
    if (this.position?.timelineId !== id) return;
    this.position.baseMs = timeMs;
    this.onProgress(this.position);
  }

  private expire(): void {
    const { store, options } = this.target;
    const done = (error: BackupError | undefined): void => {
      this.base = undefined;
      if (error !== undefined && !this.isClosed) this.report(error);
    };
    if (options.retentionMs === 0) done(undefined);
    else expireBefore(store, wallMs(this.member) - options.retentionMs, done);
  }

  private onProgress({ tip, baseMs }: Position): void {
    this.target.buffer.release(tip.index);
    if (baseMs === undefined) return;
    this.behindSinceMs = undefined;
    this.metrics.lastBase.value = baseMs / 1000;
    if (this.contact.lostMs(this.nowMs) === 0)
      this.metrics.lastSuccess.value = wallMs(this.member) / 1000;
  }

  private updateMetrics(): void {
    const { position, metrics } = this;
    const { buffer } = this.target;
    const nowMs = wallMs(this.member);
    if (position?.baseMs === undefined || position.tip.index < buffer.firstIndex)
      this.behindSinceMs ??= nowMs;
    else if (this.isPending) this.behindSinceMs ??= buffer.timeAfter(position.tip.index);
    const behindMs = nowMs - (this.behindSinceMs ?? nowMs);
    metrics.lag.value = Math.max(behindMs, this.contact.lostMs(this.nowMs)) / 1000;
    metrics.active.value = Number(this.role.isActive);
  }

  private report({ message }: BackupError): void {
    this.metrics.failures.value += 1;
    if (this.nowMs < this.dueMs.warning) return;
    this.dueMs.warning = this.nowMs + WARNING_INTERVAL_MS;
    this.member.log.warn('backup failed; retrying', {
      error: message,
      'lag-seconds': this.metrics.lag.value,
    });
  }
}
