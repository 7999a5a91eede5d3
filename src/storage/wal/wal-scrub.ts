// Reads back the part of a running member's WAL that a restart would need, one piece per step.
//
// Unlike a boot, it knows where the log ends, so it also notices that the last records are lost.

import { isZero } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { DISK_BLOCK_BYTES } from '../../base/limits.js';
import { type Disk, DiskError, readUncached } from '../../host/host.js';
import { DataDamage } from '../data-damage.js';
import {
  FRAME_HEADER_BYTES,
  framePadBytes,
  frameRecordBytes,
  isEntry,
  isFrameHeader,
  newParsedRecord,
  parseEntry,
  parseRecord,
  parseState,
  RecordType,
} from './wal-record.js';

export interface WalExtent {
  /** The segments, oldest first. */
  readonly paths: readonly string[];
  /** The end of the written records in the last one. */
  readonly endBytes: number;
}

export class WalScrub {
  private readonly disk: Disk;
  private readonly extent: () => WalExtent;
  private readonly paths: string[];
  private readonly endBytes: number;
  private readonly record = newParsedRecord();
  private position = 0;
  /** Of the frame at `position`, if the last piece ended inside it. */
  private frameBytes = 0;
  /** Undefined until a segment's first record provides it. */
  private crc: number | undefined;
  private term = 0;

  constructor(disk: Disk, extent: () => WalExtent) {
    this.disk = disk;
    this.extent = extent;
    this.paths = [...extent().paths];
    this.endBytes = extent().endBytes;
  }

  get isDone(): boolean {
    return this.paths.length === 0;
  }

  /** `done` may be called at once. */
  step(buffer: Uint8Array, done: (error: Error | undefined, readBytes: number) => void): void {
    const [path] = this.paths;
    const start = this.position - (this.position % DISK_BLOCK_BYTES);
    const neededBytes = this.position - start + this.frameBytes;
    const target = neededBytes > buffer.length ? new Uint8Array(neededBytes) : buffer;
    const finish = (check: () => Error | undefined, readBytes: number): void => {
      // After a snapshot, the segment may be purged or recycled at any time.
      const isNeeded = this.extent().paths.includes(path);
      if (!isNeeded) this.nextSegment(undefined);
      done(isNeeded ? check() : undefined, readBytes);
    };
    try {
      const file = this.disk.open(path, { mode: 'read' });
      const fileBytes = file.sizeBytes();
      readUncached(file, target, start, (error, bytes) => {
        file.close();
        finish(() => error ?? this.check(bytes, start, fileBytes), bytes.length);
      });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      const isMissing = error.code === 'ENOENT';
      finish(() => (isMissing ? new DataDamage('log', `${path} is missing`) : error), 0);
    }
  }

  private check(bytes: Uint8Array, start: number, fileBytes: number): DataDamage | undefined {
    const isLast = this.paths.length === 1;
    const end = isLast ? this.endBytes : fileBytes;
    if (fileBytes < end) return this.damage('the file is truncated');
    while (this.position < end) {
      const at = this.position - start;
      this.frameBytes = FRAME_HEADER_BYTES;
      const hasHeader = at + FRAME_HEADER_BYTES <= bytes.length;
      if (hasHeader && isZero(bytes, at, at + FRAME_HEADER_BYTES)) break;
      if (hasHeader) this.frameBytes += frameRecordBytes(bytes, at) + framePadBytes(bytes, at);
      if (this.position + this.frameBytes > end) return this.damage('a record is cut off');
      if (at + this.frameBytes > bytes.length) return undefined;
      if (!this.takeRecord(bytes, at)) return this.damage('a record fails its checksum');
      this.position += this.frameBytes;
    }
    // Records that are lost at the end of an older segment break the chain in the next one.
    if (this.position === 0 || (isLast && this.position < end))
      return this.damage('records are missing');
    this.nextSegment(this.crc);
    return undefined;
  }

  private takeRecord(bytes: Uint8Array, at: number): boolean {
    const record = this.record;
    const start = at + FRAME_HEADER_BYTES;
    const end = start + frameRecordBytes(bytes, at);
    if (!isFrameHeader(bytes, at) || !parseRecord(bytes, start, end, record)) return false;
    const { type, dataStart, dataEnd } = record;
    if (type === RecordType.crc) this.crc ??= record.crc;
    else this.crc = crc32c(this.crc ?? 0, bytes, dataStart, dataEnd);
    return this.crc === record.crc && this.fitsType(type, bytes.subarray(dataStart, dataEnd));
  }

  /** The checksum does not cover a record's type. */
  private fitsType(type: number, data: Uint8Array): boolean {
    if (type === RecordType.entry) {
      const entry = parseEntry(data, 0, data.length);
      return entry !== undefined && isEntry(entry);
    }
    if (type === RecordType.state) {
      const before = this.term;
      this.term = parseState(data)?.term ?? -1;
      return this.term >= before;
    }
    if (type === RecordType.metadata) return this.position < 4 * FRAME_HEADER_BYTES;
    return type === RecordType.crc || type === RecordType.snapshot;
  }

  private nextSegment(crc: number | undefined): void {
    this.paths.shift();
    this.position = 0;
    this.frameBytes = 0;
    this.crc = crc;
  }

  private damage(problem: string): DataDamage {
    const place = `${this.paths[0]} is corrupt at position ${this.position}`;
    const isChained = this.position === 0 && this.crc !== undefined;
    const other = isChained ? ', or the segment before it has lost its end' : '';
    return new DataDamage('log', `${place}: ${problem}${other}`);
  }
}
