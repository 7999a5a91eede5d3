// Before a graceful stop, sends progress to the idle watches that would otherwise resume from a compacted
// revision. No other watch gets it, because clients may expect events in each response.
//
// No response states the compaction's revision. A binary search over the watches finds it, with one
// read for each step, under the identity of that watch's client.

import { Code, Errors } from '../base/errors.js';
import type { Revision } from '../base/units.js';
import type { CallPort } from '../client/calls/call-port.js';
import { encodeRangeRequest, newRangeRequest } from '../wire/gen/etcdserverpb.js';
import { kvMethods } from '../wire/gen/methods.js';
import type { WatchReceiver } from './shared-watch.js';

/** How long a stop waits for the cluster. */
const WAIT_MS = 1000;

export interface ResumableWatch extends Pick<WatchReceiver, 'watched' | 'caller'> {
  /** The revision from which its client would resume it on a new stream. */
  readonly resumeRevision: Revision;
  /** Sends progress, unless the watch gets beyond `compacted` first. `done` may run at once. */
  advanceBeyond(compacted: Revision, done: () => void): void;
}

/** `done` may run at once. */
export function sendFinalProgress(
  port: CallPort,
  watches: readonly ResumableWatch[],
  done: () => void,
): void {
  let isOver = false;
  const end = (): void => {
    if (isOver) return;
    isOver = true;
    timer.cancel();
    done();
  };
  const timer = port.host.timers.after(WAIT_MS, end);
  const sorted = [...watches].sort((a, b) => a.resumeRevision - b.resumeRevision);
  findCompacted({ port, isOver: () => isOver }, sorted, 0, (compacted) => {
    const behind = watches.filter(({ resumeRevision }) => resumeRevision <= compacted);
    let open = behind.length;
    if (open === 0) end();
    for (const watch of behind) {
      watch.advanceBeyond(compacted, () => {
        if (--open === 0) end();
      });
    }
  });
}

/** Returns the newest compacted revision of the `sorted` watches, or else `compacted`. */
function findCompacted(
  search: { readonly port: CallPort; isOver(): boolean },
  sorted: readonly ResumableWatch[],
  compacted: Revision,
  done: (compacted: Revision) => void,
): void {
  if (sorted.length === 0 || search.isOver()) {
    done(compacted);
    return;
  }
  const { resumeRevision: revision, watched, caller } = sorted[sorted.length >> 1];
  const range = { key: watched.key || '\0', revision, countOnly: true, serializable: true };
  const request = encodeRangeRequest(newRangeRequest(range));
  const options = { timeoutMs: WAIT_MS, metadata: caller ?? [] };
  const continueWith = (isOpen: (watch: ResumableWatch) => boolean, newest = compacted): void =>
    findCompacted(search, sorted.filter(isOpen), newest, done);
  search.port.unary(kvMethods.range, request, options, ({ code, message }) => {
    if (message === Errors.compacted.message)
      continueWith((watch) => watch.resumeRevision > revision, revision);
    else if (code === Code.ok || code === Code.outOfRange)
      continueWith((watch) => watch.resumeRevision < revision);
    // This client's token may have expired.
    else continueWith((watch) => watch.caller !== caller);
  });
}
