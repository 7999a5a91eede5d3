// The standard input: whole for values, line by line for transactions and interactive watches.

import { setTimeout as sleep } from 'node:timers/promises';
import { concatBytes, fromUtf8 } from '../../base/bytes.js';
import { bytesOf, losslessText } from '../command/go-text.js';

const NEWLINE = 10;
/** A program may keep the input open until it has read the result, so its end cannot be awaited. */
const PAUSE_MS_MAX = 3000;
/** `yes` never ends. */
const REMAINING_BYTES_MAX = 65_536;

export class Input {
  private readonly open: () => AsyncIterable<Uint8Array>;
  private iterator: AsyncIterator<Uint8Array> | undefined = undefined;
  /** Read, and not handed out yet. */
  private held: Uint8Array = new Uint8Array(0);

  /** Opened with the first read: an input that nobody reads must not keep the program alive. */
  constructor(open: () => AsyncIterable<Uint8Array>) {
    this.open = open;
  }

  private get source(): AsyncIterator<Uint8Array> {
    this.iterator ??= this.open()[Symbol.asyncIterator]();
    return this.iterator;
  }

  async whole(): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for await (const chunk of this.chunks()) parts.push(chunk);
    return concatBytes(parts);
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    yield this.held;
    this.held = new Uint8Array(0);
    for (;;) {
      const next = await this.source.next();
      if (next.done === true) return;
      yield next.value;
    }
  }

  /**
   * The other lines that are not blank, trimmed, up to the end of the input or a long pause. It does
   * not wait for a terminal. No read may follow.
   */
  async remainingLines(): Promise<string[]> {
    let bytes = this.held;
    while (!process.stdin.isTTY && bytes.length < REMAINING_BYTES_MAX) {
      const next = await Promise.race([this.source.next(), sleep(PAUSE_MS_MAX)]);
      if (next === undefined || next.done === true) break;
      bytes = concatBytes([bytes, next.value]);
    }
    const lines = fromUtf8(bytes).split('\n');
    if (bytes.length >= REMAINING_BYTES_MAX && lines.length > 1) lines.pop();
    return lines.map((line) => line.trim()).filter((line) => line !== '');
  }

  /** The next byte, for keys as they are typed; undefined: there is no more. */
  async byte(): Promise<number | undefined> {
    while (this.held.length === 0) {
      const next = await this.source.next();
      if (next.done === true) return undefined;
      this.held = next.value;
    }
    const byte = this.held[0];
    this.held = this.held.subarray(1);
    return byte;
  }

  /** The next line as valid Unicode, whether or not it has a line end. */
  async password(): Promise<string> {
    const line = (await this.line()) ?? losslessText(await this.whole());
    return Buffer.from(bytesOf(line), 'latin1').toString();
  }

  /** The next line without its end; undefined: the input ended before one. */
  async line(): Promise<string | undefined> {
    const parts: Uint8Array[] = [];
    let chunk = this.held;
    for (;;) {
      const end = chunk.indexOf(NEWLINE);
      if (end >= 0) {
        this.held = chunk.subarray(end + 1);
        parts.push(chunk.subarray(0, end));
        return losslessText(concatBytes(parts));
      }
      parts.push(chunk);
      const next = await this.source.next();
      if (next.done === true) {
        this.held = concatBytes(parts);
        return undefined;
      }
      chunk = next.value;
    }
  }
}
