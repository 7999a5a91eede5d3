// The checks that a boot from a checkpoint skips, in the background: every page and record of the
// database as it was opened, and that the page map was right. Damage stops the member and discards
// the checkpoint, so that the next boot reads the whole database and refuses it.

import { DATABASE_CHECK_DELAY_MS } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import { durationText } from '../../base/quantities.js';
import { DiskError, type Host, type Job, type TimerHandle } from '../../host/host.js';
import { DamagedRecord } from '../../mvcc/damaged-record.js';
import { Restore } from '../../mvcc/restore.js';
import type { Backend, RootCheck } from '../../storage/backend/backend.js';
import { DamagedFile } from '../../storage/bolt/page.js';
import { compactionRevision } from '../../storage/schema.js';

export class DatabaseCheck {
  private readonly check: RootCheck;
  private timer: TimerHandle | undefined;
  private job: Job | undefined;

  /** Pins the root of a backend that has not committed yet. */
  constructor(backend: Backend) {
    const records = new Restore(0, { isIndexed: false });
    const compacted = Math.max(
      compactionRevision(backend, 'scheduledCompactRev') ?? 0,
      compactionRevision(backend, 'finishedCompactRev') ?? 0,
    );
    this.check = backend.checkRoot((bytes, keyAt, keyBytes, valueAt, valueBytes) => {
      try {
        records.addElement(bytes, keyAt, keyBytes, valueAt, valueBytes);
      } catch (error) {
        throw error instanceof DamagedRecord ? new DamagedFile(error.message) : error;
      }
      if (records.newestMissing <= compacted) return;
      throw new DamagedFile(`changes of revision ${records.newestMissing} are missing`);
    });
  }

  /** It waits a moment, so that the member rejoins its cluster first. */
  start(host: Host, log: Logger): void {
    this.timer = host.timers.after(DATABASE_CHECK_DELAY_MS, () => {
      const startUs = host.clock.monotonicUs();
      const slice = (pastBudget: () => boolean): 'again' | 'done' => {
        try {
          if (!this.check.advance(pastBudget)) return 'again';
          const took = durationText(host.clock.monotonicUs() - startUs);
          log.info('checked the whole database', { took });
        } catch (error) {
          // The backend has reported these as fatal.
          if (!(error instanceof DamagedFile) && !(error instanceof DiskError)) throw error;
        }
        this.check.release();
        return 'done';
      };
      this.job = host.jobs.start('low', slice, true);
    });
  }

  stop(): void {
    this.timer?.cancel();
    this.job?.cancel();
    this.check.release();
  }
}
