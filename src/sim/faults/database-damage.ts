// Silent damage to the database file of a running member.

import { assert } from '../../base/assert.js';
import { bytesEqual, latin1 } from '../../base/bytes.js';
import { DATA_DIR } from '../profile.js';
import type { SimDrive } from '../world/sim-drive.js';
import { PAGE_BYTES, SECTOR_BYTES } from '../world/sim-inode.js';

export const DATABASE_DAMAGES = [
  'flipped bit',
  'zeroed sector',
  'zeroed header',
  'lost write',
] as const;
export type DatabaseDamage = (typeof DATABASE_DAMAGES)[number];

/** `at` is the last byte of the text in the page. */
const EFFECTS: Record<DatabaseDamage, (page: Uint8Array, at: number) => Uint8Array> = {
  'flipped bit': (page, at) => page.with(at, page[at] ^ 1),
  'zeroed sector': (page, at) => {
    const start = at - (at % SECTOR_BYTES);
    return page.slice().fill(0, start, start + SECTOR_BYTES);
  },
  'zeroed header': (page) => page.slice().fill(0, 0, SECTOR_BYTES),
  // A page that extended the file.
  'lost write': () => new Uint8Array(PAGE_BYTES),
};

/** Damages every page that contains `text`. Returns a function that undoes the damage. */
export function damageDatabase(drive: SimDrive, text: string, damage: DatabaseDamage): () => void {
  const inode = drive.inodeAt(`${DATA_DIR}/member/snap/db`);
  assert(inode !== undefined, 'a member has a database');
  const read = (position: number): Uint8Array => {
    const page = new Uint8Array(PAGE_BYTES);
    inode.view.read(page, position);
    return page;
  };
  const write = (page: Uint8Array, position: number): void =>
    inode.finish(inode.issueWrite(page, position), true);
  const pages: { position: number; before: Uint8Array; after: Uint8Array }[] = [];
  for (let position = 0; position < inode.view.sizeBytes; position += PAGE_BYTES) {
    const before = read(position);
    const at = latin1(before).indexOf(text);
    if (at >= 0)
      pages.push({ position, before, after: EFFECTS[damage](before, at + text.length - 1) });
  }
  assert(pages.length > 0, 'the database contains the text to damage');
  for (const { position, after } of pages) write(after, position);
  return () => {
    // A free page may have been reused meanwhile.
    for (const { position, before, after } of pages)
      if (bytesEqual(read(position), after)) write(before, position);
  };
}
