// The bytes of all keys, outside the JavaScript heap.
//
// Keys up to SHORT_KEY_BYTES_MAX lie in an arena of 1 MiB chunks, rounded up to 8 bytes, with one
// list of free places a size; a place is a number in units of 8 bytes, so 32 bits reach 32 GiB.
// Longer keys (up to the request limit, 1.5 MB and more) each have their own array.
//
// A place is compared with the *probe*: the key that is being looked for, written once into a
// scratch buffer, so that a search makes no string and no copy per comparison.

import { assert } from '../../base/assert.js';
import { latin1 } from '../../base/bytes.js';
import { Column } from '../../base/column.js';

/** An array of its own costs about 200 bytes of heap, which must be small beside the key. */
const SHORT_KEY_BYTES_MAX = 4096;
const UNIT_SHIFT = 3;
const CHUNK_SHIFT = 20;
const CHUNK_BYTES = 1 << CHUNK_SHIFT;
/** The first chunk begins with so much, and doubles. */
const FIRST_CHUNK_BYTES = 16_384;
const CHUNK_UNIT_SHIFT = CHUNK_SHIFT - UNIT_SHIFT;
const CHUNK_UNIT_MASK = (1 << CHUNK_UNIT_SHIFT) - 1;
const PLACES_END = 2 ** 32;
/**
 * A hash reads at most this many bytes: the ends of a long key tell enough, chains check the rest.
 */
const HASHED_BYTES_MAX = 256;

/** Of `sortHead`: three of its six characters. */
const THREE_CHARACTERS = 257 ** 3;

interface FreePlaces {
  readonly places: Column;
  count: number;
}

export class KeyBytes {
  /** The key looked for: bytes [0, probeBytes). */
  probe = new Uint8Array(SHORT_KEY_BYTES_MAX);
  probeBytes = 0;

  private readonly chunks: Uint8Array[] = [];
  /** Next unused byte of the last chunk, and its size. */
  private chunkUsed = 0;
  private chunkBytes = 0;
  /** Freed places by size in units. */
  private readonly freePlaces: (FreePlaces | undefined)[] = [];
  private readonly longKeys: (Uint8Array | undefined)[] = [];
  private readonly freeLong: number[] = [];
  private longBytes = 0;
  private readonly seed: number;

  constructor(seed: number) {
    this.seed = seed | 0;
  }

  /** The key of all searches until the next call. */
  setProbe(key: string): void {
    const length = key.length;
    if (length > this.probe.length) this.probe = new Uint8Array(length);
    const probe = this.probe;
    for (let i = 0; i < length; i++) probe[i] = key.charCodeAt(i);
    this.probeBytes = length;
  }

  setProbeBytes(bytes: Uint8Array, at: number, length: number): void {
    if (length > this.probe.length) this.probe = new Uint8Array(length);
    const probe = this.probe;
    for (let i = 0; i < length; i++) probe[i] = bytes[at + i];
    this.probeBytes = length;
  }

  setProbeStored(place: number, length: number): void {
    if (length > this.probe.length) this.probe = new Uint8Array(length);
    this.probeBytes = this.copyTo(place, length, this.probe, 0);
  }

  /** 32 bits over the probe (FNV-1a, then murmur3's finish: the low bits pick the bucket). */
  hashProbe(): number {
    const probe = this.probe;
    const length = this.probeBytes;
    const head = length <= HASHED_BYTES_MAX ? length : HASHED_BYTES_MAX / 2;
    let h = this.seed ^ length;
    for (let i = 0; i < head; i++) h = Math.imul(h ^ probe[i], 0x01000193);
    for (let i = length - (head === length ? 0 : head); i < length; i++) {
      h = Math.imul(h ^ probe[i], 0x01000193);
    }
    h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
    h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
    return (h ^ (h >>> 16)) >>> 0;
  }

  /** Stores a copy of the probe; the place is good until `free`. */
  storeProbe(): number {
    const length = this.probeBytes;
    assert(length > 0, 'a key has at least one byte');
    if (length > SHORT_KEY_BYTES_MAX) return this.storeLong();
    const place = this.takePlace((length + 7) >>> UNIT_SHIFT);
    const chunk = this.chunks[place >>> CHUNK_UNIT_SHIFT];
    const at = (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    const probe = this.probe;
    for (let i = 0; i < length; i++) chunk[at + i] = probe[i];
    return place;
  }

  free(place: number, length: number): void {
    if (length <= SHORT_KEY_BYTES_MAX) {
      const units = (length + 7) >>> UNIT_SHIFT;
      const free = this.freePlaces[units] ?? { places: new Column(), count: 0 };
      this.freePlaces[units] = free;
      free.places.set(free.count++, place);
      return;
    }
    assert(this.longKeys[place]?.length === length, 'a long key is freed once');
    this.longKeys[place] = undefined;
    this.freeLong.push(place);
    this.longBytes -= length;
  }

  /** Probe minus stored key: negative, 0 or positive, in byte order. */
  compareProbe(place: number, length: number): number {
    let bytes: Uint8Array;
    let at = 0;
    if (length <= SHORT_KEY_BYTES_MAX) {
      bytes = this.chunks[place >>> CHUNK_UNIT_SHIFT];
      at = (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    } else {
      bytes = this.longKey(place);
    }
    const probe = this.probe;
    const probeBytes = this.probeBytes;
    const common = probeBytes < length ? probeBytes : length;
    for (let i = 0; i < common; i++) {
      const difference = probe[i] - bytes[at + i];
      if (difference !== 0) return difference;
    }
    return probeBytes - length;
  }

  /** Whether `other` has the stored key at `otherAt`. */
  equals(place: number, length: number, other: Uint8Array, otherAt: number): boolean {
    const isLong = length > SHORT_KEY_BYTES_MAX;
    const bytes = isLong ? this.longKey(place) : this.chunks[place >>> CHUNK_UNIT_SHIFT];
    const at = isLong ? 0 : (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    for (let i = 0; i < length; i++) if (bytes[at + i] !== other[otherAt + i]) return false;
    return true;
  }

  /** The probe's first `count` bytes minus the stored key's, which has as many. */
  compareProbePrefix(place: number, length: number, count: number): number {
    const isLong = length > SHORT_KEY_BYTES_MAX;
    const bytes = isLong ? this.longKey(place) : this.chunks[place >>> CHUNK_UNIT_SHIFT];
    const at = isLong ? 0 : (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    const probe = this.probe;
    const end = this.probeBytes < count ? this.probeBytes : count;
    for (let i = 0; i < end; i++) {
      const difference = probe[i] - bytes[at + i];
      if (difference !== 0) return difference;
    }
    return end - count;
  }

  /** Four bytes of the probe from `skip` on as a number; zeros behind its end. */
  probeHead(skip: number): number {
    return headOf(this.probe, skip, this.probeBytes);
  }

  /** The same of a stored key. */
  head(place: number, length: number, skip: number): number {
    if (length > SHORT_KEY_BYTES_MAX) return headOf(this.longKey(place), skip, length);
    const at = (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    return headOf(this.chunks[place >>> CHUNK_UNIT_SHIFT], at + skip, at + length);
  }

  /** The stored key as a latin1 string. */
  text(place: number, length: number): string {
    if (length > SHORT_KEY_BYTES_MAX) return latin1(this.longKey(place));
    const at = (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    return latin1(this.chunks[place >>> CHUNK_UNIT_SHIFT], at, at + length);
  }

  /** Copies the stored key into `target` at `at`; returns the position behind it. */
  copyTo(place: number, length: number, target: Uint8Array, at: number): number {
    if (length > SHORT_KEY_BYTES_MAX) {
      target.set(this.longKey(place), at);
      return at + length;
    }
    const chunk = this.chunks[place >>> CHUNK_UNIT_SHIFT];
    const from = (place & CHUNK_UNIT_MASK) << UNIT_SHIFT;
    for (let i = 0; i < length; i++) target[at + i] = chunk[from + i];
    return at + length;
  }

  /**
   * Six bytes from `depth` on as one number below 2^49: 0 for the end of the key and byte + 1 else,
   * in base 257 (for sorting; a multiple of 257 has an end in it).
   */
  sortHead(place: number, length: number, depth: number): number {
    const isLong = length > SHORT_KEY_BYTES_MAX;
    const bytes = isLong ? this.longKey(place) : this.chunks[place >>> CHUNK_UNIT_SHIFT];
    const at = (isLong ? 0 : (place & CHUNK_UNIT_MASK) << UNIT_SHIFT) + depth;
    const left = length - depth;
    if (left >= 6) {
      const high = ((bytes[at] + 1) * 257 + bytes[at + 1] + 1) * 257 + bytes[at + 2] + 1;
      const low = ((bytes[at + 3] + 1) * 257 + bytes[at + 4] + 1) * 257 + bytes[at + 5] + 1;
      return high * THREE_CHARACTERS + low;
    }
    let head = 0;
    for (let i = 0; i < 6; i++) head = head * 257 + (i < left ? bytes[at + i] + 1 : 0);
    return head;
  }

  /** Byte `i` of the stored key, -1 behind its end (for sorting in `restore`). */
  byteAt(place: number, length: number, i: number): number {
    if (i >= length) return -1;
    if (length > SHORT_KEY_BYTES_MAX) return this.longKey(place)[i];
    return this.chunks[place >>> CHUNK_UNIT_SHIFT][((place & CHUNK_UNIT_MASK) << UNIT_SHIFT) + i];
  }

  sizeBytes(): number {
    return Math.max(0, this.chunks.length - 1) * CHUNK_BYTES + this.chunkBytes + this.longBytes;
  }

  private takePlace(units: number): number {
    const free = this.freePlaces[units];
    if (free !== undefined && free.count > 0) return free.places.get(--free.count);
    const sizeBytes = units << UNIT_SHIFT;
    if (this.chunkUsed + sizeBytes > this.chunkBytes) this.makeRoom();
    const place =
      (this.chunks.length - 1) * (1 << CHUNK_UNIT_SHIFT) + (this.chunkUsed >>> UNIT_SHIFT);
    assert(place < PLACES_END, 'the key arena is full');
    this.chunkUsed += sizeBytes;
    return place;
  }

  private makeRoom(): void {
    const first = this.chunks[0];
    if (first === undefined || this.chunkBytes === CHUNK_BYTES) {
      this.chunkBytes = first === undefined ? FIRST_CHUNK_BYTES : CHUNK_BYTES;
      this.chunks.push(new Uint8Array(this.chunkBytes));
      this.chunkUsed = 0;
      return;
    }
    this.chunkBytes *= 2;
    const larger = new Uint8Array(this.chunkBytes);
    larger.set(first);
    this.chunks[0] = larger;
  }

  private storeLong(): number {
    const copy = this.probe.slice(0, this.probeBytes);
    const place = this.freeLong.pop() ?? this.longKeys.length;
    this.longKeys[place] = copy;
    this.longBytes += copy.length;
    return place;
  }

  private longKey(place: number): Uint8Array {
    const bytes = this.longKeys[place];
    assert(bytes !== undefined, 'a long key is read only while stored');
    return bytes;
  }
}

function headOf(bytes: Uint8Array, at: number, end: number): number {
  if (at + 4 <= end) {
    const low = (bytes[at + 1] << 16) | (bytes[at + 2] << 8) | bytes[at + 3];
    return ((bytes[at] << 24) | low) >>> 0;
  }
  let head = 0;
  for (let i = at; i < at + 4; i++) head = head * 256 + (i < end ? bytes[i] : 0);
  return head;
}
