// Describes damage to a database for an operator, with the keys on the page where they are readable.

import { quoteBytes } from '../../base/quote.js';
import { DiskError, type DiskFile } from '../../host/host.js';
import {
  type DamagedFile,
  ELEMENT_BYTES,
  FLAG_LEAF,
  PAGE_HEADER_BYTES,
  pageCount,
  pageFlags,
  pageOverflow,
  readU64,
  viewOf,
} from '../bolt/page.js';
import { ChecksumMismatch } from '../bolt/page-checksums.js';
import { isRevision, TOMBSTONE_BYTES } from '../revision-key.js';

const KEYS_MAX = 20;
const KEY_BYTES_MAX = 200;
/** How far the first page of a leaf is searched for, backwards from one of its overflow pages. */
const LEAF_PAGES_MAX = 2048;
/** Field 1 of mvccpb.KeyValue. */
const KEY_TAG = 0x0a;

type File = Pick<DiskFile, 'readAt'>;

export function damageText(path: string, file: File | undefined, error: DamagedFile): string {
  const text = `${path} is corrupt: ${error.message}`;
  if (file === undefined || !(error instanceof ChecksumMismatch)) return text;
  try {
    const keys = [...new Set(keysOn(file, error))];
    const more = keys.length > KEYS_MAX ? ` and ${keys.length - KEYS_MAX} more` : '';
    if (keys.length === 0) return text;
    return `${text} (keys on that page: ${keys.slice(0, KEYS_MAX).join(', ')}${more})`;
  } catch (failure) {
    if (failure instanceof DiskError) return text;
    throw failure;
  }
}

function keysOn(file: File, { page, pageSizeBytes }: ChecksumMismatch): string[] {
  for (let first = page; first >= Math.max(2, page - LEAF_PAGES_MAX); first--) {
    const base = first * pageSizeBytes;
    const view = viewOf(read(file, base, pageSizeBytes));
    if (readU64(view, 0) !== first) continue;
    if (pageFlags(view, 0) !== FLAG_LEAF || first + pageOverflow(view, 0) < page) break;
    const length = Math.min(pageCount(view, 0), pageSizeBytes / ELEMENT_BYTES - 1);
    return Array.from({ length }, (_, i) => PAGE_HEADER_BYTES + i * ELEMENT_BYTES).flatMap((at) =>
      keyOf(file, base + at + view.getUint32(at + 4, true), view.getUint32(at + 8, true)),
    );
  }
  return [];
}

/** The user's key in a record of bucket `key`. */
function keyOf(file: File, position: number, revisionBytes: number): string[] {
  if (revisionBytes > TOMBSTONE_BYTES) return [];
  const bytes = read(file, position, revisionBytes + 3 + KEY_BYTES_MAX);
  if (!isRevision(bytes, 0, revisionBytes) || bytes[revisionBytes] !== KEY_TAG) return [];
  const [low, high] = bytes.subarray(revisionBytes + 1);
  const length = low < 0x80 ? low : (low & 0x7f) + (high << 7);
  const start = revisionBytes + (low < 0x80 ? 2 : 3);
  return [quoteBytes(bytes.subarray(start, start + length))];
}

function read(file: File, position: number, sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes);
  file.readAt(bytes, position);
  return bytes;
}
