// The ages of the revisions, which continue across a restart (retention-file.ts). A periodic retention
// needs those of its period, and the protection of tenants' history those of the last hour.
//
// The current revision is noted every tenth of the period, or of an hour if that is shorter.

import type { Revision } from '../../base/units.js';
import type { TimerHandle } from '../../host/host.js';
import { RevisionAges } from '../reclaim/revision-ages.js';
import type { MaintainedMember } from './maintained-member.js';
import type { RetentionFile } from './retention-file.js';

export const HOUR_MS = 3_600_000;
const TICKS = 10;
const SAVED_NOTES = 100;
/** The notes are saved whenever the uptime has grown by this share, which a restart then loses. */
const SAVE_SHARE = 0.2;
const SAVE_MS_MIN = 200;
const SAVE_MS_MAX = 60_000;
/** Of a store without writes. */
const FIRST_REVISION = 1;

export class HistoryAges {
  readonly tickMs: number;
  private readonly member: MaintainedMember;
  private readonly file: RetentionFile;
  /** An hour without a periodic retention. */
  private readonly periodMs: number;
  private readonly isPeriodic: boolean;
  private readonly ages: RevisionAges;
  private tickTimer: TimerHandle | undefined;
  private saveTimer: TimerHandle | undefined;

  constructor(member: MaintainedMember, file: RetentionFile) {
    const { retention } = member.options;
    this.member = member;
    this.file = file;
    this.isPeriodic = retention?.kind === 'periodic';
    this.periodMs = retention?.kind === 'periodic' ? retention.periodMs : HOUR_MS;
    this.tickMs = Math.min(this.periodMs, HOUR_MS) / TICKS;
    this.ages = new RevisionAges(member.host.clock, this.periodMs + this.tickMs);
  }

  /** `onTick` is called before each note, and more often soon after the start. */
  start(onTick: () => void): void {
    const { options, state } = this.member;
    if (!this.isPeriodic && !options.autoReclaim) return;
    const saved = this.file.load().filter(({ id }) => id <= state.store.currentRevision);
    for (const { id, ageMs } of saved) this.ages.note({ revision: id, ageMs });
    this.saveLater(onTick, 0);
    this.tickLater(onTick);
  }

  stop(): void {
    this.tickTimer?.cancel();
    this.saveTimer?.cancel();
    this.file.close();
  }

  /** The newest revision that is known to have existed `ageMs` ago. */
  revisionAt(ageMs: number): Revision | undefined {
    return this.ages.revisionAt(ageMs);
  }

  /** The history up to this revision is older than `ageMs`, or precedes the first note. */
  oldRevision(ageMs: number): Revision {
    return this.ages.revisionAt(ageMs) ?? this.ages.firstRevision ?? Infinity;
  }

  /** If the snapshot has none of the member's earlier history, the notes would only make all of it look new. */
  onSnapshot(earlierRevision: Revision): void {
    const { compactRevision, currentRevision } = this.member.state.store;
    if (earlierRevision > Math.max(FIRST_REVISION, compactRevision)) return;
    this.ages.clear();
    this.ages.note({ revision: currentRevision, ageMs: 0 });
  }

  private tickLater(onTick: () => void): void {
    this.ages.note({ revision: this.member.state.store.currentRevision, ageMs: 0 });
    this.tickTimer = this.member.host.timers.after(this.tickMs, () => {
      onTick();
      this.tickLater(onTick);
    });
  }

  private saveLater(onTick: () => void, uptimeMs: number): void {
    const delayMs = Math.min(SAVE_MS_MAX, Math.max(SAVE_MS_MIN, Math.ceil(SAVE_SHARE * uptimeMs)));
    this.saveTimer = this.member.host.timers.after(delayMs, () => {
      if (this.isPeriodic || this.member.state.tenants.count > 0) this.save();
      // The next restart may come before the first tick.
      if (uptimeMs < this.tickMs) onTick();
      this.saveLater(onTick, uptimeMs + delayMs);
    });
  }

  /** However long the period is, each tick of the last hour is saved. */
  private save(): void {
    const { ages, tickMs } = this;
    const apartMs = this.periodMs / SAVED_NOTES;
    const ticks = ages.list(Math.min(apartMs, tickMs / 2));
    const hourAgoMs = (ticks.findLast(({ ageMs }) => ageMs >= HOUR_MS) ?? ticks[0]).ageMs;
    const rows = [
      ...ages.list(apartMs).filter(({ ageMs }) => ageMs > hourAgoMs),
      ...ticks.filter(({ ageMs }) => ageMs <= hourAgoMs),
    ];
    this.file.save(rows.map(({ revision, ageMs }) => ({ id: revision, ageMs })));
  }
}
