// A checksum of each physical page, taken when the page is built and compared whenever it is read.
//
// The digest of a root is the sum of the checksums of its pages. Each commit stamps it into the unused
// part of its meta page, in the same sector as the meta:
//
//   192 magic | 196 digest | 200 logged index (u64) | 208 log owner | 212 CRC of the meta and these
//
// So the database alone proves whether its root is intact, also after a power loss. Any other writer
// zeroes the stamp (see backend/checkpoint-stamp.ts), and the checksums are then taken anew.

import { crc32c } from '../../base/crc32c.js';
import type { DiskFile } from '../../host/host.js';
import {
  DamagedFile,
  decodeMeta,
  type Meta,
  PAGE_HEADER_BYTES,
  readU64,
  viewOf,
  writeU64,
} from './page.js';
import { firstMismatch, pageChecksum, storeChecksums } from './xxh32.js';

/** Changes with the format of the stamp or with the checksum function. */
const MAGIC = 0x31_4d_55_53;
const META_END = 80;
const MAGIC_AT = 192;
const DIGEST_AT = 196;
const LOGGED_INDEX_AT = 200;
const LOG_OWNER_AT = 208;
const CRC_AT = 212;
const STAMP_END = 216;

/** How far a member's WAL was durable when a root was committed. */
export interface LogWitness {
  /** 0: unknown. */
  readonly loggedIndex: number;
  /** The low 32 bits of the member's ID, because a database may be copied to another member. */
  readonly logOwner: number;
}

export interface ChecksumStamp extends LogWitness {
  readonly digest: number;
}

export const NO_WITNESS: LogWitness = { loggedIndex: 0, logOwner: 0 };

export function logOwnerOf(memberId: bigint): number {
  return Number(BigInt.asUintN(32, memberId));
}

export function loggedIndexOf(witness: LogWitness | undefined, memberId: bigint): number {
  return witness?.logOwner === logOwnerOf(memberId) ? witness.loggedIndex : 0;
}

export class ChecksumMismatch extends DamagedFile {
  readonly page: number;
  readonly pageSizeBytes: number;

  constructor(page: number, pageSizeBytes: number) {
    super(`page ${page}: checksum mismatch`);
    this.page = page;
    this.pageSizeBytes = pageSizeBytes;
  }
}

export class PageChecksums {
  /** By page. The entries of free pages mean nothing. */
  sums: Uint32Array;
  readonly pageSizeBytes: number;

  constructor(pageSizeBytes: number, sums: Uint32Array) {
    this.pageSizeBytes = pageSizeBytes;
    this.sums = sums;
  }

  /** Takes the checksums of `count` pages, which start at `at` in the view. */
  record(view: DataView, at: number, first: number, count: number): void {
    const end = first + count;
    if (end > this.sums.length) {
      const sums = new Uint32Array(end + (end >> 2) + 1024);
      sums.set(this.sums);
      this.sums = sums;
    }
    storeChecksums({ view, at, sizeBytes: this.pageSizeBytes, first, count }, this.sums);
  }

  matches(view: DataView, at: number, page: number): boolean {
    return this.sums[page] === pageChecksum(view, at, this.pageSizeBytes, page);
  }

  verify(view: DataView, at: number, first: number, count: number): void {
    const sizeBytes = this.pageSizeBytes;
    const page = firstMismatch({ view, at, sizeBytes, first, count }, this.sums);
    if (page !== undefined) throw new ChecksumMismatch(page, sizeBytes);
  }

  /** The share of these pages in a digest. */
  sumOf(first: number, count: number): number {
    let sum = 0;
    for (let page = first; page < first + count; page++) sum = (sum + this.sums[page]) | 0;
    return sum >>> 0;
  }
}

export function writeChecksumStamp(metaPage: Uint8Array, stamp: ChecksumStamp): void {
  const view = viewOf(metaPage);
  view.setUint32(MAGIC_AT, MAGIC, true);
  view.setUint32(DIGEST_AT, stamp.digest, true);
  writeU64(view, LOGGED_INDEX_AT, stamp.loggedIndex);
  view.setUint32(LOG_OWNER_AT, stamp.logOwner, true);
  view.setUint32(CRC_AT, crcOf(metaPage), true);
}

/** Undefined if another program wrote this meta, or the stamp is damaged. Throws DiskError. */
export function readChecksumStamp(
  file: Pick<DiskFile, 'readAt'>,
  meta: Meta,
): ChecksumStamp | undefined {
  const bytes = new Uint8Array(STAMP_END);
  file.readAt(bytes, (meta.txid % 2) * meta.pageSizeBytes);
  const view = viewOf(bytes);
  const stamped = decodeMeta(view, 0);
  if (typeof stamped === 'string' || stamped.txid !== meta.txid) return undefined;
  if (view.getUint32(MAGIC_AT, true) !== MAGIC || view.getUint32(CRC_AT, true) !== crcOf(bytes))
    return undefined;
  return {
    digest: view.getUint32(DIGEST_AT, true),
    loggedIndex: readU64(view, LOGGED_INDEX_AT),
    logOwner: view.getUint32(LOG_OWNER_AT, true),
  };
}

function crcOf(metaPage: Uint8Array): number {
  return crc32c(crc32c(0, metaPage, PAGE_HEADER_BYTES, META_END), metaPage, MAGIC_AT, CRC_AT);
}
