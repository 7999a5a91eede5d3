// Loads the index checkpoint that a database names, so that boot reads only the records after it.
// The checkpoint is a cache: whatever is wrong with it, boot logs the reason and reads everything.

import type { Logger } from '../../base/log.js';
import { type Disk, DiskError, type DiskFile } from '../../host/host.js';
import { DamagedIndexFile, IndexDecoder } from '../../mvcc/index/index-file.js';
import { Restore } from '../../mvcc/restore.js';
import type { KnownPages, Resumption } from '../../storage/backend/backend.js';
import { keysPath, readStamp } from '../../storage/backend/checkpoint-stamp.js';
import { encodeRevision } from '../../storage/revision-key.js';

/** A checkpoint on disk, as far as the decision to write the next one depends on it. */
export interface SavedCheckpoint {
  readonly id: string;
  readonly keysCrc: number;
  readonly sizeBytes: number;
  readonly entryCount: number;
}

export interface LoadedCheckpoint extends SavedCheckpoint {
  readonly records: Restore;
  readonly revision: number;
  readonly compactRevision: number;
}

export interface CheckpointLoadingOptions {
  readonly disk: Disk;
  readonly log: Logger;
  readonly directory: string;
  readonly hashSeed: number;
}

interface Reading {
  readonly id: string;
  readonly keysCrc: number;
  readonly reached: Uint32Array;
  readonly records: Restore;
  readonly decoder: IndexDecoder;
}

export class CheckpointLoading implements Resumption {
  loaded: LoadedCheckpoint | undefined;
  private readonly options: CheckpointLoadingOptions;
  private file: DiskFile | undefined;
  private reading: Reading | undefined;

  constructor(options: CheckpointLoadingOptions) {
    this.options = options;
  }

  load(database: DiskFile, pastBudget: () => boolean): KnownPages | 'again' | undefined {
    try {
      this.reading ??= this.begin(database);
      if (this.reading === undefined) return undefined;
      const { id, keysCrc, reached, records, decoder } = this.reading;
      if (!decoder.advance(pastBudget)) return 'again';
      if (decoder.crc !== keysCrc) return this.reject('the database names another index file');
      const { position, sizeBytes, entryCount } = decoder;
      records.resumeAfter(position.revision);
      this.loaded = { id, keysCrc, records, sizeBytes, entryCount, ...position };
      this.close();
      return { reached, from: { bucket: 'key', key: encodeRevision(position.revision + 1) } };
    } catch (error) {
      const isOfCheckpoint = error instanceof DiskError && error.path !== database.path;
      if (!isOfCheckpoint && !(error instanceof DamagedIndexFile)) throw error;
      return this.reject(error.message);
    }
  }

  reject(reason: string): undefined {
    const { log, directory } = this.options;
    this.close();
    this.loaded = undefined;
    log.info('ignored the index checkpoint; reading the whole database', { directory, reason });
    return undefined;
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
    this.reading = undefined;
  }

  private begin(database: DiskFile): Reading | undefined {
    const { disk, directory, hashSeed } = this.options;
    if (disk.stat(directory) === undefined || disk.list(directory).length === 0) return undefined;
    const stamp = readStamp(disk, directory, database);
    if (typeof stamp === 'string') return this.reject(stamp);
    const records = new Restore(hashSeed);
    this.file = disk.open(keysPath({ directory, id: stamp.id }), { mode: 'read' });
    return { ...stamp, records, decoder: new IndexDecoder(records.index, stamp.id, this.file) };
  }
}
