// Compact, what it makes unreadable, RangeStream, and HashKV over all of it.

import { calls, type Row, type Table, times } from '../rows.js';

const streams: Row[] = [
  ...times(
    45,
    (i): Row => [
      `set up ${i}`,
      'KV.Put',
      { key: `s/${String(i).padStart(2, '0')}`, value: 'v'.repeat(i) },
      'OK',
    ],
  ),
  ...calls('KV.RangeStream', {}, 'InvalidArgument', [
    ['no key', {}],
    ['bad sort order', { key: 's/', sort_order: 3 }],
    ['bad sort target', { key: 's/', sort_target: 5 }],
    ['45 keys in 10, 20, 15', { key: 's/', range_end: 's0' }, 'OK'],
    ['nothing', { key: 's/none' }, 'OK'],
    ['one key', { key: 's/07' }, 'OK'],
  ]),
  ...calls('KV.RangeStream', { key: 's/', range_end: 's0' }, 'OK', [
    ['serializable', { serializable: true }],
    ['keys only', { keys_only: true }],
    ['count only', { count_only: true }],
    ['count only, limit ignored', { count_only: true, limit: 3 }],
    ['limit 5', { limit: 5 }],
    ['limit 10', { limit: 10 }],
    ['limit 11', { limit: 11 }],
    ['limit 45', { limit: 45 }],
    ['limit 46', { limit: 46 }],
    ['limit -1: one message', { limit: -1 }],
    ['at an old revision', { revision: '$rev-20' }],
    ['at a future revision', { revision: '$rev+1' }, 'OutOfRange'],
    ['negative revision', { revision: -1 }],
    ['by key ascending', { sort_order: 1 }],
    ['by key descending', { sort_order: 2 }, 'Unimplemented'],
    ['by mod ascending', { sort_order: 1, sort_target: 3 }, 'Unimplemented'],
    ['stream: sort target without order', { sort_target: 3 }],
  ]),
  ['stream: a key changes its place by mod', 'KV.Put', { key: 's/02', value: 'later' }, 'OK'],
  ...calls('KV.RangeStream', { key: 's/', range_end: 's0' }, 'Unimplemented', [
    ['stream: sort target without order, not the order of keys', { sort_target: 3 }, 'OK'],
    ['min mod', { min_mod_revision: 1 }],
    ['max mod', { max_mod_revision: 1 }],
    ['min create', { min_create_revision: 1 }],
    ['max create', { max_create_revision: -1 }],
  ]),
  ['end before key', 'KV.RangeStream', { key: 's/', range_end: 'a' }, 'OK'],
  ['a large value', 'KV.Put', { key: 's/50', value: 'x'.repeat(1_200_000) }, 'OK'],
  ['a second large value', 'KV.Put', { key: 's/51', value: 'y'.repeat(1_200_000) }, 'OK'],
  ['a message that ends with them', 'KV.RangeStream', { key: 's/', range_end: 's/52' }, 'OK'],
  ['a message of over 2 MiB', 'KV.RangeStream', { key: 's/', range_end: '\x00' }, 'OK'],
  ['the large ones go', 'KV.DeleteRange', { key: 's/50', range_end: 's/52' }, 'OK'],
];

const compactions: Row[] = [
  ...calls('KV.Put', {}, 'OK', [
    ['set up a', { key: 'c/a', value: '1' }, 'OK', { save: { c1: 'header.revision' } }],
    ['set up a, second', { key: 'c/a', value: '2' }, 'OK', { save: { c2: 'header.revision' } }],
    ['set up b', { key: 'c/b', value: '1' }, 'OK', { save: { c3: 'header.revision' } }],
  ]),
  ['set up b deleted', 'KV.DeleteRange', { key: 'c/b' }, 'OK', { save: { c4: 'header.revision' } }],
  ['set up c', 'KV.Put', { key: 'c/c', value: '1' }, 'OK', { save: { c5: 'header.revision' } }],
  ['hash before', 'Maintenance.HashKV', {}, 'OK'],
  ['hash before, at a revision', 'Maintenance.HashKV', { revision: '$c3' }, 'OK'],
  ...calls('KV.Compact', {}, 'OutOfRange', [
    ['the future', { revision: '$rev+1' }],
    ['the far future', { revision: '9223372036854775807' }],
    ['-1', { revision: -1 }],
    ['to the second version', { revision: '$c2', physical: true }, 'OK'],
    ['the same again', { revision: '$c2' }],
  ]),
  [
    'txn: revision -1 after a compaction',
    'KV.Txn',
    { success: [{ request_range: { key: 'c/a', revision: -1 } }] },
    'OutOfRange',
  ],
  ['lower', 'KV.Compact', { revision: '$c1' }, 'OutOfRange'],
  ['lower, physical', 'KV.Compact', { revision: '$c1', physical: true }, 'OutOfRange'],
  ...calls('KV.Range', {}, 'OutOfRange', [
    ['read at the compacted revision', { key: 'c/a', revision: '$c2' }, 'OK'],
    ['read below', { key: 'c/a', revision: '$c1' }],
    ['read below, another key', { key: 'c/zzz', revision: '$c1' }],
    ['count below', { key: 'c/a', revision: '$c1', count_only: true }],
  ]),
  ['stream below', 'KV.RangeStream', { key: 'c/a', revision: '$c1' }, 'OutOfRange'],
  [
    'stream at the compacted revision',
    'KV.RangeStream',
    { key: 'c/', range_end: 'c0', revision: '$c2' },
    'OK',
  ],
  [
    'txn below',
    'KV.Txn',
    { success: [{ request_range: { key: 'c/a', revision: '$c1' } }] },
    'OutOfRange',
  ],
  [
    'txn below, with a put',
    'KV.Txn',
    {
      success: [
        { request_put: { key: 'c/d', value: '1' } },
        { request_range: { key: 'c/a', revision: '$c1' } },
      ],
    },
    'OutOfRange',
  ],
  ['nothing was put', 'KV.Range', { key: 'c/d' }, 'OK'],
  ...calls('Maintenance.HashKV', {}, 'OK', [
    ['hash at the compacted revision', { revision: '$c2' }],
    ['hash below', { revision: '$c1' }, 'OutOfRange'],
    ['hash above', { revision: '$c3' }],
    ['hash of the newest', {}],
  ]),
  ['to a tombstone', 'KV.Compact', { revision: '$c4', physical: true }, 'OK'],
  ['hash at the tombstone', 'Maintenance.HashKV', { revision: '$c4' }, 'OK'],
  ['the earlier stored hash', 'Maintenance.HashKV', { revision: '$c2' }, 'OK'],
  ['the deleted key at its delete', 'KV.Range', { key: 'c/b', revision: '$c4' }, 'OK'],
  ['past the tombstone', 'KV.Compact', { revision: '$c5', physical: true }, 'OK'],
  ...calls('Maintenance.HashKV', {}, 'OK', [
    ['hash past the tombstone', { revision: '$c5' }],
    ['hash of the newest again', {}],
    ['hash at the newest revision by number', { revision: '$rev' }],
    ['hash in the future', { revision: '$rev+1' }, 'OutOfRange'],
    ['hash: negative revision', { revision: -1 }],
  ]),
  ['more history', 'KV.Put', { key: 'c/a', value: '3' }, 'OK'],
  ['everything, to now', 'KV.Compact', { revision: '$rev', physical: true }, 'OK'],
  ['all keys are still there', 'KV.Range', { key: '\x00', range_end: '\x00' }, 'OK'],
  ['hash after all', 'Maintenance.HashKV', {}, 'OK'],
];

/**
 * A compaction to revision 0 passes only before any other, and leaves a stored hash that the real
 * server shows for "newest" from then on: servers of their own for this one.
 */
const compactZero: Row[] = [
  ['a key', 'KV.Put', { key: 'c/a', value: '1' }, 'OK'],
  ['0 is accepted once', 'KV.Compact', { revision: 0, physical: true }, 'OK'],
  ['0 again', 'KV.Compact', { revision: 0, physical: true }, 'OutOfRange'],
  ['the key is there', 'KV.Range', { key: 'c/a' }, 'OK'],
  ['a revision that is not the newest', 'KV.Range', { key: 'c/a', revision: 1 }, 'OK'],
  ['another', 'KV.Compact', { revision: 1, physical: true }, 'OK'],
];

export const compactNothing: Table = { topic: 'compact-zero', phase: 'alone', rows: compactZero };
export const rangeStream: Table = { topic: 'range-stream', phase: 'before', rows: streams };
export const compact: Table = { topic: 'compact', phase: 'before', rows: compactions };
