// How stored records appear to the clients of a tenant. The store applies it while it encodes a
// response (mvcc/record-translation.ts), so a tenant's read costs what it costs any other user.

import type { LeaseId } from './units.js';

export interface KeySpace {
  /** Every stored key starts with it. Responses omit it. */
  readonly prefix: string;
  /** Translates a lease ID in either direction, and preserves 0. */
  readonly lease: (id: LeaseId) => LeaseId;
}

/** The v2 API stores each node at this prefix plus its path. */
export const V2_PREFIX = '/_etcd/v2';
/** `etcdctl copy-v2` writes this hidden node first. No v2 key is served while it exists. */
export const V2_COPYING_KEY = `${V2_PREFIX}/_copy-v2-unfinished`;
/** The last transaction of the copy replaces it with this one, whose value is the last v2 index copied. */
export const V2_COPIED_KEY = `${V2_PREFIX}/_copy-v2-complete`;
