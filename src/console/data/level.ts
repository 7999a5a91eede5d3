// What lies directly below a prefix: keys, and folders up to the next `/`, a piece at a time.
//
// A folder may hold a million keys, so it is never read: once its first key is seen, one goes on
// behind its last possible one. That would be a request a folder, one after the other. So what is
// left is parted by the next letter, and all parts are asked in one transaction.
//
// Each answer says how many keys there are from its start to the end of its part; what lies behind
// a folder is taken off, and the rest is the size of the folder.

import { endOfPrefix } from '../format/bytes.js';
import { type KeySource, type KeyValue, type RangeAnswer, rangeOfPrefix } from './store.js';

export interface Folder {
  readonly kind: 'folder';
  readonly prefix: string;
  /** Keys in it, at any depth. */
  count: number;
}

export interface Leaf {
  readonly kind: 'key';
  /** Without its value. */
  readonly keyValue: KeyValue;
}

export type Entry = Folder | Leaf;

/** A part that is not read yet. */
interface Span {
  readonly from: string;
  readonly end: string;
  /** The folder before it, whose size is known when this part is. */
  readonly behind?: Folder | undefined;
}

const ENTRIES_AT_ONCE = 200;
/** Of operations in a transaction etcd takes 128. */
const SPANS_AT_ONCE = 100;
/** So many parts are worth a request. */
const SPANS_WANTED = 12;
/** Keys asked for at a time: twice as many as there were entries in the last answers. */
const LIMIT_FIRST = 16;
const LIMIT_MAX = 512;
/** Letters that names are made of, mostly. */
const FIRST_LETTER = 0x21;
const LAST_LETTER = 0x7e;

export class Level {
  readonly prefix: string;
  /** Keys below the prefix, at any depth. */
  count = 0;
  private readonly source: KeySource;
  private readonly at: number | undefined;
  /** By where they begin, also those behind a part that is not read. */
  private readonly found: Entry[] = [];
  /** In order. */
  private spans: Span[];
  private limit = LIMIT_FIRST;

  /** `at`: the store as it was at this revision. */
  constructor(source: KeySource, prefix: string, at: number | undefined) {
    this.source = source;
    this.prefix = prefix;
    this.at = at;
    this.spans = [rangeOfPrefix(prefix)];
  }

  get hasMore(): boolean {
    return this.spans.length > 0;
  }

  /** Whether the key belongs here, after the entries loaded so far. */
  endsBefore(key: string): boolean {
    return this.hasMore && key.startsWith(this.prefix) && this.spans[0].from <= key;
  }

  /** In order, without a gap. A folder's size is known only when the parts behind it are. */
  get entries(): readonly Entry[] {
    const end = this.found.findIndex(
      (entry) =>
        (this.hasMore && startOf(entry) >= this.spans[0].from) ||
        this.spans.some(({ behind }) => behind === entry),
    );
    return end < 0 ? this.found : this.found.slice(0, end);
  }

  /** Adds up to so many entries, all as they were at one revision. */
  async load(signal: AbortSignal, entriesWanted = ENTRIES_AT_ONCE): Promise<void> {
    const entriesMax = this.entries.length + entriesWanted;
    let { at } = this;
    while (this.hasMore && this.entries.length < entriesMax) {
      // Once enough entries are found, only the gaps before the last of them matter.
      const last = this.found[entriesMax];
      const gaps = this.spans.filter(
        ({ from, behind }) => last === undefined || (behind?.prefix ?? from) <= startOf(last),
      );
      const asked = gaps.slice(0, SPANS_AT_ONCE);
      const limit = Math.max(last ? LIMIT_FIRST : 2, Math.ceil(this.limit / asked.length));
      const ranges = asked.map(({ from, end }) => ({ from, end, limit, keysOnly: true }));
      const answers = await this.source.ranges(ranges, { at, signal });
      at ??= answers[0]?.revision;
      this.take(asked, answers, last !== undefined);
    }
    this.endPage(Math.min(this.entries.length, entriesMax));
  }

  /** Forgets what follows, because the next load reads another revision, whose counts would not fit. */
  private endPage(length: number): void {
    const rest = this.found.splice(length, Infinity).slice(0, 1).map(startOf);
    const [from] = [...rest, ...this.spans.map((span) => span.from)].sort();
    this.spans = from === undefined ? [] : [{ from, end: endOfPrefix(this.prefix) }];
  }

  /** With `hasEnough`, the page waits only for its gaps, so the first part is always divided. */
  private take(asked: readonly Span[], answers: readonly RangeAnswer[], hasEnough: boolean): void {
    const entriesBefore = this.found.length;
    if (entriesBefore === 0) this.count = answers[0]?.count ?? 0;
    const left = asked.flatMap((span, i) => {
      const { keyValues = [], count = 0 } = answers[i] ?? {};
      if (span.behind !== undefined) span.behind.count -= count;
      return this.sort(span, keyValues, count);
    });
    const rest = this.spans.slice(asked.length);
    const isFew = left.length + rest.length < SPANS_WANTED;
    let spans = left.length + rest.length;
    const parted = left.flatMap((span, i) => {
      const isAwaited = hasEnough && i === 0;
      if (!isAwaited && (!isFew || spans >= SPANS_AT_ONCE)) return [span];
      const parts = this.part(span);
      spans += parts.length - 1;
      return parts;
    });
    this.spans = [...parted, ...rest];
    this.found.sort((a, b) => (startOf(a) < startOf(b) ? -1 : 1));
    this.limit = Math.min(2 * (this.found.length - entriesBefore), LIMIT_MAX);
  }

  /** Makes entries of the keys of a part; what is left of it. */
  private sort(span: Span, page: readonly KeyValue[], count: number): Span[] {
    let folder: Folder | undefined;
    page.forEach((keyValue, i) => {
      const { key } = keyValue;
      if (folder !== undefined && key.startsWith(folder.prefix)) return;
      if (folder !== undefined) folder.count -= count - i;
      const slash = key.indexOf('/', this.prefix.length);
      folder =
        slash < 0
          ? undefined
          : { kind: 'folder', prefix: key.slice(0, slash + 1), count: count - i };
      this.found.push(folder ?? { kind: 'key', keyValue });
    });
    const last = page.at(-1);
    if (last === undefined || page.length === count) return [];
    const from = folder === undefined ? `${last.key}\0` : endOfPrefix(folder.prefix);
    return from === span.end ? [] : [{ from, end: span.end, behind: folder }];
  }

  /** By the letter that follows what its names have in common, if a folder was passed over. */
  private part(span: Span): Span[] {
    const { from, end, behind } = span;
    const [first] = this.found;
    if (behind === undefined || first === undefined) return [span];
    const { prefix } = behind;
    // The last letter of a name is none to part by.
    const seen = Math.min(commonLength(startOf(first), prefix), prefix.length - 2);
    const stem = prefix.slice(0, Math.max(seen, lengthWithin(prefix, end)));
    const parts: Span[] = [];
    let start = from;
    for (let letter = FIRST_LETTER; letter <= LAST_LETTER + 1; letter++) {
      const next = stem + String.fromCharCode(letter);
      if (next <= start || (end !== '\0' && next >= end)) continue;
      parts.push({ from: start, end: next, behind });
      start = next;
    }
    return [...parts, { from: start, end, behind }];
  }
}

function startOf(entry: Entry): string {
  return entry.kind === 'folder' ? entry.prefix : entry.keyValue.key;
}

function commonLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

/** How much of `name` all names between it and `end` begin with. */
function lengthWithin(name: string, end: string): number {
  const length = commonLength(name, end);
  const isNext =
    end.length === length + 1 && end.charCodeAt(length) === name.charCodeAt(length) + 1;
  return isNext ? length + 1 : length;
}
