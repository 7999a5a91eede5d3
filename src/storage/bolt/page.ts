// The layout of a bbolt page: header, elements, metas; and the checks that foreign bytes must pass.
//
//   page      0 u64 id | 8 u16 flags | 10 u16 count | 12 u32 overflow | 16 elements, then data
//   branch    0 u32 pos | 4 u32 ksize | 8 u64 child page
//   leaf      0 u32 flags (1 = bucket) | 4 u32 pos | 8 u32 ksize | 12 u32 vsize
//   bucket    0 u64 root page (0 = inline) | 8 u64 sequence | 16 inline page image, if inline
//   meta      at 16: u32 magic | u32 version | u32 page size | u32 flags | u64 root | u64 sequence
//             | u64 freelist page | u64 high-water mark | u64 txid | u64 FNV-64a of the 56 bytes
//
// `pos` counts from the start of its element; a key's value lies right behind it. Everything is
// little-endian here (bbolt writes host order; so files of big-endian machines are refused by the
// magic). A page with overflow k is followed by k pages that belong to it.
// Whatever enters the page cache has passed `pageComplaint`, so that the tree reads without bounds
// checks of its own. Source: bbolt 1.5 internal/common/{page,meta,inode,bucket}.go.

export const PAGE_HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_HEADER_BYTES = 16;
/** An inline bucket without keys: bucket header and page header. */
export const EMPTY_INLINE_BYTES = BUCKET_HEADER_BYTES + PAGE_HEADER_BYTES;
const META_BYTES = 64;
export const FLAG_BRANCH = 0x01;
export const FLAG_LEAF = 0x02;
const FLAG_META = 0x04;
export const FLAG_FREELIST = 0x10;
export const ELEMENT_IS_BUCKET = 1;
/** Count of a freelist page whose real count is the first of its words. */
const FREELIST_COUNT_OVERFLOW = 0xffff;
/** A page holds fewer elements than this (bbolt panics: inode overflow). */
export const ELEMENTS_END = 0xffff;
/** Page numbers stay in signed 32 bits: 8 TiB of 4 KiB pages. */
export const PAGES_MAX = 2 ** 31 - 1;

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const WORD = 2 ** 32;

/** What was found in the file is not what a bbolt file holds. The message says what and where. */
export class DamagedFile extends Error {
  override readonly name = 'DamagedFile';
}

export interface Meta {
  readonly pageSizeBytes: number;
  readonly rootPage: number;
  /** Page of a stored freelist; undefined if none is stored (etcd stores none). */
  readonly freelistPage: number | undefined;
  /** High-water mark: the first page number never used. */
  readonly pagesEnd: number;
  readonly txid: number;
}

/** A u64 as a number; beyond 2^53 it is rounded, and every bound check then fails as it should. */
export function readU64(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getUint32(at + 4, true) * WORD;
}

export function writeU64(view: DataView, at: number, value: number): void {
  view.setUint32(at, value >>> 0, true);
  view.setUint32(at + 4, Math.floor(value / WORD), true);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

// ------------------------------------------------------------------------------------------ pages

export interface PageHeader {
  readonly id: number;
  readonly flags: number;
  readonly count: number;
  readonly overflow: number;
}

export function writePageHeader(view: DataView, base: number, header: PageHeader): void {
  writeU64(view, base, header.id);
  view.setUint16(base + 8, header.flags, true);
  view.setUint16(base + 10, header.count, true);
  view.setUint32(base + 12, header.overflow, true);
}

export function pageFlags(view: DataView, base: number): number {
  return view.getUint16(base + 8, true);
}

export function pageCount(view: DataView, base: number): number {
  return view.getUint16(base + 10, true);
}

export function pageOverflow(view: DataView, base: number): number {
  return view.getUint32(base + 12, true);
}

/** Where to look for a page, and what its header must agree with. */
export interface PagePlace {
  readonly view: DataView;
  readonly base: number;
  /** Bytes of the page with its overflow. */
  readonly sizeBytes: number;
  /** The page's own number; 0 inside an inline bucket. */
  readonly id: number;
  /** High-water mark: children must lie below. */
  readonly pagesEnd: number;
}

/**
 * Why these bytes are not a sound branch or leaf page; undefined if they are. Keys' order
 * aside.
 */
export function pageComplaint(place: PagePlace): string | undefined {
  const { view, base, sizeBytes, id } = place;
  if (sizeBytes < PAGE_HEADER_BYTES) return onPage(id, 'shorter than its header');
  const selfId = readU64(view, base);
  if (selfId !== id) return onPage(id, `identifies itself as ${selfId}`);
  const flags = pageFlags(view, base);
  if (flags !== FLAG_BRANCH && flags !== FLAG_LEAF) {
    return onPage(id, `invalid type: 0x${flags.toString(16)} where branch or leaf is expected`);
  }
  const count = pageCount(view, base);
  if (PAGE_HEADER_BYTES + count * ELEMENT_BYTES > sizeBytes) {
    return onPage(id, `${count} elements do not fit`);
  }
  return flags === FLAG_BRANCH ? branchComplaint(place, count) : leafComplaint(place, count);
}

function branchComplaint(place: PagePlace, count: number): string | undefined {
  const { view, base, id, pagesEnd } = place;
  if (count === 0) return onPage(id, 'branch without children');
  let at = base + PAGE_HEADER_BYTES;
  let contentAt = at + count * ELEMENT_BYTES;
  for (let i = 0; i < count; i++, at += ELEMENT_BYTES) {
    if (at + view.getUint32(at, true) !== contentAt) return strayElement(id, i);
    contentAt += view.getUint32(at + 4, true);
    const child = view.getUint32(at + 8, true);
    if (view.getUint32(at + 12, true) !== 0 || child < 2 || child >= pagesEnd) {
      return `page ${readU64(view, at + 8)}: out of bounds: ${pagesEnd} (child ${i} of ${id})`;
    }
  }
  return endComplaint(place, contentAt);
}

function leafComplaint(place: PagePlace, count: number): string | undefined {
  const { view, base, sizeBytes, id } = place;
  const end = base + sizeBytes;
  let at = base + PAGE_HEADER_BYTES;
  let contentAt = at + count * ELEMENT_BYTES;
  for (let i = 0; i < count; i++, at += ELEMENT_BYTES) {
    if (at + view.getUint32(at + 4, true) !== contentAt) return strayElement(id, i);
    const flags = view.getUint32(at, true);
    const valueAt = contentAt + view.getUint32(at + 8, true);
    const valueBytes = view.getUint32(at + 12, true);
    contentAt = valueAt + valueBytes;
    if (flags === 0) continue;
    if (flags !== ELEMENT_IS_BUCKET) return onPage(id, `leaf element ${i} has an unknown type`);
    if (contentAt > end) break;
    const complaint = bucketComplaint(place, valueAt, valueBytes);
    if (complaint !== undefined) return complaint;
  }
  return endComplaint(place, contentAt);
}

/**
 * Keys and values lie one behind the other without a gap, as every bbolt writes them. Its readers
 * do not need that, but a damaged place, size or count shows in nothing else.
 */
function strayElement(id: number, index: number): string {
  return onPage(id, `element ${index} does not follow the previous element`);
}

/** Behind the last element a page is zero, and an inline one ends. */
function endComplaint(place: PagePlace, contentEnd: number): string | undefined {
  const { view, base, sizeBytes, id } = place;
  const end = base + sizeBytes;
  if (contentEnd > end) return onPage(id, 'elements extend past the end of the page');
  const isWhole = contentEnd === end || (id !== 0 && view.getUint8(contentEnd) === 0);
  return isWhole ? undefined : onPage(id, 'unexpected data after the last element');
}

/** With `id` in several templates, optimized code converts it to text even for a valid page. */
function onPage(id: number, problem: string): string {
  return `page ${id}: ${problem}`;
}

/** Buckets in inline buckets do not exist, so this goes one level down and no further. */
function bucketComplaint(
  place: PagePlace,
  valueAt: number,
  valueBytes: number,
): string | undefined {
  const { view, id, pagesEnd } = place;
  if (id === 0) return 'inline bucket: contains a nested bucket';
  if (valueBytes < BUCKET_HEADER_BYTES) return `page ${id}: bucket header is too short`;
  const root = readU64(view, valueAt);
  if (root !== 0) {
    if (root >= 2 && root < pagesEnd) return undefined;
    return `page ${root}: out of bounds: ${pagesEnd} (root of a bucket in page ${id})`;
  }
  const complaint = pageComplaint({
    view,
    base: valueAt + BUCKET_HEADER_BYTES,
    sizeBytes: valueBytes - BUCKET_HEADER_BYTES,
    id: 0,
    pagesEnd,
  });
  if (complaint !== undefined) return `inline bucket in page ${id}: ${complaint}`;
  if (pageFlags(view, valueAt + BUCKET_HEADER_BYTES) === FLAG_LEAF) return undefined;
  return `inline bucket in page ${id}: not a leaf`;
}

/** Byte order of two keys: negative, 0 or positive. HOT: bench/micro/bolt.ts. */
export function compareKeys(
  a: Uint8Array,
  aAt: number,
  aBytes: number,
  b: Uint8Array,
  bAt: number,
  bBytes: number,
): number {
  const shared = aBytes < bBytes ? aBytes : bBytes;
  for (let i = 0; i < shared; i++) {
    const difference = (a[aAt + i] as number) - (b[bAt + i] as number);
    if (difference !== 0) return difference;
  }
  return aBytes - bBytes;
}

// ------------------------------------------------------------------------------------------ metas

/** The meta of a page, or why it is none, in bbolt's words. `base` is the start of the page. */
export function decodeMeta(view: DataView, base: number): Meta | string {
  const at = base + PAGE_HEADER_BYTES;
  if (at + META_BYTES > view.byteLength) return 'invalid database';
  if (view.getUint32(at, true) !== MAGIC) return 'invalid database';
  if (view.getUint32(at + 4, true) !== VERSION) return 'version mismatch';
  const sum = metaChecksum(view, at);
  if (view.getUint32(at + 56, true) !== sum.low || view.getUint32(at + 60, true) !== sum.high) {
    return 'checksum error';
  }
  const noFreelist =
    view.getUint32(at + 32, true) === WORD - 1 && view.getUint32(at + 36, true) === WORD - 1;
  return {
    pageSizeBytes: view.getUint32(at + 8, true),
    rootPage: readU64(view, at + 16),
    freelistPage: noFreelist ? undefined : readU64(view, at + 32),
    pagesEnd: readU64(view, at + 40),
    txid: readU64(view, at + 48),
  };
}

/** One whole page with this meta; transaction T goes to page T % 2 unless `page` says otherwise. */
export function encodeMetaPage(meta: Meta, page = meta.txid % 2): Uint8Array {
  const bytes = new Uint8Array(meta.pageSizeBytes);
  const view = viewOf(bytes);
  writePageHeader(view, 0, { id: page, flags: FLAG_META, count: 0, overflow: 0 });
  const at = PAGE_HEADER_BYTES;
  view.setUint32(at, MAGIC, true);
  view.setUint32(at + 4, VERSION, true);
  view.setUint32(at + 8, meta.pageSizeBytes, true);
  writeU64(view, at + 16, meta.rootPage);
  if (meta.freelistPage === undefined) bytes.fill(0xff, at + 32, at + 40);
  else writeU64(view, at + 32, meta.freelistPage);
  writeU64(view, at + 40, meta.pagesEnd);
  writeU64(view, at + 48, meta.txid);
  const sum = metaChecksum(view, at);
  view.setUint32(at + 56, sum.low, true);
  view.setUint32(at + 60, sum.high, true);
  return bytes;
}

/**
 * FNV-64a in two halves: the prime is 2^40 + 0x1b3, so a product is two small multiplications and
 * a shift, all exact in doubles.
 */
function metaChecksum(view: DataView, at: number): { readonly low: number; readonly high: number } {
  let low = 0x84222325;
  let high = 0xcbf29ce4;
  for (let i = 0; i < 56; i++) {
    low = (low ^ view.getUint8(at + i)) >>> 0;
    const product = low * 0x1b3;
    high = (high * 0x1b3 + Math.floor(product / WORD) + ((low << 8) >>> 0)) >>> 0;
    low = product >>> 0;
  }
  return { low, high };
}

// --------------------------------------------------------------------------------------- freelist

/**
 * Page numbers of a stored freelist, both forms; `bytes` is the page with its overflow. Throws
 * DamagedFile.
 */
export function decodeFreelist(bytes: Uint8Array, id: number): number[] {
  const view = viewOf(bytes);
  const selfId = readU64(view, 0);
  if (selfId !== id) throw new DamagedFile(`page ${id}: identifies itself as ${selfId}`);
  if (pageFlags(view, 0) !== FLAG_FREELIST) {
    throw new DamagedFile(`page ${id}: invalid type where the freelist is expected`);
  }
  let count = pageCount(view, 0);
  let at = PAGE_HEADER_BYTES;
  if (count === FREELIST_COUNT_OVERFLOW) {
    count = readU64(view, at);
    at += 8;
  }
  if (count > (bytes.length - at) / 8) {
    throw new DamagedFile(`page ${id}: ${count} free pages do not fit`);
  }
  const pages: number[] = [];
  for (let i = 0; i < count; i++) pages.push(readU64(view, at + i * 8));
  return pages;
}

/** The four pages that bbolt writes into an empty file: two metas, an empty freelist and leaf. */
export function newFileImage(pageSizeBytes: number): Uint8Array {
  const image = new Uint8Array(4 * pageSizeBytes);
  const view = viewOf(image);
  for (let txid = 0; txid < 2; txid++) {
    const meta = { pageSizeBytes, rootPage: 3, freelistPage: 2, pagesEnd: 4, txid };
    image.set(encodeMetaPage(meta), txid * pageSizeBytes);
  }
  const empty = { count: 0, overflow: 0 };
  writePageHeader(view, 2 * pageSizeBytes, { id: 2, flags: FLAG_FREELIST, ...empty });
  writePageHeader(view, 3 * pageSizeBytes, { id: 3, flags: FLAG_LEAF, ...empty });
  return image;
}
