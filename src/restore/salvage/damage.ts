// What the readers of a damaged directory share: their findings, and reads that survive bad sectors.

import { fromLatin1 } from '../../base/bytes.js';
import { quoteBytes } from '../../base/quote.js';
import { DiskError, type DiskFile } from '../../host/host.js';
import { SECTOR_BYTES } from '../../storage/wal/wal-record.js';

/** The length of each list in a report. */
export const LISTED_MAX = 1000;

export interface Damage {
  readonly file: string;
  readonly problem: string;
}

export type OnProgress = (step: string, done?: number, total?: number) => void;

/** Unreadable sectors, and those after the end of the file, are zeros. Returns false after an I/O error. */
export function readTolerantly(
  file: Pick<DiskFile, 'readAt'>,
  target: Uint8Array,
  positionBytes: number,
): boolean {
  try {
    target.fill(0, file.readAt(target, positionBytes));
    return true;
  } catch (error) {
    if (!(error instanceof DiskError) || error.code !== 'EIO') throw error;
  }
  if (target.length <= SECTOR_BYTES) target.fill(0);
  else {
    const half = Math.ceil(target.length / 2 / SECTOR_BYTES) * SECTOR_BYTES;
    readTolerantly(file, target.subarray(0, half), positionBytes);
    readTolerantly(file, target.subarray(half), positionBytes + half);
  }
  return false;
}

export function keyText(key: string): string {
  return quoteBytes(fromLatin1(key));
}
