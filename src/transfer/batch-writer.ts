// Packs changes into transactions that fit a cluster's limits, which it learns from rejections.
//
// The changes of one source revision stay in one transaction if at all possible. etcd allows a
// nested Txn as many operations as its parent leaves unused, so a limit of 128 admits 64 x 64.

import { isTooLarge, writeInHalves } from '../client/admin/batches.js';
import { hasReason } from '../client/calls/etcd-error.js';
import {
  newDeleteRangeRequest,
  newPutRequest,
  newRequestOp,
  newTxnRequest,
  type RequestOp,
} from '../wire/gen/etcdserverpb.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import { quoteKey, TransferError } from './transfer-error.js';

export interface Change {
  readonly key: string;
  /** undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  readonly lease?: bigint | undefined;
  /** The lease of the original, for which `LeaseCopies` sets `lease`. */
  readonly sourceLease?: bigint | undefined;
  /** `migrate` writes nothing if the key has a higher mod revision. With 0, the key must not exist. */
  readonly modRevisionMax?: number;
  /** The source's record, if the change is a watch event. */
  readonly origin?: KeyValue;
}

/** Changes of distinct keys that should become visible together. */
export interface ChangeSet {
  readonly changes: readonly Change[];
  /** The source revision that is complete once they are written. */
  readonly revision?: number | undefined;
  /** The source revision of which these changes are a part, if it had to be split. */
  readonly partOf?: number | undefined;
}

/** Writes one transaction. `pack` converts changes to its operations. */
export type Commit = (
  set: ChangeSet,
  pack: (changes: readonly Change[]) => RequestOp[],
) => Promise<unknown>;

export const DEFAULT_TXN_OPS = 128;
const BATCH_BYTES = 524_288;
/** A commit may add this many changes of its own. */
const RESERVED_OPS = 2;

export function sizeOf(changes: readonly Omit<Change, 'lease'>[]): number {
  return changes.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
}

export function tooLargeError(change: Omit<Change, 'lease'>): TransferError {
  return new TransferError(
    `key ${quoteKey(change.key)} is too large to write (${sizeOf([change])} bytes with its value); ` +
      'raise --max-request-bytes on the destination and on etcdctl',
  );
}

function operationOf({ key, value, lease = 0n }: Change): RequestOp {
  return value === undefined
    ? newRequestOp({ requestDeleteRange: newDeleteRangeRequest({ key }) })
    : newRequestOp({ requestPut: newPutRequest({ key, value, lease }) });
}

export class BatchWriter {
  /** Called when the changes of a revision do not fit one transaction. */
  onSplit: (revision: number) => void = () => undefined;
  private readonly commit: Commit;
  private operationsMax: number;
  private sets: ChangeSet[] = [];
  private readonly keys = new Set<string>();
  private bytes = 0;

  constructor(commit: Commit, operationsMax: number) {
    this.commit = commit;
    this.operationsMax = operationsMax;
  }

  async add(set: ChangeSet): Promise<void> {
    if (!this.fits(set)) await this.flush();
    this.append(set);
  }

  /** Adds changes that are independent of each other. */
  async addEach(changes: Iterable<Change>): Promise<void> {
    for (const change of changes) {
      const set = { changes: [change] };
      if (!this.fits(set)) await this.flush();
      this.append(set);
    }
  }

  async flush(): Promise<void> {
    const { sets } = this;
    this.discard();
    if (sets.length > 0) await writeInHalves(sets, (part) => this.tryWrite(part));
  }

  /** Drops the changes that have not been written. */
  discard(): void {
    this.sets = [];
    this.keys.clear();
    this.bytes = 0;
  }

  private fits({ changes }: ChangeSet): boolean {
    return (
      this.keys.size + changes.length + RESERVED_OPS <= this.operationsMax &&
      this.bytes + sizeOf(changes) <= BATCH_BYTES &&
      !changes.some(({ key }) => this.keys.has(key))
    );
  }

  private append(set: ChangeSet): void {
    this.sets.push(set);
    this.bytes += sizeOf(set.changes);
    for (const { key } of set.changes) this.keys.add(key);
  }

  /** Returns false if there are several sets, and they do not fit one transaction. */
  private async tryWrite(sets: readonly ChangeSet[]): Promise<boolean> {
    const all: Change[] = [];
    for (const set of sets) for (const change of set.changes) all.push(change);
    const { revision, partOf } = sets[sets.length - 1];
    if (await this.tryCommit({ changes: all, revision, partOf })) return true;
    if (sets.length > 1) return false;
    if (partOf === undefined && revision !== undefined) this.onSplit(revision);
    await writeInHalves(all, async (changes) => {
      if (changes === all) return false;
      const completed = changes.at(-1) === all.at(-1) ? revision : undefined;
      return this.tryCommit({ changes, revision: completed, partOf: partOf ?? revision });
    });
    return true;
  }

  /** Returns false if the changes must be split. */
  private async tryCommit(set: ChangeSet): Promise<boolean> {
    const { changes } = set;
    const capacity = Math.max(this.operationsMax, (this.operationsMax >> 1) ** 2 - RESERVED_OPS);
    if (changes.length > capacity) return false;
    try {
      await this.commit(set, (all) => this.pack(all));
      return true;
    } catch (error) {
      if (hasReason(error, 'tooManyOps') && this.operationsMax > 1) {
        this.operationsMax >>= 1;
        return this.tryCommit(set);
      }
      if (!isTooLarge(error) || changes.length === 0) throw error;
      if (changes.length > 1) return false;
      throw tooLargeError(changes[0]);
    }
  }

  private pack(changes: readonly Change[]): RequestOp[] {
    const operations = changes.map(operationOf);
    if (operations.length <= Math.max(this.operationsMax, RESERVED_OPS + 1)) return operations;
    const width = Math.ceil(Math.sqrt(operations.length));
    return Array.from({ length: Math.ceil(operations.length / width) }, (_, i) => {
      const success = operations.slice(i * width, (i + 1) * width);
      return newRequestOp({ requestTxn: newTxnRequest({ success }) });
    });
  }
}
