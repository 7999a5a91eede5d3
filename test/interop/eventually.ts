// Waits for a state of real processes, with a deadline that holds on a loaded machine.

import { setTimeout as pause } from 'node:timers/promises';

const TIMEOUT_MS = 120_000;
const POLL_MS = 200;

/** Repeats `attempt` until it does not throw. */
export async function eventually<Result>(attempt: () => Result | Promise<Result>): Promise<Result> {
  const deadlineMs = Date.now() + TIMEOUT_MS;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadlineMs) throw error;
    }
    await pause(POLL_MS);
  }
}
