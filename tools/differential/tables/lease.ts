// Lease: grants with every id and time, what is refused, and what a lease does to its keys. All
// ids are the client's: hashes of the store must go on being equal.

import { calls, type Row, type SessionRow, type Table } from '../rows.js';
import { leaseKeys } from './lease-keys.js';
import { leaseLife } from './lease-life.js';

const TTL_MAX = 9_000_000_000;

const rows: Row[] = [
  ...calls('Lease.LeaseGrant', { ID: 501 }, 'OK', [
    ['a grant', { TTL: 600 }],
    ['the same id again', { TTL: 600 }, 'FailedPrecondition'],
    ['the same id with a bad time: the time is refused first', { TTL: TTL_MAX + 1 }, 'OutOfRange'],
  ]),
  ...calls('Lease.LeaseGrant', {}, 'OK', [
    ['a negative id', { ID: -502, TTL: 600 }],
    ['the smallest id', { ID: '-9223372036854775808', TTL: 600 }],
    ['the largest id', { ID: '9223372036854775807', TTL: 600 }],
    ['the longest time', { ID: 503, TTL: TTL_MAX }],
    ['a longer time', { ID: 504, TTL: TTL_MAX + 1 }, 'OutOfRange'],
    ['the largest time', { ID: 504, TTL: '9223372036854775807' }, 'OutOfRange'],
  ]),
  ...calls('Lease.LeaseTimeToLive', {}, 'OK', [
    ['time left of 600', { ID: 501 }],
    ['of the longest', { ID: 503 }],
    ['of a negative id', { ID: -502, keys: true }],
    ['of an unknown id: no error', { ID: 999 }],
    ['of an unknown id, with keys', { ID: 999, keys: true }],
    ['of id 0', {}],
  ]),
  ['three keys on it: 1', 'KV.Put', { key: 'l/b', value: '1', lease: 501 }, 'OK'],
  ['three keys on it: 2', 'KV.Put', { key: 'l/a', value: '2', lease: 501 }, 'OK'],
  ['three keys on it: 3', 'KV.Put', { key: 'l/c\xff', value: '3', lease: 501 }, 'OK'],
  ['its keys', 'Lease.LeaseTimeToLive', { ID: 501, keys: true }, 'OK'],
  ['all leases', 'Lease.LeaseLeases', {}, 'OK'],
  ...calls('Lease.LeaseRevoke', {}, 'NotFound', [
    ['revoke an unknown one', { ID: 999 }],
    ['revoke id 0', {}],
    ['revoke one with three keys: one revision', { ID: 501 }, 'OK'],
  ]),
  ['the keys are gone', 'KV.Range', { key: 'l/', range_end: 'l0' }, 'OK'],
  ['revoke it again', 'Lease.LeaseRevoke', { ID: 501 }, 'NotFound'],
  ['grant the id anew', 'Lease.LeaseGrant', { ID: 501, TTL: 700 }, 'OK'],
  ...calls('Lease.LeaseRevoke', {}, 'OK', [
    ['revoke one without keys: no new revision', { ID: -502 }],
    ['revoke the smallest', { ID: '-9223372036854775808' }],
    ['revoke the largest', { ID: '9223372036854775807' }],
  ]),
  ['put on a revoked lease', 'KV.Put', { key: 'l/x', value: 'x', lease: -502 }, 'NotFound'],
  // Short ones last: they expire by themselves soon, and nothing may depend on when.
  ...calls('Lease.LeaseGrant', {}, 'OK', [
    ['time 0 is raised to the least', { ID: 505 }],
    ['time 1 is raised to the least', { ID: 506, TTL: 1 }],
    ['a negative time is raised to the least', { ID: 507, TTL: -5 }],
  ]),
  ...calls('Lease.LeaseRevoke', {}, 'OK', [
    ['revoke the short ones: 505', { ID: 505 }],
    ['revoke the short ones: 506', { ID: 506 }],
    ['revoke the short ones: 507', { ID: 507 }],
  ]),
];

const keepAlives: SessionRow[] = [
  {
    name: 'renewals are answered in order, unknown ones with time 0',
    session: 'Lease.LeaseKeepAlive',
    script: [
      { send: { ID: 501 } },
      { send: { ID: 999 } },
      { send: { ID: 503 } },
      { send: {} },
      { send: { ID: 501 } },
      { receive: 5 },
      { halfClose: true },
      { ends: 'OK' },
    ],
  },
  {
    name: 'renewing a lease that was revoked meanwhile',
    session: 'Lease.LeaseKeepAlive',
    script: [
      { call: ['Lease.LeaseGrant', { ID: 508, TTL: 300 }] },
      { send: { ID: 508 } },
      { receive: 1 },
      { call: ['Lease.LeaseRevoke', { ID: 508 }] },
      { send: { ID: 508 } },
      { receive: 1 },
      { cancel: true },
      { ends: 'Canceled' },
    ],
  },
  {
    name: 'half-close without a request',
    session: 'Lease.LeaseKeepAlive',
    script: [{ halfClose: true }, { ends: 'OK' }],
  },
];

export const lease: Table = {
  topic: 'lease',
  phase: 'before',
  rows: [...rows, ...keepAlives, ...leaseLife, ...leaseKeys],
};
