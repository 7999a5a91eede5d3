// HPACK as RFC 7541 tells it, in the plainest way: the table is a list of pairs, newest first. What
// the real decoder, with its ring and its memory of blocks, is compared with.

import { decodeHuffman } from '../../../src/wire/http2/huffman.js';
import {
  STATIC_ENTRIES,
  STATIC_NAMES,
  STATIC_VALUES,
} from '../../../src/wire/http2/hpack-static.js';

type Pair = readonly [name: string, value: string];

export class PlainHpack {
  private table: Pair[] = [];
  private bytesMax = 4096;
  private bytes = new Uint8Array(0);
  private at = 0;

  /** Names and values in turn; undefined: no header block. */
  decode(block: Uint8Array): string[] | undefined {
    this.bytes = new Uint8Array(block);
    this.at = 0;
    const fields: string[] = [];
    while (this.at < this.bytes.length) {
      const first = this.bytes[this.at] as number;
      if (first >= 0x20 && first < 0x40) {
        this.bytesMax = this.integer(5);
        this.evict();
        continue;
      }
      const pair = this.pair(first);
      if (pair === undefined) return undefined;
      fields.push(...pair);
    }
    return fields;
  }

  private pair(first: number): Pair | undefined {
    if (first >= 0x80) return this.entry(this.integer(7));
    const index = this.integer(first >= 0x40 ? 6 : 4);
    const name = index === 0 ? this.text() : this.entry(index)?.[0];
    if (name === undefined) return undefined;
    const pair: Pair = [name, this.text()];
    if (first >= 0x40) this.table.unshift(pair);
    this.evict();
    return pair;
  }

  private entry(index: number): Pair | undefined {
    if (index > STATIC_ENTRIES) return this.table[index - STATIC_ENTRIES - 1];
    const name = STATIC_NAMES[index];
    return index === 0 || name === undefined ? undefined : [name, STATIC_VALUES[index] ?? ''];
  }

  private evict(): void {
    const sizeOf = (sum: number, [name, value]: Pair) => sum + name.length + value.length + 32;
    while (this.table.reduce(sizeOf, 0) > this.bytesMax) this.table.pop();
  }

  private integer(prefixBits: number): number {
    const mask = 2 ** prefixBits - 1;
    let value = (this.bytes[this.at++] as number) & mask;
    if (value < mask) return value;
    for (let scale = 1, byte = 0x80; byte >= 0x80; scale *= 128) {
      byte = this.bytes[this.at++] ?? 0;
      value += (byte & 0x7f) * scale;
    }
    return value;
  }

  private text(): string {
    const isHuffman = (this.bytes[this.at] ?? 0) >= 0x80;
    const length = this.integer(7);
    const bytes = this.bytes.subarray(this.at, this.at + length);
    this.at += length;
    if (!isHuffman) return Buffer.from(bytes).toString('latin1');
    const target = new Uint8Array(2 * length + 8);
    const decoded = decodeHuffman(bytes, 0, bytes.length, target);
    return Buffer.from(target.subarray(0, Math.max(0, decoded))).toString('latin1');
  }
}
