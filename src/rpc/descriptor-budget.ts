// Decides whether the process can afford another inbound connection.
//
// All sockets draw on one budget, and each kind of listener stops accepting at its own level. Clients
// stop first, so that probes and peers still connect. Peers stop before the descriptors that are
// reserved for dialling and for files, because a WAL segment that cannot be opened is fatal.

import { CONNECTIONS_RESERVED, FILES_RESERVED } from '../base/limits.js';
import type { Logger } from '../base/log.js';
import type { Host } from '../host/host.js';

export type ListenerKind = 'client' | 'metrics' | 'peer';

/** The descriptors that each kind of listener leaves to others. */
const RESERVED: Readonly<Record<ListenerKind, number>> = {
  client: CONNECTIONS_RESERVED,
  metrics: CONNECTIONS_RESERVED - 16,
  peer: FILES_RESERVED + 16,
};
const WARNING_INTERVAL_US = 10_000_000;

/** Returns the check for a connection that has just been accepted, and is counted already. */
export function descriptorBudget(
  { limits, clock }: Pick<Host, 'limits' | 'clock'>,
  log: Logger,
  kind: ListenerKind,
): () => boolean {
  const limit = limits.openFilesMax();
  let warnedUs = Number.NEGATIVE_INFINITY;
  return () => {
    const sockets = limits.socketsOpen?.() ?? 0;
    if (sockets <= Math.max(1, limit - RESERVED[kind])) return true;
    if (clock.monotonicUs() - warnedUs >= WARNING_INTERVAL_US) {
      warnedUs = clock.monotonicUs();
      log.warn(
        'rejecting new connections near the file descriptor limit; raise it with ulimit -n or LimitNOFILE',
        { listener: kind, sockets, limit },
      );
    }
    return false;
  };
}
