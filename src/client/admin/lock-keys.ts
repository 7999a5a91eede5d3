// Recognizes the keys by which a session holds or awaits a lock:
//
//   NAME/LEASE                       a lock or an election; the lease ID is hexadecimal
//   NAME/read/ID, NAME/write/ID      a read-write lock
//   NAME/permits-N-ID                a semaphore

import { STORED_KEY } from './tenant-recovery.js';

export const READ_WRITE_KEY = /\/(read|write)\/\d{18,}$/;
export const SEMAPHORE_KEY = /\/permits-(\d+)-\d+$/;

/** `leaseId` is that of the key's lease. */
export function isLockKey(key: string, leaseId: bigint): boolean {
  return READ_WRITE_KEY.test(key) || SEMAPHORE_KEY.test(key) || isNamedAfter(key, leaseId);
}

/** A tenant knows its lease by another ID than root does (api/tenants/leases.ts). */
function isNamedAfter(key: string, leaseId: bigint): boolean {
  const tenantId = BigInt(`0x${STORED_KEY.exec(key)?.[2] ?? 0}`);
  const ownId = leaseId === tenantId ? leaseId : leaseId ^ tenantId;
  return key.endsWith(`/${ownId.toString(16)}`);
}
