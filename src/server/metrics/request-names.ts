// Kinds of requests by the names that etcd's metrics have for them: `Put`, `LeaseGrant`.

import type { Family, Histogram } from '../../base/metrics.js';
import type { InternalRaftRequest } from '../../wire/gen/etcdserverpb.js';
import { RequestKind } from '../../wire/internal-raft-request.js';

/** Never in the log: it is served from local state. */
export const READONLY_TXN = 0;

const KINDS = Object.entries(RequestKind) as readonly (readonly [
  keyof typeof RequestKind,
  number,
])[];

/** HOT: bench/load put. What an entry holds. */
export function kindOf(request: InternalRaftRequest): number {
  if (request.put !== undefined) return RequestKind.put;
  if (request.txn !== undefined) return RequestKind.txn;
  const found = KINDS.find(([field]) => request[field] !== undefined);
  return found?.[1] ?? RequestKind.downgradeVersionTest;
}

function nameOf(kind: number): string {
  if (kind === READONLY_TXN) return 'ReadonlyTxn';
  const field = KINDS.find((one) => one[1] === kind)?.[0] ?? 'unknown';
  return `${field.charAt(0).toUpperCase()}${field.slice(1)}`;
}

/** The figures of a family for each kind and end, found without making texts of them. */
export class HistogramsByKind {
  private readonly family: Family<Histogram>;
  private readonly labelsOf: (kind: string, success: string) => readonly string[];
  private readonly found = new Map<number, Histogram>();

  constructor(
    family: Family<Histogram>,
    labelsOf: (kind: string, success: string) => readonly string[],
  ) {
    this.family = family;
    this.labelsOf = labelsOf;
  }

  of(kind: number, success: boolean): Histogram {
    const key = success ? kind : -1 - kind;
    let histogram = this.found.get(key);
    if (histogram === undefined) {
      histogram = this.family.of(...this.labelsOf(nameOf(kind), String(success)));
      this.found.set(key, histogram);
    }
    return histogram;
  }
}
