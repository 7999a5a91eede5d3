// What a command prints, in bytes: keys and values are no text, and go out as they are.
//
// Parts gather until `flush`, so that a response with many keys takes few writes.

import { writeLatin1 } from '../../base/bytes.js';

const NEWLINE = 10;
/** A full buffer is written, although the response has more. */
const BUFFER_BYTES = 262_144;
/** Consecutive strings are joined up to this length, and encoded in one call. */
const TEXT_LENGTH_MAX = 16_384;
const UTF8_BYTES_PER_UNIT = 3;

/** HOT: bench wide, etcdctl/get. */
export class Output {
  private buffer = Buffer.alloc(0);
  /** The sink may still use the bytes before `start`, so they are never overwritten. */
  private start = 0;
  private end = 0;
  private text = '';
  private readonly sink: (bytes: Uint8Array) => void;

  constructor(sink: (bytes: Uint8Array) => void) {
    this.sink = sink;
  }

  write(...parts: readonly (string | Uint8Array)[]): void {
    for (const part of parts) this.add(part);
  }

  line(...parts: readonly (string | Uint8Array)[]): void {
    for (const part of parts) this.add(part);
    if (this.text !== '') this.text += '\n';
    else {
      this.reserve(1);
      this.buffer[this.end++] = NEWLINE;
    }
  }

  /** For a key, which has one character per byte. */
  latin1Line(key: string): void {
    this.closeText();
    this.reserve(key.length);
    this.end = writeLatin1(key, this.buffer, this.end);
    this.line();
  }

  flush(): void {
    this.closeText();
    this.writeBuffer();
  }

  private add(part: string | Uint8Array): void {
    if (typeof part === 'string') {
      this.text += part;
      if (this.text.length >= TEXT_LENGTH_MAX) this.closeText();
      return;
    }
    this.closeText();
    this.reserve(part.length);
    this.buffer.set(part, this.end);
    this.end += part.length;
  }

  private closeText(): void {
    if (this.text === '') return;
    this.reserve(UTF8_BYTES_PER_UNIT * this.text.length);
    this.end += this.buffer.write(this.text, this.end);
    this.text = '';
  }

  private reserve(sizeBytes: number): void {
    if (this.end + sizeBytes <= this.buffer.length) return;
    this.writeBuffer();
    this.buffer = Buffer.allocUnsafeSlow(Math.max(BUFFER_BYTES, sizeBytes));
    this.start = 0;
    this.end = 0;
  }

  private writeBuffer(): void {
    const bytes = this.buffer.subarray(this.start, this.end);
    this.start = this.end;
    if (bytes.length > 0) this.sink(bytes);
  }
}

/** Where the answers of a program go; tests have their own. */
export interface Outputs {
  readonly out: Output;
  readonly errors: Output;
}
