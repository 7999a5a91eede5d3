// Streams that would go on for ever (watches, renewals, elections): whoever stops ends them, and
// their clients open them again elsewhere, from where they are. Those that end by themselves may
// finish.

import { type EtcdError, Errors } from '../../base/errors.js';
import type { RunningCall } from '../../rpc/server-call.js';
import { recordOf } from '../methods/records.js';

/** Those that are over are forgotten when there are twice as many as then, and so many more. */
const FORGOTTEN_AT_ONCE = 1000;

export class EndlessStreams {
  /** Some of them are over. */
  private readonly calls = new Set<RunningCall>();
  private callsMax = FORGOTTEN_AT_ONCE;

  add(call: RunningCall): void {
    if (recordOf(call.path)?.isFinite) return;
    if (this.calls.size >= this.callsMax) {
      for (const each of this.calls) if (each.isOver()) this.calls.delete(each);
      this.callsMax = 2 * this.calls.size + FORGOTTEN_AT_ONCE;
    }
    this.calls.add(call);
  }

  abort(error: EtcdError = Errors.stopped): void {
    for (const call of this.calls) call.abort(error);
    this.calls.clear();
  }
}
