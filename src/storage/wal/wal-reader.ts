// Reads the records of one segment in order, at once (boot and tools), and judges what it meets.
//
// What `next` answers
//   record   a good record: `record`, `bytes` and `frameAt` describe it
//   end      the end of this file's data: end of file, or a frame of length 0 (preallocated zeros)
//   torn     what may be an interrupted write: the file stops inside the frame, or (last segment
//            only) its checksum is wrong and one of its sectors is all zero
//   corrupt  anything else. `complaint` says what, in etcd's words, for torn and corrupt alike
//
// A torn sector counts only as a whole: 512 aligned zero bytes are a write that did not arrive, 511
// are damage. That takes in what stands beside the record in its first and last sector: etcd looks
// at the record alone, and a flipped bit may leave its last byte zero. Whether "torn" may really be
// cut off is a second question: see wal-repair.ts.
//
// The bytes are read in pieces of 1 MiB. With `keepsViews` each piece gets an array of its own, so
// that entries may stay views of it; such an array holds nothing but neighbouring records.
// Source: etcd server/storage/wal/decoder.go.

import { assert } from '../../base/assert.js';
import { EMPTY_BYTES, isZero } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { WAL_READ_BYTES } from '../../base/limits.js';
import type { DiskFile } from '../../host/host.js';
import {
  FRAME_HEADER_BYTES,
  framePadBytes,
  frameRecordBytes,
  isFrameHeader,
  newParsedRecord,
  parseRecord,
  RecordType,
  SECTOR_BYTES,
} from './wal-record.js';

export type ReadResult = 'record' | 'end' | 'torn' | 'corrupt';

export class SegmentReader {
  readonly record = newParsedRecord();
  /** What `record`'s positions refer to. */
  bytes: Uint8Array = EMPTY_BYTES;
  /** File position of the last record's frame; for torn and corrupt, of the bad one. */
  frameAt = 0;
  /** File position behind the last good record. */
  position = 0;
  /** The chain after the last good record; 0 adopts the value of the next crc record. */
  crc: number;
  complaint = '';
  private readonly file: DiskFile;
  private readonly name: string;
  private readonly fileBytes: number;
  private readonly isLast: boolean;
  private readonly keepsViews: boolean;
  /** File position of bytes[0]. */
  private bytesAt = 0;

  constructor(
    file: DiskFile,
    options: { name: string; crc: number; isLast: boolean; keepsViews: boolean },
  ) {
    this.file = file;
    this.fileBytes = file.sizeBytes();
    this.name = options.name;
    this.crc = options.crc;
    this.isLast = options.isLast;
    this.keepsViews = options.keepsViews;
  }

  next(): ReadResult {
    this.frameAt = this.position;
    const restBytes = this.fileBytes - this.position;
    if (restBytes === 0) return 'end';
    if (restBytes < FRAME_HEADER_BYTES) return this.bad('torn', 'unexpected EOF');
    this.load(FRAME_HEADER_BYTES);
    const header = this.position - this.bytesAt;
    if (isZero(this.bytes, header, header + FRAME_HEADER_BYTES)) return 'end';

    const recordBytes = frameRecordBytes(this.bytes, header);
    const padBytes = framePadBytes(this.bytes, header);
    if (recordBytes > restBytes - padBytes) return this.tooLong(recordBytes, padBytes);
    if (!isFrameHeader(this.bytes, header)) return this.malformedLength();
    const frameBytes = FRAME_HEADER_BYTES + recordBytes + padBytes;
    if (frameBytes > restBytes) return this.bad('torn', 'unexpected EOF');
    this.load(frameBytes);
    const start = this.position - this.bytesAt + FRAME_HEADER_BYTES;
    return this.check(start, recordBytes, padBytes);
  }

  /** The data field of the last record, as a view. */
  data(): Uint8Array {
    return this.bytes.subarray(this.record.dataStart, this.record.dataEnd);
  }

  private check(start: number, recordBytes: number, padBytes: number): ReadResult {
    const { record, bytes } = this;
    const end = start + recordBytes;
    if (!parseRecord(bytes, start, end, record)) {
      const complaint = 'proto: cannot parse invalid wire-format data';
      return this.tornOrCorrupt(start, end + padBytes, complaint);
    }
    if (record.type === RecordType.crc) {
      if (this.crc !== 0 && this.crc !== record.crc)
        return this.bad('corrupt', this.mismatch(this.crc));
      this.crc = record.crc;
    } else {
      const crc = crc32c(this.crc, bytes, record.dataStart, record.dataEnd);
      if (crc !== record.crc) return this.tornOrCorrupt(start, end + padBytes, this.mismatch(crc));
      this.crc = crc;
    }
    this.position += FRAME_HEADER_BYTES + recordBytes + padBytes;
    return 'record';
  }

  private tornOrCorrupt(start: number, end: number, complaint: string): ReadResult {
    const position = this.position + FRAME_HEADER_BYTES;
    // The length field stands in the first sector, unless that begins with the record.
    const headBytes = (SECTOR_BYTES - (position % SECTOR_BYTES)) % SECTOR_BYTES;
    const endPosition = position + end - start;
    const tailBytes = this.isZeroBehind(endPosition) ? 0 : endPosition % SECTOR_BYTES;
    const torn =
      this.isLast &&
      hasZeroSector(this.bytes, {
        start: start + headBytes,
        end: end - tailBytes,
        position: position + headBytes,
      });
    return this.bad(torn ? 'torn' : 'corrupt', complaint);
  }

  /** Whether only zeros lie from `position` to the end of its sector. */
  private isZeroBehind(position: number): boolean {
    const restBytes = (SECTOR_BYTES - (position % SECTOR_BYTES)) % SECTOR_BYTES;
    const rest = new Uint8Array(restBytes);
    this.file.readAt(rest, position);
    return isZero(rest, 0, restBytes);
  }

  private tooLong(recordBytes: number, padBytes: number): ReadResult {
    const { position, fileBytes, name } = this;
    return this.bad(
      'torn',
      `unexpected EOF: [wal] max entry size limit exceeded when reading "${name}", ` +
        `recBytes: ${recordBytes}, fileSize(${fileBytes}) - offset(${position}) - ` +
        `padBytes(${padBytes}) = entryLimit(${fileBytes - position - padBytes})`,
    );
  }

  /** Its eight bytes lie in one sector: no interrupted write leaves part of them. */
  private malformedLength(): ReadResult {
    const { name, position } = this;
    return this.bad('corrupt', `malformed length field in file '${name}' at position: ${position}`);
  }

  private mismatch(computed: number): string {
    return (
      `walpb: crc mismatch: expected: ${this.record.crc.toString(16)} ` +
      `computed: ${computed.toString(16)}: in file '${this.name}' at position: ${this.position}`
    );
  }

  private bad(result: 'torn' | 'corrupt', complaint: string): ReadResult {
    this.complaint = complaint;
    return result;
  }

  /** Makes sure that `bytes` holds the `sizeBytes` bytes at `position`. */
  private load(sizeBytes: number): void {
    assert(this.position + sizeBytes <= this.fileBytes, 'a read beyond the end of a segment');
    if (this.position + sizeBytes <= this.bytesAt + this.bytes.length) return;
    const wanted = Math.min(Math.max(sizeBytes, WAL_READ_BYTES), this.fileBytes - this.position);
    const fits = !this.keepsViews && this.bytes.buffer.byteLength >= wanted;
    const target = fits ? new Uint8Array(this.bytes.buffer, 0, wanted) : new Uint8Array(wanted);
    const count = this.file.readAt(target, this.position);
    assert(count === wanted, 'a segment became shorter while it was read');
    this.bytes = target;
    this.bytesAt = this.position;
  }
}

/** Is one sector's part of bytes [start, end), which lie at file position `position`, all zero? */
function hasZeroSector(
  bytes: Uint8Array,
  range: { start: number; end: number; position: number },
): boolean {
  let position = range.position;
  for (let at = range.start; at < range.end; ) {
    const sizeBytes = Math.min(SECTOR_BYTES - (position % SECTOR_BYTES), range.end - at);
    if (isZero(bytes, at, at + sizeBytes)) return true;
    at += sizeBytes;
    position += sizeBytes;
  }
  return false;
}
