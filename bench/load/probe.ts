// Loaded into our server by the load bench (`node --import`), so that the server itself carries no
// measuring code. Over the process's message channel it tells the longest event loop delay and
// iteration since it was last asked.
//
// - Loop delay: a timer of the C++ side, every 2 ms; what it was late beyond that.
// - Turn: the CPU time that the main thread used between two ticks of a timer, garbage collection
//   included. On a busy machine the loop is late because other processes have the CPU; this tells
//   what is ours of it.

import { openSync, readSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';

export interface Longest {
  loopDelayMs: number;
  turnMs: number;
}

const RESOLUTION_MS = 2;

const longest: Longest = { loopDelayMs: 0, turnMs: 0 };

const loop = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
loop.enable();

/** Its first number is the CPU time of the main thread in ns, as of the last tick of the kernel. */
const schedule = openSync('/proc/self/schedstat', 'r');
const scheduleText = Buffer.alloc(64);
let usedMs = 0;

/** 500 times a second, 3 µs each. */
function lookAtTurn(): void {
  const length = readSync(schedule, scheduleText, 0, scheduleText.length, 0);
  const text = scheduleText.toString('latin1', 0, length);
  const nowUsedMs = Number(text.slice(0, text.indexOf(' '))) / 1e6;
  if (usedMs > 0) longest.turnMs = Math.max(longest.turnMs, nowUsedMs - usedMs);
  usedMs = nowUsedMs;
}
setInterval(lookAtTurn, RESOLUTION_MS).unref();

process.on('message', () => {
  longest.loopDelayMs = Math.max(0, loop.max / 1e6 - RESOLUTION_MS);
  process.send?.(longest);
  loop.reset();
  longest.turnMs = 0;
});
// The channel must not keep a server alive that wants to end.
process.channel?.unref();
