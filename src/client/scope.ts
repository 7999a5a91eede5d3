// What can be done with the keys behind a prefix: `client` for all keys, `client.within('app/')`
// for some. Names of locks and elections are keys, too.

import { Election } from './election.js';
import type { Key } from './keys.js';
import { acquireLock, LOCK_CHECKS, type Lock, type LockOptions } from './lock.js';
import { runStm, type Stm, type StmOptions, type StmResult } from './stm.js';
import { checkOptions } from './arguments.js';
import { CoreScope } from './core-scope.js';

export class Scope extends CoreScope {
  /** Runs `work` until what it read is still true when what it wrote is stored. */
  stm<Result>(
    work: (stm: Stm) => Result | Promise<Result>,
    options: StmOptions = {},
  ): Promise<StmResult<Result>> {
    const { caller, kv, space } = this;
    return runStm({ caller, kv, space }, work, options);
  }

  /** Resolves when nobody else holds the lock. */
  async lock(name: Key, options?: LockOptions): Promise<Lock> {
    return acquireLock(
      this.caller,
      { prefix: this.prefixOf(name) },
      checkOptions(options, LOCK_CHECKS),
    );
  }

  election(name: Key): Election {
    return new Election(this.caller, this.space, name);
  }

  /** As if there were only the keys behind this prefix. */
  override within(prefix: Key): Scope {
    return new Scope(this.caller, this.space.within(prefix));
  }

  private prefixOf(name: Key): string {
    return `${this.space.key(name, 'name')}/`;
  }
}
