// Leases and their keys: what attaches, moves and detaches a key, by puts, deletes and txns.
// After each change the lease itself is asked.

import type { Literal } from '../literal.js';
import type { CodeName, Row } from '../rows.js';
import { del, EQUAL, get, GREATER, is, LEASE, LESS, nested, put } from './operations.js';

function keysOf(name: string, ID: number): Row {
  return [name, 'Lease.LeaseTimeToLive', { ID, keys: true }, 'OK'];
}

function putOn(name: string, request: Literal, expects: CodeName = 'OK'): Row {
  return [name, 'KV.Put', request, expects];
}

function txnOn(name: string, request: Literal, expects: CodeName = 'OK'): Row {
  return [name, 'KV.Txn', request, expects];
}

const puts: Row[] = [
  ['lease A', 'Lease.LeaseGrant', { ID: 551, TTL: 900 }, 'OK'],
  ['lease B', 'Lease.LeaseGrant', { ID: 552, TTL: 900 }, 'OK'],
  putOn('put on A', { key: 'la/1', value: '1', lease: 551 }),
  putOn('put on A again', { key: 'la/1', value: '2', lease: 551, prev_kv: true }),
  keysOf('put: A has it once', 551),
  putOn('put on B', { key: 'la/1', value: '3', lease: 552, prev_kv: true }),
  keysOf('moved: A has none', 551),
  keysOf('moved: B has it', 552),
  putOn('the lease ignored', { key: 'la/1', value: '4', ignore_lease: true, prev_kv: true }),
  keysOf('ignored: B still has it', 552),
  putOn('the value ignored, back on A', { key: 'la/1', ignore_value: true, lease: 551 }),
  keysOf('the value ignored: A has it', 551),
  putOn('both ignored', { key: 'la/1', ignore_value: true, ignore_lease: true, prev_kv: true }),
  keysOf('both ignored: A still has it', 551),
  putOn('put without a lease', { key: 'la/1', value: '5', prev_kv: true }),
  keysOf('dropped: A has none', 551),
  putOn('ignore the lease where none is', { key: 'la/1', value: '6', ignore_lease: true }),
  ['no lease on it', 'KV.Range', { key: 'la/1' }, 'OK'],
  putOn(
    'ignore the lease of a key that is not there',
    { key: 'la/none', value: '1', ignore_lease: true },
    'InvalidArgument',
  ),
  putOn(
    'ignore the lease and name one',
    { key: 'la/1', value: '1', lease: 551, ignore_lease: true },
    'InvalidArgument',
  ),
  putOn('an unknown lease', { key: 'la/1', value: 'x', lease: 559 }, 'NotFound'),
  putOn('an unknown lease on a new key', { key: 'la/none', value: 'x', lease: 559 }, 'NotFound'),
  putOn('the lease -1', { key: 'la/1', value: 'x', lease: -1 }, 'NotFound'),
  putOn(
    'an unknown lease before a missing key',
    { key: 'la/none', ignore_value: true, lease: 559 },
    'NotFound',
  ),
  ['refused puts changed nothing', 'KV.Range', { key: 'la/', range_end: 'la0' }, 'OK'],
];

const deletes: Row[] = [
  putOn('to delete: 1', { key: 'la/1', value: '1', lease: 551 }),
  putOn('to delete: 2', { key: 'la/2', value: '1', lease: 551 }),
  putOn('to delete: 3', { key: 'la/3', value: '1', lease: 552 }),
  ['delete one', 'KV.DeleteRange', { key: 'la/1', prev_kv: true }, 'OK'],
  keysOf('deleted: A has the other', 551),
  putOn('the deleted key anew, without a lease', { key: 'la/1', value: 'anew' }),
  keysOf('anew: A does not have it', 551),
  ['delete all', 'KV.DeleteRange', { key: 'la/', range_end: 'la0', prev_kv: true }, 'OK'],
  keysOf('deleted: A has none', 551),
  keysOf('deleted: B has none', 552),
];

const transactions: Row[] = [
  txnOn('txn: on both leases', {
    success: [put('la/b', '1', { lease: 552 }), put('la/a', '1', { lease: 551 })],
  }),
  keysOf('txn: A', 551),
  keysOf('txn: B', 552),
  txnOn('txn: exchanged', {
    success: [put('la/b', '2', { lease: 551 }), put('la/a', '2', { lease: 552 })],
  }),
  keysOf('txn exchanged: A', 551),
  keysOf('txn exchanged: B', 552),
  txnOn(
    'txn: one unknown lease refuses all',
    { success: [put('la/c', '1', { lease: 551 }), put('la/d', '1', { lease: 559 })] },
    'NotFound',
  ),
  txnOn('txn: an unknown lease in the branch not taken', {
    success: [put('la/c', '1', { lease: 551 })],
    failure: [put('la/d', '1', { lease: 559 })],
  }),
  txnOn(
    'txn: an unknown lease within a txn',
    { success: [nested({ success: [put('la/d', '1', { lease: 559 })] })] },
    'NotFound',
  ),
  txnOn('txn: a lease within a txn', {
    success: [nested({ success: [put('la/d', '1', { lease: 552 })] }), del('la/c')],
  }),
  keysOf('txn within a txn: A', 551),
  keysOf('txn within a txn: B', 552),
  txnOn('txn: the lease ignored', { success: [put('la/d', '2', { ignore_lease: true })] }),
  txnOn(
    'txn: the lease ignored of a key that this txn makes',
    {
      success: [put('la/e', '1'), nested({ success: [put('la/f', '1', { ignore_lease: true })] })],
    },
    'InvalidArgument',
  ),
  txnOn('txn: compare a lease', {
    compare: [is('la/d', LEASE, EQUAL, 552)],
    success: [get('la/d')],
  }),
  txnOn('txn: a lease less than the largest', {
    compare: [is('la/d', LEASE, LESS, '9223372036854775807')],
    success: [get('la/d')],
  }),
  txnOn('txn: a lease more than a negative one', {
    compare: [is('la/d', LEASE, GREATER, -1)],
    success: [get('la/d')],
  }),
  txnOn('txn: a key that is not there has lease 0', {
    compare: [{ key: 'la/none', target: LEASE, result: EQUAL }],
    success: [get('la/d', { keys_only: true })],
  }),
  txnOn('txn: all keys of a range on one lease', {
    compare: [{ key: 'la/', range_end: 'la0', target: LEASE, result: EQUAL, lease: 552 }],
    success: [get('la/', { range_end: 'la0' })],
    failure: [get('la/', { range_end: 'la0', count_only: true })],
  }),
];

const ends: Row[] = [
  ['revoke A', 'Lease.LeaseRevoke', { ID: 551 }, 'OK'],
  ['revoked: what is left', 'KV.Range', { key: 'la/', range_end: 'la0' }, 'OK'],
  ['revoked: the past still has it', 'KV.Range', { key: 'la/b', revision: '$rev-1' }, 'OK'],
  putOn('revoked: its value can be written anew', { key: 'la/b', value: '3', prev_kv: true }),
  ['revoke B', 'Lease.LeaseRevoke', { ID: 552 }, 'OK'],
  ['revoked: only what had none', 'KV.Range', { key: 'la/', range_end: 'la0' }, 'OK'],
  keysOf('revoked: B', 552),
  ['hash after it all', 'Maintenance.HashKV', {}, 'OK'],
];

export const leaseKeys: readonly Row[] = [...puts, ...deletes, ...transactions, ...ends];
