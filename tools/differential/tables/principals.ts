// Every method, asked by everybody: principals with all kinds of tokens and permissions, and
// requests in all shapes (direct, in a transaction, in a nested one). What each may is for the real
// server to say; so nearly all rows expect `any` code.
//
// Who may not do something must hear the same words, and who may must change the same: root comes
// last, for only root changes users and members. Then all ask again while alarms are raised, which
// close the cluster to some before it asks who they are, and to others after; and once more when
// authentication is off, and nobody looks at tokens. Whole servers are this table's own while it
// runs.

import type { Literal } from '../literal.js';
import type { CallRow, Row, RowOptions, SessionRow, Table } from '../rows.js';

interface Principal {
  readonly name: string;
  readonly metadata: Readonly<Record<string, string>>;
  /** Logs in before it asks. */
  readonly user?: string;
  readonly isRoot?: boolean;
}

const READ = 0;
const WRITE = 1;
const READWRITE = 2;
const PASSWORD = 'pw';

type Permission = readonly [permType: number, key: string, rangeEnd?: string];

/** Users by name, each with a role of his own. */
const USERS: Readonly<Record<string, readonly Permission[]>> = {
  idle: [],
  onekey: [[READWRITE, 'p/k']],
  reader: [[READ, 'p/', 'p0']],
  writer: [[WRITE, 'p/', 'p0']],
  fromkey: [[READWRITE, 'p/k', '\x00']],
  twohalves: [
    [READWRITE, 'p/', 'p/k'],
    [READWRITE, 'p/k', 'p0'],
  ],
  twokinds: [
    [READ, 'p/', 'p/l'],
    [WRITE, 'p/k', 'p0'],
  ],
  everything: [[READWRITE, '\x00', '\x00']],
};

function user(name: string, more: Partial<Principal> = {}): Principal {
  return { name, user: name, metadata: { token: `$(${name}Token)` }, ...more };
}

const PRINCIPALS: readonly Principal[] = [
  { name: 'nobody', metadata: {} },
  { name: 'empty token', metadata: { token: '' } },
  { name: 'garbage', metadata: { token: 'garbage' } },
  { name: 'garbage of the right form', metadata: { token: 'abcdefghijklmnop.7' } },
  { name: 'a token with a letter more', metadata: { token: 'x$(rootToken)' } },
  { name: 'a token from before a new password', metadata: { token: '$(staleToken)' } },
  { name: 'a token of a deleted user', metadata: { token: '$(goneToken)' } },
  user('norole'),
  ...Object.keys(USERS).map((name) => user(name)),
  user('writer', {
    name: 'writer as bearer',
    metadata: { authorization: 'Bearer $(writerToken)' },
  }),
  user('writer', {
    name: 'writer with a bad token in front',
    metadata: { token: 'bad', authorization: '$(writerToken)' },
  }),
  user('deputy', { isRoot: true }),
  user('root', { isRoot: true }),
];

const add = (name: string): Row => ['add', 'Auth.UserAdd', { name, password: PASSWORD }, 'OK'];
const give = (name: string, role: string): Row => [
  'give',
  'Auth.UserGrantRole',
  { user: name, role },
  'OK',
];
const login = (name: string, password = PASSWORD): Row => [
  `${name} logs in`,
  'Auth.Authenticate',
  { name, password },
  'OK',
  { save: { [`${name}Token`]: 'token' } },
];
const root: RowOptions = { metadata: { token: '$(rootToken)' } };

const before: readonly Row[] = [
  ...['root', 'deputy', 'norole', 'stale', 'gone'].map(add),
  give('root', 'root'),
  give('deputy', 'root'),
  ...Object.entries(USERS).flatMap(([name, permissions]): Row[] => [
    add(name),
    ['role', 'Auth.RoleAdd', { name: `r-${name}` }, 'OK'],
    ...permissions.map(
      ([permType, key, rangeEnd = '']): Row => [
        'permit',
        'Auth.RoleGrantPermission',
        { name: `r-${name}`, perm: { permType, key, range_end: rangeEnd } },
        'OK',
      ],
    ),
    give(name, `r-${name}`),
  ]),
  ...['p/a', 'p/k', 'p/z', 'q'].map((key): Row => ['a key', 'KV.Put', { key, value: '1' }, 'OK']),
  ['a lease', 'Lease.LeaseGrant', { ID: 7801, TTL: 9000 }, 'OK'],
  ['its key', 'KV.Put', { key: 'p/leased', lease: 7801 }, 'OK'],
  ['one who leads', 'KV.Put', { key: 'p/seat/1', value: 'v' }, 'OK'],
  ['a lease without keys', 'Lease.LeaseGrant', { ID: 7802, TTL: 9000 }, 'OK'],
  ['enable', 'Auth.AuthEnable', {}, 'OK'],
  login('root'),
  login('stale'),
  login('gone'),
  ['a new password', 'Auth.UserChangePassword', { name: 'stale', password: 'other' }, 'OK', root],
  ['one less', 'Auth.UserDelete', { name: 'gone' }, 'OK', root],
];

const END = '\x00';
type KeyRange = readonly [name: string, key: string, rangeEnd: string];

/** Ranges that permissions meet in all ways: within, touching, beyond, open, inverted. */
const RANGES: readonly KeyRange[] = [
  ['one key', 'p/k', ''],
  ['another key', 'p/a', ''],
  ['a key elsewhere', 'q', ''],
  ['the prefix', 'p/', 'p0'],
  ['over the middle', 'p/j', 'p/l'],
  ['beyond the prefix', 'p/', 'p1'],
  ['from a key on', 'p/m', END],
  ['all', END, END],
  ['an inverted range', 'p/k', 'p/a'],
];

type Asked = readonly [name: string, method: string, request: Literal, options?: RowOptions];

/** The same operation by itself, in a transaction, and in one that lies in another. */
function inShapes(name: string, method: string, request: Literal): Asked[] {
  const field = { Range: 'request_range', Put: 'request_put', DeleteRange: 'request_delete_range' };
  const operation = { [field[method as keyof typeof field]]: request };
  const nested = { request_txn: { failure: [operation] } };
  return [
    [name, `KV.${method}`, request],
    [`${name}, in a txn`, 'KV.Txn', { success: [operation] }],
    [`${name}, in a nested txn`, 'KV.Txn', { success: [nested] }],
  ];
}

function overRange([name, key, rangeEnd]: KeyRange): Asked[] {
  const range = { key, range_end: rangeEnd };
  const read = { request_range: { key: 'p/k' } };
  return [
    ...inShapes(`read ${name}`, 'Range', { ...range, keys_only: true }),
    ...inShapes(`delete ${name}`, 'DeleteRange', { ...range, key: `${key}!` }),
    [`stream ${name}`, 'KV.RangeStream', range],
    [`compare ${name}`, 'KV.Txn', { compare: [{ ...range, version: 1 }], success: [read] }],
  ];
}

const keys: readonly Asked[] = [
  ...inShapes('put', 'Put', { key: 'p/k', value: '2' }),
  ...inShapes('put with the previous', 'Put', { key: 'p/k', value: '3', prev_kv: true }),
  ...inShapes('put elsewhere', 'Put', { key: 'q', value: '2' }),
  ...inShapes('put under a lease', 'Put', { key: 'p/k', lease: 7801 }),
  ...inShapes('put under no lease', 'Put', { key: 'p/k', lease: 7899 }),
  ...inShapes('delete with the previous', 'DeleteRange', { key: 'p/none', prev_kv: true }),
  ['a txn of nothing', 'KV.Txn', {}],
  ['a range without a key', 'KV.Range', {}],
  ['a compaction', 'KV.Compact', { revision: 1 }],
];

/** Each principal campaigns with its own value: an unchanged one would shift the revisions (D19). */
const rest = (value: string): readonly Asked[] => [
  ['a lease', 'Lease.LeaseGrant', { ID: 7803, TTL: 900 }],
  ['revoke it', 'Lease.LeaseRevoke', { ID: 7803 }],
  ['revoke none', 'Lease.LeaseRevoke', { ID: 7899 }],
  ['time', 'Lease.LeaseTimeToLive', { ID: 7801 }],
  ['time and keys', 'Lease.LeaseTimeToLive', { ID: 7801, keys: true }],
  ['time and no keys', 'Lease.LeaseTimeToLive', { ID: 7802, keys: true }],
  ['leases', 'Lease.LeaseLeases', {}],
  ['members', 'Cluster.MemberList', { linearizable: true }],
  ['a bad member', 'Cluster.MemberAdd', {}],
  ['remove no member', 'Cluster.MemberRemove', { ID: 77 }],
  ['update no member', 'Cluster.MemberUpdate', { ID: 77, peerURLs: ['http://127.0.9.1:1'] }],
  ['promote no member', 'Cluster.MemberPromote', { ID: 77 }],
  ['alarms', 'Maintenance.Alarm', {}],
  ['no alarm less', 'Maintenance.Alarm', { action: 2, memberID: 77, alarm: 1 }],
  ['status', 'Maintenance.Status', {}, { statusOnly: true }],
  ['hash', 'Maintenance.HashKV', {}, { statusOnly: true }],
  ['hash of all', 'Maintenance.Hash', {}, { statusOnly: true }],
  ['defragment', 'Maintenance.Defragment', {}],
  ['snapshot', 'Maintenance.Snapshot', {}, { statusOnly: true }],
  ['move the leader', 'Maintenance.MoveLeader', { targetID: 77 }],
  ['downgrade', 'Maintenance.Downgrade', { action: 0, version: '3.5' }],
  ['health', 'Health.Check', {}],
  ['health of all', 'Health.List', {}],
  ['auth status', 'Auth.AuthStatus', {}],
  ['log in', 'Auth.Authenticate', { name: 'norole', password: PASSWORD }, { statusOnly: true }],
  ['a user', 'Auth.UserGet', { name: 'reader' }],
  ['no user', 'Auth.UserGet', {}],
  ['users', 'Auth.UserList', {}],
  ['a role', 'Auth.RoleGet', { role: 'r-reader' }],
  ['roles', 'Auth.RoleList', {}],
  ['a new user', 'Auth.UserAdd', { name: 'new', password: PASSWORD }],
  ['a password', 'Auth.UserChangePassword', { name: 'new', password: 'other' }],
  ['a new role', 'Auth.RoleAdd', { name: 'new' }],
  ['permit', 'Auth.RoleGrantPermission', { name: 'new', perm: { key: 'n' } }],
  ['permit no more', 'Auth.RoleRevokePermission', { role: 'new', key: 'n' }],
  ['give', 'Auth.UserGrantRole', { user: 'new', role: 'new' }],
  ['take', 'Auth.UserRevokeRole', { name: 'new', role: 'new' }],
  ['delete the role', 'Auth.RoleDelete', { role: 'new' }],
  ['delete the user', 'Auth.UserDelete', { name: 'new' }],
  ['enable', 'Auth.AuthEnable', {}],
  ['lock', 'Lock.Lock', { name: 'p/lock', lease: 7802 }],
  ['unlock', 'Lock.Unlock', { key: 'p/lock/1e7a' }],
  ['campaign', 'Election.Campaign', { name: 'p/vote', lease: 7802, value }],
  ['leader', 'Election.Leader', { name: 'p/vote' }],
  [
    'proclaim',
    'Election.Proclaim',
    { leader: { name: 'p/vote', key: 'p/vote/1e7a', lease: 7802 } },
  ],
  ['resign', 'Election.Resign', { leader: { key: 'p/vote/1e7a', rev: 1, lease: 7802 } }],
];

function streams(metadata: Principal['metadata'], ranges: readonly KeyRange[]): SessionRow[] {
  const options = { metadata };
  return [
    ...ranges.map(
      ([name, key, rangeEnd]): SessionRow => ({
        name: `watch ${name}`,
        session: 'Watch.Watch',
        script: [{ send: { create_request: { key, range_end: rangeEnd } } }, { settles: true }],
        options,
      }),
    ),
    {
      name: 'observe',
      session: 'Election.Observe',
      script: [{ send: { name: 'p/seat' } }, { halfClose: true }, { settles: true }],
      options,
    },
    {
      name: 'watch the health',
      session: 'Health.Watch',
      script: [{ send: {} }, { halfClose: true }, { settles: true }],
      options,
    },
    ...[7801, 7802, 7899].map(
      (id): SessionRow => ({
        name: `keep lease ${id} alive`,
        session: 'Lease.LeaseKeepAlive',
        script: [{ send: { ID: id } }, { settles: true }],
        options,
      }),
    ),
  ];
}

/** A lease with a key goes with its key, so each has one of his own to ask for. */
function revocation({ name, metadata }: Principal): Row[] {
  return [
    ['a lease', 'Lease.LeaseGrant', { ID: 7804, TTL: 900 }, 'any', root],
    ['its key', 'KV.Put', { key: 'p/m', lease: 7804 }, 'any', root],
    [`${name}: revoke it with its key`, 'Lease.LeaseRevoke', { ID: 7804 }, 'any', { metadata }],
  ];
}

/** All that one principal asks about these ranges, and all the rest. */
export function asksOf(principal: Principal, ranges: readonly KeyRange[] = RANGES): Row[] {
  const { name, metadata } = principal;
  const calls = [...ranges.flatMap(overRange), ...keys, ...rest(name)].map(
    ([what, method, request, options]): CallRow => [
      `${name}: ${what}`,
      method,
      request,
      'any',
      { ...options, metadata },
    ],
  );
  const sessions = streams(metadata, ranges);
  return [
    ...calls,
    ...revocation(principal),
    ...sessions.map((row) => ({ ...row, name: `${name}: ${row.name}` })),
  ];
}

function rowsOf(principal: Principal): Row[] {
  const { name, metadata, isRoot } = principal;
  const disable: CallRow = [`${name}: disable`, 'Auth.AuthDisable', {}, 'any', { metadata }];
  return [
    ...(principal.user === undefined ? [] : [login(principal.user)]),
    ...asksOf(principal, RANGES),
    ...(isRoot === true ? [] : [disable]),
  ];
}

/** Raised for a member that there is not, so that no request of the others takes them back. */
const ALARMS = [
  ['no space', { memberID: 78, alarm: 1 }],
  ['corrupt', { memberID: 78, alarm: 2 }],
] as const;

/** An alarm does not look at ranges, so two will do. */
function rowsUnderAlarm([alarm, request]: (typeof ALARMS)[number]): Row[] {
  const asks = PRINCIPALS.flatMap((principal) =>
    asksOf({ ...principal, name: `${alarm}: ${principal.name}` }, RANGES.slice(0, 2)),
  );
  return [
    [alarm, 'Maintenance.Alarm', { action: 1, ...request }, 'OK', root],
    ...asks,
    [`${alarm} no more`, 'Maintenance.Alarm', { action: 2, ...request }, 'OK', root],
  ];
}

/** Tokens of all kinds but good ones, and one that was good; nobody may turn authentication on. */
function rowsWithoutAuth(): Row[] {
  const askers = PRINCIPALS.filter(({ user }) => user === undefined || user === 'root');
  return askers
    .flatMap((principal) =>
      asksOf({ ...principal, name: `off: ${principal.name}` }, RANGES.slice(0, 2)),
    )
    .filter((row) => !Array.isArray(row) || row[1] !== 'Auth.AuthEnable');
}

const names = ['root', 'deputy', 'norole', 'stale', ...Object.keys(USERS)];

export const principals: Table = {
  topic: 'principals',
  phase: 'after',
  rows: [
    ...before,
    ...PRINCIPALS.flatMap(rowsOf),
    ...ALARMS.flatMap(rowsUnderAlarm),
    ['disable', 'Auth.AuthDisable', {}, 'OK', root],
    ...rowsWithoutAuth(),
    ...names.map((name): Row => ['delete', 'Auth.UserDelete', { name }, 'OK']),
    ...Object.keys(USERS).map(
      (name): Row => ['delete', 'Auth.RoleDelete', { role: `r-${name}` }, 'OK'],
    ),
  ],
};
