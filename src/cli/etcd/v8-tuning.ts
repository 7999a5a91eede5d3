// V8 settings for a process that is only a server. The embedded server leaves V8 to its application.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** Node 20 to 24. V8 prints an error for a flag that it does not know. */
const TESTED_V8_MAJORS = [11, 12, 13];
const SMALL_HEAP_BYTES = 64 * 1_048_576;
const GROWING_PERCENT = 400;
const CHECK_INTERVAL_MS = 1000;

/** Call it once all modules are loaded, because changing a flag invalidates V8's code caches. */
export function tuneV8(): void {
  const { v8, bun, deno } = process.versions;
  if (bun || deno || !TESTED_V8_MAJORS.includes(Number.parseInt(v8, 10))) return;
  // Node 20 has no mid-tier compiler. Optimizing sooner moves warm-up work off the main thread.
  if (v8.startsWith('11.3.')) setFlagsFromString('--interrupt-budget=25000');
  keepHeapHeadroom();
}

/**
 * V8 starts a full collection when the heap has grown by some factor, and counts new buffers as
 * growth. Our heap is small, so large values would start one every few megabytes. This raises the
 * factor while the heap is small, and otherwise leaves it to V8 (0).
 */
function keepHeapHeadroom(): void {
  let current = 0;
  const adjust = (): void => {
    const percent = getHeapStatistics().used_heap_size < SMALL_HEAP_BYTES ? GROWING_PERCENT : 0;
    if (percent !== current) setFlagsFromString(`--heap-growing-percent=${percent}`);
    current = percent;
  };
  adjust();
  setInterval(adjust, CHECK_INTERVAL_MS).unref();
}
