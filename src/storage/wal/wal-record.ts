// One record of the write-ahead log as bytes: framing, checksum chain, encoder and parser.
//
//   frame   u64 little endian: low 56 bits = record bytes, top byte = 0x80 | pad if pad > 0
//           record (walpb.Record), then `pad` zero bytes up to the next multiple of 8
//   record  08 type   10 crc (varint)   1a length data        (no data field in a crc record)
//
//   1f00000000000081 0801 10e4bda9c402 1a15 <21 bytes> 00     metadata, 31 bytes + 1 of padding
//
// A frame of length 0 ends a file's data: what follows is preallocated zeros. The crc of a record
// is CRC-32C over the data of all records so far, its own included; a `crc` record opens each
// segment with the value so far, so that a reader can start there.
//
// The encoder writes entries straight into one growing array: no objects, the payload is copied
// once. The crc stands before the data that it covers, as a varint, so the data is written behind a
// gap of five bytes and moved down in the one case of 16 where the varint is shorter.
// Source: etcd server/storage/wal/{encoder,decoder}.go, walpb/record.proto; the bytes of 3.7.

import { assert } from '../../base/assert.js';
import { crc32c, crc32cOfView, FOLDED_BYTES_MIN } from '../../base/crc32c.js';
import { DISK_BLOCK_BYTES, WAL_BUFFER_KEPT_BYTES } from '../../base/limits.js';
import { COUNTER_END } from '../../base/units.js';
import {
  decodeEntry,
  decodeHardState,
  encodeHardState,
  type Entry,
  EntryType,
  type HardState,
} from '../../wire/gen/raftpb.js';
import { decodeMetadata, type Metadata } from '../../wire/gen/etcdserverpb.js';
import { decodeSnapshot, encodeSnapshot, type Snapshot } from '../../wire/gen/walpb.js';
import { ProtobufError, Reader, viewOf } from '../../wire/protobuf.js';
import { sizeVarint, writeVarint } from '../../wire/varint.js';

export const RecordType = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

/** Bytes of the length field in front of a record. */
export const FRAME_HEADER_BYTES = 8;
/** Frames begin at multiples of this. */
export const FRAME_ALIGN_BYTES = 8;
/** The unit that a disk writes wholly or not at all. */
export const SECTOR_BYTES = 512;

/** Type byte with its tag, crc tag and longest varint, data tag: what stands before the length. */
const BEFORE_LENGTH_MAX = 2 + 1 + 5 + 1;
/** Longest proto header of an entry: three tags with varints, data tag with length. */
const ENTRY_HEADER_MAX = 2 + 1 + 8 + 1 + 8 + 1 + 8;

/** Encodes records one behind the other into its array and carries the checksum chain. */
export class RecordEncoder {
  /** The records are bytes [0, end); the array is replaced when it must grow. */
  bytes: Uint8Array;
  /** A multiple of 8. */
  end = 0;
  /** The chain after the last record. */
  crc: number;
  private readonly capacityBytes: number;
  private view: DataView;

  constructor(options: { crc: number; capacityBytes: number }) {
    this.crc = options.crc;
    this.capacityBytes = options.capacityBytes;
    this.bytes = allocate(options.capacityBytes);
    this.view = viewOf(this.bytes);
  }

  /**
   * Forgets the records, not the chain. An array grown for a usual request stays: making one of
   * 1 MB for each large put costs more than filling it, and drives the garbage collector.
   */
  clear(): void {
    this.end = 0;
    if (this.bytes.length > WAL_BUFFER_KEPT_BYTES) this.use(allocate(this.capacityBytes));
  }

  /** HOT: wal. */
  entry(entry: Entry): void {
    const { type, term, index, data } = entry;
    assert(
      index > 0 && index < COUNTER_END && term < COUNTER_END,
      'an entry has no valid position',
    );
    let sizeBytes = 1 + sizeVarint(index);
    if (term !== 0) sizeBytes += 1 + sizeVarint(term);
    if (type !== undefined) sizeBytes += 1 + sizeVarint(type);
    if (data !== undefined) sizeBytes += 1 + sizeVarint(data.length) + data.length;

    this.reserve(sizeBytes + ENTRY_HEADER_MAX);
    const bytes = this.bytes;
    const dataStart = this.dataStart(sizeBytes);
    let at = dataStart;
    if (type !== undefined) {
      bytes[at] = 0x08;
      at = writeVarint(bytes, at + 1, type);
    }
    if (term !== 0) {
      bytes[at] = 0x10;
      at = writeVarint(bytes, at + 1, term);
    }
    bytes[at] = 0x18;
    at = writeVarint(bytes, at + 1, index);
    if (data !== undefined) {
      bytes[at] = 0x22;
      at = writeVarint(bytes, at + 1, data.length);
      bytes.set(data, at);
      at += data.length;
    }
    assert(at - dataStart === sizeBytes, 'an entry was sized differently from what was written');
    this.finish(RecordType.entry, dataStart, at);
  }

  state(state: HardState): void {
    this.block(RecordType.state, encodeHardState(state));
  }

  snapshot(snapshot: Snapshot): void {
    this.block(RecordType.snapshot, encodeSnapshot(snapshot));
  }

  metadata(metadata: Uint8Array): void {
    this.block(RecordType.metadata, metadata);
  }

  /** The head of a segment: the chain so far, with no data of its own. */
  crcHead(): void {
    this.reserve(0);
    const start = this.end + FRAME_HEADER_BYTES;
    this.close(this.writeHead(RecordType.crc, start));
  }

  /**
   * Appends at least `bytesMin` zeros, and as many more as bring `position` + end to a sector's
   * end.
   */
  padToSector(position: number, bytesMin: number, sectorBytes = SECTOR_BYTES): number {
    const wanted = position + this.end + bytesMin;
    const paddedEnd = Math.ceil(wanted / sectorBytes) * sectorBytes - position;
    this.grow(paddedEnd);
    this.bytes.fill(0, this.end, paddedEnd);
    return paddedEnd;
  }

  /** Returns `prefix`, which is shorter than a disk block, followed by bytes [0, end). */
  withPrefix(prefix: Uint8Array, end: number): Uint8Array {
    const { buffer, byteOffset } = this.bytes;
    const whole = new Uint8Array(buffer, byteOffset - prefix.length, prefix.length + end);
    whole.set(prefix);
    return whole;
  }

  private block(type: number, data: Uint8Array): void {
    this.reserve(data.length);
    const start = this.dataStart(data.length);
    this.bytes.set(data, start);
    this.finish(type, start, start + data.length);
  }

  /** Where data of `sizeBytes` bytes goes if the crc takes five bytes. */
  private dataStart(sizeBytes: number): number {
    return this.end + FRAME_HEADER_BYTES + BEFORE_LENGTH_MAX + sizeVarint(sizeBytes);
  }

  /** Closes the record whose data is bytes [dataStart, dataEnd). */
  private finish(type: number, dataStart: number, dataEnd: number): void {
    const bytes = this.bytes;
    this.crc =
      dataEnd - dataStart < FOLDED_BYTES_MIN
        ? crc32cOfView(this.crc, this.view, dataStart, dataEnd)
        : crc32c(this.crc, bytes, dataStart, dataEnd);
    let at = this.writeHead(type, this.end + FRAME_HEADER_BYTES);
    bytes[at++] = 0x1a;
    at = writeVarint(bytes, at, dataEnd - dataStart);
    if (at !== dataStart) bytes.copyWithin(at, dataStart, dataEnd);
    this.close(at + dataEnd - dataStart);
  }

  private writeHead(type: number, at: number): number {
    const bytes = this.bytes;
    bytes[at] = 0x08;
    bytes[at + 1] = type;
    bytes[at + 2] = 0x10;
    return writeVarint(bytes, at + 3, this.crc);
  }

  /** Writes length field and padding of the frame whose record ends at `recordEnd`. */
  private close(recordEnd: number): void {
    const bytes = this.bytes;
    const start = this.end;
    let rest = recordEnd - start - FRAME_HEADER_BYTES;
    const padBytes = -rest & (FRAME_ALIGN_BYTES - 1);
    for (let i = 0; i < 7; i++) {
      bytes[start + i] = rest & 0xff;
      rest = Math.floor(rest / 256);
    }
    bytes[start + 7] = padBytes === 0 ? 0 : 0x80 | padBytes;
    this.end = recordEnd + padBytes;
    for (let at = recordEnd; at < this.end; at++) bytes[at] = 0;
  }

  private reserve(dataBytes: number): void {
    const overhead = FRAME_HEADER_BYTES + BEFORE_LENGTH_MAX + 8 + FRAME_ALIGN_BYTES;
    this.grow(this.end + overhead + dataBytes);
  }

  private grow(sizeBytes: number): void {
    if (sizeBytes <= this.bytes.length) return;
    let grownBytes = 2 * this.bytes.length;
    // Never just enough: a state and the padding follow.
    while (grownBytes < sizeBytes) grownBytes *= 2;
    const grown = allocate(grownBytes);
    grown.set(this.bytes.subarray(0, this.end));
    this.use(grown);
  }

  private use(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.view = viewOf(bytes);
  }
}

/** Leaves space in front for `withPrefix`. */
function allocate(sizeBytes: number): Uint8Array {
  return new Uint8Array(DISK_BLOCK_BYTES + sizeBytes).subarray(DISK_BLOCK_BYTES);
}

/** Bytes of the record whose length field stands at `at`. */
export function frameRecordBytes(bytes: Uint8Array, at: number): number {
  const low = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
  const high = bytes[at + 4] | (bytes[at + 5] << 8) | (bytes[at + 6] << 16);
  return high * 2 ** 32 + (low >>> 0);
}

/** Zero bytes behind the record whose length field stands at `at`. */
export function framePadBytes(bytes: Uint8Array, at: number): number {
  return bytes[at + 7] & 0x80 ? bytes[at + 7] & 7 : 0;
}

/**
 * Does a length field that a writer wrote stand at `at`: is its padding what its length asks for?
 */
export function isFrameHeader(bytes: Uint8Array, at: number): boolean {
  const padBytes = -frameRecordBytes(bytes, at) & (FRAME_ALIGN_BYTES - 1);
  return bytes[at + 7] === (padBytes === 0 ? 0 : 0x80 | padBytes);
}

/** What `parseRecord` found; one object is used again for all records of a reader. */
export interface ParsedRecord {
  type: number;
  crc: number;
  /** The data field is bytes [dataStart, dataEnd) of what was parsed; both 0 if there is none. */
  dataStart: number;
  dataEnd: number;
}

export function newParsedRecord(): ParsedRecord {
  return { type: 0, crc: 0, dataStart: 0, dataEnd: 0 };
}

/**
 * Parses bytes [start, end) as a walpb.Record. False: no protobuf message. HOT: wal.
 * The way every writer lays records out is taken straight; other orders and unknown fields are
 * legal and rare.
 */
export function parseRecord(
  bytes: Uint8Array,
  start: number,
  end: number,
  record: ParsedRecord,
): boolean {
  if (parseRecordHead(bytes, start, end, record) && record.dataEnd === end) return true;
  return parseAnyRecord(bytes, start, end, record);
}

/**
 * Reads what stands before the data of a record in the usual layout, and from it where the data
 * ends (`dataEnd`, perhaps beyond `end`). False: another layout, or no record.
 */
export function parseRecordHead(
  bytes: Uint8Array,
  start: number,
  end: number,
  record: ParsedRecord,
): boolean {
  if (end - start < 5) return false;
  if (bytes[start] !== 0x08 || bytes[start + 1] >= 0x80 || bytes[start + 2] !== 0x10) return false;
  let at = start + 3;
  let crc = 0;
  let shift = 0;
  for (; at < end && bytes[at] >= 0x80 && shift < 28; shift += 7)
    crc |= (bytes[at++] & 127) << shift;
  if (at + 1 >= end || bytes[at] >= 0x80) return false;
  crc |= bytes[at++] << shift;
  if (bytes[at++] !== 0x1a) return false;

  let dataBytes = 0;
  let scale = 1;
  for (; at < end && bytes[at] >= 0x80 && scale < 2 ** 42; scale *= 128) {
    dataBytes += (bytes[at++] & 127) * scale;
  }
  if (at >= end || bytes[at] >= 0x80) return false;
  dataBytes += bytes[at++] * scale;
  record.type = bytes[start + 1];
  record.crc = crc >>> 0;
  record.dataStart = at;
  record.dataEnd = at + dataBytes;
  return true;
}

function parseAnyRecord(
  bytes: Uint8Array,
  start: number,
  end: number,
  record: ParsedRecord,
): boolean {
  record.type = 0;
  record.crc = 0;
  record.dataStart = 0;
  record.dataEnd = 0;
  const reader = new Reader(bytes, start, end);
  try {
    while (reader.at < end) readField(reader, record);
    return true;
  } catch (error) {
    return malformed(error);
  }
}

function readField(reader: Reader, record: ParsedRecord): void {
  const tag = reader.tag();
  if (tag === 0x08) record.type = reader.counter();
  else if (tag === 0x10) record.crc = reader.uint32();
  else if (tag === 0x1a) {
    const sizeBytes = reader.length();
    record.dataStart = reader.at;
    reader.at += sizeBytes;
    record.dataEnd = reader.at;
  } else reader.skip(tag);
}

// The decoders throw on foreign bytes; these are their border. `undefined`: no such message. The
// checksum covers a record's data and not its type, and an entry and a state look much alike: a
// damaged type must not make the one into the other.

/** The entry in bytes [start, end); its data is a view. See `isEntry`. */
export function parseEntry(bytes: Uint8Array, start: number, end: number): Entry | undefined {
  try {
    return decodeEntry(bytes.subarray(start, end));
  } catch (error) {
    malformed(error);
    return undefined;
  }
}

/** False for a state that was read as an entry: it has its term for a type, and no data. */
export function isEntry({ type = EntryType.normal, term, index, data }: Entry): boolean {
  return term > 0 && index > 0 && (type === EntryType.normal || data !== undefined);
}

export function parseState(bytes: Uint8Array): HardState | undefined {
  try {
    const state = decodeHardState(bytes);
    const isWithoutTerm = state.term === 0 && (state.vote !== 0n || state.commit !== 0);
    return isWithoutTerm || !isThreeNumbers(bytes) ? undefined : state;
  } catch (error) {
    malformed(error);
    return undefined;
  }
}

/** No fields but numbers 1 to 3. An entry has its data in a fourth. */
function isThreeNumbers(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== 0x08 && bytes[at] !== 0x10 && bytes[at] !== 0x18) return false;
    do at++;
    while (at < bytes.length && bytes[at] >= 0x80);
  }
  return true;
}

export function parseSnapshot(bytes: Uint8Array): Snapshot | undefined {
  try {
    return decodeSnapshot(bytes);
  } catch (error) {
    malformed(error);
    return undefined;
  }
}

export function parseMetadata(bytes: Uint8Array): Metadata | undefined {
  try {
    return decodeMetadata(bytes);
  } catch (error) {
    malformed(error);
    return undefined;
  }
}

/** False for what foreign bytes cause; anything else is a bug of ours and goes on up. */
function malformed(error: unknown): false {
  if (error instanceof ProtobufError) return false;
  throw error;
}
