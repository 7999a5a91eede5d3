// Plans the rename or copy of a key or a prefix. A plan has names and revisions, but no values.
//
// No key is both a source and a target. The order of the writes therefore does not matter, and a
// new plan after an interruption never renames a key twice.

import { batches, exceedsLimit, writeInHalves } from '../../client/admin/batches.js';
import { endOfPrefix, keyText } from '../format/bytes.js';
import { countOf } from '../format/quantities.js';
import { type KeyRange, KeySet } from './key-set.js';
import { type KeyValue, rangeOfPrefix, type Store } from './store.js';
import type { Task } from './transfer.js';

export interface RenameRequest {
  readonly source: string;
  readonly destination: string;
  readonly isPrefix: boolean;
  /** A copy keeps the source. */
  readonly isCopy: boolean;
}

export interface PlannedKey {
  readonly key: string;
  readonly target: string;
  /** The target's mod revision, or 0 if it does not exist. */
  readonly targetRevision: number;
  readonly isLeased: boolean;
  readonly isTargetLeased: boolean;
}

export interface RenamePlan extends RenameRequest {
  readonly keys: readonly PlannedKey[];
}

/** Well below the default of --max-txn-ops, which also counts the operations of one nested transaction. */
export const RENAME_BATCH = { keys: 64, bytes: 524_288 };

export async function planRename(
  store: Store,
  request: RenameRequest,
  { signal, report }: Task,
): Promise<RenamePlan> {
  if (request.source === request.destination)
    throw new Error('The destination is the same as the source. Enter another one.');
  const keys: PlannedKey[] = [];
  const tryAdd = async (part: readonly KeyValue[]): Promise<boolean> => {
    // Without the values, etcd 3.7 also omits the leases.
    const targets = part.map(({ key }) => ({ from: targetOf(request, key) }));
    try {
      const found = await store.ranges(targets, { at: undefined, signal });
      for (const [i, { key, lease }] of part.entries()) {
        const existing = found[i].keyValues.at(0);
        keys.push({
          key,
          target: targets[i].from,
          targetRevision: existing?.modRevision ?? 0,
          isLeased: lease !== undefined,
          isTargetLeased: existing?.lease !== undefined,
        });
      }
      return true;
    } catch (error) {
      if (part.length === 1 || !exceedsLimit(error)) throw error;
      return false;
    }
  };
  for await (const page of readSource(store, request, signal)) {
    for (const batch of batches(page, RENAME_BATCH, ({ key }) => key.length))
      await writeInHalves(batch, tryAdd);
    report(`Compared ${countOf(keys.length, 'key')}`);
  }
  refuseOverlap(request, keys);
  return { ...request, keys };
}

/** Whether the destination is inside the source. Its keys then do not count as sources. */
export function isNested({ source, destination, isPrefix }: RenameRequest): boolean {
  return isPrefix && destination.startsWith(source);
}

export async function* readSource(
  store: Store,
  request: RenameRequest,
  signal: AbortSignal,
): AsyncGenerator<readonly KeyValue[]> {
  for (const range of sourceRanges(request))
    for await (const { keyValues } of store.scan({ ...range, signal })) yield keyValues;
}

export function sourceRanges(request: RenameRequest): KeyRange[] {
  const { source, destination, isPrefix } = request;
  if (!isPrefix) return [{ from: source }];
  const { from, end } = rangeOfPrefix(source);
  if (!isNested(request)) return [{ from, end }];
  const before = { from, end: destination };
  const after = { from: endOfPrefix(destination), end };
  return after.from === end ? [before] : [before, after];
}

function targetOf({ source, destination }: RenameRequest, key: string): string {
  return destination + key.slice(source.length);
}

function refuseOverlap(request: RenameRequest, keys: readonly PlannedKey[]): void {
  const sources = new KeySet(sourceRanges(request));
  const found = keys.find(({ target }) => sources.covers({ from: target }));
  if (found === undefined) return;
  throw new Error(
    `${keyText(found.key)} would become ${keyText(found.target)}, which is still under the source. Use a temporary prefix as the destination, and then rename that.`,
  );
}
