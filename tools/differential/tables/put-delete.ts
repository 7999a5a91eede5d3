// Put and DeleteRange: flags, leases, previous values, limits.

import { calls, type Row, type Table } from '../rows.js';

const MEBIBYTE = 1_048_576;
/** --max-request-bytes of etcd; the raft entry around a put adds a few dozen bytes. */
const REQUEST_BYTES_MAX = 1_572_864;

const puts: Row[] = [
  ...calls('KV.Put', {}, 'InvalidArgument', [
    ['no key', {}],
    ['no key but a value', { value: 'v' }],
    [
      'no key and bad flags: the key comes first',
      { value: 'v', ignore_value: true, ignore_lease: true, lease: 5 },
    ],
  ]),
  ...calls('KV.Put', {}, 'OK', [
    ['a first put', { key: 'p/a', value: '1' }],
    ['the same again: a new version', { key: 'p/a', value: '1' }],
    ['previous value asked', { key: 'p/a', value: '2', prev_kv: true }],
    ['previous value asked, there is none', { key: 'p/b', value: '1', prev_kv: true }],
    ['an empty value', { key: 'p/empty' }],
    ['an empty previous value', { key: 'p/empty', value: 'x', prev_kv: true }],
    ['a key of one zero byte', { key: '\x00', value: 'zero' }],
    ['a key of bytes that are no UTF-8', { key: 'p/\xc3\x28\xff', value: '\xfe' }],
    ['a key of 10 kB', { key: `p/${'k'.repeat(10_000)}`, value: 'long key' }],
    ['a value of 1 MiB', { key: 'p/big', value: 'v'.repeat(MEBIBYTE) }],
  ]),
  ['the big value read', 'KV.Range', { key: 'p/big' }, 'OK'],
  ...calls('KV.Put', {}, 'OK', [
    ['the big value replaced, previous asked', { key: 'p/big', value: 'small', prev_kv: true }],
    [
      'the largest request that passes',
      { key: 'p/max', value: 'v'.repeat(REQUEST_BYTES_MAX - 64) },
    ],
    [
      'one that is too large',
      { key: 'p/over', value: 'v'.repeat(REQUEST_BYTES_MAX) },
      'InvalidArgument',
    ],
    [
      'a message over the limit of gRPC',
      { key: 'p/over', value: 'v'.repeat(2 * MEBIBYTE) },
      'ResourceExhausted',
    ],
  ]),

  ['ignore value keeps it', 'KV.Put', { key: 'p/a', ignore_value: true }, 'OK'],
  ['ignore value with previous', 'KV.Put', { key: 'p/a', ignore_value: true, prev_kv: true }, 'OK'],
  ['read after ignore value', 'KV.Range', { key: 'p/a' }, 'OK'],
  ...calls('KV.Put', {}, 'NotFound', [
    ['ignore value on a missing key', { key: 'p/missing', ignore_value: true }, 'InvalidArgument'],
    ['ignore value but a value', { key: 'p/a', value: 'x', ignore_value: true }, 'InvalidArgument'],
    ['unknown lease', { key: 'p/a', value: 'x', lease: 99 }],
    ['unknown negative lease', { key: 'p/a', value: 'x', lease: -99 }],
    [
      'unknown lease and ignore value on a missing key',
      { key: 'p/missing', ignore_value: true, lease: 99 },
    ],
  ]),
  ['grant 81', 'Lease.LeaseGrant', { ID: 81, TTL: 3600 }, 'OK'],
  ['grant 82', 'Lease.LeaseGrant', { ID: 82, TTL: 3600 }, 'OK'],
  ['attach', 'KV.Put', { key: 'p/leased', value: '1', lease: 81 }, 'OK'],
  ['keys of 81', 'Lease.LeaseTimeToLive', { ID: 81, keys: true }, 'OK'],
  ['same lease again', 'KV.Put', { key: 'p/leased', value: '2', lease: 81, prev_kv: true }, 'OK'],
  ['ignore lease keeps it', 'KV.Put', { key: 'p/leased', value: '3', ignore_lease: true }, 'OK'],
  ['read after ignore lease', 'KV.Range', { key: 'p/leased' }, 'OK'],
  ['ignore both', 'KV.Put', { key: 'p/leased', ignore_lease: true, ignore_value: true }, 'OK'],
  ...calls('KV.Put', {}, 'InvalidArgument', [
    ['ignore lease but a lease', { key: 'p/leased', value: 'x', ignore_lease: true, lease: 81 }],
    ['ignore lease on a missing key', { key: 'p/missing', value: 'x', ignore_lease: true }],
    ['move to another lease', { key: 'p/leased', value: '4', lease: 82 }, 'OK'],
  ]),
  ['81 has no key now', 'Lease.LeaseTimeToLive', { ID: 81, keys: true }, 'OK'],
  ['82 has it', 'Lease.LeaseTimeToLive', { ID: 82, keys: true }, 'OK'],
  ['detach by a put without lease', 'KV.Put', { key: 'p/leased', value: '5', prev_kv: true }, 'OK'],
  ['82 has no key now', 'Lease.LeaseTimeToLive', { ID: 82, keys: true }, 'OK'],
  ['attach again', 'KV.Put', { key: 'p/leased', value: '6', lease: 82 }, 'OK'],
  ['revoke deletes', 'Lease.LeaseRevoke', { ID: 82 }, 'OK'],
  ['gone with the lease', 'KV.Range', { key: 'p/leased' }, 'OK'],
  ['born again with version 1', 'KV.Put', { key: 'p/leased', value: 'again' }, 'OK'],
  ['read it', 'KV.Range', { key: 'p/leased' }, 'OK'],
  ['a deadline that has time', 'KV.Put', { key: 'p/a', value: 'x' }, 'OK', { deadlineMs: 9_000 }],
];

const deletes: Row[] = [
  ...calls('KV.Put', {}, 'OK', [
    ['set up 1', { key: 'd/a', value: '1' }],
    ['set up 2', { key: 'd/b', value: '2' }],
    ['set up 3', { key: 'd/c', value: '3' }],
    ['set up 4', { key: 'd/d', value: '4' }],
    ['set up 5', { key: 'd/e', value: '5' }],
    ['set up a leased one', { key: 'd/f', value: '6', lease: 81 }],
  ]),
  ...calls('KV.DeleteRange', {}, 'OK', [
    ['no key', {}, 'InvalidArgument'],
    ['no key but an end', { range_end: 'd0' }, 'InvalidArgument'],
    ['a missing key: no new revision', { key: 'd/missing' }],
    ['a missing key with previous', { key: 'd/missing', prev_kv: true }],
    ['one key', { key: 'd/a' }],
    ['the same again', { key: 'd/a' }],
    ['one key with previous', { key: 'd/b', prev_kv: true }],
    ['an interval that ends before it starts', { key: 'd/z', range_end: 'd/a' }],
    ['an interval that is empty', { key: 'd/c', range_end: 'd/c' }],
    ['half open: only c', { key: 'd/c', range_end: 'd/d', prev_kv: true }],
  ]),
  ['what is left', 'KV.Range', { key: 'd/', range_end: 'd0' }, 'OK'],
  [
    'several with previous, in key order',
    'KV.DeleteRange',
    { key: 'd/', range_end: 'd0', prev_kv: true },
    'OK',
  ],
  ['the lease lost its key', 'Lease.LeaseTimeToLive', { ID: 81, keys: true }, 'OK'],
  [
    'put after delete starts at version 1',
    'KV.Put',
    { key: 'd/a', value: 'new', prev_kv: true },
    'OK',
  ],
  ['read it', 'KV.Range', { key: 'd/a' }, 'OK'],
  ['two keys high up', 'KV.Put', { key: '\xffz1', value: '1' }, 'OK'],
  ['two keys high up, second', 'KV.Put', { key: '\xffz2', value: '2' }, 'OK'],
  [
    'end 0: all from there',
    'KV.DeleteRange',
    { key: '\xffz', range_end: '\x00', prev_kv: true },
    'OK',
  ],
  ['everything counts', 'KV.Range', { key: '\x00', range_end: '\x00', count_only: true }, 'OK'],
];

export const put: Table = { topic: 'put', phase: 'before', rows: puts };
export const deleteRange: Table = { topic: 'delete', phase: 'before', rows: deletes };
