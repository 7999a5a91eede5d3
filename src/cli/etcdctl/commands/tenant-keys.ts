// Checks that the stored keys of tenants, which root can write, will reach those tenants.

import { Code } from '../../../base/errors.js';
import { orphanReason, tenantPrefixesOf } from '../../../client/admin/tenant-recovery.js';
import { type Client, EtcdError } from '../../../client/client.js';
import type { Invocation } from '../invocation.js';

/** From Go etcd, and for a user without the root role. */
const UNLISTED: readonly number[] = [Code.unimplemented, Code.permissionDenied];

/** Why these keys must not be written. If the tenants cannot be listed, it only warns. */
export async function orphanObjection(
  call: Invocation,
  client: Client,
  records: readonly { readonly key: string }[],
): Promise<string | undefined> {
  const prefixes = tenantPrefixesOf(records);
  if (prefixes.length === 0) return undefined;
  try {
    const { tenants } = await client.rpc.tenant.tenantList({}, call.limit);
    return orphanReason(prefixes, tenants);
  } catch (error) {
    if (!(error instanceof EtcdError) || !UNLISTED.includes(error.code)) throw error;
    call.warn(
      `Warning: cannot check that a tenant sees the keys under ${prefixes.join(', ')}; that needs root and an etcd-ts member`,
    );
    return undefined;
  }
}
