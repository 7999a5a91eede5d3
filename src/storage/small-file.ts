// Short text files in the data directory. Every function throws DiskError.

import { fromUtf8, utf8 } from '../base/bytes.js';
import type { Disk } from '../host/host.js';
import { parentOf } from './datadir.js';
import { crc32c } from '../base/crc32c.js';

const BYTES_MAX = 65_536;

export function readSmallFile(disk: Disk, path: string): string {
  const file = disk.open(path, { mode: 'read' });
  try {
    const bytes = new Uint8Array(BYTES_MAX);
    return fromUtf8(bytes.subarray(0, file.readAt(bytes, 0)));
  } finally {
    file.close();
  }
}

/** Atomic and durable. */
export function replaceSmallFile(disk: Disk, path: string, text: string): void {
  const temporary = `${path}.tmp`;
  const file = disk.open(temporary, { mode: 'create' });
  try {
    file.truncateNow(0);
    file.writeNow(utf8(text), 0);
    file.syncNow();
  } finally {
    file.close();
  }
  disk.renameNow(temporary, path);
  disk.syncDirectoryNow(parentOf(path));
}

/** For a file whose existence counts: an empty one needs no block of a full volume. */
export function writeMarkerFile(disk: Disk, path: string, text: string): void {
  const file = disk.open(path, { mode: 'create' });
  try {
    disk.syncDirectoryNow(parentOf(path));
    file.writeNow(utf8(text), 0);
    file.syncNow();
  } finally {
    file.close();
  }
}

/** A line of JSON, and a line with its CRC. */
export function writeCheckedJson(disk: Disk, path: string, value: object): void {
  const json = JSON.stringify(value);
  replaceSmallFile(disk, path, `${json}\n${crc32c(0, utf8(json))}\n`);
}

/** Undefined if the file is missing. */
export function readCheckedJson<Value>(disk: Disk, path: string): Value | 'damaged' | undefined {
  if (disk.stat(path) === undefined) return undefined;
  const [json, crc] = readSmallFile(disk, path).split('\n');
  return json !== '' && crc === String(crc32c(0, utf8(json))) ? JSON.parse(json) : 'damaged';
}
