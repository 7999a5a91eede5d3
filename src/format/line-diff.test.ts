// Lines that differ: the list turns one text into the other, and is as short as can be.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type DiffLine, diffLines } from './line-diff.js';

const SIGNS = { same: ' ', gone: '-', new: '+' } as const;

function shown(lines: readonly DiffLine[]): string {
  return lines.map(({ kind, text }) => SIGNS[kind] + text).join('|');
}

test('what went and what came', () => {
  for (const [before, after, expected] of [
    ['a\nb\nc', 'a\nx\nc', ' a|-b|+x| c'],
    ['', 'a', '+a'],
    ['a', '', '-a'],
    ['', '', ''],
    ['a\nb', 'a\nb', ' a| b'],
    ['a\nb\nc\na\nb\nb\na', 'c\nb\na\nb\na\nc', '-a|-b| c|+b| a| b|-b| a|+c'],
  ] as const) {
    assert.equal(shown(diffLines(before, after)), expected, `${before} → ${after}`);
  }
});

/** The length of the longest common subsequence, by the table of the textbook. */
function commonLength(a: readonly string[], b: readonly string[]): number {
  let row = new Array<number>(b.length + 1).fill(0);
  for (const one of a) {
    const next = [0];
    b.forEach((other, i) => {
      const best = Math.max(row[i + 1] ?? 0, next[i] ?? 0);
      next.push(one === other ? (row[i] ?? 0) + 1 : best);
    });
    row = next;
  }
  return row.at(-1) ?? 0;
}

test('random texts: both can be read off, and nothing is told in vain', () => {
  let seed = 7;
  const below = (count: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % count;
  };
  for (let round = 0; round < 2000; round++) {
    const [a, b] = [0, 0].map(() =>
      Array.from({ length: 1 + below(12) }, () => 'xyz'[below(3)] ?? ''),
    );
    assert.ok(a !== undefined && b !== undefined);
    const lines = diffLines(a.join('\n'), b.join('\n'));
    const textsOf = (gone: DiffLine['kind']): string[] =>
      lines.filter(({ kind }) => kind !== gone).map(({ text }) => text);
    assert.deepEqual([textsOf('new'), textsOf('gone')], [a, b]);
    assert.equal(lines.filter(({ kind }) => kind === 'same').length, commonLength(a, b));
  }
});

test('texts without anything in common are told as replaced, at once', () => {
  const numbers = (from: number): string =>
    Array.from({ length: 50_000 }, (_, i) => String(from + i)).join('\n');
  assert.equal(diffLines(numbers(0), numbers(50_000)).length, 100_000);
});
