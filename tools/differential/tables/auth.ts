// Auth: users, roles, permissions, tokens; off, on, and off again. The last table, for it changes
// who may do what; it leaves no user behind.

import { calls, type Row, type Table } from '../rows.js';

const root = { metadata: { token: '$(rootToken)' } };
const alice = { metadata: { token: '$(aliceToken)' } };
const bob = { metadata: { authorization: 'Bearer $(bobToken)' } };
const nobody = { metadata: { token: 'nonsense.1' } };
const READ = 0;
const WRITE = 1;
const READWRITE = 2;

/** bcrypt's hash of `hashed`, as members pass it on. */
const HASHED = 'JDJhJDA0JGFiY2RlZmdoaWprbG1ub3BxcnN0dXUzNjlMWWpKbGVnUWVHRDBDV3NqczU4ZkFTZVBLaldx';

/** Hashes that a client sends itself. */
const hashes: Row[] = [
  ...calls('Auth.UserAdd', {}, 'OK', [
    ['a hash for a new user', { name: 'ha', hashedPassword: HASHED }],
    ['a hash beside a password', { name: 'hb', password: 'x', hashedPassword: HASHED }],
    ['a password', { name: 'hc', password: 'x' }],
  ]),
  ...calls('Auth.UserChangePassword', {}, 'OK', [
    ['a hash in its place', { name: 'hc', hashedPassword: HASHED }],
    ['a hash that is none', { name: 'ha', hashedPassword: 'bm9uZQ==' }],
    ['a hash in no base64', { name: 'ha', hashedPassword: '!' }, 'Unknown'],
  ]),
];

const hashesAsked: Row[] = [
  ...calls('Auth.Authenticate', {}, 'any', [
    ['by a hash', { name: 'hc', password: 'hashed' }, 'OK'],
    ['by a hash that is none', { name: 'ha', password: 'hashed' }],
    ['by no hash', { name: 'ha' }],
    ['by a hash that was not wanted', { name: 'hb', password: 'hashed' }],
    ['by the password beside it', { name: 'hb', password: 'x' }, 'OK'],
  ]),
];

const off: Row[] = [
  ['status: off', 'Auth.AuthStatus', {}, 'OK'],
  ['no users', 'Auth.UserList', {}, 'OK'],
  ['no roles', 'Auth.RoleList', {}, 'OK'],
  ['enable without root', 'Auth.AuthEnable', {}, 'FailedPrecondition'],
  [
    'authenticate while off',
    'Auth.Authenticate',
    { name: 'root', password: 'x' },
    'FailedPrecondition',
  ],
  ['disable while off', 'Auth.AuthDisable', {}, 'OK'],
  ['add a user without name', 'Auth.UserAdd', { password: 'x' }, 'InvalidArgument'],
  ['add root', 'Auth.UserAdd', { name: 'root', password: 'rootpw' }, 'OK'],
  ['add root again', 'Auth.UserAdd', { name: 'root', password: 'x' }, 'FailedPrecondition'],
  ['enable: root lacks its role', 'Auth.AuthEnable', {}, 'FailedPrecondition'],
  ...calls('Auth.UserAdd', {}, 'OK', [
    ['add alice', { name: 'alice', password: 'alicepw' }],
    ['add bob', { name: 'bob', password: 'bobpw' }],
    ['add one without password', { name: 'cert', options: { no_password: true } }],
    ['add one with a password of 73 bytes', { name: 'long', password: 'p'.repeat(73) }, 'Unknown'],
  ]),
  ['users by name', 'Auth.UserList', {}, 'OK'],
  ...calls('Auth.UserGet', {}, 'FailedPrecondition', [
    ['get alice', { name: 'alice' }, 'OK'],
    ['get nobody', { name: 'nobody' }],
    ['get without name', {}],
  ]),
  ['delete nobody', 'Auth.UserDelete', { name: 'nobody' }, 'FailedPrecondition'],
  [
    'password of nobody',
    'Auth.UserChangePassword',
    { name: 'nobody', password: 'x' },
    'FailedPrecondition',
  ],
  ['new password of bob', 'Auth.UserChangePassword', { name: 'bob', password: 'bobpw2' }, 'OK'],
  ...hashes,
  ['add a role without name', 'Auth.RoleAdd', {}, 'InvalidArgument'],
  ['add role reader', 'Auth.RoleAdd', { name: 'reader' }, 'OK'],
  ['add role reader again', 'Auth.RoleAdd', { name: 'reader' }, 'FailedPrecondition'],
  ['add role writer', 'Auth.RoleAdd', { name: 'writer' }, 'OK'],
  ['get role root, which is not there', 'Auth.RoleGet', { role: 'root' }, 'FailedPrecondition'],
  ['get a role that is not there', 'Auth.RoleGet', { role: 'none' }, 'FailedPrecondition'],
  ['delete a role that is not there', 'Auth.RoleDelete', { role: 'none' }, 'FailedPrecondition'],
  ...calls('Auth.RoleGrantPermission', { name: 'reader' }, 'InvalidArgument', [
    ['grant without permission', {}],
    ['grant without key', { perm: { permType: READ } }],
    ['grant a bad interval', { perm: { key: 'b', range_end: 'a' } }],
  ]),
  ...calls('Auth.RoleGrantPermission', {}, 'OK', [
    ['grant to no role', { name: 'none', perm: { key: 'a' } }, 'FailedPrecondition'],
    ['reader reads u/', { name: 'reader', perm: { permType: READ, key: 'u/', range_end: 'u0' } }],
    [
      'reader reads all from x on',
      { name: 'reader', perm: { permType: READ, key: 'x', range_end: '\x00' } },
    ],
  ]),
  ...calls('Auth.RoleGrantPermission', { name: 'writer' }, 'OK', [
    ['writer writes one key', { perm: { permType: WRITE, key: 'u/w' } }],
    ['writer has an interval', { perm: { permType: READWRITE, key: 'u/d', range_end: 'u/g' } }],
    ['the same interval, only write', { perm: { permType: WRITE, key: 'u/d', range_end: 'u/g' } }],
  ]),
  ['get reader', 'Auth.RoleGet', { role: 'reader' }, 'OK'],
  ['get writer', 'Auth.RoleGet', { role: 'writer' }, 'OK'],
  [
    'revoke what was not granted',
    'Auth.RoleRevokePermission',
    { role: 'writer', key: 'u/w', range_end: 'u/x' },
    'FailedPrecondition',
  ],
  [
    'revoke of no role',
    'Auth.RoleRevokePermission',
    { role: 'none', key: 'u/w' },
    'FailedPrecondition',
  ],
  ...calls('Auth.UserGrantRole', {}, 'OK', [
    ['give alice reader', { user: 'alice', role: 'reader' }],
    ['give alice reader again', { user: 'alice', role: 'reader' }],
    ['give alice a role that is not there', { user: 'alice', role: 'none' }, 'FailedPrecondition'],
    ['give nobody a role', { user: 'nobody', role: 'reader' }, 'FailedPrecondition'],
    ['give bob writer', { user: 'bob', role: 'writer' }],
    ['give bob reader', { user: 'bob', role: 'reader' }],
  ]),
  ...calls('Auth.UserRevokeRole', {}, 'FailedPrecondition', [
    ['take reader from bob', { name: 'bob', role: 'reader' }, 'OK'],
    ['take it again', { name: 'bob', role: 'reader' }],
    ['take from nobody', { name: 'nobody', role: 'reader' }],
  ]),
  [
    'give root its role, which need not exist',
    'Auth.UserGrantRole',
    { user: 'root', role: 'root' },
    'OK',
  ],
  ['a key to read', 'KV.Put', { key: 'u/a', value: '1' }, 'OK'],
  ['a key to write', 'KV.Put', { key: 'u/w', value: '1' }, 'OK'],
  ['enable', 'Auth.AuthEnable', {}, 'OK'],
];

const on: Row[] = [
  ['status: on, nobody asks', 'Auth.AuthStatus', {}, 'OK'],
  ['status with a bad token', 'Auth.AuthStatus', {}, 'Unauthenticated', nobody],
  ...calls('Auth.Authenticate', {}, 'InvalidArgument', [
    ['wrong password', { name: 'root', password: 'x' }],
    ['unknown user', { name: 'nobody', password: 'x' }],
    ['no name', {}],
    ['user without password', { name: 'cert', password: 'x' }, 'Unknown'],
    ['bob by his old password', { name: 'bob', password: 'bobpw' }],
    ['root', { name: 'root', password: 'rootpw' }, 'OK', { save: { rootToken: 'token' } }],
    ['alice', { name: 'alice', password: 'alicepw' }, 'OK', { save: { aliceToken: 'token' } }],
    [
      'bob, with a bad token in hand',
      { name: 'bob', password: 'bobpw2' },
      'OK',
      { save: { bobToken: 'token' }, ...nobody },
    ],
  ]),
  ...hashesAsked,
  ['enable again, without user', 'Auth.AuthEnable', {}, 'InvalidArgument'],
  ['enable again', 'Auth.AuthEnable', {}, 'OK', root],
  ['no user: range', 'KV.Range', { key: 'u/a' }, 'InvalidArgument'],
  ['no user: range without key', 'KV.Range', {}, 'InvalidArgument'],
  ['no user: put', 'KV.Put', { key: 'u/a' }, 'InvalidArgument'],
  ['no user: a txn of nothing', 'KV.Txn', {}, 'OK'],
  ['no user: compact', 'KV.Compact', { revision: 1 }, 'InvalidArgument'],
  ['no user: members', 'Cluster.MemberList', {}, 'InvalidArgument'],
  ['no user: status', 'Maintenance.Status', {}, 'InvalidArgument'],
  ['no user: health', 'Health.Check', {}, 'OK'],
  ['bad token: range', 'KV.Range', { key: 'u/a' }, 'Unauthenticated', nobody],
  ['bad token: put', 'KV.Put', { key: 'u/a' }, 'Unauthenticated', nobody],
  ['root reads all', 'KV.Range', { key: 'u/', range_end: 'u0' }, 'OK', root],
  ['root writes', 'KV.Put', { key: 'u/b', value: '1' }, 'OK', root],
  ...calls('KV.Range', {}, 'OK', [
    ['alice reads hers', { key: 'u/', range_end: 'u0' }, 'OK', alice],
    ['alice reads one', { key: 'u/a' }, 'OK', alice],
    ['alice reads from x on', { key: 'xy', range_end: '\x00' }, 'OK', alice],
    ['alice reads too far', { key: 'u/', range_end: 'u1' }, 'PermissionDenied', alice],
    ['alice reads elsewhere', { key: 'v' }, 'PermissionDenied', alice],
    [
      'alice reads elsewhere, in the future',
      { key: 'v', revision: '$rev+9' },
      'PermissionDenied',
      alice,
    ],
  ]),
  ['alice streams', 'KV.RangeStream', { key: 'u/', range_end: 'u0' }, 'OK', alice],
  ['alice streams elsewhere', 'KV.RangeStream', { key: 'v' }, 'PermissionDenied', alice],
  ['alice writes', 'KV.Put', { key: 'u/a', value: 'x' }, 'PermissionDenied', alice],
  ['alice deletes', 'KV.DeleteRange', { key: 'u/a' }, 'PermissionDenied', alice],
  ['bob writes', 'KV.Put', { key: 'u/w', value: '2' }, 'OK', bob],
  [
    'bob writes and asks for the previous',
    'KV.Put',
    { key: 'u/w', value: '3', prev_kv: true },
    'PermissionDenied',
    bob,
  ],
  ['bob reads what he writes', 'KV.Range', { key: 'u/w' }, 'PermissionDenied', bob],
  ['bob deletes', 'KV.DeleteRange', { key: 'u/d', range_end: 'u/f' }, 'OK', bob],
  [
    'bob deletes with previous',
    'KV.DeleteRange',
    { key: 'u/d', prev_kv: true },
    'PermissionDenied',
    bob,
  ],
  ...calls('KV.Txn', {}, 'PermissionDenied', [
    [
      'bob: a txn that writes',
      { success: [{ request_put: { key: 'u/w', value: '4' } }] },
      'OK',
      bob,
    ],
    [
      'bob: a txn whose other branch he may not',
      { success: [{ request_put: { key: 'u/w' } }], failure: [{ request_put: { key: 'u/a' } }] },
      'PermissionDenied',
      bob,
    ],
    [
      'bob: a compare he may not',
      { compare: [{ key: 'u/w', version: 1 }], success: [{ request_put: { key: 'u/w' } }] },
      'PermissionDenied',
      bob,
    ],
    [
      'alice: a txn that reads',
      { compare: [{ key: 'u/a', version: 1 }], success: [{ request_range: { key: 'u/a' } }] },
      'OK',
      alice,
    ],
    [
      'alice: a nested write',
      { success: [{ request_txn: { success: [{ request_put: { key: 'u/a' } }] } }] },
      'PermissionDenied',
      alice,
    ],
  ]),
  ['alice: compact', 'KV.Compact', { revision: 1 }, 'PermissionDenied', alice],
  ['alice: members', 'Cluster.MemberList', {}, 'OK', alice],
  ['alice: status', 'Maintenance.Status', {}, 'OK', alice],
  ['alice: alarms', 'Maintenance.Alarm', {}, 'OK', alice],
  [
    'alice: set an alarm',
    'Maintenance.Alarm',
    { action: 1, memberID: 3, alarm: 1 },
    'PermissionDenied',
    alice,
  ],
  ['alice: hash', 'Maintenance.HashKV', {}, 'PermissionDenied', alice],
  ['alice: defragment', 'Maintenance.Defragment', {}, 'PermissionDenied', alice],
  ['alice: snapshot', 'Maintenance.Snapshot', {}, 'PermissionDenied', alice],
  [
    'alice: add a member',
    'Cluster.MemberAdd',
    { peerURLs: ['http://127.0.9.1:1'], isLearner: true },
    'PermissionDenied',
    alice,
  ],
  ['alice: add a bad member', 'Cluster.MemberAdd', {}, 'InvalidArgument', alice],
  ['alice gets herself', 'Auth.UserGet', { name: 'alice' }, 'OK', alice],
  ['alice gets bob', 'Auth.UserGet', { name: 'bob' }, 'PermissionDenied', alice],
  ['alice gets her role', 'Auth.RoleGet', { role: 'reader' }, 'OK', alice],
  ['alice gets another role', 'Auth.RoleGet', { role: 'writer' }, 'PermissionDenied', alice],
  ['alice gets no role', 'Auth.RoleGet', { role: 'none' }, 'PermissionDenied', alice],
  ['alice lists users', 'Auth.UserList', {}, 'PermissionDenied', alice],
  ['alice adds a user without name', 'Auth.UserAdd', {}, 'PermissionDenied', alice],
  ['alice grants a lease', 'Lease.LeaseGrant', { ID: 901, TTL: 900 }, 'OK', alice],
  ['bob attaches a key', 'KV.Put', { key: 'u/w', value: '5', lease: 901 }, 'OK', bob],
  ['alice revokes bob’s key', 'Lease.LeaseRevoke', { ID: 901 }, 'PermissionDenied', alice],
  ['alice sees the time', 'Lease.LeaseTimeToLive', { ID: 901 }, 'OK', alice],
  [
    'bob sees keys he may not read',
    'Lease.LeaseTimeToLive',
    { ID: 901, keys: true },
    'PermissionDenied',
    bob,
  ],
  ['bob revokes', 'Lease.LeaseRevoke', { ID: 901 }, 'OK', bob],
  ['delete root while on', 'Auth.UserDelete', { name: 'root' }, 'InvalidArgument', root],
  [
    'take root from root while on',
    'Auth.UserRevokeRole',
    { name: 'root', role: 'root' },
    'InvalidArgument',
    root,
  ],
  ['delete role root while on', 'Auth.RoleDelete', { role: 'root' }, 'InvalidArgument', root],
  ['delete alice', 'Auth.UserDelete', { name: 'alice' }, 'OK', root],
  ['alice’s token', 'KV.Range', { key: 'u/a' }, 'Unauthenticated', alice],
  ['delete role writer', 'Auth.RoleDelete', { role: 'writer' }, 'OK', root],
  ['bob lost it', 'Auth.UserGet', { name: 'bob' }, 'OK', root],
  ['status', 'Auth.AuthStatus', {}, 'OK', root],
  ['disable', 'Auth.AuthDisable', {}, 'OK', root],
];

const after: Row[] = [
  ['status after', 'Auth.AuthStatus', {}, 'OK'],
  ['anybody reads', 'KV.Range', { key: 'u/', range_end: 'u0' }, 'OK'],
  ...calls('Auth.UserDelete', {}, 'OK', [
    ['delete root', { name: 'root' }],
    ['delete bob', { name: 'bob' }],
    ['delete cert', { name: 'cert' }],
  ]),
  ...['ha', 'hb', 'hc'].map((name): Row => ['delete', 'Auth.UserDelete', { name }, 'OK']),
  ['delete role reader', 'Auth.RoleDelete', { role: 'reader' }, 'OK'],
  ['no users are left', 'Auth.UserList', {}, 'OK'],
  ['no roles are left', 'Auth.RoleList', {}, 'OK'],
];

export const auth: Table = { topic: 'auth', phase: 'after', rows: [...off, ...on, ...after] };
