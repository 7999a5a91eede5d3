// When V8's optimizing compilers run in a process that is only a server.

import { setFlagsFromString } from 'node:v8';
import { AMPLE_BYTES } from '../../config/memory-budgets.js';

/** Node 24 and 26, on which the effect was measured. Node 20 and 22 run without Maglev. */
const MEASURED_V8_VERSIONS = ['13.6.', '14.6.'];

/** Turbofan pays off only under a heavy load. This is Node 26's default; 30000 slowed a first burst. */
const TURBOFAN_CALLS = 16_000;
/** Turbofan is on before the functions that run once per request are due. */
const TURBOFAN_OPERATIONS = TURBOFAN_CALLS / 2;
/** For work that is not counted, such as a defragmentation. */
const TURBOFAN_ACTIVE_MS = 10_000;
const BYTES_PER_OPERATION = 1024;
const CHECK_INTERVAL_MS = 250;

export interface Limits {
  readonly cores: number;
  readonly memoryBytes: number;
}

/** The totals of a member. */
export interface Work {
  readonly appliedIndex: number;
  readonly sentMessages: number;
  readonly sentBytes: number;
}

/**
 * A request runs about a thousand functions once each, and by default they stay unoptimized for hundreds
 * of requests. Call it when the member is ready, so that the code of the start is not compiled.
 */
export function optimizeSooner(limits: Limits, readWork: () => Work): void {
  const { v8, bun, deno } = process.versions;
  if (bun || deno || !MEASURED_V8_VERSIONS.some((version) => v8.startsWith(version))) return;
  setFlagsFromString('--invocation-count-for-maglev=60');
  setFlagsFromString('--minimum-invocations-after-ic-update=30');
  // These functions become due together. Under a CPU limit, compiling them must leave time for requests.
  setFlagsFromString('--no-maglev-loop-peeling');
  setFlagsFromString('--concurrent-maglev-max-threads=1');
  // Inlining saves about 5 % of the CPU time, but takes longer to compile and costs 15 to 30 MiB.
  const isSmall = limits.cores < 2 || limits.memoryBytes < AMPLE_BYTES;
  setFlagsFromString(
    isSmall ? '--no-maglev-inlining' : '--max-maglev-inlined-bytecode-size-cumulative=300',
  );
  setFlagsFromString(`--invocation-count-for-turbofan=${TURBOFAN_CALLS}`);
  setFlagsFromString('--concurrent-turbofan-max-threads=1');
  // Long loops run in slices. Turbofan would often finish compiling one after its last slice.
  setFlagsFromString('--no-osr-from-maglev');
  postponeTurbofan(readWork);
}

/**
 * A small function that each request calls many times is due after a few hundred requests. Compiling it
 * then gains little, and Turbofan later compiles it again as a part of its callers.
 */
function postponeTurbofan(readWork: () => Work): void {
  // Without this, code that Maglev compiles meanwhile could never reach Turbofan.
  setFlagsFromString('--force-emit-interrupt-budget-checks');
  setFlagsFromString('--no-turbofan');
  const operationsAtStart = operationsOf(readWork());
  const loopAtStart = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    const operations = operationsOf(readWork()) - operationsAtStart;
    const activeMs = performance.eventLoopUtilization(loopAtStart).active;
    if (operations < TURBOFAN_OPERATIONS && activeMs < TURBOFAN_ACTIVE_MS) return;
    clearInterval(timer);
    setFlagsFromString('--turbofan');
  }, CHECK_INTERVAL_MS).unref();
}

function operationsOf({ appliedIndex, sentMessages, sentBytes }: Work): number {
  return appliedIndex + sentMessages + sentBytes / BYTES_PER_OPERATION;
}
