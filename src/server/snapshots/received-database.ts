// The database of a snapshot on its way from the network to a file of its own.
//
//   snap/tmp… ── complete, synced ──► snap/<index>.snap.db ── directory synced
//
// The disk is kept busy while the bytes come, so that little is left to be synced at the end, and
// the file may be read meanwhile. A file under the second name is always whole; a start removes
// what has the first. One that lies there under that name already is of an attempt that came to
// nothing: it is replaced. Source: etcd server/etcdserver/api/snap/db.go.

import type { Logger } from '../../base/log.js';
import { PEER_SNAPSHOT_SYNC_BYTES } from '../../base/limits.js';
import type { Index } from '../../base/units.js';
import type { Clock, Disk, DiskDone, DiskError, DiskFile, Host } from '../../host/host.js';
import { startDiskTime } from '../../storage/disk-time.js';
import { snapDbName } from '../../storage/datadir.js';
import type { StorageMetrics } from '../../storage/metrics.js';

export class ReceivedDatabase {
  /** Its place when it is complete. */
  readonly path: string;
  private readonly disk: Disk;
  private readonly clock: Clock;
  private readonly metrics: StorageMetrics;
  private readonly startUs: number;
  private readonly log: Logger;
  private readonly directory: string;
  private file: DiskFile | undefined;
  private place: string;
  private sizeBytes = 0;
  /** What the last sync was told to write, and whether it still does. */
  private syncedBytes = 0;
  private isSyncing = false;
  /** Of a sync on the way: the system tells of it once, and the next one may look fine. */
  private syncError: DiskError | undefined;
  private whenSynced: (() => void) | undefined;
  private isOver = false;

  /** Throws DiskError. */
  constructor(
    host: Pick<Host, 'disk' | 'random' | 'clock'>,
    log: Logger,
    options: {
      readonly directory: string;
      readonly index: Index;
      readonly metrics: StorageMetrics;
    },
  ) {
    const { directory, index, metrics } = options;
    this.disk = host.disk;
    this.clock = host.clock;
    this.metrics = metrics;
    this.startUs = host.clock.monotonicUs();
    this.log = log;
    this.directory = directory;
    this.path = `${directory}/${snapDbName(index)}`;
    this.place = `${directory}/tmp${host.random.u32()}`;
    this.file = this.disk.open(this.place, { mode: 'create-new' });
  }

  /** Behind what came before; one at a time. */
  write(bytes: Uint8Array, done: DiskDone): void {
    const positionBytes = this.sizeBytes;
    this.sizeBytes += bytes.length;
    this.file?.writeAt(bytes, positionBytes, (error) => {
      if (error === undefined) this.syncSome();
      done(error);
    });
  }

  private syncSome(): void {
    if (this.isOver || this.isSyncing) return;
    if (this.sizeBytes - this.syncedBytes < PEER_SNAPSHOT_SYNC_BYTES) return;
    this.isSyncing = true;
    this.syncedBytes = this.sizeBytes;
    this.file?.sync((error) => {
      this.isSyncing = false;
      this.syncError ??= error;
      this.whenSynced?.();
    });
  }

  /**
   * It is complete. `locked` gets the file, which is then its own, when other programs cannot have
   * it any more; `durable` comes when all of it is, with its name. An error ends both.
   */
  finish(locked: (file: DiskFile) => void, durable: DiskDone): void {
    const { disk, file, directory } = this;
    if (file === undefined) return;
    const then =
      (step: () => void): DiskDone =>
      (error) => {
        if (this.isOver) return;
        if (error === undefined) step();
        else durable(error);
      };
    const named = then(() => {
      this.place = this.path;
      disk.syncDirectory(
        directory,
        then(() => {
          this.metrics.snapDbSave.observeUs(this.clock.monotonicUs() - this.startUs);
          durable(undefined);
        }),
      );
    });
    const synced = then(() => disk.rename(this.place, this.path, named));
    const sync = (): void => {
      if (this.isOver) return;
      if (this.syncError === undefined) this.syncRest(file, synced);
      else durable(this.syncError);
    };
    if (this.isSyncing) this.whenSynced = sync;
    else sync();
    disk.lock(
      file,
      then(() => {
        this.file = undefined;
        locked(file);
      }),
    );
  }

  private syncRest(file: DiskFile, done: DiskDone): void {
    const diskTimeUs = startDiskTime(this.clock, file);
    file.sync((error) => {
      this.metrics.snapDbSync.observeUs(diskTimeUs());
      done(error);
    });
  }

  /** It has another name, and another owner, from now on. */
  handOver(): void {
    this.isOver = true;
  }

  /** Nobody wants it. */
  discard(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.file?.close();
    this.disk.remove(this.place, (error) => {
      if (error === undefined || error.code === 'ENOENT') return;
      this.log.warn('failed to remove a received snapshot', { error: error.message });
    });
  }
}
