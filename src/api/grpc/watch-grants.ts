// What the watchers of one stream rely on, where tenants are concerned.
//
// etcd authorizes a watcher once, when it is created. A watcher that can see a tenant's keys is
// authorized again after every change of users or roles, however its stream was opened.

import { rangeUnder, TENANTS_PREFIX } from '../../auth/tenants.js';
import { isEtcdError } from '../../base/errors.js';
import type { Share } from '../../rpc/share.js';
import type { State } from '../../server/state/state.js';

export interface WatchGrant {
  readonly username: string;
  readonly key: string;
  readonly rangeEnd: string;
  /** The data prefix of the user's tenant, and the tenant's share of the memory for watchers. */
  readonly tenant: { readonly dataPrefix: string; readonly share: Share } | undefined;
}

const TENANT_KEYS = rangeUnder(TENANTS_PREFIX);

export function coversTenantKeys(key: string, rangeEnd: string): boolean {
  if (rangeEnd === '') return key.startsWith(TENANTS_PREFIX);
  return key < TENANT_KEYS.rangeEnd && (rangeEnd === '\0' || rangeEnd > TENANT_KEYS.key);
}

export function isRevoked({ auth, tenants }: State, grant: WatchGrant): boolean {
  const { username, key, rangeEnd } = grant;
  if (grant.tenant !== undefined) {
    const current = tenants.ofUser(username);
    if (isEtcdError(current) || current?.dataPrefix !== grant.tenant.dataPrefix) return true;
  } else if (!tenants.areEnforced) return false;
  const who = { username, authRevision: auth.revision };
  return auth.keyRefusal(who, 'read', key, rangeEnd) !== undefined;
}
