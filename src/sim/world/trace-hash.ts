// The rolling hash over everything that happens in a simulated world. Two runs of one seed must
// agree in it; the first difference of chance, order, time or bytes makes it differ for good.
//
// Two 32-bit lanes of multiply-and-rotate (as in murmur3). Of long byte strings only the length,
// both ends and a few words between are mixed in: it must notice what differs by accident, and what
// differs by accident differs in events sooner or later.

/** Bytes at both ends that are mixed in whole. */
const EDGE_BYTES = 32;
const WORDS_BETWEEN = 16;
const TWO_32 = 2 ** 32;

export class TraceHash {
  private high = 0x243f6a88;
  private low = 0x85a308d3;
  private mixedCount = 0;

  /** Numbers mixed in so far. */
  get count(): number {
    return this.mixedCount;
  }

  /** Mixes a whole number below 2^53 in. */
  mix(value: number): void {
    this.mixedCount++;
    this.mixWord(value >>> 0);
    if (value >= TWO_32) this.mixWord(Math.floor(value / TWO_32));
  }

  mixText(text: string): void {
    this.mix(text.length);
    for (let i = 0; i < text.length; i++) this.mixWord(text.charCodeAt(i));
  }

  mixBytes(bytes: Uint8Array): void {
    const { length } = bytes;
    this.mix(length);
    const edge = Math.min(EDGE_BYTES, length);
    for (let i = 0; i < edge; i++)
      this.mixWord((bytes[i] ?? 0) | ((bytes[length - 1 - i] ?? 0) << 8));
    if (length <= 2 * EDGE_BYTES) return;
    const stride = Math.floor(length / (WORDS_BETWEEN + 1));
    for (let i = 1; i <= WORDS_BETWEEN; i++) this.mixWord(bytes[i * stride] ?? 0);
  }

  /** Sixteen hexadecimal digits. */
  digest(): string {
    return hexOf(this.high) + hexOf(this.low);
  }

  private mixWord(word: number): void {
    const spread = Math.imul(word ^ this.low, 0xcc9e2d51);
    this.low = (Math.imul(this.low ^ (spread >>> 15) ^ spread, 0x1b873593) + 0xe6546b64) | 0;
    this.high = Math.imul((this.high << 13) | (this.high >>> 19), 5) + this.low;
    this.high |= 0;
  }
}

function hexOf(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}
