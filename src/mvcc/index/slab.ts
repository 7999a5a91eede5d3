// Slabs: many small records of one size in few big typed arrays, outside the JavaScript heap.
//
// A million keys as objects would cost the garbage collector 30 to 450 ms a pass; as words in array
// buffers they cost it nothing. A slab grows by chunks of at most 1 MiB that never move, so growing
// copies nothing and references (record numbers) stay good for the life of the record. Only the
// first chunk begins small and is replaced by larger ones: a start of a member with few keys then
// takes kilobytes, not megabytes. So nobody holds on to an array of `u32` over a `take`.
//
// Record numbers start at 1; 0 means "none" wherever a reference is stored. A free record's first
// word links to the next free one; its other words are whatever the owner left (the owners mark
// what they need to recognise).

import { assert } from '../../base/assert.js';

const CHUNK_BYTES_MAX = 1_048_576;
const FIRST_CHUNK_BYTES = 16_384;
/** Record numbers fit 30 bits, so that owners may pack two flag bits beside them. */
const RECORDS_MAX = 2 ** 30;

export class Slab {
  /** The same memory twice: as 32-bit words and as doubles. */
  readonly u32: Uint32Array[] = [];
  readonly f64: Float64Array[] = [];
  /** chunk = id >>> shift; record within the chunk = id & mask. */
  readonly shift: number;
  readonly mask: number;
  readonly words: number;
  readonly doubles: number;
  /** Records in use. */
  usedCount = 0;
  /** Every record ever handed out has a number below this one. */
  end = 1;
  private firstFree = 0;
  /** Records that the chunks have room for, number 0 included. */
  private room = 0;

  /** `recordBytes`: a multiple of 8, so that doubles are aligned. */
  constructor(recordBytes: number) {
    assert(
      recordBytes % 8 === 0 && recordBytes <= CHUNK_BYTES_MAX,
      'slab records are whole doubles',
    );
    this.words = recordBytes / 4;
    this.doubles = recordBytes / 8;
    this.shift = Math.floor(Math.log2(CHUNK_BYTES_MAX / recordBytes));
    this.mask = (1 << this.shift) - 1;
  }

  /** A record whose words are all zero. */
  take(): number {
    this.usedCount++;
    const id = this.firstFree;
    if (id === 0) return this.takeNew();
    const words = this.u32[id >>> this.shift];
    const at = (id & this.mask) * this.words;
    this.firstFree = words[at];
    words.fill(0, at, at + this.words);
    return id;
  }

  /** The record is free; the caller drops every reference to it. */
  free(id: number): void {
    assert(id > 0 && id < this.end && this.usedCount > 0, 'only a record in use is freed');
    this.usedCount--;
    const words = this.u32[id >>> this.shift];
    const at = (id & this.mask) * this.words;
    words[at] = this.firstFree;
    this.firstFree = id;
  }

  /** Word `k` of record `id`. */
  word(id: number, k: number): number {
    return this.u32[id >>> this.shift][(id & this.mask) * this.words + k];
  }

  setWord(id: number, k: number, value: number): void {
    this.u32[id >>> this.shift][(id & this.mask) * this.words + k] = value;
  }

  /** Double `k` of record `id` (it lies over words 2k and 2k+1). */
  double(id: number, k: number): number {
    return this.f64[id >>> this.shift][(id & this.mask) * this.doubles + k];
  }

  setDouble(id: number, k: number, value: number): void {
    this.f64[id >>> this.shift][(id & this.mask) * this.doubles + k] = value;
  }

  /** Memory taken from the system; untouched pages of the newest chunk cost nothing yet. */
  sizeBytes(): number {
    return this.room * this.words * 4;
  }

  private takeNew(): number {
    const id = this.end++;
    assert(id < RECORDS_MAX, 'slab is full');
    if (id >= this.room) this.makeRoom();
    return id;
  }

  /** One more chunk; or the first one, twice as large as before. */
  private makeRoom(): void {
    const whole = this.mask + 1;
    const isFirst = this.room < whole;
    const least = Math.max(2, Math.floor(FIRST_CHUNK_BYTES / (this.words * 4)));
    const records = isFirst ? Math.min(whole, Math.max(least, 2 * this.room)) : whole;
    const memory = new ArrayBuffer(records * this.words * 4);
    const words = new Uint32Array(memory);
    const chunk = isFirst ? 0 : this.u32.length;
    if (isFirst && this.room > 0) words.set(this.u32[0]);
    this.u32[chunk] = words;
    this.f64[chunk] = new Float64Array(memory);
    this.room = isFirst ? records : this.room + records;
  }
}
