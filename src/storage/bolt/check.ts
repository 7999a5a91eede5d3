// `bbolt check`: every invariant of a file at rest, read page by page, all findings as bbolt's
// lines.
//
// Independent of the pass that opens a file (walk.ts): it reads one page at a time, keeps plain
// sets, and goes on after a finding, so that tests have a second opinion and tools a full list.
// Not fast. It stops where bbolt panics (a page that identifies itself as another, impossible
// positions), with the panic's text as last line. Source: bbolt tx_check.go.

import { EMPTY_BYTES } from '../../base/bytes.js';
import type { DiskFile } from '../../host/host.js';
import { readMeta } from './meta.js';
import {
  BUCKET_HEADER_BYTES,
  compareKeys,
  DamagedFile,
  decodeFreelist,
  ELEMENT_BYTES,
  ELEMENT_IS_BUCKET,
  FLAG_BRANCH,
  type Meta,
  PAGE_HEADER_BYTES,
  pageComplaint,
  pageCount,
  pageFlags,
  pageOverflow,
  readU64,
  viewOf,
} from './page.js';

export interface CheckResult {
  /** Empty: the file is sound. */
  readonly findings: readonly string[];
  readonly freePages: number;
  readonly reachedPages: number;
}

export interface CheckOptions {
  /** The root to check; the newest if not given. */
  readonly meta?: Meta;
  /** Pages that are neither reached nor free, but known to the caller: pending ones. */
  readonly isPending?: (page: number) => boolean;
  /**
   * The free set in memory, where none is stored; without it every unreached page counts as
   * free.
   */
  readonly isFree?: (page: number) => boolean;
}

/** Throws DamagedFile if the metas are bad, DiskError. */
export function checkFile(file: DiskFile, options: CheckOptions = {}): CheckResult {
  const check = new Check(file, options.meta ?? readMeta(file, 4096), options);
  try {
    check.run();
  } catch (error) {
    if (!(error instanceof DamagedFile)) throw error;
    check.findings.push(error.message);
  }
  return {
    findings: check.findings,
    freePages: check.freed.size,
    reachedPages: check.reached.size,
  };
}

/** A page to look at, and what its ancestors promise of it. */
interface Visit {
  readonly page: number;
  /** Pages from the root down, for the finding's text. */
  readonly stack: readonly number[];
  /** Keys are >= `lower` and < `upper`, as the branches above say; undefined: no bound. */
  readonly lower: Uint8Array | undefined;
  readonly upper: Uint8Array | undefined;
}

class Check {
  readonly findings: string[] = [];
  readonly freed = new Set<number>();
  readonly reached = new Set<number>();

  private readonly file: DiskFile;
  private readonly meta: Meta;
  private readonly options: CheckOptions;
  /** Roots of trees still to be checked: the top level, then every bucket met on the way. */
  private readonly roots: number[];

  constructor(file: DiskFile, meta: Meta, options: CheckOptions) {
    this.file = file;
    this.meta = meta;
    this.options = options;
    this.roots = [meta.rootPage];
  }

  run(): void {
    // The two metas are in use without being named by anything.
    this.reached.add(0).add(1);
    this.readFreelist();
    for (let root = this.roots.pop(); root !== undefined; root = this.roots.pop()) {
      this.checkTree(root);
    }
    this.checkAccounting();
  }

  // ------------------------------------------------------------------------------------ freelist

  /** Only files of bbolt (not of etcd, which opens with NoFreelistSync) store one. */
  private readFreelist(): void {
    const id = this.meta.freelistPage;
    if (id === undefined) return;
    const overflow = pageOverflow(viewOf(this.read(id, 1)), 0);
    const pages = decodeFreelist(this.read(id, overflow + 1), id);
    for (let i = 0; i <= overflow; i++) this.reached.add(id + i);
    for (const page of pages) {
      if (this.freed.has(page)) this.findings.push(`page ${page}: already freed`);
      this.freed.add(page);
    }
  }

  /** Every page is exactly one of: reached, free, pending. */
  private checkAccounting(): void {
    const { isFree, isPending } = this.options;
    const isStored = this.meta.freelistPage !== undefined;
    for (let page = 2; page < this.meta.pagesEnd; page++) {
      const pending = isPending?.(page) === true;
      const free = isStored ? this.freed.has(page) : (isFree?.(page) ?? !this.reached.has(page));
      if (free && !isStored) this.freed.add(page);
      if (this.reached.has(page) && free && !isStored) {
        this.findings.push(`page ${page}: reachable freed`);
      }
      if (!this.reached.has(page) && !free && !pending) {
        this.findings.push(`page ${page}: unreachable unfreed`);
      }
    }
  }

  // --------------------------------------------------------------------------------------- trees

  /** A stack of visits, not recursion: how deep a foreign tree is, is its own word. */
  private checkTree(root: number): void {
    const visits: Visit[] = [{ page: root, stack: [], lower: undefined, upper: undefined }];
    for (let visit = visits.pop(); visit !== undefined; visit = visits.pop()) {
      this.checkPage(visit, visits);
    }
  }

  private checkPage(visit: Visit, visits: Visit[]): void {
    const { page } = visit;
    const stack = [...visit.stack, page];
    if (page > this.meta.pagesEnd || page < 2) {
      const { pagesEnd } = this.meta;
      this.findings.push(`page ${page}: out of bounds: ${pagesEnd} (stack: [${stack.join(' ')}])`);
      return;
    }
    const first = this.read(page, 1);
    const overflow = pageOverflow(viewOf(first), 0);
    if (page + overflow >= this.meta.pagesEnd) {
      throw new DamagedFile(`page ${page}: overflow ${overflow} extends past the end of the file`);
    }
    // A page reached twice is looked at once: what hangs below it was checked then.
    if (!this.reach(page, overflow, stack)) return;
    const bytes = overflow === 0 ? first : this.read(page, overflow + 1);
    const view = viewOf(bytes);
    const { pagesEnd } = this.meta;
    const place = { view, base: 0, sizeBytes: bytes.length, id: page, pagesEnd };
    const complaint = pageComplaint(place);
    if (complaint !== undefined) throw new DamagedFile(complaint);
    const keys = keysOf(bytes, view);
    this.checkKeys({ ...visit, stack }, keys, pageFlags(view, 0) === FLAG_BRANCH);
    if (pageFlags(view, 0) === FLAG_BRANCH) pushChildren(view, keys, { ...visit, stack }, visits);
    else this.pushBuckets(view);
  }

  /** Notes a page with its overflow; false if some of it was reached before. */
  private reach(page: number, overflow: number, stack: readonly number[]): boolean {
    let isFirst = true;
    for (let id = page; id <= page + overflow; id++) {
      if (this.reached.has(id)) {
        this.findings.push(`page ${id}: multiple references (stack: [${stack.join(' ')}])`);
        isFirst = false;
      }
      this.reached.add(id);
    }
    if (this.freed.has(page)) this.findings.push(`page ${page}: reachable freed`);
    return isFirst;
  }

  private pushBuckets(view: DataView): void {
    let at = PAGE_HEADER_BYTES;
    for (let i = 0; i < pageCount(view, 0); i++, at += ELEMENT_BYTES) {
      if ((view.getUint32(at, true) & ELEMENT_IS_BUCKET) === 0) continue;
      const valueAt = at + view.getUint32(at + 4, true) + view.getUint32(at + 8, true);
      // Root page 0 marks an inline bucket: its page image is the rest of the value.
      const root = readU64(view, valueAt);
      if (root !== 0) this.roots.push(root);
      else this.checkInline(view, valueAt, view.getUint32(at + 12, true));
    }
  }

  /** bbolt does not look into inline buckets; we check the order of their keys. */
  private checkInline(view: DataView, valueAt: number, valueBytes: number): void {
    const start = view.byteOffset + valueAt + BUCKET_HEADER_BYTES;
    const bytes = new Uint8Array(view.buffer, start, valueBytes - BUCKET_HEADER_BYTES).slice();
    const keys = keysOf(bytes, viewOf(bytes));
    this.checkKeys({ page: 0, stack: [0], lower: undefined, upper: undefined }, keys, false);
  }

  private checkKeys(visit: Visit, keys: readonly Uint8Array[], isBranch: boolean): void {
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i] as Uint8Array;
      const before = i === 0 ? visit.lower : keys[i - 1];
      const order = before === undefined ? -1 : compare(before, key);
      const isBelow = i === 0 ? order > 0 : order >= 0;
      const isAbove = visit.upper !== undefined && compare(key, visit.upper) >= 0;
      if (!isBelow && !isAbove) continue;
      const kind = isBranch ? 'branch' : 'leaf';
      const stack = `[${visit.stack.join(' ')}]`;
      const name = `key[${i}]=(hex)${hex(key)} on ${kind} page(${visit.page})`;
      if (before !== undefined && i === 0 && order > 0) {
        this.findings.push(
          `the first ${name} needs to be >= the key in the ancestor (${hex(before)}). Stack: ${stack}`,
        );
      } else if (before !== undefined && i > 0 && order >= 0) {
        this.findings.push(
          `${name} needs to be > (found ${order === 0 ? '=' : '<'}) than previous element ` +
            `(hex)${hex(before)}. Stack: ${stack}`,
        );
      }
      if (isAbove) {
        // bbolt prints the previous key here, not the ancestor's; so do we, line for line.
        this.findings.push(
          `${name} needs to be < than key of the next element in ancestor ` +
            `(hex)${hex(before ?? EMPTY_BYTES)}. Pages stack: ${stack}`,
        );
      }
    }
  }

  private read(page: number, count: number): Uint8Array {
    const { pageSizeBytes } = this.meta;
    const bytes = new Uint8Array(count * pageSizeBytes);
    if (this.file.readAt(bytes, page * pageSizeBytes) < bytes.length) {
      throw new DamagedFile(`page ${page}: beyond the end of the file`);
    }
    return bytes;
  }
}

function pushChildren(
  view: DataView,
  keys: readonly Uint8Array[],
  visit: Visit,
  visits: Visit[],
): void {
  for (let i = 0; i < keys.length; i++) {
    const at = PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
    visits.push({
      page: view.getUint32(at + 8, true),
      stack: visit.stack,
      lower: keys[i],
      upper: keys[i + 1] ?? visit.upper,
    });
  }
}

function keysOf(bytes: Uint8Array, view: DataView): Uint8Array[] {
  const isBranch = pageFlags(view, 0) === FLAG_BRANCH;
  const keys: Uint8Array[] = [];
  let at = PAGE_HEADER_BYTES;
  for (let i = 0; i < pageCount(view, 0); i++, at += ELEMENT_BYTES) {
    const keyAt = at + view.getUint32(isBranch ? at : at + 4, true);
    keys.push(bytes.subarray(keyAt, keyAt + view.getUint32(isBranch ? at + 4 : at + 8, true)));
  }
  return keys;
}

function compare(a: Uint8Array, b: Uint8Array): number {
  return compareKeys(a, 0, a.length, b, 0, b.length);
}

function hex(key: Uint8Array): string {
  let text = '';
  for (const byte of key) text += byte.toString(16).padStart(2, '0');
  return text;
}
