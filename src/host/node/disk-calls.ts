// What a disk has open and under way, so that a host can let go of all of it.
//
// A write that the thread pool has begun comes to its end whatever becomes of the member. Until
// then the files stay open, and the lock of the database with them: the next member on these files
// must not begin before it.

import { closeSync } from 'node:fs';
import { setImmediate } from './real-timers.js';

export class DiskCalls {
  private readonly descriptors = new Set<number>();
  private count = 0;
  private letGo: (() => void) | undefined = undefined;

  opened(fd: number): void {
    this.descriptors.add(fd);
  }

  /** False: it was let go of before, and its number may be another's by now. */
  mayClose(fd: number): boolean {
    return this.descriptors.delete(fd);
  }

  begin(): void {
    this.count++;
  }

  end(): void {
    this.count--;
    if (this.count === 0) this.letGo?.();
  }

  /** Closes what its owners have left open, once no call is under way. They are gone by now. */
  close(done: () => void): void {
    this.letGo = () => {
      this.letGo = undefined;
      for (const fd of this.descriptors) closeSync(fd);
      this.descriptors.clear();
      done();
    };
    // Never before this returns.
    setImmediate(() => {
      if (this.count === 0) this.letGo?.();
    });
  }
}
