// Changes as they come, for as long as somebody looks: after a lost connection it goes on behind
// the last one.

import type { Gateway } from './gateway.js';
import { type Change, watch, type WatchOptions } from './watch-socket.js';

export interface FollowingEvents {
  onChanges(changes: readonly Change[]): void;
  /** '': it is there, or there again; else why it waits. */
  onState?(complaint: string): void;
}

const PAUSE_MS = 2000;

/** Gives back what ends it. */
export function follow(
  gateway: Gateway,
  options: WatchOptions,
  events: FollowingEvents,
): () => void {
  let { startRevision } = options;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let end = (): void => undefined;
  const begin = (): void => {
    end = watch(
      gateway,
      { ...options, startRevision },
      {
        onChanges: (changes) => {
          startRevision = (changes.at(-1)?.revision ?? 0) + 1;
          events.onChanges(changes);
        },
        onOpen: () => events.onState?.(''),
        onCompacted: (revision) => {
          startRevision = revision;
          begin();
        },
        onFailure: (error) => {
          events.onState?.(error.message);
          timer = setTimeout(begin, PAUSE_MS);
        },
      },
    );
  };
  begin();
  return () => {
    clearTimeout(timer);
    end();
  };
}
