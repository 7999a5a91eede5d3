// Lets time pass for the leases of an embedded member or cluster.

import type { Server } from '../server/server.js';

export interface TimeTravelPorts {
  /** Waits for a leader. The function that it resolves with returns undefined once that has ended. */
  leader(): Promise<() => Server | undefined>;
  pause(): Promise<void>;
}

export function checkDuration(ms: unknown): void {
  if (typeof ms !== 'number' || !Number.isFinite(ms) || ms < 0)
    throw new TypeError(
      `ms must be a number of milliseconds, got ${typeof ms === 'number' ? ms : typeof ms}`,
    );
}

/** Only the leader knows when leases expire, and its successor starts them anew, so that one ages too. */
export async function ageLeases(ms: number, { leader, pause }: TimeTravelPorts): Promise<void> {
  checkDuration(ms);
  for (; ; await pause()) {
    const current = await leader();
    const server = current();
    if (server === undefined || !server.state.lessor.isPrimary) continue;
    const { lessor } = server.state;
    const { term } = server;
    lessor.continuePromotion(() => false);
    lessor.postpone(-1000 * ms);
    const nowUs = server.host.clock.monotonicUs();
    const { ids, expiriesUs } = lessor.all();
    let expired = ids.filter((_, at) => expiriesUs[at] <= nowUs);
    while (current() === server && server.term === term && lessor.isPrimary) {
      expired = expired.filter((id) => lessor.exists(id));
      if (expired.length === 0) return;
      await pause();
    }
  }
}
