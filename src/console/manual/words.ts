// What the search counts as a word. Punctuation separates words, so that `--quota-backend-bytes` and
// `etcd_server_has_leader` are found by their parts.

export const WORD = /[\p{L}\p{N}]+/gu;

export function wordsOf(text: string): string[] {
  return text.match(WORD) ?? [];
}

/** The form in which words are compared: in lower case, and without a plural's `s`. */
export function termOf(word: string): string {
  return word.toLowerCase().replace(/(?<=\w{2}[^s])s$/, '');
}

/** Matches the words of `query` in their order. The last one may be incomplete. */
export function phraseOf(query: string): RegExp {
  const words = wordsOf(query).join('[^\\p{L}\\p{N}]+');
  return new RegExp(`(?<![\\p{L}\\p{N}])${words}`, 'iu');
}
