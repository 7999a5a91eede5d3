// Literals to the wire and back, and what is done to two answers before they are compared: what may
// differ disappears, what may not stays.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compared } from './compare.js';
import { Generator } from './generator.js';
import { decode, encode, isCanonical, type Names, type Plain } from './literal.js';
import { Identities, normalized, normalizedError } from './normalize.js';
import { ordered } from './ordering.js';
import { loadSchema } from './schema.js';
import { principals } from './tables/principals.js';

const schema = loadSchema();

function method(name: string) {
  const found = schema.get(name);
  assert.ok(found !== undefined, name);
  return found;
}

test('literals become the bytes of the wire, with names filled in', () => {
  const names: Names = new Map<string, bigint | string>([
    ['rev', 7n],
    ['lease', -2n],
    ['token', 'abc'],
  ]);
  const cases: readonly [string, Parameters<typeof encode>[1], string][] = [
    ['KV.Range', { key: 'a\xff', range_end: '\x00' }, '0a0261ff120100'],
    ['KV.Range', { key: 'a', revision: '$rev-1' }, '0a01612006'],
    ['KV.Range', { key: 'a', limit: -1 }, '0a016118ffffffffffffffffff01'],
    ['KV.Put', { key: 'x/$(lease)' }, '0a12782f66666666666666666666666666666665'],
    ['KV.Put', { key: 'x', value: Uint8Array.of(0x24, 0x28) }, '0a017812022428'],
    ['KV.Txn', { success: [{}, { request_txn: {} }] }, '120012022200'],
    ['Watch.Watch', { create_request: { key: 'a', filters: [1, 7] } }, '0a070a01612a020107'],
  ];
  for (const [name, literal, hex] of cases) {
    const bytes = encode(method(name).input, literal, names);
    assert.equal(Buffer.from(bytes).toString('hex'), hex, JSON.stringify(literal));
    assert.ok(isCanonical(method(name).input, bytes));
  }
  assert.throws(() => encode(method('KV.Put').input, { kye: 'x' }, names), /no field kye/);
  assert.throws(
    () => encode(method('KV.Range').input, { revision: '$r' }, names),
    /nothing is named/,
  );
});

test('bytes become plain values with exactly what was present', () => {
  const { output } = method('KV.Range');
  const bytes = Buffer.from('0a0012060a0161220100' + '9a060178', 'hex');
  assert.throws(() => decode(output, bytes), /illegal tag/);
  assert.deepEqual(decode(output, Buffer.from('0a0012030a0161' + '9a060178', 'hex')), {
    header: {},
    kvs: [{ key: 'a' }],
    '?99': '0178',
  });
  assert.equal(isCanonical(output, Buffer.from('2000', 'hex')), false, 'an explicit zero');
  assert.equal(isCanonical(output, Buffer.from('20011801', 'hex')), false, 'fields out of order');
});

test('ids agree if they appear in the same places', () => {
  const { output } = method('Maintenance.Status');
  const answer = (member: string, leader: string): Plain => ({
    header: { member_id: member, revision: 5, raft_term: 3 },
    leader,
  });
  const one = new Identities();
  const two = new Identities();
  const theirs = normalized(output, answer('9'.repeat(19), '9'.repeat(19)), one, 'x');
  const ours = normalized(output, answer('8'.repeat(19), '8'.repeat(19)), two, 'x');
  assert.deepEqual(compared(theirs, ours), []);
  const wrong = normalized(output, answer('8'.repeat(19), '7'.repeat(19)), two, 'x');
  assert.deepEqual(
    compared(theirs, wrong).map((difference) => difference.path),
    ['leader'],
  );
  const small = normalized(output, answer('8'.repeat(19), '7'), two, 'x');
  assert.equal(small.leader, '7', "a client's own number stays");
});

test('what differs is named by its path', () => {
  const theirs: Plain = { header: { revision: 5 }, kvs: [{ key: 'a' }, { key: 'b', lease: 1 }] };
  const ours: Plain = { header: { revision: 6 }, kvs: [{ key: 'a' }, { key: 'b' }, { key: 'c' }] };
  assert.deepEqual(compared(theirs, ours), [
    { path: 'header.revision', theirs: '5', ours: '6' },
    { path: 'kvs[1].lease', theirs: '1', ours: '-' },
    { path: 'kvs[2]', theirs: '-', ours: '{"key":"c"}' },
  ]);
});

test('seconds that run down may differ by one, granted ones may not', () => {
  const differences = (name: string, theirs: number, ours: number): number => {
    const { output } = method(name);
    const of = (TTL: number): Plain => normalized(output, { TTL }, new Identities(), 'x');
    return compared(of(theirs), of(ours)).length;
  };
  assert.equal(differences('Lease.LeaseTimeToLive', 600, 599), 0);
  assert.equal(differences('Lease.LeaseTimeToLive', 600, 598), 1);
  assert.equal(differences('Lease.LeaseTimeToLive', -1, 0), 1);
  assert.equal(differences('Lease.LeaseGrant', 600, 599), 1);
});

test('ties of a sorted range are put in key order, others are not', () => {
  const kvs = (keys: string): Plain[] =>
    [...keys].map((key, index) => ({ key, version: index < 13 ? 1 : 2 }));
  const sorted = (target: number, keys: string, more = false): Plain[] =>
    ordered('KV.Range', { sort_target: target }, [{ kvs: kvs(keys), count: 20, more }], []);
  assert.deepEqual(sorted(1, 'bacdefghijklmno'), sorted(1, 'abcdefghijklmon'));
  assert.notDeepEqual(sorted(0, 'bacdefghijklmno'), sorted(0, 'abcdefghijklmno'));
  assert.deepEqual(sorted(1, 'abcdefghijklmxy', true), sorted(1, 'abcdefghijklmpq', true));
  assert.notDeepEqual(sorted(1, 'abcdefghijklxpq', true), sorted(1, 'abcdefghijklmpq', true));
});

test('the blank of protobuf errors is a blank', () => {
  assert.equal(normalizedError('proto:\u00a0cannot parse'), 'proto: cannot parse');
});

test('a seed gives the same requests', () => {
  const make = (seed: number): string => {
    const known = { revision: 50, compacted: 3, compactionSettled: true, leases: new Set([9]) };
    const generator = new Generator(seed, known);
    return JSON.stringify(Array.from({ length: 500 }, () => generator.next()));
  };
  assert.equal(make(5), make(5));
  assert.notEqual(make(5), make(6));
});

test('everybody is asked for every method', () => {
  const asked = new Set(
    principals.rows.flatMap((row) => {
      if (Array.isArray(row)) return row[0].startsWith('nobody: ') ? [row[1]] : [];
      return 'session' in row && row.name.startsWith('nobody: ') ? [row.session] : [];
    }),
  );
  assert.deepEqual(
    [...schema.keys()].filter((name) => !asked.has(name)),
    [],
  );
});
