// What a scan of the source proves, contradicts or leaves in doubt about a position at revision 10.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kv } from '../../test/doubles/scripted-cluster.js';
import { utf8 } from '../base/bytes.js';
import { crc32c } from '../base/crc32c.js';
import { Continuity } from './continuity.js';
import { withChange } from './witnesses.js';

const MARK = { term: 2, index: 200, revision: 10, voters: ['1', '2', '3'] };
const POSITION = {
  prefix: 's/',
  destinationPrefix: 'dd/',
  revision: 10,
  copying: false,
  raft: MARK,
};
const COPYING = { copying: true, target: 15 };
const K = 'dd/k';
const OTHER = { value: 'x' };

const sampleOf = (fields = {}) => ({
  mark: { ...MARK, ...fields },
  reached: { ...MARK, ...fields },
});
const witnessed = (...rest) => ({ newest: withChange([], K, kv(K, ...rest)) });
const legacy = (key, value) => ({ witness: { key, revision: 8, crc: crc32c(0, utf8(value)) } });

/** The states of a key's copy. */
const intact = (original) => ({ key: K, original, copy: kv(K, 50), isOwn: true, isIntact: true });
const changed = (original) => ({
  ...intact(original),
  copy: kv(K, 50, 60, OTHER),
  isIntact: false,
});
const foreign = (original) => ({ ...changed(original), isOwn: false });
const absent = (original) => ({ ...foreign(original), copy: undefined });

function scan(position, pairs, scannedRevision = 20) {
  const continuity = new Continuity({ ...POSITION, ...position }, scannedRevision);
  for (const pair of pairs) continuity.add(pair);
  return continuity;
}

const DIFFERS = 'its history of "dd/k" differs from what was replicated';
const MISSING = 'it created "dd/k" at revision 10, which was replicated without that key';

for (const [name, position, pairs, expected, revision] of [
  ['an equal copy', {}, [intact(kv(K, 10))], undefined],
  ['another value from before the position', {}, [intact(kv(K, 5, 10, OTHER))], DIFFERS],
  ['another value from after it', {}, [intact(kv(K, 5, 11, OTHER))], undefined],
  ['a copy that a client has changed', {}, [changed(kv(K, 5))], undefined],
  ['a key that is gone later', {}, [intact(undefined)], undefined],
  [
    'a key that is gone at the position',
    {},
    [intact(undefined)],
    'it lacks "dd/k" at revision 10',
    10,
  ],
  ['the same during a copy', COPYING, [intact(undefined)], undefined, 10],
  ["a client's key at the position", {}, [foreign(undefined)], undefined, 10],
  ['a version within reach', { versionMax: 3 }, [intact(kv(K, 5, 12, { version: 5 }))], undefined],
  ['a version out of reach', { versionMax: 3 }, [intact(kv(K, 5, 12, { version: 6 }))], DIFFERS],
  [
    'an old key with the highest version',
    { versionMax: 3 },
    [intact(kv(K, 2, 6, { version: 3 }))],
    undefined,
  ],
  ['an old key above it', { versionMax: 3 }, [intact(kv(K, 2, 6, { version: 4 }))], DIFFERS],
  [
    'a version out of reach of the target',
    { versionMax: 3, ...COPYING },
    [intact(kv(K, 5, 16, { version: 5 }))],
    DIFFERS,
  ],
  [
    'a version within reach of a split revision',
    { versionMax: 3, target: 11 },
    [intact(kv(K, 5, 11, { version: 4 }))],
    undefined,
  ],
  ['an unchanged witness', witnessed(5, 8), [changed(kv(K, 5, 8))], undefined],
  ['a witness with another history', witnessed(5, 8), [changed(kv(K, 6, 8))], DIFFERS],
  ['another key than the witness', witnessed(5, 8), [changed(kv('dd/j', 6, 8))], undefined],
  [
    'a witness written before the position',
    witnessed(5, 8),
    [changed(kv(K, 5, 10, { version: 3 }))],
    DIFFERS,
  ],
  [
    'a witness written before the target',
    { ...witnessed(5, 8), ...COPYING },
    [changed(kv(K, 5, 15, { version: 3 }))],
    DIFFERS,
  ],
  [
    'a witness written by a split revision',
    { ...witnessed(5, 8), target: 11 },
    [changed(kv(K, 5, 11, { version: 3 }))],
    undefined,
  ],
  [
    'a witness from a split revision',
    { ...witnessed(5, 11), target: 11 },
    [changed(kv(K, 5, 11))],
    undefined,
  ],
  ['an equal witness of 0.2.0', legacy('s/k', 'v'), [changed(kv(K, 5, 8))], undefined],
  ['a different one', legacy('s/k', 'x'), [changed(kv(K, 5, 8))], DIFFERS],
  ['one that was written since', legacy('s/k', 'x'), [changed(kv(K, 5, 9))], undefined],
  ['one of another key', legacy('s/j', 'x'), [changed(kv(K, 5, 8))], undefined],
  [
    'an old key that was never copied',
    { keys: 1 },
    [intact(kv('dd/a', 2)), absent(kv(K, 10)), absent(kv('dd/z', 3))],
    MISSING,
  ],
  ['one more old key than the position had', { keys: 0 }, [absent(kv(K, 10))], MISSING],
  ['a new key without a copy', { keys: 0 }, [absent(kv(K, 11))], undefined],
  [
    'a copy that a client has deleted',
    { keys: 2 },
    [intact(kv('dd/a', 2)), absent(kv(K, 10))],
    undefined,
  ],
  [
    "the same beside a client's key",
    { keys: 1 },
    [foreign(undefined), absent(kv(K, 10))],
    undefined,
  ],
  [
    'a missing key beside the copy of a deleted one',
    { keys: 1 },
    [intact(undefined), absent(kv(K, 10))],
    MISSING,
  ],
  [
    'a missing key beside a new one of an unfinished copy',
    { keys: 1, ...COPYING },
    [intact(kv('dd/a', 11)), absent(kv(K, 10))],
    undefined,
  ],
  [
    'a missing key beside an old one of it',
    { keys: 1, ...COPYING },
    [intact(kv('dd/a', 10)), absent(kv(K, 10))],
    MISSING,
  ],
  ['more copies than the position had', { keys: 0 }, [intact(undefined)], undefined],
  ['a missing key without a stored count', {}, [absent(kv(K, 10))], undefined],
  [
    'a Raft term that went back',
    { raft: { ...MARK, term: 3 } },
    [],
    'its Raft term went back from 3 to 2',
  ],
]) {
  test(`${name} is ${expected ? 'a' : 'no'} contradiction`, () => {
    assert.equal(scan(position, pairs, revision).contradiction(sampleOf()), expected);
  });
}

for (const [name, position, pairs, isProven, { revision, anchored } = {}] of [
  ['a scan of the position', {}, [], true, { revision: 10 }],
  ['a scan of an unfinished copy', COPYING, [], false, { revision: 10 }],
  ['a later scan without keys', {}, [], false],
  ['a write at the position', {}, [intact(kv(K, 5, 10)), intact(kv('dd/z', 2))], true],
  ['an earlier write', {}, [intact(kv(K, 9))], false],
  ['a write at the position of an unfinished copy', COPYING, [intact(kv(K, 10))], false],
  ['the creation of a key that has changed since', {}, [intact(kv(K, 10, 12))], true],
  ['a later write of an older key', {}, [intact(kv(K, 9, 12))], false],
  ['the newest replicated write', witnessed(5, 8), [changed(kv(K, 5, 8))], true],
  ['the newest replicated key, created again', witnessed(5, 8), [changed(kv(K, 11))], false],
  ['the write of a witness of 0.2.0', legacy('s/k', 'v'), [intact(kv(K, 8))], true],
  ['an anchor at the newest write', witnessed(5, 8), [], true, { anchored: 8 }],
  ['an anchor before it', witnessed(5, 8), [], false, { anchored: 7 }],
]) {
  test(`${name} ${isProven ? 'proves' : 'does not prove'} continuity`, () => {
    const continuity = scan(position, pairs, revision);
    if (anchored) continuity.anchor = { kind: 'found', revision: anchored };
    assert.equal(continuity.isProven, isProven);
  });
}

const SHARED = intact(kv('dd/a', 2));

for (const [name, position, pairs, sample, expected, { deletedOwn = 0, anchor } = {}] of [
  ['a shared key and the same Raft history', {}, [SHARED], sampleOf(), /^none$/],
  ['no shared key', {}, [], sampleOf(), /none of the replicated keys/],
  ['no shared key, but an anchor', {}, [], sampleOf(), /^none$/, { anchor: { kind: 'found' } }],
  ['no Raft status', {}, [SHARED], undefined, /does not show its Raft status/],
  [
    'a missing copy and no key count',
    {},
    [SHARED, absent(kv(K, 10))],
    sampleOf(),
    /it created "dd\/k"/,
  ],
  [
    'a missing copy and a key count',
    { keys: 2 },
    [SHARED, absent(kv(K, 10))],
    sampleOf(),
    /^none$/,
  ],
  ['no mark', { raft: undefined }, [SHARED], sampleOf(), /^none$/, { deletedOwn: 3 }],
  [
    'no mark and a restored source',
    { raft: undefined },
    [SHARED],
    sampleOf({ index: 8 }),
    /at an unknown time/,
  ],
  ['a mark taken after the restore', {}, [SHARED], sampleOf({ index: 8 }), /^none$/],
  ['one remaining member', {}, [SHARED], sampleOf({ voters: ['1'] }), /--force-new-cluster/],
  [
    'a new term and a mass deletion',
    {},
    [SHARED],
    sampleOf({ term: 3 }),
    /term has changed/,
    { deletedOwn: 3 },
  ],
  [
    'a new term and few deletions',
    {},
    [SHARED],
    sampleOf({ term: 3 }),
    /^none$/,
    { deletedOwn: 2 },
  ],
  ['a mass deletion in the same term', {}, [SHARED], sampleOf(), /^none$/, { deletedOwn: 3 }],
]) {
  test(`with ${name}, the doubt is ${expected}`, () => {
    const continuity = Object.assign(scan(position, pairs), anchor && { anchor });
    const plan = { deletedOwn, sourceKeys: 1, destinationKeys: 4 };
    assert.match(continuity.doubt(sample, plan) ?? 'none', expected);
  });
}

test('conflicts after the accepted revision and lost copies are counted, and ten conflicts are named', () => {
  const pairs = [
    ...Array(11).fill(changed(kv(K, 5))),
    SHARED,
    absent(kv(K, 10)),
    absent(kv(K, 11)),
  ];
  const { conflicts, lostCopies } = scan({ accepted: 59 }, pairs);
  assert.deepEqual([conflicts, lostCopies], [{ count: 11, keys: Array(10).fill(K) }, 1]);
  assert.equal(scan({ accepted: 60 }, pairs).conflicts.count, 0);
  assert.equal(scan({}, pairs).conflicts.count, 11);
});
