// JSON values that follow each other in a body, which comes in pieces: each is given out whole.
//
// A value that lies in one piece is a view of it. Of one that does not, what has come is copied and
// waits for the rest, up to a bound. Whoever wants no value now calls `keep` before the piece is
// gone.

import { concatBytes, copyBytes, EMPTY_BYTES } from '../../base/bytes.js';
import { isBlank, JsonScanner } from './json-scanner.js';

/** Pieces may be single bytes, and an array for each would take 200. */
const BLOCK_BYTES_MIN = 16_384;

export class JsonValues {
  private readonly valueBytesMax: number;
  private scanner = new JsonScanner();
  /** The piece that is looked at, from `at` on. */
  private piece: Uint8Array = EMPTY_BYTES;
  private at = 0;
  /** The value so far, from earlier pieces, in blocks: all are full but the last one. */
  private kept: Uint8Array[] = [];
  private keptBytes = 0;
  private lastBlockBytes = 0;

  constructor(valueBytesMax: number) {
    this.valueBytesMax = valueBytesMax;
  }

  /** What is wrong with the last value; '' as long as nothing is. */
  get complaint(): string {
    return this.scanner.complaint;
  }

  /** Bytes that wait here for others. */
  get heldBytes(): number {
    return this.keptBytes + this.piece.length - this.at;
  }

  isTooLarge(): boolean {
    return this.keptBytes > this.valueBytesMax;
  }

  /** The next piece, which is only looked at until `keep`. */
  add(piece: Uint8Array): void {
    this.piece = this.at < this.piece.length ? concatBytes([this.rest(), piece]) : piece;
    this.at = 0;
  }

  /** undefined: it has not come yet, or it never will (`complaint`, `isTooLarge`). */
  next(): Uint8Array | undefined {
    const { piece, scanner } = this;
    if (scanner.complaint !== '') return undefined;
    if (this.keptBytes === 0) while (isBlank(piece[this.at])) this.at++;
    const end = scanner.scan(piece, this.at);
    if (end < 0) {
      this.keepPart();
      return undefined;
    }
    const last = piece.subarray(this.at, end);
    this.at = end;
    return this.whole(last);
  }

  /** The piece is gone after this: what has not been looked at is copied. */
  keep(): void {
    this.piece = copyBytes(this.piece, this.at);
    this.at = 0;
  }

  /** The body is over. A number may end with it; 'cut': in the midst of a value. */
  end(): Uint8Array | 'nothing' | 'cut' {
    const end = this.scanner.end();
    return end === 'value' ? this.whole(EMPTY_BYTES) : end;
  }

  /** Nobody wants the rest: what waits here is given back. */
  drop(): void {
    this.piece = EMPTY_BYTES;
    this.at = 0;
    this.kept = [];
    this.keptBytes = 0;
  }

  private rest(): Uint8Array {
    return this.piece.subarray(this.at);
  }

  private keepPart(): void {
    const part = this.rest();
    this.at = this.piece.length;
    this.keptBytes += part.length;
    if (part.length > 0 && !this.isTooLarge()) this.keepInBlocks(part);
  }

  private keepInBlocks(part: Uint8Array): void {
    const block = this.kept[this.kept.length - 1] ?? EMPTY_BYTES;
    const start = block.length === 0 ? 0 : this.lastBlockBytes;
    const fitting = part.subarray(0, block.length - start);
    block.set(fitting, start);
    this.lastBlockBytes = start + fitting.length;
    const leftBytes = part.length - fitting.length;
    if (leftBytes === 0) return;
    const next = new Uint8Array(Math.max(leftBytes, BLOCK_BYTES_MIN));
    next.set(part.subarray(fitting.length));
    this.kept.push(next);
    this.lastBlockBytes = leftBytes;
  }

  private whole(last: Uint8Array): Uint8Array {
    const block = this.kept.pop()?.subarray(0, this.lastBlockBytes);
    const value = block === undefined ? last : concatBytes([...this.kept, block, last]);
    this.kept = [];
    this.keptBytes = 0;
    this.scanner = new JsonScanner();
    return value;
  }
}
