// Records in the archive which of its times are unreliable: after a jump of this member's clock, and where
// this member continues the uploads of one whose clock differs.

import { assert } from '../base/assert.js';
import type { StoreDone } from '../host/object-store.js';
import { markerName, type Point } from '../storage/archive/names.js';
import { utf8 } from '../base/bytes.js';
import type { ClockStep } from './steady-clock.js';
import type { BackedUpMember, BackupTarget } from './target.js';

/** More than members normally take to apply the same entry. */
const SKEW_MS_MIN = 5000;

interface Report {
  readonly step: ClockStep;
  /** The member's last entry at the time of the step. */
  readonly index: number;
  /** The markers that may have been stored. */
  readonly names: string[];
  state: 'due' | 'stored' | 'withdrawn';
}

export class ClockMarkers {
  private readonly member: BackedUpMember;
  private readonly target: BackupTarget;
  private reports: Report[] = [];
  /** Entries up to this one were applied late, after a restart, or are already compared. */
  private comparedIndex = Number.POSITIVE_INFINITY;

  constructor(member: BackedUpMember, target: BackupTarget) {
    this.member = member;
    this.target = target;
    target.clock.onStep = (step) => {
      member.log.warn('the clock has jumped; unless it returns, restore this period by revision', {
        'jump-seconds': step.byMs / 1000,
      });
      this.add(step);
    };
    target.clock.onReturn = (step) => {
      for (const report of this.reports) if (report.step === step) report.state = 'withdrawn';
    };
  }

  start(): void {
    this.comparedIndex = this.member.appliedIndex;
  }

  get hasWork(): boolean {
    return this.reports.some(({ state }) => state !== 'stored');
  }

  /** `tip` is the last segment of the timeline that the member is about to continue. */
  compare(tip: Point): void {
    const { buffer, clock } = this.target;
    if (tip.index <= this.comparedIndex) return;
    this.comparedIndex = tip.index;
    const ownMs = buffer.timeOf(tip.index);
    const byMs = ownMs - tip.timeMs;
    if (Math.abs(byMs) < SKEW_MS_MIN) return;
    this.member.log.warn("the previous uploader's clock differs; restore this period by revision", {
      'difference-seconds': byMs / 1000,
    });
    this.add({
      fromMs: Math.min(ownMs, tip.timeMs),
      toMs: clock.wallMs() + Math.max(0, -byMs),
      byMs,
    });
  }

  /** For a member that does not upload: another one has dated the entries up to `index`. */
  dropBefore(index: number): void {
    if (this.target.clock.isJumping) return;
    this.reports = this.reports.filter(
      (report) => report.index >= index || report.names.length > 0,
    );
  }

  /** Stores or removes one marker. */
  work(timelineId: string, done: StoreDone): void {
    const { target } = this;
    const report = this.reports.find(({ state }) => state !== 'stored');
    const point = target.buffer.newestPoint();
    assert(report !== undefined && point !== undefined, 'an uploader with work has a point');
    if (report.state === 'withdrawn') {
      target.store.remove(report.names, (error) => {
        if (error === undefined) this.reports = this.reports.filter((each) => each !== report);
        done(error);
      });
      return;
    }
    const { fromMs, toMs } = report.step;
    const name = markerName(timelineId, point, target.nonce(), { kind: 'clock', fromMs, toMs });
    report.names.push(name);
    target.put(name, utf8('clock'), (error) => {
      if (error === undefined && report.state === 'due') report.state = 'stored';
      done(error);
    });
  }

  /** Only the latest jump can still be withdrawn. */
  private add(step: ClockStep): void {
    const isOpen = ({ state }: Report): boolean =>
      state !== 'stored' || this.target.clock.isJumping;
    const report: Report = { step, index: this.member.appliedIndex, names: [], state: 'due' };
    this.reports = [...this.reports.filter(isOpen), report];
  }
}
