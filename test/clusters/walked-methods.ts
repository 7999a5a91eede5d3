// What the walk knows about each gRPC method: who may call it, and which requests to send. The
// access column is written by hand, so that it checks the server's own table.

import { checkMessage } from '../../src/client/calls/raw-requests.js';
import type { MethodDescription } from '../../src/wire/description.js';

/** `valid or no token`: only a token that is sent is checked. */
export type Access = 'anyone' | 'valid or no token' | 'login' | 'root or tenant' | 'root';

export interface MethodRow {
  readonly access: Access;
  /** `name` is a new key that the user may access. For the largest request, it is very long. */
  readonly request?: (name: string) => object;
  /** The largest request, where a long name does not make it. */
  readonly largest?: () => object;
  /** Requests with large responses. */
  readonly greedy?: readonly object[];
}

/** Root and the tenant each have a value of 1 MB, a lease with 1 MB of key names, and a leader. */
export const STORED = { big: 'k/big', leased: 'k/leased/', lease: 7n, election: 'k/boss' };
/** A user and a role with 1 MB of roles and permissions. */
export const WIDE = 'wide';

const UNKNOWN_ID = { id: 1n };
const ALL = { key: 'k/', rangeEnd: 'k0' };
const BIG = { key: STORED.big };
const byKey = (key: string) => ({ key });
const byName = (name: string) => ({ name });
const byRole = (role: string) => ({ role });
const byLeader = (name: string) => ({ leader: { name, key: name, rev: 1, lease: 1n } });
const tenantUser = (user: string) => ({ name: 'absent', user });

function nested(levels: number, width: number, leaf: object): object {
  const item = levels === 1 ? leaf : { requestTxn: nested(levels - 1, width, leaf) };
  return { success: Array(width).fill(item) };
}

export function methodRows(peerUrl: string): Readonly<Record<string, MethodRow>> {
  return {
    'KV/Range': { access: 'login', request: byKey, greedy: [BIG, { ...ALL, serializable: true }] },
    'KV/RangeStream': { access: 'login', request: byKey, greedy: [ALL] },
    'KV/Put': { access: 'login', request: byKey },
    'KV/DeleteRange': { access: 'login', request: byKey },
    'KV/Txn': {
      access: 'login',
      request: (key) => ({ success: [{ requestPut: { key } }] }),
      largest: () => nested(2, 64, { requestRange: { key: 'k/'.padEnd(340, 'a') } }),
      greedy: [
        nested(1, 1, { requestRange: BIG }),
        { success: [{ requestRange: BIG }, { requestPut: { key: 'k/small' } }] },
      ],
    },
    // It has no effect for a tenant.
    'KV/Compact': { access: 'root or tenant', request: () => ({ revision: 1 }) },
    'Watch/Watch': {
      access: 'login',
      request: (key) => ({ createRequest: { key } }),
      greedy: [{ createRequest: { ...BIG, startRevision: 2 } }],
    },
    'Lease/LeaseGrant': { access: 'login', request: () => ({ ttl: 3600 }) },
    'Lease/LeaseRevoke': { access: 'login', request: () => UNKNOWN_ID },
    'Lease/LeaseKeepAlive': { access: 'login', request: () => ({ id: STORED.lease }) },
    'Lease/LeaseTimeToLive': {
      access: 'login',
      request: () => ({ id: STORED.lease }),
      greedy: [{ id: STORED.lease, keys: true }],
    },
    // The user may not read the keys on the lease of the tenant.
    'Lease/LeaseLeases': { access: 'root or tenant' },
    // The member's own URL is taken, so the membership never changes.
    'Cluster/MemberAdd': {
      access: 'root',
      request: () => ({ peerUrls: [peerUrl], isLearner: true }),
      largest: () => ({ peerUrls: Array(55_000).fill(peerUrl), isLearner: true }),
    },
    'Cluster/MemberRemove': { access: 'root', request: () => UNKNOWN_ID },
    'Cluster/MemberUpdate': {
      access: 'root',
      request: () => ({ ...UNKNOWN_ID, peerUrls: [peerUrl] }),
      largest: () => ({ ...UNKNOWN_ID, peerUrls: Array(55_000).fill(peerUrl) }),
    },
    'Cluster/MemberList': { access: 'login' },
    'Cluster/MemberPromote': { access: 'root', request: () => UNKNOWN_ID },
    'Maintenance/Alarm': { access: 'root', request: () => ({ action: 2, memberId: 1n, alarm: 1 }) },
    'Maintenance/Status': { access: 'login' },
    'Maintenance/Defragment': { access: 'root' },
    'Maintenance/Hash': { access: 'root' },
    'Maintenance/HashKV': { access: 'root' },
    'Maintenance/Snapshot': { access: 'root', greedy: [{}] },
    'Maintenance/MoveLeader': { access: 'root', request: () => ({ targetId: 1n }) },
    'Maintenance/Downgrade': { access: 'root', request: (version) => ({ version }) },
    'Auth/AuthEnable': { access: 'root' },
    // It fails for root too, because a tenant has a user.
    'Auth/AuthDisable': { access: 'root' },
    'Auth/AuthStatus': { access: 'valid or no token' },
    'Auth/Authenticate': { access: 'anyone', request: (name) => ({ name, password: 'wrong' }) },
    'Auth/UserAdd': { access: 'root', request: (name) => ({ name, password: 'p' }) },
    'Auth/UserGet': { access: 'root', request: byName, greedy: [{ name: WIDE }] },
    'Auth/UserList': { access: 'root', greedy: [{}] },
    'Auth/UserDelete': { access: 'root', request: byName },
    'Auth/UserChangePassword': { access: 'root', request: (name) => ({ name, password: 'p' }) },
    'Auth/UserGrantRole': { access: 'root', request: (user) => ({ user, role: 'app' }) },
    'Auth/UserRevokeRole': { access: 'root', request: (name) => ({ name, role: 'app' }) },
    'Auth/RoleAdd': { access: 'root', request: byName },
    'Auth/RoleGet': { access: 'root', request: byRole, greedy: [{ role: WIDE }] },
    'Auth/RoleList': { access: 'root', greedy: [{}] },
    'Auth/RoleDelete': { access: 'root', request: byRole },
    'Auth/RoleGrantPermission': {
      access: 'root',
      request: (key) => ({ name: 'absent', perm: { key } }),
    },
    'Auth/RoleRevokePermission': { access: 'root', request: (key) => ({ role: 'app', key }) },
    'Health/Check': { access: 'anyone', request: (service) => ({ service }) },
    'Health/Watch': { access: 'anyone', request: (service) => ({ service }) },
    'Health/List': { access: 'anyone' },
    'Election/Campaign': { access: 'login', request: (name) => ({ name, lease: STORED.lease }) },
    'Election/Proclaim': {
      access: 'login',
      request: (name) => ({ ...byLeader('k/absent'), value: name }),
    },
    'Election/Leader': { access: 'login', request: byName, greedy: [{ name: STORED.election }] },
    'Election/Observe': {
      access: 'login',
      request: () => ({ name: STORED.election }),
      greedy: [{ name: STORED.election }],
    },
    'Election/Resign': { access: 'login', request: (name) => byLeader(name.slice(0, 700_000)) },
    'Lock/Lock': { access: 'login', request: (name) => ({ name, lease: STORED.lease }) },
    'Lock/Unlock': { access: 'login', request: byKey },
    'Counter/Increment': { access: 'login', request: (key) => ({ key, delta: 1n }) },
    'Sasl/Mechanisms': { access: 'anyone' },
    'Sasl/Step': { access: 'anyone', request: (data) => ({ mechanism: 'OAUTHBEARER', data }) },
    'Tenant/TenantAdd': { access: 'root', request: byName },
    'Tenant/TenantUpdate': { access: 'root', request: byName },
    'Tenant/TenantGet': { access: 'root', request: byName },
    'Tenant/TenantList': { access: 'root' },
    'Tenant/TenantDelete': { access: 'root', request: byName },
    'Tenant/TenantAddUser': { access: 'root', request: tenantUser },
    'Tenant/TenantAddReader': { access: 'root', request: tenantUser },
    'Tenant/TenantRestore': { access: 'root', request: byName },
    'Tenant/TenantRemoveUser': { access: 'root', request: tenantUser },
    'Traffic/Top': { access: 'root' },
    'Usage/KeyUsage': {
      access: 'login',
      request: (prefix) => ({ prefix, depth: 1 }),
      greedy: [{ prefix: STORED.leased, depth: 16, limit: 10_000, top: 100 }],
    },
  };
}

/** `KV/Range` */
export function nameOf({ path }: MethodDescription): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

export function encodeRequest(method: MethodDescription, fields: object = {}): Uint8Array {
  return method.request.encode(checkMessage(method.request, fields, method.name));
}
