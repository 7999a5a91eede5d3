// Waits for a state of real processes, with a deadline that holds on a loaded machine.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';

const TIMEOUT_MS = 120_000;

/** Repeats `attempt` until it does not throw. */
export async function eventually<Result>(
  attempt: () => Result | Promise<Result>,
  pollMs = 200,
  timeoutMs = TIMEOUT_MS,
): Promise<Result> {
  for (const deadlineMs = Date.now() + timeoutMs; ; await pause(pollMs)) {
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > deadlineMs) throw error;
    }
  }
}

/** Repeats `isDone` until it returns true. An error ends the wait at once. */
export async function until(isDone: () => boolean | Promise<boolean>, pollMs = 50): Promise<void> {
  for (const deadlineMs = Date.now() + TIMEOUT_MS; !(await isDone()); await pause(pollMs)) {
    assert.ok(Date.now() < deadlineMs, `timed out waiting for ${isDone}`);
  }
}
