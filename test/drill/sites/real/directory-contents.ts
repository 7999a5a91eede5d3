// Lists and hashes directories in which running programs may create and delete files.

import { createHash, type Hash } from 'node:crypto';
import { closeSync, lstatSync, openSync, readdirSync, readSync, type Stats } from 'node:fs';
import { join } from 'node:path';

const ZEROS = Buffer.alloc(262_144);

export function listFiles(directory: string): string[] {
  const files = entriesBelow(directory).filter(({ stats }) => !stats.isDirectory());
  return files.map(({ name }) => name).sort();
}

export function fingerprintOf(directory: string): string {
  const hash = createHash('sha1');
  for (const { name, stats } of entriesBelow(directory)) {
    hash.update(JSON.stringify([name, stats.uid, stats.gid, stats.isFile() && stats.size]));
    if (stats.isFile()) unlessMissing(() => hashContents(hash, join(directory, name)));
  }
  return hash.digest('hex');
}

export function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw error;
  }
}

function entriesBelow(directory: string, prefix = ''): { name: string; stats: Stats }[] {
  const names = unlessMissing(() => readdirSync(join(directory, prefix))) ?? [];
  return names.sort().flatMap((base) => {
    const name = join(prefix, base);
    const stats = unlessMissing(() => lstatSync(join(directory, name)));
    if (stats === undefined) return [];
    return [{ name, stats }, ...(stats.isDirectory() ? entriesBelow(directory, name) : [])];
  });
}

/** Most of a WAL file is preallocated zeros, which are much faster to compare than to hash. */
function hashContents(hash: Hash, path: string): void {
  const chunk = Buffer.allocUnsafe(ZEROS.length);
  const file = openSync(path, 'r');
  try {
    for (let count = readSync(file, chunk); count > 0; count = readSync(file, chunk)) {
      if (chunk.compare(ZEROS, 0, count, 0, count) === 0) hash.update('0');
      else hash.update('1').update(chunk.subarray(0, count));
    }
  } finally {
    closeSync(file);
  }
}
