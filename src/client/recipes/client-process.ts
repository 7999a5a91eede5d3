// The state that all clients of a process share.
//
// The host's clock identifies the process. Node.js has one clock, and the simulator gives each
// simulated process its own. An application may supply the host, so that cannot carry this state.

import type { Clock } from '../../host/host.js';
import type { Caller } from '../calls/calls.js';
import type { Place } from '../streams/line.js';

interface HeldClaim {
  readonly key: string;
  readonly scopedKey: string;
  readonly signal: AbortSignal;
}

/** One run of the function of `runWhileLeader`. */
export interface LeaderRun {
  readonly caller: Caller;
  readonly prefix: string;
  readonly claim: HeldClaim;
  readonly place: Place;
  readonly ended: Promise<unknown>;
}

class ClientProcess {
  /** The locks and leaderships that are held. */
  readonly claims = new Set<HeldClaim>();
  readonly leaderRuns = new Set<LeaderRun>();
  /** The number of `stm` calls that pause between two attempts. */
  pausingCount = 0;
}

const processes = new WeakMap<Clock, ClientProcess>();

export function processOf(caller: Caller): ClientProcess {
  const { clock } = caller.connection.host;
  const shared = processes.get(clock) ?? new ClientProcess();
  processes.set(clock, shared);
  return shared;
}
