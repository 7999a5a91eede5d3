// Watch: scripts on streams. How events are spread over messages is time's affair; which events a
// watcher gets, in which order, and every control message are compared.

import { calls, type Row, type SessionRow, type Table } from '../rows.js';
import { watchChanges } from './watch-changes.js';
import { watchRanges } from './watch-ranges.js';
import { watchStreams } from './watch-streams.js';
import { cancel, create, erase, txn, watch, write } from './stream-acts.js';
import { del, put } from './operations.js';

const setUp: Row[] = [
  ...calls('KV.Put', {}, 'OK', [
    ['set up: a', { key: 'w/a', value: '1' }, 'OK', { save: { wa: 'header.revision' } }],
    ['set up: a again', { key: 'w/a', value: '2' }, 'OK', { save: { wa2: 'header.revision' } }],
    ['set up: b', { key: 'w/b', value: '1' }],
  ]),
  [
    'set up: b deleted',
    'KV.DeleteRange',
    { key: 'w/b' },
    'OK',
    { save: { wbGone: 'header.revision' } },
  ],
];

/** Three of them are over what one message takes, two are not. */
const BIG = 'x'.repeat(1_000_000);

const scripts: SessionRow[] = [
  watch(
    'one key, live',
    create({ key: 'w/a' }),
    write('w/a', '3'),
    { events: 1 },
    write('w/other', 'not ours'),
    { silentMs: 150 },
    erase('w/a'),
    { events: 1 },
  ),
  watch(
    'a prefix with previous values',
    create({ key: 'w/', range_end: 'w0', prev_kv: true }),
    write('w/c', '1'),
    write('w/c', '2'),
    erase('w/c'),
    erase('w/c'),
    { events: 3 },
  ),
  watch(
    'everything: empty key, end 0',
    create({ range_end: '\x00' }),
    write('\x00', 'x'),
    write('\xff\xff', 'y'),
    { events: 2 },
  ),
  watch(
    'a txn is one revision, in the order of its operations',
    create({ key: 'w/', range_end: 'w0' }),
    txn(put('w/z', '1'), put('w/d', '1'), del('w/other')),
    { events: 3 },
  ),
  watch(
    'history from a revision on',
    create({ key: 'w/', range_end: 'w0', start_revision: '$wa' }),
    { events: 13 },
  ),
  watch(
    'history of deletes only, with previous values',
    create({
      key: 'w/',
      range_end: 'w0',
      start_revision: '$wa',
      filters: [0],
      prev_kv: true,
    }),
    { events: 4 },
  ),
  watch(
    'history without deletes; an unknown filter is ignored',
    create({ key: 'w/b', start_revision: '$wa', filters: [1, 7] }),
    { events: 1 },
  ),
  watch(
    'both filters: nothing ever',
    create({ key: 'w/a', filters: [0, 1] }),
    write('w/a', 'unseen'),
    { silentMs: 200 },
  ),
  watch(
    'a future revision waits',
    create({ key: 'w/f', start_revision: '$rev+2' }),
    write('w/f', 'too early'),
    { silentMs: 150 },
    write('w/f', 'in time'),
    { events: 1 },
  ),
  watch(
    'a negative revision is refused',
    create({ key: 'w/a', start_revision: -1 }),
    create({ key: 'w/a' }),
  ),
  watch(
    'an end before the key is refused',
    create({ key: 'w/b', range_end: 'w/a' }),
    create({ key: 'w/b', range_end: 'w/b' }),
  ),
  watch(
    'ids: counted from 0, those taken are skipped',
    create({ key: 'w/a' }),
    create({ key: 'w/a', watch_id: 1 }),
    create({ key: 'w/a' }),
    create({ key: 'w/a', watch_id: 1 }),
    create({ key: 'w/a', watch_id: -7 }),
  ),
  watch(
    'cancel: known, unknown, and the id anew',
    create({ key: 'w/a', watch_id: 5 }),
    cancel(5),
    { send: { cancel_request: { watch_id: 6 } } },
    { silentMs: 150 },
    create({ key: 'w/a', watch_id: 5 }),
    write('w/a', 'after'),
    { events: 1 },
  ),
  watch(
    'progress on request',
    create({ key: 'w/a' }),
    { send: { progress_request: {} } },
    { receive: 1 },
    write('w/a', 'p'),
    { events: 1 },
    { send: { progress_request: {} } },
    { receive: 1 },
  ),
  watch(
    'progress without a watcher: no answer',
    { send: { progress_request: {} } },
    { silentMs: 200 },
  ),
  watch('an empty request is ignored', { send: {} }, { silentMs: 150 }, create({ key: 'w/a' })),
  watch(
    'half-close leaves the watchers alive',
    create({ key: 'w/a' }),
    { halfClose: true },
    { silentMs: 100 },
    write('w/a', 'h'),
    { events: 1 },
    { cancel: true },
    { ends: 'Canceled' },
  ),
  watch(
    'a revoked lease deletes in key order',
    { call: ['Lease.LeaseGrant', { ID: 701, TTL: 900 }] },
    { call: ['KV.Put', { key: 'w/l2', value: '2', lease: 701 }] },
    { call: ['KV.Put', { key: 'w/l1', value: '1', lease: 701 }] },
    create({ key: 'w/l', range_end: 'w/m', prev_kv: true }),
    { call: ['Lease.LeaseRevoke', { ID: 701 }] },
    { events: 2 },
  ),
  watch(
    'a watcher of a compacted revision',
    { call: ['KV.Compact', { revision: '$wbGone', physical: true }] },
    { send: { create_request: { key: 'w/a', start_revision: '$wa' } } },
    { receive: 2 },
    create({ key: 'w/b', start_revision: '$wbGone' }),
    { events: 1 },
  ),
  watch(
    'no previous value from before the compaction',
    create({ key: 'w/b', start_revision: '$wbGone', prev_kv: true }),
    { events: 1 },
  ),
  watch(
    'a compacted watcher keeps its id until it is cancelled',
    { send: { create_request: { key: 'w/a', start_revision: '$wa', watch_id: 9 } } },
    { receive: 2 },
    create({ key: 'w/a', watch_id: 9 }),
    cancel(9),
    create({ key: 'w/a', watch_id: 9 }),
    write('w/a', 'anew'),
    { events: 1 },
  ),
  watch(
    'progress beside a compacted watcher',
    create({ key: 'w/a' }),
    { send: { create_request: { key: 'w/a', start_revision: '$wa' } } },
    { receive: 2 },
    { send: { progress_request: {} } },
    { silentMs: 300 },
  ),
  watch(
    'progress beside a watcher of the future: no answer',
    create({ key: 'w/a' }),
    create({ key: 'w/a', start_revision: '$rev+5' }),
    { send: { progress_request: {} } },
    { silentMs: 300 },
  ),
  watch(
    'the next revision by its number is not there for progress either',
    create({ key: 'w/a', start_revision: '$rev+1' }),
    { send: { progress_request: {} } },
    { silentMs: 200 },
    write('w/a', 'now'),
    { events: 1 },
    { send: { progress_request: {} } },
    { receive: 1 },
  ),
  watch(
    'from a key on',
    create({ key: 'w/y', range_end: '\x00' }),
    write('w/x', 'before'),
    write('w/y', 'first'),
    write('x', 'behind'),
    { events: 2 },
  ),
  watch(
    'one key as a range, and a range with a key behind 0xff',
    create({ key: 'w/r', range_end: 'w/r\x00' }),
    create({ key: '\xff', range_end: '\xff\xff\xff' }),
    write('w/r', '1'),
    write('w/r1', '1'),
    write('\xff\xff', '1'),
    write('\xff\xff\xff', '1'),
    { events: 2 },
  ),
  watch(
    'many watchers of one key, each with its wishes',
    [{}, { prev_kv: true }, { filters: [0] }, { filters: [1], prev_kv: true }].flatMap((wishes) =>
      create({ key: 'w/m', ...wishes }),
    ),
    write('w/m', '1'),
    write('w/m', '2'),
    erase('w/m'),
    { events: 9 },
  ),
  watch('the id -1', create({ key: 'w/a', watch_id: -1 })),
  watch(
    'a revision over the limit comes in fragments',
    create({ key: 'w/big', range_end: 'w/bih', fragment: true }),
    create({ key: 'w/big', range_end: 'w/bih', prev_kv: true }),
    ['1', '2', '3'].map((name) => write(`w/big${name}`, BIG)),
    { events: 6 },
    { call: ['KV.DeleteRange', { key: 'w/big', range_end: 'w/bih' }] },
    { events: 6 },
  ),
  watch(
    'previous values in fragments',
    ['1', '2', '3'].map((name) => write(`w/big${name}`, BIG)),
    create({ key: 'w/big', range_end: 'w/bih', fragment: true, prev_kv: true }),
    { call: ['KV.DeleteRange', { key: 'w/big', range_end: 'w/bih' }] },
    { events: 3 },
  ),
  watch(
    'fragments were asked for, but it is small',
    create({ key: 'w/a', fragment: true }),
    write('w/a', 'small'),
    { events: 1 },
  ),
];

export const watches: Table = {
  topic: 'watch',
  phase: 'before',
  rows: [...setUp, ...scripts, ...watchRanges, ...watchStreams, ...watchChanges],
};
