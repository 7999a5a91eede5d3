// The space under a prefix, two levels deep, starting at the first level that branches.

import { keyLabelText } from '../format/tenant-key.js';
import { type Gateway, isUnsupported } from './gateway.js';

type Fields = Readonly<Partial<Record<string, string>>>;

interface UsageMessage {
  readonly total?: Fields;
  readonly prefixes?: readonly Fields[];
  readonly largest_keys?: readonly Fields[];
  readonly more?: boolean;
  readonly incomplete?: boolean;
}

export interface Part {
  /** `rest` is what `path` contains besides its other parts. */
  readonly kind: 'prefix' | 'key' | 'rest';
  readonly path: string;
  readonly label: string;
  readonly keys: number;
  readonly live: number;
  readonly history: number;
  /** Largest first. They add up to this part, or there are none. */
  readonly parts: readonly Part[];
}

export interface Usage {
  /** Its path is the requested prefix, or the first prefix below it that branches. */
  readonly top: Part;
  /** Under the requested prefix, but not under `top`. */
  readonly outsideBytes: number;
  readonly largest: readonly Part[];
  readonly isIncomplete: boolean;
}

/** One scan. All lists are largest first. */
interface Scan {
  readonly total: Part;
  readonly prefixes: readonly Part[];
  readonly keys: readonly Part[];
  readonly hasMore: boolean;
  readonly isIncomplete: boolean;
}

const PREFIXES_MAX = 1000;
/** Of the first level, and of each part of it. */
const PARTS_MAX = [50, 24];
const KEYS_MAX = 100;
/** A key with this share of its prefix is a part of its own. */
const KEY_SHARE_MIN = 0.02;
/** Each scan can skip two levels. */
const SCANS_MAX = 5;
/** The first view skips a level whose largest prefix has this share, as /registry/ has. */
const DOMINANT_SHARE = 0.98;

export function totalBytes({ live, history }: Part): number {
  return live + history;
}

/** With `isExact`, no level is skipped. */
export async function readUsage(
  gateway: Gateway,
  { prefix, isExact }: { readonly prefix: string; readonly isExact: boolean },
  signal: AbortSignal,
): Promise<Usage> {
  let scan = await readScan(gateway, prefix, 2, signal);
  const allBytes = totalBytes(scan.total);
  const bytesMin = allBytes * (prefix === '' ? DOMINANT_SHARE : 1);
  for (let scans = 1; scans < SCANS_MAX && !isExact; scans++) {
    const inner = scan.prefixes.filter((part) => totalBytes(part) >= bytesMin).at(-1);
    if (inner === undefined) break;
    scan = await readScan(gateway, inner.path, 2, signal);
  }
  const { total, keys } = scan;
  // Prefixes of the second level can displace those of the first.
  const first = scan.hasMore ? await readScan(gateway, total.path, 1, signal) : scan;
  const outer = partsOf(total, first.prefixes, PARTS_MAX[0], first.hasMore);
  const parts = outer.map((part) => {
    const large = keys.filter((key) => totalBytes(key) >= KEY_SHARE_MIN * totalBytes(part));
    const inner = part.kind === 'rest' ? large : [...scan.prefixes, ...large];
    const found = partsOf(part, inner, PARTS_MAX[1], true);
    return { ...part, parts: found.some(({ kind }) => kind !== 'rest') ? found : [] };
  });
  return {
    top: { ...total, parts },
    outsideBytes: Math.max(0, allBytes - totalBytes(total)),
    largest: keys,
    isIncomplete: first.isIncomplete,
  };
}

async function readScan(
  gateway: Gateway,
  prefix: string,
  depth: number,
  signal: AbortSignal,
): Promise<Scan> {
  const request = {
    prefix: btoa(prefix),
    depth,
    limit: PREFIXES_MAX,
    top: KEYS_MAX,
    with_history: true,
  };
  const message = await gateway
    .callAt<UsageMessage>(undefined, 'usage/keys', request, signal)
    .catch((error) => {
      throw isUnsupported(error)
        ? new Error('This page needs an etcd-ts member. Use etcdctl du.')
        : error;
    });
  return {
    total: { ...parsePart(message.total ?? {}), path: prefix },
    prefixes: (message.prefixes ?? []).map(parsePart),
    keys: (message.largest_keys ?? []).map(parsePart),
    hasMore: message.more === true || message.incomplete === true,
    isIncomplete: message.incomplete === true,
  };
}

function parsePart({ prefix = '', key, keys = '0', live_bytes, history_bytes }: Fields): Part {
  return {
    kind: key === undefined ? 'prefix' : 'key',
    path: atob(key ?? prefix),
    label: '',
    keys: key === undefined ? Number(keys) : Number(live_bytes !== undefined),
    live: Number(live_bytes ?? 0),
    history: Number(history_bytes ?? 0),
    parts: [],
  };
}

/** The candidates directly below `parent`, and one part for the rest. */
function partsOf(
  parent: Part,
  candidates: readonly Part[],
  countMax: number,
  hasMore: boolean,
): Part[] {
  const largerFirst = (a: Part, b: Part): number => totalBytes(b) - totalBytes(a);
  const below = candidates.filter((part) => isDirectlyBelow(part, parent.path)).sort(largerFirst);
  const parts = below.slice(0, countMax).map((part) => ({
    ...part,
    label: keyLabelText(part.path, parent.path.lastIndexOf('/') + 1) || '(this key)',
  }));
  const remaining = (field: 'keys' | 'live' | 'history'): number =>
    Math.max(
      0,
      parts.reduce((left, part) => left - part[field], parent[field]),
    );
  const rest: Part = {
    kind: 'rest',
    path: parent.path,
    label: hasMore || below.length > countMax ? '(everything else)' : '(keys at this level)',
    keys: remaining('keys'),
    live: remaining('live'),
    history: remaining('history'),
    parts: [],
  };
  return [...parts, rest].filter((part) => totalBytes(part) > 0).sort(largerFirst);
}

/** As in base/usage-tally.ts, a slash directly after the prefix is part of the name. */
function isDirectlyBelow({ kind, path }: Part, prefix: string): boolean {
  const end = path.indexOf('/', prefix.length + 1) + 1;
  return path.startsWith(prefix) && end === (kind === 'key' ? 0 : path.length);
}
