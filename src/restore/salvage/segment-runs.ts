// Finds the valid records of a WAL segment, also after damage.
//
// A record's checksum continues that of the record before it. After damage, the first record that parses
// only supplies its stored checksum, and the records that continue it form the next run. The length in a
// frame header is redundant, so a record survives damage to it.

import { crc32c } from '../../base/crc32c.js';
import {
  FRAME_ALIGN_BYTES,
  FRAME_HEADER_BYTES,
  frameRecordBytes,
  isFrameHeader,
  newParsedRecord,
  type ParsedRecord,
  parseRecord,
  parseRecordHead,
  RecordType,
} from '../../storage/wal/wal-record.js';

/** Adjacent records with valid checksums, in bytes [start, end). */
export interface Run {
  readonly start: number;
  end: number;
  readonly records: ParsedRecord[];
}

export interface SegmentRuns {
  readonly runs: readonly Run[];
  /** Positions of records whose data is valid, although their length or checksum field is not. */
  readonly recovered: readonly number[];
  /** Only zeros follow. */
  readonly usedBytes: number;
}

interface Frame extends ParsedRecord {
  readonly end: number;
  readonly hasLength: boolean;
}

/** `bytes` starts at offset 0 of its buffer. */
export function findRuns(bytes: Uint8Array): SegmentRuns {
  const usedBytes = usedBytesOf(bytes);
  const runs: Run[] = [];
  const recovered: number[] = [];
  let crc = 0;
  for (let at = 0; at < usedBytes; ) {
    const frame = frameAt(bytes, at);
    if (frame === undefined) {
      at += FRAME_ALIGN_BYTES;
      continue;
    }
    const isAdjacent = runs.at(-1)?.end === at;
    const isHead = at === 0 && frame.type === RecordType.crc;
    const computed = isHead ? frame.crc : continued(crc, bytes, frame);
    const isValid =
      computed === frame.crc || (isAdjacent && isContinuedAt(computed, bytes, frame.end));
    if (isValid) {
      if (!frame.hasLength || computed !== frame.crc) recovered.push(at);
      if (!isAdjacent) runs.push({ start: at, end: at, records: [] });
      const run = runs[runs.length - 1];
      run.records.push(frame);
      run.end = frame.end;
    }
    crc = isValid ? computed : frame.crc;
    // A frame of known length is skipped whole, because a client's value may look like records.
    at = isValid || frame.hasLength ? frame.end : at + FRAME_ALIGN_BYTES;
  }
  return { runs, recovered, usedBytes };
}

function continued(crc: number, bytes: Uint8Array, frame: Frame): number {
  return crc32c(crc, bytes, frame.dataStart, frame.dataEnd);
}

function isContinuedAt(crc: number, bytes: Uint8Array, at: number): boolean {
  const next = frameAt(bytes, at);
  return next !== undefined && continued(crc, bytes, next) === next.crc;
}

function frameAt(bytes: Uint8Array, at: number): Frame | undefined {
  const start = at + FRAME_HEADER_BYTES;
  if (bytes[start] !== 0x08) return undefined;
  const record = newParsedRecord();
  const statedEnd = start + frameRecordBytes(bytes, at);
  const isStated = isFrameHeader(bytes, at) && statedEnd <= bytes.length;
  const hasData = at > 0 && parseRecordHead(bytes, start, bytes.length, record);
  if (!hasData && !(isStated && parseRecord(bytes, start, statedEnd, record))) return undefined;
  const recordEnd = hasData ? record.dataEnd : statedEnd;
  if (recordEnd > bytes.length) return undefined;
  const end = Math.ceil(recordEnd / FRAME_ALIGN_BYTES) * FRAME_ALIGN_BYTES;
  const { type, crc, dataStart, dataEnd } = record;
  return { type, crc, dataStart, dataEnd, end, hasLength: isStated && recordEnd === statedEnd };
}

function usedBytesOf(bytes: Uint8Array): number {
  const words = new Int32Array(bytes.buffer, 0, Math.floor(bytes.length / 4));
  if (bytes.subarray(words.length * 4).some((byte) => byte !== 0)) return bytes.length;
  let count = words.length;
  while (words[count - 1] === 0) count--;
  return count * 4;
}
