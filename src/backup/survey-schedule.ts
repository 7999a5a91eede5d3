// Decides when a member lists the archive. Targets bill each request, so an idle member lists it rarely.
//
// Activity ends the pause, but the survey then comes a moment later: the uploader stores the first
// change before it, and the other members find that change archived.

import {
  BACKUP_CHECK_MS,
  BACKUP_IDLE_SURVEY_MS,
  BACKUP_RETRY_MS,
  BACKUP_SURVEY_MS,
} from '../base/limits.js';

/** Two more checks follow the last activity: another timeline has ended if both find the same tip. */
const IDLE_AFTER_MS = 2 * (BACKUP_CHECK_MS + BACKUP_SURVEY_MS);

export class SurveySchedule {
  /** The last survey came after a period without activity, and there has been none since. */
  isIdle = false;
  private isRequested = true;
  private dueMs = 0;
  private activeMs = 0;

  isDue(nowMs: number): boolean {
    return this.isRequested || nowMs >= this.dueMs;
  }

  request(): void {
    this.isRequested = true;
  }

  onActivity(nowMs: number): void {
    if (this.isIdle) this.dueMs = Math.min(this.dueMs, nowMs + BACKUP_RETRY_MS);
    this.isIdle = false;
    this.activeMs = nowMs;
  }

  onStart(nowMs: number): void {
    if (this.isRequested) this.onActivity(nowMs);
    this.isRequested = false;
  }

  /** A request that has arrived during the survey gets another one, as does a new timeline. */
  onEnd(nowMs: number, hasNewTimeline: boolean): void {
    if (hasNewTimeline || this.isRequested) {
      this.isRequested = false;
      this.onActivity(nowMs);
      this.dueMs = nowMs + BACKUP_RETRY_MS;
    } else {
      this.isIdle = nowMs - this.activeMs >= IDLE_AFTER_MS;
      this.dueMs = nowMs + (this.isIdle ? BACKUP_IDLE_SURVEY_MS : BACKUP_SURVEY_MS);
    }
  }
}
