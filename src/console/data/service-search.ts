// Finds services under a prefix with a bounded number of reads.
//
// A service can have any name, and only a value identifies it. The search lists a few keys of a
// range, reads a sample of their values, and splits the rest of the range where the folders of the
// last key end. Shallow ranges and those next to a service come first, so a large folder does not
// hide what follows it. The keys of a known service are skipped: `ServiceInstances` reads them,
// and finds the services nested in it.

import { endOfPrefix } from '../format/bytes.js';
import { parseEndpoint } from '../format/endpoint.js';
import { type KeySource, type KeyValue, rangeOfPrefix } from './store.js';

interface Span {
  readonly from: string;
  readonly end: string;
  /** Lower ranks are read first. */
  readonly rank: number;
}

/** A pass ends when it has used up one of these. `bytes` counts values. */
const PASS_BUDGET = { requests: 200, keys: 2000, bytes: 2_097_152 };
const RANGES_PER_REQUEST = 8;
const KEYS_PER_RANGE = 8;
const RANK_PER_LEVEL = 8;
const LEVELS_MAX = 8;
const SAMPLES_KEPT_MAX = 10_000;
/** The usual ID of an instance is its address. */
const ENDS_WITH_PORT = /:\d{1,5}$/;

type Pass = typeof PASS_BUDGET & { readonly signal: AbortSignal };

export class ServiceSearch {
  /** Some keys were listed without reading their values. */
  hasSkippedValues = false;
  private readonly source: KeySource;
  private readonly prefix: string;
  /** A service stays after its last instance has gone, so that the outage is visible. */
  private readonly found = new Set<string>();
  /** The mod revisions of the values that were read. */
  private readonly sampled = new Map<string, number>();
  private unread: readonly Span[] = [];
  private isContinued = false;
  /** The state of the store when a pass last covered everything. */
  private searchedState = '';

  constructor(source: KeySource, prefix: string) {
    this.source = source;
    this.prefix = prefix;
  }

  /** Each is `NAME/`. A service inside another is left out. */
  get services(): string[] {
    return [...this.found].filter((prefix) => this.serviceOf(prefix) === prefix).sort();
  }

  get hasMore(): boolean {
    return this.unread.length > 0;
  }

  /** Makes a pass from the start, which finds new services. */
  async refresh(signal: AbortSignal): Promise<void> {
    const range = rangeOfPrefix(this.prefix);
    const probe = { ...range, limit: 1, keysOnly: true };
    const [{ revision, count }] = await this.source.ranges([probe], { at: undefined, signal });
    // The count also changes with the user's permissions.
    const state = `${revision} ${count}`;
    if (state === this.searchedState) return;
    const unread = await this.search([{ ...range, rank: 0 }], signal);
    if (unread.length === 0) this.searchedState = state;
    if (!this.isContinued) this.unread = unread;
  }

  /** Makes a pass over the ranges that are still unread. */
  async searchMore(signal: AbortSignal): Promise<void> {
    this.isContinued = true;
    this.unread = await this.search([...this.unread], signal);
  }

  /** Returns the spans that the budget did not cover. */
  private async search(spans: Span[], signal: AbortSignal): Promise<Span[]> {
    const pass = { ...PASS_BUDGET, signal };
    if (this.sampled.size > SAMPLES_KEPT_MAX) this.sampled.clear();
    while (spans.length > 0 && pass.requests > 0 && pass.keys > 0) {
      const next = spans.sort((a, b) => a.rank - b.rank).splice(0, RANGES_PER_REQUEST);
      const ranges = next.map((span) => ({ ...span, limit: KEYS_PER_RANGE, keysOnly: true }));
      const pages = await this.source.ranges(ranges, { at: undefined, signal });
      pass.requests--;
      const samples = pages.flatMap(({ keyValues }) =>
        keyValues.filter((one, i) => isAtFolderEdge(one, i, keyValues) || this.isLikely(one)),
      );
      if (!(await this.sample(samples, pass))) return [...next, ...spans];
      for (const [i, { keyValues, count }] of pages.entries()) {
        pass.keys -= keyValues.length;
        this.hasSkippedValues ||= keyValues.some(
          ({ key }) => !this.sampled.has(key) && !this.serviceOf(key),
        );
        if (count > KEYS_PER_RANGE)
          spans.push(...this.split(next[i], keyValues[KEYS_PER_RANGE - 1].key));
      }
    }
    return spans;
  }

  /** Whether a key has a lease, is named like an instance, or is directly in the folder that the user entered. */
  private isLikely({ key, lease }: KeyValue): boolean {
    const folder = foldersOf(key).at(-1);
    return (
      lease !== undefined ||
      ENDS_WITH_PORT.test(key) ||
      folder === this.prefix.replace(/([^/])$/, '$1/')
    );
  }

  /** Reads the values that are new, and returns false if the budget ended that early. */
  private async sample(keys: readonly KeyValue[], pass: Pass): Promise<boolean> {
    const pending = keys.filter(
      ({ key, modRevision }) => !this.serviceOf(key) && this.sampled.get(key) !== modRevision,
    );
    while (pending.length > 0 && pass.bytes > 0) {
      const ranges = pending.splice(0, RANGES_PER_REQUEST).map(({ key }) => ({ from: key }));
      const pages = await this.source.ranges(ranges, { at: undefined, signal: pass.signal });
      pass.requests--;
      for (const keyValue of pages.flatMap(({ keyValues }) => keyValues)) {
        pass.bytes -= keyValue.value.length;
        this.sampled.set(keyValue.key, keyValue.modRevision);
        const endpoint = parseEndpoint(keyValue);
        if (endpoint?.isRegistration) this.found.add(endpoint.prefix);
      }
    }
    return pending.length === 0;
  }

  /** The parts of a span after the key `last`, from the shallowest to the deepest. */
  private split(span: Span, last: string): Span[] {
    const service = this.serviceOf(last);
    const start = service ? endOfPrefix(service) : `${last}\0`;
    // A cut after a name's first character gets past a long run of numbered names.
    const cuts = ['', ...foldersOf(last).slice(0, LEVELS_MAX)]
      .flatMap((folder) => [folder, last.slice(0, folder.length + 1)])
      .map(endOfPrefix)
      .filter((cut) => cut > start);
    const parts: Span[] = [];
    let { end } = span;
    for (const from of [...cuts, start]) {
      if (end !== '\0' && from >= end) continue;
      parts.push({ from, end, rank: service ? 0 : span.rank + 1 + RANK_PER_LEVEL * parts.length });
      end = from;
    }
    return parts;
  }

  private serviceOf(key: string): string | undefined {
    return foldersOf(key).find((folder) => this.found.has(folder));
  }
}

/** `a/b/c` is in `a/` and `a/b/`. */
export function foldersOf(key: string): string[] {
  return Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index + 1));
}

/** Whether this is the first or the last key of its folder in the page. */
function isAtFolderEdge({ key }: KeyValue, index: number, page: readonly KeyValue[]): boolean {
  const folder = foldersOf(key).at(-1);
  return [page[index - 1], page[index + 1]].some(
    (neighbour) => foldersOf(neighbour?.key ?? '').at(-1) !== folder,
  );
}
