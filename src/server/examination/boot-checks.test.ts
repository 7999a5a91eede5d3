// Which records and log entries stop a start.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf } from '../../../test/doubles/older-log.js';
import { RepairWorld } from '../../../test/doubles/repair-world.js';
import { entriesOf, numbered } from '../../../test/doubles/salvage-world.js';
import { COUNTER_END } from '../../base/units.js';
import { EntryType } from '../../wire/gen/raftpb.js';
import { checkBackend, checkEntries, checkEntry, checkRevisions } from './boot-checks.js';

const INVALID = Uint8Array.of(0xff);
const counter = (value) => Buffer.from(value.toString(16).padStart(16, '0'), 'hex');
const revision = (main, separator = '_') =>
  Buffer.concat([counter(main), Buffer.from(separator), counter(0)]);

function backendWith(...records) {
  const { backend } = new RepairWorld().openDatabase();
  for (const [bucket, key, value] of records) backend.put(bucket, key, Buffer.from(value));
  return backend;
}

const assertCheck = (records, expected) =>
  assert.match(checkBackend(backendWith(...records), 0xan) ?? 'valid', expected);

test('counters and revisions have a fixed form', () => {
  const counters = [counter(COUNTER_END - 1), counter(COUNTER_END), Buffer.alloc(9)];
  const revisions = [revision(5), revision(5, '-'), Buffer.concat([revision(5), Buffer.from('t')])];
  for (const [bucket, key, [valid, ...invalid]] of [
    ['meta', 'consistent_index', counters],
    ['meta', 'term', counters],
    ['auth', 'authRevision', counters],
    ['meta', 'scheduledCompactRev', revisions],
    ['meta', 'finishedCompactRev', revisions],
  ]) {
    assertCheck([[bucket, key, valid]], /^valid$/);
    for (const value of invalid)
      assertCheck([[bucket, key, value]], new RegExp(`corrupt: ${key} in bucket ${bucket} is not`));
  }
});

test('one record that cannot be parsed is found among valid ones', () => {
  const inBucket = (name) => new RegExp(`a record in bucket ${name} cannot be parsed`);
  for (const [bucket, valid, invalid, expected = inBucket(bucket)] of [
    ['lease', '', ['b', INVALID]],
    ['authUsers', '', ['b', INVALID]],
    ['authRoles', '', ['b', INVALID]],
    ['members', '{"id":1}', ['b', '{'], /cannot parse member b/],
    ['members_removed', 'removed', ['bx', 'removed'], /cannot parse a removed member/],
  ]) {
    const others = ['1', 'c'].map((key) => [bucket, key, valid]);
    assertCheck(others, /^valid$/);
    assertCheck([...others, [bucket, ...invalid]], expected);
  }
  assertCheck([['alarm', '\x08\x01', '']], /^valid$/);
  assertCheck([['alarm', '\xff', '']], inBucket('alarm'));
});

test('a newer version and a removed member are refused', () => {
  for (const [expected, ...record] of [
    [/^valid$/, 'cluster', 'clusterVersion', '3.7.9'],
    [/^valid$/, 'cluster', 'clusterVersion', '3.5.0'],
    [/^invalid downgrade/, 'cluster', 'clusterVersion', '3.8.0'],
    [/not a valid version/, 'cluster', 'clusterVersion', 'x'],
    [/"3.8.0" is not supported/, 'meta', 'storageVersion', '3.8.0'],
    [/permanently removed/, 'members_removed', 'a', 'removed'],
  ])
    assertCheck([record], expected);
});

test('a revision may be missing only up to the latest compaction', () => {
  for (const [compactions, last] of [
    [{}, 0],
    [{ finishedCompactRev: 5 }, 5],
    [{ finishedCompactRev: 5, scheduledCompactRev: 7 }, 7],
  ]) {
    const backend = backendWith(
      ...Object.entries(compactions).map(([key, main]) => ['meta', key, revision(main)]),
    );
    assert.equal(checkRevisions(backend, last), undefined);
    assert.match(checkRevisions(backend, last + 1), /changes of revision \d are missing/);
  }
});

test('an entry must be one that this version applies', () => {
  const [, , put, headerOnly] = entriesOf([
    numbered(2),
    { id: 1n, header: { id: 1n, username: '', authRevision: 0 } },
  ]);
  const v2Request = Buffer.from('\x08\x01\x12\x04SYNC', 'latin1');
  for (const [entry, expected] of [
    [put, /^valid$/],
    [changeOf(1, '+b'), /^valid$/],
    [{ type: EntryType.normal }, /^valid$/],
    [{ type: EntryType.normal, data: new Uint8Array(0) }, /^valid$/],
    [{ type: EntryType.normal, data: v2Request }, /^valid$/],
    [headerOnly, /^request type is not supported/],
    [{ type: EntryType.confChangeV2, data: put.data }, /^unexpected ConfChangeV2/],
    [{ type: EntryType.confChange, data: INVALID }, /^invalid request/],
    [{ type: EntryType.normal, data: INVALID }, /^invalid request/],
  ])
    assert.match(checkEntry(entry) ?? 'valid', expected);
  const replay = { entries: [put, headerOnly] };
  assert.match(checkEntries(replay, 2), /^log entry 4: request type/);
  assert.match(checkEntries(replay, 3), /^log entry 4: request type/);
  assert.equal(checkEntries(replay, 4), undefined);
});
