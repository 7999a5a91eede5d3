// Which certificates a leaf depends on.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CA, issue, party } from '../../../../test/doubles/certificate-builder.js';
import { effectiveChain } from './effective-chain.js';

const [root, namesake, other, middle, holder] = ['root', 'root', 'other', 'middle', 'leaf'].map(
  (name) => party(name),
);
const until = (year, subject, issuer = subject) =>
  issue(subject, issuer, { extensions: [CA], notAfter: `${year}0101000000Z` });
const [leaf, sent, ca] = [until(22, holder, middle), until(31, middle, root), until(32, root)];
const cycle = [until(25, root, other), until(26, other, root)];

for (const [name, presented, trusted, expected] of [
  ['an unused CA', [leaf, sent], [until(21, other), ca], 'leaf22 intermediate31 ca32!'],
  ['a CA of the same name', [leaf, sent], [until(40, namesake), ca], 'leaf22 intermediate31 ca32!'],
  ['an extended CA', [leaf, sent], [until(23, root), ca], 'leaf22 intermediate31 ca32!'],
  [
    'a CA that ends first',
    [leaf, until(40, middle, other), sent],
    [until(23, other), ca],
    'leaf22 intermediate31 ca32!',
  ],
  ['a renewed intermediate', [leaf, until(23, middle, root), sent], [], 'leaf22 intermediate31'],
  ['an intermediate in the CA file', [leaf], [ca, sent], 'leaf22 ca31! ca32!'],
  ['a root behind the trusted CA', [leaf, ca], [sent], 'leaf22 ca31!'],
  [
    'a longer path without trust',
    [leaf, until(40, middle, other), sent],
    [ca],
    'leaf22 intermediate31 ca32!',
  ],
  ['cross-signed CAs', [leaf, sent], [...cycle, ca], 'leaf22 intermediate31 ca32!'],
  ['a pinned leaf', [leaf], [leaf], 'leaf22!'],
  ['a malformed leaf', [leaf.subarray(1), sent], [ca], ''],
]) {
  test(`the effective chain with ${name}`, () => {
    const links = effectiveChain({ presented, trusted }).map(
      ({ kind, endSeconds, isTrusted }) =>
        `${kind}${new Date(endSeconds * 1000).getUTCFullYear() % 100}${isTrusted ? '!' : ''}`,
    );
    assert.equal(links.join(' '), expected);
  });
}

test('the search among CAs that all sign each other is bounded', () => {
  const all = [middle, ...Array.from({ length: 11 }, (_, at) => party(`ca${at}`))];
  const trusted = all.flatMap((a) => all.map((b) => until(30, a, b)));
  assert.ok(effectiveChain({ presented: [leaf], trusted }).length < all.length);
});
