// Orders the waiters that one client has for one semaphore. None can get a permit before an older one, so
// only the oldest watches the holders. Otherwise each release would make every waiter read the queue.

interface LocalWaiter {
  /** The create revision of its key. */
  readonly revision: number;
  /** Called when it has become the oldest, or a permit may be free for it. */
  wake: (() => void) | undefined;
}

export interface LocalPlace {
  /** Returns false if this is the oldest waiter. Otherwise `wake` is called once, at the latest when it is. */
  park(wake: () => void): boolean;
  /** Wakes the next `count` waiters, so that free permits do not cost one round trip each. */
  wakeNext(count: number): void;
  leave(): void;
}

export class LocalWaiters {
  private readonly queues = new Map<string, LocalWaiter[]>();

  join(name: string, revision: number): LocalPlace {
    const queue = this.queues.get(name) ?? [];
    this.queues.set(name, queue);
    const own: LocalWaiter = { revision, wake: undefined };
    queue.splice(queue.findLastIndex((other) => other.revision < revision) + 1, 0, own);
    return {
      park(wake) {
        if (queue[0] === own) return false;
        own.wake = wake;
        return true;
      },
      wakeNext(count) {
        const next = queue.indexOf(own) + 1;
        for (const waiter of queue.slice(next, next + count)) wakeOnce(waiter);
      },
      leave: () => {
        queue.splice(queue.indexOf(own), 1);
        if (queue.length === 0) this.queues.delete(name);
        else wakeOnce(queue[0]);
      },
    };
  }
}

function wakeOnce(waiter: LocalWaiter): void {
  const { wake } = waiter;
  waiter.wake = undefined;
  wake?.();
}
