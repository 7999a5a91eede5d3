// Connects the transfer code to the real clock and the terminal.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../../client/client.js';
import type { Invocation } from '../invocation.js';
import { Remote } from '../../../transfer/remote.js';

/** A command that is meant to finish retries a request for this many command timeouts. */
const RETRY_TIMEOUTS = 3;

export function remoteOf(
  call: Invocation,
  name: string,
  client: Client,
  isEndless = false,
): Remote {
  const { timeoutMs } = call.limit;
  return new Remote(name, client, {
    timeoutMs,
    retryMs: isEndless ? Number.POSITIVE_INFINITY : RETRY_TIMEOUTS * timeoutMs,
    nowMs: () => performance.now(),
    sleep,
    warn: (message) => call.warn(`Warning: ${message}`),
  });
}
