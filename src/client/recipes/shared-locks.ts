// Locks that several clients can hold at once. Both are fair: contenders acquire them in the order
// in which their keys were created. The read-write lock has the key layout of Go's `recipe.RWMutex`.

import { asCount, checkOptions } from '../calls/arguments.js';
import type { Caller } from '../calls/calls.js';
import type { KeySpace } from '../calls/keys.js';
import {
  acquireLock,
  LOCK_CHECKS,
  type Lock,
  type LockOptions,
  type LockQueue,
  tryLock,
} from './lock.js';
import { Recipe } from './recipe.js';
import type { LeaseLike } from '../calls/operations.js';

export class ReadWriteLock extends Recipe {
  /** Waits for the earlier writers. */
  readLock(options?: LockOptions<LeaseLike>): Promise<Lock> {
    return this.acquire('read/', 'write/', options);
  }

  /** Waits for the earlier readers and writers. */
  writeLock(options?: LockOptions<LeaseLike>): Promise<Lock> {
    return this.acquire('write/', '', options);
  }

  private async acquire(own: string, blocking: string, options?: LockOptions): Promise<Lock> {
    const { caller, space, name } = this;
    const queue = {
      space,
      key: space.key(this.uniqueKey(own)),
      prefix: space.key(`${name}/${blocking}`),
    };
    return acquireLock(caller, queue, checkOptions(options, LOCK_CHECKS));
  }
}

export class Semaphore extends Recipe {
  private readonly permits: number;

  constructor(caller: Caller, space: KeySpace, name: string, permits: number) {
    super(caller, space, name);
    this.permits = asCount(permits, 'permits');
  }

  /** Waits for one permit. */
  async acquire(options?: LockOptions<LeaseLike>): Promise<Lock> {
    return acquireLock(this.caller, this.queue(), checkOptions(options, LOCK_CHECKS));
  }

  /** Resolves with undefined if no permit is free. */
  async tryAcquire(options?: LockOptions<LeaseLike>): Promise<Lock | undefined> {
    return tryLock(this.caller, this.queue(), checkOptions(options, LOCK_CHECKS));
  }

  private queue(): LockQueue {
    const { space, name } = this;
    return {
      // The console reads the permits from the key, to mark the holders.
      key: space.key(this.uniqueKey(`permits-${this.permits}-`)),
      prefix: space.key(`${name}/`),
      space,
      capacity: this.permits,
    };
  }
}
