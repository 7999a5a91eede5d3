// Writes the content of a database that is in use into a new file without free pages, which then
// takes its place. Clients read and write on.
//
//   pin a root ─ copy it ─ pin the next ─ copy what has changed since ─ … ─ little is left:
//   commits rest ─ copy the last changes ─ sync ─ rename over the old file ─ sync the directory ─
//   commits go on in the new file
//
// What clients write while commits rest stays in the open batch. A crash at any step leaves one
// whole database under the name: the old one or the new one, and both are at the same entry of the
// log. A start removes what has the temporary name. Where the new file has no room none is begun:
// the log and the old file would meet the full disk, too, and that ends the member. A failure
// before the rename leaves the old file in use; one after it stops the member, because nobody knows
// which file the next start would find.
// Source: etcd server/storage/backend (defrag), which stops everything meanwhile.

import { FREE_DISK_SPACE } from '../../base/reclaim-obstacles.js';
import { DEFRAGMENT_LAST_BYTES, DEFRAGMENT_ROUNDS_MAX } from '../../base/limits.js';
import { DiskError, type DiskFile, type Job } from '../../host/host.js';
import type { BackendHost, DefragmentationPlace } from './backend.js';
import type { Pin } from './backend-pin.js';
import type { SortedBatch } from '../bolt/batch.js';
import { type Database, Opening } from '../bolt/database.js';
import { DamagedFile, newFileImage } from '../bolt/page.js';
import { parentOf } from '../datadir.js';

export interface DefragmentationPorts {
  readonly host: BackendHost;
  readonly place: DefragmentationPlace;
  /** What it copies. */
  readonly present: Pick<
    Database,
    'pageSizeBytes' | 'sizeInUseBytes' | 'checksums' | 'durableHistory'
  >;
  readonly cacheBytes: number;
  readonly unsafeNoSync: boolean;
  /** Pins the root of now, when it is durable. */
  readonly pin: (done: (pin: Pin) => void) => void;
  /** Commits rest, and the last root is pinned. */
  readonly rest: (done: (pin: Pin) => void) => void;
  /** It is the file of this name from now on. */
  readonly replace: (file: DiskFile, database: Database) => void;
  readonly onFatal: (error: DiskError) => void;
  /** Nothing of it is left, or it is in place. Commits may go on. */
  readonly done: (complaint: string | undefined) => void;
}

const GIVEN_UP = 'defragmentation was aborted';

type Then = (error: DiskError | undefined) => void;

export class Defragmentation {
  private readonly ports: DefragmentationPorts;
  private file: DiskFile | undefined;
  private database: Database | undefined;
  /** What the new file holds. */
  private copied: Pin | undefined;
  private rounds = 0;
  private isUnwanted = false;
  /** It waits for a root, which may take long or never come: others write, or the disk is slow. */
  private isWaiting = false;
  /** Who waits for its end. */
  private readonly waiters: (() => void)[] = [];

  constructor(ports: DefragmentationPorts) {
    this.ports = ports;
  }

  start(): void {
    this.ports.host.timers.endOfTurn(() => this.begin());
  }

  private begin(): void {
    const { host, place, present } = this.ports;
    const { disk } = host;
    this.guarded(() => {
      const neededBytes = present.sizeInUseBytes();
      const freeBytes = disk.freeBytes(place.path);
      if (freeBytes < neededBytes) {
        this.end(
          `no space left: ${neededBytes} bytes are needed, ${freeBytes} are free; ${FREE_DISK_SPACE}`,
        );
        return;
      }
      if (disk.create === undefined) this.initialize('create-new');
      else
        disk.create(place.temporaryPath, (error) => {
          if (error === undefined) this.guarded(() => this.initialize('read-write'));
          else this.end(error.message);
        });
    });
  }

  private initialize(mode: 'create-new' | 'read-write'): void {
    const { host, place, present } = this.ports;
    const file = host.disk.open(place.temporaryPath, { mode });
    this.file = file;
    const image = newFileImage(present.pageSizeBytes);
    const written = this.then(() => this.open(file));
    // The lock goes with the file to its place; where there is none the old one has none either.
    host.disk.lock(
      file,
      this.then(() => file.writeAt(image, 0, written)),
    );
  }

  /** Ends it as soon as that is safe; `done` then. It may be in place by then. */
  giveUp(done: () => void): void {
    this.isUnwanted = true;
    this.waiters.push(done);
    if (this.isWaiting) this.end(GIVEN_UP);
  }

  private open(file: DiskFile): void {
    const { host, cacheBytes, unsafeNoSync, present } = this.ports;
    const { clock, timers } = host;
    const checksums = present.checksums && {};
    const opening = new Opening(
      { file, clock, timers, cacheBytes, unsafeNoSync, checksums },
      new Map(),
    );
    // Four pages: one step.
    opening.advance(() => false);
    this.database = opening.finish();
    this.database.witness = present.checksums?.stamp ?? this.database.witness;
    this.database.history = present.durableHistory;
    this.database.cache.keepsWritten = false;
    this.nextRound(Number.POSITIVE_INFINITY);
  }

  // ------------------------------------------------------------------------------------- copying

  /** `leftBytes`: as much as came while the round before was copied. */
  private nextRound(leftBytes: number): void {
    const isLast = leftBytes <= DEFRAGMENT_LAST_BYTES || this.rounds === DEFRAGMENT_ROUNDS_MAX;
    this.rounds++;
    this.isWaiting = true;
    const copy = (pin: Pin): void => {
      if (!this.isWaiting) {
        pin.release();
        return;
      }
      this.isWaiting = false;
      this.copy(pin, (sizeBytes) => {
        this.copied?.release();
        this.copied = pin;
        if (isLast) this.finish();
        else this.nextRound(sizeBytes);
      });
    };
    if (isLast) this.ports.rest(copy);
    else this.ports.pin(copy);
  }

  private copy(pin: Pin, done: (sizeBytes: number) => void): void {
    // failpoint: defragBeforeCopy
    const changes = pin.changesSince(this.copied);
    const job = this.ports.host.jobs.start('low', (pastBudget) => {
      if (this.isUnwanted) {
        pin.release();
        this.end(GIVEN_UP);
        return 'done';
      }
      const batches = changes.next(pastBudget);
      if (batches === 'again') return 'again';
      if (batches === undefined) {
        done(changes.sizeBytes());
        return 'done';
      }
      this.commit(batches, pin, job);
      return 'wait';
    });
  }

  private commit(batches: readonly SortedBatch[], pin: Pin, job: Job): void {
    const failed = (): void => {
      job.cancel();
      pin.release();
    };
    this.guarded(() => {
      this.database?.commit(batches, (error) => {
        if (error === undefined) job.wake();
        else {
          failed();
          this.end(error.message);
        }
      });
    }, failed);
  }

  // ----------------------------------------------------------------------------------- into place

  private finish(): void {
    const { file, database, ports } = this;
    if (file === undefined || database === undefined) return;
    const { disk } = ports.host;
    const { path, temporaryPath } = ports.place;
    const durable: Then = (error) => {
      if (error !== undefined) {
        ports.onFatal(error);
        return;
      }
      this.file = undefined;
      database.cache.keepsWritten = true;
      ports.replace(file, database);
      this.end(undefined);
    };
    // From here on it is the database, whether it is still wanted or not.
    const named: Then = (error) => {
      if (error === undefined) disk.syncDirectory(parentOf(path), durable);
      else this.end(error.message);
    };
    const synced = this.then(() => {
      // failpoint: defragBeforeRename
      disk.rename(temporaryPath, path, named);
    });
    const cut = this.then(() => file.sync(synced));
    // Behind its pages is room for more; a copy of the file need not have it.
    file.truncate(database.sizeBytes(), cut);
  }

  /** Closes and removes what is not in place. */
  private end(complaint: string | undefined): void {
    const { file, ports } = this;
    this.isWaiting = false;
    this.copied?.release();
    this.copied = undefined;
    const over = (): void => {
      ports.done(complaint);
      for (const waiter of this.waiters.splice(0)) waiter();
    };
    if (file === undefined) {
      over();
      return;
    }
    this.file = undefined;
    file.close();
    // What cannot be removed is removed by the next start.
    ports.host.disk.remove(ports.place.temporaryPath, over);
  }

  // -------------------------------------------------------------------------------------- borders

  /** The next step, unless it has failed or nobody wants it any more. */
  private then(step: () => void): Then {
    return (error) => {
      if (error !== undefined) this.end(error.message);
      else if (this.isUnwanted) this.end(GIVEN_UP);
      else this.guarded(step);
    };
  }

  /** The border for what the new file's disk says at once. */
  private guarded(step: () => void, failed?: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof DamagedFile)) throw error;
      failed?.();
      this.end(error.message);
    }
  }
}
