// A million random questions about random permissions, against an oracle that asks each range
// about each place where an answer could change.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPrng } from '../host/prng.js';
import type { KeyRange } from './inverted-ranges.js';
import { KeyRanges } from './key-ranges.js';
import { SEED } from '../../test/harness/run-settings.js';

const QUESTIONS = 1_000_000;
const QUESTIONS_PER_SET = 200;

const LETTERS = ['\0', 'a', 'b', '\xff'];

/** Whether a range, granted or asked for, holds this key. */
function holds({ key, rangeEnd }: KeyRange, one: string): boolean {
  if (rangeEnd === '') return one === key;
  return one >= key && (rangeEnd === '\0' || one < rangeEnd);
}

/** Where a range may begin to hold or not to hold. Between two such places all keys fare alike. */
function edgesOf({ key, rangeEnd }: KeyRange): string[] {
  return [key, rangeEnd === '' || rangeEnd === '\0' ? `${key}\0` : rangeEnd];
}

test('a million random checks agree with a naive oracle', () => {
  const seed = SEED;
  const random = createPrng(seed);
  const letter = (): string => LETTERS[random.below(LETTERS.length)] ?? '';
  const key = (): string => letter() + (random.below(2) === 0 ? '' : letter());
  const range = (): KeyRange => {
    const [one, other] = [key(), key()];
    const kind = random.below(8);
    if (kind === 0) return { key: one, rangeEnd: '\0' };
    if (kind < 3 || one === other) return { key: one, rangeEnd: '' };
    return one < other ? { key: one, rangeEnd: other } : { key: other, rangeEnd: one };
  };
  let yes = 0;
  for (let asked = 0; asked < QUESTIONS; ) {
    const granted = Array.from({ length: random.below(9) }, range);
    const ranges = new KeyRanges(granted);
    const places = [...new Set(granted.flatMap(edgesOf))];
    const covered = places.filter((one) => ranges.covers(one, ''));
    assert.ok(ranges.coversEach(covered));
    assert.equal(ranges.coversEach(places), covered.length === places.length);
    const held = new Map(places.map((one) => [one, granted.some((each) => holds(each, one))]));
    for (let i = 0; i < QUESTIONS_PER_SET; i++, asked++) {
      const question = range();
      const isHeld = (one: string): boolean =>
        held.get(one) ?? granted.some((each) => holds(each, one));
      const wanted =
        edgesOf(question).every((one) => !holds(question, one) || isHeld(one)) &&
        places.every((one) => !holds(question, one) || isHeld(one));
      const got = ranges.covers(question.key, question.rangeEnd);
      if (got) yes++;
      if (got === wanted) continue;
      assert.fail(`seed ${seed}: ${JSON.stringify({ granted, question, got, wanted })}`);
    }
  }
  assert.ok(yes > QUESTIONS / 20, `only ${yes} were permitted`);
});

test('ranges that end before they begin go by the shape of a tree', () => {
  const ranges = (...granted: [string, string][]): KeyRanges =>
    new KeyRanges(granted.map(([key, rangeEnd]) => ({ key, rangeEnd })));
  assert.equal(ranges(['m', 'n']).covers('m5', 'a'), true);
  assert.equal(ranges(['m', 'n']).covers('x', 'a'), false);
  // The root is [a,b): what ends before it begins is not looked for below it.
  assert.equal(ranges(['a', 'b'], ['m', 'n']).covers('m5', 'a'), false);
  assert.equal(ranges(['a', 'b'], ['m', 'n']).covers('m5', 'b'), true);
  assert.equal(ranges(['m', 'n'], ['a', 'b']).covers('m5', 'a'), true);
});
