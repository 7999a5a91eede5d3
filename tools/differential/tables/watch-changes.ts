// What changes keys, seen by watchers: transactions, leases that end, big values, compactions.

import { calls, type Row, times } from '../rows.js';
import { del, get, nested, put } from './operations.js';
import { CAUGHT_UP, create, erase, txn, watch, write } from './stream-acts.js';

const ALL = { key: 'c/', range_end: 'c0', prev_kv: true };

const transactions: Row[] = [
  watch(
    'txn: the order of its operations, not of the keys',
    create(ALL),
    txn(put('c/c', '1'), put('c/a', '1'), put('c/b', '1')),
    txn(del('c/b'), put('c/a', '2'), del('c/c')),
    CAUGHT_UP,
  ),
  watch(
    'txn: a delete of a range, in the order of keys',
    create(ALL),
    txn(put('c/3', '3'), put('c/1', '1'), put('c/2', '2')),
    txn(put('c/0', '0'), del('c/1', { range_end: 'c/4' }), put('c/4', '4')),
    CAUGHT_UP,
  ),
  watch(
    'txn: within a txn',
    create(ALL),
    txn(put('c/n1', '1'), nested({ success: [put('c/n0', '2')] }), put('c/n2', '3')),
    txn(nested({ success: [nested({ success: [del('c/n1')] }), del('c/n0')] }), del('c/n2')),
    CAUGHT_UP,
  ),
  watch(
    'txn: the branch that is taken',
    create(ALL),
    {
      call: [
        'KV.Txn',
        {
          compare: [{ key: 'c/a', target: 0, version: 77 }],
          success: [put('c/a', 'no')],
          failure: [put('c/a', 'yes')],
        },
      ],
    },
    CAUGHT_UP,
  ),
  watch('txn: one that reads is no event', create(ALL), txn(get('c/a')), txn(), CAUGHT_UP),
  watch(
    'txn: deletes of nothing are no events',
    create(ALL),
    txn(del('c/nothing')),
    erase('c/nothing'),
    erase('c/x', { range_end: 'c/y' }),
    CAUGHT_UP,
  ),
  watch(
    'txn: as many operations as there may be',
    create({ ...ALL, prev_kv: false }),
    txn(...times(128, (index) => put(`c/many/${127 - index}`, String(index)))),
    erase('c/many/', { range_end: 'c/many0' }),
    CAUGHT_UP,
  ),
  watch(
    'txn: two watchers see their part of it',
    create({ key: 'c/left' }),
    create({ key: 'c/right' }),
    txn(put('c/left', '1'), put('c/right', '1'), put('c/none', '1')),
    CAUGHT_UP,
  ),
  watch(
    'txn: told from the past it is whole',
    txn(put('c/t2', '1'), put('c/t1', '1')),
    txn(del('c/t1'), put('c/t2', '2')),
    create({ key: 'c/t', range_end: 'c/u', start_revision: '$rev-1', prev_kv: true }),
    { events: 4 },
  ),
];

const values: Row[] = [
  watch(
    'put: an empty value, the same value, and ignored ones',
    create(ALL),
    write('c/v', ''),
    write('c/v', ''),
    write('c/v', 'x'),
    write('c/v', 'x'),
    { call: ['KV.Put', { key: 'c/v', ignore_value: true }] },
    CAUGHT_UP,
  ),
  watch(
    'put: after a delete the versions begin anew',
    create(ALL),
    erase('c/v'),
    write('c/v', '1'),
    write('c/v', '2'),
    CAUGHT_UP,
  ),
  watch(
    'big: one value of a megabyte, before and after',
    create({ key: 'c/big', prev_kv: true, fragment: true }),
    write('c/big', 'a'.repeat(1_000_000)),
    write('c/big', 'b'.repeat(1_000_000)),
    erase('c/big'),
    { events: 3 },
    CAUGHT_UP,
  ),
];

/** Short ones expire by themselves: the events are waited for on both servers. */
const leases: Row[] = [
  watch(
    'lease: its id is in the event, and in the previous value',
    { call: ['Lease.LeaseGrant', { ID: 711, TTL: 900 }] },
    create(ALL),
    write('c/l', '1', { lease: 711 }),
    write('c/l', '2'),
    write('c/l', '3', { lease: 711 }),
    { call: ['KV.Put', { key: 'c/l', value: '4', ignore_lease: true }] },
    CAUGHT_UP,
  ),
  watch(
    'lease: revoked, with a key that moved to another one',
    { call: ['Lease.LeaseGrant', { ID: 712, TTL: 900 }] },
    write('c/m2', '1', { lease: 711 }),
    write('c/m1', '1', { lease: 711 }),
    write('c/m1', '2', { lease: 712 }),
    create(ALL),
    { call: ['Lease.LeaseRevoke', { ID: 711 }] },
    CAUGHT_UP,
    { call: ['Lease.LeaseRevoke', { ID: 712 }] },
    CAUGHT_UP,
  ),
  watch(
    'lease: one without keys is no event',
    { call: ['Lease.LeaseGrant', { ID: 713, TTL: 900 }] },
    create({ range_end: '\x00' }),
    { call: ['Lease.LeaseRevoke', { ID: 713 }] },
    CAUGHT_UP,
  ),
  watch(
    'lease: expired, all its keys in one revision',
    { call: ['Lease.LeaseGrant', { ID: 714, TTL: 2 }] },
    txn(put('c/e2', '2', { lease: 714 }), put('c/e1', '1', { lease: 714 })),
    create(ALL),
    create({ key: 'c/e2', filters: [0] }),
    { events: 3 },
    // An answer that tells the revision, on both servers behind the end of the lease.
    { call: ['KV.Range', { key: 'c/e', range_end: 'c/f' }] },
    CAUGHT_UP,
  ),
];

const compactions: Row[] = [
  ...calls('KV.Put', { key: 'k/a' }, 'OK', [
    ['k: 1', { value: '1' }, 'OK', { save: { k1: 'header.revision' } }],
    ['k: 2', { value: '2' }],
    ['k: 3', { value: '3' }],
  ]),
  ['k: gone', 'KV.DeleteRange', { key: 'k/a' }, 'OK'],
  ['k: 4', 'KV.Put', { key: 'k/a', value: '4' }, 'OK'],
  watch(
    'compaction: who is up to date does not notice',
    create({ key: 'k/a', prev_kv: true }),
    { call: ['KV.Compact', { revision: '$k1+1', physical: true }] },
    CAUGHT_UP,
    write('k/a', '5'),
    CAUGHT_UP,
  ),
  watch('compaction: one revision before it', create({ key: 'k/a', start_revision: '$k1' }), {
    receive: 1,
  }),
  watch('compaction: revision 1', create({ key: 'k/a', start_revision: 1, watch_id: 12 }), {
    receive: 1,
  }),
  watch(
    'compaction: its own revision, whose previous value is gone',
    create({ key: 'k/a', start_revision: '$k1+1', prev_kv: true }),
    { events: 5 },
  ),
  watch(
    'compaction: the revision after it, whose previous value is there',
    create({ key: 'k/a', start_revision: '$k1+2', prev_kv: true }),
    { events: 4 },
  ),
  watch(
    'compaction: no puts, from the delete on',
    create({ key: 'k/a', start_revision: '$k1+3', prev_kv: true, filters: [0] }),
    { events: 1 },
  ),
  watch(
    'compaction: of a delete itself',
    { call: ['KV.Compact', { revision: '$k1+3', physical: true }] },
    create({ key: 'k/a', start_revision: '$k1+3', prev_kv: true }),
    { receive: 1 },
  ),
  watch(
    'compaction: up to now, then from now on',
    { call: ['KV.Compact', { revision: '$rev', physical: true }] },
    create({ key: 'k/a', start_revision: '$rev+1', prev_kv: true }),
    write('k/a', '6'),
    erase('k/a'),
    { events: 2 },
    CAUGHT_UP,
  ),
  watch(
    'compaction: two watchers of the past end, one goes on',
    create({ key: 'k/a', start_revision: 1 }),
    { receive: 1 },
    create({ key: 'k/a', start_revision: 2 }),
    { receive: 1 },
    create({ key: 'k/a' }),
    write('k/a', '7'),
    { events: 1 },
  ),
];

export const watchChanges: readonly Row[] = [...transactions, ...values, ...leases, ...compactions];
