// Range: every option, each bound of each option, and what is refused.

import { calls, type Row, type Table } from '../rows.js';

const rows: Row[] = [
  // An own little store: five keys, one with history, one deleted, one leased.
  ...calls('KV.Put', {}, 'OK', [
    [
      'set up: first version of a',
      { key: 'r/a', value: 'a1' },
      'OK',
      { save: { a1: 'header.revision' } },
    ],
    ['set up: b', { key: 'r/b', value: 'zz' }, 'OK', { save: { b1: 'header.revision' } }],
    ['set up: c', { key: 'r/c', value: '' }],
    [
      'set up: second version of a',
      { key: 'r/a', value: 'a2' },
      'OK',
      { save: { a2: 'header.revision' } },
    ],
  ]),
  ['set up: lease 71', 'Lease.LeaseGrant', { ID: 71, TTL: 3600 }, 'OK'],
  ['set up: d with a lease', 'KV.Put', { key: 'r/d', value: 'd', lease: 71 }, 'OK'],
  ['set up: e', 'KV.Put', { key: 'r/e', value: 'mm' }, 'OK', { save: { e1: 'header.revision' } }],
  [
    'set up: e deleted',
    'KV.DeleteRange',
    { key: 'r/e' },
    'OK',
    { save: { eGone: 'header.revision' } },
  ],
  ['set up: binary keys', 'KV.Put', { key: 'r/\x00', value: '\x00\xff' }, 'OK'],
  ['set up: highest byte', 'KV.Put', { key: 'r/\xff', value: 'ff' }, 'OK'],

  ...calls('KV.Range', {}, 'InvalidArgument', [
    ['no key', {}],
    ['no key but an end', { range_end: 'r/z' }],
    ['empty key and other faults: the key comes first', { sort_order: 9 }],
  ]),
  ...calls('KV.Range', {}, 'OK', [
    ['one key', { key: 'r/a' }],
    ['one missing key', { key: 'r/missing' }],
    ['one deleted key', { key: 'r/e' }],
    ['an empty value', { key: 'r/c' }],
    ['a leased key', { key: 'r/d' }],
    ['a binary key', { key: 'r/\x00' }],
    ['a prefix of a key is no key', { key: 'r' }],
    ['a prefix', { key: 'r/', range_end: 'r0' }],
    ['a prefix, serializable', { key: 'r/', range_end: 'r0', serializable: true }],
    ['half open: the end is not in it', { key: 'r/a', range_end: 'r/c' }],
    ['the smallest interval', { key: 'r/a', range_end: 'r/a\x00' }],
    ['end equal to key', { key: 'r/a', range_end: 'r/a' }],
    ['end before key', { key: 'r/c', range_end: 'r/a' }],
    ['end 0: all from key on', { key: 'r/b', range_end: '\x00' }],
    ['key 0 and end 0: everything', { key: '\x00', range_end: '\x00' }],
    ['key 0 without end', { key: '\x00' }],
    ['end with two zero bytes is an ordinary end', { key: 'r/a', range_end: '\x00\x00' }],
    ['end ff', { key: 'r/', range_end: 'r/\xff' }],
    ['end ff ff', { key: 'r/', range_end: 'r/\xff\xff' }],
  ]),

  ...calls('KV.Range', { key: 'r/', range_end: 'r0' }, 'OK', [
    ['limit 1', { limit: 1 }],
    ['limit one less than there are', { limit: 5 }],
    ['limit exactly', { limit: 6 }],
    ['limit above', { limit: 7 }],
    ['limit 0 is no limit', { limit: 0 }],
    ['limit -1 is no limit', { limit: -1 }],
    ['limit of the largest int64', { limit: '9223372036854775806' }],
    ['limit of the smallest int64', { limit: '-9223372036854775808' }],
  ]),
  ['limit on one key', 'KV.Range', { key: 'r/a', limit: 1 }, 'OK'],

  ...calls('KV.Range', {}, 'OK', [
    ['at an old revision', { key: 'r/a', revision: '$a1' }],
    ['at the revision of the second version', { key: 'r/a', revision: '$a2' }],
    ['just before the second version', { key: 'r/a', revision: '$a2-1' }],
    ['before the key was made', { key: 'r/b', revision: '$b1-1' }],
    ['before the delete', { key: 'r/e', revision: '$eGone-1' }],
    ['at the delete', { key: 'r/e', revision: '$eGone' }],
    ['a prefix in the past', { key: 'r/', range_end: 'r0', revision: '$e1' }],
    ['a prefix in the past with limit', { key: 'r/', range_end: 'r0', revision: '$a1', limit: 2 }],
    ['at the current revision', { key: 'r/a', revision: '$rev' }],
  ]),
  ...calls('KV.Range', { key: 'r/a' }, 'OutOfRange', [
    ['one in the future', { revision: '$rev+1' }],
    ['far in the future', { revision: '9223372036854775807' }],
    ['the future, serializable', { revision: '$rev+1', serializable: true }],
    ['the future, only counting', { revision: '$rev+1', count_only: true }],
  ]),
  ...calls('KV.Range', {}, 'OK', [
    ['revision -1 means newest', { key: 'r/a', revision: -1 }],
    ['the smallest revision means newest', { key: 'r/a', revision: '-9223372036854775808' }],
    ['revision 1: the empty store', { key: '\x00', range_end: '\x00', revision: 1 }],
  ]),

  ...calls('KV.Range', { key: 'r/', range_end: 'r0' }, 'OK', [
    ['by key ascending', { sort_order: 1 }],
    ['by key descending', { sort_order: 2 }],
    ['by key descending with limit', { sort_order: 2, limit: 2 }],
    ['by version ascending', { sort_order: 1, sort_target: 1 }],
    ['by version descending', { sort_order: 2, sort_target: 1, limit: 1 }],
    ['by create ascending', { sort_order: 1, sort_target: 2 }],
    ['by create descending', { sort_order: 2, sort_target: 2 }],
    ['by mod ascending', { sort_order: 1, sort_target: 3 }],
    ['by mod descending, limit 3', { sort_order: 2, sort_target: 3, limit: 3 }],
    ['by value ascending', { sort_order: 1, sort_target: 4 }],
    ['by value descending', { sort_order: 2, sort_target: 4 }],
    ['by value, keys only', { sort_order: 1, sort_target: 4, keys_only: true }],
    ['target without order sorts ascending', { sort_target: 3 }],
    ['target value without order', { sort_target: 4 }],
    ['target without order and a limit above', { sort_target: 3, limit: 9 }],
    ['sort target without order, cut by limit: mod', { sort_target: 3, limit: 2 }],
    ['sort target without order, cut by limit: value', { sort_target: 4, limit: 1 }],
    ['sorting in the past', { sort_order: 2, sort_target: 3, revision: '$e1' }],
  ]),
  ...calls('KV.Range', { key: 'r/' }, 'InvalidArgument', [
    ['order 3 is none', { sort_order: 3 }],
    ['order -1 is none', { sort_order: -1 }],
    ['target 5 is none', { sort_target: 5 }],
    ['target -1 is none', { sort_target: -1 }],
    ['bad order and the future: the order is refused first', { sort_order: 3, revision: '$rev+9' }],
  ]),

  ...calls('KV.Range', {}, 'OK', [
    ['keys only', { key: 'r/', range_end: 'r0', keys_only: true }],
    ['keys only, one leased key', { key: 'r/d', keys_only: true }],
    [
      'keys only, leased key, sorted by value',
      { key: 'r/d', range_end: 'r/e', keys_only: true, sort_order: 1, sort_target: 4 },
    ],
  ]),
  ...calls('KV.Range', { key: 'r/', range_end: 'r0' }, 'OK', [
    ['keys only with limit', { keys_only: true, limit: 2 }],
    ['keys only in the past', { keys_only: true, revision: '$a1' }],
    ['keys only, by version', { keys_only: true, sort_order: 2, sort_target: 1 }],
    ['keys only with a filter', { keys_only: true, min_mod_revision: '$a2' }],
    ['count only', { count_only: true }],
    ['count only, limit ignored', { count_only: true, limit: 1 }],
    ['count only, filters ignored', { count_only: true, min_mod_revision: '$a2' }],
  ]),
  ['count only of nothing', 'KV.Range', { key: 'r/missing', count_only: true }, 'OK'],
  ...calls('KV.Range', { key: 'r/', range_end: 'r0', count_only: true }, 'OK', [
    ['count only in the past', { revision: '$e1' }],
    ['count only and keys only', { keys_only: true }],
    ['count only, sorted', { sort_order: 2, sort_target: 4 }],
  ]),

  ...calls('KV.Range', { key: 'r/', range_end: 'r0' }, 'OK', [
    ['min mod', { min_mod_revision: '$a2' }],
    ['min mod, just above', { min_mod_revision: '$a2+1' }],
    ['max mod', { max_mod_revision: '$b1' }],
    ['max mod, just below', { max_mod_revision: '$b1-1' }],
    ['min and max mod', { min_mod_revision: '$b1', max_mod_revision: '$a2' }],
    ['min above max mod', { min_mod_revision: '$a2', max_mod_revision: '$b1' }],
    ['min create', { min_create_revision: '$b1' }],
    ['max create', { max_create_revision: '$b1' }],
    [
      'all four filters',
      {
        min_mod_revision: '$a1',
        max_mod_revision: '$rev',
        min_create_revision: '$a1',
        max_create_revision: '$a2',
      },
    ],
    ['filter with limit', { min_create_revision: '$b1', limit: 2 }],
    [
      'filter with limit and order',
      { min_create_revision: '$b1', limit: 2, sort_order: 2, sort_target: 2 },
    ],
    ['filter in the future keeps nothing', { min_mod_revision: '$rev+5' }],
    ['negative min filters keep all', { min_mod_revision: -3, min_create_revision: -3 }],
    ['negative max mod keeps nothing', { max_mod_revision: -3 }],
    ['negative max create keeps nothing', { max_create_revision: -3 }],
    ['filter and the past', { max_mod_revision: '$a2', revision: '$a2' }],
    [
      'filters and a sort target without order',
      { min_mod_revision: '$a1', sort_target: 3, limit: 2 },
    ],
  ]),

  ['a key of 32 KiB that is not there', 'KV.Range', { key: 'k'.repeat(32_768) }, 'OK'],
  ...calls('KV.Range', { key: 'r/a' }, 'OK', [
    ['metadata of a newer client', {}, 'OK', { metadata: { 'client-api-version': '9.9' } }],
    ['metadata hasleader', {}, 'OK', { metadata: { hasleader: 'true' } }],
    ['a token while auth is off is ignored', {}, 'OK', { metadata: { token: 'nonsense' } }],
  ]),
];

export const range: Table = { topic: 'range', phase: 'before', rows };
