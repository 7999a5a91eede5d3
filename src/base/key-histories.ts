// Finds the keys with the most history in bounded memory, by the algorithm of Misra and Gries.
//
// A sum is exact while there are few keys. Otherwise it lacks at most the bytes of all history, divided
// by half the capacity.

const KEYS_MAX = 4096;
/** Long keys reduce the capacity. */
const KEY_BYTES_MAX = 4 * 1_048_576;

export interface KeySize {
  readonly key: string;
  liveBytes: number;
  historyBytes: number;
}

interface Counter extends KeySize {
  /** The history without what evictions have subtracted. */
  weight: number;
}

export class KeyHistories {
  private readonly counters = new Map<string, Counter>();
  private keyBytes = 0;

  add(key: string, bytes: number, isLive: boolean): void {
    const counter = this.counters.get(key);
    if (isLive) {
      if (counter !== undefined) counter.liveBytes = bytes;
    } else if (counter !== undefined) {
      counter.historyBytes += bytes;
      counter.weight += bytes;
    } else {
      this.counters.set(key, { key, liveBytes: 0, historyBytes: bytes, weight: bytes });
      this.keyBytes += key.length;
      if (this.counters.size > KEYS_MAX || this.keyBytes > KEY_BYTES_MAX) this.evictLighterHalf();
    }
  }

  sizes(): KeySize[] {
    return Array.from(this.counters.values(), ({ weight: _, ...size }) => size);
  }

  private evictLighterHalf(): void {
    const weights = Float64Array.from(this.counters.values(), ({ weight }) => weight).sort();
    const median = weights[(weights.length - 1) >> 1];
    for (const counter of this.counters.values()) {
      counter.weight -= median;
      if (counter.weight > 0) continue;
      this.counters.delete(counter.key);
      this.keyBytes -= counter.key.length;
    }
  }
}
