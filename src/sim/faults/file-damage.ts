// Silent damage to any file of a simulated drive, in its cache and on its platter.

import { bytesEqual } from '../../base/bytes.js';
import type { Prng } from '../../host/prng.js';
import type { SimDrive } from '../world/sim-drive.js';
import { PAGE_BYTES, SECTOR_BYTES, type SimInode } from '../world/sim-inode.js';

export const FILE_DAMAGES = [
  'flipped bit',
  'zeroed sector',
  'lost write',
  'misplaced write',
  'truncation',
] as const;
export type FileDamage = (typeof FILE_DAMAGES)[number];

/** The paths of the files below a directory. */
export function filesOf(drive: SimDrive, path: string): string[] {
  const node = drive.tree.find(path);
  if (node?.kind !== 'directory') return node === undefined ? [] : [path];
  return [...node.entries.keys()].sort().flatMap((name) => filesOf(drive, `${path}/${name}`));
}

/** Without the zeros at its end. */
export function contentOf({ view }: SimInode): Uint8Array {
  const bytes = new Uint8Array(Math.min(view.sizeBytes, view.allocatedBytes));
  view.read(bytes, 0);
  let end = bytes.length;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return bytes.subarray(0, end);
}

/** Damages the part of a file that it had when `earlier` was its content. Returns the position. */
export function damageFile(
  inode: SimInode,
  earlier: Uint8Array,
  damage: FileDamage,
  prng: Prng,
): number {
  const now = contentOf(inode);
  const pick = (unit: number): number => unit * prng.below(Math.ceil(earlier.length / unit));
  const pageOf = (bytes: Uint8Array, at: number): Uint8Array => bytes.slice(at, at + PAGE_BYTES);
  const write = (bytes: Uint8Array, at: number): number => {
    inode.overwriteEverywhere(bytes, at);
    return at;
  };
  const at = pick(1);
  if (damage === 'flipped bit') return write(Uint8Array.of(now[at] ^ (1 << prng.below(8))), at);
  if (damage === 'zeroed sector') return write(new Uint8Array(SECTOR_BYTES), pick(SECTOR_BYTES));
  if (damage === 'misplaced write') return write(pageOf(now, pick(PAGE_BYTES)), pick(PAGE_BYTES));
  if (damage === 'truncation') {
    inode.finish(inode.issueTruncate(at), true);
    return at;
  }
  const pages = Array.from({ length: 32 }, () => pick(PAGE_BYTES));
  const changed = pages.find((one) => !bytesEqual(pageOf(earlier, one), pageOf(now, one))) ?? 0;
  const page = new Uint8Array(PAGE_BYTES);
  page.set(pageOf(earlier, changed));
  return write(page, changed);
}
