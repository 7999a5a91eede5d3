// Txn: keys put twice, transactions in transactions, and the bounds on both. Goes on with the
// store of txn-compare.

import { calls, type Row, type Table, times } from '../rows.js';
import { GREATER, OPS_MAX, VERSION, del, get, nested, put } from './operations.js';

const duplicates: Row[] = [
  ...calls('KV.Txn', {}, 'InvalidArgument', [
    ['put twice', { success: [put('t/u', '1'), put('t/u', '2')] }],
    ['put twice in the failure branch', { failure: [put('t/u', '1'), put('t/u', '2')] }],
    ['put in both branches', { success: [put('t/u', '1')], failure: [put('t/u', '2')] }, 'OK'],
    ['put, then delete', { success: [put('t/u', '1'), del('t/u')] }],
    ['delete, then put', { success: [del('t/u'), put('t/u', '1')] }],
    [
      'put inside a deleted interval',
      { success: [del('t/t', { range_end: 't/v' }), put('t/u', '1')] },
    ],
    [
      'put at the end of a deleted interval',
      { success: [del('t/t', { range_end: 't/u' }), put('t/u', '1')] },
      'OK',
    ],
    [
      'put at the start of a deleted interval',
      { success: [del('t/u', { range_end: 't/v' }), put('t/u', '1')] },
    ],
    [
      'put and a delete from there on',
      { success: [put('t/u', '1'), del('t/uu', { range_end: '\x00' })] },
      'OK',
    ],
    [
      'put covered by a delete with end 0',
      { success: [put('t/u', '1'), del('t/a', { range_end: '\x00' })] },
      'OK',
    ],
    [
      'nested put against outer put',
      { success: [put('t/u', '1'), nested({ success: [put('t/u', '2')] })] },
    ],
    [
      'nested put against outer delete',
      { success: [del('t/u'), nested({ success: [put('t/u', '2')] })] },
    ],
    [
      'nested delete against outer put',
      { success: [put('t/u', '1'), nested({ success: [del('t/u')] })] },
    ],
    [
      'both branches of one nested txn',
      { success: [nested({ success: [put('t/u', '1')], failure: [put('t/u', '2')] })] },
      'OK',
    ],
    [
      'siblings: put and put',
      { success: [nested({ success: [put('t/u', '1')] }), nested({ success: [put('t/u', '2')] })] },
    ],
    [
      'siblings: delete, then put',
      { success: [nested({ success: [del('t/u')] }), nested({ success: [put('t/u', '2')] })] },
    ],
    [
      'siblings: put, then delete',
      { success: [nested({ success: [put('t/u', '1')] }), nested({ success: [del('t/u')] })] },
      'OK',
    ],
  ]),
  ['read what came of it', 'KV.Range', { key: 't/u' }, 'OK'],
  [
    'put and put at the third level',
    'KV.Txn',
    { success: [put('t/u', '1'), nested({ success: [nested({ failure: [put('t/u', '3')] })] })] },
    'InvalidArgument',
  ],
];

const nesting: Row[] = [
  ...calls('KV.Txn', {}, 'OK', [
    ['an empty nested txn', { success: [nested({})] }],
    ['a nested read', { success: [nested({ success: [get('t/a')] })] }],
    [
      'a nested write, seen by the outer read',
      { success: [nested({ success: [put('t/n', '1')] }), get('t/n')] },
    ],
    [
      'nested compares see the state before',
      {
        success: [
          put('t/m', '1'),
          nested({
            compare: [{ key: 't/m', target: VERSION, version: 0 }],
            success: [put('t/m1', 'first')],
            failure: [put('t/m2', 'second')],
          }),
        ],
      },
    ],
    [
      'a nested failure branch',
      {
        success: [
          nested({
            compare: [{ key: 't/m', target: VERSION, version: 0 }],
            success: [del('t/m')],
            failure: [put('t/m', '2', { prev_kv: true }), get('t/m')],
          }),
        ],
      },
    ],
    [
      'four levels',
      {
        success: [
          nested({
            success: [
              nested({ success: [nested({ success: [put('t/deep', 'd'), get('t/deep')] })] }),
            ],
          }),
        ],
      },
    ],
  ]),
  ...calls('KV.Txn', {}, 'InvalidArgument', [
    ['a fault deep down', { success: [nested({ success: [nested({ failure: [get('')] })] })] }],
    [
      'an empty compare key deep down',
      { success: [nested({ failure: [nested({ compare: [{}] })] })] },
    ],
    [
      'an unknown lease deep down refuses all',
      { success: [put('t/q', 'q'), nested({ success: [put('t/r', 'r', { lease: 92 })] })] },
      'NotFound',
    ],
    [
      'an unknown lease deep down, not taken',
      {
        success: [
          put('t/q', 'q'),
          nested({ success: [get('t/q')], failure: [put('t/r', 'r', { lease: 92 })] }),
        ],
      },
      'OK',
    ],
    [
      'a future read deep down',
      { success: [put('t/q', 'q'), nested({ success: [get('t/q', { revision: '$rev+1' })] })] },
      'OutOfRange',
    ],
  ]),
];

const bounds: Row[] = [
  ...calls('KV.Txn', {}, 'InvalidArgument', [
    ['128 puts', { success: times(OPS_MAX, (i) => put(`t/many/${i}`, `${i}`)) }, 'OK'],
    ['129 puts', { success: times(OPS_MAX + 1, (i) => put(`t/many/${i}`, `${i}`)) }],
    ['129 in the failure branch', { failure: times(OPS_MAX + 1, (i) => get(`t/many/${i}`)) }],
    [
      '128 and 128',
      {
        success: times(OPS_MAX, (i) => get(`t/many/${i}`)),
        failure: times(OPS_MAX, () => get('t/a')),
      },
      'OK',
    ],
    [
      '128 compares',
      {
        compare: times(OPS_MAX, (i) => ({ key: `t/many/${i}`, target: VERSION, result: GREATER })),
      },
      'OK',
    ],
    ['129 compares', { compare: times(OPS_MAX + 1, () => ({ key: 't/a' })) }],
    [
      'too many, and each one faulty: the number is refused',
      { success: times(OPS_MAX + 1, () => get('')) },
    ],
    [
      'one and a nested one with 127',
      { success: [nested({ success: times(OPS_MAX - 1, () => get('t/a')) })] },
      'OK',
    ],
    [
      'one and a nested one with 128',
      { success: [nested({ success: times(OPS_MAX, () => get('t/a')) })] },
    ],
  ]),
  [
    '64 and a nested one with 64',
    'KV.Txn',
    { success: [nested({ success: times(64, () => get('t/a')) }), ...times(63, () => get('t/b'))] },
    'OK',
  ],
  [
    '64 and a nested one with 65',
    'KV.Txn',
    { success: [nested({ success: times(65, () => get('t/a')) }), ...times(63, () => get('t/b'))] },
    'InvalidArgument',
  ],
  ...calls('KV.Txn', {}, 'OK', [
    [
      'a txn too large for raft',
      { success: times(2, (i) => put(`t/large/${i}`, 'x'.repeat(800_000))) },
      'InvalidArgument',
    ],
    [
      'a large txn that passes',
      { success: times(2, (i) => put(`t/large/${i}`, 'x'.repeat(700_000))) },
    ],
    ['128 deletes of what 128 puts made', { success: times(OPS_MAX, (i) => del(`t/many/${i}`)) }],
  ]),
];

export const txnNesting: Table = {
  topic: 'txn-nesting',
  phase: 'before',
  rows: [...duplicates, ...nesting, ...bounds],
};
