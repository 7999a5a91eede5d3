// Pairs the keys of both clusters, and counts what making them equal would change.

import { bytesEqual } from '../base/bytes.js';
import { crc32c } from '../base/crc32c.js';
import { mergeKeys, type Pages } from '../client/admin/key-merge.js';
import type { KeyValue } from '../wire/gen/mvccpb.js';
import type { Change } from './batch-writer.js';
import { type Run, runOf } from './checkpoint.js';
import { hashKey, isAmongNewest, type Witness, withChange } from './witnesses.js';

/** A key, under its name at the destination, that at least one cluster has. */
export interface Pair {
  readonly key: string;
  readonly original: KeyValue | undefined;
  readonly copy: KeyValue | undefined;
  /** The migration created the copy, or wrote it last. */
  readonly isOwn: boolean;
  /** The migration wrote the copy last. */
  readonly isIntact: boolean;
}

/** A change to an extra key beyond this many costs a comparison. */
export const EXTRA_KEYS_MAX = 1_000_000;

/** Merges the sorted keys of both clusters. */
export function pairKeys(
  { originals, copies }: Readonly<Record<'originals' | 'copies', Pages<KeyValue>>>,
  runs: readonly Run[],
): AsyncGenerator<Pair[], undefined> {
  const pairOf = ({ key }: KeyValue, copy?: KeyValue, original?: KeyValue): Pair => {
    const isIntact = copy !== undefined && runOf(runs, copy.modRevision) !== undefined;
    const isOwn =
      isIntact || (copy !== undefined && runOf(runs, copy.createRevision) !== undefined);
    return { key, original, copy, isOwn, isIntact };
  };
  return mergeKeys([copies, originals], { keyOf: ({ key }) => key, pairOf });
}

/**
 * Equal keys of other clients are rewritten, so that the migration owns them. A leased key always
 * has a change, because the keys alone do not show whether its copy has the right lease.
 */
export function changeOf(pair: Pair, deletesExtra: boolean): Change | undefined {
  const { key, original, copy, isOwn } = pair;
  if (original === undefined) return deletesExtra || isOwn ? { key, value: undefined } : undefined;
  if (original.lease !== 0n) return { key, value: original.value, sourceLease: original.lease };
  return isOwn && isEqual(original, copy) ? undefined : { key, value: original.value };
}

/** Whether replication would destroy a value that another client wrote after `acceptedRevision`. */
export function isConflict(pair: Pair, acceptedRevision: number): boolean {
  const { original, copy, isOwn, isIntact } = pair;
  if (copy === undefined || isIntact || copy.modRevision <= acceptedRevision) return false;
  return original === undefined ? isOwn : !isEqual(original, copy);
}

/** What a synchronization with one source revision would do. */
export class Plan {
  sourceKeys = 0;
  destinationKeys = 0;
  /** Destination keys that only other clients have written, and that the source lacks. */
  extra = 0;
  /** Their hashes. */
  readonly extraKeys = new Set<number>();
  /** Puts, including those that overwrite. */
  written = 0;
  overwritten = 0;
  deleted = 0;
  /** The deleted keys that the migration wrote. */
  deletedOwn = 0;
  versionMax = 0;
  newest: readonly Witness[] = [];
  /** One per source key, so that a later scan can prove that it reads the same data. */
  private readonly fingerprints: number[] = [];
  readonly deletesExtra: boolean;

  constructor(deletesExtra: boolean) {
    this.deletesExtra = deletesExtra;
  }

  get isEmpty(): boolean {
    return this.written + this.deleted === 0;
  }

  get isDestructive(): boolean {
    return this.deleted + this.overwritten > 0;
  }

  add(pair: Pair): void {
    const { key, original, copy, isOwn, isIntact } = pair;
    const isChanged = changeOf(pair, this.deletesExtra) !== undefined;
    if (copy !== undefined) this.destinationKeys++;
    if (original === undefined) {
      if (isChanged) this.deleted++;
      if (isOwn) this.deletedOwn++;
      else if (this.extra++ < EXTRA_KEYS_MAX) this.extraKeys.add(hashKey(key));
      return;
    }
    this.sourceKeys++;
    this.versionMax = Math.max(this.versionMax, original.version);
    this.fingerprints.push(fingerprintOf(original));
    if (isChanged) this.written++;
    // The lease of an intact copy is the migration's own.
    const isKept =
      isIntact && copy ? bytesEqual(copy.value, original.value) : isEqual(original, copy);
    if (copy !== undefined && !isKept) this.overwritten++;
    if (isAmongNewest(this.newest, original)) this.newest = withChange(this.newest, key, original);
  }

  /** Whether the source key at `index` is the planned one. undefined stands for the end of the keys. */
  has(index: number, original: KeyValue | undefined): boolean {
    return this.fingerprints[index] === (original && fingerprintOf(original));
  }
}

function isEqual(original: KeyValue, copy: KeyValue | undefined): boolean {
  return copy?.lease === 0n && bytesEqual(copy.value, original.value);
}

/** 30 bits, which V8 stores without an allocation. */
function fingerprintOf({ key, value, modRevision }: KeyValue): number {
  return (hashKey(key) ^ crc32c(modRevision >>> 0, value)) >>> 2;
}
