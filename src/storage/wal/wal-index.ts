// Where in the segments the entries are: one mark per 64 KiB of log, for reading old ones back.
//
// A mark says "the frame at `offset` of segment `sequence` holds entry `index`, and the checksum
// chain before it is `crc`". Between two marks the entries of the older one follow each other
// without a gap, up to the next mark's index. When the log is overridden (a new leader replaced the
// tail), the marks at and above the overriding entry go, and that entry gets a mark of its own:
//
//   written:  10 11 12 13 14   then 12' 13'     marks: 10 -> 12'     read: 10 11 12' 13'
//
// So a reader that leaves a mark's run as soon as it reaches the next mark's index sees each entry
// in its last version only. 24 bytes a mark: a full segment of 64 MB costs 23 KB.

import { assert } from '../../base/assert.js';
import { WAL_MARK_BYTES } from '../../base/limits.js';

const FIRST_CAPACITY = 64;

export interface Mark {
  readonly index: number;
  readonly sequence: number;
  readonly offsetBytes: number;
  readonly crc: number;
}

export class WalIndex {
  /** Marks [first, count) are alive; ascending in index, and in place within the log. */
  private first = 0;
  private count = 0;
  private indexes = new Float64Array(FIRST_CAPACITY);
  private sequences = new Float64Array(FIRST_CAPACITY);
  private offsets = new Float64Array(FIRST_CAPACITY);
  private crcs = new Float64Array(FIRST_CAPACITY);
  /** Index of the entry noted last; 0: none. */
  private last: number = 0;

  /**
   * Notes an entry that was written (or found) at a place; entries come in the order of the log.
   * HOT: wal.
   */
  note(index: number, sequence: number, offsetBytes: number, crc: number): void {
    if (index === this.last + 1 && this.count > this.first) {
      this.last = index;
      const newest = this.count - 1;
      const near = offsetBytes < this.offsets[newest] + WAL_MARK_BYTES;
      if (near && sequence === this.sequences[newest]) return;
    } else {
      this.last = index;
      while (this.count > this.first && this.indexes[this.count - 1] >= index) this.count--;
    }
    this.push(index, sequence, offsetBytes, crc);
  }

  /** All entries are gone: a received snapshot took the place of the log. */
  clear(): void {
    this.first = 0;
    this.count = 0;
    this.last = 0;
  }

  /** Segments below `sequence` are gone. */
  dropBelow(sequence: number): void {
    while (this.first < this.count && this.sequences[this.first] < sequence) this.first++;
  }

  /** The first entry that can be read; one above the last when there is none. */
  firstIndex(): number {
    return this.first < this.count ? this.indexes[this.first] : this.last + 1;
  }

  lastIndex(): number {
    return this.last;
  }

  /**
   * The mark whose run holds entry `index`, and where that run ends (exclusive). `runBytes` is the
   * distance to the next mark, and Infinity for the last mark of a segment.
   */
  find(index: number): { mark: Mark; runEnd: number; runBytes: number } | undefined {
    if (index < this.firstIndex() || index > this.last) return undefined;
    let low = this.first;
    let high = this.count;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (this.indexes[middle] <= index) low = middle;
      else high = middle;
    }
    const mark = {
      index: this.indexes[low],
      sequence: this.sequences[low],
      offsetBytes: this.offsets[low],
      crc: this.crcs[low],
    };
    const hasNext = high < this.count;
    const isAdjacent = hasNext && this.sequences[high] === mark.sequence;
    return {
      mark,
      runEnd: hasNext ? this.indexes[high] : this.last + 1,
      runBytes: isAdjacent ? this.offsets[high] - mark.offsetBytes : Number.POSITIVE_INFINITY,
    };
  }

  private push(index: number, sequence: number, offsetBytes: number, crc: number): void {
    if (this.count === this.indexes.length) this.makeRoom();
    const at = this.count++;
    assert(at === this.first || this.indexes[at - 1] < index, 'marks must ascend');
    this.indexes[at] = index;
    this.sequences[at] = sequence;
    this.offsets[at] = offsetBytes;
    this.crcs[at] = crc;
  }

  /** Moves the living marks to the front; doubles the arrays when that frees less than half. */
  private makeRoom(): void {
    const living = this.count - this.first;
    const capacity =
      living > this.indexes.length / 2 ? 2 * this.indexes.length : this.indexes.length;
    this.indexes = moved(this.indexes, this.first, this.count, capacity);
    this.sequences = moved(this.sequences, this.first, this.count, capacity);
    this.offsets = moved(this.offsets, this.first, this.count, capacity);
    this.crcs = moved(this.crcs, this.first, this.count, capacity);
    this.first = 0;
    this.count = living;
  }
}

function moved(from: Float64Array, start: number, end: number, capacity: number) {
  const to = new Float64Array(capacity);
  to.set(from.subarray(start, end));
  return to;
}
