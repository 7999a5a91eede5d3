// Maintenance, Cluster and Health of a single member: status, alarms, hashes, downgrade, members.
// Two rows that would end the real server's process are missing on purpose (docs/reference/DIFFERENCES.md).

import type { Row, SessionRow, Table } from '../rows.js';

const NOSPACE = 1;
const CORRUPT = 2;
const GET = 0;
const ACTIVATE = 1;
const DEACTIVATE = 2;

const status: Row[] = [
  ['status', 'Maintenance.Status', {}, 'OK', { save: { self: 'header.member_id' } }],
  ['members', 'Cluster.MemberList', {}, 'OK'],
  ['members, linearizable', 'Cluster.MemberList', { linearizable: true }, 'OK'],
  ['hash of the database', 'Maintenance.Hash', {}, 'OK'],
  ['hash of the keys', 'Maintenance.HashKV', {}, 'OK'],
  ['defragment: an answer without header', 'Maintenance.Defragment', {}, 'OK'],
  ['hash of the keys after it', 'Maintenance.HashKV', {}, 'OK'],
  ['a snapshot stream', 'Maintenance.Snapshot', {}, 'OK'],
  ['lead on', 'Maintenance.MoveLeader', { targetID: '$self' }, 'OK'],
  ['lead nobody', 'Maintenance.MoveLeader', {}, 'FailedPrecondition'],
  ['lead a stranger', 'Maintenance.MoveLeader', { targetID: 77 }, 'FailedPrecondition'],
];

const downgrade: Row[] = [
  ['validate nothing', 'Maintenance.Downgrade', {}, 'InvalidArgument'],
  ['validate words', 'Maintenance.Downgrade', { version: 'three' }, 'InvalidArgument'],
  ['validate one number', 'Maintenance.Downgrade', { version: '3' }, 'InvalidArgument'],
  ['validate a leading v', 'Maintenance.Downgrade', { version: 'v3.6.0' }, 'InvalidArgument'],
  ['validate the same version', 'Maintenance.Downgrade', { version: '3.7.0' }, 'InvalidArgument'],
  ['validate two below', 'Maintenance.Downgrade', { version: '3.5.0' }, 'InvalidArgument'],
  ['validate above', 'Maintenance.Downgrade', { version: '3.8.0' }, 'InvalidArgument'],
  ['validate another major', 'Maintenance.Downgrade', { version: '2.6.0' }, 'InvalidArgument'],
  ['validate one below', 'Maintenance.Downgrade', { version: '3.6.0' }, 'OK'],
  ['validate one below, short', 'Maintenance.Downgrade', { version: '3.6' }, 'OK'],
  ['validate one below, with a patch', 'Maintenance.Downgrade', { version: '3.6.9' }, 'OK'],
  ['validate a pre-release', 'Maintenance.Downgrade', { version: '3.6.0-rc.1' }, 'OK'],
  ['enable two below', 'Maintenance.Downgrade', { action: 1, version: '3.5.0' }, 'InvalidArgument'],
  ['enable nothing', 'Maintenance.Downgrade', { action: 1 }, 'InvalidArgument'],
  ['cancel none', 'Maintenance.Downgrade', { action: 2 }, 'OK'],
  ['unknown action', 'Maintenance.Downgrade', { action: 7, version: '3.6.0' }, 'Unknown'],
];

const alarms: Row[] = [
  ['no alarm', 'Maintenance.Alarm', { action: GET }, 'OK'],
  ['activate none', 'Maintenance.Alarm', { action: ACTIVATE, memberID: 6 }, 'OK'],
  [
    'activate an unknown kind',
    'Maintenance.Alarm',
    { action: ACTIVATE, memberID: 6, alarm: 9 },
    'OK',
  ],
  ['status names it', 'Maintenance.Status', {}, 'OK'],
  [
    'deactivate the unknown kind',
    'Maintenance.Alarm',
    { action: DEACTIVATE, memberID: 6, alarm: 9 },
    'OK',
  ],
  [
    'no space at a stranger',
    'Maintenance.Alarm',
    { action: ACTIVATE, memberID: 6, alarm: NOSPACE },
    'OK',
  ],
  ['the same again', 'Maintenance.Alarm', { action: ACTIVATE, memberID: 6, alarm: NOSPACE }, 'OK'],
  ['no space at member 0', 'Maintenance.Alarm', { action: ACTIVATE, alarm: NOSPACE }, 'OK'],
  ['all alarms', 'Maintenance.Alarm', { action: GET }, 'OK'],
  ['only no space', 'Maintenance.Alarm', { action: GET, alarm: NOSPACE }, 'OK'],
  ['only corrupt', 'Maintenance.Alarm', { action: GET, alarm: CORRUPT }, 'OK'],
  ['status names both', 'Maintenance.Status', {}, 'OK'],
  ['no space: put', 'KV.Put', { key: 'm/a', value: '1' }, 'ResourceExhausted'],
  ['no space: put without key', 'KV.Put', {}, 'InvalidArgument'],
  [
    'no space: a txn with a put',
    'KV.Txn',
    { success: [{ request_put: { key: 'm/a' } }] },
    'ResourceExhausted',
  ],
  [
    'no space: a put in the branch not taken',
    'KV.Txn',
    { failure: [{ request_put: { key: 'm/a' } }] },
    'ResourceExhausted',
  ],
  [
    'no space: a txn with a delete',
    'KV.Txn',
    { success: [{ request_delete_range: { key: 'm/a' } }] },
    'OK',
  ],
  ['no space: a txn that reads', 'KV.Txn', { success: [{ request_range: { key: 'm/a' } }] }, 'OK'],
  ['no space: range', 'KV.Range', { key: 'm/a' }, 'OK'],
  ['no space: delete', 'KV.DeleteRange', { key: 'm/a' }, 'OK'],
  ['no space: grant', 'Lease.LeaseGrant', { ID: 601, TTL: 600 }, 'ResourceExhausted'],
  ['no space: revoke', 'Lease.LeaseRevoke', { ID: 601 }, 'NotFound'],
  ['no space: compact', 'KV.Compact', { revision: 1 }, 'OutOfRange'],
  [
    'deactivate one that is not',
    'Maintenance.Alarm',
    { action: DEACTIVATE, memberID: 7, alarm: NOSPACE },
    'OK',
  ],
  [
    'deactivate another kind',
    'Maintenance.Alarm',
    { action: DEACTIVATE, memberID: 6, alarm: CORRUPT },
    'OK',
  ],
  ['deactivate at member 0', 'Maintenance.Alarm', { action: DEACTIVATE, alarm: NOSPACE }, 'OK'],
  ['still no space', 'KV.Put', { key: 'm/a', value: '1' }, 'ResourceExhausted'],
  [
    'deactivate the last',
    'Maintenance.Alarm',
    { action: DEACTIVATE, memberID: 6, alarm: NOSPACE },
    'OK',
  ],
  ['space again', 'KV.Put', { key: 'm/a', value: '1' }, 'OK'],
  ['corrupt', 'Maintenance.Alarm', { action: ACTIVATE, memberID: 5, alarm: CORRUPT }, 'OK'],
  ['corrupt: status', 'Maintenance.Status', {}, 'OK'],
  ['corrupt: put', 'KV.Put', { key: 'm/b', value: '1' }, 'DataLoss'],
  ['corrupt: delete', 'KV.DeleteRange', { key: 'm/a' }, 'DataLoss'],
  [
    'corrupt: a txn that writes',
    'KV.Txn',
    { success: [{ request_put: { key: 'm/a' } }] },
    'DataLoss',
  ],
  ['corrupt: a txn that reads', 'KV.Txn', { success: [{ request_range: { key: 'm/a' } }] }, 'OK'],
  ['corrupt: range', 'KV.Range', { key: 'm/a' }, 'OK'],
  ['corrupt: stream', 'KV.RangeStream', { key: 'm/a' }, 'OK'],
  ['corrupt: compact', 'KV.Compact', { revision: 1 }, 'DataLoss'],
  ['corrupt: grant', 'Lease.LeaseGrant', { ID: 601, TTL: 600 }, 'DataLoss'],
  ['corrupt: revoke', 'Lease.LeaseRevoke', { ID: 601 }, 'DataLoss'],
  ['corrupt: hash', 'Maintenance.HashKV', {}, 'OK'],
  ['corrupt: members', 'Cluster.MemberList', {}, 'OK'],
  [
    'corrupt and no space',
    'Maintenance.Alarm',
    { action: ACTIVATE, memberID: 5, alarm: NOSPACE },
    'OK',
  ],
  ['both: put', 'KV.Put', { key: 'm/b', value: '1' }, 'DataLoss'],
  [
    'deactivate no space',
    'Maintenance.Alarm',
    { action: DEACTIVATE, memberID: 5, alarm: NOSPACE },
    'OK',
  ],
  [
    'deactivate corrupt',
    'Maintenance.Alarm',
    { action: DEACTIVATE, memberID: 5, alarm: CORRUPT },
    'OK',
  ],
  ['no alarm is left', 'Maintenance.Alarm', { action: GET }, 'OK'],
  ['all is well', 'KV.Put', { key: 'm/b', value: '1' }, 'OK'],
];

const health: Row[] = [
  ['the whole server', 'Health.Check', {}, 'OK'],
  ['an unknown service', 'Health.Check', { service: 'etcdserverpb.KV' }, 'NotFound'],
  ['the list', 'Health.List', {}, 'OK'],
];

const healthStreams: SessionRow[] = [
  {
    name: 'watch the whole server',
    session: 'Health.Watch',
    script: [{ send: {} }, { halfClose: true }, { receive: 1 }, { silentMs: 200 }],
  },
  {
    name: 'watch an unknown service',
    session: 'Health.Watch',
    script: [
      { send: { service: 'nobody' } },
      { halfClose: true },
      { receive: 1 },
      { cancel: true },
      { ends: 'Canceled' },
    ],
  },
];

/** Members are added as learners: a second voter that never starts would take the quorum away. */
const members: Row[] = [
  ['add without urls', 'Cluster.MemberAdd', {}, 'InvalidArgument'],
  ['add a word', 'Cluster.MemberAdd', { peerURLs: ['nonsense'] }, 'InvalidArgument'],
  ['add without port', 'Cluster.MemberAdd', { peerURLs: ['http://127.0.9.1'] }, 'InvalidArgument'],
  [
    'add with a path',
    'Cluster.MemberAdd',
    { peerURLs: ['http://127.0.9.1:2380/x'] },
    'InvalidArgument',
  ],
  [
    'add another scheme',
    'Cluster.MemberAdd',
    { peerURLs: ['ftp://127.0.9.1:2380'] },
    'InvalidArgument',
  ],
  [
    'add one good and one bad',
    'Cluster.MemberAdd',
    { peerURLs: ['http://127.0.9.1:2380', 'x'] },
    'InvalidArgument',
  ],
  [
    'add a learner',
    'Cluster.MemberAdd',
    { isLearner: true, peerURLs: ['http://127.0.9.9:2380', ' http://127.0.9.1:2380 '] },
    'OK',
    { save: { learner: 'member.ID' } },
  ],
  ['members', 'Cluster.MemberList', {}, 'OK'],
  [
    'add a second learner',
    'Cluster.MemberAdd',
    { isLearner: true, peerURLs: ['http://127.0.9.2:2380'] },
    'FailedPrecondition',
  ],
  [
    'add an url that is in use',
    'Cluster.MemberAdd',
    { isLearner: true, peerURLs: ['http://127.0.9.1:2380'] },
    'FailedPrecondition',
  ],
  ['promote one that lags', 'Cluster.MemberPromote', { ID: '$learner' }, 'FailedPrecondition'],
  ['promote a voter', 'Cluster.MemberPromote', { ID: '$self' }, 'FailedPrecondition'],
  ['promote a stranger', 'Cluster.MemberPromote', { ID: 77 }, 'NotFound'],
  [
    'lead on to a learner',
    'Maintenance.MoveLeader',
    { targetID: '$learner' },
    'FailedPrecondition',
  ],
  [
    'update a stranger',
    'Cluster.MemberUpdate',
    { ID: 77, peerURLs: ['http://127.0.9.3:2380'] },
    'NotFound',
  ],
  [
    'update to an url in use',
    'Cluster.MemberUpdate',
    { ID: '$self', peerURLs: ['http://127.0.9.1:2380'] },
    'FailedPrecondition',
  ],
  [
    'update the learner',
    'Cluster.MemberUpdate',
    { ID: '$learner', peerURLs: ['http://127.0.9.4:2380'] },
    'OK',
  ],
  ['members', 'Cluster.MemberList', { linearizable: true }, 'OK'],
  ['remove a stranger', 'Cluster.MemberRemove', { ID: 77 }, 'NotFound'],
  ['remove member 0', 'Cluster.MemberRemove', {}, 'NotFound'],
  ['remove the learner', 'Cluster.MemberRemove', { ID: '$learner' }, 'OK'],
  ['remove it again', 'Cluster.MemberRemove', { ID: '$learner' }, 'NotFound'],
  [
    'update the removed',
    'Cluster.MemberUpdate',
    { ID: '$learner', peerURLs: ['http://127.0.9.5:2380'] },
    'NotFound',
  ],
  ['promote the removed', 'Cluster.MemberPromote', { ID: '$learner' }, 'NotFound'],
  ['members', 'Cluster.MemberList', {}, 'OK'],
  [
    'add a learner again',
    'Cluster.MemberAdd',
    { isLearner: true, peerURLs: ['http://127.0.9.6:2380'] },
    'OK',
    { save: { learner: 'member.ID' } },
  ],
  ['remove it too', 'Cluster.MemberRemove', { ID: '$learner' }, 'OK'],
];

export const maintenance: Table = {
  topic: 'maintenance',
  phase: 'before',
  rows: [...status, ...downgrade],
};
export const alarm: Table = { topic: 'alarm', phase: 'before', rows: alarms };
export const healthCheck: Table = {
  topic: 'health',
  phase: 'before',
  rows: [...health, ...healthStreams],
};
export const cluster: Table = {
  topic: 'cluster',
  phase: 'after',
  rows: [...status.slice(0, 1), ...members],
};
