// Makes edited bytes look like damage from before the page checksums, which other checks must find.

import { readFileSync, writeFileSync } from 'node:fs';

/** Zeroes the stamps of both meta pages, as two commits by Go etcd would. */
export function clearChecksums(database: Uint8Array): void {
  for (const page of [0, 4096]) database.fill(0, page + 128, page + 512);
}

export function forgetChecksums(databasePath: string): void {
  const database = readFileSync(databasePath);
  clearChecksums(database);
  writeFileSync(databasePath, database);
}
