// Opening: which page size, which meta, whether the file is new, torn at its creation, or no bbolt
// file at all.
//
// bbolt reads the page size from meta 0, else tries meta 1 at 1024 << i; of the two metas the
// valid one with the higher transaction counts (db.go). A file whose creation was cut short
// (bbolt refuses it ever after: `invalid database`) is recognised: it holds nothing but sectors
// of the four pages of a new file, or zeros, so it can be made again without losing anything.

import { isZero } from '../../base/bytes.js';
import type { DiskFile } from '../../host/host.js';
import {
  DamagedFile,
  decodeMeta,
  FLAG_FREELIST,
  type Meta,
  newFileImage,
  PAGES_MAX,
  pageFlags,
  pageOverflow,
  readU64,
  viewOf,
  writeU64,
} from './page.js';

const PAGE_SIZE_MIN = 1024;
/** 1 KiB to 16 MiB, as bbolt tries them. */
const PAGE_SIZE_TRIES = 15;
const SECTOR_BYTES = 512;
/** Place of the transaction's number in a meta page. */
const META_TRANSACTION = 64;

/** The meta that counts. Throws DamagedFile with one line, DiskError. */
export function readMeta(file: DiskFile, fallbackPageSizeBytes: number): Meta {
  const sizeBytes = file.sizeBytes();
  const first = metaAt(file, 0);
  // A string is the reason why a meta does not count.
  if (typeof first !== 'string') return newestMeta(file, first);
  const second = findSecondMeta(file, sizeBytes);
  if (second !== undefined) {
    assertOlder(file, 0, second);
    return plausible(file, second);
  }
  if (sizeBytes < 2 * fallbackPageSizeBytes) {
    throw new DamagedFile(`file size too small ${sizeBytes}`);
  }
  throw new DamagedFile(first);
}

/** The smallest page size is read, for the size is not known yet. */
function metaAt(file: DiskFile, positionBytes: number): Meta | string {
  const bytes = new Uint8Array(PAGE_SIZE_MIN);
  const count = file.readAt(bytes, positionBytes);
  return decodeMeta(viewOf(bytes.subarray(0, count)), 0);
}

function newestMeta(file: DiskFile, first: Meta): Meta {
  const second = metaAt(file, first.pageSizeBytes);
  if (typeof second === 'string') {
    assertOlder(file, first.pageSizeBytes, plausible(file, first));
  }
  const newest = typeof second !== 'string' && second.txid > first.txid ? second : first;
  return plausible(file, newest);
}

/** The metas that have a good checksum, whatever else is wrong with the file. */
export function validMetas(file: DiskFile): Meta[] {
  return [metaAt(file, 0), findSecondMeta(file, file.sizeBytes())].filter(
    (meta) => typeof meta === 'object',
  );
}

/** Whether both metas are valid, and one of them is that of `newest`. */
export function hasIntactMetas(file: DiskFile, newest: Meta): boolean {
  const txids = validMetas(file).map(({ txid }) => txid);
  return txids.length === 2 && Math.max(...txids) === newest.txid;
}

/**
 * The damaged meta at `positionBytes` must be the one before `good`. If it is the newer one, `good`
 * names a root whose pages may be written over, and some of them look right. No crash leaves that:
 * a meta lies in one sector.
 */
function assertOlder(file: DiskFile, positionBytes: number, good: Meta): void {
  const bytes = new Uint8Array(PAGE_SIZE_MIN);
  file.readAt(bytes, positionBytes);
  const view = viewOf(bytes);
  if (readU64(view, META_TRANSACTION) === good.txid - 1) return;
  // Its transaction may be what is damaged.
  writeU64(view, META_TRANSACTION, Math.max(good.txid - 1, 0));
  if (typeof decodeMeta(view, 0) !== 'string') return;
  throw new DamagedFile(
    `what may be the newest meta page is corrupt (${metaAt(file, positionBytes)})`,
  );
}

function findSecondMeta(file: DiskFile, sizeBytes: number): Meta | undefined {
  for (let i = 0; i < PAGE_SIZE_TRIES; i++) {
    const pageSizeBytes = PAGE_SIZE_MIN << i;
    if (pageSizeBytes + PAGE_SIZE_MIN > sizeBytes) return undefined;
    const meta = metaAt(file, pageSizeBytes);
    if (typeof meta !== 'string' && meta.pageSizeBytes === pageSizeBytes) return meta;
  }
  return undefined;
}

/** A meta with a good checksum may still be none that we can work with. */
function plausible(file: DiskFile, meta: Meta): Meta {
  const { pageSizeBytes, rootPage, pagesEnd, txid, freelistPage } = meta;
  const isPowerOfTwo = (pageSizeBytes & (pageSizeBytes - 1)) === 0;
  if (pageSizeBytes < PAGE_SIZE_MIN || pageSizeBytes > PAGE_SIZE_MIN << PAGE_SIZE_TRIES) {
    throw new DamagedFile(`page size ${pageSizeBytes} is not supported`);
  }
  if (!isPowerOfTwo) throw new DamagedFile(`page size ${pageSizeBytes} is not a power of two`);
  // Bounds of our own: page numbers are 31 bits in typed arrays, transactions counters.
  if (pagesEnd > PAGES_MAX) throw new DamagedFile(`high-water mark ${pagesEnd} is too high`);
  if (txid >= Number.MAX_SAFE_INTEGER) throw new DamagedFile(`transaction ${txid} is too high`);
  if (rootPage < 2 || rootPage >= pagesEnd) {
    throw new DamagedFile(`page ${rootPage}: out of bounds: ${pagesEnd} (root)`);
  }
  if (freelistPage !== undefined && (freelistPage < 2 || freelistPage >= pagesEnd)) {
    throw new DamagedFile(`page ${freelistPage}: out of bounds: ${pagesEnd} (freelist)`);
  }
  if (file.sizeBytes() < pagesEnd * pageSizeBytes) {
    throw new DamagedFile(
      `file is truncated: ${file.sizeBytes()} bytes, its ${pagesEnd} pages need ` +
        `${pagesEnd * pageSizeBytes}`,
    );
  }
  return meta;
}

/** Pages [first, first + count) of a stored freelist; undefined if none is stored. */
export function freelistExtent(
  file: DiskFile,
  meta: Meta,
): { readonly first: number; readonly count: number } | undefined {
  const first = meta.freelistPage;
  if (first === undefined) return undefined;
  const header = new Uint8Array(16);
  file.readAt(header, first * meta.pageSizeBytes);
  const view = viewOf(header);
  if (readU64(view, 0) !== first || pageFlags(view, 0) !== FLAG_FREELIST) {
    throw new DamagedFile(`page ${first}: not the freelist that the meta page references`);
  }
  const count = pageOverflow(view, 0) + 1;
  if (first + count > meta.pagesEnd) {
    throw new DamagedFile(`page ${first}: out of bounds: ${meta.pagesEnd} (freelist)`);
  }
  return { first, count };
}

/** Whether this file is empty, or the rest of a creation that never became durable. */
export function isUnborn(file: DiskFile, pageSizeBytes: number): boolean {
  const sizeBytes = file.sizeBytes();
  const image = newFileImage(pageSizeBytes);
  if (sizeBytes === 0) return true;
  if (sizeBytes > image.length) return false;
  const bytes = new Uint8Array(sizeBytes);
  file.readAt(bytes, 0);
  for (let at = 0; at < sizeBytes; at += SECTOR_BYTES) {
    const end = Math.min(sizeBytes, at + SECTOR_BYTES);
    if (!isZero(bytes, at, end) && !isSame(bytes, image, at, end)) return false;
  }
  return sizeBytes < image.length || !isSame(bytes, image, 0, sizeBytes);
}

function isSame(a: Uint8Array, b: Uint8Array, from: number, end: number): boolean {
  for (let i = from; i < end; i++) if (a[i] !== b[i]) return false;
  return true;
}
