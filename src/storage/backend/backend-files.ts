// The database files that a backend has open, and the readers that keep them open.
//
// Defragmentation replaces the current file, and a received snapshot retires it. In both cases
// pinned roots and prefetches may still be reading it, so a file closes after its last reader.

import type { DiskError, DiskFile, Timers } from '../../host/host.js';
import type { Database } from '../bolt/database.js';
import type { DamagedFile } from '../bolt/page.js';
import type { PrefetchOptions } from './backend.js';
import { Pin } from './backend-pin.js';
import { LeafFinder, Prefetch, type ReadsInFlight } from './backend-prefetch.js';
import { Reads } from './backend-reads.js';
import type { ChecksumFile } from './checksum-file.js';
import { FormerFiles } from './former-files.js';
import { ReadSlots } from './read-slots.js';

const READS_IN_FLIGHT_DEFAULT = 2;

export interface BackendFilesPorts {
  readonly timers: Pick<Timers, 'endOfTurn'>;
  readonly onError: (error: DiskError | DamagedFile, isConfirmed?: boolean) => void;
  /** The last reader has finished after `retire`. */
  readonly onUnused: () => void;
}

export class BackendFiles {
  /** The current file's database and its reader. Only `replace` assigns them. */
  database: Database;
  reads: Reads;
  leaves: LeafFinder;
  file: DiskFile;
  checksumFile: ChecksumFile | undefined;
  private readonly ports: BackendFilesPorts;
  private readonly former = new FormerFiles();
  private reading: ReadsInFlight = new Map();
  private readonly slots: ReadSlots;
  private readonly buffers: Uint8Array[] = [];
  private isRetired = false;
  private isClosed = false;

  constructor(file: DiskFile, database: Database, ports: BackendFilesPorts) {
    this.file = file;
    this.database = database;
    this.reads = new Reads(database);
    this.leaves = new LeafFinder(database);
    this.slots = new ReadSlots(file.readsInFlightMax ?? READS_IN_FLIGHT_DEFAULT);
    this.ports = ports;
  }

  /** Pins the durable root of the current file. */
  pin(): Pin {
    const { database, file } = this;
    const { timers, onError } = this.ports;
    return new Pin({
      database,
      file,
      timers,
      onError,
      isClosed: () => this.isClosed,
      onRelease: () => this.closeUnused(),
    });
  }

  /** Loads pages into the cache. `done` is never called synchronously. */
  fetch(pages: readonly number[], done: () => void, options?: PrefetchOptions): void {
    const prefetch = new Prefetch({
      database: this.database,
      file: this.file,
      pages,
      reading: this.reading,
      slots: this.slots,
      buffers: this.buffers,
      options,
      isOver: () => this.isClosed,
      onError: this.ports.onError,
      done: () => {
        done();
        this.closeUnused();
      },
    });
    if (!prefetch.start()) this.ports.timers.endOfTurn(done);
  }

  replace(file: DiskFile, database: Database): void {
    this.former.add({ file: this.file, database: this.database });
    this.file = file;
    this.database = database;
    this.reads = new Reads(database);
    this.leaves = new LeafFinder(database);
    this.reading = new Map();
    this.closeUnused();
  }

  pinCount(): number {
    return this.database.freelist.pinCount() + this.former.pinCount();
  }

  pageMisses(): number {
    return this.former.misses + this.database.cache.misses;
  }

  retire(): void {
    this.isRetired = true;
    this.closeUnused();
  }

  close(): void {
    this.isClosed = true;
    this.database.close();
    this.checksumFile?.close();
    this.former.close();
  }

  private closeUnused(): void {
    this.former.closeUnused();
    if (this.isRetired && this.pinCount() === 0) this.ports.onUnused();
  }
}
