// Puts deleted keys back, one page at a time. Each put requires that its key does not exist, so a
// newer value is never overwritten, and the work can be repeated after a failure.

import { applyRollback, type RollbackChange } from '../../client/admin/rollback.js';
import { planUndo } from '../../client/admin/undo.js';
import { latin1Of } from '../../format/byte-text.js';
import { type KeyValue, type RangeAnswer, rangeOfPrefix, type Store } from './store.js';

export interface Skipped {
  count: number;
  /** The first few. */
  readonly keys: string[];
}

const SKIPPED_KEYS_MAX = 5;

export class Restoration {
  restored = 0;
  /** Keys that exist again. */
  readonly written: Skipped = { count: 0, keys: [] };
  /** Keys whose lease has ended. Without it they would never expire. */
  readonly expired: Skipped = { count: 0, keys: [] };
  private readonly store: Store;
  private readonly signal: AbortSignal;

  constructor(store: Store, signal: AbortSignal) {
    this.store = store;
    this.signal = signal;
  }

  /**
   * Restores the keys of a prefix from `revision`, the last one before their delete. Returns false,
   * and writes nothing, if the cluster's history does not contain that delete.
   */
  async restorePrefix(prefix: string, revision: number, onPage: () => void): Promise<boolean> {
    const { store, signal } = this;
    const range = { ...rangeOfPrefix(prefix), signal };
    // In the history that had this delete, the next revision has no key under the prefix.
    const next = await store.range({ ...range, at: revision + 1, limit: 1, keysOnly: true });
    if (next.count > 0) return false;
    for await (const page of store.scan({ ...range, at: revision })) {
      await this.restore(page.keyValues);
      onPage();
    }
    return true;
  }

  /** The user has just deleted these keys, and chooses to give them their live leases back. */
  async restore(page: readonly KeyValue[]): Promise<void> {
    const signal = this.signal;
    const { client } = this.store.gateway;
    const deletes = page.map((kv) => ({
      before: { ...kv, lease: BigInt(kv.lease ?? 0) },
      after: undefined,
    }));
    const plan = await planUndo(client, deletes, { signal });
    const { applied, conflicts } = await applyRollback(client, plan, { leased: 'include', signal });
    this.restored += plan.unchanged + applied;
    // A second plan shows why each of these could not be written.
    const raced = new Set(conflicts.map(({ keyBytes }) => latin1Of(keyBytes)));
    const rest = deletes.filter(({ before }) => raced.has(before.key));
    const late = await planUndo(client, rest, { signal });
    skip(this.written, [...plan.superseded, ...late.superseded, ...late.changes]);
    skip(this.expired, [...plan.expired, ...late.expired]);
  }
}

/** Finds the last revision before the delete of a prefix, by the one in which `witness` vanished. */
export async function findDelete(
  store: Store,
  preview: { readonly prefix: string; readonly revision: number; readonly witness: KeyValue },
  signal: AbortSignal,
): Promise<{ prefix: string; revision: number; count: number } | undefined> {
  const { prefix, witness } = preview;
  const countAt = (at: number | undefined): Promise<RangeAnswer> =>
    store.range({ ...rangeOfPrefix(prefix), at, limit: 1, keysOnly: true, signal });
  const exists = async (at: number): Promise<boolean> =>
    (await store.get(witness.key, at, signal))?.createRevision === witness.createRevision;
  let last = preview.revision;
  let gone = (await countAt(undefined)).revision;
  if (await exists(gone)) return undefined;
  while (gone - last > 1) {
    const middle = Math.floor((last + gone) / 2);
    if (await exists(middle)) last = middle;
    else gone = middle;
  }
  if ((await countAt(gone)).count > 0)
    throw new Error(
      `The delete was not found. Roll the prefix back to revision ${preview.revision}.`,
    );
  return { prefix, revision: last, count: (await countAt(last)).count };
}

function skip(skipped: Skipped, changes: readonly RollbackChange[]): void {
  skipped.count += changes.length;
  const shown = changes.slice(0, SKIPPED_KEYS_MAX - skipped.keys.length);
  skipped.keys.push(...shown.map(({ keyBytes }) => latin1Of(keyBytes)));
}
