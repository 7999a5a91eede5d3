// The key index as a file: all keys in order, each with its history, so that loading needs no sort.
//
//   file     blocks, then an empty block
//   block    u32 length | u32 CRC-32C | payload. The CRCs are chained, starting from the file's ID.
//   payload  varints. No key or history entry is split between blocks.
//   header   revision, compact revision, count of raises, the raises
//   key      bytes shared with the previous key, length of the rest, the rest; the newest change;
//            record size; history entries * 2 + has a lease; the lease in 8 bytes; the entries
//   entry    main, sub * 2 + is a tombstone; or 0, create revision, version (key-history.ts)
//
// The index changes while it is written. Each key is written as it was at one moment after
// `revision`, so replaying all later records, except those that a key already has, gives the exact
// index. No compaction may cut the index meanwhile.

import { fromLatin1 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import type { Revision } from '../../base/units.js';
import type { DiskFile } from '../../host/host.js';
import { HISTORY_CHUNK_ENTRIES_MAX } from './key-history.js';
import type { KeyId, KeyIndex } from './key-index.js';
import { TreeCursor } from './key-tree.js';

const BLOCK_HEADER_BYTES = 8;
/** About a millisecond of work. */
const BLOCK_BYTES = 65_536;
const VARINT_BYTES_MAX = 8;
/** A key's numbers and lease, or one chunk of its history. */
const ITEM_BYTES_MAX = 3 * VARINT_BYTES_MAX * HISTORY_CHUNK_ENTRIES_MAX;

export interface IndexPosition {
  /** The file has every change up to this revision. */
  readonly revision: Revision;
  /** The index was compacted at this revision; 0 if never. */
  readonly compactRevision: Revision;
}

export class DamagedIndexFile extends Error {
  override readonly name = 'DamagedIndexFile';
}

export class IndexEncoder {
  /** Keys and history entries so far. */
  entryCount = 0;
  /** Of all blocks so far. */
  crc: number;
  private readonly index: KeyIndex;
  private bytes = new Uint8Array(BLOCK_BYTES + ITEM_BYTES_MAX);
  private view = new DataView(this.bytes.buffer);
  private at = BLOCK_HEADER_BYTES;
  private key = new Uint8Array(256);
  private previous = new Uint8Array(256);
  private previousLength = 0;
  private previousId: KeyId = 0;
  /** The unwritten history of the previous key: its chunks, oldest last, and their entries. */
  private readonly chunks: number[] = [];
  private entriesLeft = 0;
  private readonly entries = new Float64Array(2 * HISTORY_CHUNK_ENTRIES_MAX);
  private phase: 'keys' | 'end' | 'done' = 'keys';

  constructor(index: KeyIndex, id: string, position: IndexPosition) {
    this.index = index;
    this.crc = crc32c(0, fromLatin1(id));
    const header = [position.revision, position.compactRevision];
    const numbers = [...header, index.raises.length, ...index.raises];
    this.reserve(numbers.length * VARINT_BYTES_MAX);
    for (const number of numbers) this.write(number);
  }

  /** The next block, valid until the next call; undefined after the last. */
  nextBlock(): Uint8Array | undefined {
    if (this.phase === 'done') return undefined;
    if (this.phase === 'keys') this.fill();
    const { bytes, view, at } = this;
    if (at === BLOCK_HEADER_BYTES) this.phase = 'done';
    view.setUint32(0, at - BLOCK_HEADER_BYTES, true);
    this.crc = blockCrc(this.crc, bytes, at);
    view.setUint32(4, this.crc, true);
    this.at = BLOCK_HEADER_BYTES;
    return bytes.subarray(0, at);
  }

  private fill(): void {
    const { index } = this;
    const cursor = new TreeCursor();
    const from = this.previousId === 0 ? '' : `${index.key(this.previousId)}\0`;
    let hasKey = index.seek(cursor, from);
    while (this.at < BLOCK_BYTES) {
      if (this.chunks.length > 0) this.writeChunk();
      else if (hasKey) {
        this.writeKey(index.tree.current(cursor));
        hasKey = index.tree.step(cursor);
      } else {
        this.phase = 'end';
        return;
      }
    }
  }

  /** HOT: bench scale, restart-1M-keys. */
  private writeKey(id: KeyId): void {
    const { index } = this;
    this.writeName(id);
    const isLive = index.get(id, Number.POSITIVE_INFINITY);
    this.write(index.foundMain);
    this.write(index.foundSub * 2 + (isLive ? 0 : 1));
    this.write(index.foundCreated);
    this.write(index.foundVersion);
    this.write(index.storedBytes(id, Number.POSITIVE_INFINITY));
    const lease = index.leased.leaseOf(id);
    this.entriesLeft = index.listHistory(id, this.chunks);
    this.write(this.entriesLeft * 2 + (lease === 0n ? 0 : 1));
    this.entryCount += 1 + this.entriesLeft;
    if (lease === 0n) return;
    this.view.setBigInt64(this.at, lease, true);
    this.at += 8;
  }

  private writeName(id: KeyId): void {
    const length = this.index.keyLength(id);
    if (length > this.key.length) this.key = new Uint8Array(2 * length);
    this.reserve(length);
    const { key, bytes } = this;
    const previous = this.previous;
    this.index.copyKey(id, key, 0);
    let shared = 0;
    while (shared < this.previousLength && key[shared] === previous[shared]) shared++;
    this.write(shared);
    this.write(length - shared);
    let at = this.at;
    for (let i = shared; i < length; i++) bytes[at++] = key[i];
    this.at = at;
    this.key = previous;
    this.previous = key;
    this.previousLength = length;
    this.previousId = id;
  }

  /** The newest chunk may have gained entries since its key was written. */
  private writeChunk(): void {
    const entries = this.entries;
    const stored = this.index.history.read(this.chunks.pop() ?? 0, entries);
    const count = Math.min(stored, this.entriesLeft);
    this.entriesLeft -= count;
    for (let i = 0; i < 2 * count; i += 2) {
      if (entries[i] < 0) this.write(0);
      this.write(entries[i] < 0 ? -1 - entries[i] : entries[i]);
      this.write(entries[i + 1]);
    }
  }

  private write(value: number): void {
    const { bytes } = this;
    let rest = value;
    for (; rest > 0x7fffffff; rest = Math.floor(rest / 128)) bytes[this.at++] = (rest % 128) | 128;
    for (; rest > 127; rest >>>= 7) bytes[this.at++] = (rest & 127) | 128;
    bytes[this.at++] = rest;
  }

  private reserve(sizeBytes: number): void {
    const neededBytes = this.at + sizeBytes + ITEM_BYTES_MAX;
    if (neededBytes <= this.bytes.length) return;
    const bytes = new Uint8Array(neededBytes + BLOCK_BYTES);
    bytes.set(this.bytes);
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
  }
}

/** Fills an empty index from a file. Throws DamagedIndexFile and DiskError. */
export class IndexDecoder {
  readonly position: IndexPosition;
  readonly sizeBytes: number;
  entryCount = 0;
  crc: number;
  private readonly index: KeyIndex;
  private readonly file: DiskFile;
  private fileAt = 0;
  private bytes = new Uint8Array(BLOCK_BYTES + ITEM_BYTES_MAX);
  private view = new DataView(this.bytes.buffer);
  private at = 0;
  private end = 0;
  private key = new Uint8Array(256);
  private keyLength = 0;
  private id: KeyId = 0;
  private entriesLeft = 0;
  private isDone = false;

  constructor(index: KeyIndex, id: string, file: DiskFile) {
    this.index = index;
    this.file = file;
    this.sizeBytes = file.sizeBytes();
    this.crc = crc32c(0, fromLatin1(id));
    this.readBlock();
    this.position = { revision: this.read(), compactRevision: this.read() };
    for (let count = this.read(); count > 0; count--) index.raise(this.read());
  }

  /** False: past the budget, to be called again. */
  advance(pastBudget: () => boolean): boolean {
    while (!this.isDone) {
      while (this.at < this.end) {
        if (this.entriesLeft > 0) this.readEntry();
        else this.readKey();
      }
      this.readBlock();
      this.isDone = this.at === this.end;
      if (this.isDone) this.index.endSorted();
      if (pastBudget()) break;
    }
    return this.isDone;
  }

  private readBlock(): void {
    const file = this.file;
    const fileAt = this.fileAt;
    const headerBytes = file.readAt(this.bytes.subarray(0, BLOCK_HEADER_BYTES), fileAt);
    const end = BLOCK_HEADER_BYTES + this.view.getUint32(0, true);
    if (headerBytes < BLOCK_HEADER_BYTES || fileAt + end > this.sizeBytes) {
      throw new DamagedIndexFile(`the block at byte ${fileAt} is truncated`);
    }
    if (end > this.bytes.length) {
      this.bytes = new Uint8Array(end);
      this.view = new DataView(this.bytes.buffer);
    }
    file.readAt(this.bytes.subarray(0, end), fileAt);
    this.crc = blockCrc(this.crc, this.bytes, end);
    if (this.crc !== this.view.getUint32(4, true)) {
      throw new DamagedIndexFile(`the block at byte ${fileAt} does not match its checksum`);
    }
    this.fileAt += end;
    this.at = BLOCK_HEADER_BYTES;
    this.end = end;
  }

  /** HOT: bench scale, restart-1M-keys. */
  private readKey(): void {
    const { index } = this;
    this.readName();
    const main = this.read();
    const marked = this.read();
    const id = index.restoreNew(this.key, this.keyLength, {
      main,
      sub: marked >>> 1,
      isTombstone: (marked & 1) === 1,
      created: this.read(),
      version: this.read(),
    });
    index.setStoredBytes(id, this.read());
    const rest = this.read();
    this.id = id;
    this.entriesLeft = Math.floor(rest / 2);
    this.entryCount += 1 + this.entriesLeft;
    if (rest % 2 === 0) return;
    index.leased.set(id, this.view.getBigInt64(this.at, true));
    this.at += 8;
  }

  private readName(): void {
    const shared = this.read();
    const length = shared + this.read();
    const { bytes } = this;
    let { at, key } = this;
    const isNext = shared < this.keyLength ? bytes[at] > key[shared] : shared === this.keyLength;
    if (!isNext || length === shared || at + length - shared > this.end) {
      throw new DamagedIndexFile('the keys are not in ascending order');
    }
    if (length > key.length) {
      key = new Uint8Array(2 * length);
      key.set(this.key);
      this.key = key;
    }
    for (let i = shared; i < length; i++) key[i] = bytes[at++];
    this.at = at;
    this.keyLength = length;
  }

  private readEntry(): void {
    const main = this.read();
    this.index.restoreEntry(this.id, main === 0 ? -1 - this.read() : main, this.read());
    this.entriesLeft--;
  }

  private read(): number {
    const { bytes } = this;
    let value = 0;
    for (let factor = 1; this.at < this.end; factor *= 128) {
      const byte = bytes[this.at++];
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    throw new DamagedIndexFile('a number extends past its block');
  }
}

/** Covers the length and the payload. */
function blockCrc(previous: number, block: Uint8Array, end: number): number {
  return crc32c(crc32c(previous, block, 0, 4), block, BLOCK_HEADER_BYTES, end);
}
