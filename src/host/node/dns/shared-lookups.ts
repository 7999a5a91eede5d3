// One lookup at a time for each name, which outlives the callers that give up on it.
//
// A resolver that is slower than a dial's timeout would fail every dial. So a caller that has waited
// a while gets the previous result, if it is recent. A failed lookup withdraws that result.

import type { Timers } from '../../host.js';

export type LookupDone = (error: NodeJS.ErrnoException | null, found: readonly string[]) => void;

/** Peers dial a stopped member many times a second; a result this new is not looked up again. */
const FRESH_MS = 500;
export const PATIENCE_MS = 300;
const RECENT_MS = 60_000;

interface Result {
  readonly error: NodeJS.ErrnoException | null;
  readonly found: readonly string[];
  readonly atMs: number;
}

interface LookupPorts {
  readonly nowMs: () => number;
  readonly after: Timers['after'];
  /** Calls `done` once, later. */
  readonly resolve: (key: string, done: LookupDone) => void;
}

export class SharedLookups {
  private readonly ports: LookupPorts;
  private readonly waiting = new Map<string, Set<LookupDone>>();
  /** Oldest first. */
  private readonly results = new Map<string, Result>();

  constructor(ports: LookupPorts) {
    this.ports = ports;
  }

  /** Calls `done` later, unless the returned function is called first. */
  lookUp(key: string, done: LookupDone): () => void {
    const { nowMs, after } = this.ports;
    for (const [each, { atMs }] of this.results) {
      if (nowMs() - atMs < RECENT_MS) break;
      this.results.delete(each);
    }
    const last = this.results.get(key);
    const isFresh = last !== undefined && nowMs() - last.atMs < FRESH_MS;
    const cancel = (): void => {
      timer.cancel();
      callers?.delete(finish);
    };
    const finish: LookupDone = (error, found) => {
      cancel();
      done(error, found);
    };
    const wait = (): void => {
      if (last !== undefined && (isFresh || last.error === null)) finish(last.error, last.found);
      // Only this timer keeps the process alive for the caller.
      else timer = after(RECENT_MS, wait);
    };
    let timer = after(isFresh ? 0 : PATIENCE_MS, wait);
    const callers = isFresh ? undefined : (this.waiting.get(key) ?? this.start(key)).add(finish);
    return cancel;
  }

  private start(key: string): Set<LookupDone> {
    const callers = new Set<LookupDone>();
    this.waiting.set(key, callers);
    this.ports.resolve(key, (error, found) => {
      this.waiting.delete(key);
      this.results.delete(key);
      this.results.set(key, { error, found, atMs: this.ports.nowMs() });
      for (const finish of callers) finish(error, found);
    });
    return callers;
  }
}
