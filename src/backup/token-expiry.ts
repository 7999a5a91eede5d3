// Exports when the target's SAS token expires, and logs a daily warning once its renewal is due.
// As for a certificate, that is in the last quarter of its lifetime.

import { renewalNoticeSeconds } from '../base/certs-dir.js';
import type { Logger } from '../base/log.js';
import type { Validity } from '../host/object-store.js';
import type { BackupMetrics } from '../server/metrics/backup-metrics.js';
import { jsonTime } from '../wire/http-text.js';

const DAY_MS = 86_400_000;

export class TokenExpiry {
  private readonly log: Logger;
  private readonly endMs: number;
  private warningDueMs: number;

  constructor({ startMs, endMs }: Validity, log: Logger, metrics: BackupMetrics) {
    this.log = log;
    this.endMs = endMs;
    this.warningDueMs = endMs - 1000 * renewalNoticeSeconds((endMs - startMs) / 1000);
    metrics.tokenExpiry.value = endMs / 1000;
    metrics.tokenRenewalDue.value = this.warningDueMs / 1000;
  }

  check(wallMs: number): void {
    if (wallMs < this.warningDueMs) return;
    const hasExpired = wallMs >= this.endMs;
    this.warningDueMs = hasExpired ? wallMs + DAY_MS : Math.min(wallMs + DAY_MS, this.endMs);
    this.log.warn(
      hasExpired
        ? 'the SAS token of the backup has expired; replace AZURE_STORAGE_SAS_TOKEN and restart the member'
        : 'the SAS token of the backup expires soon; replace AZURE_STORAGE_SAS_TOKEN and restart the member',
      { 'not-after': jsonTime(this.endMs * 1000) },
    );
  }
}
