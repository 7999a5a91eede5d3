// A CRC-32C over many short pieces. They are gathered in a buffer first, because the checksum is several
// times faster on long input.

import { crc32c } from '../base/crc32c.js';

const BUFFER_BYTES = 131_072;
/** Up to this size a loop copies faster than `set` with its subarray. */
const LOOP_COPY_BYTES_MAX = 24;

export class GatheredCrc {
  private crc = 0;
  private readonly buffer = new Uint8Array(BUFFER_BYTES);
  private usedBytes = 0;

  /** HOT: bench wide, etcdutl/snapshot-status. `bytes` may be reused after the call. */
  add(bytes: Uint8Array, start = 0, end = bytes.length): void {
    const sizeBytes = end - start;
    if (this.usedBytes + sizeBytes > BUFFER_BYTES) this.digest();
    if (sizeBytes > BUFFER_BYTES) {
      this.crc = crc32c(this.crc, bytes, start, end);
      return;
    }
    const { buffer, usedBytes } = this;
    if (sizeBytes <= LOOP_COPY_BYTES_MAX)
      for (let i = 0; i < sizeBytes; i++) buffer[usedBytes + i] = bytes[start + i];
    else buffer.set(sizeBytes === bytes.length ? bytes : bytes.subarray(start, end), usedBytes);
    this.usedBytes += sizeBytes;
  }

  /** The checksum so far. More may be added afterwards. */
  digest(): number {
    this.crc = crc32c(this.crc, this.buffer, 0, this.usedBytes);
    this.usedBytes = 0;
    return this.crc;
  }
}
