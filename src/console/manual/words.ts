// What the search counts as a word. Punctuation separates words, so that `--quota-backend-bytes` and
// `etcd_server_has_leader` are found by their parts.

import { stemmer } from 'stemmer';

export const WORD = /[\p{L}\p{N}]+/gu;
const EXCERPT_WORDS = 4;

/** General lists also have words that name a symptom here, such as "no", "down" and "full". */
const STOP_WORDS: ReadonlySet<string> = new Set(
  `a about after an and any are as at be been but by can could did do does due etcd for from had has have
  how i if in into is issue issues it its me my not of on or our out please problem question s should so some
  sometimes t that the their there this to too very was we what when where which while why will with would you`.split(
    /\s+/,
  ),
);

/** Short forms and variants that stemming does not relate to the manual's term. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['auth', 'authentication'],
  ['cant', 'cannot'],
  ['cert', 'certificate'],
  ['certs', 'certificate'],
  ['db', 'database'],
  ['defrag', 'defragmentation'],
  ['defragment', 'defragmentation'],
  ['dir', 'directory'],
  ['k8s', 'kubernetes'],
  ['loss', 'lost'],
  ['node', 'member'],
  ['nodes', 'member'],
  ['recovery', 'recover'],
  ['ssl', 'tls'],
  ['unable', 'cannot'],
]);

export function wordsOf(text: string): string[] {
  return text.match(WORD) ?? [];
}

/** The words of a query without stop words and version numbers, unless it has no others. */
export function keywordsOf(words: readonly string[]): readonly string[] {
  const keywords = words.filter(
    (word) => !STOP_WORDS.has(word.toLowerCase()) && !/^\d\d?$/.test(word),
  );
  return keywords.length > 0 ? keywords : words;
}

/** The form in which words are compared: the stem, in lower case. */
export function termOf(word: string): string {
  return stemmer(SYNONYMS.get(word.toLowerCase()) ?? word);
}

/** Matches any four successive words, because a pasted error also has IDs and addresses. */
export function excerptOf(words: readonly string[]): RegExp {
  const length = Math.max(1, words.length - EXCERPT_WORDS + 1);
  const excerpts = Array.from({ length }, (_, at) => words.slice(at, at + EXCERPT_WORDS).join(' '));
  return new RegExp(excerpts.map((excerpt) => phraseOf(excerpt).source).join('|'), 'iu');
}

/** Matches the words of `query` in their order. The last one may be incomplete. */
export function phraseOf(query: string): RegExp {
  const words = wordsOf(query).join('[^\\p{L}\\p{N}]+');
  return new RegExp(`(?<![\\p{L}\\p{N}])${words}`, 'iu');
}
