// Lets time pass for the leases of an embedded member or cluster.

import { callWith } from '../client/calls/call-port.js';
import { RENEWALS, type Renewal, shared } from '../client/streams/renewal.js';
import type { Server } from '../server/server.js';
import { leaseMethods } from '../wire/gen/methods.js';
import { runningClock } from '../host/running-clock.js';

/** The longest wait for a client that an injected fault has cut off. */
const LOOKUP_PAUSES_MAX = 50;
const LOOKUP_TIMEOUT_MS = 5000;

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
    const nowUs = runningClock(server.host).monotonicUs();
    lessor.age({ nowUs, byUs: 1000 * ms });
    const { ids, expiriesUs } = lessor.all();
    let expired = ids.filter((_, at) => expiriesUs[at] <= nowUs);
    const hasExpired = expired.length > 0;
    while (current() === server && server.term === term && lessor.isPrimary) {
      expired = expired.filter((id) => lessor.exists(id));
      if (expired.length === 0) return hasExpired ? notifySessions(pause) : undefined;
      await pause();
    }
  }
}

/** Records the sessions that this process opens from now on. */
export function trackSessions(): void {
  shared[RENEWALS] ??= new Set();
}

/**
 * A session would notice its expiry only at its next renewal. Each one looks up its lease over its own
 * connection, which extends no lease, and is also right for a tenant or another cluster.
 */
async function notifySessions(pause: () => Promise<void>): Promise<void> {
  const method = leaseMethods.leaseTimeToLive;
  const pending = new Set<Renewal>(shared[RENEWALS]);
  for (const renewal of pending) {
    const request = method.encode({ id: renewal.id, keys: false });
    const options = { timeoutMs: LOOKUP_TIMEOUT_MS };
    callWith(renewal.port, method, request, options, method.decode, (_status, response) => {
      pending.delete(renewal);
      if (response?.grantedTtl === 0 && shared[RENEWALS]?.has(renewal)) renewal.lose();
    });
  }
  for (let pauses = 0; pending.size > 0 && pauses < LOOKUP_PAUSES_MAX; pauses++) await pause();
}
