// For each field of a request two requests that differ in it alone, and in their answers. `before`
// lays out the same beginning each time, `after` shows what a write has done.

import type { Literal } from '../literal.js';
import { type Act, calls, type PairRow, type Row, type Table } from '../rows.js';
import { del, EQUAL, get, GREATER, MOD, put } from './operations.js';
import { CAUGHT_UP, create, keepAlive, renew, txn, watch, write } from './stream-acts.js';

interface Around {
  readonly before?: readonly Row[];
  readonly after?: readonly Row[];
}

/** The code is no matter here: a refusal is an answer that may differ, too. */
function pair(method: string, one: Literal, other: Literal, around: Around = {}): PairRow {
  const words = JSON.stringify([one, other]).slice(0, 120);
  return {
    pair: `${method} ${words}`,
    one: ['one of a pair', method, one, 'any'],
    other: ['one of a pair', method, other, 'any'],
    before: around.before ?? [],
    after: around.after ?? [],
  };
}

function streams(name: string, one: Row, other: Row, before: readonly Row[] = []): PairRow {
  return { pair: name, one, other, before, after: [] };
}

/** a has two versions, b is smaller in value, c has a lease. */
const keys: Row[] = [
  ['pair: none', 'KV.DeleteRange', { key: 'p/', range_end: 'p0' }, 'OK'],
  ['pair: the lease', 'Lease.LeaseGrant', { ID: 761, TTL: 900 }, 'any'],
  ...calls('KV.Put', {}, 'OK', [
    ['pair: a', { key: 'p/a', value: '8' }],
    ['pair: b', { key: 'p/b', value: '7' }],
    ['pair: a again', { key: 'p/a', value: '9' }, 'OK', { save: { pa: 'header.revision' } }],
    ['pair: c', { key: 'p/c', value: '1', lease: 761 }],
  ]),
];
const ALL = { key: 'p/', range_end: 'p0' };
const look: Row = ['pair: what is there', 'KV.Range', ALL, 'OK'];
const onKeys: Around = { before: keys };
const written: Around = { before: keys, after: [look] };

const range: PairRow[] = [
  pair('KV.Range', { key: 'p/a' }, { key: 'p/b' }, onKeys),
  pair('KV.Range', { key: 'p/' }, ALL, onKeys),
  ...[
    { limit: 1 },
    { revision: '$pa' },
    { sort_order: 2 },
    { keys_only: true },
    { count_only: true },
    { min_mod_revision: '$pa' },
    { max_mod_revision: '$pa-1' },
    { min_create_revision: '$pa' },
    { max_create_revision: '$pa-1' },
  ].map((more) => pair('KV.Range', ALL, { ...ALL, ...more }, onKeys)),
  pair('KV.Range', { ...ALL, sort_order: 1 }, { ...ALL, sort_order: 1, sort_target: 4 }, onKeys),
];

const A = { key: 'p/a' };
const A1 = { key: 'p/a', value: '1' };
const writes: PairRow[] = [
  pair('KV.Put', A1, { ...A1, key: 'p/d' }, written),
  pair('KV.Put', A1, { ...A1, value: '2' }, written),
  pair('KV.Put', A1, { ...A1, lease: 761 }, written),
  pair('KV.Put', A1, { ...A1, prev_kv: true }, written),
  pair('KV.Put', A, { ...A, ignore_value: true }, written),
  pair('KV.Put', { ...A1, key: 'p/c' }, { ...A1, key: 'p/c', ignore_lease: true }, written),
  pair('KV.DeleteRange', A, { key: 'p/none' }, written),
  pair('KV.DeleteRange', A, { ...A, range_end: 'p/c' }, written),
  pair('KV.DeleteRange', A, { ...A, prev_kv: true }, written),
  pair('KV.Compact', { revision: '$rev+9' }, { revision: 1 }, onKeys),
];

function whether(compare: Literal): Literal {
  return { compare: [compare], success: [get('p/a')] };
}

function compares(one: Literal, other: Literal): PairRow {
  const base = { key: 'p/a', result: EQUAL };
  return pair('KV.Txn', whether({ ...base, ...one }), whether({ ...base, ...other }), onKeys);
}

const transactions: PairRow[] = [
  pair(
    'KV.Txn',
    { success: [put('p/a', '1')] },
    { success: [put('p/a', '1'), get('p/b')] },
    written,
  ),
  pair('KV.Txn', whether(A), { ...whether(A), failure: [get('p/b')] }, onKeys),
  pair('KV.Txn', { success: [get('p/a')] }, whether(A), onKeys),
  compares({ version: 2 }, { version: 2, result: GREATER }),
  compares({ version: 2 }, { version: 2, target: MOD }),
  compares({ version: 2 }, { version: 2, key: 'p/b' }),
  compares({ version: 2 }, { version: 2, range_end: 'p/c' }),
  compares({ version: 2 }, { version: 3 }),
  compares({ target: 1, create_revision: '$pa-2' }, { target: 1, create_revision: '$pa' }),
  compares({ target: 2, mod_revision: '$pa' }, { target: 2, mod_revision: '$pa-1' }),
  compares({ target: 3, value: '9' }, { target: 3, value: '8' }),
  compares({ target: 4, key: 'p/c', lease: 761 }, { target: 4, key: 'p/c', lease: 762 }),
  ...[get('p/a'), put('p/a', '1'), del('p/a'), { request_txn: { success: [get('p/a')] } }].map(
    (operation) => pair('KV.Txn', { success: [{}] }, { success: [operation] }, written),
  ),
];

const noLease: Row[] = [
  ['pair: no 763', 'Lease.LeaseRevoke', { ID: 763 }, 'any'],
  ['pair: no 764', 'Lease.LeaseRevoke', { ID: 764 }, 'any'],
];
const leases: PairRow[] = [
  pair('Lease.LeaseGrant', { ID: 763, TTL: 600 }, { ID: 764, TTL: 600 }, { before: noLease }),
  pair('Lease.LeaseGrant', { ID: 763, TTL: 600 }, { ID: 763, TTL: 700 }, { before: noLease }),
  pair('Lease.LeaseRevoke', { ID: 761 }, { ID: 762 }, written),
  pair('Lease.LeaseTimeToLive', { ID: 761 }, { ID: 762 }, onKeys),
  pair('Lease.LeaseTimeToLive', { ID: 761 }, { ID: 761, keys: true }, onKeys),
  streams(
    'renew a lease, and one that is not there',
    keepAlive('one of a pair', renew(761)),
    keepAlive('one of a pair', renew(762)),
    keys,
  ),
];

const NONE = { action: 0 };
const alarms: PairRow[] = [
  pair('Maintenance.HashKV', {}, { revision: '$rev-1' }),
  ...[
    [
      { memberID: 6, alarm: 1 },
      { memberID: 6, alarm: 1, action: 1 },
    ],
    [
      { action: 1, memberID: 6, alarm: 1 },
      { action: 1, memberID: 7, alarm: 1 },
    ],
    [
      { action: 1, memberID: 6, alarm: 1 },
      { action: 1, memberID: 6, alarm: 9 },
    ],
  ].map(([one = NONE, other = NONE]) =>
    pair('Maintenance.Alarm', one, other, {
      after: [
        ['pair: the alarms', 'Maintenance.Alarm', {}, 'OK'],
        ...[
          { memberID: 6, alarm: 1 },
          { memberID: 7, alarm: 1 },
          { memberID: 6, alarm: 9 },
        ].map(
          (which): Row => ['pair: no alarm', 'Maintenance.Alarm', { action: 2, ...which }, 'OK'],
        ),
      ],
    }),
  ),
  pair('Health.Check', {}, { service: 'x' }),
];

/** A watcher of one wish more or less, and what it hears; the second tells when that was all. */
function wish(one: Literal, other: Literal, ...acts: readonly Act[]): PairRow {
  const ask = (request: Literal): Row =>
    watch('one of a pair', create(request), create({ key: 'p/z', watch_id: 50 }), acts, CAUGHT_UP);
  return streams(`Watch ${JSON.stringify([one, other])}`, ask(one), ask(other), keys);
}

const BIG = 'x'.repeat(1_200_000);
const watches: PairRow[] = [
  wish(A, { key: 'p/b' }, write('p/a', '1')),
  wish(A, { ...A, range_end: 'p/c' }, write('p/b', '1')),
  wish(A, { ...A, filters: [0] }, write('p/a', '1')),
  wish(A, { ...A, prev_kv: true }, write('p/a', '1')),
  wish(A, { ...A, watch_id: 4 }),
  wish(A, { ...A, start_revision: -1 }),
  streams(
    'Watch: a big event whole, and in fragments',
    ...([false, true].map((fragment) =>
      watch(
        'one of a pair',
        write('p/a', BIG),
        write('p/b', BIG),
        create({ ...ALL, prev_kv: true, fragment }),
        txn(del('p/a'), del('p/b')),
        CAUGHT_UP,
      ),
    ) as [Row, Row]),
    keys,
  ),
  streams(
    'Watch: progress by the clock',
    watch('one of a pair', create({ key: 'p/z' }), { silentMs: 1_500 }),
    {
      ...watch('one of a pair', create({ key: 'p/z', progress_notify: true }), { receive: 1 }),
      options: { isPeriodic: true },
    },
  ),
  streams(
    'Watch: progress on request',
    watch('one of a pair', create({ key: 'p/z' }), { send: {} }, { silentMs: 100 }),
    watch(
      'one of a pair',
      create({ key: 'p/z' }),
      { send: { progress_request: {} } },
      {
        receive: 1,
      },
    ),
  ),
  ...[
    [{ cancel_request: { watch_id: 3 } }, { cancel_request: { watch_id: 4 } }],
    [{}, { cancel_request: { watch_id: 3 } }],
    [{}, { create_request: { key: 'p/a' } }],
  ].map(([one = {}, other = {}]) => {
    const [first, second] = [create({ key: 'p/a', watch_id: 3 }), create({ key: 'p/b' })];
    const ask = (request: Literal): Row =>
      watch('one of a pair', first, second, { send: request }, CAUGHT_UP);
    return streams(`Watch ${JSON.stringify([one, other])}`, ask(one), ask(other));
  }),
];

const leader: Row[] = [
  ['pair: no leader', 'KV.DeleteRange', { key: 'pe/', range_end: 'pe0' }, 'OK'],
  ['pair: a lease', 'Lease.LeaseGrant', { ID: 761, TTL: 900 }, 'any'],
  ['pair: a second lease', 'Lease.LeaseGrant', { ID: 762, TTL: 900 }, 'any'],
  [
    'pair: a leader',
    'Election.Campaign',
    { name: 'pe/1', lease: 761, value: 'first' },
    'OK',
    { save: { peKey: 'leader.key', peRev: 'leader.rev' } },
  ],
];
const elected: Around = {
  before: leader,
  after: [['pair: who leads', 'KV.Range', { key: 'pe/', range_end: 'pe0' }, 'OK']],
};
const LEADER = { name: 'pe/1', key: '$(peKey)', rev: '$peRev', lease: 761 };
const CANDIDATE = { name: 'pe/2', lease: 761, value: 'x' };

function proclaims(change: Literal): PairRow {
  const other = { value: 'x', leader: { ...LEADER, ...change } };
  return pair('Election.Proclaim', { value: 'x', leader: LEADER }, other, elected);
}

const elections: PairRow[] = [
  pair('Election.Campaign', CANDIDATE, { ...CANDIDATE, name: 'pe/3' }, elected),
  pair('Election.Campaign', CANDIDATE, { ...CANDIDATE, lease: 762 }, elected),
  pair('Election.Campaign', CANDIDATE, { ...CANDIDATE, value: 'y' }, elected),
  pair('Election.Leader', { name: 'pe/1' }, { name: 'pe/2' }, elected),
  pair('Election.Proclaim', { value: 'x', leader: LEADER }, { value: 'x' }, elected),
  pair('Election.Proclaim', { leader: LEADER }, { leader: LEADER, value: 'x' }, elected),
  proclaims({ key: 'pe/none' }),
  proclaims({ rev: 1 }),
  proclaims({ lease: 762 }),
  pair('Election.Resign', { leader: LEADER }, {}, elected),
  pair('Lock.Lock', { name: 'pe/4', lease: 761 }, { name: 'pe/5', lease: 761 }, elected),
  pair('Lock.Lock', { name: 'pe/4', lease: 761 }, { name: 'pe/4', lease: 762 }, elected),
  pair('Lock.Unlock', { key: '$(peKey)' }, { key: 'pe/none' }, elected),
];

const leading: PairRow[] = [
  pair('Maintenance.Downgrade', { version: '3.6.0' }, { version: '3.5.0' }),
  pair('Maintenance.Downgrade', { version: '3.5.0' }, { action: 2, version: '3.5.0' }),
  pair(
    'Maintenance.MoveLeader',
    { targetID: 77 },
    { targetID: '$self' },
    {
      before: [
        ['pair: itself', 'Maintenance.Status', {}, 'OK', { save: { self: 'header.member_id' } }],
      ],
    },
  ),
];

const MOVED = { ID: '$pl', peerURLs: ['http://127.0.9.21:2380'] };
/** One learner at a time: it is there for all of them, and goes with the last. */
const members: Row[] = [
  [
    'pair: a learner',
    'Cluster.MemberAdd',
    { isLearner: true, peerURLs: ['http://127.0.9.20:2380'] },
    'OK',
    { save: { pl: 'member.ID' } },
  ],
  pair(
    'Cluster.MemberAdd',
    { isLearner: true, peerURLs: ['x'] },
    { isLearner: true, peerURLs: ['http://127.0.9.22:2380'] },
  ),
  pair('Cluster.MemberPromote', { ID: '$pl' }, { ID: 77 }),
  pair('Cluster.MemberUpdate', MOVED, { ...MOVED, ID: 77 }),
  pair('Cluster.MemberUpdate', MOVED, { ...MOVED, peerURLs: ['http://127.0.9.23:2380'] }),
  pair('Cluster.MemberRemove', { ID: 77 }, { ID: '$pl' }),
];

export const pairs: Table = {
  topic: 'pairs',
  phase: 'before',
  rows: [...range, ...writes, ...transactions, ...leases, ...alarms, ...watches, ...elections],
};
export const leaderPairs: Table = { topic: 'maintenance', phase: 'before', rows: leading };
export const memberPairs: Table = { topic: 'cluster', phase: 'after', rows: members };
