// The keys of tenants as root sees them: `__tenants/NAME/ID/keys/KEY`, and an owner key
// `__tenants/NAME/ID/leases/LEASE` on each lease (auth/tenants.ts).

import { keyText } from './bytes.js';

export interface TenantKey {
  readonly tenant: string;
  /** The key as the tenant sees it, or '' for an owner key. */
  readonly key: string;
  readonly isOwnerKey: boolean;
}

export interface KeyLabel {
  readonly tenant: string | undefined;
  readonly text: string;
}

const STORED = /^__tenants\/([A-Za-z0-9][\w.-]{0,62})\/[0-7][0-9a-f]{15}\/(keys\/|leases\/|$)/;

/** Also takes a prefix that includes the tenant's ID. */
export function parseTenantKey(stored: string): TenantKey | undefined {
  const [prefix, tenant, folder] = STORED.exec(stored) ?? [];
  if (prefix === undefined) return undefined;
  const isOwnerKey = folder === 'leases/';
  const key = isOwnerKey ? '' : stored.slice(prefix.length);
  return { tenant, key, isOwnerKey };
}

/** Shows a key from `offset` on. If that part includes a tenant's ID, its name replaces the prefix. */
export function keyLabel(stored: string, offset = 0): KeyLabel {
  const parsed = parseTenantKey(stored);
  if (parsed === undefined || offset > `__tenants/${parsed.tenant}/`.length)
    return { tenant: undefined, text: keyText(stored.slice(offset)) };
  return { tenant: parsed.tenant, text: parsed.isOwnerKey ? '(lease owner)' : keyText(parsed.key) };
}

/** `tenant shop: /color`, where there can be no markup. */
export function keyLabelText(stored: string, offset = 0): string {
  const { tenant, text } = keyLabel(stored, offset);
  return tenant === undefined ? text : `tenant ${tenant}${text && `: ${text}`}`;
}
