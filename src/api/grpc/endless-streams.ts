// Streams that would go on for ever (watches, renewals, elections): whoever stops ends them, and
// their clients open them again elsewhere, from where they are. Those that end by themselves may
// finish.

import { type EtcdError, Errors } from '../../base/errors.js';
import type { RunningCall } from '../../rpc/server-call.js';
import { recordOf } from '../methods/records.js';

export class EndlessStreams {
  private readonly calls = new Set<RunningCall>();

  add(call: RunningCall): void {
    if (!recordOf(call.path)?.isFinite) call.listIn(this.calls);
  }

  abort(error: EtcdError = Errors.stopped, isMeant = (_call: RunningCall): boolean => true): void {
    for (const call of this.calls) if (isMeant(call)) call.abort(error);
  }
}
