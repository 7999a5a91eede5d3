// member/checksums: the checksum of each page of the database, as 32-bit words in host byte order.
//
// It is updated in place beside each commit and never synced. A commit changes only the entries of
// pages that the durable root does not use, so the file is right after a killed process. Whatever
// else happens to it, bolt/checksum-pass.ts notices that it does not add up and rebuilds it.
//
// The meta pages need no entries. Those two words repeat the logged index of the last stamp,
// with a CRC, as evidence about the WAL if the database is lost.

import { crc32c } from '../../base/crc32c.js';
import type { Logger } from '../../base/log.js';
import { type Disk, DiskError, type DiskFile } from '../../host/host.js';
import type { Database } from '../bolt/database.js';
import { type LogWitness, logOwnerOf, type PageChecksums } from '../bolt/page-checksums.js';
import type { BackendOptions } from './backend.js';

const ENTRY_BYTES = 4;
const BLOCK_ENTRIES = 1024;
/** Changed blocks this close together share a write. */
const GAP_BLOCKS_MAX = 8;

interface PageRun {
  readonly page: number;
  readonly count: number;
}

/** Undefined if it cannot be read. Entries past its end are 0. */
export function readChecksumFile(
  disk: Disk,
  path: string,
  pagesEnd: number,
): Uint32Array | undefined {
  let file: DiskFile | undefined;
  try {
    file = disk.open(path, { mode: 'read' });
    const sums = new Uint32Array(pagesEnd);
    file.readAt(new Uint8Array(sums.buffer), 0);
    return sums;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return undefined;
  } finally {
    file?.close();
  }
}

/** An index that this member's WAL once had, or 0. Undefined if the file exists and two reads fail. */
export function savedLoggedIndex(disk: Disk, path: string, memberId: bigint): number | undefined {
  const words = readChecksumFile(disk, path, 2) ?? readChecksumFile(disk, path, 2);
  if (words === undefined) return isMissing(disk, path) ? 0 : undefined;
  const [loggedIndex, crc] = words;
  return crc === crcOf({ loggedIndex, logOwner: logOwnerOf(memberId) }) ? loggedIndex : 0;
}

function isMissing(disk: Disk, path: string): boolean {
  try {
    return disk.stat(path) === undefined;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return false;
  }
}

function crcOf({ loggedIndex, logOwner }: LogWitness): number {
  return crc32c(0, new Uint8Array(Uint32Array.of(loggedIndex, logOwner).buffer));
}

export function openChecksumFile(
  disk: Disk,
  { logger, checksumsPath }: BackendOptions,
  database: Database,
): ChecksumFile | undefined {
  const { checksums } = database;
  if (checksums === undefined || checksumsPath === undefined) return undefined;
  const isCurrent = checksums.isSaved && database.root().txid === database.bootTxid;
  return new ChecksumFile(disk, logger, checksumsPath, checksums.pages, isCurrent);
}

export class ChecksumFile {
  private readonly log: Logger;
  private readonly pages: PageChecksums;
  private readonly changedBlocks = new Set<number>();
  private file: DiskFile | undefined;
  private isWriting = false;
  private hasWarned = false;
  private whenIdle: (() => void) | undefined;

  /** Unless the file is current, it gets a new inode: a replaced database may still write the old. */
  constructor(disk: Disk, log: Logger, path: string, pages: PageChecksums, isCurrent: boolean) {
    this.log = log;
    this.pages = pages;
    try {
      if (!isCurrent && disk.stat(path) !== undefined) disk.removeNow(path);
      this.file = disk.open(path, { mode: 'create' });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.warn(error);
    }
    if (!isCurrent) this.update([{ page: 0, count: pages.sums.length }]);
  }

  /** The WAL must have the witness's index. One write usually covers it and the new pages. */
  onCommit(placed: readonly PageRun[], witness: LogWitness): void {
    this.pages.sums.set([witness.loggedIndex, crcOf(witness)]);
    this.changedBlocks.add(0);
    this.update(placed);
  }

  /** Calls `done` when no write is in flight, possibly at once. */
  flush(done: () => void): void {
    if (this.isWriting) this.whenIdle = done;
    else done();
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
  }

  private update(runs: readonly PageRun[]): void {
    for (const { page, count } of runs) {
      for (let i = Math.floor(page / BLOCK_ENTRIES); i * BLOCK_ENTRIES < page + count; i++)
        this.changedBlocks.add(i);
    }
    if (!this.isWriting) this.writeNext();
  }

  private writeNext(): void {
    const blocks = [...this.changedBlocks].sort((a, b) => a - b);
    if (this.file === undefined || blocks.length === 0) {
      this.rest();
      return;
    }
    let last = 0;
    while (blocks[last + 1] - blocks[last] <= GAP_BLOCKS_MAX) last++;
    const written = blocks.slice(0, last + 1);
    for (const block of written) this.changedBlocks.delete(block);
    const first = blocks[0] * BLOCK_ENTRIES;
    const entries = this.pages.sums.slice(first, (blocks[last] + 1) * BLOCK_ENTRIES);
    this.isWriting = true;
    this.file.writeAt(new Uint8Array(entries.buffer), first * ENTRY_BYTES, (error) => {
      if (error === undefined) {
        this.writeNext();
        return;
      }
      // The next commit tries again.
      for (const block of written) this.changedBlocks.add(block);
      this.warn(error);
      this.rest();
    });
  }

  private rest(): void {
    const done = this.whenIdle;
    this.isWriting = false;
    this.whenIdle = undefined;
    done?.();
  }

  private warn({ message: error }: DiskError): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    this.log.warn('failed to update the checksum file; the next start may be slower', { error });
  }
}
