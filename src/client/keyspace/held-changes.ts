// Holds back the changes of a transaction while one of its keys has an invalid value.
//
// A later transaction that touches a held key joins its group, because either half of it would
// otherwise appear without the other. A group is released when the newest change of each key is valid.

import type { CacheEvent } from './cache.js';

export interface Change {
  readonly isValid: boolean;
}

/** The newest change of each key. */
export type Changes<Item> = Map<string, Item>;

export class HeldChanges<Item extends Change> {
  /** The keys of a group share one map. */
  private readonly groups = new Map<string, Changes<Item>>();

  /** Returns the changes that may be applied now: none, or those of the transaction and its groups. */
  add(transaction: Changes<Item>): Changes<Item> {
    const joined = new Set([...transaction.keys()].map((key) => this.groups.get(key) ?? []));
    const group = new Map([...joined, transaction].flatMap((changes) => [...changes]));
    const isValid = [...group.values()].every((change) => change.isValid);
    for (const key of group.keys()) {
      if (isValid) this.groups.delete(key);
      else this.groups.set(key, group);
    }
    return isValid ? group : new Map();
  }
}

/**
 * Splits events into transactions, oldest first. A reload reports only the last write of each key. If
 * a key had other writes, any earlier revision may have been one of them, so those count as one.
 */
export function transactionsOf(events: readonly CacheEvent[], isReload: boolean): CacheEvent[][] {
  let uncertainUntil = 0;
  for (const event of isReload ? events : []) {
    if (!isOnlyWrite(event)) uncertainUntil = Math.max(uncertainUntil, event.kv.modRevision);
  }
  const transactions = new Map<number, CacheEvent[]>();
  for (const event of events) {
    const revision = Math.max(event.kv.modRevision, uncertainUntil);
    const transaction = transactions.get(revision) ?? [];
    transaction.push(event);
    transactions.set(revision, transaction);
  }
  return [...transactions].sort(([a], [b]) => a - b).map(([, transaction]) => transaction);
}

function isOnlyWrite({ type, kv, previous }: CacheEvent): boolean {
  if (type === 'delete') return false;
  if (previous === undefined) return kv.version === 1;
  return kv.createRevision === previous.createRevision && kv.version === previous.version + 1;
}
