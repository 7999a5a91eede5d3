// Clock, timers and randomness from the APIs that browsers and edge runtimes have in common.

import type { Host } from './host.js';

/** `setTimeout` fires at once for a longer delay. */
const DELAY_MS_MAX = 2 ** 31 - 1;

const u32 = (): number => crypto.getRandomValues(new Uint32Array(1))[0];

export const webHost: Pick<Host, 'clock' | 'timers' | 'random'> = {
  clock: {
    monotonicUs: () => Math.floor(performance.now() * 1000),
    wallUs: () => Date.now() * 1000,
  },
  timers: {
    after(delayMs, run) {
      const timer = setTimeout(run, Math.min(Math.max(0, Math.ceil(delayMs)), DELAY_MS_MAX));
      return { cancel: () => clearTimeout(timer) };
    },
    endOfTurn: (run) => queueMicrotask(run),
  },
  random: {
    u32,
    below: (limit) => Math.floor((u32() / 2 ** 32) * limit),
    fill: (target) => crypto.getRandomValues(target as Uint8Array<ArrayBuffer>),
  },
};
