// Chooses the passage of a section that a search result shows, and marks the matching words.

import { termOf, WORD } from './words.js';

const LENGTH = 220;
/** How much text precedes the first match. */
const LEAD = 50;

export interface Fragment {
  readonly text: string;
  readonly isMatch: boolean;
}

/** The passage with the phrase, or else the one with the most different terms. */
export function snippetOf(text: string, terms: readonly string[], phrase: RegExp): Fragment[] {
  const found = text.search(phrase);
  const center = found >= 0 ? found : densestOffset(text, terms);
  const start = center <= LEAD ? 0 : Math.min(center, text.indexOf(' ', center - LEAD) + 1);
  const space = text.indexOf(' ', start + LENGTH);
  const end = space < 0 ? text.length : space;
  const passage = `${start > 0 ? '… ' : ''}${text.slice(start, end)}${space < 0 ? '' : ' …'}`;
  return marked(passage, terms);
}

export function marked(text: string, terms: readonly string[]): Fragment[] {
  const fragments: Fragment[] = [];
  let end = 0;
  for (const { 0: word, index } of matchesIn(text, terms)) {
    fragments.push({ text: text.slice(end, index), isMatch: false }, { text: word, isMatch: true });
    end = index + word.length;
  }
  fragments.push({ text: text.slice(end), isMatch: false });
  return fragments.filter((fragment) => fragment.text !== '');
}

function matchesIn(text: string, terms: readonly string[]): RegExpExecArray[] {
  return [...text.matchAll(WORD)].filter(([word]) => terms.includes(termOf(word)));
}

function densestOffset(text: string, terms: readonly string[]): number {
  const matches = matchesIn(text, terms);
  let best = { offset: 0, count: 0 };
  for (const [at, { index }] of matches.entries()) {
    const near = matches.slice(at, at + LENGTH).filter((one) => one.index < index + LENGTH - LEAD);
    const count = new Set(near.map(([word]) => termOf(word))).size;
    if (count > best.count) best = { offset: index, count };
  }
  return best.offset;
}
