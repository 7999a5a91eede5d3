// Lock and Election, the services above the store. With lease 0 they grant leases of the server's
// choice, so these rows run last: from here on no hash of the two stores can agree.

import { calls, type Row, type SessionRow, type Table } from '../rows.js';

const locks: Row[] = [
  ['grant 801', 'Lease.LeaseGrant', { ID: 801, TTL: 900 }, 'OK'],
  ['lock', 'Lock.Lock', { name: 'k/one', lease: 801 }, 'OK', { save: { lockKey: 'key' } }],
  ['the key is there', 'KV.Range', { key: 'k/one/', range_end: 'k/one0' }, 'OK'],
  ['another lease waits until its deadline', 'Lock.Lock', { name: 'k/one', lease: 802 }, 'Unknown'],
  ['unlock', 'Lock.Unlock', { key: '$(lockKey)' }, 'OK'],
  ['unlock again', 'Lock.Unlock', { key: '$(lockKey)' }, 'OK'],
  ['unlock without key', 'Lock.Unlock', {}, 'Unknown'],
  ['lock with an unknown lease', 'Lock.Lock', { name: 'k/two', lease: 809 }, 'Unknown'],
  ['lock without name', 'Lock.Lock', { lease: 801 }, 'OK', { save: { nameless: 'key' } }],
  ['unlock it', 'Lock.Unlock', { key: '$(nameless)' }, 'OK'],
  [
    'lock with a lease of its own',
    'Lock.Lock',
    { name: 'k/own' },
    'OK',
    { save: { ownKey: 'key' } },
  ],
  [
    'the key it made',
    'KV.Range',
    { key: 'k/own/', range_end: 'k/own0' },
    'OK',
    { save: { ownLease: 'kvs.0.lease' } },
  ],
  ['unlock that', 'Lock.Unlock', { key: '$(ownKey)' }, 'OK'],
  // It would expire during a later table, at a slightly different time on each server.
  ['revoke its lease', 'Lease.LeaseRevoke', { ID: '$ownLease' }, 'OK'],
];

const elections: Row[] = [
  ['nobody leads', 'Election.Leader', { name: 'e/one' }, 'Unknown'],
  ['leader without name', 'Election.Leader', {}, 'Unknown'],
  [
    'campaign',
    'Election.Campaign',
    { name: 'e/one', lease: 801, value: 'first' },
    'OK',
    { save: { electKey: 'leader.key', electRev: 'leader.rev' } },
  ],
  ['the leader', 'Election.Leader', { name: 'e/one' }, 'OK'],
  [
    'campaign again: only the value changes',
    'Election.Campaign',
    { name: 'e/one', lease: 801, value: 'second' },
    'OK',
  ],
  ['the leader now', 'Election.Leader', { name: 'e/one' }, 'OK'],
  ...calls('Election.Proclaim', {}, 'Unknown', [
    [
      'proclaim',
      {
        leader: { name: 'e/one', key: '$(electKey)', rev: '$electRev', lease: 801 },
        value: 'third',
      },
      'OK',
    ],
    [
      'proclaim with a wrong revision',
      { leader: { name: 'e/one', key: '$(electKey)', rev: 1, lease: 801 }, value: 'x' },
    ],
    ['proclaim without leader', { value: 'x' }],
  ]),
  [
    'campaign with an unknown lease',
    'Election.Campaign',
    { name: 'e/two', lease: 809, value: 'x' },
    'Unknown',
  ],
  [
    'resign with a wrong revision: no error',
    'Election.Resign',
    { leader: { name: 'e/one', key: '$(electKey)', rev: 1, lease: 801 } },
    'OK',
  ],
  ['still leading', 'Election.Leader', { name: 'e/one' }, 'OK'],
  ['resign without leader', 'Election.Resign', {}, 'Unknown'],
  [
    'resign',
    'Election.Resign',
    { leader: { name: 'e/one', key: '$(electKey)', rev: '$electRev', lease: 801 } },
    'OK',
  ],
  ['nobody leads again', 'Election.Leader', { name: 'e/one' }, 'Unknown'],
];

const observers: SessionRow[] = [
  {
    name: 'observe from before the first leader on',
    session: 'Election.Observe',
    script: [
      { send: { name: 'e/three' } },
      { halfClose: true },
      { silentMs: 150 },
      { call: ['Election.Campaign', { name: 'e/three', lease: 801, value: 'v1' }] },
      { receive: 1 },
      { call: ['Election.Campaign', { name: 'e/three', lease: 801, value: 'v2' }] },
      { receive: 1 },
      { cancel: true },
      { ends: 'Canceled' },
    ],
  },
];

/** A repeated call takes a revision only in etcd-ts (D18, D19), so no row can follow this table. */
const repeats: Row[] = [
  ['grant 803', 'Lease.LeaseGrant', { ID: 803, TTL: 900 }, 'OK'],
  ['lock', 'Lock.Lock', { name: 'k/again', lease: 803 }, 'OK'],
  ['campaign', 'Election.Campaign', { name: 'e/again', lease: 803, value: 'v' }, 'OK'],
  ['repeated lock', 'Lock.Lock', { name: 'k/again', lease: 803 }, 'OK'],
  ['repeated campaign', 'Election.Campaign', { name: 'e/again', lease: 803, value: 'v' }, 'OK'],
];

export const repeatedLock: Table = { topic: 'repeated-lock', phase: 'after', rows: repeats };
export const lock: Table = { topic: 'lock', phase: 'after', rows: locks };
export const election: Table = {
  topic: 'election',
  phase: 'after',
  rows: [...elections, ...observers],
};
