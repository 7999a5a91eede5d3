// Txn: the operations of a branch, in order, and what refuses the whole. Goes on with the store
// of txn-compare.

import { calls, type Row, type Table } from '../rows.js';
import { del, EQUAL, get, is, nested, put, VALUE, VERSION } from './operations.js';

const branches: Row[] = [
  ...calls('KV.Txn', {}, 'OK', [
    ['nothing at all', {}],
    ['only a compare', { compare: [is('t/a', VERSION, EQUAL, 9)] }],
    ['only a read', { success: [get('t/a')] }],
    ['reads in both branches', { success: [get('t/a')], failure: [get('t/b')] }],
    ['serializable reads', { success: [get('t/', { range_end: 't0', serializable: true })] }],
    [
      'a read with every option',
      {
        success: [
          get('t/', { range_end: 't0', limit: 2, sort_order: 2, sort_target: 3, keys_only: true }),
        ],
      },
    ],
    ['a read that counts', { success: [get('t/', { range_end: 't0', count_only: true })] }],
    ['a read in the past', { success: [get('t/b', { revision: '$tb' })] }],
    ['a read in the future', { success: [get('t/b', { revision: '$rev+1' })] }, 'OutOfRange'],
    [
      'a future read in the branch not taken',
      { success: [get('t/b')], failure: [get('t/b', { revision: '$rev+1' })] },
    ],
    ['revision -1 before any compaction', { success: [get('t/b', { revision: -1 })] }],
    ['revision -5', { success: [get('t/b', { revision: -5 })] }, 'OutOfRange'],
    ['puts share a revision', { success: [put('t/1', '1'), put('t/2', '2'), put('t/3', '3')] }],
  ]),
  ['read them', 'KV.Range', { key: 't/1', range_end: 't/4' }, 'OK'],
  ...calls('KV.Txn', {}, 'OK', [
    [
      'put, get, delete in order',
      {
        success: [
          get('t/1'),
          put('t/1', 'x', { prev_kv: true }),
          get('t/1'),
          del('t/2', { prev_kv: true }),
          get('t/2'),
        ],
      },
    ],
    [
      'the failure branch',
      {
        compare: [{ key: 't/1', target: VALUE, value: 'nope' }],
        success: [put('t/1', 'wrong')],
        failure: [put('t/1', 'right', { prev_kv: true })],
      },
    ],
    [
      'the failure branch is empty',
      { compare: [{ key: 't/1', target: VALUE, value: 'nope' }], success: [put('t/1', 'wrong')] },
    ],
    ['a delete of nothing keeps the revision', { success: [del('t/none')] }],
    [
      'a delete of nothing, then a put',
      { success: [del('t/none'), put('t/4', '4'), del('t/nope')] },
    ],
    [
      'deletes overlap',
      {
        success: [
          put('t/5', '5'),
          del('t/1', { range_end: 't/4', prev_kv: true }),
          del('t/2', { range_end: 't/4' }),
        ],
      },
    ],
    ['the same delete twice', { success: [del('t/4'), del('t/4')] }],
    ['put with lease', { success: [put('t/5', 'leased', { lease: 91 })] }],
    [
      'put with unknown lease',
      { success: [put('t/6', '6'), put('t/7', '7', { lease: 92 })] },
      'NotFound',
    ],
  ]),
  ['nothing was written', 'KV.Range', { key: 't/6', range_end: 't/8' }, 'OK'],
  ...calls('KV.Txn', {}, 'OK', [
    [
      'unknown lease in the branch not taken',
      { success: [put('t/6', '6')], failure: [put('t/7', '7', { lease: 92 })] },
    ],
    ['ignore value', { success: [put('t/6', '', { ignore_value: true, lease: 91 })] }],
    ['ignore lease', { success: [put('t/6', 'kept', { ignore_lease: true, prev_kv: true })] }],
  ]),
  ...calls('KV.Txn', {}, 'InvalidArgument', [
    [
      'ignore value of a missing key',
      { success: [put('t/8', '8'), put('t/9', '', { ignore_value: true })] },
    ],
    [
      'ignore value of a key that the same txn makes',
      { success: [nested({ success: [put('t/8', '8')] }), put('t/9', '', { ignore_lease: true })] },
    ],
    ['ignore value but a value', { success: [put('t/6', 'v', { ignore_value: true })] }],
    ['ignore lease but a lease', { success: [put('t/6', 'v', { ignore_lease: true, lease: 91 })] }],
    ['a put without key', { success: [put('', 'v')] }],
    ['a put without key in the failure branch', { failure: [put('', 'v')] }],
    ['a get without key', { success: [get('')] }],
    ['a delete without key', { success: [del('')] }],
    ['a bad sort in a get', { success: [get('t/a', { sort_order: 7 })] }],
    ['an operation without content', { success: [{}] }],
    ['an operation without content in the failure branch', { failure: [{}] }],
  ]),
  ...calls('KV.Txn', {}, 'OK', [
    [
      'a read that sees the write before it',
      { success: [put('t/s', 's'), get('t/s'), get('t/', { range_end: 't0', count_only: true })] },
    ],
    [
      'a read in its own future revision',
      { success: [put('t/s', 's'), get('t/s', { revision: '$rev+1' })] },
      'OutOfRange',
    ],
    [
      'compare sees the state before',
      {
        compare: [{ key: 't/s', target: VALUE, value: 's' }],
        success: [put('t/s', 's2'), get('t/s')],
        failure: [get('t/s')],
      },
    ],
    [
      'sort target without order, cut by limit, in a txn',
      { success: [get('t/', { range_end: 't0', sort_target: 3, limit: 2 })] },
    ],
  ]),
];

export const txn: Table = { topic: 'txn', phase: 'before', rows: branches };
