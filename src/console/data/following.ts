// Changes as they come, for as long as somebody looks: after a lost connection it goes on behind
// the last one.

import type { Gateway } from './gateway.js';
import { type Change, costOf, watch, type WatchOptions } from './watch-socket.js';

export interface FollowingEvents {
  onChanges(changes: readonly Change[]): void;
  /** '': it is there, or there again; else why it waits. */
  onState?(complaint: string): void;
  /** Changes arrived faster than a page should download them, so the watch has ended. */
  onOverflow(): void;
}

const PAUSE_MS = 2000;
/** A watch may deliver this much at once, and this much per second in the long run. */
const BURST_BYTES = 1_048_576;
const BYTES_PER_SECOND = 262_144;

/** Gives back what ends it. */
export function follow(
  gateway: Gateway,
  options: WatchOptions,
  events: FollowingEvents,
): () => void {
  let { startRevision } = options;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const stopped = new AbortController();
  let end = (): void => undefined;
  let spent = { bytes: 0, atMs: 0 };
  const begin = (): void => {
    let held: readonly Change[] = [];
    end = watch(
      gateway,
      { ...options, startRevision },
      {
        onChanges: (changes, isFragment) => {
          held = held.concat(changes);
          if (!isFragment) {
            startRevision = (changes.at(-1)?.revision ?? 0) + 1;
            events.onChanges(held);
            held = [];
          }
          const atMs = performance.now();
          const refund = ((atMs - spent.atMs) * BYTES_PER_SECOND) / 1000;
          spent = { bytes: Math.max(0, spent.bytes - refund) + costOf(changes), atMs };
          if (spent.bytes <= BURST_BYTES) return;
          end();
          events.onOverflow();
        },
        onOpen: () => events.onState?.(''),
        onCompacted: (revision) => {
          startRevision = revision;
          begin();
        },
        onFailure: (error) => {
          events.onState?.(error.message);
          timer = setTimeout(retry, PAUSE_MS);
        },
      },
    );
  };
  const retry = async (): Promise<void> => {
    await gateway.pacer.admit(gateway.pacer.pace(stopped.signal));
    if (!stopped.signal.aborted) begin();
  };
  begin();
  return () => {
    stopped.abort();
    clearTimeout(timer);
    end();
  };
}
