// Copies of the records that clients read repeatedly (`--value-cache-bytes`).
//
// A list reads its values in key order, which is scattered in the file. Each value then costs a search
// of the tree and, beyond the page cache, a read and a checksum of its whole page.
//
// - Only the newest record of a key is cached, from its second read on. A write of the key drops it.
// - Small records share blocks. A block is dropped when half of it is outdated, so the cache never takes
//   much more than twice the live data.
// - A large record has a block of its own. No block is overwritten, so a response may reference it.
// - A full cache admits few records, and evicts its oldest blocks for them. If it admitted all, a
//   repeated list that is larger than the cache would never hit.

import { Column } from '../base/column.js';
import { HTTP2_COPIED_BYTES_MAX } from '../base/limits.js';
import type { KeyId, KeyIndex } from './index/key-index.js';
import type { StoreMetrics } from './metrics.js';

const BLOCK_BYTES_MAX = 262_144;
const BLOCKS_MIN = 8;
/** Before each record: its main revision (f64), its sub-revision (u32) and its length (u32). */
const HEADER_BYTES = 16;
const SUB_AT = 8;
const LENGTH_AT = 12;
/** A full cache admits one of this many records. */
const ADMISSION_INTERVAL = 16;
/** The place of a record that has been read once. No block has the number 0. */
const SEEN = 1;

type Found = Pick<KeyIndex, 'foundMain' | 'foundSub'>;
type CacheMetrics = Pick<StoreMetrics, 'valueCacheBytes' | 'valueCacheHits' | 'valueCacheMisses'>;

interface Block {
  readonly number: number;
  readonly bytes: Uint8Array;
  readonly view: DataView;
  usedBytes: number;
  outdatedBytes: number;
}

/** A response references a large record, and copies a small one. */
export function isLargeRecord(record: Uint8Array): boolean {
  return record.length > HTTP2_COPIED_BYTES_MAX;
}

export class ValueCache {
  private bytesMax: number;
  private sizeBytes = 0;
  private readonly metrics: CacheMetrics;
  /** By key: block number * BLOCK_BYTES_MAX + offset. Numbers are not reused, so eviction leaves it alone. */
  private readonly places = new Column(Float64Array);
  /** Oldest first. */
  private readonly blocks = new Map<number, Block>();
  private lastNumber = 0;
  private lastEvicted = 0;
  /** The block that takes small records. */
  private shared: Block | undefined = undefined;
  private rejected = 0;

  constructor(bytesMax: number, metrics: CacheMetrics) {
    this.bytesMax = bytesMax;
    this.metrics = metrics;
  }

  /** HOT: every value of a list. The record of the change that the index has just found for key `id`. */
  get(id: KeyId, found: Found): Uint8Array | undefined {
    const place = this.places.get(id);
    const block = this.blockOf(place);
    if (block === undefined) return undefined;
    const { view } = block;
    const at = place - block.number * BLOCK_BYTES_MAX;
    if (view.getFloat64(at, true) !== found.foundMain) return undefined;
    if (view.getUint32(at + SUB_AT, true) !== found.foundSub) return undefined;
    this.metrics.valueCacheHits.value++;
    const start = at + HEADER_BYTES;
    return block.bytes.subarray(start, start + view.getUint32(at + LENGTH_AT, true));
  }

  /** Whether the newest record of the key is cached. */
  has(id: KeyId): boolean {
    return this.blockOf(this.places.get(id)) !== undefined;
  }

  /** Offers the newest record of a key, which `get` did not have. Returns the copy, if it makes one. */
  offer(id: KeyId, found: Found, record: Uint8Array): Uint8Array | undefined {
    const entryBytes = HEADER_BYTES + record.length;
    if (entryBytes > this.bytesMax) return undefined;
    this.metrics.valueCacheMisses.value++;
    if (this.places.get(id) === 0) {
      this.places.set(id, SEEN);
      return undefined;
    }
    const block = this.blockFor(entryBytes, isLargeRecord(record));
    if (block === undefined) return undefined;
    const at = block.usedBytes;
    block.view.setFloat64(at, found.foundMain, true);
    block.view.setUint32(at + SUB_AT, found.foundSub, true);
    block.view.setUint32(at + LENGTH_AT, record.length, true);
    block.bytes.set(record, at + HEADER_BYTES);
    block.usedBytes += entryBytes;
    this.places.set(id, block.number * BLOCK_BYTES_MAX + at);
    return block.bytes.subarray(at + HEADER_BYTES, block.usedBytes);
  }

  /** HOT: mvcc.put. The key is being written or deleted. */
  drop(id: KeyId): void {
    const place = this.places.get(id);
    if (place === 0) return;
    this.places.set(id, 0);
    const block = this.blockOf(place);
    if (block === undefined) return;
    const at = place - block.number * BLOCK_BYTES_MAX;
    block.outdatedBytes += HEADER_BYTES + block.view.getUint32(at + LENGTH_AT, true);
    if (2 * block.outdatedBytes >= block.bytes.length) this.evict(block);
  }

  /** Frees all memory, and caches nothing afterwards. */
  close(): void {
    this.bytesMax = 0;
    for (const block of this.blocks.values()) this.evict(block);
  }

  private blockOf(place: number): Block | undefined {
    return place > SEEN ? this.blocks.get(Math.floor(place / BLOCK_BYTES_MAX)) : undefined;
  }

  /** Undefined if the cache is full and does not admit this entry. */
  private blockFor(entryBytes: number, isLarge: boolean): Block | undefined {
    const sharedBytes = Math.min(BLOCK_BYTES_MAX, Math.floor(this.bytesMax / BLOCKS_MIN));
    const isAlone = isLarge || entryBytes > sharedBytes;
    const blockBytes = isAlone ? entryBytes : sharedBytes;
    const isFull = this.sizeBytes + blockBytes > this.bytesMax;
    if (isFull && ++this.rejected < ADMISSION_INTERVAL) return undefined;
    this.rejected = 0;
    if (isAlone) return this.addBlock(blockBytes);
    if (this.shared === undefined || this.shared.usedBytes + entryBytes > sharedBytes)
      this.shared = this.addBlock(blockBytes);
    return this.shared;
  }

  private addBlock(blockBytes: number): Block {
    while (this.sizeBytes + blockBytes > this.bytesMax) {
      // A new iterator steps over every entry that was deleted from the map.
      const [oldest] = this.blocks.has(this.lastEvicted + 1)
        ? [this.lastEvicted + 1]
        : this.blocks.keys();
      this.lastEvicted = oldest;
      this.evict(this.blocks.get(oldest) as Block);
    }
    const bytes = new Uint8Array(blockBytes);
    const view = new DataView(bytes.buffer);
    const block = { number: ++this.lastNumber, bytes, view, usedBytes: 0, outdatedBytes: 0 };
    this.blocks.set(block.number, block);
    this.count(blockBytes);
    return block;
  }

  private evict(block: Block): void {
    this.blocks.delete(block.number);
    if (block === this.shared) this.shared = undefined;
    this.count(-block.bytes.length);
  }

  private count(addedBytes: number): void {
    this.sizeBytes += addedBytes;
    this.metrics.valueCacheBytes.value += addedBytes;
  }
}
