// A place is its address: any key goes there and back.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { manualHash, type Place, parsePlace, placeHash } from './place.js';

test('there and back', () => {
  const allBytes = Array.from({ length: 256 }, (_, i) => String.fromCharCode(i)).join('');
  const places: readonly Place[] = [
    { page: 'keys', prefix: '' },
    { page: 'keys', prefix: '/registry/', key: '/registry/pods/a', change: 7, at: 12 },
    { page: 'changes', prefix: allBytes, key: `&at=5?#%${allBytes}` },
  ];
  for (const place of places) {
    const hash = placeHash(place);
    assert.match(hash, /^#[\w?&=/.:~@%-]+$/);
    const empty = { key: undefined, change: undefined, at: undefined };
    assert.deepEqual(parsePlace(hash), { ...empty, ...place });
  }
});

test('what somebody typed is some place', () => {
  const typed = parsePlace('#nowhere?in=ü%zz&at=-1&at&x');
  assert.deepEqual([typed.page, typed.prefix, typed.at], ['keys', '\xc3\xbc%zz', undefined]);
});

test('a place in the manual keeps any section and query', () => {
  const manual = {
    path: 'docs/README.md',
    section: 'Größe & more?',
    phrase: 'a b',
    query: ' a+b=100% #%2F ',
  };
  assert.deepEqual(parsePlace(manualHash(manual)).manual, manual);
  assert.equal(manualHash({ path: manual.path, query: '' }), '#manual?path=docs/README.md');
  assert.equal(placeHash({ page: 'keys', prefix: '', manual }), '#keys');
  assert.equal(parsePlace('#manual?query=%zz').manual.query, '%zz');
});
