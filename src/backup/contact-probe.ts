// Checks that the uploader still receives what the cluster commits.
//
// A member that is cut off has nothing to upload, and would report a complete backup while the others
// keep writing. A linearizable read proves that it has applied everything committed before the read.

import { BACKUP_SURVEY_MS } from '../base/limits.js';
import type { BackupError } from '../host/object-store.js';
import { type BackedUpMember, catchUp } from './target.js';

export class ContactProbe {
  private readonly member: BackedUpMember;
  private readonly onFailure: (error: BackupError) => void;
  private confirmedMs = 0;
  private dueMs = 0;
  private hasFailed = false;

  constructor(member: BackedUpMember, onFailure: (error: BackupError) => void) {
    this.member = member;
    this.onFailure = onFailure;
  }

  /** For how long the member may have missed changes; 0 unless the last probe has failed. */
  lostMs(nowMs: number): number {
    return this.hasFailed ? nowMs - this.confirmedMs : 0;
  }

  step(nowMs: number, isUploader: boolean): void {
    if (!isUploader) {
      this.confirmedMs = nowMs;
      this.hasFailed = false;
    } else if (nowMs >= this.dueMs) this.probe(nowMs);
  }

  private probe(startMs: number): void {
    this.confirmedMs ||= startMs;
    this.dueMs = Number.POSITIVE_INFINITY;
    catchUp(this.member, (error) => {
      this.dueMs = startMs + BACKUP_SURVEY_MS;
      this.hasFailed = error !== undefined;
      if (error === undefined) this.confirmedMs = startMs;
      else this.onFailure(error);
    });
  }
}
