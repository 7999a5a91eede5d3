// Names the history that a database belongs to, by entries that were applied to it.
//
// Member and cluster IDs come from flags, and terms repeat after a restore or a rollback. But every request
// has a unique ID, so two logs that have the same request at one index are equal up to that index.
//
// Each commit writes the stamp into the unused part of its meta page, and a snapshot carries it along:
//
//   224 magic | 228 CRC of the rest | 232 count of terms | 236 origin | 252 last entry | 268 terms…
//
// Any other writer zeroes it (see backend/checkpoint-stamp.ts). The history is then unknown, never different.
// The CRC leaves out the meta, so that a torn write keeps a stamp that has not changed.

import { crc32c } from '../../base/crc32c.js';
import type { DiskFile } from '../../host/host.js';
import { type Meta, viewOf } from './page.js';

/** A committed entry. */
export interface EntryMark {
  readonly index: number;
  readonly term: number;
  readonly crc: number;
}

/** The data that the first entry was applied to. */
export interface Origin {
  /** 0 after a bootstrap. */
  readonly revision: number;
  /** 0 if it is not to be compared. */
  readonly digest: number;
}

export interface History {
  readonly origin?: Origin | undefined;
  /** The first request of each term, oldest first. Terms may be missing. */
  readonly terms: readonly EntryMark[];
  /** The latest request. */
  readonly last?: EntryMark | undefined;
}

const UNKNOWN_HISTORY: History = { terms: [] };
export const BOOTSTRAPPED: Origin = { revision: 0, digest: 0 };
/** As many as fit into the smallest page. */
const HISTORY_TERMS_MAX = 47;

const MAGIC = 0x31_53_49_48;
const MAGIC_AT = 224;
const CRC_AT = 228;
const COUNT_AT = 232;
const MARKS_AT = 236;
const MARK_BYTES = 16;
const STAMP_END = MARKS_AT + (2 + HISTORY_TERMS_MAX) * MARK_BYTES;
/** The request ID is in this many bytes at one end of an entry. */
const END_BYTES = 64;

/** HOT: bench/load put. */
export function entryCrc(data: Uint8Array): number {
  const headEnd = Math.min(data.length, END_BYTES);
  const tailStart = Math.max(headEnd, data.length - END_BYTES);
  return crc32c(crc32c(0, data, 0, headEnd), data, tailStart, data.length) >>> 0;
}

/** The first term stays, because it distinguishes two bootstraps. */
export function withTerm(terms: readonly EntryMark[], mark: EntryMark): EntryMark[] {
  const isFull = terms.length === HISTORY_TERMS_MAX;
  return [...(isFull ? [terms[0], ...terms.slice(2)] : terms), mark];
}

export function writeHistoryStamp(metaPage: Uint8Array, { origin, terms, last }: History): void {
  const isUnknown = origin === undefined && last === undefined;
  if (isUnknown || metaPage.length < STAMP_END) return;
  const view = viewOf(metaPage);
  // The origin has the layout of a mark. A term of 0 means that a mark is absent.
  const first = origin && { index: origin.revision, term: 1, crc: origin.digest };
  for (const [position, mark] of [first, last, ...terms].entries()) {
    const at = MARKS_AT + position * MARK_BYTES;
    view.setFloat64(at, mark?.index ?? 0, true);
    view.setUint32(at + 8, mark?.term ?? 0, true);
    view.setUint32(at + 12, mark?.crc ?? 0, true);
  }
  view.setUint32(MAGIC_AT, MAGIC, true);
  view.setUint32(COUNT_AT, terms.length, true);
  view.setUint32(CRC_AT, crc32c(0, metaPage, COUNT_AT, STAMP_END), true);
}

/** Throws DiskError. */
export function readHistoryStamp(file: Pick<DiskFile, 'readAt'>, meta: Meta): History {
  const bytes = new Uint8Array(STAMP_END);
  file.readAt(bytes, (meta.txid % 2) * meta.pageSizeBytes);
  return decodeStamp(bytes);
}

/** The stamp in base64url, for a header. */
export function historyText(history: History): string {
  const bytes = new Uint8Array(STAMP_END);
  writeHistoryStamp(bytes, history);
  const end = MARKS_AT + (2 + history.terms.length) * MARK_BYTES;
  return Buffer.from(bytes.subarray(MAGIC_AT, end)).toString('base64url');
}

export function parseHistory(text: string): History {
  const bytes = new Uint8Array(STAMP_END);
  bytes.set(Buffer.from(text, 'base64url').subarray(0, STAMP_END - MAGIC_AT), MAGIC_AT);
  return decodeStamp(bytes);
}

/** `bytes` begin with a meta page. */
export function decodeStamp(bytes: Uint8Array): History {
  const view = viewOf(bytes);
  const count = view.getUint32(COUNT_AT, true);
  const isValid =
    view.getUint32(MAGIC_AT, true) === MAGIC &&
    view.getUint32(CRC_AT, true) === crc32c(0, bytes, COUNT_AT, STAMP_END) >>> 0 &&
    count <= HISTORY_TERMS_MAX;
  if (!isValid) return UNKNOWN_HISTORY;
  const markAt = (position: number): EntryMark => {
    const at = MARKS_AT + position * MARK_BYTES;
    const [term, crc] = [view.getUint32(at + 8, true), view.getUint32(at + 12, true)];
    return { index: view.getFloat64(at, true), term, crc };
  };
  const [first, last] = [markAt(0), markAt(1)];
  return {
    origin: first.term === 0 ? undefined : { revision: first.index, digest: first.crc },
    terms: Array.from({ length: count }, (_, position) => markAt(2 + position)),
    last: last.term === 0 ? undefined : last,
  };
}
