// Makes edited bytes look like damage from before the page checksums, which other checks must find.

import { closeSync, openSync, writeSync } from 'node:fs';

/** Zeroes the stamps of both meta pages, as two commits by Go etcd would. */
export function forgetChecksums(databasePath: string): void {
  const fd = openSync(databasePath, 'r+');
  for (const page of [0, 4096]) writeSync(fd, new Uint8Array(384), 0, 384, page + 128);
  closeSync(fd);
}
