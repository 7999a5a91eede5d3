// Searches the sections of all pages. MiniSearch ranks them by BM25. A match in a heading, the exact
// phrase, and a page with procedures count more; pages for contributors and source files count less.

import MiniSearch, { type SearchOptions, type SearchResult } from 'minisearch';
import { INDEX_PATH, type Manual } from './manual.js';
import { type ManualPage, plainText } from './markdown.js';
import { type Fragment, marked, snippetOf } from './snippet.js';
import { phraseOf, termOf, wordsOf } from './words.js';

const HITS_MAX = 40;
const QUERY_WORDS_MAX = 32;
const FIELD_WEIGHTS = { title: 4, pageTitle: 1.5, text: 1 };
const PHRASE_WEIGHT = 3;
/** What clients put before a pasted error. The manual lists the errors without them. */
const ERROR_PREFIXES = /^\s*(Error: |rpc error: code = \w+ desc = |etcdserver: |mvcc: )+(?=\S)/;
/** Tried in order, until one finds something: all words, all with typing errors, any word. */
const ATTEMPTS: readonly SearchOptions[] = [
  { combineWith: 'AND' },
  { combineWith: 'AND', fuzzy: (term) => term.length > 3 && (term.length > 5 ? 2 : 1) },
  { combineWith: 'OR' },
];

export interface Hit {
  readonly path: string;
  readonly section: string;
  /** The query, if the text has it as a phrase and the heading does not. */
  readonly phrase: string | undefined;
  readonly pageTitle: string;
  readonly title: readonly Fragment[];
  readonly snippet: readonly Fragment[];
}

export interface Results {
  /** The best ones. */
  readonly hits: readonly Hit[];
  readonly count: number;
  /** False if no section has all the words as they were typed. */
  readonly isExact: boolean;
}

interface Indexed {
  readonly id: number;
  readonly path: string;
  readonly section: string;
  readonly pageTitle: string;
  readonly title: string;
  readonly text: string;
}

export class ManualSearch {
  private readonly sections: Indexed[] = [];
  private readonly index = new MiniSearch<Indexed>({
    fields: Object.keys(FIELD_WEIGHTS),
    tokenize: wordsOf,
    processTerm: termOf,
    searchOptions: { boost: FIELD_WEIGHTS, prefix: (term) => term.length > 2 },
  });

  /** `pause` runs after each page, so that the browser can handle input meanwhile. */
  static async of(manual: Manual, pause: () => Promise<void>): Promise<ManualSearch> {
    const search = new ManualSearch();
    for (const path of manual.paths()) {
      const page = manual.page(path);
      if (page !== undefined) search.add(page);
      await pause();
    }
    return search;
  }

  find(input: string): Results {
    const query = wordsOf(input.replace(ERROR_PREFIXES, '')).slice(0, QUERY_WORDS_MAX).join(' ');
    const phrase = phraseOf(query);
    for (const [attempt, options] of ATTEMPTS.entries()) {
      const found = this.index.search(query, options);
      if (found.length === 0) continue;
      const hits = found
        .map((result) => ({ result, score: this.scoreOf(result, phrase) }))
        .sort((a, b) => b.score - a.score)
        .slice(0, HITS_MAX)
        .map(({ result }) => this.hitOf(result, query));
      return { hits, count: found.length, isExact: attempt === 0 };
    }
    return { hits: [], count: 0, isExact: true };
  }

  private add({ path, title: pageTitle, sections }: ManualPage): void {
    for (const { anchor, title, blocks } of sections) {
      const text = plainText(blocks).replace(/\s+/g, ' ').trim();
      const id = this.sections.length;
      const indexed = { id, path, section: anchor, pageTitle, title: title || pageTitle, text };
      this.sections.push(indexed);
      this.index.add(indexed);
    }
  }

  private scoreOf({ id, score }: SearchResult, phrase: RegExp): number {
    const { path, title, text } = this.sections[id];
    const hasPhrase = phrase.test(title) || phrase.test(text);
    return score * weightOf(path) * (hasPhrase ? PHRASE_WEIGHT : 1);
  }

  private hitOf({ id, terms }: SearchResult, query: string): Hit {
    const { path, section, pageTitle, title, text } = this.sections[id];
    const pattern = phraseOf(query);
    const snippet = snippetOf(text, terms, pattern);
    const phrase = pattern.test(text) && !pattern.test(title) ? query : undefined;
    return { path, section, phrase, pageTitle, title: marked(title, terms), snippet };
  }
}

function weightOf(path: string): number {
  if (path.startsWith('docs/operating/')) return 1.5;
  return path.startsWith('docs/') && path !== INDEX_PATH ? 1 : 0.4;
}
