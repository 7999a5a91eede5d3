// Relates revisions to log entries, which do not store them. A put whose key and value occur once in the
// WAL and once in the database is an anchor. An anchor is a guess until a replay has confirmed it.

import { fromLatin1 } from '../../base/bytes.js';
import { crc32c } from '../../base/crc32c.js';
import { LISTED_MAX } from './damage.js';
import type { KeyHistory } from './key-history.js';
import { operationsOf, requestOf } from './logged-requests.js';
import { fieldsOf, keyOf, type Position } from './stored-records.js';
import type { Span, SurvivingLog } from './surviving-log.js';

/** Only the newest entries are compared, to bound the memory. */
const ENTRIES_MAX = 1_000_000;
const PUTS_MAX = 2_000_000;
const AMBIGUOUS = 0;

export interface Anchor {
  readonly revision: number;
  readonly index: number;
  /** A Put request. One in a Txn often has no effect, and may resemble an older record. */
  readonly isUnconditional: boolean;
}

export interface KeyAt extends Position {
  readonly key: string;
}

export interface Alignment {
  /** In revision order. */
  readonly anchors: readonly Anchor[];
  /** The newest stored puts that no entry has. */
  readonly unlogged: readonly KeyAt[];
  /** Those of them whose entry the WAL should have. */
  readonly contradicted: readonly KeyAt[];
  /** Whether the WAL has every entry that the database has applied, and most of its puts. */
  readonly isLogComplete: boolean;
}

/** Makes one pass over the records of `history`. */
export function align(history: KeyHistory, log: SurvivingLog): Alignment {
  const to = history.survey.index ?? log.lastIndex;
  const from = Math.max(1, to - ENTRIES_MAX);
  const { indexes, keyFilter, reusedKeys, putIndexes } = readPuts(log, { from, to });
  const anchors = new Map<number, Anchor>();
  const unlogged: KeyAt[] = [];
  let balance = 0;
  for (const { main, sub, isTombstone, bytes } of history.records('comparing with the WAL')) {
    if (isTombstone || bytes.length === 0) continue;
    const fields = fieldsOf(bytes);
    const { keyAt, keyLength, valueAt, valueLength } = fields;
    const keyCrc = crc32c(0, bytes, keyAt, keyAt + keyLength);
    const hash = keyFilter[keyCrc >>> 12]
      ? hashOf(keyCrc, bytes.subarray(valueAt, valueAt + valueLength))
      : Number.NaN;
    const index = indexes.get(hash);
    balance += index === undefined ? -1 : 1;
    if (index === undefined) {
      const key = keyOf(bytes, fields);
      if (!reusedKeys.has(key)) unlogged.push({ main, sub, key });
      if (unlogged.length === 2 * LISTED_MAX) unlogged.splice(0, LISTED_MAX);
    } else if (anchors.delete(hash)) indexes.set(hash, AMBIGUOUS);
    else if (index !== AMBIGUOUS)
      anchors.set(hash, { revision: main, index, isUnconditional: putIndexes.has(index) });
  }
  const found = [...anchors.values()];
  // The newest puts were not read, so a record may be logged after all.
  if (indexes.size > PUTS_MAX)
    return { anchors: found, unlogged: [], contradicted: [], isLogComplete: false };
  const isFromStart = log.startsEmpty && from === 1;
  const starts = found.filter(({ isUnconditional }) => isUnconditional);
  const isCovered = ({ main }: KeyAt): boolean => {
    const first = starts[countUpTo(starts, main) - 1]?.index ?? (isFromStart ? 1 : 0);
    const last = found.at(countUpTo(found, main))?.index ?? to;
    return log.missing({ from: first, to: last }).length === 0;
  };
  const isLogComplete = isFromStart && log.missing({ from, to }).length === 0 && balance >= -1;
  return { anchors: found, unlogged, contradicted: unlogged.filter(isCovered), isLogComplete };
}

function countUpTo(anchors: readonly Anchor[], main: number): number {
  const at = anchors.findIndex(({ revision }) => revision > main);
  return at < 0 ? anchors.length : at;
}

interface LoggedPuts {
  readonly indexes: Map<number, number>;
  /** By the first 20 bits of a key's CRC. It saves hashing the values of most other keys. */
  readonly keyFilter: Uint8Array;
  /** Keys that were put with their previous value. */
  readonly reusedKeys: ReadonlySet<string>;
  /** The entries that are Put requests. */
  readonly putIndexes: ReadonlySet<number>;
}

function readPuts(log: SurvivingLog, { from, to }: Span): LoggedPuts {
  const indexes = new Map<number, number>();
  const keyFilter = new Uint8Array(2 ** 20);
  const reusedKeys = new Set<string>();
  const putIndexes = new Set<number>();
  // Later entries count too, because the stored index may be what is damaged.
  for (const entry of log.entries({ from, to: log.lastIndex })) {
    if (indexes.size > PUTS_MAX) break;
    const request = requestOf(entry);
    if (request.put) putIndexes.add(entry.index);
    for (const { key, value, ignoreValue } of operationsOf(request).puts) {
      const keyCrc = crc32c(0, fromLatin1(key));
      keyFilter[keyCrc >>> 12] = 1;
      const hash = hashOf(keyCrc, value);
      const isUnique = entry.index <= to && (indexes.get(hash) ?? entry.index) === entry.index;
      if (ignoreValue) reusedKeys.add(key);
      else indexes.set(hash, isUnique ? entry.index : AMBIGUOUS);
    }
  }
  return { indexes, keyFilter, reusedKeys, putIndexes };
}

/** 52 bits. */
function hashOf(keyCrc: number, value: Uint8Array): number {
  return (keyCrc >>> 12) * 2 ** 32 + (crc32c(keyCrc, value) >>> 0);
}
