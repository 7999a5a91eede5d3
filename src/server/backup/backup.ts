// Continuous backup of one member: schedules surveys, segments, base snapshots, checks and retention.
//
// Surveys and segments run one at a time. The rest runs beside them, so that it does not widen the
// loss window. Nothing here delays the apply loop: if the change buffer overflows, the timeline ends,
// and a new one begins with a new base.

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
  startName,
  type Timeline,
  type TimelineSettings,
  timelineId,
} from '../../storage/archive/names.js';
import { RequestKind } from '../../wire/internal-raft-request.js';
import type { BackupMetrics } from '../metrics/backup-metrics.js';
import { Ancestry } from './ancestry.js';
import { ArchiveCheck } from './archive-check.js';
import { BackupHealth } from './backup-health.js';
import { BaseUpload } from './base-upload.js';
import { ClockMarkers } from './clock-markers.js';
import { ContactProbe } from './contact-probe.js';
import { Expiry } from './expiry.js';
import { OtherTimelines } from './other-timelines.js';
import { type Findings, Survey } from './survey.js';
import { type BackedUpMember, type BackupTarget, catchUp } from './target.js';
import { UploaderRole } from './uploader-role.js';

const TICK_MS = 100;

interface Position {
  readonly timelineId: string;
  tip: Link;
  /** When the newest base was taken. Without one, the timeline cannot be restored yet. */
  baseMs: number | undefined;
}

export class Backup {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly health: BackupHealth;
  private readonly ancestry: Ancestry;
  private readonly check: ArchiveCheck;
  private readonly others: OtherTimelines;
  private readonly expiry: Expiry;
  private readonly clockMarkers: ClockMarkers;
  private readonly survey: Survey;
  private readonly role: UploaderRole;
  private readonly contact: ContactProbe;
  /** The earliest monotonic time for each activity. */
  private readonly dueMs = { retry: 0, survey: 0, flush: 0, base: 0, repair: 0 };
  private position: Position | undefined;
  private base: BaseUpload | undefined;
  private baseFailures = 0;
  /** Bases taken because of damage since the archive was last found intact. */
  private repairs = 0;
  private needsPoint = false;
  private hasReportedKey = false;
  /** Monotonic. */
  private behindSinceMs: number | undefined;
  private isBusy = false;
  private isClosed = false;
  private ticker: TimerHandle | undefined;
  private stopping: { readonly index: number; readonly endMs: number; done(): void } | undefined;

  constructor(member: BackedUpMember, target: BackupTarget, metrics: BackupMetrics) {
    this.member = member;
    this.target = target;
    const onFailure = (error: BackupError): void => this.report(error);
    this.health = new BackupHealth(member, target, metrics);
    this.ancestry = new Ancestry(member, target.buffer);
    this.check = new ArchiveCheck(member, target, onFailure);
    this.others = new OtherTimelines(member, target, this.ancestry, {
      onFailure,
      onDeclaredEnded: () => {
        this.needsPoint = this.role.isActive && !this.isPending;
      },
    });
    this.expiry = new Expiry(target, this.others);
    this.clockMarkers = new ClockMarkers(member, target);
    this.survey = new Survey(member, target, {
      ancestry: this.ancestry,
      onListed: (timelines) => this.onListed(timelines),
      isReleased: (id) => this.others.isReleased(id),
    });
    this.role = new UploaderRole(member);
    this.contact = new ContactProbe(member, onFailure);
  }

  start(): void {
    this.ancestry.limitToRestart();
    this.clockMarkers.start();
    this.tick();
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
    return this.target.clock.monotonicMs();
  }

  private get isPending(): boolean {
    return this.position === undefined || this.position.tip.index < this.target.buffer.pointIndex;
  }

  private tick(): void {
    this.ticker = this.member.host.timers.after(TICK_MS, () => this.tick());
    this.step();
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
    if (buffer.pointIndex === 0 || this.needsPoint) this.proposePoint();
    else if (nowMs >= dueMs.survey || (hasGap && this.role.isActive)) this.runSurvey();
    else if (position !== undefined && this.role.isActive) {
      const isLarge = buffer.bytesAfter(position.tip.index) >= BACKUP_SEGMENT_BYTES / 2;
      const isDue = isLarge || nowMs >= dueMs.flush || this.stopping !== undefined;
      if (this.clockMarkers.hasWork)
        this.clockMarkers.work(
          position.timelineId,
          this.task(() => undefined),
        );
      else if (this.isPending && isDue) this.uploadSegment(position);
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

  /** Listing the alarms logs a point. An idle member has none after a received snapshot. */
  private proposePoint(): void {
    this.needsPoint = false;
    const done = this.task<undefined>(() => undefined);
    this.member.write({ kind: RequestKind.alarm, bytes: EMPTY_BYTES }, () => {
      this.dueMs.retry = this.nowMs + BACKUP_RETRY_MS;
      done(undefined);
    });
  }

  private onListed(timelines: readonly Timeline[]): void {
    if (this.isClosed) return;
    const ownId = this.position?.timelineId;
    const lostId = this.ancestry.takeLost(timelines);
    if (lostId !== undefined) this.health.onLostTimeline(lostId);
    this.expiry.observe(timelines);
    this.others.review(timelines, ownId);
    this.check.run(this.currentOf(timelines), this.role.isActive);
  }

  /** Without a leader the member may be behind: it may not know the timeline, or a later one. */
  private currentOf(timelines: readonly Timeline[]): Timeline | undefined {
    const own = timelines.find(({ id }) => id === this.position?.timelineId);
    if (this.member.lead !== 0n) return own;
    const possible = timelines.filter(({ clusterId }) => clusterId === hex(this.member.clusterId));
    const newest = possible.at(-1);
    return possible.length === 1 || newest === own ? newest : undefined;
  }

  private runSurvey(): void {
    const before = this.position;
    const baseMsBefore = before?.baseMs;
    const surveyed = ({ match, otherKey, nextNumber }: Findings): void => {
      this.dueMs.survey = this.nowMs + BACKUP_SURVEY_MS;
      this.position = undefined;
      if (match !== undefined) {
        const { id, bases } = match.timeline;
        // The listing may predate the end of an upload.
        const hasNewBase = before?.timelineId === id && before.baseMs !== baseMsBefore;
        const knownMs = hasNewBase ? before.baseMs : undefined;
        this.position = {
          timelineId: id,
          tip: match.tip,
          baseMs: knownMs ?? this.latestTime(bases),
        };
        // The checks that the listing started did not know this timeline.
        if (before?.timelineId !== id) this.dueMs.survey = this.nowMs + BACKUP_RETRY_MS;
        if (match.hasOtherWriter || !this.isPending) this.onProgress(this.position);
      }
      this.role.onSurvey(this.isPending, match?.hasOtherWriter ?? otherKey !== undefined);
      if (match?.segment !== undefined && this.role.isActive)
        this.clockMarkers.compare(match.segment);
      if (match === undefined && otherKey !== undefined) this.reportKey(otherKey);
      // A base in flight finishes first, so that even a target that never keeps up receives bases.
      if (match !== undefined || !this.role.isActive || this.base !== undefined) return;
      catchUp(
        this.member,
        this.task(() => this.beginTimeline(nextNumber)),
      );
    };
    this.survey.run(this.task(surveyed));
  }

  /** A base can be dated in the future, by a wrong clock. */
  private latestTime(bases: readonly Point[]): number | undefined {
    const nowMs = this.target.clock.wallMs();
    const times = bases.map(({ timeMs }) => timeMs);
    return times.sort((a, b) => Math.abs(a - nowMs) - Math.abs(b - nowMs)).at(0);
  }

  private reportKey({ id }: Timeline): void {
    if (this.hasReportedKey) return;
    this.hasReportedKey = true;
    this.member.log.warn(
      'the backup is written with another key than the first in --backup-key-file; as the uploader this member begins a new timeline, and the earlier one then expires',
      { timeline: id },
    );
  }

  private beginTimeline(number: number): void {
    const { member, target } = this;
    const tip = target.buffer.newestPoint();
    if (tip === undefined) return;
    const id = timelineId(number, hex(member.clusterId), target.nonce());
    const { heartbeatIntervalMs, electionTimeoutMs } = member.options;
    const settings: TimelineSettings = { heartbeatIntervalMs, electionTimeoutMs };
    const stored = this.task(() => {
      this.ancestry.confirm(id);
      member.log.info('began backup timeline', { timeline: id, revision: tip.revision });
      this.position = { timelineId: id, tip, baseMs: undefined };
      // The timelines that this one supersedes are marked before its base is complete.
      this.dueMs.survey = 0;
    });
    target.put(startName(id, tip, target.nonce()), utf8(JSON.stringify(settings)), stored);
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
    const { clock, options } = this.target;
    if (this.base !== undefined || this.nowMs < this.dueMs.base) return false;
    if (this.check.isDamaged && this.nowMs >= this.dueMs.repair) return true;
    return baseMs === undefined || Math.abs(clock.wallMs() - baseMs) >= options.snapshotIntervalMs;
  }

  private uploadBase({ timelineId: id }: Position): void {
    this.base = new BaseUpload(this.member, this.target, (result) => {
      this.base = undefined;
      if (this.isClosed) return;
      if (result instanceof BackupError) {
        this.report(result);
        const delayMs = BACKUP_RETRY_MS * 2 ** this.baseFailures++;
        this.dueMs.base = this.nowMs + Math.min(delayMs, BACKUP_RETRY_MS_MAX);
      } else this.onBase(id, result);
      // Also after a failure, which may be a full target.
      this.expiry.run(id, (error) => this.report(error));
    });
    this.base.start(id, this.expiry.predecessorIn(id));
  }

  private onBase(id: string, { revision, timeMs }: Point): void {
    this.member.log.info('uploaded base snapshot', { timeline: id, revision });
    this.baseFailures = 0;
    // A target that damages every base must not receive them without a pause.
    this.repairs = this.check.isDamaged ? this.repairs + 1 : 0;
    this.dueMs.repair =
      this.nowMs + (this.repairs === 0 ? 0 : BACKUP_SURVEY_MS * 2 ** this.repairs);
    this.dueMs.survey = 0;
    this.behindSinceMs = this.nowMs - Math.max(0, this.target.clock.wallMs() - timeMs);
    if (this.position?.timelineId !== id) return;
    this.position.baseMs = timeMs;
    this.onProgress(this.position);
  }

  private onProgress({ tip, baseMs }: Position): void {
    this.target.buffer.release(tip.index);
    if (!this.role.isActive) this.clockMarkers.dropBefore(tip.index);
    if (baseMs === undefined) return;
    this.behindSinceMs = undefined;
    this.health.onProgress(baseMs, this.contact.lostMs(this.nowMs) === 0 && !this.check.isDamaged);
  }

  private updateMetrics(): void {
    const { position, nowMs } = this;
    const { buffer, clock } = this.target;
    if (position?.baseMs === undefined || position.tip.index < buffer.firstIndex)
      this.behindSinceMs ??= nowMs;
    else if (this.isPending && this.behindSinceMs === undefined) {
      const waitedMs = clock.wallMs() - (buffer.timeAfter(position.tip.index) ?? clock.wallMs());
      this.behindSinceMs = nowMs - Math.max(0, waitedMs);
    }
    const { isDamaged, restorable } = this.check;
    if (!isDamaged && restorable?.isVerified && nowMs >= this.dueMs.repair) this.repairs = 0;
    this.health.update({
      isActive: this.role.isActive,
      behindMs: Math.max(nowMs - (this.behindSinceMs ?? nowMs), this.contact.lostMs(nowMs)),
      isDamaged,
      restorable,
      held: this.others.held,
    });
  }

  private report(error: BackupError): void {
    if (!this.isClosed) this.health.onFailure(error);
  }
}
