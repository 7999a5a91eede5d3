// What the recipes share: a name in a key space, unique key suffixes, and waiting for a condition.

import { asName } from '../calls/arguments.js';
import type { Timed } from '../calls/call-order.js';
import type { Caller, RequestOptions } from '../calls/calls.js';
import type { Keys, KeySpace } from '../calls/keys.js';
import { Kv } from '../keyspace/kv.js';
import { nextEvent } from '../streams/next-event.js';
import type { List, ListOptions, Operation } from '../calls/operations.js';
import type { Condition } from '../keyspace/txn.js';
import { persistently } from '../calls/waits.js';

export class Recipe {
  protected readonly caller: Caller;
  protected readonly space: KeySpace;
  protected readonly kv: Kv;
  protected readonly name: string;

  constructor(caller: Caller, space: KeySpace, name: string) {
    this.caller = caller;
    this.space = space;
    this.kv = new Kv(caller, space);
    this.name = asName(name, 'name');
  }

  /** A key below the name. Go ends it with the time in nanoseconds, but never parses that. */
  protected uniqueKey(infix: string): string {
    const { clock, random } = this.caller.connection.host;
    return `${this.name}/${infix}${clock.wallUs()}${random.u32()}${random.u32()}`;
  }

  /** Sends the transaction once, and resolves with whether its condition was true. */
  protected async writeIf(
    condition: Condition,
    then: readonly Operation<unknown>[],
    options: RequestOptions,
  ): Promise<boolean> {
    return (await this.kv.txn({ if: [condition], then }, options)).succeeded;
  }

  /** Retries while members fail, until the signal aborts. */
  protected read(keys: Keys, options: ListOptions & RequestOptions): Promise<List> {
    return persistently(this.caller, options, () => this.kv.list(keys, options));
  }

  /** Reads the keys after each change until `isDone`. */
  protected async readUntil(
    keys: Keys,
    options: ListOptions & RequestOptions,
    isDone: (list: List) => boolean,
    timed: Timed = (request) => request,
  ): Promise<List> {
    for (;;) {
      const list = await timed(this.read(keys, options));
      if (isDone(list)) return list;
      const changes = { ...this.space.range(keys), startRevision: list.revision + 1 };
      await nextEvent(this.caller, changes, options);
    }
  }
}
