// Puts, deletes, leases and restarts of the store: what is stored and what is published.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ok, world } from '../../test/doubles/mvcc-requests.js';
import { fromLatin1, latin1 } from '../base/bytes.js';
import { type EtcdError, Errors, isEtcdError } from '../base/errors.js';
import { newRangeRequest } from '../wire/gen/etcdserverpb.js';
import { KeyValueFields, keyValueOf } from './key-value.js';
import type { RangeStreamMessage } from './range-stream.js';
import { keyValuesOf } from './response.js';

test('store: empty, it is at revision 1', () => {
  const { store } = world();
  assert.equal(store.currentRevision, 1);
  assert.equal(store.compactRevision, -1);
});

test('store: revisions, versions and records of a key', () => {
  const w = world();
  assert.equal(ok(w.put('foo', 'bar')).revision, 2);
  assert.equal(ok(w.put('foo', 'bar2')).revision, 3);
  const gone = w.delete('foo');
  assert.deepEqual([gone.revision, gone.deleted], [4, 1]);
  const nothing = w.delete('foo');
  assert.deepEqual([nothing.revision, nothing.deleted], [4, 0]);
  assert.equal(ok(w.put('foo', 'x')).revision, 5);
  const records: string[] = [];
  w.backend.scan('key', '', undefined, (key, value) => {
    const hex = (text: Uint8Array): string => Buffer.from(text).toString('hex');
    records.push(`${hex(fromLatin1(key))} ${hex(value)}`);
    return true;
  });
  assert.deepEqual(records, [
    '00000000000000025f0000000000000000 0a03666f6f1002180220012a03626172',
    '00000000000000035f0000000000000000 0a03666f6f1002180320022a0462617232',
    '00000000000000045f000000000000000074 0a03666f6f',
    '00000000000000055f0000000000000000 0a03666f6f1005180520012a0178',
  ]);
  assert.equal(latin1(w.store.readKey('foo', 3) ?? assert.fail()).slice(-4), 'bar2');
  assert.equal(w.store.readKey('foo', 4), undefined);
  assert.equal(w.store.readKey('other', 0), undefined);
});

test('store: prev_kv, ignore_value, ignore_lease', () => {
  const w = world();
  w.leases.known.add(7n);
  const fields = new KeyValueFields();
  assert.equal(ok(w.put('a', '1', { prevKv: true })).prevKv, undefined);
  const second = ok(w.put('a', '2', { prevKv: true, lease: 7n }));
  assert.deepEqual(keyValueOf(second.prevKv ?? assert.fail(), fields), {
    key: 'a',
    createRevision: 2,
    modRevision: 2,
    version: 1,
    value: fromLatin1('1'),
    lease: 0n,
  });
  ok(w.put('a', '', { ignoreValue: true, lease: 7n }));
  ok(w.put('a', '3', { ignoreLease: true }));
  const last = ok(w.put('a', '', { ignoreValue: true, ignoreLease: true, prevKv: true }));
  assert.deepEqual(keyValueOf(last.prevKv ?? assert.fail(), fields), {
    key: 'a',
    createRevision: 2,
    modRevision: 5,
    version: 4,
    value: fromLatin1('3'),
    lease: 7n,
  });
  assert.equal(w.leases.of('a'), 7n);
  ok(w.put('a', '4'));
  assert.equal(w.leases.of('a'), 0n, 'a put without lease detaches');
});

test('store: what refuses a put, and in which order', () => {
  const w = world();
  const before = w.store.currentRevision;
  assert.equal(w.put('a', '', { ignoreValue: true, lease: 9n }), Errors.leaseNotFound);
  assert.equal(w.put('a', '', { ignoreValue: true }), Errors.keyNotFound);
  assert.equal(w.put('a', '', { ignoreLease: true }), Errors.keyNotFound);
  assert.equal(w.store.currentRevision, before);
  assert.equal(w.published.length, 0);
});

test('store: leases follow puts, deletes and restarts', () => {
  const w = world();
  w.leases.known.add(1n).add(-2n);
  ok(w.put('a', '', { lease: 1n }));
  ok(w.put('b', '', { lease: -2n }));
  ok(w.put('b', '', { lease: 1n }));
  ok(w.put('c', '', { lease: -2n }));
  ok(w.put('d', '', { lease: 1n }));
  w.delete('a');
  ok(w.put('d', ''));
  const expected = new Map([
    ['b', 1n],
    ['c', -2n],
  ]);
  assert.deepEqual(w.leases.attached, expected);
  w.commit();
  w.restart();
  assert.deepEqual(w.leases.attached, expected);
  w.leases.known.delete(-2n);
  w.restart();
  assert.deepEqual(w.leases.attached, new Map([['b', 1n]]));
  const at = w.logs.lastIndexOf('failed to attach a lease');
  assert.equal(w.logFields[at]['lease-id'], 'fffffffffffffffe');
  assert.equal(keyValuesOf(ok(w.range('c')))[0].lease, -2n, 'the key stays');
});

test('store: keys of a lease are deleted in one revision, in key order', () => {
  for (const count of [3, 10_000]) {
    const w = world();
    const keys = Array.from({ length: count }, (_, i) => `k${(i * 7919) % count}`);
    w.leases.known.add(7n);
    for (const key of keys) ok(w.put(key, '', { lease: 7n }));
    ok(w.put('other'));
    const result = w.wait<{ revision: number; deleted: number }>((done) =>
      w.store.deleteKeys(7n, done),
    );
    assert.deepEqual([result.revision, result.deleted], [count + 3, count]);
    assert.deepEqual(w.texts('\0', '\0'), ['other=']);
    const changes = w.published.at(-1)?.changes ?? [];
    assert.ok(changes.every((change) => change.tombstone));
    assert.deepEqual(
      changes.map((change) => change.key),
      [...keys].sort(),
    );
  }
});

function textOf(message: RangeStreamMessage | EtcdError): string {
  return isEtcdError(message) ? message.message : 'rows';
}

test('what was begun ends when another store has taken over', () => {
  const old = world({ lookUs: 1000 });
  const next = world();
  for (const w of [old, next]) for (let i = 0; i < 3000; i++) w.put(`k${i}`, 'v');
  const ended: string[] = [];
  const all = newRangeRequest({ key: '\0', rangeEnd: '\0' });
  old.store.range(all, (answer) => {
    assert.ok(!isEtcdError(answer));
    ended.push(`${answer.count} keys`);
  });
  const stream = old.store.rangeStream(all, 1000);
  let keysCount = 0;
  const take = (message: RangeStreamMessage | EtcdError): void => {
    assert.ok(!isEtcdError(message));
    keysCount += message.result.kvsCount;
    if (!message.last) stream.next(take);
    else ended.push(`${keysCount} keys in parts`);
  };
  old.store.compact(2000, () => ended.push('compacted'));
  const sorted = old.store.rangeStream({ ...all, sortTarget: 2 }, 1000);
  old.store.retire(next.store, () => {
    ended.push('unused');
    old.store.close();
  });
  assert.equal(ended.length, 0);
  stream.next(take);
  sorted.next((message) => void ended.push(textOf(message)));
  old.time.settle();
  next.time.settle();
  assert.deepEqual(ended, [
    'etcdserver: leader changed',
    '3000 keys',
    'unused',
    'compacted',
    '3000 keys in parts',
  ]);
});
