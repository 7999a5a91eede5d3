// The live keys, bytes and leases of each tenant. Usage is derived from the store and never written
// to it, so it also covers writes by root, by Go etcd members and by lease expiry.
//
// A tenant is counted when its usage is first needed: a scan in pages at one revision, plus the
// changes published since. A revision that is too large to follow key by key causes a new scan.

import { dataPrefixIn, rangeUnder, TENANTS_PREFIX, type Tenant } from '../../auth/tenants.js';
import { concatBytes } from '../../base/bytes.js';
import { isEtcdError } from '../../base/errors.js';
import { CHANGES_ON_HEAP_MAX, TENANT_SCAN_PAGE_BYTES } from '../../base/limits.js';
import type { Revision } from '../../base/units.js';
import type { Timers } from '../../host/host.js';
import type { Publication } from '../../mvcc/answers.js';
import type { Store } from '../../mvcc/store.js';
import { decodeRangeResponse, newRangeRequest } from '../../wire/gen/etcdserverpb.js';
import { decodeKeyValue } from '../../wire/gen/mvccpb.js';

/** After a revision with more changes, usage is counted again instead of updated. */
const TENANT_CHANGES_FOLLOWED_MAX = 256;

export interface Usage {
  readonly bytes: number;
  readonly keys: number;
  readonly leases: number;
}

export const NO_USAGE: Usage = { bytes: 0, keys: 0, leases: 0 };

export function combineUsage(a: Usage, b: Usage, combine: (a: number, b: number) => number): Usage {
  return {
    bytes: combine(a.bytes, b.bytes),
    keys: combine(a.keys, b.keys),
    leases: combine(a.leases, b.leases),
  };
}

export function addUsage(a: Usage, b: Usage, sign: 1 | -1 = 1): Usage {
  return combineUsage(a, b, (x, y) => x + sign * y);
}

/** What a stored key costs. The prefix is free. */
export function usageOfKey(tenant: Tenant, key: string, valueBytes: number): Usage {
  if (key.startsWith(tenant.leasePrefix)) return { bytes: valueBytes, keys: 0, leases: 1 };
  const keyBytes = Math.max(0, key.length - tenant.keyPrefix.length);
  return { bytes: keyBytes + valueBytes, keys: 1, leases: 0 };
}

interface Count {
  readonly tenant: Tenant;
  total: Usage | undefined;
  /** The scan in progress. Replacing it abandons it. */
  scan: { sum: Usage } | undefined;
  readonly waiting: (() => void)[];
}

export class TenantUsage {
  private readonly store: Store;
  private readonly timers: Timers;
  /** By data prefix. */
  private readonly counts = new Map<string, Count>();

  constructor(store: Store, timers: Timers) {
    this.store = store;
    this.timers = timers;
  }

  /** Undefined while the tenant is being counted; `retry` then runs in a later event. */
  of(tenant: Tenant, retry?: () => void): Usage | undefined {
    let count = this.counts.get(tenant.dataPrefix);
    if (count === undefined) {
      count = { tenant, total: undefined, scan: undefined, waiting: [] };
      this.counts.set(tenant.dataPrefix, count);
      this.recount(count);
    }
    if (count.total === undefined && retry !== undefined) count.waiting.push(retry);
    return count.total;
  }

  /** What a key costs at a revision (0: the current one). */
  ofKey(tenant: Tenant, key: string, revision: Revision = 0): Usage {
    const record = this.store.readKey(key, revision);
    return record ? usageOfKey(tenant, key, decodeKeyValue(record).value.length) : NO_USAGE;
  }

  /** HOT: bench/load put. */
  publish(publication: Publication): void {
    if (this.counts.size > 0) this.follow(publication);
  }

  /** Stops all scans, and returns the callbacks that were waiting for them. */
  close(): (() => void)[] {
    const counts = [...this.counts.values()];
    this.counts.clear();
    for (const count of counts) count.scan = undefined;
    return counts.flatMap(({ waiting }) => waiting);
  }

  private follow({ revision, changes }: Publication): void {
    const stale = new Set<Count>();
    // A transaction can put and then delete one key.
    const seen = new Set<string>();
    for (const { key } of changes) {
      const count = key.startsWith(TENANTS_PREFIX) && this.counts.get(dataPrefixIn(key));
      if (!count || seen.has(key)) continue;
      if (changes.length > TENANT_CHANGES_FOLLOWED_MAX) {
        count.total = undefined;
        stale.add(count);
      } else {
        seen.add(key);
        this.followKey(count, key, revision);
      }
    }
    // A truncated list may omit tenants. They keep their totals until their scans finish.
    const isTruncated = changes.length >= CHANGES_ON_HEAP_MAX;
    for (const count of isTruncated ? this.counts.values() : stale) this.recount(count);
  }

  private followKey(count: Count, key: string, revision: Revision): void {
    const { tenant, scan } = count;
    const change = addUsage(this.ofKey(tenant, key), this.ofKey(tenant, key, revision - 1), -1);
    count.total &&= addUsage(count.total, change);
    if (scan !== undefined) scan.sum = addUsage(scan.sum, change);
  }

  private recount(count: Count): void {
    const { store } = this;
    const { tenant } = count;
    const scan = { sum: NO_USAGE };
    count.scan = scan;
    const range = { ...rangeUnder(tenant.dataPrefix), revision: store.currentRevision };
    const pages = store.rangeStream(newRangeRequest(range), TENANT_SCAN_PAGE_BYTES);
    const readPage = (): void => {
      if (count.scan !== scan) return;
      pages.next((page) => {
        if (count.scan !== scan) return;
        // A compaction has passed the revision.
        if (isEtcdError(page)) return this.recount(count);
        for (const { key, value } of decodeRangeResponse(concatBytes(page.result.kvs)).kvs) {
          scan.sum = addUsage(scan.sum, usageOfKey(tenant, key, value.length));
        }
        if (page.last) {
          count.total = scan.sum;
          count.scan = undefined;
          for (const retry of count.waiting.splice(0)) retry();
        } else this.timers.after(0, readPage);
      });
    };
    this.timers.after(0, readPage);
  }
}
