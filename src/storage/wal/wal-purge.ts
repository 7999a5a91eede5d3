// Removes segments that are not needed any more, one after the other, without stopping the log.
//
// Unlinking 64 MB in one go stalls the next sync for about 100 ms. So a purged segment becomes the
// spare when there is none (a rename, 2.5 ms); otherwise it gets a temporary name, is shortened in
// steps, and only then removed. The directory is synced after each: segments must vanish oldest
// first, for a gap between older ones would make etcd refuse the log.

import { WAL_FILL_PAUSE_MS, WAL_SHORTEN_BYTES } from '../../base/limits.js';
import type { Logger } from '../../base/log.js';
import type { Disk, DiskError, DiskFile, Timers } from '../../host/host.js';
import type { SegmentSpare } from './wal-spare.js';

export const PURGE_NAME = 'purge.tmp';

export interface PurgeOptions {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly directory: string;
  readonly spare: SegmentSpare;
  readonly onFailure: (error: DiskError) => void;
}

export class SegmentPurge {
  private readonly options: PurgeOptions;
  /** Oldest first. */
  private readonly names: string[] = [];
  private busy = false;
  /** The file that is being shortened. */
  private file: DiskFile | undefined;
  private isStopped = false;
  private whenStopped: (() => void) | undefined;

  constructor(options: PurgeOptions) {
    this.options = options;
  }

  /** Queues a segment; work begins with `resume`. */
  remove(name: string): void {
    this.names.push(name);
  }

  /** Begins nothing more; `done` when the step under way is over. The next start goes on. */
  stop(done: () => void): void {
    this.isStopped = true;
    if (this.busy) this.whenStopped = done;
    else done();
  }

  /** Goes on, unless at it already. Called when nobody reads old segments. */
  resume(): void {
    if (this.busy || this.isStopped) return;
    const name = this.names.shift();
    if (name === undefined) return;
    this.busy = true;
    const { disk, directory, logger, spare } = this.options;
    const path = `${directory}/${name}`;
    const purged = () => {
      logger.info('purged', { path });
      this.busy = false;
      this.resume();
    };
    const sync = () => disk.syncDirectory(directory, this.then(purged));
    if (spare.isVacant()) {
      spare.adopt(path, this.then(sync));
      return;
    }
    const temporary = `${directory}/${PURGE_NAME}`;
    const shorten = () => {
      this.file = disk.open(temporary, { mode: 'read-write' });
      this.shorten(sync);
    };
    disk.rename(path, temporary, this.then(shorten));
  }

  /** Gives the space back in steps, then removes the file. */
  private shorten(done: () => void): void {
    const { disk, directory, timers } = this.options;
    const sizeBytes = this.file?.sizeBytes() ?? 0;
    if (sizeBytes === 0) {
      this.closeFile();
      disk.remove(`${directory}/${PURGE_NAME}`, this.then(done));
      return;
    }
    const shorter = Math.max(sizeBytes - WAL_SHORTEN_BYTES, 0);
    const next = this.then(() => this.shorten(done));
    const pause = () => timers.after(WAL_FILL_PAUSE_MS, () => next(undefined));
    this.file?.truncate(shorter, this.then(pause));
  }

  private then(step: () => void): (error: DiskError | undefined) => void {
    return (error) => {
      if (error === undefined && !this.isStopped) {
        step();
        return;
      }
      this.isStopped = true;
      this.closeFile();
      this.busy = false;
      if (error !== undefined) this.options.onFailure(error);
      const stopped = this.whenStopped;
      this.whenStopped = undefined;
      stopped?.();
    };
  }

  private closeFile(): void {
    this.file?.close();
    this.file = undefined;
  }
}
