// How long the simulated disk takes, in virtual microseconds. The figures are those of a small SSD
// with a page cache in front; now and then an operation is caught behind something else and takes
// many times as long, because that is what real members meet and what reorders completions.

import type { Prng } from '../../host/prng.js';
import type { DiskOperationKind } from './disk-faults.js';

export type DiskLatency = (
  kind: DiskOperationKind,
  sizeBytes: number,
  prng: Prng,
  path: string,
) => number;

/** Least and most of the usual time. */
const USUAL_US: Readonly<Record<DiskOperationKind, readonly [number, number]>> = {
  open: [5, 40],
  read: [20, 150],
  write: [60, 400],
  sync: [200, 4000],
  truncate: [10, 200],
  rename: [20, 200],
  remove: [20, 500],
  'make directory': [200, 2000],
  'sync directory': [200, 4000],
};
const BYTES_PER_US = 500;
/** One operation in so many is slow, up to so many times. */
const SLOW_ONE_IN = 200;
const SLOW_FACTOR_MAX = 100;
/** A readAt that finds its page in the page cache, and how often it does not. */
const CACHED_READ_US = 2;
const UNCACHED_ONE_IN = 50;

export const usualDiskLatency = (
  kind: DiskOperationKind,
  sizeBytes: number,
  prng: Prng,
): number => {
  const [low, high] = USUAL_US[kind];
  const usualUs = prng.between(low, high) + Math.ceil(sizeBytes / BYTES_PER_US);
  return prng.chance(1, SLOW_ONE_IN) ? usualUs * prng.between(2, SLOW_FACTOR_MAX) : usualUs;
};

/** What a read that answers at once costs the member. */
export function pageReadLatencyUs(readUs: () => number, prng: Prng): number {
  return prng.chance(1, UNCACHED_ONE_IN) ? readUs() : CACHED_READ_US;
}
