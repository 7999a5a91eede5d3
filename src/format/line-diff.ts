// Which lines of a text were removed and added. The work grows with the square of the differences,
// so beyond a bound the part between the common start and end is reported as replaced.

import { diffArrays } from 'diff';

export interface DiffLine {
  readonly kind: 'same' | 'gone' | 'new';
  readonly text: string;
}

const DIFFERENCES_MAX = 1000;
const CONTEXT_LINES = 3;
const SIGNS = { same: ' ', gone: '-', new: '+' } as const;

export function diffLines(before: string, after: string): DiffLine[] {
  const a = linesOf(before);
  const b = linesOf(after);
  const parts = diffArrays(a, b, { maxEditLength: DIFFERENCES_MAX });
  if (parts === undefined) return replaced(a, b);
  return parts.flatMap(({ value, added, removed }) =>
    marked(value, added ? 'new' : removed ? 'gone' : 'same'),
  );
}

/** The changed lines with their context. `@@` starts each group of them. */
export function unifiedDiff(lines: readonly DiffLine[]): string {
  const shown: string[] = [];
  let isInGroup = false;
  lines.forEach(({ kind, text }, i) => {
    const near = lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1);
    const isShown = near.some((line) => line.kind !== 'same');
    if (isShown && !isInGroup) shown.push('@@');
    if (isShown) shown.push(SIGNS[kind] + text);
    isInGroup = isShown;
  });
  return shown.join('\n');
}

function replaced(a: readonly string[], b: readonly string[]): DiffLine[] {
  const shortest = Math.min(a.length, b.length);
  let head = 0;
  while (head < shortest && a[head] === b[head]) head++;
  let tail = 0;
  while (tail < shortest - head && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  return [
    ...marked(a.slice(0, head), 'same'),
    ...marked(a.slice(head, a.length - tail), 'gone'),
    ...marked(b.slice(head, b.length - tail), 'new'),
    ...marked(a.slice(a.length - tail), 'same'),
  ];
}

/** An empty value has no line, not an empty one. */
function linesOf(text: string): string[] {
  return text === '' ? [] : text.split('\n');
}

function marked(lines: readonly string[], kind: DiffLine['kind']): DiffLine[] {
  return lines.map((text) => ({ kind, text }));
}
