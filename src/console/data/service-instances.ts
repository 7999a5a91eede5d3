// Reads the instances under some prefixes, and groups them into services.
//
// Only its value makes a key an instance, so a prefix is read whole. After that, one transaction shows
// which of many prefixes have changed: their number of keys differs, or they have a newer key.

import { type Endpoint, type Label, mergeLabels, parseEndpoint } from '../format/endpoint.js';
import { foldersOf } from './service-search.js';
import { type KeySource, type RangeAnswer, type RangeOptions, rangeOfPrefix } from './store.js';

export interface Instance extends Endpoint {
  readonly key: string;
  readonly lease: string | undefined;
}

export interface Service {
  /** `NAME/` */
  readonly prefix: string;
  /** Without those of the services nested in it. */
  readonly instances: readonly Instance[];
  readonly labels: readonly Label[];
  /** The keys under the prefix that was read exceed the limit, so there may be more instances. */
  readonly isPartial: boolean;
}

/** The keys under one prefix, at one revision. */
interface Reading {
  readonly prefix: string;
  readonly revision: number;
  readonly instances: Instance[];
  keys: number;
  bytes: number;
  unreadKeys: number;
  unreadFrom: string;
}

const PREFIX_BYTES_MAX = 2_097_152;
const PAGE_KEYS = { first: 16, max: 2048 };
const PAGE_BYTES = 131_072;
const RANGES_PER_REQUEST = 100;

export class ServiceInstances {
  /** In key order. Undefined until the first refresh. */
  services: readonly Service[] | undefined;
  private readonly source: KeySource;
  private readonly readings = new Map<string, Reading>();
  /** A service stays after its last instance has gone, so that the outage is visible. */
  private readonly known = new Set<string>();

  constructor(source: KeySource) {
    this.source = source;
  }

  /** Each of `services` is `NAME/`, and none is inside another. Only keys under `filter` are read. */
  async refresh(services: readonly string[], filter: string, signal: AbortSignal): Promise<void> {
    const prefixes = services.map((service) => (filter.startsWith(service) ? filter : service));
    const changed = await this.findChanged(prefixes, signal);
    await this.read(changed, signal);
    signal.throwIfAborted();
    if (changed.length === 0 && this.services !== undefined) return;
    for (const reading of changed) this.readings.set(reading.prefix, reading);
    for (const service of services) this.known.add(service);
    this.services = this.group(prefixes.flatMap((prefix) => this.readings.get(prefix) ?? []));
  }

  /** Returns an empty reading for each prefix that is new or has changed. */
  private async findChanged(prefixes: readonly string[], signal: AbortSignal): Promise<Reading[]> {
    const probes = prefixes.map((prefix) => probeOf(prefix, this.readings.get(prefix)));
    const results = await this.source.ranges(probes, { at: undefined, signal });
    return prefixes.flatMap((prefix, i) => {
      const { keyValues, count: unreadKeys, revision } = results[i];
      if (keyValues.length === 0 && unreadKeys === this.readings.get(prefix)?.keys) return [];
      return { prefix, revision, instances: [], keys: 0, bytes: 0, unreadKeys, unreadFrom: prefix };
    });
  }

  /** Small prefixes share a request, and the size of the values so far limits the next one. */
  private async read(readings: readonly Reading[], signal: AbortSignal): Promise<void> {
    let pending = readings;
    let keysMax = PAGE_KEYS.first;
    while (pending.length > 0) {
      const ranges = nextRanges(pending, keysMax);
      const pages = await this.source.ranges(ranges, { at: pending[0].revision, signal });
      const bytes = pages.reduce((sum, page, i) => sum + addPage(pending[i], page), 1);
      keysMax = Math.min(PAGE_KEYS.max, 4 * keysMax, Math.ceil((keysMax * PAGE_BYTES) / bytes));
      pending = pending.filter(
        (one, i) => i >= pages.length || (one.unreadKeys > 0 && one.bytes < PREFIX_BYTES_MAX),
      );
    }
  }

  /** An instance belongs to the innermost service that contains it. */
  private group(readings: readonly Reading[]): Service[] {
    const all = readings.flatMap(({ instances }) => instances);
    for (const { prefix, isRegistration } of all) if (isRegistration) this.known.add(prefix);
    const groups = new Map([...this.known].sort().map((prefix) => [prefix, [] as Instance[]]));
    for (const instance of all) {
      const folders = foldersOf(instance.prefix).filter((folder) => groups.has(folder));
      groups.get(folders.at(-1) ?? '')?.push(instance);
    }
    const partial = readings.filter(({ unreadKeys }) => unreadKeys > 0);
    return Array.from(groups, ([prefix, instances]) => ({
      prefix,
      instances,
      labels: mergeLabels(instances.flatMap(({ labels }) => labels)),
      isPartial: partial.some(
        (reading) => reading.unreadFrom.startsWith(prefix) || isUnread(prefix, reading),
      ),
    }));
  }
}

function isUnread(prefix: string, reading: Reading): boolean {
  return prefix.startsWith(reading.prefix) && prefix >= reading.unreadFrom;
}

/** Counts the keys in the part that was read, and returns one of them if it is newer. */
function probeOf(prefix: string, last: Reading | undefined): RangeOptions {
  const probe = { ...rangeOfPrefix(prefix), limit: 1, keysOnly: true };
  if (last === undefined) return probe;
  const end = last.unreadKeys > 0 ? last.unreadFrom : probe.end;
  return { ...probe, end, minModRevision: last.revision + 1 };
}

function nextRanges(pending: readonly Reading[], keysMax: number): RangeOptions[] {
  const ranges: RangeOptions[] = [];
  let keysLeft = keysMax;
  for (const { prefix, unreadFrom, unreadKeys } of pending.slice(0, RANGES_PER_REQUEST)) {
    if (keysLeft === 0) break;
    // A limit of 0 would mean none.
    const limit = Math.min(keysLeft, unreadKeys || 1);
    ranges.push({ ...rangeOfPrefix(prefix), from: unreadFrom, limit });
    keysLeft -= limit;
  }
  return ranges;
}

/** Returns the size of the page. */
function addPage(reading: Reading, { keyValues, count }: RangeAnswer): number {
  let bytes = 0;
  for (const keyValue of keyValues) {
    const { key, value, lease } = keyValue;
    const endpoint = parseEndpoint(keyValue);
    if (endpoint) reading.instances.push({ ...endpoint, key, lease });
    reading.unreadFrom = `${key}\0`;
    bytes += key.length + value.length;
  }
  reading.keys += keyValues.length;
  reading.bytes += bytes;
  reading.unreadKeys = count - keyValues.length;
  return bytes;
}
