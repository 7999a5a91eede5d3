// Members that have applied the same log have the same state: every bucket of their databases,
// record by record, but for what tells how far each of them is.

import { crc32c } from '../../base/crc32c.js';
import { BUCKETS, type Backend, type BucketName } from '../../storage/backend/backend.js';
import { violation } from '../violation.js';

/** Differs by right: the term of the last entry, and how far the member's own housekeeping is. */
const OWN_KEYS: ReadonlySet<string> = new Set(['consistent_index', 'term', 'storageVersion']);

export interface ReplicaState {
  readonly name: string;
  readonly backend: Pick<Backend, 'scan'>;
}

/** All have applied the same last entry. */
export function demandSameStates(states: readonly ReplicaState[]): void {
  const [first, ...others] = states;
  if (first === undefined) return;
  for (const bucket of BUCKETS) {
    const expected = recordsOf(first, bucket);
    for (const other of others) {
      const found = recordsOf(other, bucket);
      const key = firstDifference(expected, found);
      if (key === undefined) continue;
      violation(
        `${first.name} and ${other.name} have applied the same log, and differ in bucket ` +
          `${bucket} at ${JSON.stringify(key)}`,
      );
    }
  }
}

/** Checksums of the values, by key. */
function recordsOf({ backend }: ReplicaState, bucket: BucketName): Map<string, number> {
  const records = new Map<string, number>();
  backend.scan(bucket, '', undefined, (key, value) => {
    if (bucket !== 'meta' || !OWN_KEYS.has(key)) records.set(key, crc32c(0, value));
    return true;
  });
  return records;
}

function firstDifference(
  a: ReadonlyMap<string, number>,
  b: ReadonlyMap<string, number>,
): string | undefined {
  const keys = [...new Set([...a.keys(), ...b.keys()])].sort();
  return keys.find((key) => a.get(key) !== b.get(key));
}
