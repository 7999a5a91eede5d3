// Orders the waiters that one client has for one semaphore. None can get a permit before an older one, so
// only the oldest watches the holders. Otherwise each release would make every waiter read the queue.

import type { CallPort } from '../calls/call-port.js';

interface LocalWaiter {
  /** The create revision of its key. */
  readonly revision: number;
  /** Called when it has become the oldest. */
  wake: (() => void) | undefined;
}

export interface LocalPlace {
  /** Returns false if this is the oldest waiter. Otherwise `wake` is called once it is. */
  park(wake: () => void): boolean;
  leave(): void;
}

const clients = new WeakMap<CallPort, Map<string, LocalWaiter[]>>();

export function joinLocalWaiters(port: CallPort, name: string, revision: number): LocalPlace {
  const queues = clients.get(port) ?? new Map<string, LocalWaiter[]>();
  const queue = queues.get(name) ?? [];
  clients.set(port, queues.set(name, queue));
  const own: LocalWaiter = { revision, wake: undefined };
  queue.splice(queue.findLastIndex((other) => other.revision < revision) + 1, 0, own);
  return {
    park(wake) {
      if (queue[0] === own) return false;
      own.wake = wake;
      return true;
    },
    leave() {
      queue.splice(queue.indexOf(own), 1);
      if (queue.length === 0) queues.delete(name);
      else wakeOnce(queue[0]);
    },
  };
}

function wakeOnce(waiter: LocalWaiter): void {
  const { wake } = waiter;
  waiter.wake = undefined;
  wake?.();
}
