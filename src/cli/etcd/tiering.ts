// When V8's optimizing compilers run in a process that is only a server.

import { setFlagsFromString } from 'node:v8';
import { AMPLE_BYTES } from '../../config/memory-budgets.js';

/** Node 24 and 26, on which the effect was measured. Node 20 and 22 run without Maglev. */
const MEASURED_V8_VERSIONS = ['13.6.', '14.6.'];

export interface Limits {
  readonly cores: number;
  readonly memoryBytes: number;
}

/**
 * A request runs about a thousand functions once each, and by default they stay unoptimized for hundreds
 * of requests. Call it when the member is ready, so that the code of the start is not compiled.
 */
export function optimizeSooner(limits: Limits): void {
  const { v8, bun, deno } = process.versions;
  if (bun || deno || !MEASURED_V8_VERSIONS.some((version) => v8.startsWith(version))) return;
  // Below one core, the compiler threads use up the CPU quota of the requests, so their work is spread wider.
  const isThrottled = limits.cores < 1;
  setFlagsFromString(`--invocation-count-for-maglev=${isThrottled ? 250 : 60}`);
  setFlagsFromString('--minimum-invocations-after-ic-update=30');
  // These functions become due together. Under a CPU limit, compiling them must leave time for requests.
  setFlagsFromString('--no-maglev-loop-peeling');
  setFlagsFromString('--concurrent-maglev-max-threads=1');
  // Inlining saves about 5 % of the CPU time, but takes longer to compile and costs 15 to 60 MiB.
  const isSmall = limits.cores < 2 || limits.memoryBytes < AMPLE_BYTES;
  setFlagsFromString(
    isSmall ? '--no-maglev-inlining' : '--max-maglev-inlined-bytecode-size-cumulative=300',
  );
  // Turbofan pays off only under a heavy load. 16000 is Node 26's default; 30000 slowed a first burst.
  setFlagsFromString(`--invocation-count-for-turbofan=${isThrottled ? 100_000 : 16_000}`);
  setFlagsFromString('--concurrent-turbofan-max-threads=1');
  // Long loops run in slices. Turbofan would often finish compiling one after its last slice.
  setFlagsFromString('--no-osr-from-maglev');
}
