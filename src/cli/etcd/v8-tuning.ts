// V8 settings for a process that is only a server. The embedded server leaves V8 to its application.

import { opendirSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { paceFullCollections } from './heap-headroom.js';

/** Node 20 to 26. V8 prints an error for a flag that it does not know. */
const TESTED_V8_MAJORS = [11, 12, 13, 14];
/** Node's first threads are the main thread, a task scheduler and four workers for V8. */
const V8_WORKERS = { from: 2, to: 6 };
/** The main thread sometimes waits for them: at 19, write stalls on a busy machine nearly double. */
const V8_WORKER_NICENESS = 10;

/** Call it once all modules are loaded, because changing a flag invalidates V8's code caches. */
export function tuneV8(): void {
  const { v8, bun, deno } = process.versions;
  if (bun || deno || !TESTED_V8_MAJORS.includes(Number.parseInt(v8, 10))) return;
  // Node 20 has no mid-tier compiler. Optimizing sooner moves warm-up work off the main thread.
  // With a much lower budget, compilation lengthens the write stalls of a rolling restart.
  if (v8.startsWith('11.3.')) setFlagsFromString('--interrupt-budget=60000');
  // After one burst of waiting requests, V8 would allocate all later ones in the old generation, where
  // they keep their young objects alive until a full collection. Long-lived data is in typed arrays.
  setFlagsFromString('--no-allocation-site-pretenuring');
  paceFullCollections();
  if (process.platform === 'linux') deprioritizeV8Workers();
}

/**
 * During warm-up, four compiler threads compete with the main thread for the cores. Letting the main
 * thread go first cuts the p99 of the first seconds by a third on two cores (the sizes benchmark).
 */
function deprioritizeV8Workers(): void {
  if (/v8.pool.size/.test(`${process.execArgv} ${process.env.NODE_OPTIONS}`)) return;
  try {
    const priority = Math.min(getPriority() + V8_WORKER_NICENESS, constants.priority.PRIORITY_LOW);
    // On Linux a priority belongs to a thread.
    for (const id of threadIds().slice(V8_WORKERS.from, V8_WORKERS.to)) setPriority(id, priority);
  } catch {
    // A sandbox may hide /proc or forbid the call. Only warm-up is slower.
  }
}

/** In order of creation, which readdirSync would lose by sorting. */
function threadIds(): number[] {
  const folder = opendirSync('/proc/self/task');
  const ids: number[] = [];
  for (let entry = folder.readSync(); entry !== null; entry = folder.readSync())
    ids.push(Number(entry.name));
  folder.closeSync();
  return ids;
}
