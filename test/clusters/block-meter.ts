// Preloaded into a member. Appends to $BLOCK_METER_FILE the milliseconds of each long event-loop
// iteration. They are the main thread's user CPU time, so other processes do not lengthen them.

import { appendFileSync, readFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const TICK_MS = 10;

function cpuMs(): number {
  const stat = readFileSync(`/proc/self/task/${process.pid}/stat`, 'utf8');
  return TICK_MS * Number(stat.replace(/^.*\) /, '').split(' ')[11]);
}

if (isMainThread) {
  let beforeMs = cpuMs();
  appendFileSync(process.env.BLOCK_METER_FILE, `${beforeMs}\n`);
  setInterval(() => {
    const blockMs = cpuMs() - beforeMs;
    beforeMs += blockMs;
    if (blockMs > 2 * TICK_MS) appendFileSync(process.env.BLOCK_METER_FILE, `${blockMs}\n`);
  }, TICK_MS).unref();
}
