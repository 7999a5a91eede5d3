// Reads the pages of a bbolt file in which any byte may be wrong. It never writes to the file.

import { latin1 } from '../../base/bytes.js';
import { NEW_PAGE_BYTES } from '../../base/limits.js';
import type { DiskFile } from '../../host/host.js';
import {
  decodeMeta,
  ELEMENT_BYTES,
  ELEMENT_IS_BUCKET,
  FLAG_BRANCH,
  type Meta,
  PAGE_HEADER_BYTES,
  PAGES_MAX,
  pageComplaint,
  pageCount,
  pageFlags,
  pageOverflow,
  readU64,
  viewOf,
} from '../../storage/bolt/page.js';
import { pageChecksum } from '../../storage/bolt/xxh32.js';
import { type OnProgress, readTolerantly } from './damage.js';

const PAGE_SIZES = [4096, 8192, 16_384, 32_768, 65_536, 1024, 2048];
const READ_AHEAD_PAGES = 16;
const META_READ_BYTES = 512;
/** A damaged overflow count must not exhaust the memory. */
const NODE_BYTES_MAX = 256 * 1_048_576;

export interface Element {
  readonly key: string;
  readonly value: Uint8Array;
  readonly isBucket: boolean;
  /** 0 in a leaf. */
  readonly child: number;
}

/** A page with its overflow pages. */
export interface TreeNode {
  readonly page: number;
  /** A view, which keeps up to READ_AHEAD_PAGES in memory. */
  readonly bytes: Uint8Array;
  readonly problem: string | undefined;
  readonly isBranch: boolean;
  /** With a problem, those that are within the page. They may be garbage. */
  readonly elements: readonly Element[];
}

export class PageSource {
  readonly file: DiskFile;
  readonly progress: OnProgress;
  readonly pageSizeBytes: number;
  readonly pagesCount: number;
  /** Pages 0 and 1; a string says why one is invalid. */
  readonly metas: readonly (Meta | string)[];
  readonly corrected = new Map<number, Uint8Array>();
  private ahead = { first: 0, end: 0, bytes: new Uint8Array(0) };
  private nextPage = 0;

  constructor(file: DiskFile, progress: OnProgress) {
    this.file = file;
    this.progress = progress;
    const sizeAt = (positionBytes: number): number | undefined => {
      const meta = this.metaAt(positionBytes);
      return typeof meta === 'string' ? undefined : meta.pageSizeBytes;
    };
    this.pageSizeBytes =
      sizeAt(0) ?? PAGE_SIZES.find((size) => sizeAt(size) === size) ?? NEW_PAGE_BYTES;
    this.pagesCount = Math.ceil(file.sizeBytes() / this.pageSizeBytes);
    this.metas = [this.metaAt(0), this.metaAt(this.pageSizeBytes)];
  }

  node(page: number): TreeNode {
    const { pageSizeBytes, pagesCount } = this;
    let { bytes, problem } = this.read(page, 1);
    let view = viewOf(bytes);
    const count = readU64(view, 0) === page ? pageOverflow(view, 0) + 1 : 1;
    if (page + count > pagesCount) problem = `page ${page}: extends past the end of the file`;
    else if (count * pageSizeBytes > NODE_BYTES_MAX) problem = `page ${page}: is too large`;
    else if (count > 1) {
      ({ bytes, problem } = this.read(page, count));
      view = viewOf(bytes);
    }
    const sizeBytes = bytes.length;
    problem ??= pageComplaint({ view, base: 0, sizeBytes, id: page, pagesEnd: PAGES_MAX });
    const isBranch = pageFlags(view, 0) === FLAG_BRANCH;
    return { page, bytes, problem, isBranch, elements: elementsOf(bytes) };
  }

  /** One for each physical page. */
  checksumsOf({ page, bytes }: TreeNode): number[] {
    const checksums: number[] = [];
    for (let at = 0; at < bytes.length; at += this.pageSizeBytes)
      checksums.push(pageChecksum(viewOf(bytes), at, this.pageSizeBytes, page + checksums.length));
    return checksums;
  }

  /** Every well-formed leaf that `isWanted` accepts, whether or not a root reaches it. */
  *leaves(isWanted: (page: number) => boolean): Generator<TreeNode> {
    for (let page = 2; page < this.pagesCount; page++) {
      if (!isWanted(page)) continue;
      this.progress('searching unreferenced pages', page, this.pagesCount);
      const node = this.node(page);
      if (node.problem === undefined && !node.isBranch) yield node;
    }
  }

  /** Whether the page starts with a page header, which an overflow page does not. */
  hasOwnNumber(page: number): boolean {
    return readU64(viewOf(this.read(page, 1).bytes), 0) === page;
  }

  /** If exactly one flipped bit explains the page's checksum, later reads return it corrected. */
  correctBit(page: number, checksum: number): boolean {
    const bytes = this.read(page, 1).bytes.slice();
    // A sector that was never written, or cannot be read, is not worth the search.
    if (!bytes.some(Boolean)) return false;
    const view = viewOf(bytes);
    const solutions: Uint8Array[] = [];
    for (let bit = 0; bit < bytes.length * 8; bit++) {
      bytes[bit >>> 3] ^= 1 << (bit & 7);
      if (pageChecksum(view, 0, bytes.length, page) === checksum) solutions.push(bytes.slice());
      bytes[bit >>> 3] ^= 1 << (bit & 7);
    }
    if (solutions.length === 1) this.corrected.set(page, solutions[0]);
    return solutions.length === 1;
  }

  private read(page: number, count: number): { bytes: Uint8Array; problem: string | undefined } {
    const { pageSizeBytes } = this;
    const view = this.readAhead(page, count);
    if (view !== undefined) return { bytes: view, problem: undefined };
    const bytes = new Uint8Array(count * pageSizeBytes);
    const isReadable = readTolerantly(this.file, bytes, page * pageSizeBytes);
    for (const [other, image] of this.corrected)
      if (other >= page && other < page + count) bytes.set(image, (other - page) * pageSizeBytes);
    return { bytes, problem: isReadable ? undefined : `page ${page}: cannot be read (EIO)` };
  }

  /** Serves sequential reads from one buffer, unless a page in it needs special treatment. */
  private readAhead(page: number, count: number): Uint8Array | undefined {
    const { pageSizeBytes } = this;
    if (page === this.nextPage && (page < this.ahead.first || page >= this.ahead.end)) {
      const bytes = new Uint8Array(READ_AHEAD_PAGES * pageSizeBytes);
      if (readTolerantly(this.file, bytes, page * pageSizeBytes))
        this.ahead = { first: page, end: page + READ_AHEAD_PAGES, bytes };
    }
    this.nextPage = page + count;
    const { first, end, bytes } = this.ahead;
    if (page < first || page + count > end) return undefined;
    for (let i = 0; i < count; i++) if (this.corrected.has(page + i)) return undefined;
    return bytes.subarray((page - first) * pageSizeBytes, (page - first + count) * pageSizeBytes);
  }

  private metaAt(positionBytes: number): Meta | string {
    const bytes = new Uint8Array(META_READ_BYTES);
    readTolerantly(this.file, bytes, positionBytes);
    const meta = decodeMeta(viewOf(bytes), 0);
    if (typeof meta === 'string' || PAGE_SIZES.includes(meta.pageSizeBytes)) return meta;
    return `page size ${meta.pageSizeBytes} is not supported`;
  }
}

/** bbolt's limit. */
const KEY_BYTES_MAX = 32_768;

/** `bytes` is a page or an inline bucket. */
export function elementsOf(bytes: Uint8Array): Element[] {
  const view = viewOf(bytes);
  const isBranch = pageFlags(view, 0) === FLAG_BRANCH;
  const end = Math.min(PAGE_HEADER_BYTES + pageCount(view, 0) * ELEMENT_BYTES, bytes.length);
  const elements: Element[] = [];
  for (let at = PAGE_HEADER_BYTES; at + ELEMENT_BYTES <= end; at += ELEMENT_BYTES) {
    const keyAt = at + view.getUint32(isBranch ? at : at + 4, true);
    const valueAt = keyAt + view.getUint32(isBranch ? at + 4 : at + 8, true);
    const valueEnd = isBranch ? valueAt : valueAt + view.getUint32(at + 12, true);
    if (valueEnd > bytes.length || valueAt - keyAt > KEY_BYTES_MAX) continue;
    elements.push({
      key: latin1(bytes, keyAt, valueAt),
      value: bytes.subarray(valueAt, valueEnd),
      isBucket: !isBranch && view.getUint32(at, true) === ELEMENT_IS_BUCKET,
      child: isBranch ? view.getUint32(at + 8, true) : 0,
    });
  }
  return elements;
}
