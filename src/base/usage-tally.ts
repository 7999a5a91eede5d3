// Sums the sizes of records by directory and finds the largest keys, in bounded memory. Records may
// arrive in any order. The server uses it for `etcdctl du`, and so does etcdctl against Go etcd.

import { KeyHistories, type KeySize } from './key-histories.js';

/** The largest values of the fields of a KeyUsage request. */
const USAGE_REQUEST_MAX = { depth: 16, limit: 10_000, top: 100 } as const;
/** Memory for the directories of one KeyUsage call: about 50,000 of them. */
const USAGE_DIRECTORY_BYTES_MAX = 8 * 1_048_576;

export interface UsageQuery {
  readonly prefix: string;
  readonly depth: number;
  readonly limit: number;
  readonly top: number;
  readonly withHistory?: boolean;
}

interface Directory {
  prefix: string;
  keys: number;
  liveBytes: number;
  historyBytes: number;
}

export interface UsageSummary {
  readonly total: Directory | undefined;
  readonly prefixes: Directory[];
  readonly largestKeys: (Omit<KeySize, 'historyBytes'> & { historyBytes?: number | undefined })[];
  readonly more: boolean;
  readonly incomplete: boolean;
}

const DEFAULT_LIMIT = 100;
const DIRECTORY_OVERHEAD_BYTES = 128;

export function usageQueryError(query: UsageQuery): string | undefined {
  const field = (['depth', 'limit', 'top'] as const).find(
    (name) => query[name] > USAGE_REQUEST_MAX[name],
  );
  return field && `${field} must be at most ${USAGE_REQUEST_MAX[field]}`;
}

export class UsageTally {
  private readonly query: UsageQuery;
  private readonly total: Directory;
  private readonly directories = new Map<string, Directory>();
  /** By level, so that many deep directories cannot displace a shallow one. */
  private readonly budgets: number[];
  private readonly largest: Largest;
  private readonly histories: KeyHistories | undefined;
  private incomplete = false;

  constructor(query: UsageQuery) {
    this.query = query;
    this.total = emptyDirectory(query.prefix);
    this.budgets = new Array(query.depth).fill(USAGE_DIRECTORY_BYTES_MAX / query.depth);
    this.largest = new Largest(query.top);
    this.histories = query.withHistory ? new KeyHistories() : undefined;
  }

  /** `key` starts with the prefix of the query. */
  add(key: string, valueBytes: number, isLive: boolean): void {
    const bytes = key.length + valueBytes;
    if (isLive) this.largest.add(key, bytes);
    this.histories?.add(key, bytes, isLive);
    let directory: Directory | undefined = this.total;
    for (let level = 0; directory !== undefined; level++) {
      if (isLive) {
        directory.keys++;
        directory.liveBytes += bytes;
      } else directory.historyBytes += bytes;
      directory = level < this.query.depth ? this.subdirectory(directory, key, level) : undefined;
    }
  }

  summary(): UsageSummary {
    const { total, directories } = this;
    const limit = this.query.limit || DEFAULT_LIMIT;
    const largest = new Largest(limit);
    for (const { prefix, liveBytes, historyBytes } of directories.values()) {
      largest.add(prefix, liveBytes + historyBytes);
    }
    return {
      total,
      prefixes: largest.sorted().flatMap(({ name }) => directories.get(name) ?? []),
      largestKeys: this.largestKeys(),
      more: directories.size > limit,
      incomplete: this.incomplete,
    };
  }

  private largestKeys(): KeySize[] {
    const sizes = new Map(this.histories?.sizes().map((size) => [size.key, size]));
    for (const { name: key, bytes: liveBytes } of this.largest.sorted())
      sizes.set(key, { key, liveBytes, historyBytes: sizes.get(key)?.historyBytes ?? 0 });
    const largest = new Largest(this.query.top);
    for (const size of sizes.values()) largest.add(size.key, size.liveBytes + size.historyBytes);
    return largest.sorted().flatMap(({ name }) => sizes.get(name) ?? []);
  }

  /** A directory is tracked from its first record or never, so its sums are exact. */
  private subdirectory(parent: Directory, key: string, level: number): Directory | undefined {
    // A leading slash is part of the name, so that /app and /app/ have the same subdirectories.
    const end = key.indexOf('/', parent.prefix.length + 1) + 1;
    if (end === 0) return undefined;
    const prefix = key.slice(0, end);
    const known = this.directories.get(prefix);
    if (known !== undefined) return known;
    if (this.budgets[level] <= 0) {
      this.incomplete = true;
      return undefined;
    }
    // A slice keeps the whole key alive.
    this.budgets[level] -= DIRECTORY_OVERHEAD_BYTES + key.length;
    const directory = emptyDirectory(prefix);
    this.directories.set(prefix, directory);
    return directory;
  }
}

function emptyDirectory(prefix: string): Directory {
  return { prefix, keys: 0, liveBytes: 0, historyBytes: 0 };
}

interface Sized {
  readonly name: string;
  readonly bytes: number;
}

function largerFirst(a: Sized, b: Sized): number {
  return b.bytes - a.bytes || (a.name < b.name ? -1 : 1);
}

/** The `count` largest of what is added. */
class Largest {
  private readonly count: number;
  private items: Sized[] = [];
  private cutoff: Sized | undefined;

  constructor(count: number) {
    this.count = count;
  }

  add(name: string, bytes: number): void {
    const item = { name, bytes };
    if (this.count === 0 || (this.cutoff && largerFirst(item, this.cutoff) > 0)) return;
    if (this.items.push(item) < 2 * this.count) return;
    this.items = this.sorted();
    this.cutoff = this.items.at(-1);
  }

  sorted(): Sized[] {
    return this.items.sort(largerFirst).slice(0, this.count);
  }
}
