// The end of the log after a crash: what may be cut off, what must be refused, and the cutting.
//
// A crash leaves, behind the last durable write, any part of the one write that was under way: its
// sectors arrive or not, in any order. Such a tail was never acknowledged and is cut. Damage to
// bytes that were durable looks much the same, and etcd then drops acknowledged entries in silence
// (a length field too large in the middle, a sector of zeros). So a torn tail is accepted only if
// nothing proves that a later write was begun, for a write begins only when the one before it is
// durable:
//
// - The length field is wrong or 0, but the record behind it is whole: no interrupted write leaves
//   that.
// - The length field leads out of the file, and records that continue each other's checksum follow.
// - An entry there or behind, then a state, then an entry: both writers put the state of a write
//   behind its entries, so the second entry came with a later write. An entry, then a snapshot
//   record: the same, for no write has them in this order.
//
// Otherwise the tail is torn, or empty; bytes that arrived behind it are wiped when the log is
// opened for appending. All looking is bounded to WAL_TAIL_SCAN_BYTES behind the end.
// Source: etcd server/storage/wal/{repair,decoder}.go, and what 3.7 does with each kind of damage.

import { assert } from '../../base/assert.js';
import { crc32c } from '../../base/crc32c.js';
import { WAL_READ_BYTES, WAL_TAIL_SCAN_BYTES } from '../../base/limits.js';
import type { Disk, DiskFile } from '../../host/host.js';
import {
  FRAME_ALIGN_BYTES,
  FRAME_HEADER_BYTES,
  framePadBytes,
  frameRecordBytes,
  isFrameHeader,
  newParsedRecord,
  type ParsedRecord,
  parseRecord,
  parseRecordHead,
  RecordType,
  SECTOR_BYTES,
} from './wal-record.js';

/** Where the good records of the last segment end. */
export interface LogEnd {
  readonly positionBytes: number;
  /** The checksum chain there. */
  readonly crc: number;
  /** True: a broken frame stands there. False: zeros, or the end of the file. */
  readonly torn: boolean;
  /** Bytes other than zero lie behind it. */
  readonly dirty: boolean;
}

export interface TailJudgement {
  readonly dirty: boolean;
  /** Why the tail cannot be what an interrupted write left, as a clause; undefined: it can. */
  readonly damage: string | undefined;
}

/** Judges what lies behind the last good record of the last segment. */
export function judgeTail(file: DiskFile, end: Omit<LogEnd, 'dirty'>): TailJudgement {
  const bytes = readTail(file, end.positionBytes);
  if (isAllZero(bytes)) return { dirty: false, damage: undefined };
  const restBytes = file.sizeBytes() - end.positionBytes;
  const scan = new TailScan(bytes);
  return {
    dirty: true,
    damage: end.torn
      ? damageOfFrame(scan, { bytes, restBytes, end })
      : damageBehindZeros(scan, bytes, end),
  };
}

function damageBehindZeros(
  scan: TailScan,
  bytes: Uint8Array,
  end: Omit<LogEnd, 'dirty'>,
): string | undefined {
  // A length with one bit set may have become 0. Its sector did arrive if the record in it did.
  const isInOneSector = (end.positionBytes + FRAME_HEADER_BYTES) % SECTOR_BYTES !== 0;
  const record = newParsedRecord();
  const hasHead = parseRecordHead(bytes, FRAME_HEADER_BYTES, bytes.length, record);
  if (isInOneSector && hasHead && judgeLength(bytes, record, end.crc) === 'wrong') {
    return 'a complete record has a corrupt length field';
  }
  scan.run(FRAME_ALIGN_BYTES);
  return scan.laterWrite ? 'a later write follows it' : undefined;
}

/** `bytes` begin with the broken frame; the file goes on for `restBytes`. */
function damageOfFrame(
  scan: TailScan,
  at: { bytes: Uint8Array; restBytes: number; end: Omit<LogEnd, 'dirty'> },
): string | undefined {
  const { bytes, restBytes, end } = at;
  if (bytes.length < FRAME_HEADER_BYTES) return undefined;
  const record = newParsedRecord();
  const hasHead = parseRecordHead(bytes, FRAME_HEADER_BYTES, bytes.length, record);
  const length = hasHead ? judgeLength(bytes, record, end.crc) : 'unknown';
  if (length === 'wrong') return 'a complete record has a corrupt length field';
  if (hasHead && record.type === RecordType.entry) scan.note(record.type);
  const frameBytes = FRAME_HEADER_BYTES + frameRecordBytes(bytes, 0) + framePadBytes(bytes, 0);
  // A frame with a length to be trusted is skipped whole: a client's value may look like records.
  scan.run(length === 'trusted' ? frameBytes : FRAME_ALIGN_BYTES);
  if (scan.laterWrite) return 'a later write follows it';
  const isBadLength = frameBytes > restBytes || !isFrameHeader(bytes, 0);
  if (length === 'unknown' && isBadLength && scan.linked > 0) {
    return 'complete records follow a corrupt length field';
  }
  return undefined;
}

/**
 * Compares the length field of the first frame with the length that its record gives for its data.
 * 'wrong': they differ, and the record by itself fits the checksum. 'unknown': they differ, and the
 * record is not whole.
 */
function judgeLength(
  bytes: Uint8Array,
  record: ParsedRecord,
  crc: number,
): 'trusted' | 'wrong' | 'unknown' {
  const agree = record.dataEnd === FRAME_HEADER_BYTES + frameRecordBytes(bytes, 0);
  if (agree && isFrameHeader(bytes, 0)) return 'trusted';
  if (record.dataEnd > bytes.length) return 'unknown';
  const fits = crc32c(crc, bytes, record.dataStart, record.dataEnd) === record.crc;
  return fits ? 'wrong' : 'unknown';
}

/**
 * Looks for records that continue each other's checksum, at every place where a frame may begin.
 */
class TailScan {
  /** Records found that continue the one before them. */
  linked = 0;
  /** The order of the records proves that more than one write is here. */
  laterWrite = false;
  private readonly bytes: Uint8Array;
  private readonly record = newParsedRecord();
  private sawEntry = false;
  private sawStateBehindEntry = false;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  /** Takes a record into account that stands before what `run` looks at. */
  note(type: number): void {
    if (type === RecordType.entry) {
      if (this.sawStateBehindEntry) this.laterWrite = true;
      this.sawEntry = true;
    } else if (type === RecordType.state) this.sawStateBehindEntry = this.sawEntry;
    else if (type === RecordType.snapshot && this.sawEntry) this.laterWrite = true;
  }

  run(start: number): void {
    const { bytes, record } = this;
    let previousEnd = -1;
    let previousCrc = 0;
    let previousType = 0;
    for (let at = start; at + FRAME_HEADER_BYTES < bytes.length; ) {
      const frameBytes = this.frameAt(at);
      if (frameBytes === 0) {
        at += FRAME_ALIGN_BYTES;
        continue;
      }
      if (previousEnd === at && this.continues(previousCrc)) {
        if (previousType !== 0) this.note(previousType);
        this.note(record.type);
        this.linked++;
        previousType = 0;
      } else previousType = record.type;
      previousCrc = record.crc;
      at += frameBytes;
      previousEnd = at;
    }
  }

  private continues(crc: number): boolean {
    const { bytes, record } = this;
    return crc32c(crc, bytes, record.dataStart, record.dataEnd) === record.crc;
  }

  /** Bytes of the well-formed frame at `at`, whose record is then in `record`; 0: none. */
  private frameAt(at: number): number {
    const { bytes, record } = this;
    if (bytes[at + FRAME_HEADER_BYTES] !== 0x08 || !isFrameHeader(bytes, at)) return 0;
    const recordBytes = frameRecordBytes(bytes, at);
    const padBytes = framePadBytes(bytes, at);
    const recordAt = at + FRAME_HEADER_BYTES;
    if (recordBytes > bytes.length - recordAt - padBytes) return 0;
    const parses = parseRecord(bytes, recordAt, recordAt + recordBytes, record);
    if (!parses || record.type < 1 || record.type > 5) return 0;
    return FRAME_HEADER_BYTES + recordBytes + padBytes;
  }
}

/** What lies behind `position`, as far as one looks; its array is used by nobody else. */
function readTail(file: DiskFile, position: number): Uint8Array {
  const sizeBytes = Math.min(file.sizeBytes() - position, WAL_TAIL_SCAN_BYTES);
  const bytes = new Uint8Array(sizeBytes);
  for (let at = 0; at < sizeBytes; at += WAL_READ_BYTES) {
    file.readAt(bytes.subarray(at, Math.min(at + WAL_READ_BYTES, sizeBytes)), position + at);
  }
  return bytes;
}

/** 8 MiB in 2 ms; byte by byte it would be 8. */
function isAllZero(bytes: Uint8Array): boolean {
  assert(bytes.byteOffset === 0, 'the array must start at offset 0 of its buffer');
  const words = new Int32Array(bytes.buffer, 0, bytes.length >>> 2);
  for (let i = 0; i < words.length; i++) if (words[i] !== 0) return false;
  for (let i = words.length * 4; i < bytes.length; i++) if (bytes[i] !== 0) return false;
  return true;
}

/** Keeps a copy of the segment as `<name>.broken`, then cuts it at `positionBytes`. All durable. */
export function cutTornTail(disk: Disk, path: string, positionBytes: number): void {
  const file = disk.open(path, { mode: 'read-write' });
  const copy = disk.open(`${path}.broken`, { mode: 'create' });
  copy.truncateNow(0);
  const sizeBytes = file.sizeBytes();
  for (let at = 0; at < sizeBytes; at += WAL_READ_BYTES) {
    const piece = new Uint8Array(Math.min(WAL_READ_BYTES, sizeBytes - at));
    file.readAt(piece, at);
    if (!isAllZero(piece)) copy.writeNow(piece, at);
  }
  // Zeros are left out above (the tail is mostly preallocated); the size brings them back.
  copy.truncateNow(sizeBytes);
  copy.syncNow();
  copy.close();
  file.truncateNow(positionBytes);
  file.syncNow();
  file.close();
}
