// Each rule accepts a correct observation, and reports a violating one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeliberate } from './exceptions.js';
import { findSignature } from './exceptions.js';
import {
  checkAgreement,
  checkDoctor,
  checkLedger,
  checkReference,
  checkUnchanged,
  type View,
} from './rules.js';

/** The keys were written in this order, from revision 2. */
function view(host: string, data: Record<string, string>, more: Partial<View> = {}): View {
  const keys = Object.keys(data);
  return {
    host,
    clusterId: 'c1',
    revision: keys.length + 1,
    marker: undefined,
    data: new Map(Object.entries(data)),
    modRevisions: new Map(keys.map((key, at) => [key, at + 2])),
    ...more,
  };
}

test('rule 1 reports different data under one cluster ID', () => {
  const one = view('m1', { a: '1', b: '2' });
  const kindWith = (other: View) => checkAgreement([one, other])?.kind;
  assert.equal(kindWith(view('m2', { a: '1', b: '2' })), undefined);
  assert.equal(kindWith(view('m2', { a: '1', b: '2', late: '3' })), undefined);
  assert.equal(kindWith(view('m2', { a: 'other' }, { clusterId: 'c2' })), undefined);
  assert.equal(kindWith(view('m2', { a: '1', b: 'other' })), 'diverged');
  assert.equal(kindWith(view('m2', { b: '2', a: '1' })), 'diverged');
  assert.equal(kindWith(view('m2', { a: '1' }, { revision: 3 })), 'diverged');
  assert.equal(kindWith(view('m2', { a: '1', b: '2', c: '3' }, { marker: 'c' })), 'split');
});

test('rule 2 reports a missing or changed write', () => {
  const ledger = new Map([['a', '1']]);
  assert.equal(checkLedger(ledger, view('m1', { a: '1', unacknowledged: '2' })), undefined);
  assert.equal(checkLedger(ledger, view('m1', {}))?.rule, 2);
  assert.equal(checkLedger(ledger, view('m1', { a: '2' }))?.rule, 2);
});

test('rule 3 names what a refusal changed', () => {
  const refusal = { host: 'm1', message: 'no' };
  const before = { fingerprint: 'x', files: ['db'] };
  assert.equal(checkUnchanged(refusal, { before, after: before }), undefined);
  const after = { fingerprint: 'y', files: ['wal'] };
  const { detail } = checkUnchanged(refusal, { before, after }) ?? {};
  assert.equal(detail, 'm1 created wal, deleted db, and refused: no');
});

test('rule 4 reports an outage that the reference does not have in the same situation', () => {
  const ours = [{ situation: 's', outages: ['m1 exits'] }];
  const ruleWith = (situation: string, outages: string[]) =>
    checkReference('go', { ours, theirs: [{ situation, outages }] })?.rule;
  assert.equal(ruleWith('s', []), 4);
  assert.equal(ruleWith('s', ['m1 panics']), undefined);
  assert.equal(ruleWith('other', []), undefined);
  assert.equal(checkReference('go', { ours, theirs: [] }), undefined);
});

test('rule 5 reports a cluster that does not serve, or lacks its margin', () => {
  assert.equal(checkDoctor({ stopped: ['m1'], notServing: [] }), undefined);
  assert.equal(checkDoctor({ stopped: [], notServing: ['m2'] })?.kind, 'not serving');
  assert.equal(checkDoctor({ stopped: ['m1'], notServing: ['m2'] })?.kind, 'no margin');
});

test('a signature needs its violation and all of its facts', () => {
  const row = { name: 'row', violation: /^rule 1/, facts: [/^a$/, /^b$/], reason: '' };
  assert.equal(findSignature([row], 'rule 1, split', ['b', 'a']), row);
  assert.equal(findSignature([row], 'rule 1, split', ['a']), undefined);
  assert.equal(findSignature([row], 'rule 2, lost', ['a', 'b']), undefined);
});

test('rule 4 excuses a damage alarm only on a member that the drill has damaged', () => {
  const outage = 'm1 exits: the data directory is damaged';
  const excused = [['m1'], ['m2'], []].map((damaged) => isDeliberate('go', outage, damaged));
  assert.deepEqual(excused, [true, false, false]);
});
