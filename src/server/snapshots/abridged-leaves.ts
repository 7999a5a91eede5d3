// Keeps the leaves of a database that is being received in memory, without the values of their
// records. The pass that checks and indexes the database never looks at a value, so it then reads
// little more than the branch pages from the disk.
//
// Pages arrive in file order, and only the root tells which of them are in use. So this takes
// whatever looks like a leaf of bucket `key`. The pass asks only for real leaves, and gets the
// bytes of the file either way, except for the values.
//
//   entry   u32 pages | u32 ranges | for each range: u32 offset, u32 length, the bytes

import { Column } from '../../base/column.js';
import { ABRIDGED_BYTES_MAX } from '../../base/limits.js';
import type { DiskFile } from '../../host/host.js';
import { DamagedRecord } from '../../mvcc/damaged-record.js';
import { KeyValueFields } from '../../mvcc/key-value.js';
import {
  decodeMeta,
  ELEMENT_BYTES,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  PAGES_MAX,
  pageComplaint,
  pageCount,
  pageFlags,
  pageOverflow,
  readU64,
  viewOf,
} from '../../storage/bolt/page.js';

/** A larger leaf is read back from disk. */
const ABRIDGED_LEAF_BYTES_MAX = 8 * 1_048_576;

const CHUNK_BYTES = 1_048_576;
const PAGE_BYTES_MIN = 1024;
const PAIR_BYTES = 8;
/** A leaf is kept only if that shrinks it by this factor. */
const FACTOR_MIN = 4;
/** What remains of a record with an empty key, roughly. */
const RECORD_BYTES_MIN = 64;

export class AbridgedLeaves {
  private readonly fields = new KeyValueFields();
  private pageSizeBytes = 0;
  private receivedBytes = 0;
  /** The part of the file that is needed next: the first meta, a page header or a whole leaf. */
  private wantedAt = 0;
  private wantedBytes = PAGE_BYTES_MIN;
  /** What has arrived of it in earlier pieces. */
  private carry = new Uint8Array(PAGE_BYTES_MIN);
  private carriedBytes = 0;
  /** By page: the position of its entry in `chunks`, plus 1. */
  private places = new Column();
  private chunks: Uint8Array[] = [];
  private chunkUsedBytes = CHUNK_BYTES;
  private readonly bytesMax: number;

  constructor(bytesMax = ABRIDGED_BYTES_MAX) {
    this.bytesMax = bytesMax;
  }

  /** The next bytes of the file. They are not kept. */
  add(piece: Uint8Array): void {
    const pieceAt = this.receivedBytes;
    this.receivedBytes += piece.length;
    while (this.wantedAt + this.carriedBytes < this.receivedBytes) {
      const at = this.wantedAt + this.carriedBytes - pieceAt;
      const part = piece.subarray(at, at + this.wantedBytes - this.carriedBytes);
      const bytes = part.length === this.wantedBytes ? part : this.gather(part);
      if (bytes.length < this.wantedBytes) return;
      this.examine(bytes);
    }
  }

  /** Reads whole pages like `file.readAt`, but may leave the bytes of values unwritten. */
  readAt(file: Pick<DiskFile, 'readAt'>, target: Uint8Array, positionBytes: number): number {
    let at = 0;
    while (at < target.length && this.chunks.length > 0) {
      const place = this.places.get((positionBytes + at) / this.pageSizeBytes);
      if (place === 0) break;
      at += this.expand(place - 1, target.subarray(at));
    }
    if (at >= target.length) return target.length;
    return at + file.readAt(target.subarray(at), positionBytes + at);
  }

  /** Frees the memory after the pass. */
  clear(): void {
    this.places = new Column();
    this.chunks = [];
    this.carry = new Uint8Array(0);
  }

  private gather(part: Uint8Array): Uint8Array {
    if (this.carry.length < this.wantedBytes) {
      const carry = new Uint8Array(this.wantedBytes);
      carry.set(this.carry);
      this.carry = carry;
    }
    this.carry.set(part, this.carriedBytes);
    this.carriedBytes += part.length;
    return this.carry.subarray(0, this.carriedBytes);
  }

  private examine(bytes: Uint8Array): void {
    const view = viewOf(bytes);
    if (this.pageSizeBytes === 0) {
      const meta = decodeMeta(view, 0);
      const isValid = typeof meta !== 'string' && meta.pageSizeBytes >= PAGE_BYTES_MIN;
      this.pageSizeBytes = isValid ? meta.pageSizeBytes : Number.POSITIVE_INFINITY;
      this.skip(2 * this.pageSizeBytes);
      return;
    }
    const page = this.wantedAt / this.pageSizeBytes;
    const sizeBytes = (pageOverflow(view, 0) + 1) * this.pageSizeBytes;
    const isLeaf = readU64(view, 0) === page && pageFlags(view, 0) === FLAG_LEAF;
    const isWorthwhile =
      sizeBytes <= ABRIDGED_LEAF_BYTES_MAX &&
      pageCount(view, 0) * RECORD_BYTES_MIN * FACTOR_MIN <= sizeBytes &&
      this.chunks.length * CHUNK_BYTES < this.bytesMax;
    if (!isLeaf || !isWorthwhile) this.skip(this.pageSizeBytes);
    else if (bytes.length < sizeBytes) this.wantedBytes = sizeBytes;
    else {
      const place = { view, base: 0, sizeBytes, id: page, pagesEnd: PAGES_MAX };
      const ranges = pageComplaint(place) === undefined ? this.rangesOf(bytes, view) : undefined;
      if (ranges !== undefined) this.keep(page, bytes, ranges);
      this.skip(sizeBytes);
    }
  }

  private skip(sizeBytes: number): void {
    this.wantedAt += sizeBytes;
    this.wantedBytes = PAGE_HEADER_BYTES;
    this.carriedBytes = 0;
  }

  /** Pairs of start and end of everything but the values; undefined if these are not records. */
  private rangesOf(leaf: Uint8Array, view: DataView): number[] | undefined {
    const fields = this.fields;
    const ranges = [0];
    let end = PAGE_HEADER_BYTES;
    for (let i = 0, at = PAGE_HEADER_BYTES; i < pageCount(view, 0); i++, at += ELEMENT_BYTES) {
      if (view.getUint32(at, true) !== 0) return undefined;
      const start = at + view.getUint32(at + 4, true) + view.getUint32(at + 8, true);
      end = start + view.getUint32(at + 12, true);
      try {
        fields.parse(leaf, start, end);
      } catch (error) {
        if (!(error instanceof DamagedRecord)) throw error;
        return undefined;
      }
      if (fields.valueLength > 0) ranges.push(fields.valueAt, fields.valueAt + fields.valueLength);
    }
    // The byte after the last element is checked, too.
    ranges.push(Math.min(end + 1, leaf.length));
    return ranges;
  }

  private keep(page: number, leaf: Uint8Array, ranges: readonly number[]): void {
    let sizeBytes = PAIR_BYTES;
    for (let i = 0; i < ranges.length; i += 2) sizeBytes += PAIR_BYTES + ranges[i + 1] - ranges[i];
    if (sizeBytes * FACTOR_MIN > Math.min(leaf.length, CHUNK_BYTES)) return;
    if (this.chunkUsedBytes + sizeBytes > CHUNK_BYTES) {
      this.chunks.push(new Uint8Array(CHUNK_BYTES));
      this.chunkUsedBytes = 0;
    }
    const last = this.chunks.length - 1;
    const entry = this.chunks[last].subarray(this.chunkUsedBytes);
    const view = viewOf(entry);
    this.places.set(page, last * CHUNK_BYTES + this.chunkUsedBytes + 1);
    this.chunkUsedBytes += sizeBytes;
    view.setUint32(0, leaf.length / this.pageSizeBytes, true);
    view.setUint32(4, ranges.length / 2, true);
    for (let i = 0, at = PAIR_BYTES; i < ranges.length; i += 2) {
      const range = leaf.subarray(ranges[i], ranges[i + 1]);
      view.setUint32(at, ranges[i], true);
      view.setUint32(at + 4, range.length, true);
      entry.set(range, at + PAIR_BYTES);
      at += PAIR_BYTES + range.length;
    }
  }

  /** Writes as much of a leaf as fits into `target`; returns the leaf's size. */
  private expand(place: number, target: Uint8Array): number {
    const entry = this.chunks[Math.floor(place / CHUNK_BYTES)].subarray(place % CHUNK_BYTES);
    const view = viewOf(entry);
    for (let count = view.getUint32(4, true), at = PAIR_BYTES; count > 0; count--) {
      const offset = view.getUint32(at, true);
      if (offset >= target.length) break;
      const length = Math.min(view.getUint32(at + 4, true), target.length - offset);
      at += PAIR_BYTES;
      target.set(entry.subarray(at, at + length), offset);
      at += view.getUint32(at - 4, true);
    }
    return view.getUint32(0, true) * this.pageSizeBytes;
  }
}
