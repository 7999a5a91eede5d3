// Paces V8's full collections to about one in five seconds. Each takes some 100 ms of CPU time.
//
// V8 starts one when the heap has grown by some percentage, and counts surviving buffers as growth.
// Our heap is small, so with V8's default, large values start one every few megabytes. A high fixed
// percentage would keep tens of megabytes of garbage under any load.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';

const INTERVAL_MS = 5000;
const PERCENT_MIN = 50;
const PERCENT_MAX = 400;
/** A larger heap has enough headroom with V8's default, which 0 selects. */
const SMALL_HEAP_BYTES = 64 * 1_048_576;

/** The growth to allow next, if growing by `percent` took `tookMs`. */
export function nextGrowingPercent(percent: number, tookMs: number, heapBytes: number): number {
  if (heapBytes >= SMALL_HEAP_BYTES) return 0;
  const wanted = Math.round((Math.max(percent, PERCENT_MIN) * INTERVAL_MS) / Math.max(tookMs, 1));
  return Math.min(Math.max(wanted, PERCENT_MIN), PERCENT_MAX);
}

export function paceFullCollections(): void {
  // V8 reads the flag at the end of a collection, so a new value applies one cycle later.
  let applied = PERCENT_MAX;
  let requested = PERCENT_MAX;
  let collectedMs = 0;
  const request = (percent: number): void => {
    applied = requested;
    requested = percent;
    setFlagsFromString(`--heap-growing-percent=${percent}`);
    collections.register({}, undefined, collections);
  };
  // Only a full collection finalizes an object.
  const collections = new FinalizationRegistry(() => {
    const nowMs = performance.now();
    request(nextGrowingPercent(applied, nowMs - collectedMs, getHeapStatistics().used_heap_size));
    collectedMs = nowMs;
  });
  // The listener also keeps the registry itself from being collected.
  process.once('exit', () => collections.unregister(collections));
  request(PERCENT_MAX);
}
