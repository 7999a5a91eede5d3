// The keys below a prefix as a tree: which folders are open, and what has been read of each.
//
// A folder that holds nothing but another folder is shown together with it, as one row.

import { Level } from './level.js';
import type { Entry } from './level.js';
import {
  type KeySource,
  type KeyValue,
  type RangeAnswer,
  type RangeOptions,
  rangeOfPrefix,
  type Store,
} from './store.js';

export interface FolderRow {
  readonly kind: 'folder';
  readonly depth: number;
  /** Of the entry: the row is known by it. */
  readonly id: string;
  /** As far as it holds nothing else. */
  readonly prefix: string;
  /** Without what stands above it. */
  readonly name: string;
  readonly count: number;
  readonly isOpen: boolean;
}

export interface KeyRow {
  readonly kind: 'key';
  readonly depth: number;
  readonly name: string;
  readonly keyValue: KeyValue;
}

export interface MoreRow {
  readonly kind: 'more';
  readonly depth: number;
  readonly level: Level;
}

export type TreeRow = FolderRow | KeyRow | MoreRow;

/** All folders are open where there are no more keys than these. */
const KEYS_AT_START = 50;
/** How far a folder is listed in order to show a linked key. */
const REVEALED_ENTRIES_MAX = 2000;

export class KeyTree {
  readonly prefix: string;
  readonly at: number | undefined;
  /** That the store had when it was read. */
  revision = 0;
  private readonly source: Store;
  /** undefined: not read yet. */
  private root: Level | undefined;
  /** What is open, by the prefix of its entry. */
  private open = new Map<string, Level>();
  /** Folders that the user has opened (true) or closed. */
  private readonly chosen = new Map<string, boolean>();

  /** The folders above this key are open, and it is listed. */
  private revealed = '';
  /** The folders above this prefix are open. Decided once, so that the tree stays as keys come. */
  private dominant = '';

  constructor(source: Store, prefix: string, at: number | undefined) {
    this.source = source;
    this.prefix = prefix;
    this.at = at;
  }

  /** The prefix that all keys here share, as far as folders tell. */
  get top(): Level | undefined {
    return this.root;
  }

  /** What there is, and in what is open; again, if somebody has changed it. */
  async load(signal: AbortSignal): Promise<void> {
    const range = { ...rangeOfPrefix(this.prefix), at: this.at, keysOnly: true, signal };
    const first = await this.source.range({ ...range, limit: KEYS_AT_START });
    const isSmall = first.count === first.keyValues.length;
    const source = isSmall ? new Listed(first) : this.source;
    const root = await this.read(this.prefix, signal, source);
    const open = new Map<string, Level>();
    const levels = [root];
    const isOpening = this.root === undefined && this.prefix === '' && this.revealed === '';
    for (const level of levels) {
      if (isOpening) this.dominant = dominantFolder(level, root.count) ?? this.dominant;
      for (const entry of level.entries) {
        if (entry.kind === 'key') continue;
        const { prefix: id } = entry;
        const isWanted = this.revealed.startsWith(id) || this.dominant.startsWith(id);
        // A small store is seen at a glance.
        if (!(this.chosen.get(id) ?? (isSmall || isWanted))) continue;
        const inside = await this.read(id, signal, source);
        open.set(id, inside);
        levels.push(inside);
      }
    }
    this.revision = first.revision;
    this.root = root;
    this.open = open;
  }

  /** Takes effect with the next `load`. */
  reveal(key: string): void {
    this.revealed = key;
    for (const id of this.chosen.keys()) if (key.startsWith(id)) this.chosen.delete(id);
  }

  async openFolder(id: string, signal: AbortSignal): Promise<void> {
    this.chosen.set(id, true);
    this.open.set(id, await this.read(id, signal));
  }

  closeFolder(id: string): void {
    this.chosen.set(id, false);
    this.open.delete(id);
  }

  private async read(
    prefix: string,
    signal: AbortSignal,
    source: KeySource = this.source,
  ): Promise<Level> {
    const level = new Level(source, prefix, this.at);
    await level.load(signal);
    const shown = [this.root, ...this.open.values()].find((old) => old?.prefix === prefix);
    const isShort = (): boolean =>
      level.entries.length < (shown?.entries.length ?? 0) ||
      (level.entries.length < REVEALED_ENTRIES_MAX && level.endsBefore(this.revealed));
    while (level.hasMore && isShort()) await level.load(signal);
    const [only, another] = level.entries;
    const isChain = only?.kind === 'folder' && another === undefined && !level.hasMore;
    return isChain ? this.read(only.prefix, signal, source) : level;
  }

  /** All that is to be seen, from top to bottom. */
  rows(): TreeRow[] {
    const rows: TreeRow[] = [];
    const add = (level: Level, depth: number): void => {
      const base = level.prefix.lastIndexOf('/') + 1;
      for (const entry of level.entries) {
        const row = this.rowOf(entry, base, depth);
        rows.push(row);
        const inside = row.kind === 'folder' ? this.open.get(row.id) : undefined;
        if (inside !== undefined) add(inside, depth + 1);
      }
      if (level.hasMore) rows.push({ kind: 'more', depth, level });
    };
    if (this.root !== undefined) add(this.root, 0);
    return rows;
  }

  private rowOf(entry: Entry, base: number, depth: number): FolderRow | KeyRow {
    if (entry.kind === 'key') {
      const { keyValue } = entry;
      return { kind: 'key', depth, name: keyValue.key.slice(base), keyValue };
    }
    const { prefix: id } = entry;
    const inside = this.open.get(id);
    const prefix = inside?.prefix ?? id;
    const name = prefix.slice(base);
    const count = inside?.count ?? entry.count;
    return { kind: 'folder', depth, id, prefix, name, count, isOpen: inside !== undefined };
  }
}

/** The top-level folder with more than half of all keys. A leading slash is not a level. */
function dominantFolder({ prefix, entries }: Level, keyCount: number): string | undefined {
  if (prefix !== '' && prefix !== '/') return undefined;
  return entries
    .filter((entry) => entry.kind === 'folder')
    .find(({ count }) => 2 * count > keyCount)?.prefix;
}

/** Keys that have been read all at once: the rest needs no server. */
class Listed implements KeySource {
  private readonly all: RangeAnswer;

  constructor(all: RangeAnswer) {
    this.all = all;
  }

  async ranges(ranges: readonly RangeOptions[]): Promise<readonly RangeAnswer[]> {
    const { keyValues, revision } = this.all;
    return ranges.map(({ from, end = '\0', limit = 0 }) => {
      const found = keyValues.filter(({ key }) => key >= from && (end === '\0' || key < end));
      return { keyValues: found.slice(0, limit), count: found.length, revision };
    });
  }
}
