// The older changes of a key: all but the newest, which lies in the key's record.
//
// They are kept oldest first in chained chunks, each naming the one before it, so that adding
// copies nothing however long the history is (a key with a million uncompacted revisions is legal),
// and compaction frees whole chunks at the old end. Chunks come in four sizes; a longer history
// takes larger ones.
//
// An entry is two doubles:
//   change      main revision; sub revision * 2, + 1 for a tombstone
//   footer      -1 - create revision; version of the tombstone before it
// A footer follows each tombstone in here and says what only the finished generation knew. Example:
// put (2,0), put (3,0), delete (5,0), put (6,0), and the newest change (7,0) in the record:
//
//   record  main 7, created 6, version 2
//   chunk   [2|0] [3|0] [5|1] [-3|3] [6|0]
//                             footer: created 2, the tombstone was version 3

import { assert } from '../../base/assert.js';
import { Slab } from './slab.js';

// A chunk: word 0 is the chunk before, word 1 packs start, end and whether there are footers; then
// the entries.
const CHUNK_PREVIOUS = 0;
const CHUNK_STATE = 1;
const HEADER_DOUBLES = 1;
/** State: entries [start, end) are in use; start in bits 0-7, end in bits 8-15. */
const END_SHIFT = 8;
const FOOTERS_FLAG = 1 << 16;

/** Entries of a chunk, by class: 24 B, 56 B, 504 B and 4 KiB. */
const CAPACITIES = [1, 3, 31, 255] as const;
export const HISTORY_CHUNK_ENTRIES_MAX = CAPACITIES[3];
/** From this many entries on, a history's next chunk is of the class. */
const SMALL_FROM = 1;
const MEDIUM_FROM = 6;
const LARGE_FROM = 64;

/** A chunk reference: number in its slab * 4 + class; 0 is none. */
type Chunk = number;

export class KeyHistory {
  // What `find` found.
  foundMain = 0;
  foundSub = 0;
  foundCreated = 0;
  foundVersion = 0;

  // What `cut` left.
  cutChunk = 0;
  cutEntries = 0;

  private readonly slabs: readonly Slab[];

  constructor() {
    this.slabs = CAPACITIES.map((entries) => new Slab((HEADER_DOUBLES + 2 * entries) * 8));
  }

  sizeBytes(): number {
    let sizeBytes = 0;
    for (const slab of this.slabs) sizeBytes += slab.sizeBytes();
    return sizeBytes;
  }

  /** Adds an entry behind chunk `newest` of a history of `entries`; returns its newest chunk. */
  push(newest: Chunk, entries: number, a: number, b: number): Chunk {
    let chunk = newest;
    if (chunk === 0 || endOf(this.state(chunk)) === CAPACITIES[chunk & 3]) {
      chunk = this.grow(newest, entries);
    }
    const state = this.state(chunk);
    const end = endOf(state);
    const slab = this.slabs[chunk & 3];
    slab.setDouble(chunk >>> 2, HEADER_DOUBLES + 2 * end, a);
    slab.setDouble(chunk >>> 2, HEADER_DOUBLES + 2 * end + 1, b);
    const flag = a < 0 ? FOOTERS_FLAG : 0;
    slab.setWord(chunk >>> 2, CHUNK_STATE, (state + (1 << END_SHIFT)) | flag);
    return chunk;
  }

  /**
   * The newest change with main <= revision. `created` and `version` are those of the change in the
   * record. False: there is none, or it is a tombstone (then only foundMain and foundSub are set).
   */
  find(newest: Chunk, revision: number, created: number, version: number): boolean {
    let chunk = newest;
    let createdNow = created;
    let versionNow = version;
    this.foundMain = 0;
    while (chunk !== 0) {
      const slab = this.slabs[chunk & 3];
      const doubles = slab.f64[(chunk >>> 2) >>> slab.shift];
      const base = ((chunk >>> 2) & slab.mask) * slab.doubles + HEADER_DOUBLES;
      const state = slab.word(chunk >>> 2, CHUNK_STATE);
      const start = startOf(state);
      const end = endOf(state);
      const isWholeLater = (state & FOOTERS_FLAG) === 0 && doubles[base + 2 * start] > revision;
      if (isWholeLater) {
        versionNow -= end - start;
      } else {
        for (let i = end - 1; i >= start; i--) {
          const a = doubles[base + 2 * i];
          const b = doubles[base + 2 * i + 1];
          if (a < 0) {
            createdNow = -a - 1;
            versionNow = b + 1;
            continue;
          }
          versionNow--;
          if (a > revision) continue;
          this.foundMain = a;
          this.foundSub = Math.floor(b / 2);
          this.foundCreated = createdNow;
          this.foundVersion = versionNow;
          return b % 2 === 0;
        }
      }
      chunk = slab.word(chunk >>> 2, CHUNK_PREVIOUS);
    }
    return false;
  }

  /**
   * Compaction at `revision`: drops all before the newest change with main <= revision; that one
   * too if it is a tombstone older than `revision`. Leaves the result in cutChunk and cutEntries,
   * and tells whether a change with main <= revision is left.
   */
  cut(newest: Chunk, entries: number, revision: number): boolean {
    this.cutChunk = newest;
    this.cutEntries = entries;
    let chunk = newest;
    let later: Chunk = 0;
    let seen = 0;
    while (chunk !== 0) {
      const slab = this.slabs[chunk & 3];
      const id = chunk >>> 2;
      const state = slab.word(id, CHUNK_STATE);
      const start = startOf(state);
      const end = endOf(state);
      for (let i = end - 1; i >= start; i--) {
        const a = slab.double(id, HEADER_DOUBLES + 2 * i);
        if (a < 0 || a > revision) continue;
        const isTombstone = slab.double(id, HEADER_DOUBLES + 2 * i + 1) % 2 === 1;
        const isKept = !isTombstone || a === revision;
        // A dropped tombstone takes its footer along: two entries.
        this.cutAt(chunk, isKept ? i : i + 2, later, seen);
        return isKept;
      }
      seen += end - start;
      later = chunk;
      chunk = slab.word(id, CHUNK_PREVIOUS);
    }
    return false;
  }

  /** Appends the chunks from `newest` back to `chunks`; returns the count of their entries. */
  list(newest: Chunk, chunks: Chunk[]): number {
    let count = 0;
    for (let chunk = newest; chunk !== 0; ) {
      const state = this.state(chunk);
      count += endOf(state) - startOf(state);
      chunks.push(chunk);
      chunk = this.slabs[chunk & 3].word(chunk >>> 2, CHUNK_PREVIOUS);
    }
    return count;
  }

  /** Copies the entries of a chunk, two doubles each; returns their count. */
  read(chunk: Chunk, target: Float64Array): number {
    const slab = this.slabs[chunk & 3];
    const state = this.state(chunk);
    const first = HEADER_DOUBLES + 2 * startOf(state);
    const count = endOf(state) - startOf(state);
    for (let i = 0; i < 2 * count; i++) target[i] = slab.double(chunk >>> 2, first + i);
    return count;
  }

  /** Frees all chunks from `newest` back. */
  drop(newest: Chunk): void {
    let chunk = newest;
    while (chunk !== 0) {
      const slab = this.slabs[chunk & 3];
      const previous = slab.word(chunk >>> 2, CHUNK_PREVIOUS);
      slab.free(chunk >>> 2);
      chunk = previous;
    }
  }

  private state(chunk: Chunk): number {
    return this.slabs[chunk & 3].word(chunk >>> 2, CHUNK_STATE);
  }

  private grow(newest: Chunk, entries: number): Chunk {
    const size =
      entries < SMALL_FROM ? 0 : entries < MEDIUM_FROM ? 1 : entries < LARGE_FROM ? 2 : 3;
    const id = this.slabs[size].take();
    this.slabs[size].setWord(id, CHUNK_PREVIOUS, newest);
    return ((id << 2) | size) >>> 0;
  }

  /**
   * Entry `at` of `chunk` is the first that stays (it may lie one chunk later, when a footer does).
   * `later` is the chunk behind it, `seen` the entries behind the chunk.
   */
  private cutAt(chunk: Chunk, at: number, later: Chunk, seen: number): void {
    const slab = this.slabs[chunk & 3];
    const id = chunk >>> 2;
    const state = slab.word(id, CHUNK_STATE);
    const end = endOf(state);
    if (at < end) {
      this.drop(slab.word(id, CHUNK_PREVIOUS));
      slab.setWord(id, CHUNK_PREVIOUS, 0);
      slab.setWord(id, CHUNK_STATE, state - startOf(state) + at);
      this.cutEntries = seen + end - at;
      return;
    }
    this.drop(chunk);
    if (later === 0) {
      assert(at === end, 'a footer follows its tombstone');
      this.cutChunk = 0;
      this.cutEntries = 0;
      return;
    }
    this.slabs[later & 3].setWord(later >>> 2, CHUNK_PREVIOUS, 0);
    this.cutAtStart(later, at - end, seen);
  }

  /** Drops the first `count` (0 or 1) entries of what is now the oldest chunk. */
  private cutAtStart(chunk: Chunk, count: number, seen: number): void {
    const slab = this.slabs[chunk & 3];
    const id = chunk >>> 2;
    const state = slab.word(id, CHUNK_STATE) + count;
    slab.setWord(id, CHUNK_STATE, state);
    this.cutEntries = seen - count;
    if (startOf(state) === endOf(state)) {
      // All but the newest chunk are full, and the one with a single place is the first of a life.
      assert(chunk === this.cutChunk, 'only the newest chunk is left empty');
      slab.free(id);
      this.cutChunk = 0;
    }
  }
}

function startOf(state: number): number {
  return state & 255;
}

function endOf(state: number): number {
  return (state >>> END_SHIFT) & 255;
}
