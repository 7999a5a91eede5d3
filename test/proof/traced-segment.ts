// The content of a WAL segment, rebuilt from traced writes. A write covers whole blocks, so it can
// start in the middle of a record that an earlier write stored.

const FRAME_HEADER_BYTES = 8;

export class TracedSegment {
  /** The end of the records whose write has returned. */
  end = 0;
  private bytes = Buffer.alloc(0);

  /** Whether a write would change one of those records. */
  isChangedBy(bytes: Buffer, position: number): boolean {
    const repeated = bytes.subarray(0, Math.max(0, this.end - position));
    return !repeated.equals(this.bytes.subarray(position, position + repeated.length));
  }

  /** Stores a write and returns the records after `end`. Zeros ahead of the log have none. */
  write(bytes: Buffer, position: number): Buffer {
    if (bytes.equals(Buffer.alloc(bytes.length))) return Buffer.alloc(0);
    const writeEnd = position + bytes.length;
    if (writeEnd > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * writeEnd);
    this.bytes.set(bytes, position);
    let at = this.end;
    while (at + FRAME_HEADER_BYTES <= writeEnd && this.bytes.readUIntLE(at, 6) > 0)
      at += FRAME_HEADER_BYTES + this.bytes.readUIntLE(at, 6) + (this.bytes[at + 7] & 7);
    return this.bytes.subarray(this.end, at);
  }
}
