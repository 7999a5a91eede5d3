// Txn: compares of every target and result, on present and missing keys, single and ranged.
// Leaves the little store that the other tables of transactions go on with.

import { calls, type Row, type Table } from '../rows.js';
import {
  CREATE,
  EQUAL,
  GREATER,
  is,
  LEASE,
  LESS,
  MOD,
  NOT_EQUAL,
  VALUE,
  VERSION,
  whether,
} from './operations.js';

const setUp: Row[] = [
  ...calls('KV.Put', {}, 'OK', [
    ['set up a', { key: 't/a', value: 'one' }, 'OK', { save: { ta: 'header.revision' } }],
    ['set up b', { key: 't/b', value: 'two' }, 'OK', { save: { tb: 'header.revision' } }],
    ['set up b again', { key: 't/b', value: 'three' }, 'OK', { save: { tb2: 'header.revision' } }],
  ]),
  ['set up lease 91', 'Lease.LeaseGrant', { ID: 91, TTL: 3600 }, 'OK'],
  ['set up leased', 'KV.Put', { key: 't/l', value: 'l', lease: 91 }, 'OK'],
];

const compares: Row[] = [
  ...calls('KV.Txn', {}, 'OK', [
    ['version equal', whether(is('t/b', VERSION, EQUAL, 2))],
    ['version not equal', whether(is('t/b', VERSION, NOT_EQUAL, 2))],
    ['version greater', whether(is('t/b', VERSION, GREATER, 1))],
    ['version less', whether(is('t/b', VERSION, LESS, 2))],
    ['version of a missing key is 0', whether(is('t/none', VERSION, EQUAL, 0))],
    ['version greater than a negative', whether(is('t/none', VERSION, GREATER, -1))],
    ['create equal', whether(is('t/b', CREATE, EQUAL, '$tb'))],
    ['create greater', whether(is('t/b', CREATE, GREATER, '$tb'))],
    ['create of a missing key is 0', whether(is('t/none', CREATE, EQUAL, 0))],
    ['mod equal', whether(is('t/b', MOD, EQUAL, '$tb2'))],
    ['mod less', whether(is('t/b', MOD, LESS, '$tb2+1'))],
    ['mod not equal to the largest', whether(is('t/b', MOD, NOT_EQUAL, '9223372036854775807'))],
    ['value equal', whether(is('t/a', VALUE, EQUAL, 'one'))],
    ['value greater bytewise', whether(is('t/a', VALUE, GREATER, 'on'))],
    ['value less than ff', whether(is('t/a', VALUE, LESS, '\xff'))],
    ['value not equal', whether(is('t/a', VALUE, NOT_EQUAL, 'one'))],
    ['value of a missing key never holds', whether(is('t/none', VALUE, EQUAL, ''))],
    ['value of a missing key, not equal: neither', whether(is('t/none', VALUE, NOT_EQUAL, 'x'))],
    ['lease equal', whether(is('t/l', LEASE, EQUAL, 91))],
    ['lease greater than 0', whether(is('t/l', LEASE, GREATER, 0))],
    ['lease of an unleased key', whether(is('t/a', LEASE, EQUAL, 0))],
    ['lease of a missing key', whether(is('t/none', LEASE, EQUAL, 0))],
    [
      'no value to compare with counts as 0',
      whether({ key: 't/b', target: VERSION, result: GREATER }),
    ],
    [
      'no value to compare with, target value',
      whether({ key: 't/b', target: VALUE, result: GREATER }),
    ],
    [
      'the value of another target counts as 0',
      whether({ key: 't/b', target: VERSION, result: EQUAL, mod_revision: 2 }),
    ],
    [
      'the value of another target counts as empty',
      whether({ key: 't/b', target: VALUE, result: NOT_EQUAL, version: 2 }),
    ],
    ['an unknown result holds', whether(is('t/b', VERSION, 9, 77))],
    ['a negative result holds', whether({ key: 't/b', target: VERSION, result: -1, version: 77 })],
    ['an unknown target is equal', whether({ key: 't/b', target: 9, result: EQUAL, version: 77 })],
    [
      'an unknown target is not greater',
      whether({ key: 't/b', target: 9, result: GREATER, version: 77 }),
    ],
    [
      'range: all hold',
      whether({ key: 't/', range_end: 't0', target: VERSION, result: GREATER, version: 0 }),
    ],
    [
      'range: one does not',
      whether({ key: 't/', range_end: 't0', target: VERSION, result: EQUAL, version: 1 }),
    ],
    [
      'range: of nothing, version 0',
      whether({ key: 't/x', range_end: 't/y', target: VERSION, result: EQUAL, version: 0 }),
    ],
    [
      'range: of nothing, value',
      whether({ key: 't/x', range_end: 't/y', target: VALUE, result: NOT_EQUAL, value: 'q' }),
    ],
    [
      'range: end 0',
      whether({
        key: 't/',
        range_end: '\x00',
        target: CREATE,
        result: GREATER,
        create_revision: 0,
      }),
    ],
    [
      'range: end before key',
      whether({ key: 't/b', range_end: 't/a', target: MOD, result: EQUAL, mod_revision: 0 }),
    ],
    [
      'range: by lease',
      whether({ key: 't/', range_end: 't0', target: LEASE, result: NOT_EQUAL, lease: 91 }),
    ],
    [
      'two compares, one fails',
      {
        compare: [
          { key: 't/a', target: VERSION, version: 1 },
          { key: 't/a', target: VERSION, version: 2 },
        ],
      },
    ],
    ['an empty key in a compare', whether({ target: VERSION, version: 1 }), 'InvalidArgument'],
    ['an empty key in the second compare', { compare: [{ key: 't/a' }, {}] }, 'InvalidArgument'],
  ]),
];

export const txnCompare: Table = {
  topic: 'txn-compare',
  phase: 'before',
  rows: [...setUp, ...compares],
};
