// Collects audit lines as bytes. HOT: bench/wide grpc/put-audit. Joining strings for each put cost more than
// a tenth of its CPU time.

import { utf8 } from '../../../base/bytes.js';

const CAPACITY_BYTES = 65_536;
const BASE64 = utf8('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/');
const PADDING = 0x3d;
const ZERO = 0x30;

export interface AuditSink {
  readonly buffer: AuditBuffer;
  /** The size of the lines that wait because a write has failed. */
  readonly waitingBytes: number;
  /** A part of the buffer is reserved for the lines of changes. */
  hasCapacity(kind: 'change' | 'other'): boolean;
  /** A complete line has been added to the buffer. */
  endLine(isChange: boolean): void;
  /** Counts a line for which there was no capacity. */
  dropLine(): void;
  /** Writes the buffer if it has the line of a change. */
  beforeResponse(): void;
}

export class AuditBuffer {
  length = 0;
  private bytes = new Uint8Array(CAPACITY_BYTES);

  /** The result is valid until the next change of the buffer. */
  viewFrom(start: number): Uint8Array {
    return this.bytes.subarray(start, this.length);
  }

  /** Removes the first bytes. */
  discard(count: number): void {
    this.bytes.copyWithin(0, count, this.length);
    this.length -= count;
    if (this.length === 0 && this.bytes.length > CAPACITY_BYTES)
      this.bytes = new Uint8Array(CAPACITY_BYTES);
  }

  add(part: Uint8Array): void {
    const at = this.reserve(part.length);
    this.bytes.set(part, at);
  }

  addInteger(value: number): void {
    let digits = 1;
    for (let limit = 10; limit <= value; limit *= 10) digits++;
    const start = this.reserve(digits);
    for (let rest = value; digits > 0; rest = Math.floor(rest / 10)) {
      this.bytes[start + --digits] = ZERO + (rest % 10);
    }
  }

  addBase64(part: Uint8Array): void {
    let at = this.reserve(4 * Math.ceil(part.length / 3));
    const { bytes } = this;
    for (let i = 0; i < part.length; i += 3) {
      const left = part.length - i;
      const bits =
        (part[i] << 16) | (left > 1 ? part[i + 1] << 8 : 0) | (left > 2 ? part[i + 2] : 0);
      bytes[at++] = BASE64[bits >> 18];
      bytes[at++] = BASE64[(bits >> 12) & 63];
      bytes[at++] = left > 1 ? BASE64[(bits >> 6) & 63] : PADDING;
      bytes[at++] = left > 2 ? BASE64[bits & 63] : PADDING;
    }
  }

  private reserve(count: number): number {
    const at = this.length;
    this.length += count;
    if (this.length > this.bytes.length) {
      const larger = new Uint8Array(2 * this.length);
      larger.set(this.bytes);
      this.bytes = larger;
    }
    return at;
  }
}
