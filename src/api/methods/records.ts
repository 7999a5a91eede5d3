// One record per gRPC method, with all that a member and the proxy know about it besides its handler.
// The compiler requires one for every method in proto/. rules.ts explains the fields.

import { isReadOnlyTxn } from '../../mvcc/transaction.js';
import type { MethodDescription } from '../../wire/description.js';
import { AlarmAction } from '../../wire/gen/etcdserverpb.js';
import type { MethodTypes } from '../../wire/gen/method-types.js';
import { EXTENSION_SERVICES, SERVICES } from '../../wire/gen/services.js';
import {
  DELETE_KEYS,
  INCREMENT_KEYS,
  LEASE_KEYS,
  PUT_KEYS,
  RANGE_KEYS,
  RANGE_STREAM_KEYS,
  TRAFFIC_KEYS,
  TXN_KEYS,
  USAGE_KEYS,
} from './key-rules.js';
import { deleteText, putText, rangeText, txnText } from '../../wire/request-text.js';
import type { MethodName, Rules, RulesOf } from './rules.js';

/** Permissions name stored keys. For a tenant's locks and elections, the inner calls are translated. */
const VERBATIM = { keys: 'verbatim', tenant: 'unchanged' } as const;

const RULES = {
  'KV.Range': {
    access: 'keys',
    backpressure: 'handler',
    audit: ['key', 'range_end', 'revision'],
    changesNothing: true,
    keys: RANGE_KEYS,
    tenant: 'translated',
    learner: { serves: ({ serializable }) => serializable },
    whenUnavailable: 'unavailable',
    logText: rangeText,
  },
  'KV.RangeStream': {
    access: 'keys',
    backpressure: 'handler',
    audit: ['key', 'range_end', 'revision'],
    keys: RANGE_STREAM_KEYS,
    tenant: 'translated',
    isFinite: true,
  },
  'KV.Put': {
    access: 'entry',
    backpressure: 'handler',
    audit: ['key', 'lease'],
    keys: PUT_KEYS,
    tenant: 'custom',
    logText: putText,
  },
  'KV.DeleteRange': {
    access: 'entry',
    backpressure: 'handler',
    audit: ['key', 'range_end'],
    keys: DELETE_KEYS,
    tenant: 'translated',
    logText: deleteText,
  },
  'KV.Txn': {
    access: 'entry',
    backpressure: 'handler',
    audit: ['key', 'range_end', 'lease', 'revision'],
    changesNothing: { when: isReadOnlyTxn },
    keys: TXN_KEYS,
    tenant: 'custom',
    logText: txnText,
  },
  // Tenants may call it too, without effect.
  'KV.Compact': {
    access: 'late root',
    backpressure: 'none',
    audit: ['revision'],
    tenant: 'custom',
    clearsProxyCache: true,
  },

  'Watch.Watch': {
    access: 'keys',
    backpressure: 'handler',
    audit: ['key', 'range_end', 'start_revision'],
    keys: 'handler',
    tenant: 'custom',
  },

  'Lease.LeaseGrant': {
    access: 'late user',
    backpressure: 'none',
    audit: ['ID', 'TTL'],
    createdId: ({ id }) => id,
    tenant: 'custom',
  },
  'Lease.LeaseRevoke': { access: 'user', backpressure: 'none', audit: ['ID'], tenant: 'custom' },
  'Lease.LeaseKeepAlive': {
    access: 'keys',
    backpressure: 'handler',
    audit: ['ID'],
    tenant: 'custom',
  },
  'Lease.LeaseTimeToLive': {
    access: 'credential',
    backpressure: 'handler',
    audit: ['ID'],
    changesNothing: true,
    keys: LEASE_KEYS,
    tenant: 'custom',
    whenUnavailable: 'unavailable',
  },
  'Lease.LeaseLeases': {
    access: 'keys',
    backpressure: 'handler',
    audit: [],
    changesNothing: true,
    tenant: 'custom',
  },

  'Cluster.MemberAdd': {
    access: 'late root',
    backpressure: 'none',
    audit: ['peerURLs', 'isLearner'],
    createdId: ({ member }) => member?.id,
  },
  'Cluster.MemberRemove': { access: 'root', backpressure: 'none', audit: ['ID'] },
  'Cluster.MemberUpdate': { access: 'root', backpressure: 'none', audit: ['ID', 'peerURLs'] },
  // Clients probe a member's health with it.
  'Cluster.MemberList': {
    access: 'late credential',
    backpressure: 'none',
    audit: [],
    changesNothing: true,
    skipsRateLimit: true,
    whenUnavailable: 'serves',
  },
  'Cluster.MemberPromote': { access: 'root', backpressure: 'none', audit: ['ID'] },

  // It needs root, unless it only lists the alarms.
  'Maintenance.Alarm': {
    access: 'late credential',
    backpressure: 'none',
    audit: ['action', 'memberID', 'alarm'],
    changesNothing: { when: ({ action }) => action === AlarmAction.get },
  },
  'Maintenance.Status': {
    access: 'credential',
    backpressure: 'none',
    audit: [],
    changesNothing: true,
    learner: 'serves',
    whenUnavailable: 'serves',
  },
  'Maintenance.Defragment': { access: 'root', backpressure: 'none', audit: [] },
  'Maintenance.Hash': { access: 'root', backpressure: 'none', audit: [], changesNothing: true },
  'Maintenance.HashKV': {
    access: 'root',
    backpressure: 'none',
    audit: ['revision'],
    changesNothing: true,
  },
  'Maintenance.Snapshot': {
    access: 'root',
    backpressure: 'handler',
    audit: [],
    isFinite: true,
    learner: 'serves',
    whenUnavailable: 'serves',
  },
  'Maintenance.MoveLeader': { access: 'root', backpressure: 'none', audit: ['targetID'] },
  'Maintenance.Downgrade': { access: 'root', backpressure: 'none', audit: ['action', 'version'] },

  'Auth.AuthEnable': { access: 'entry', backpressure: 'none', audit: [] },
  'Auth.AuthDisable': { access: 'entry', backpressure: 'none', audit: [] },
  'Auth.AuthStatus': { access: 'entry', backpressure: 'none', audit: [], changesNothing: true },
  'Auth.Authenticate': {
    access: 'nothing',
    backpressure: 'none',
    audit: ['name'],
    changesNothing: true,
    whenUnavailable: 'unavailable',
  },
  'Auth.UserAdd': { access: 'entry', backpressure: 'none', audit: ['name'] },
  'Auth.UserGet': { access: 'entry', backpressure: 'wait', audit: ['name'], changesNothing: true },
  'Auth.UserList': { access: 'entry', backpressure: 'wait', audit: [], changesNothing: true },
  'Auth.UserDelete': { access: 'entry', backpressure: 'none', audit: ['name'] },
  'Auth.UserChangePassword': { access: 'entry', backpressure: 'none', audit: ['name'] },
  'Auth.UserGrantRole': { access: 'entry', backpressure: 'none', audit: ['user', 'role'] },
  'Auth.UserRevokeRole': { access: 'entry', backpressure: 'none', audit: ['name', 'role'] },
  'Auth.RoleAdd': { access: 'entry', backpressure: 'none', audit: ['name'] },
  'Auth.RoleGet': {
    access: 'entry',
    backpressure: 'wait',
    audit: ['role'],
    changesNothing: true,
    ...VERBATIM,
  },
  'Auth.RoleList': { access: 'entry', backpressure: 'wait', audit: [], changesNothing: true },
  'Auth.RoleDelete': { access: 'entry', backpressure: 'none', audit: ['role'] },
  'Auth.RoleGrantPermission': {
    access: 'entry',
    backpressure: 'none',
    audit: ['name', 'permType', 'key', 'range_end'],
    ...VERBATIM,
  },
  'Auth.RoleRevokePermission': {
    access: 'entry',
    backpressure: 'none',
    audit: ['role', 'key', 'range_end'],
    ...VERBATIM,
  },

  'Lock.Lock': {
    access: 'calls',
    backpressure: 'none',
    audit: ['name', 'lease'],
    waitsForOthers: true,
    ...VERBATIM,
  },
  'Lock.Unlock': { access: 'calls', backpressure: 'none', audit: ['key'], ...VERBATIM },

  'Election.Campaign': {
    access: 'calls',
    backpressure: 'none',
    audit: ['name', 'lease'],
    waitsForOthers: true,
    ...VERBATIM,
  },
  'Election.Proclaim': {
    access: 'calls',
    backpressure: 'none',
    audit: ['name', 'key', 'lease'],
    ...VERBATIM,
  },
  'Election.Leader': {
    access: 'calls',
    backpressure: 'wait',
    audit: ['name'],
    changesNothing: true,
    ...VERBATIM,
  },
  'Election.Observe': { access: 'calls', backpressure: 'handler', audit: ['name'], ...VERBATIM },
  'Election.Resign': {
    access: 'calls',
    backpressure: 'none',
    audit: ['name', 'key', 'lease'],
    ...VERBATIM,
  },

  'Health.Check': {
    access: 'nothing',
    backpressure: 'none',
    audit: 'no line',
    changesNothing: true,
    whenUnavailable: 'serves',
  },
  'Health.List': {
    access: 'nothing',
    backpressure: 'none',
    audit: 'no line',
    changesNothing: true,
    whenUnavailable: 'serves',
  },
  'Health.Watch': {
    access: 'nothing',
    backpressure: 'handler',
    audit: 'no line',
    whenUnavailable: 'serves',
  },

  'Counter.Increment': {
    access: 'user',
    backpressure: 'none',
    audit: ['key'],
    keys: INCREMENT_KEYS,
    tenant: 'custom',
  },

  // Its handler looks up the caller's tenant.
  'Usage.KeyUsage': {
    access: 'credential',
    backpressure: 'handler',
    audit: ['prefix'],
    changesNothing: true,
    keys: USAGE_KEYS,
    tenant: 'unchanged',
  },

  'Traffic.Top': {
    access: 'root',
    backpressure: 'wait',
    audit: [],
    changesNothing: true,
    keys: TRAFFIC_KEYS,
    tenant: 'unchanged',
    learner: 'serves',
    whenUnavailable: 'serves',
  },

  'Tenant.TenantAdd': {
    access: 'root',
    backpressure: 'wait',
    audit: ['name', 'max_bytes', 'max_keys', 'max_rps'],
  },
  'Tenant.TenantUpdate': {
    access: 'root',
    backpressure: 'none',
    audit: ['name', 'max_bytes', 'max_keys', 'max_rps'],
  },
  'Tenant.TenantGet': {
    access: 'root',
    backpressure: 'wait',
    audit: ['name'],
    changesNothing: true,
  },
  'Tenant.TenantList': { access: 'root', backpressure: 'wait', audit: [], changesNothing: true },
  'Tenant.TenantDelete': { access: 'root', backpressure: 'none', audit: ['name'] },
  'Tenant.TenantAddUser': { access: 'root', backpressure: 'wait', audit: ['name', 'user'] },
  'Tenant.TenantRemoveUser': { access: 'root', backpressure: 'none', audit: ['name', 'user'] },
  'Tenant.TenantAddReader': { access: 'root', backpressure: 'wait', audit: ['name', 'user'] },
  'Tenant.TenantRestore': {
    access: 'root',
    backpressure: 'wait',
    audit: ['name', 'max_bytes', 'max_keys', 'max_rps', 'tenant_id'],
  },

  'Sasl.Mechanisms': { access: 'nothing', backpressure: 'none', audit: [], changesNothing: true },
  'Sasl.Step': {
    access: 'nothing',
    backpressure: 'none',
    audit: ['mechanism'],
    changesNothing: true,
  },
} satisfies { readonly [Name in MethodName]: RulesOf<MethodTypes[Name]> };

/** The names of the methods that have these rules. */
export type MethodsWith<Some extends Partial<Rules>> = {
  [Name in keyof typeof RULES]: (typeof RULES)[Name] extends Some ? Name : never;
}[keyof typeof RULES];

export interface MethodRecord extends MethodDescription, Rules {
  readonly name: MethodName;
  /** It is neither an extension nor part of the Lock and Election services. */
  readonly isCore: boolean;
}

export const RECORDS: readonly MethodRecord[] = [...SERVICES, ...EXTENSION_SERVICES].flatMap(
  (service) =>
    service.methods.map((method) => {
      // The names and the descriptions are generated from the same schema.
      const name = `${service.name.split('.').at(-1)}.${method.name}` as MethodName;
      const rules: Rules = RULES[name];
      const isCore = SERVICES.includes(service) && rules.access !== 'calls';
      return { ...method, ...rules, name, isCore };
    }),
);

const BY_PATH = new Map(RECORDS.map((record) => [record.path, record]));

/** A hot path looks up its record once, when its method is registered. */
export function recordOf(path: string): MethodRecord | undefined {
  return BY_PATH.get(path);
}
