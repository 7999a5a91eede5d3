// A simulated drive as real directories, for the real programs to look at.

import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { SimDrive } from '../../../../src/sim/world/sim-drive.js';
import type { SimInode } from '../../../../src/sim/world/sim-inode.js';

const PIECE_BYTES = 65_536;

/** Everything at `path` of the drive, with what is in the page cache. */
export function writeOut(drive: SimDrive, path: string, target: string): void {
  const node = drive.tree.find(path);
  if (node?.kind === 'file') writeFile(node.content, target);
  if (node?.kind !== 'directory') return;
  mkdirSync(target, { recursive: true, mode: 0o700 });
  for (const name of node.entries.keys()) writeOut(drive, `${path}/${name}`, join(target, name));
}

const ZEROS = new Uint8Array(PIECE_BYTES);

function writeFile({ view }: SimInode, target: string): void {
  const file = openSync(target, 'w', 0o600);
  ftruncateSync(file, view.sizeBytes);
  for (let at = 0; at < view.sizeBytes; at += PIECE_BYTES) {
    const piece = new Uint8Array(PIECE_BYTES);
    const sizeBytes = view.read(piece, at);
    if (Buffer.compare(piece, ZEROS) !== 0) writeSync(file, piece, 0, sizeBytes, at);
  }
  closeSync(file);
}
