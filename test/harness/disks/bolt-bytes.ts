// Places in a bbolt file, found by hand, for tests that damage them: nothing here is our storage
// room's code. All numbers are little-endian; pages of 4096 bytes.

export const PAGE_BYTES = 4096;
const HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const FLAG_BRANCH = 1;

/** Page number of the tree of a bucket that is not inline. */
export function bucketRoot(file: Buffer, bucket: string): number {
  const root = Number(file.readBigUInt64LE(newestMeta(file) * PAGE_BYTES + HEADER_BYTES + 16));
  const base = root * PAGE_BYTES;
  const count = file.readUInt16LE(base + 10);
  for (let i = 0; i < count; i += 1) {
    const element = base + HEADER_BYTES + i * ELEMENT_BYTES;
    const keyAt = element + file.readUInt32LE(element + 4);
    const keyEnd = keyAt + file.readUInt32LE(element + 8);
    if (file.toString('latin1', keyAt, keyEnd) !== bucket) continue;
    const page = Number(file.readBigUInt64LE(keyEnd));
    if (page !== 0) return page;
  }
  throw new Error(`no bucket ${bucket} with pages of its own`);
}

/** 0 or 1: the meta page of the last transaction. */
function newestMeta(file: Buffer): number {
  const txid = (page: number): bigint =>
    file.readBigUInt64LE(page * PAGE_BYTES + HEADER_BYTES + 48);
  return txid(1) > txid(0) ? 1 : 0;
}

/** Changes both metas, and makes their checksums fit: FNV-64a of the 56 bytes before it. */
export function editMetas(file: Buffer, edit: (meta: Buffer) => void): void {
  for (const page of [0, 1]) {
    const meta = file.subarray(page * PAGE_BYTES + HEADER_BYTES, page * PAGE_BYTES + 80);
    edit(meta);
    let sum = 0xcbf29ce484222325n;
    for (const byte of meta.subarray(0, 56)) {
      sum = BigInt.asUintN(64, (sum ^ BigInt(byte)) * 0x100000001b3n);
    }
    meta.writeBigUInt64LE(sum, 56);
  }
}

/** Bytes of the file that belong to pages; bbolt's files are longer, to grow into. */
export function pagesEndBytes(file: Buffer): number {
  const meta = newestMeta(file) * PAGE_BYTES + HEADER_BYTES;
  return Number(file.readBigUInt64LE(meta + 40)) * PAGE_BYTES;
}

/** Positions in the file of the child numbers of a branch page. */
export function childFields(file: Buffer, page: number): number[] {
  const base = page * PAGE_BYTES;
  if (file.readUInt16LE(base + 8) !== FLAG_BRANCH) throw new Error(`page ${page} is no branch`);
  const count = file.readUInt16LE(base + 10);
  return Array.from({ length: count }, (_, i) => base + HEADER_BYTES + i * ELEMENT_BYTES + 8);
}

/** Position of an element's header in a page. */
export function elementAt(page: number, position: number): number {
  return page * PAGE_BYTES + HEADER_BYTES + position * ELEMENT_BYTES;
}
