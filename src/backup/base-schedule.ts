// Decides when the uploader takes a base snapshot, and runs one upload at a time.

import { assert } from '../base/assert.js';
import { BACKUP_RETRY_MS, BACKUP_RETRY_MS_MAX, BACKUP_SURVEY_MS } from '../base/limits.js';
import { BackupError, type StoreDone } from '../host/object-store.js';
import type { Point, Predecessor } from '../storage/archive/names.js';
import type { Ancestry } from './ancestry.js';
import type { ArchiveCheck } from './archive-check.js';
import type { BaseAudit } from './base-audit.js';
import { BaseUpload } from './base-upload.js';
import type { BackedUpMember, BackupTarget } from './target.js';

type ScheduleState =
  | { readonly kind: 'waiting'; readonly failures: number; readonly untilMs: number }
  | { readonly kind: 'uploading'; readonly upload: BaseUpload };

export interface SchedulePorts {
  readonly check: ArchiveCheck;
  readonly audit: BaseAudit;
  readonly ancestry: Ancestry;
}

export class BaseSchedule {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private readonly ports: SchedulePorts;
  private state: ScheduleState = { kind: 'waiting', failures: 0, untilMs: 0 };
  /** Bases taken because of damage since the archive was last found intact. */
  private repairs = { count: 0, dueMs: 0 };

  constructor(member: BackedUpMember, target: BackupTarget, ports: SchedulePorts) {
    this.member = member;
    this.target = target;
    this.ports = ports;
  }

  get upload(): BaseUpload | undefined {
    return this.state.kind === 'uploading' ? this.state.upload : undefined;
  }

  step(): void {
    this.upload?.protectQuota();
    const isIntact = !this.needsRepair && this.ports.check.restorable?.isVerified;
    if (isIntact && this.nowMs >= this.repairs.dueMs) this.repairs.count = 0;
  }

  /** `baseMs` is when the timeline's newest base was taken. */
  isDue(baseMs: number | undefined): boolean {
    const { clock, options } = this.target;
    const { check, audit } = this.ports;
    if (this.state.kind === 'uploading' || this.nowMs < this.state.untilMs) return false;
    const mayRepair = this.nowMs >= this.repairs.dueMs;
    if (baseMs === undefined || (check.isDamaged && mayRepair)) return true;
    // Bases must not arrive faster than they can be verified.
    if (audit.isRunning) return false;
    if (check.isRejected && mayRepair) return true;
    return Math.abs(clock.wallMs() - baseMs) >= options.snapshotIntervalMs;
  }

  start(timelineId: string, predecessor: Predecessor | undefined, done: StoreDone<Point>): void {
    assert(this.state.kind === 'waiting', 'one base snapshot is uploaded at a time');
    const { failures } = this.state;
    const upload = new BaseUpload(this.member, this.target, this.ports.ancestry, (result) => {
      assert(this.upload === upload, 'an upload ends once');
      if (result instanceof BackupError) {
        const delayMs = Math.min(BACKUP_RETRY_MS * 2 ** failures, BACKUP_RETRY_MS_MAX);
        this.state = { kind: 'waiting', failures: failures + 1, untilMs: this.nowMs + delayMs };
      } else this.onUploaded();
      this.ports.audit.request();
      done(result);
    });
    this.state = { kind: 'uploading', upload };
    upload.start(timelineId, predecessor);
  }

  private get nowMs(): number {
    return this.target.clock.monotonicMs();
  }

  private get needsRepair(): boolean {
    return this.ports.check.isDamaged || this.ports.check.isRejected;
  }

  /** A target or a disk that damages every base must not cause uploads without a pause. */
  private onUploaded(): void {
    const count = this.needsRepair ? this.repairs.count + 1 : 0;
    const pauseMs = count === 0 ? 0 : BACKUP_SURVEY_MS * 2 ** count;
    const dueMs = this.nowMs + Math.min(pauseMs, this.target.options.snapshotIntervalMs);
    this.repairs = { count, dueMs };
    this.state = { kind: 'waiting', failures: 0, untilMs: 0 };
  }
}
