// Queues, with the key layouts of Go's `recipe.Queue` and `recipe.PriorityQueue`.
//
// An item is delivered at most once. A write of unknown outcome is reported, never repeated: a
// consumer may already have taken the item of the first attempt.

import { Code } from '../../base/errors.js';
import { checkOptions, numberWhere } from '../calls/arguments.js';
import type { Timed } from '../calls/call-order.js';
import type { RequestOptions } from '../calls/calls.js';
import { clientError } from '../calls/etcd-error.js';
import type { KeyValue } from '../calls/key-value.js';
import { bytesOf, del, put, type Value, type ListOptions } from '../calls/operations.js';
import { Recipe } from './recipe.js';
import { compare } from '../keyspace/txn.js';
import { withDeadline } from '../calls/waits.js';

const asPriority = numberWhere('an integer from 0 to 65535', (value) => (value & 0xffff) === value);

abstract class Consumable extends Recipe {
  protected abstract readonly sortBy: 'modRevision' | 'key';
  private readonly items = { prefix: `${this.name}/` };

  /** Removes the first item, and waits for one if the queue is empty. */
  async dequeue(options?: RequestOptions): Promise<KeyValue> {
    return (await this.take(checkOptions(options), true)) as KeyValue;
  }

  /** Resolves with undefined if the queue is empty. */
  async tryDequeue(options?: RequestOptions): Promise<KeyValue | undefined> {
    return this.take(this.caller.withTimeout(checkOptions(options)), false);
  }

  size(options?: RequestOptions): Promise<number> {
    return this.kv.count(this.items, options);
  }

  private take(options: RequestOptions, waits: boolean): Promise<KeyValue | undefined> {
    return withDeadline(this.caller, options, undefined, async (limits) => {
      const query = { sortBy: this.sortBy, limit: 1, ...limits };
      const { order } = this.caller;
      // A call that must fail or return at once never queues behind one that waits.
      const subject = `dequeue ${waits} ${limits.requireLeader} ${this.space.key(this.name)}`;
      if (!waits && order.isBusy(subject) && (await this.read(this.items, query)).count === 0)
        return undefined;
      return order.run(subject, limits.signal, (timed) => this.takeFirst(query, waits, timed));
    });
  }

  private async takeFirst(
    query: ListOptions & RequestOptions,
    waits: boolean,
    timed: Timed,
  ): Promise<KeyValue | undefined> {
    for (;;) {
      const head = await this.readUntil(
        this.items,
        query,
        ({ count }) => count > 0 || !waits,
        timed,
      );
      const [item] = head.kvs;
      if (item === undefined) return undefined;
      const isUnclaimed = compare(item.keyBytes, 'modRevision', '=', item.modRevision);
      // Without the caller's limits, because cancelling the deletion could lose the item.
      if (await timed(this.writeIf(isUnclaimed, [del(item.keyBytes)], {}))) return item;
    }
  }
}

export class Queue extends Consumable {
  protected readonly sortBy = 'modRevision';

  async enqueue(value: Value, options?: RequestOptions): Promise<void> {
    await this.kv.put(this.uniqueKey(''), value, checkOptions(options));
  }
}

export class PriorityQueue extends Consumable {
  protected readonly sortBy = 'key';

  /** Lower numbers are dequeued first, and equal ones in the order of arrival. */
  async enqueue(value: Value, priority: number, options?: RequestOptions): Promise<void> {
    const { caller } = this;
    const bytes = bytesOf(value);
    const level = `${this.name}/${String(asPriority(priority, 'priority')).padStart(5, '0')}`;
    // Every producer of the level writes this key, which detects a race for the sequence number.
    const guard = `__${level}`;
    await withDeadline(caller, caller.withTimeout(checkOptions(options)), undefined, (limits) =>
      caller.order.run(
        `enqueue ${limits.requireLeader} ${this.space.key(level)}`,
        limits.signal,
        async (timed) => {
          const query = { descending: true, limit: 1, keysOnly: true, ...limits };
          for (;;) {
            const { kvs, revision } = await timed(this.read({ prefix: `${level}/` }, query));
            const key = `${level}/${nextSequence(kvs[0])}`;
            const isUncontested = compare(guard, 'modRevision', '<', revision + 1);
            const writes = [put(guard, ''), put(key, bytes)];
            if (await timed(this.writeIf(isUncontested, writes, limits))) return;
          }
        },
      ),
    );
  }
}

function nextSequence(last: KeyValue | undefined): string {
  const previous = last === undefined ? -1 : /\/(\d{16})$/.exec(last.key)?.[1];
  if (previous !== undefined) return String(BigInt(previous) + 1n).padStart(16, '0');
  const message = `the key ${JSON.stringify(last?.key)} is not a valid priority queue item`;
  throw clientError(Code.failedPrecondition, 'failedPrecondition', message);
}
