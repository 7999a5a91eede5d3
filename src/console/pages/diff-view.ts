// Two versions of a value, as lines that went and came, with some around them.

import { inOrder } from '../format/bytes.js';
import { type Element, element } from './element.js';
import { type DiffLine, diffLines } from '../format/line-diff.js';
import { type Format, valueTexts } from '../format/value-text.js';

const LINES_AROUND = 3;

/** undefined: there was none. */
export function diffView(before: Uint8Array | undefined, after: Uint8Array | undefined): Element {
  const [old, now] = [before ?? new Uint8Array(), after ?? new Uint8Array()].map(valueTexts);
  if (old === undefined || now === undefined) return element('p', {});
  const shared = now.formats.filter((format) => old.formats.includes(format));
  // An empty value is a text; it is to be compared with whatever the other one is.
  const format: Format = (after?.length ? now : old).formats[0] ?? 'hex';
  const best = before?.length && after?.length ? (shared[0] ?? 'hex') : format;
  const lines = diffLines(
    before?.length ? old.textAs(best) : '',
    after?.length ? now.textAs(best) : '',
  );
  // Both end with a line's end: that is no empty line.
  if (lines.at(-1)?.kind === 'same' && lines.at(-1)?.text === '') lines.pop();
  return element('pre', { class: 'diff', tabindex: 0 }, folded(lines).map(lineView));
}

/** Long stretches of equal lines become their number. */
function folded(lines: readonly DiffLine[]): (DiffLine | number)[] {
  const isNear = new Uint8Array(lines.length);
  lines.forEach(({ kind }, i) => {
    if (kind !== 'same') isNear.fill(1, Math.max(0, i - LINES_AROUND), i + LINES_AROUND + 1);
  });
  const shown: (DiffLine | number)[] = [];
  lines.forEach((line, i) => {
    const last = shown.at(-1);
    if (isNear[i] === 1) shown.push(line);
    else if (typeof last === 'number') shown[shown.length - 1] = last + 1;
    else shown.push(1);
  });
  return shown;
}

function lineView(line: DiffLine | number): Element {
  if (typeof line === 'number') return element('i', {}, `${line} unchanged lines\n`);
  const tag = { same: 'span', gone: 'del', new: 'ins' }[line.kind];
  return element(tag, {}, `${inOrder(line.text)}\n`);
}
