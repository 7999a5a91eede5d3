// What a change did, in a line: `replicas: 2 → 3`, `pg-0 → pg-1`.
//
// Of the lines that differ the first pair is told that means something: counters and times change
// with everything. What both long sides begin with is left out. A value that is too large has sizes
// only.

import { visible } from '../format/bytes.js';
import { readKubernetes } from '../../format/kubernetes-text.js';
import { diffLines } from '../../format/line-diff.js';
import { sizeText } from '../format/quantities.js';
import type { KeyValue } from './store.js';
import { isSecret, plainText, valueTexts } from '../format/value-text.js';
import type { Change, Version } from './watch-socket.js';

const VALUE_BYTES_MAX = 65_536;
const SIDE_CHARACTERS_MAX = 60;
const HEAD_BYTES = 400;
/** From here on a common beginning is left out. */
const LONG_CHARACTERS = 20;
const NOISE =
  /^\s*(- )?"?(generation|observedGeneration|resourceVersion|\w*(Time|Timestamp|time|At))"?:/;

export function gistOf({ kind, current, previous }: Change): string {
  if (kind === 'deleted') return previous === undefined ? '' : `was ${firstLine(previous)}`;
  if (current === undefined) return '';
  if (previous === undefined) return firstLine(current);
  const moved = leaseText(previous, current);
  return [differenceOf(previous, current), moved].filter((one) => one !== '').join(', ');
}

/** Of a new value: what it begins with. */
function firstLine({ value, omittedBytes }: Version): string {
  if (omittedBytes !== undefined) return sizeText(omittedBytes);
  if (value.length === 0) return 'empty';
  const text = plainText(value.subarray(0, HEAD_BYTES)) ?? plainText(value);
  return (
    readKubernetes(value)?.kind ??
    (text === undefined ? sizeText(value.length) : cut(text.replace(/\s+/g, ' ').trim()))
  );
}

function differenceOf(before: Version, after: Version): string {
  const [old, now] = [linesOf(before), linesOf(after)];
  if (old === undefined || now === undefined) {
    return [before, after].map((one) => sizeText(one.omittedBytes ?? one.value.length)).join(' → ');
  }
  if (old !== now && (isSecret(before.value) || isSecret(after.value))) return 'Secret changed';
  const all = diffLines(old, now);
  const lines = all.filter(({ kind }) => kind !== 'same');
  if (lines.length === 0) return 'value unchanged';
  // Between a document and a single line, the first difference would be an opening brace.
  if (lines.length === all.length && old.includes('\n') !== now.includes('\n'))
    return `${firstLine(before)} → ${firstLine(after)}`;
  const telling = lines.filter(({ text }) => !NOISE.test(text));
  const told = telling.length > 0 ? telling : lines;
  const [gone, come] = (['gone', 'new'] as const).map((kind) =>
    told.filter((one) => one.kind === kind),
  );
  const pairs = [pairText(gone[0]?.text, come[0]?.text)];
  // A second field that went unmentioned would make the history seem to contradict the value.
  if (gone.length > 1 && come.length > 1 && sharedName(gone[1].text, come[1].text) !== '')
    pairs.push(pairText(gone[1].text, come[1].text));
  const more = Math.max(gone.length, come.length) - pairs.length;
  return `${pairs.join(', ')}${more > 0 ? `, ${more} more` : ''}`;
}

/** The field that both lines set, with its indentation and colon, or ''. */
function sharedName(gone: string, come: string): string {
  const name = /^\s*(- )?"?[\w./-]+"?:\s+/.exec(gone)?.[0] ?? '';
  return come.startsWith(name) ? name : '';
}

function pairText(gone: string | undefined, come: string | undefined): string {
  // In YAML, `status: {}` becomes `status:` when it gets its first field.
  if (gone === undefined || gone === `${come} {}`)
    return `+ ${cut(bare(come ?? '').replace(/:$/, ''))}`;
  if (come === undefined || come === `${gone} {}`) return `− ${cut(bare(gone).replace(/:$/, ''))}`;
  const name = sharedName(gone, come);
  if (name === '') return `${cut(bare(gone))} → ${cut(bare(come))}`;
  const [old, now] = withoutCommon(bare(gone.slice(name.length)), bare(come.slice(name.length)));
  return `${name.trim().replace(/^- |"/g, '')} ${cut(old)} → ${cut(now)}`;
}

function withoutCommon(old: string, now: string): [string, string] {
  if (Math.min(old.length, now.length) < LONG_CHARACTERS) return [old, now];
  let start = 0;
  for (let i = 0; i < old.length && old[i] === now[i]; i++) {
    if (/[/:\s,]/.test(old[i])) start = i + 1;
  }
  return start < LONG_CHARACTERS / 2
    ? [old, now]
    : [`…${old.slice(start)}`, `…${now.slice(start)}`];
}

function bare(line: string): string {
  return line.trim().replace(/,$/, '');
}

function cut(text: string): string {
  const shown = visible(text);
  if (shown.length <= SIDE_CHARACTERS_MAX) return shown;
  return `${shown.slice(0, SIDE_CHARACTERS_MAX)}…`;
}

function leaseText(before: KeyValue, after: KeyValue): string {
  if (before.lease === after.lease) return '';
  return after.lease === undefined ? 'lease detached' : 'lease changed';
}

function linesOf({ value, omittedBytes }: Version): string | undefined {
  if (omittedBytes !== undefined || value.length > VALUE_BYTES_MAX) return undefined;
  const { formats, textAs } = valueTexts(value);
  const [best = 'hex'] = formats;
  return best === 'hex' ? undefined : textAs(best);
}
