// Waiting for a lock or a leadership through an outage. A waiter holds nothing, so when its lease may
// have expired, it enters the wait queue again with a new one.

import { EtcdError } from '../../../../client/calls/etcd-error.js';
import { isTemporary } from '../../../../client/calls/transient.js';
import { NOT_RENEWED } from '../../../../client/streams/renewal.js';
import { setTimeout as pause } from 'node:timers/promises';
import { ExitCode, Failure } from '../../../command/failure.js';

const RETRY_PAUSE_MS = 500;

/** Repeats `wait`, which opens its own session, until it wins or `signal` aborts. */
export async function requeue<Won>(signal: AbortSignal, wait: () => Promise<Won>): Promise<Won> {
  let hasWaited = false;
  while (!signal.aborted) {
    try {
      return await wait();
    } catch (error) {
      if (signal.aborted) break;
      if (!(error instanceof EtcdError)) throw error;
      hasWaited ||= error.message === NOT_RENEWED.message;
      // The new lease cannot be granted before the outage ends.
      if (error.message !== NOT_RENEWED.message && !(hasWaited && isTemporary(error))) throw error;
    }
    await pause(RETRY_PAUSE_MS);
  }
  throw new Failure(ExitCode.error, 'context canceled');
}
