// Latencies in buckets that grow by 2 %: that is the precision of the percentiles.

const BUCKET_GROWTH = Math.log(1.02);
const BUCKETS = 1024;

export class Latencies {
  private readonly buckets = new Uint32Array(BUCKETS);
  count = 0;
  longestMs = 0;

  add(tookMs: number): void {
    const bucket = Math.floor(Math.log(Math.max(tookMs, 0.001) * 1000) / BUCKET_GROWTH);
    const at = Math.min(bucket, BUCKETS - 1);
    this.buckets[at] = (this.buckets[at] as number) + 1;
    this.count++;
    if (tookMs > this.longestMs) this.longestMs = tookMs;
  }

  reset(): void {
    this.buckets.fill(0);
    this.count = 0;
    this.longestMs = 0;
  }

  percentileMs(share: number): number {
    let left = this.count * share;
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      left -= this.buckets[bucket] as number;
      if (left <= 0)
        return Math.min(Math.exp((bucket + 0.5) * BUCKET_GROWTH) / 1000, this.longestMs);
    }
    return this.longestMs;
  }
}
