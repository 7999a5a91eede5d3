// Several lease renewals in one POST /leases between etcd-ts members.
//
// A header lists the leases, and the body has the first of them as usual. A leader that does not know
// the header renews only that one, and its response lacks the header with the results.

import type { LeaseId } from '../../base/units.js';

export const BATCH_IDS_HEADER = 'x-etcd-ts-leases';
export const BATCH_TTLS_HEADER = 'x-etcd-ts-lease-ttls';
/** Keeps the headers below 8 KiB and 4 KiB, the usual limits of proxies. */
export const BATCH_LEASES_MAX = 256;

/** The TTL in seconds; 0 if the lease does not exist; undefined if the renewal must be repeated. */
export type RenewalResult = number | undefined;

export function encodeIds(ids: readonly LeaseId[]): string {
  return ids.join();
}

export function parseIds(text: string): LeaseId[] | undefined {
  const items = text.split(',');
  const isValid = items.length <= BATCH_LEASES_MAX && items.every((id) => /^-?\d{1,19}$/.test(id));
  return isValid ? items.map(BigInt) : undefined;
}

export function encodeResults(results: readonly RenewalResult[]): string {
  return results.map((ttl) => ttl ?? '-').join();
}

export function parseResults(text: string): RenewalResult[] {
  return text.split(',').map((ttl) => (/^\d+$/.test(ttl) ? Number(ttl) : undefined));
}
