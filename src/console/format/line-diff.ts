// Which lines of a text went and which came: the shortest such list, after Myers ("An O(ND)
// Difference Algorithm and Its Variations", 1986).
//
// Work and memory grow with the square of the differences, so beyond a bound the middle parts are
// told as wholly replaced: nobody reads a thousand scattered changes.

export interface DiffLine {
  readonly kind: 'same' | 'gone' | 'new';
  readonly text: string;
}

const DIFFERENCES_MAX = 1000;

export function diffLines(before: string, after: string): DiffLine[] {
  const a = linesOf(before);
  const b = linesOf(after);
  let head = 0;
  while (head < a.length && head < b.length && a[head] === b[head]) head++;
  let tail = 0;
  const restMax = Math.min(a.length, b.length) - head;
  while (tail < restMax && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail++;
  const same = (lines: readonly string[]): DiffLine[] => marked(lines, 'same');
  return [
    ...same(a.slice(0, head)),
    ...diffMiddle(a.slice(head, a.length - tail), b.slice(head, b.length - tail)),
    ...same(a.slice(a.length - tail)),
  ];
}

/** An empty value has no line, not an empty one. */
function linesOf(text: string): string[] {
  return text === '' ? [] : text.split('\n');
}

function marked(lines: readonly string[], kind: DiffLine['kind']): DiffLine[] {
  return lines.map((text) => ({ kind, text }));
}

function diffMiddle(a: readonly string[], b: readonly string[]): DiffLine[] {
  const trail = a.length > 0 && b.length > 0 ? search(a, b) : undefined;
  return trail === undefined ? [...marked(a, 'gone'), ...marked(b, 'new')] : follow(a, b, trail);
}

/**
 * For each count of differences how far into `a` one comes on each diagonal (place in `a` minus
 * place in `b`); undefined: too many.
 */
function search(a: readonly string[], b: readonly string[]): Int32Array[] | undefined {
  const differencesMax = Math.min(a.length + b.length, DIFFERENCES_MAX);
  const trail: Int32Array[] = [];
  let reached = new Int32Array(3);
  for (let count = 0; count <= differencesMax; count++) {
    // Diagonal k stands at k + count + 1, with room for a neighbour on both sides.
    const next = new Int32Array(2 * count + 3);
    for (let k = -count; k <= count; k += 2) {
      let x = count === 0 ? 0 : stepFrom(reached, k, count).x;
      while (x < a.length && x - k < b.length && a[x] === b[x - k]) x++;
      next[k + count + 1] = x;
      if (x >= a.length && x - k >= b.length) return [...trail, next];
    }
    trail.push(next);
    reached = next;
  }
  return undefined;
}

/** The better way onto diagonal `k`: a line that came (from k + 1), or one that went (from k - 1). */
function stepFrom(reached: Int32Array, k: number, count: number): { x: number; isNew: boolean } {
  const above = reached[k + 1 + count] ?? 0;
  const left = reached[k - 1 + count] ?? 0;
  const isNew = k === -count || (k !== count && left < above);
  return isNew ? { x: above, isNew } : { x: left + 1, isNew };
}

/** The way back, from the end of both texts to their beginning. */
function follow(a: readonly string[], b: readonly string[], trail: Int32Array[]): DiffLine[] {
  const lines: DiffLine[] = [];
  let x = a.length;
  let y = b.length;
  for (let count = trail.length - 1; count > 0; count--) {
    const diagonal = x - y;
    const { x: start, isNew } = stepFrom(trail[count - 1] ?? new Int32Array(), diagonal, count);
    while (x > start) lines.push({ kind: 'same', text: a[--x] ?? '' });
    y = start - diagonal;
    if (isNew) lines.push({ kind: 'new', text: b[--y] ?? '' });
    else lines.push({ kind: 'gone', text: a[--x] ?? '' });
  }
  while (x > 0) lines.push({ kind: 'same', text: a[--x] ?? '' });
  return lines.reverse();
}
