// Finds the watchers of one stream that resume from a history which a restore has replaced.
//
// Such a watcher is ahead of the member, but so is one that comes from a faster member. A read
// index decides. Until it arrives, the watcher stays in the feed.

import { isAheadOfRaised } from '../../cluster/revision-floor.js';
import type { Watcher } from '../../mvcc/watch/watchers.js';
import type { MemberView } from '../server-views.js';

export class FutureWatchers {
  private readonly server: MemberView;
  private readonly cancel: (watcher: Watcher) => void;
  /** These were created before the read in flight began. */
  private checking: Set<Watcher> | undefined;
  private waiting = new Set<Watcher>();

  constructor(server: MemberView, cancel: (watcher: Watcher) => void) {
    this.server = server;
    this.cancel = cancel;
  }

  add(watcher: Watcher): void {
    this.waiting.add(watcher);
    if (this.checking === undefined) this.check();
  }

  forget(watcher: Watcher): void {
    this.checking?.delete(watcher);
    this.waiting.delete(watcher);
  }

  close(): void {
    this.checking?.clear();
    this.waiting.clear();
  }

  private check(): void {
    const watchers = this.waiting;
    this.checking = watchers;
    this.waiting = new Set();
    this.server.read((refusal) => {
      if (!this.server.isRunning()) return;
      const { currentRevision } = this.server.state.store;
      for (const watcher of watchers) {
        if (!isAheadOfRaised(watcher.startRevision, currentRevision)) continue;
        if (refusal === undefined) this.cancel(watcher);
        else this.waiting.add(watcher);
      }
      this.checking = undefined;
      if (this.waiting.size > 0) this.check();
    });
  }
}
