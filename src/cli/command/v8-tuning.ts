// V8 settings for a process that is only a server, or a command that streams a database. The embedded server
// leaves V8 to its application.

import { setFlagsFromString } from 'node:v8';
import { AMPLE_BYTES } from '../../config/memory-budgets.js';
import { paceFullCollections } from './heap-headroom.js';

/** Node 20 to 26. V8 prints an error for a flag that it does not know. */
const TESTED_V8_MAJORS = [11, 12, 13, 14];

/** Call it once all modules are loaded, because changing a flag invalidates V8's code caches. */
export function tuneV8(memoryLimitBytes: number, newBuffersMebibytes = 8): void {
  const { v8, bun, deno } = process.versions;
  if (bun || deno || !TESTED_V8_MAJORS.includes(Number.parseInt(v8, 10))) return;
  // Node 20 has no mid-tier compiler. Optimizing sooner moves warm-up work off the main thread.
  // With a much lower budget, compilation lengthens the write stalls of a rolling restart.
  if (v8.startsWith('11.3.')) setFlagsFromString('--interrupt-budget=60000');
  // The young generation has its size already, but V8 also derives from this flag how many new buffers
  // cause a scavenge. With Node 24's default, large values cause a full collection first. 8 is Node 22's.
  if (v8.startsWith('13.'))
    setFlagsFromString(`--scavenger-max-new-space-capacity-mb=${newBuffersMebibytes}`);
  // After one burst of waiting requests, V8 would allocate all later ones in the old generation, where
  // they keep their young objects alive until a full collection. Long-lived data is in typed arrays.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // The pacing spends tens of megabytes to save CPU time.
  if (memoryLimitBytes >= AMPLE_BYTES) paceFullCollections();
}
