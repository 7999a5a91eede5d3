// Checks that the stored keys of tenants, which root can write, will reach those tenants.

import { orphanReason, tenantPrefixesOf } from '../../client/admin/tenant-recovery.js';
import type { Gateway } from './gateway.js';

interface TenantList {
  readonly tenants?: { readonly name: string; readonly prefix: string }[];
}

export async function refuseOrphans(
  gateway: Gateway,
  records: readonly { readonly key: string }[],
  signal: AbortSignal,
): Promise<void> {
  const prefixes = tenantPrefixesOf(records);
  if (prefixes.length === 0) return;
  const { tenants = [] } = await gateway.call<TenantList>('tenant/list', {}, signal);
  const reason = orphanReason(prefixes, tenants);
  if (reason !== undefined) throw new Error(`Nothing was written: ${reason}.`);
}
