// What a command prints, in bytes: keys and values are no text, and go out as they are.
//
// Parts gather until `flush`, so that a response with many keys takes few writes.

import { concatBytes, utf8 } from '../../base/bytes.js';

const NEWLINE = '\n';
/** Gathered parts at which they are written, although the answer has more. */
const PARTS_MAX = 65_536;
/** The same for their size: a response can be longer than the longest string. */
const GATHERED_LENGTH_MAX = 1_048_576;

export class Output {
  private parts: Uint8Array[] = [];
  private text = '';
  private length = 0;
  private readonly sink: (bytes: Uint8Array) => void;

  constructor(sink: (bytes: Uint8Array) => void) {
    this.sink = sink;
  }

  write(...parts: readonly (string | Uint8Array)[]): void {
    for (const part of parts) {
      this.length += part.length;
      if (typeof part === 'string') this.text += part;
      else {
        this.closeText();
        this.parts.push(part);
      }
    }
    if (this.parts.length >= PARTS_MAX || this.length >= GATHERED_LENGTH_MAX) this.flush();
  }

  line(...parts: readonly (string | Uint8Array)[]): void {
    this.write(...parts, NEWLINE);
  }

  flush(): void {
    this.closeText();
    if (this.parts.length === 0) return;
    const bytes = concatBytes(this.parts);
    this.parts = [];
    this.length = 0;
    this.sink(bytes);
  }

  private closeText(): void {
    if (this.text === '') return;
    this.parts.push(utf8(this.text));
    this.text = '';
  }
}

/** Where the answers of a program go; tests have their own. */
export interface Outputs {
  readonly out: Output;
  readonly errors: Output;
}
