// HPACK: header blocks of HTTP/2, both directions.
//
// Decoder. The dynamic table is a ring (newest entry has index 62). Clients of etcd send the same
// few blocks over and over, so a block that did not change the table is remembered with its bytes,
// and the next equal one yields the same HeaderList without decoding. The memory is void once the
// table moves.
//
// Encoder. Entries are only ever added, never evicted: fields of shared headers are "pinned" until
// the table of 4096 bytes is full, everything else travels as a literal. So a field keeps its
// place, and the block of shared headers is a constant until the next pin (`version` counts these).
// Blocks must reach the wire in the order in which they were encoded. A peer that asks for a
// smaller table gets an empty one: correct, and too rare to deserve more.
// Source: RFC 7541. Its examples (Appendix C) are in hpack.test.ts.

import { copyBytes, EMPTY_BYTES, latin1 } from '../../base/bytes.js';
import {
  HPACK_CACHE_BLOCKS,
  HPACK_CACHED_BLOCK_BYTES_MAX,
  HPACK_TABLE_BYTES,
} from '../../base/limits.js';
import { FieldRules, HeaderList, type OutgoingHeaders } from '../headers.js';
import { STATIC_ENTRIES, STATIC_NAMES, STATIC_VALUES, staticIndexes } from './hpack-static.js';
import { decodeHuffman, encodeHuffman, huffmanLength } from './huffman.js';

/** The block is not HPACK: the connection cannot go on (COMPRESSION_ERROR). */
export class HpackError extends Error {
  override readonly name = 'HpackError';
}

const ENTRY_OVERHEAD_BYTES = 32;
/** Entries that 4096 bytes can hold, as a power of two. */
const RING_ENTRIES = 128;
/** Larger numbers are nonsense for lengths and indexes alike. */
const INTEGER_END = 2 ** 28;

export class HpackDecoder {
  private readonly listBytesMax: number;
  private readonly names: string[] = new Array(RING_ENTRIES).fill('');
  private readonly values: string[] = new Array(RING_ENTRIES).fill('');
  /** Ring position of the newest entry. */
  private newest = 0;
  private entries = 0;
  private tableBytes = 0;
  /** What the other side chose; never above HPACK_TABLE_BYTES. */
  private tableBytesMax = HPACK_TABLE_BYTES;

  /** The block that is being decoded, and the place in it. */
  private bytes: Uint8Array = EMPTY_BYTES;
  private at = 0;
  private end = 0;
  /** Has this block changed the table? Then it means something else the next time. */
  private tableMoved = false;
  /** Index of the indexed field whose name was read: its value follows from it. */
  private indexed = 0;
  private scratch = new Uint8Array(256);

  /** Blocks seen lately and what they mean; overwritten in turn. */
  private readonly cachedBlocks: (Uint8Array | undefined)[] = new Array(HPACK_CACHE_BLOCKS);
  private readonly cachedLists: (HeaderList | undefined)[] = new Array(HPACK_CACHE_BLOCKS);
  private nextCacheSlot = 0;

  constructor(options: { readonly listBytesMax: number }) {
    this.listBytesMax = options.listBytesMax;
  }

  /** Decodes one whole header block, bytes [start, end). Throws HpackError. */
  decode(bytes: Uint8Array, start: number, end: number): HeaderList {
    // HOT: bench/micro/grpc. A repeated block costs a comparison of its few bytes.
    const cached = this.findCached(bytes, start, end);
    if (cached !== undefined) return cached;
    this.bytes = bytes;
    this.at = start;
    this.end = end;
    this.tableMoved = false;
    const list = this.decodeFields();
    this.remember(bytes, start, end, list);
    return list;
  }

  private findCached(bytes: Uint8Array, start: number, end: number): HeaderList | undefined {
    const length = end - start;
    for (let slot = 0; slot < HPACK_CACHE_BLOCKS; slot++) {
      const block = this.cachedBlocks[slot];
      if (block === undefined || block.length !== length) continue;
      let i = 0;
      while (i < length && block[i] === bytes[start + i]) i++;
      if (i === length) return this.cachedLists[slot];
    }
    return undefined;
  }

  private remember(bytes: Uint8Array, start: number, end: number, list: HeaderList): void {
    if (this.tableMoved) {
      this.cachedBlocks.fill(undefined);
      this.cachedLists.fill(undefined);
    } else if (end - start <= HPACK_CACHED_BLOCK_BYTES_MAX) {
      const slot = this.nextCacheSlot;
      this.nextCacheSlot = (slot + 1) % HPACK_CACHE_BLOCKS;
      this.cachedBlocks[slot] = copyBytes(bytes, start, end);
      this.cachedLists[slot] = list;
    }
  }

  private decodeFields(): HeaderList {
    const fields: string[] = [];
    const rules = new FieldRules();
    let sizeBytes = 0;
    let isWellFormed = true;
    let mayResize = true;
    while (this.at < this.end) {
      const first = this.bytes[this.at] as number;
      if ((first & 0xe0) === 0x20) {
        // RFC 7541 §4.2: only at the beginning of a block.
        if (!mayResize) throw new HpackError('table size update after a field');
        this.resize(this.integer(5));
        continue;
      }
      mayResize = false;
      const name = this.fieldName(first);
      const value = this.fieldValue(first);
      if ((first & 0xc0) === 0x40) this.insert(name, value);
      sizeBytes += name.length + value.length + ENTRY_OVERHEAD_BYTES;
      // A list that is refused anyway is decoded to its end, for the table's sake, but not kept.
      if (sizeBytes > this.listBytesMax) continue;
      if (isWellFormed && !rules.accept(name, value)) isWellFormed = false;
      fields.push(name, value);
    }
    if (sizeBytes > this.listBytesMax) return new HeaderList([], 0, 'too-large');
    return new HeaderList(fields, sizeBytes, isWellFormed ? 'none' : 'malformed');
  }

  /** Reads the index of an indexed field, or the name of a literal one. */
  private fieldName(first: number): string {
    if (first >= 0x80) {
      const index = this.integer(7);
      this.indexed = index;
      return this.nameAt(index);
    }
    const index = this.integer((first & 0x40) !== 0 ? 6 : 4);
    return index === 0 ? this.string() : this.nameAt(index);
  }

  private fieldValue(first: number): string {
    return first >= 0x80 ? this.valueAt(this.indexed) : this.string();
  }

  private nameAt(index: number): string {
    if (index > STATIC_ENTRIES) return this.names[this.ringPosition(index)] as string;
    if (index === 0) throw new HpackError('index 0');
    return STATIC_NAMES[index] as string;
  }

  private valueAt(index: number): string {
    if (index > STATIC_ENTRIES) return this.values[this.ringPosition(index)] as string;
    return STATIC_VALUES[index] as string;
  }

  private ringPosition(index: number): number {
    const age = index - STATIC_ENTRIES - 1;
    if (age >= this.entries) throw new HpackError('index out of table range');
    return (this.newest - age) & (RING_ENTRIES - 1);
  }

  /** Evicts first (RFC 7541 §4.4): the new entry may name one that goes. */
  private insert(name: string, value: string): void {
    this.tableMoved = true;
    const sizeBytes = name.length + value.length + ENTRY_OVERHEAD_BYTES;
    this.evictTo(this.tableBytesMax - sizeBytes);
    // An entry larger than the table just empties it (RFC 7541 §4.4).
    if (sizeBytes > this.tableBytesMax) return;
    this.newest = (this.newest + 1) & (RING_ENTRIES - 1);
    this.names[this.newest] = name;
    this.values[this.newest] = value;
    this.entries++;
    this.tableBytes += sizeBytes;
  }

  private evictTo(bytesMax: number): void {
    while (this.entries > 0 && this.tableBytes > bytesMax) {
      const oldest = (this.newest - this.entries + 1) & (RING_ENTRIES - 1);
      const name = this.names[oldest] as string;
      const value = this.values[oldest] as string;
      this.tableBytes -= name.length + value.length + ENTRY_OVERHEAD_BYTES;
      this.names[oldest] = '';
      this.values[oldest] = '';
      this.entries--;
    }
  }

  private resize(bytesMax: number): void {
    if (bytesMax > HPACK_TABLE_BYTES)
      throw new HpackError('table size exceeds the advertised limit');
    this.tableMoved = true;
    this.tableBytesMax = bytesMax;
    this.evictTo(bytesMax);
  }

  /** An integer whose prefix has `prefixBits` bits (RFC 7541 §5.1). */
  private integer(prefixBits: number): number {
    const mask = (1 << prefixBits) - 1;
    let value = this.byte() & mask;
    if (value < mask) return value;
    let scale = 1;
    for (;;) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (value >= INTEGER_END || scale >= INTEGER_END) throw new HpackError('integer too large');
      if (byte < 0x80) return value;
      scale *= 128;
    }
  }

  private byte(): number {
    if (this.at >= this.end) throw new HpackError('truncated header block');
    return this.bytes[this.at++] as number;
  }

  private string(): string {
    const isHuffman = ((this.bytes[this.at] as number) & 0x80) !== 0;
    const length = this.integer(7);
    const start = this.at;
    if (length > this.end - start) throw new HpackError('truncated string');
    this.at = start + length;
    if (!isHuffman) return latin1(this.bytes, start, this.at);
    const decodedMax = Math.ceil((length * 8) / 5);
    const scratch = this.scratchOf(decodedMax);
    const decoded = decodeHuffman(this.bytes, start, this.at, scratch);
    if (decoded < 0) throw new HpackError('invalid Huffman string');
    return latin1(scratch, 0, decoded);
  }

  /** Room for a decoded string: kept if small, so that one huge header does not stay in memory. */
  private scratchOf(sizeBytes: number): Uint8Array {
    if (sizeBytes > HPACK_TABLE_BYTES) return new Uint8Array(sizeBytes);
    if (sizeBytes > this.scratch.length) this.scratch = new Uint8Array(HPACK_TABLE_BYTES);
    return this.scratch;
  }
}

const BLOCK_BYTES_START = 512;
/** Shared headers whose blocks an encoder remembers; a server uses about five. */
const SHARED_BLOCKS_MAX = 32;

export class HpackEncoder {
  /** Ordinal of each pinned field, by `name NUL value`. */
  private readonly pins = new Map<string, number>();
  /** As the peer counts its table. */
  private pinnedBytes = 0;
  private mayPin = true;
  /** The next block must begin by telling that the table is empty now. */
  private mustAnnounceEmptyTable = false;
  private version = 0;

  private block = new Uint8Array(BLOCK_BYTES_START);
  private at = 0;

  /** Blocks of shared headers, good while `version` is `sharedVersion`. */
  private readonly sharedHeaders: OutgoingHeaders[] = [];
  private readonly sharedBlocks: Uint8Array[] = [];
  private sharedVersion = 0;

  /** SETTINGS_HEADER_TABLE_SIZE of the peer. */
  setPeerTableBytes(bytes: number): void {
    if (bytes >= HPACK_TABLE_BYTES || !this.mayPin) return;
    this.mayPin = false;
    this.mustAnnounceEmptyTable = true;
    this.pins.clear();
    this.version++;
  }

  /** The block for these headers: valid until the next call (shared headers: for good). */
  encode(headers: OutgoingHeaders): Uint8Array {
    // HOT: bench/micro/grpc. Shared headers are found by identity.
    if (this.sharedVersion === this.version && !this.mustAnnounceEmptyTable) {
      for (let i = 0; i < this.sharedHeaders.length; i++) {
        if (this.sharedHeaders[i] === headers) return this.sharedBlocks[i] as Uint8Array;
      }
    }
    const versionBefore = this.version;
    const wasPlain = !this.mustAnnounceEmptyTable;
    this.encodeFields(headers);
    const block = this.block.subarray(0, this.at);
    // Only a block that pins nothing reads the same the next time.
    if (headers.isShared && wasPlain && this.version === versionBefore) {
      this.remember(headers, block);
    }
    return block;
  }

  private remember(headers: OutgoingHeaders, block: Uint8Array): void {
    if (this.sharedVersion !== this.version || this.sharedHeaders.length >= SHARED_BLOCKS_MAX) {
      this.sharedHeaders.length = 0;
      this.sharedBlocks.length = 0;
      this.sharedVersion = this.version;
    }
    this.sharedHeaders.push(headers);
    this.sharedBlocks.push(block.slice());
  }

  private encodeFields(headers: OutgoingHeaders): void {
    this.at = 0;
    if (this.mustAnnounceEmptyTable) {
      this.mustAnnounceEmptyTable = false;
      this.integer(0x20, 5, 0);
    }
    const fields = headers.fields;
    for (let i = 0; i < fields.length; i += 2) {
      this.field(fields[i] as string, fields[i + 1] as string, headers.isShared);
    }
  }

  private field(name: string, value: string, isShared: boolean): void {
    // Huffman is taken only when it is shorter; 16 covers lengths and index.
    this.reserve(name.length + value.length + 16);
    const key = `${name}\0${value}`;
    const staticIndex = staticIndexes.get(key);
    if (staticIndex !== undefined) {
      this.integer(0x80, 7, staticIndex);
      return;
    }
    const ordinal = this.pins.get(key);
    if (ordinal !== undefined) {
      // The newest pin stands right behind the static table, older ones further up.
      this.integer(0x80, 7, STATIC_ENTRIES + this.pins.size - ordinal);
      return;
    }
    const sizeBytes = name.length + value.length + ENTRY_OVERHEAD_BYTES;
    const pin = isShared && this.mayPin && this.pinnedBytes + sizeBytes <= HPACK_TABLE_BYTES;
    const nameIndex = staticIndexes.get(name) ?? 0;
    // Not pinned: literal without indexing, whose first byte has no bits set.
    this.integer(pin ? 0x40 : 0, pin ? 6 : 4, nameIndex);
    if (nameIndex === 0) this.string(name);
    this.string(value);
    if (!pin) return;
    this.pins.set(key, this.pins.size);
    this.pinnedBytes += sizeBytes;
    this.version++;
  }

  private integer(pattern: number, prefixBits: number, value: number): void {
    const mask = (1 << prefixBits) - 1;
    if (value < mask) {
      this.block[this.at++] = pattern | value;
      return;
    }
    this.block[this.at++] = pattern | mask;
    let rest = value - mask;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.block[this.at++] = (rest % 128) | 0x80;
    this.block[this.at++] = rest;
  }

  private string(text: string): void {
    const huffmanBytes = huffmanLength(text);
    if (huffmanBytes < text.length) {
      this.integer(0x80, 7, huffmanBytes);
      this.at = encodeHuffman(text, this.block, this.at);
      return;
    }
    this.integer(0, 7, text.length);
    for (let i = 0; i < text.length; i++) this.block[this.at++] = text.charCodeAt(i);
  }

  private reserve(sizeBytes: number): void {
    const needed = this.at + sizeBytes;
    if (needed <= this.block.length) return;
    const larger = new Uint8Array(Math.max(needed, 2 * this.block.length));
    larger.set(this.block.subarray(0, this.at));
    this.block = larger;
  }
}
