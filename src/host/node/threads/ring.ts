// A queue of frames in shared memory, from one writing thread to one reading thread. It never blocks.
//
//   frame = kind | connection ID | payload length | value    (int32), then the payload, padded to 16 bytes
//
// The writer's frames become visible together, at `publish`. Until then, data for the same connection
// extends the last frame. Data is a byte stream, so it is split at the end of the buffer.
//
// Copies use Buffer.fill, which is a memcpy. TypedArray.set copies misaligned shared memory byte by byte,
// and takes 3 µs instead of 0.2 for 8 KB.

/** The kind of the frames that have a payload. */
export const DATA = 0;
export const PAYLOAD_BYTES_MAX = 262_144;

const HEADER_BYTES = 16;
/** Indexes of the shared state, on separate cache lines. The counters wrap around. */
const WRITTEN = 0;
const READ = 16;
const READER_SLEEPS = 32;
const WRITER_WAITS = 48;
const STATE_BYTES = 256;

/** `sizeBytes` is a power of two. */
export function createRing(sizeBytes: number): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(STATE_BYTES + sizeBytes);
  new Int32Array(memory)[READER_SLEEPS] = 1;
  return memory;
}

function padded(sizeBytes: number): number {
  return (sizeBytes + HEADER_BYTES - 1) & -HEADER_BYTES;
}

export class RingWriter {
  private readonly state: Int32Array;
  private readonly words: Int32Array;
  private readonly bytes: Buffer;
  private written = 0;
  /** The offset of the last frame, if it has data and is unpublished. */
  private openAt = -1;

  constructor(memory: SharedArrayBuffer) {
    this.state = new Int32Array(memory, 0, STATE_BYTES / 4);
    this.words = new Int32Array(memory, STATE_BYTES);
    this.bytes = Buffer.from(memory, STATE_BYTES);
  }

  /** Returns false if the ring is full. */
  writeSignal(kind: number, id: number, value: number): boolean {
    if (this.freeBytes() === 0) return false;
    const { words } = this;
    const word = (this.written & (this.bytes.length - 1)) >> 2;
    words[word] = kind;
    words[word + 1] = id;
    words[word + 2] = 0;
    words[word + 3] = value;
    this.written = (this.written + HEADER_BYTES) | 0;
    this.openAt = -1;
    return true;
  }

  /** HOT: bench/suites/serial. Returns how many bytes fitted. `value` replaces that of an extended frame. */
  writeData(id: number, data: Uint8Array, value: number): number {
    const { words, bytes } = this;
    let taken = 0;
    while (taken < data.length) {
      let count = this.openAt >= 0 && words[(this.openAt >> 2) + 1] === id ? this.extendable() : 0;
      if (count === 0) {
        const at = this.written & (bytes.length - 1);
        if (!this.writeSignal(DATA, id, value)) break;
        this.openAt = at;
        count = this.extendable();
      }
      count = Math.min(count, data.length - taken);
      const word = this.openAt >> 2;
      const length = words[word + 2];
      const start = this.openAt + HEADER_BYTES + length;
      if (count > 0) bytes.fill(taken === 0 ? data : data.subarray(taken), start, start + count);
      words[word + 2] = length + count;
      words[word + 3] = value;
      this.written = (this.written + padded(length + count) - padded(length)) | 0;
      taken += count;
    }
    return taken;
  }

  publish(): void {
    this.openAt = -1;
    Atomics.store(this.state, WRITTEN, this.written);
  }

  /** Whether the caller must wake the reader. It is true once for each sleep. */
  claimWakeUp(): boolean {
    return !this.isEmpty() && Atomics.exchange(this.state, READER_SLEEPS, 0) === 1;
  }

  /** Requests a wake-up when there is space. Returns false if there is some already. */
  awaitSpace(): boolean {
    Atomics.store(this.state, WRITER_WAITS, 1);
    return this.freeBytes() === 0;
  }

  isEmpty(): boolean {
    return this.freeBytes() === this.bytes.length;
  }

  private freeBytes(): number {
    return this.bytes.length - ((this.written - Atomics.load(this.state, READ)) | 0);
  }

  private extendable(): number {
    const length = this.words[(this.openAt >> 2) + 2];
    const untilEnd = this.bytes.length - this.openAt - HEADER_BYTES - length;
    const free = this.freeBytes() + padded(length) - length;
    return Math.min(untilEnd, free, PAYLOAD_BYTES_MAX - length);
  }
}

/** `next` sets the fields to those of a frame. */
export class RingReader {
  kind = 0;
  id = 0;
  length = 0;
  value = 0;
  private readonly state: Int32Array;
  private readonly words: Int32Array;
  private readonly bytes: Uint8Array;
  private read = 0;
  private end = 0;
  private payloadAt = 0;

  constructor(memory: SharedArrayBuffer) {
    this.state = new Int32Array(memory, 0, STATE_BYTES / 4);
    this.words = new Int32Array(memory, STATE_BYTES);
    this.bytes = new Uint8Array(memory, STATE_BYTES);
  }

  /** Starts a batch: `next` returns only the frames that are published now. */
  begin(): void {
    this.end = Atomics.load(this.state, WRITTEN);
  }

  next(): boolean {
    if (this.read === this.end) return false;
    const words = this.words;
    const at = this.read & (this.bytes.length - 1);
    const word = at >> 2;
    this.kind = words[word];
    this.id = words[word + 1];
    this.length = words[word + 2];
    this.value = words[word + 3];
    this.payloadAt = at + HEADER_BYTES;
    this.read = (this.read + HEADER_BYTES + padded(this.length)) | 0;
    return true;
  }

  copyPayload(target: Buffer, at: number): void {
    const { length } = this;
    const payloadAt = this.payloadAt;
    if (length > 0)
      target.fill(this.bytes.subarray(payloadAt, payloadAt + length), at, at + length);
  }

  /** Frees the frames that were read. Returns whether the caller must wake the writer. */
  release(): boolean {
    Atomics.store(this.state, READ, this.read);
    return Atomics.exchange(this.state, WRITER_WAITS, 0) === 1;
  }

  /** Requests a wake-up for the next frame. Returns false if there is one already. */
  sleep(): boolean {
    Atomics.store(this.state, READER_SLEEPS, 1);
    if (Atomics.load(this.state, WRITTEN) === this.read) return true;
    Atomics.store(this.state, READER_SLEEPS, 0);
    return false;
  }
}
