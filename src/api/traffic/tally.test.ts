// How samples are grouped, and which groups a report lists.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyRow } from '../../wire/traffic-rows.js';
import { Tally } from './tally.js';

const SUBJECT = { user: 'u', host: 'h', port: 1, method: 'Put', key: 'k', scope: 'key' };

/** Each sample is the fields of its subject, and its counts. */
function tallyOf(...samples) {
  const tally = new Tally();
  for (const [subject, counts] of samples)
    tally.add({ ...emptyRow({ ...SUBJECT, ...subject }), requests: 1, samples: 1, ...counts });
  return tally;
}

const listed = (rows, field = 'key') =>
  rows.map((row) => `${row.subject[field]}=${row.requests}`).join(' ');

test('each list groups by its own fields', () => {
  const report = tallyOf(
    [{}],
    [{ port: 2 }],
    [{ host: 'i', key: 'l' }],
    [{ user: 'v', method: 'Status', key: '', scope: '' }],
  ).report();
  assert.deepEqual(
    [
      listed(report.users, 'user'),
      listed(report.clients, 'host'),
      listed(report.connections, 'port'),
      listed(report.methods, 'method'),
      listed(report.keys),
    ],
    ['u=3 v=1', 'h=2 i=1 h=1', '1=1 2=1 1=1 1=1', 'Put=3 Status=1', 'k=2 l=1'],
  );
});

for (const [key, prefixes] of [
  ['k', ''],
  ['/k', ''],
  ['a/b', 'a/=1'],
  ['/a//b', '/a/=1 /a//=1'],
  ['a/b/c/d/e/f/g', 'a/=1 a/b/=1 a/b/c/=1 a/b/c/d/=1 a/b/c/d/e/=1'],
  ['__tenants/t/0123456789abcdef/a/b', '__tenants/t/0123456789abcdef/a/=1'],
]) {
  test(`the prefixes of ${key} are "${prefixes}"`, () => {
    assert.equal(listed(tallyOf([{ key }]).report().prefixes), prefixes);
  });
}

for (const [name, first, second, flows] of [
  [
    'a key with a tenth of its group stays in it',
    ['a/x', { requests: 1 }],
    ['a/y', { requests: 9 }],
    'a/y=9 a/=1',
  ],
  [
    'one with more has its own flow',
    ['a/x', { requests: 2 }],
    ['a/y', { requests: 17 }],
    'a/y=17 a/x=2',
  ],
  ['keys with one request each stay in their group', ['a/x', {}], ['a/y', {}], 'a/=2'],
  [
    'a Kubernetes object needs most of its resource',
    ['/registry/pods/x', { requests: 4 }],
    ['/registry/pods/y', { requests: 6 }],
    '/registry/pods/y=6 /registry/pods/=4',
  ],
  ['any measure counts', ['a/x', { errors: 1 }], ['a/y', { requests: 99 }], 'a/y=99 a/x=1'],
  [
    'an estimate from two samples stays in its group',
    ['a/x', { requests: 5, samples: 3, estimated: true }],
    ['a/y', { requests: 4, samples: 2, estimated: true }],
    'a/x=5',
  ],
  [
    'estimates add up in their group',
    ['a/x', { samples: 1, estimated: true }],
    ['a/y', { samples: 2, estimated: true }],
    'a/=2',
  ],
  [
    'top-level directories are separate groups',
    ['a/x', { requests: 1 }],
    ['ab/y', { requests: 99.6 }],
    'ab/y=100 a/x=1',
  ],
]) {
  test(`flows: ${name}`, () => {
    const samples = [first, second].map(([key, counts]) => [{ key }, counts]);
    assert.equal(listed(tallyOf(...samples).report().flows), flows);
  });
}

test('a sum is incomplete if one of its closed tallies had more than 50 rows in a table', () => {
  const reports = [50, 51].map((count) => {
    const closed = tallyOf(...Array.from({ length: count }, (_, port) => [{ port }]));
    const sum = new Tally();
    closed.close();
    for (const tally of [closed, tallyOf([{}])]) sum.include(tally);
    const { incomplete, total, users } = sum.report();
    return [incomplete, total.requests, listed(users, 'user')];
  });
  assert.deepEqual(reports, [
    [false, 51, 'u=51'],
    [true, 52, 'u=52'],
  ]);
});

test('a group with one key is listed once', () => {
  const { flows } = tallyOf([{ key: 'a/x' }, { errors: 1 }]).report();
  assert.deepEqual(flows, [
    { ...emptyRow({ ...SUBJECT, key: 'a/x' }), requests: 1, errors: 1, samples: 1 },
  ]);
  const sum = new Tally();
  sum.include(tallyOf([{ key: 'a/x' }, { requests: 2 }]));
  assert.equal(listed(sum.report().flows), 'a/x=2');
});

test('keys and ranges of one top-level directory share a group, and calls without a key do not', () => {
  const flows = (small) =>
    listed(tallyOf([{ key: 'aa/x' }, { requests: 99 }], [small]).report().flows);
  assert.equal(flows({ key: 'aa/y', scope: 'range' }), 'aa/x=99 aa/=1');
  for (const key of ['ab/y', 'ba/y']) assert.equal(flows({ key }), `aa/x=99 ${key}=1`);
  const keyless = tallyOf(
    [{ key: 'x' }, { requests: 99 }],
    [{ key: 'xy' }],
    [{ key: '', scope: '' }],
  );
  assert.equal(listed(keyless.report().flows), 'x=99 x=1 =1');
});

test('a flow whose group was dropped is not listed', () => {
  const small = Array.from({ length: 50 }, (_, i) =>
    [0, 1].map((j) => [{ key: `d${i}/${j}` }, { requests: 2 }]),
  );
  const tally = tallyOf([{ key: 'a/x' }, { requests: 3 }], ...small.flat());
  tally.close();
  assert.doesNotMatch(listed(tally.report().flows), /a\/x/);
});
